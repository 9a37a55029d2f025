#!/usr/bin/env python3
"""Nodes in C++ (sharing.cpp) must not depend on static variables that only simulated nodes share."""

from common import Case, main

LOAD = {"duration": "300 ms",
        "workload": {"clients": 4, "keys": 2, "think": "5 ms", "timeout": "30 ms", "mix": {"get": 3, "put": 1}}}


def scenario(mode, **keys):
    return {"protocol": "sharing", "config": {"mode": mode}, **LOAD, **keys}


class Sharing(Case):
    def test_a_store_in_a_static_variable_is_named(self):
        for mode, name in (("global", "sharing::everything"), ("pointer", "behind_pointer"),
                           ("per_thread", "of_thread")):
            text = self.violation(scenario(mode))
            self.assertRegex(text, f"^shared state: n.*{name}")
            self.assertNotIn("'lockstep::", text)

    def test_a_static_variable_does_not_survive_a_crash(self):
        self.summary(scenario("restart"))
        crash = [{"at": "100 ms", "crash": "n3", "for": "10 ms"}]
        self.assertIn("shared state: n3, after a restart,", self.violation(scenario("restart", faults=crash)))

    def test_a_client_shares_nothing_with_the_nodes(self):
        self.summary(scenario("counted", protocol="sharing_client"))
        self.assertRegex(self.violation(scenario("hinted", protocol="sharing_client")),
                         "^shared state: c1 .*sharing::latest_server")

    def test_a_counter_passes_with_the_same_digest(self):
        tested = self.summary(scenario("counted"))
        self.assertIn("shared state", self.lockstep("run", self.write(scenario("counted")), "--fabric", "loop"))
        untested = self.summary(scenario("counted", expect={"ignore": ["shared state"]}))
        self.assertEqual(tested["digest"], untested["digest"])

    def test_a_shared_value_that_reaches_only_the_state_is_a_warning(self):
        self.assertIn("has the same outputs but another state", str(self.summary(scenario("numbered"))["reasons"]))

    def test_a_campaign_finds_it(self):
        found = self.lockstep("fuzz", "sharing", "--seeds", "1..4", "--set=config.mode=global", "--jobs", "1", code=1)
        self.assertRegex(found, "shared state.*sharing::everything")


if __name__ == "__main__":
    main()
