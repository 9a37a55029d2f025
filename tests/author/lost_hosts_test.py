#!/usr/bin/env python3
"""A run on hosts has no verdict if it loses an ssh connection, but a node that fails still violates a check."""

import os
import pathlib
import shutil
import signal
import subprocess

import ssh_hosts
from common import PROGRAMS, ROOT, Case, main
from ssh_hosts import ADDRESSES, flags, leftovers, wait_until


def node_of_run(name):
    """The process with this name that serves the node. The test has a PID namespace of its own."""
    [process] = [path for path in pathlib.Path("/proc").glob("[0-9]*")
                 if (path / "comm").read_text().strip() == name and "--controlled" in (path / "cmdline").read_text()]
    return int(process.name)


class LostHosts(Case):
    def tearDown(self):
        wait_until(lambda: not leftovers())

    def disturb(self, name, number, code, duration="1 h", timeout=60):
        shutil.copy(ROOT / "docs/examples/raft_store.py", self.folder)
        scenario = self.write({"protocol": "raft_store.py", "nodes": 1, "duration": duration,
                               "workload": {"clients": 1, "think": "100 ms"}, "expect": {"recovers_within": "5 s"}})
        host = f"{ADDRESSES[0]} directory=/mnt program=/run/lockstep-serve timeout={timeout}"
        with subprocess.Popen([PROGRAMS / "lockstep", "run", scenario, *flags(self.folder, [host])], cwd=self.folder,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True) as runner:
            try:
                wait_until(lambda: list(pathlib.Path("/run/disk1").glob("*/nodes/*/journal/*.journal")))
                os.kill(node_of_run(name), number)
                output = runner.communicate(timeout=200)[0]
            finally:
                runner.kill()
        self.assertEqual(runner.returncode, code, output)
        self.assertEqual("violat" in output, code == 1, output)
        return output

    def test_a_connection_that_ends(self):
        for number in (signal.SIGTERM, signal.SIGKILL):
            self.assertIn("no verdict, because the ssh session of n1", self.disturb("ssh", number, 70))
            self.tearDown()

    def test_a_connection_that_falls_silent(self):
        self.assertIn("did not respond", self.disturb("ssh", signal.SIGSTOP, 70, duration="15 s", timeout=15))

    def test_a_host_that_shuts_down(self):
        self.assertIn("check the host", self.disturb("lockstep-serve", signal.SIGTERM, 70))

    def test_a_node_that_aborts(self):
        self.assertIn("exited unexpectedly", self.disturb("lockstep-serve", signal.SIGABRT, 1))


if __name__ == "__main__":
    ssh_hosts.start()
    shutil.copy(PROGRAMS / "lockstep-serve", "/run")
    main()
