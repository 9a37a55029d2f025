"""A faulty program ends its run with a line that names the node, and leaves no process: failures_test.py PROGRAM"""

import json
import unittest

from project import Project

SHELL = """#!/bin/sh
sleep 600 &
while read -r line; do
  case $line in
    *'"describe"'*) echo '{"version": 1}' ;;
    *'"step","machine":2'*) %s ;;
    *) echo '{}' ;;
  esac
done
"""


class Failures(Project):
    def test_a_program_that_reported_an_error_serves_no_further_run(self):
        self.write("p.sh", SHELL % """echo '{"error": "gives up"}'; exit 1""")
        campaign = json.loads(self.lockstep("fuzz", "./p.sh", "--seeds", "1..4", "--set", "nodes=3", "--twice", "100",
                                            "--no-write", "--json", code=1))
        self.assertEqual(campaign["by_fingerprint"], {"machine failure: # gives up": 4})

    def on_ping(self, statement, **keys):
        """The lines before the verdict, if n1 pings n2 and pings are handled with this statement."""
        self.protocol(f"""
            class Node(Machine):
                def start(self):
                    if self.id == 1:
                        self.send(2, Ping())

                @on_message
                def ping(self, sender, message: Ping):
                    {statement}

                @on_timer
                def tick(self):
                    self.set_timer("tick", 100)
            """)
        return self.simulate(code=1, **keys).splitlines()[:-1]

    def test_an_exception_shows_its_step_and_traceback(self):
        lines = self.on_ping("raise KeyError(sender)")
        self.assertEqual(lines, [
            "machine failure: n2 raised KeyError at p.py:15: 1 (step 4: received n1 ping{value=0})",
            "Traceback (most recent call last):", f'  File "{self.folder}/p.py", line 15, in ping',
            "    raise KeyError(sender)", "KeyError: 1"])

    def test_an_exception_is_shrunk_whatever_its_message_and_event(self):
        self.on_ping("raise KeyError('x' * len(self.nodes))", nodes=5)
        self.assertIn("after:  2 nodes", self.lockstep("shrink", "s.json", "--seconds=600"))

    def test_an_endless_loop_shows_where_it_is(self):
        self.environment["LOCKSTEP_STEP_TIMEOUT"] = "2 s"
        lines = self.on_ping("while True: __import__('time').sleep(1)")
        self.assertRegex(lines[0], r"^machine failure: n2 did not answer within 2 s.*\(step 4")
        self.assertIn("line 15, in ping", lines[2])

    def test_misuse_of_the_library(self):
        for statement, error in (("self.send(0, message)", "numbered 1 to 3"), ("self.send(1, {})", "not a dataclass"),
                                 ("self.persist(message)", "@on_record"), ("self.set_timer('tock', 1)", "@on_timer"),
                                 ("while True: self.cancel_timer('tick')", "endless loop")):
            self.assertRegex(self.on_ping(statement)[0], f"^machine failure: n2 raised .* at p.py:15: .*{error}")

    def test_a_storm(self):
        [line] = self.on_ping("for _ in range(1000): self.send(sender, message)")
        self.assertRegex(line, r"^message storm: n1 .* pending")

    def test_programs_that_break_the_step_protocol(self):
        for action, error in (("echo 'not json'", "is not a JSON object"), ("exit 3", "ended with exit code 3"),
                              ("kill -9 $$", "ended with signal 9"), ("printf '{}\\n{}\\n'", "several lines"),
                              ("""echo '{"efects": []}'""", "did you mean 'effects'"),
                              ("""echo '{"effects": [{"effect": "send", "to": 4}]}'""", "from 1 to 3"),
                              ("""echo '{"effects": [7]}'""", "expected an object"),
                              ("""echo '{"role": "king"}'""", "'roles'"), ("cat /dev/zero", "more than 16 MiB")):
            self.write("p.sh", SHELL % action)
            line, _ = self.simulate(protocol="p.sh", code=1).splitlines()
            self.assertRegex(line, rf"^machine failure: n2 .*{error}.*\(step 2: started \[\]\)$")

    def test_a_wrong_file_is_rejected_before_the_run(self):
        handler = "class A(Machine):\n    @on_request\n    def f(self, request%s): pass"
        for source, error in (("def f(:", "SyntaxError"), ("", "one subclass"), (handler % "", "SomeDataclass"),
                              ("class A(Machine):\n    seen = set()", "all nodes would share"),
                              ("class A(Machine):\n    fuzzing = Fuzzing(['crush'])", "did you mean 'crash'"),
                              ("@dataclass\nclass Crash: pass\n" + handler % ": Crash", "rename it")):
            self.protocol(source)
            self.assertRegex(self.simulate(code=65), rf"s\.json:1:\d+: protocol: p\.py.*{error}")
        self.assertIn("no file 'q.py'", self.simulate(protocol="q.py", code=65))
        self.assertIn("chmod +x", self.simulate(protocol="s.json", code=65))


if __name__ == "__main__":
    unittest.main()
