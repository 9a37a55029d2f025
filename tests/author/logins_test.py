#!/usr/bin/env python3
"""`run --on hosts` with slow and distant hosts. A script stands in for ssh and runs each command on this machine."""

import json
import shlex
import shutil
import unittest

from common import PROGRAMS, Case, add, main, steps_of

LOGIN = """
command=${@: -1}
export HOME=$PWD SSH_CONNECTION="127.0.0.1 1 127.0.0.1 22"
[[ $command == *--controlled* ]] || exec sh -c "$command"
"""
NODE = 'exec sh -c "$command"'
# Each piece of the node's output arrives 300 ms late.
DISTANT = 'sh -c "$command" | python3 -Sc ' + shlex.quote("""
import os, time
while data := os.read(0, 65536):
    time.sleep(0.3)
    os.write(1, data)
""")
# The real ssh only evaluates its configuration. The settings of each login go to a file.
CONFIGURED = """
[[ $1 == -G ]] && exec ssh -F config "$@"
ssh -F config -G "$@" >>settings </dev/null || exit 255
"""


class Logins(Case):
    def setUp(self):
        super().setUp()
        (self.folder / "node").symlink_to(PROGRAMS / "lockstep-serve")

    def on_hosts(self, script, hosts="lab program=~/node"):
        (self.folder / "login").write_text(LOGIN + script)
        (self.folder / "hosts").write_text(hosts)
        return "--on", "hosts", "hosts", "--ssh", "bash login"

    def test_a_failure_just_before_the_end_or_a_crash(self):
        request = add("90 ms", "n1", 5)
        endings = ({"duration": "100 ms"},
                   {"until": {"leader_stable_for": "90 ms"}, "faults": [add("89 ms", "n1", 4), request]},
                   {"faults": [request, {"at": "91 ms", "crash": "n1"}]})
        for flaw, error in (("throws", "the ledger is closed"), ("aborts", "exited unexpectedly")):
            for ending in endings:
                with self.subTest(flaw=flaw, ending=ending):
                    scenario = {"nodes": 1, "config": {"flaw": flaw}, "faults": [request], **ending}
                    self.assertIn(error, self.violation(scenario, *self.on_hosts(DISTANT)))

    def test_every_step_in_the_journals_was_checked(self):
        summary = self.summary({"nodes": 2, "duration": "300 ms"}, *self.on_hosts(DISTANT))
        replay = json.loads(self.lockstep("replay", *summary["path"].glob("nodes/*/journal"), "--json", "--no-write"))
        self.assertEqual(sum(node["verified"] for node in replay["nodes"]), summary["steps"])

    def test_slow_logins_are_limited_and_take_no_time_of_the_run(self):
        counting = "mkdir -p logins/$$; ls logins | wc -l >>counts; sleep 1; rmdir logins/$$;"
        faults = [{"at": "10 ms", "crash": "all", "for": "10 ms"}]
        summary = self.summary({"nodes": 10, "duration": "500 ms", "config": {"interval": "1 h"}, "faults": faults},
                               *self.on_hosts(counting + NODE))
        counts = list(map(int, (self.folder / "counts").read_text().split()))
        self.assertEqual(len(counts), 20)
        self.assertLessEqual(max(counts), 8)
        restart = [step for step in steps_of(summary, "n10") if step["event"] == "started"][1]
        self.assertRegex(restart["state"], r"clock=20000001\b")
        self.assertIn("the journals cover 0.", self.lockstep("replay", summary["path"], "--no-write"))

    def test_line_ends_and_home_directories(self):
        (self.folder / "it's").mkdir()
        lines = ["one program=~/node directory=~", "# a comment", "two program=~/node directory=~/it's"]
        for end in ("\r", "\r\n"):
            path = self.summary({"nodes": 2, "duration": "10 ms"}, *self.on_hosts(NODE, end.join(lines)))["path"]
            self.assertEqual(json.loads((path / "manifest.json").read_text())["hosts"], ["one", "two"])
            wrong = self.on_hosts(NODE, end.join([*lines, "three port=0"]))
            self.assertIn("hosts:4:1", self.lockstep("run", "scenario.json", *wrong, code=65))

    @unittest.skipUnless(shutil.which("ssh"), "it needs ssh")
    def test_the_configuration_of_ssh_applies(self):
        for config, expected in (
                ("RemoteCommand tmux attach\nRequestTTY force\nStdinNull yes",
                 {"requesttty false", "stdinnull no", "serveraliveinterval 10", "connecttimeout 30"}),
                ("ServerAliveInterval 300\nConnectTimeout 7", {"serveraliveinterval 300", "connecttimeout 7"})):
            (self.folder / "config").write_text(f"Host lab\n{config}\n")
            (self.folder / "settings").write_text("")
            flags = self.on_hosts(NODE)
            (self.folder / "login").write_text(CONFIGURED + LOGIN + NODE)
            self.summary({"nodes": 1, "duration": "10 ms"}, *flags)
            settings = (self.folder / "settings").read_text().splitlines()
            self.assertEqual({setting: settings.count(setting) for setting in expected}, dict.fromkeys(expected, 2))

    def test_a_missing_library(self):
        loader = "echo 'error while loading shared libraries: libfmt.so.9' >&2; exit 127"
        self.assertRegex(self.lockstep("run", self.write({}), *self.on_hosts(loader), code=70), "libfmt.*program=")


if __name__ == "__main__":
    main()
