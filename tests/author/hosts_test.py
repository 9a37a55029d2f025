#!/usr/bin/env python3
"""`run --on hosts` over real ssh connections to network namespaces."""

import json
import pathlib
import shutil
import subprocess

import ssh_hosts
from common import LOST_WRITE, PROGRAMS, ROOT, Case, main, steps_of
from ssh_hosts import ADDRESSES, flags, leftovers, wait_until

# This host needs no copy of the program, which saves time.
PREPARED = f"{ADDRESSES[0]} directory=/mnt program=/run/lockstep-serve"


def listening_ports():
    return subprocess.check_output(["ip", "netns", "exec", "host1", "ss", "-Hltn"], text=True)


class Hosts(Case):
    def tearDown(self):
        wait_until(lambda: not leftovers())

    def test_recovery_and_replay(self):
        summary = self.check_recovery(*flags(self.folder))
        self.assertEqual(json.loads((summary["path"] / "manifest.json").read_text())["hosts"], ADDRESSES)
        journals = list(summary["path"].glob("nodes/*/journal"))
        self.assertEqual([journal.stat().st_mode & 0o777 for journal in journals], [0o700] * 3)
        self.lockstep("replay", *journals)

    def test_a_violation_brings_back_the_data(self):
        self.assertIn("n1 has lost", self.violation(LOST_WRITE, *flags(self.folder, [PREPARED])))
        self.assertTrue(list(self.folder.glob("results/runs/*/latest/nodes/n1/data/*")))

    def test_a_python_protocol_is_copied(self):
        shutil.copy(ROOT / "tools/new/python/ring_election.py", self.folder)
        summary = self.summary({"protocol": "ring_election.py", "nodes": 1, "duration": "100 ms"},
                               *flags(self.folder, [PREPARED]))
        self.assertEqual(steps_of(summary, "n1")[-1]["role"], "leader")
        (self.folder / "ring_election.py").unlink()
        self.lockstep("replay", summary["path"])

    def test_nothing_outlives_a_killed_runner(self):
        words = ["run", self.write({"nodes": 2, "duration": "1 h"}), *flags(self.folder, [PREPARED + " port=7100"])]
        with subprocess.Popen([PROGRAMS / "lockstep", *words], cwd=self.folder) as runner:
            try:
                wait_until(lambda: len(list(pathlib.Path("/run/disk1").glob("*/nodes/*/journal/*.journal"))) == 2)
                self.assertIn(":7101", listening_ports())
            finally:
                runner.kill()
        wait_until(lambda: ":710" not in listening_ports())

    def run_with_login(self, script, line, code):
        """The script stands in for ssh. Its last argument is the command for the host."""
        (self.folder / "login").write_text(script)
        (self.folder / "hosts").write_text(f"lab address=127.0.0.1 directory=/run {line}")
        return self.lockstep("run", self.write({"nodes": 1, "duration": "10 ms"}), "--on", "hosts", "hosts",
                             "--ssh", "bash login", code=code)

    def test_a_login_that_hangs(self):
        # The upload stalls; no answer comes; the output ends but the process does not.
        for script in ("exec sleep 1000", "exec cat >/dev/null", "exec sleep 1000 <&- >&-"):
            self.assertIn("cannot prepare the host lab (no progress for 1 s",
                          self.run_with_login(script, "timeout=1", 70))

    def test_a_download_that_hangs(self):
        stalling = 'set -- "${@/tar -cf/read -r never; tar -cf}"; exec sh -c "${@: -1}"'
        self.assertIn("cannot fetch the journals from lab: no progress for 10 s",
                      self.run_with_login(stalling, "timeout=10 program=/run/lockstep-serve", 0))

    def test_errors(self):
        for line, code, error in ((f"ssh://{ADDRESSES[0]}:23", 70, "Connection refused"),
                                  (PREPARED + " directory=/mnt/missing", 70, "cannot prepare the host"),
                                  (PREPARED + " program=/mnt/missing", 70, "n1 on 10.77.0.1 exited unexpectedly"),
                                  (PREPARED + " adress=x", 65, "hosts:2:1: hosts: unknown key 'adress'"),
                                  (PREPARED + " port=0", 65, "is not a port"),
                                  (PREPARED + " timeout=0", 65, "is not a number of seconds"),
                                  ("-v", 65, "is not an ssh destination"), ("", 65, "the list is empty")):
            self.assertIn(error, self.lockstep("run", self.write({"nodes": 1}), *flags(self.folder, [line]), code=code))
        self.assertIn("needs a list of hosts", self.lockstep("run", "scenario.json", "--on", "hosts", code=64))


if __name__ == "__main__":
    ssh_hosts.start()
    shutil.copy(PROGRAMS / "lockstep-serve", "/run")
    main()
