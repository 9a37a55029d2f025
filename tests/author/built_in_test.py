#!/usr/bin/env python3
"""One included scenario of each built-in protocol, on generic nodes over ssh."""

import ssh_hosts
from common import ROOT, Case, main

SCENARIOS = {
    "raft": "raft/ratis_three_leaders_killed",
    "bully": "bully/highest_dies",
    "advanced_bully": "advanced_bully/drill_2_leader_killed",
    "lamport": "lamport/paper_hundred_messages",
    "flood": "flood/six_steps",
    "raft_and_flood": "mixed/chunk_storm_on_fat_links",
    "one_leader": "mixed/one_leader",
    "store": "store/append",
    "groups": "groups/live_split",
    "pbft": "pbft/primary_crashes",
    "hotstuff": "hotstuff/all_restart",
}
# Hashing takes no time in the simulator, but five real nodes on a few cores can miss heartbeats over 20 MiB of files.
OVERRIDES = {"raft_and_flood": ["--set=duration=20 s", "--set=config.raft.election_timeout=600..1200 ms",
                                *(f"--set=setup.flood.files[{i}].size=256 KiB" for i in range(5))]}


class BuiltIn(Case):
    def test_each_protocol(self):
        for protocol, name in SCENARIOS.items():
            with self.subTest(name):
                summary = self.summary(ROOT / f"scenarios/{name}.json", *ssh_hosts.flags(self.folder),
                                       *OVERRIDES.get(protocol, []))
                self.assertEqual(summary["protocol"], protocol)
                self.assertGreater(summary["figures"]["messages_delivered"], 0)


if __name__ == "__main__":
    ssh_hosts.start()
    main()
