#!/usr/bin/env python3
"""The choice between generic nodes and lockstepd, for the protocols that run on both."""

import json
import signal
import subprocess
import time

from common import PROGRAMS, Case, main, steps_of

REAL = ("--on", "processes")
GENERIC = (*REAL, "--node", "generic")
CLIENTS = {"workload": {"clients": 1, "rate": "20 /s"}}
PROTOCOLS = {"raft": CLIENTS, "store": CLIENTS, "groups": CLIENTS, "lamport": CLIENTS,
             "advanced_bully": {"nodes": 4, "config": {"profile": "lan"}},
             "flood": {"setup": {"orders": [{"at": "100 ms", "node": "n1", "search": "a"}]}}}


def manifest_of(summary):
    return json.loads((summary["path"] / "manifest.json").read_text())


class Backends(Case):
    def test_each_protocol_of_lockstepd_runs_on_generic_nodes(self):
        for protocol, scenario in PROTOCOLS.items():
            with self.subTest(protocol):
                summary = self.run_until(lambda run: run["figures"]["messages_delivered"] > 0,
                                         {"protocol": protocol, **scenario}, *GENERIC)
                self.assertEqual(manifest_of(summary)["node"], "generic")
                self.assertIn(" ".join(GENERIC), manifest_of(summary)["command"])
                self.assertTrue((summary["path"] / "nodes/n1/journal").is_dir())

    def test_raft_with_a_clock_fault_and_a_wiped_disk(self):
        scenario = {"protocol": "raft", **CLIENTS, "config": {"members": 3},
                    "faults": [{"at": "100 ms", "clock": {"who": "n1", "jump": "1 s"}},
                               {"when": "n3 commits 3", "wipe": "n3", "for": "100 ms"}]}
        refusal = self.lockstep("run", self.write(scenario), *REAL, code=65)
        self.assertRegex(refusal, r"faults\[0\].clock: .*--node generic")
        self.assertEqual(list(self.folder.rglob("*.partial")), [])

        def starts(run):
            return [step["text"] for step in steps_of(run, "n3") if step["event"] == "started"]
        first, second = starts(self.run_until(lambda run: len(starts(run)) == 2, scenario, *GENERIC))
        self.assertIn("record", first)
        self.assertEqual(second, "started []")

    def test_lockstepd_is_the_default_for_its_protocols(self):
        for flags in ([], ["--node", "lockstepd"]):
            summary = self.run_until(lambda run: True, {"protocol": "raft", **CLIENTS}, *REAL, *flags)
            self.assertEqual(manifest_of(summary)["node"], "lockstepd")
            self.assertIn("records_lost", manifest_of(summary)["unknowable_witnesses"])
            self.assertEqual([path.name for path in (summary["path"] / "nodes/n1").iterdir()], ["log.ndjson"])

    def test_the_clients_of_both_elections_write_on_real_nodes(self):
        for protocol, flags in ("advanced_bully", REAL), ("advanced_bully", GENERIC), ("bully", REAL):
            with self.subTest(protocol=protocol, flags=flags):
                scenario = {"protocol": protocol, **PROTOCOLS.get(protocol, {}), **CLIENTS}
                summary = self.run_until(lambda run: run["figures"]["operations_ok"] > 2, scenario, *flags)
                self.assertGreater(summary["figures"]["latency_p50_ms"], 0)

    def test_lockstepd_refuses_other_protocols(self):
        refusal = self.lockstep("run", self.write({"protocol": "bully"}), *REAL, "--node", "lockstepd", code=65)
        self.assertRegex(refusal, "protocol: .*--node generic")

    def test_the_logs_of_a_server_that_cannot_start_are_kept(self):
        server = self.folder / "server"
        server.write_text("#!/bin/sh\necho out of order\nexit 3\n")
        server.chmod(0o755)
        command = [PROGRAMS / "lockstep-processes", "run", self.write({"protocol": "raft"}), "--lockstepd", server]
        done = subprocess.run(command, cwd=self.folder, capture_output=True, text=True, timeout=60)
        self.assertEqual(done.returncode, 70)
        self.assertIn("exit code 3 before it was ready: out of order", done.stderr)
        self.assertTrue(list(self.folder.rglob("*.partial/nodes/*/log.ndjson")))

    def test_an_interrupted_run_names_its_folder(self):
        scenario = self.write({"protocol": "raft", "duration": "100 s"})
        for node in ("generic", "lockstepd"):
            with subprocess.Popen([PROGRAMS / "lockstep", "run", scenario, *REAL, "--node", node, "--out", node],
                                  cwd=self.folder, stderr=subprocess.PIPE, text=True) as run:
                while run.poll() is None and not list(self.folder.glob(f"{node}/*/*/nodes/n3/log.*")):
                    time.sleep(0.02)
                run.send_signal(signal.SIGINT)
                self.assertIn(".partial are incomplete", run.communicate(timeout=60)[1])
                self.assertEqual(run.returncode, 130)


if __name__ == "__main__":
    main()
