"""Livelocks and the order of timers in lockstep explore. The class Spin compares the verdicts with SPIN's."""

import json
import random
import subprocess
import unittest

from project import Project

# A rule is "NODE STATE EVENT NEXT ACTION...". Nodes begin in the state `new` with the event `start`, and ignore events
# without a rule. `2!a` sends a to n2, and `+t` sets the timer t unless it is pending. A node in a capitalised state
# is waiting, and eventually no node may be.
TABLE = """
    @dataclass
    class Word:
        text: str

    class Table(Machine):
        def start(self):
            self.at, self.pending = "new", set()
            self.handle("start")

        @on_message
        def word(self, sender: NodeId, message: Word):
            self.handle(message.text)

        @on_timer
        def timer(self, name):
            self.pending.remove(name)
            self.handle(name)

        def handle(self, event):
            self.at, *actions = RULES.get((int(self.id), self.at, event), [self.at])
            for action in actions:
                if action[0] != "+":
                    self.send(int(action[0]), Word(action[2:]))
                elif action[1:] not in self.pending:
                    self.pending.add(action[1:])
                    self.set_timer("timer", ms(10), action[1:])

    @eventually
    def served(cluster):
        return all(node.at.islower() for node in cluster)
"""
# Each has the common rules, those of the correct version, those of the version with a livelock, and the losses.
PROTOCOLS = {
    "lock": ("1 new start ASK 2!want; 2 new start ASK 1!want; 1 ASK want ASK 2!no; 1 ASK no ASK 2!want; "
             "2 ASK no ASK 1!want; 1 ASK yes idle; 2 ASK yes idle; 1 idle want idle 2!yes; 2 idle want idle 1!yes",
             "2 ASK want ASK 1!yes", "2 ASK want ASK 1!no", 0),
    "retransmission": ("1 new start SEND 2!data +t; 1 SEND t SEND 2!data +t; 1 SEND ack done; 2 new data got 1!ack",
                       "2 got data got 1!ack", "2 got data got", 2),
    "token ring": ("1 new start idle 2!token; 3 new start WAIT; 1 idle token idle 2!token; 3 WAIT token idle 1!token; "
                   "3 idle token idle 1!token", "2 new token new 3!token", "2 new token new 1!token", 0),
    "polling": ("1 new start POLL 2!poll; 2 new start busy +t; 2 busy poll busy 1!later; 1 POLL later POLL 2!poll; "
                "2 ready poll ready 1!result; 1 POLL result done", "2 busy t ready", "2 busy t busy +t", 0),
    "ring election": ("1 new start RUN 2!one; 2 new start RUN 3!two; 3 new start RUN 1!three; 1 RUN three RUN 2!three; "
                      "2 RUN three RUN 3!three; 1 RUN won led 2!won; 2 RUN won led",
                      "3 RUN three leads 1!won", "3 RUN three RUN 1!three", 0),
    "commit": ("1 new start votes 2!prepare; 2 new start new +t; 2 new prepare DOUBT 1!yes; 2 new t aborted; "
               "2 DOUBT t DOUBT 1!yes +t; 2 DOUBT commit done; 1 decided yes decided 2!commit",
               "1 votes yes decided 2!commit", "1 votes yes forgot 2!commit", 1),
}
ENDLESS = {"check_end": True, "timers": "unlimited", "clocks": "frozen"}
TIMERS = """
    class Lease(Machine):
        def start(self):
            self.fired = ""
            self.set_timer("ring", ms(20), "a")
            START

        @on_message
        def ping(self, sender: NodeId, message: Ping):
            self.set_timer("ring", ms(message.value), "b")

        @on_timer
        def ring(self, name):
            self.fired += name
            if name == "p" and "a" not in self.fired:
                self.set_timer("ring", ms(7), "p")

    @invariant
    def order(cluster):
        return all(node.fired in ALLOWED for node in cluster if "a" in node.fired)
"""
# The program names only the first condition that is false. `early` is false in every other state.
PROGRAM = """#!/usr/bin/env python3
import json, sys
machines = {}
for line in sys.stdin:
    command = json.loads(line)
    op, number = command["op"], command.get("machine")
    answer = {"describe": {"version": 1, "liveness": ["early", "late"]}, "fork": {"forked": True}}.get(op, {})
    if op == "create":
        machines[number] = 0
    elif op == "copy":
        machines[command["to"]], answer = machines[number], {"copied": True}
    elif op == "save":
        answer = {"saved": str(machines[number])}
    elif op == "step":
        machines[number] ^= 1
        answer = {"effects": [{"effect": "send", "to": 1, "type": "ping"}]}
    elif op == "judge":
        answer = {"violations": []}
        if "groups" in command:
            answer["unsettled"] = {"rule": "early" if machines[command["machines"][0] or 1] else "late", "text": "no"}
    print(json.dumps(answer), flush=True)
"""


def rules_of(text):
    return {(int(node), state, event): rest for node, state, event, *rest in map(str.split, text.split(";"))}


class Searching(Project):
    def table(self, text, more=""):
        rules = rules_of(text)
        self.protocol(f"{TABLE}{more}\n    RULES = {rules}")
        self.nodes = max(node for node, _, _ in rules)

    def example(self, name, broken, more=""):
        self.table(f"{PROTOCOLS[name][0]}; {PROTOCOLS[name][2 if broken else 1]}", more)

    def search(self, *flags, code=0, keys=None, **bounds):
        """Also requires that each violation is repeated by a run of its file."""
        self.scenario(explore=ENDLESS | bounds, **({"nodes": self.nodes} | (keys or {})))
        summary = json.loads(self.lockstep("explore", "s.json", "--json", *flags, code=code))
        for found in summary["violations"]:
            self.assertIn(f"{found['name']}: {found['text']}", self.lockstep("run", found["file"], code=1))
        return summary

    def cycle(self, *flags, rule="served", **bounds):
        [found] = self.search(*flags, code=1, **bounds)["violations"]
        self.assertEqual((found["name"], found["schedule"][-1]), (rule, "cycle repeats"))
        return found["schedule"][found["schedule"].index("cycle begins") + 1:-1]


class Cycles(Searching):
    def test_a_livelock_is_saved_and_its_replay_is_judged(self):
        self.example("lock", broken=True)
        [found] = self.search(code=1)["violations"]
        self.assertIn("fair cycle of 4 steps", found["text"])
        self.assertIn("the cycle begins", next(self.folder.glob("results/runs/*/latest/report.html")).read_text())
        want, no = (next(step for step in found["schedule"] if step.startswith(node) and text in step)
                    for node, text in (("n1", "want"), ("n2", "no")))
        for steps, reason in (([want, no], "is unfair"), ([want], "does not return")):
            schedule = json.dumps(["cycle begins", *steps, "cycle repeats"])
            self.assertIn(reason, self.lockstep("run", found["file"], "--set", f"schedule={schedule}", code=2))

    def test_an_unfair_cycle_is_no_violation_and_bounds_are_named(self):
        self.example("polling", broken=False)
        self.assertEqual(self.search("--strict")["caveats"], [])
        self.assertIn("timers_wait cut possible cycles", self.search(timers_wait=True, code=2)["undecided"])
        self.example("polling", broken=True)
        self.assertEqual(len(self.cycle("--depth-first")), 3)
        self.example("retransmission", broken=False)
        self.assertIn("max_depth and timers cut possible cycles", self.search(timers=1, max_depth=4)["caveats"][0])
        self.assertIn("served on cycles", self.search("--strict", timers=1, code=2)["undecided"])

    def test_a_message_that_is_sent_again_and_again_arrives(self):
        self.example("retransmission", broken=False)
        self.assertIn("max_in_flight cut", self.search(losses="unlimited", max_in_flight=1)["caveats"][0])
        self.example("retransmission", broken=True)
        self.assertEqual(len(self.cycle(losses=1, drop_ignored=True)), 2)
        self.assertEqual(len(self.cycle("--jobs", "2", losses=1)), 2)  # although the states never end
        self.assertIn("lost: ", self.cycle(keys={"down": ["n2"]})[1])

    def test_a_timer_that_is_always_set_again_need_not_fire(self):
        self.example("polling", broken=False, more="""
    handle = Table.handle
    Table.handle = lambda self, event: (handle(self, event), self.pending and self.set_timer("timer", ms(10), "t"))""")
        self.assertEqual(len(self.cycle()), 2)

    def test_each_condition_is_judged_alone(self):
        self.table("1 new start ON 1!a; 1 ON a off 1!a; 1 off a ON 1!a", """
    @eventually
    def other(cluster):
        return all(node.at == "ON" for node in cluster)

    @at_end
    def never_reached(cluster):
        raise ValueError()""")
        found = self.search("--all", code=1)["violations"]
        self.assertCountEqual([one["name"] for one in found if "does not stay true" in one["text"]],
                              ["other", "served"])
        self.write("program", PROGRAM)
        self.assertEqual(len(self.cycle(rule="late", keys={"protocol": "./program"})), 2)

    def test_a_condition_that_a_timer_makes_false_again_is_not_judged(self):
        self.table("1 new start ON +t; 1 ON t off +t; 1 off t ON +t")
        self.assertEqual(self.search()["caveats"], ["'served' does not stay true on a fair cycle"])
        self.assertIn("served on cycles", self.search("--strict", code=2)["undecided"])

    def test_the_verdict_says_what_check_end_did_not_check(self):
        self.nodes = 2
        self.protocol("""
    class Half(Machine):
        service = Register(Get, Put)

        def start(self):
            self.store = {}

        @on_request
        def serve(self, operation: Get | Put):
            return operation.apply(self.store) if self.id == 1 else None""")
        self.assertRegex(str(self.search()["caveats"]), "check_end had no liveness.*every operation gets a reply")

    def test_timers_fire_by_deadline(self):
        self.nodes = 1
        for start, allowed, code in (('self.set_timer("ring", seconds(20), "b")', "a ab", 0),
                                     ("self.send(1, Ping(20))", "a ab", 0),
                                     ("self.send(1, Ping(19))", "a ab", 1),  # it may arrive at once,
                                     ("self.send(1, Ping(1))", "ba", 1),  # or just before the deadline
                                     ('self.set_timer("ring", ms(7), "p")', "ppa ppap", 0)):
            with self.subTest(start):
                self.protocol(TIMERS.replace("START", start).replace("ALLOWED", str(allowed.split())))
                self.search(code=code, timer_order="deadline", check_end=False)


def promela(rules, losses, timers_wait):
    """One process for each timer and for each message on each link, so that weak fairness applies to each."""
    def variable(node, action):
        return f"t_{node}_{action[1:]}" if action[0] == "+" else f"m_{action[0]}_{action[2:]}_{node}"

    def effects(node, state, *actions):
        changes = [variable(node, one) + (" = 1" if one[0] == "+" else "++") for one in actions]
        return "; ".join([f"at{node} = s_{state}", *changes])

    events = sorted({variable(node, action) for (node, _, _), (_, *actions) in rules.items() for action in actions})
    messages = [event for event in events if event[0] == "m"]
    states = sorted({"new", *(key[1] for key in rules), *(rest[0] for rest in rules.values())})
    lines = [f"#define s_{state} {i if state.islower() else 100 + i}" for i, state in enumerate(states)]
    lines += [f"byte {', '.join(events)}, lost; byte at1 = s_new, at2 = s_new, at3 = s_new;"]
    starts = [effects(node, *rest) for (node, _, event), rest in rules.items() if event == "start"]
    lines += [f"init {{ d_step {{ {'; '.join(starts)} }}; do :: break"]
    lines += [f":: d_step {{ {one} > 0 && lost < {losses} -> {one}--; lost++ }}" for one in messages] + ["od }"]
    for event in events:
        kind, node, name, *_ = event.split("_")
        quiet = "".join(f" && {one} == 0" for one in messages if kind == "t" and timers_wait)
        cases = "".join(f":: at{node} == s_{key[1]} -> {effects(node, *rest)} " for key, rest in rules.items()
                        if (key[0], key[2]) == (int(node), name))
        lines += [f"active proctype p_{event}() {{ do :: d_step {{ {event} > 0{quiet} -> {event}--; "
                  f"if {cases}:: else -> skip fi }}; skip od }}"]
    served = "(at1 < 100 && at2 < 100 && at3 < 100)"
    timers = " + ".join(["0", *(event for event in events if event[0] == "t")])
    return "\n".join([*lines, f"ltl served {{ ([] <> {served}) && ((<> [] {served}) || ([] <> ({timers} > 0))) }}", ""])


class Spin(Searching):
    random_protocols = 12

    def compare(self, text, losses):
        """Returns whether both tools find a violation. Retransmissions wait, which bounds the messages in flight."""
        self.table(text)
        self.write("m.pml", promela(rules_of(text), losses, losses > 0))
        for command in (["spin", "-a", "m.pml"], ["cc", "-O0", "-w", "-DNOREDUCE", "-DNFAIR=8", "-o", "pan", "pan.c"],
                        ["./pan", "-a", "-f", "-w16", "-m100000"]):
            output = subprocess.run(command, cwd=self.folder, check=True, capture_output=True, text=True).stdout
        is_violated = "acceptance cycle (at depth" in output
        self.assertRegex(output, rf"errors: {int(is_violated)}\n")
        self.assertNotIn("too small", output)
        self.search(code=int(is_violated), losses=losses, timers_wait=losses > 0)
        return is_violated

    def test_six_protocols_with_and_without_a_livelock(self):
        for name, (common, correct, broken, losses) in PROTOCOLS.items():
            with self.subTest(name):
                self.assertEqual([self.compare(f"{common}; {own}", losses) for own in (correct, broken)], [False, True])

    def test_random_protocols(self):
        """Each event causes at most one other, so the number of states is finite."""
        verdicts = set()
        for seed in range(self.random_protocols):
            pick = random.Random(seed).choice
            states, actions = ("idle", "ONE", "TWO"), ("1!a", "2!a", "1!b", "2!b", "+t") * 3 + ("",)
            rules = [f"{node} new start ONE {pick(actions[:5])}" for node in (1, 2)]
            rules += [f"{node} {state} {event} {pick((*states, 'idle'))} {pick(actions)}"
                      for node in (1, 2) for state in states for event in "abt"]
            with self.subTest(seed):
                verdicts.add(self.compare("; ".join(rules), 0))
        self.assertEqual(verdicts, {False, True})


if __name__ == "__main__":
    unittest.main()
