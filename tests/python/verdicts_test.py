"""Runs, sweeps and campaigns say what they judged, and pass only if they judged something repeatable."""

import json
import unittest

from project import ROOT, Project

ECHO = (ROOT / "docs/examples/signed_echo.py").read_text()
ONE_ROUND = {"nodes": 4, "duration": "20 ms"}
TWINS = ONE_ROUND | {"sweep": {"twins": {"rounds": 1}}}
NO_QUORUM = [{"partition": [["n1", "n2"], ["rest"]]}]
RAFT = {"protocol": "raft", "nodes": 3, "workload": {"clients": 1, "think": "100 ms"}}


class Evidence(Project):
    def test_clients_alone_are_no_evidence(self):
        summary = json.loads(self.simulate("--json", **RAFT, down=["n1", "n2", "n3"], code=2))
        self.assertGreater(summary["steps"], 0)
        self.assertEqual(summary["judged"], {"steps": 0, "operations": 0})
        self.assertIn("undecided: no node took a step", self.lockstep("sweep", "s.json", code=2))

    def test_linearizability_needs_an_operation(self):
        for expect in ({"linearizable": True}, {"consistency": "linearizable"}):
            keys = RAFT | {"expect": expect}
            self.assertIn("no operation succeeded", self.simulate(**keys, duration="10 ms", code=2))
            self.assertIn("warning: no operation succeeded", self.simulate(**keys, down=["n1", "n2"]))
            self.assertIn("undecided: no operation succeeded", self.lockstep("sweep", "s.json", code=2))

    def test_a_seed_that_the_settings_do_not_fit_is_no_finding(self):
        output = self.lockstep("fuzz", "advanced_bully", "--seeds", "3", "--set", "duration=1ms", code=2)
        self.assertIn("the values of --set fit no scenario of this seed", output)
        self.assertIn("findings: 0", output)

    def test_a_sweep_passes_although_some_runs_decide_nothing(self):
        self.write("p.py", ECHO)
        self.assertEqual(json.loads(self.simulate("--json", **ONE_ROUND))["judged"], {"steps": 16, "decisions": 4})
        self.assertIn("warning: no honest node decided", self.simulate(**ONE_ROUND, rounds=NO_QUORUM))
        self.scenario(**TWINS)
        self.assertRegex(self.lockstep("sweep", "s.json"), r"judged: \d+ node steps, [1-9]\d* decisions")

    def test_a_misnamed_decision_never_passes(self):
        self.write("p.py", ECHO.replace("Decided", "Delivered"))
        self.assertIn("agreement, integrity, validity were not checked", self.simulate(**TWINS, code=2))
        self.assertIn("undecided: no honest node decided", self.lockstep("sweep", "s.json", "--quiet", code=2))
        status = json.loads(self.lockstep("sweep", "s.json", "--status", "--json", code=2))
        self.assertEqual((status["verdict"], status["judged"]["decisions"]), ("undecided", 0))
        self.assertIn("verdict: undecided", self.lockstep("fuzz", "p.py", "--seeds", "1", "--budget", "none", code=2))

    def test_each_point_of_a_twins_sweep_needs_a_decision(self):
        self.write("p.py", ECHO)
        self.scenario(nodes=4, sweep={"duration": ["20 ms", "1 ms"], "twins": {"rounds": 1}})
        self.assertIn("at point 1, no honest node", self.lockstep("sweep", "s.json", code=2))

    def test_a_scenario_may_assert_that_nothing_happens(self):
        self.simulate(protocol="bracha", nodes=4, code=2)
        self.simulate(protocol="bracha", nodes=4, expect={"figures": {"messages_sent": 0}})
        self.lockstep("sweep", "s.json")

    def test_partitions_need_rounds(self):
        self.write("p.py", ECHO.replace('round=["round"]', ""))
        self.assertIn("no message carried a round", self.simulate(**ONE_ROUND, rounds=NO_QUORUM, code=2))
        self.assertIn("names no round", self.simulate(**TWINS, code=65))
        self.assertIn("names no round", self.lockstep("fuzz", "p.py", "--byzzfuzz", "1,1,2", code=64))
        self.write("p.py", ECHO.replace('round=["round"]', 'round=["round"], first_round=0'))
        self.assertIn("no message carried a listed round", self.lockstep("sweep", "s.json", code=2))


class Violations(Project):
    def test_agreement_ignores_the_order_of_dicts_but_not_of_lists(self):
        for kind, value, code in (("dict[int, int]", "{n: 0 for n in order}", 0),
                                  ("list[dict[str, float]]", "[{str(n): [1, 1.0][n == self.id] for n in order}]", 0),
                                  ("dict[int, int]", "{n: self.id for n in order}", 1),
                                  ("list[tuple[int, int]]", "[(n, 0) for n in order]", 1)):
            self.protocol(f"""
                @dataclass
                class Decided:
                    value: {kind}

                class Node(ByzantineMachine):
                    byzantine = Byzantine(proposal="")

                    def start(self):
                        order = [self.id, *self.peers]
                        self.notify(Decided({value}))
            """)
            self.assertEqual("agreement" in self.simulate(nodes=4, code=code), code == 1)

    def test_a_missed_deadline_names_the_long_wait(self):
        output = self.simulate(protocol="pbft", nodes=4, duration="3500 ms", config={"view_timeout": "2 s"},
                               network={"latency": "5 ms"}, workload={"clients": 1, "think": "10 ms"},
                               faults=[{"at": "982 ms", "crash": "n1"}], expect={"recovers_within": "1 s"}, code=1)
        self.assertIn("no progress within 1 s of 982 ms", output)


class Twice(Project):
    def differs(self, action):
        """The protocol's `second` is true only in the second run."""
        self.protocol(f"""
            import os

            class Node(Machine):
                bad = False

                def start(self):
                    if self.id == 2:
                        second = os.path.exists("ran")
                        open("ran", "w").close()
                        {action}

            @invariant
            def good(cluster):
                assert not any(node.bad for node in cluster)
        """)
        self.scenario(nodes=3)
        output = self.lockstep("run", "s.json", "--twice", "--out", "out", code=3)
        self.assertIn("verdict: undecided", output)
        summary = json.loads(next(self.folder.glob("out/*/latest/summary.json")).read_text())
        self.assertEqual(summary["verdict"], "undecided")
        return output, summary["twice"]

    def test_the_first_different_step_is_named(self):
        output, twice = self.differs("self.notify(Ping(7 + second))")
        self.assertRegex(output, r"step 2 is the first.*\n  first run: .*n2.*value=7.*\n  second run: .*value=8")
        self.assertEqual(twice, {"same": False, "step": 2})

    def test_equal_steps_with_different_verdicts_differ(self):
        output, twice = self.differs("self.bad = second")
        self.assertIn('reported the verdict "violated"', output)
        self.assertEqual(twice, {"same": False})


if __name__ == "__main__":
    unittest.main()
