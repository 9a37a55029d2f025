"""Uses pdb through a terminal: debugger_test.py PROGRAM"""

import fcntl
import json
import os
import pty
import select
import signal
import subprocess
import termios
import unittest

from project import PROGRAM, Project

PROTOCOL = """
@dataclass
class Config:
    stop_at: int = 0

class Counter(Machine):
    config: Config

    def start(self):
        if self.id == 1:
            self.send(2, Ping(3))

    @on_message
    def ping(self, sender, message: Ping):
        self.seen = message.value  # the number of the step
        if self.seen == self.config.stop_at:
            breakpoint()
        if self.seen < 9:
            self.send(sender, Ping(self.seen + 1))

    def is_fine(self):
        return getattr(self, "seen", 0) != 9 or self.config.stop_at >= 0

@invariant
def fine(cluster):
    return all(node.is_fine() for node in cluster)
"""


class Debugging(Project):
    def setUp(self):
        super().setUp()
        self.protocol(PROTOCOL)
        self.scenario(nodes=2)

    def converse(self, words, typed, code=0):
        """Types each text at a prompt. Returns the output before the first prompt, and after each text."""
        terminal, line = pty.openpty()
        self.addCleanup(os.close, terminal)
        process = subprocess.Popen([PROGRAM, *words], cwd=self.folder, env=self.environment, stdin=line, stdout=line,
                                   stderr=line, start_new_session=True, preexec_fn=take_terminal)
        self.addCleanup(process.kill)
        os.close(line)
        outputs = [self.read_to_prompt(terminal)]
        for text in typed:
            os.write(terminal, text.encode() + (b"\n" if text.isprintable() else b""))
            outputs.append(self.read_to_prompt(terminal))
        self.assertEqual(process.wait(60), code, outputs)
        return outputs

    def read_to_prompt(self, terminal):
        output = b""
        while not output.endswith((b"(Pdb) ", b">>> ")):
            self.assertTrue(select.select([terminal], [], [], 120)[0], output)
            try:
                output += os.read(terminal, 4096)
            except OSError:  # all processes have closed the terminal
                break
        return output.decode()

    def test_a_breakpoint_prompts_once_and_changes_nothing(self):
        for words, end in (["run", "s.json", "--twice"], "twice: same"), (["replay", "s.json"], "  same  "):
            self.scenario(nodes=2, config={"stop_at": 5})
            stop, value, stack, _, product, _, rest = self.converse(
                words, ["p message", "where", "interact", "self.seen * 111", "\x04", "continue"])
            self.assertIn("stopped in step 5", stop)
            self.assertIn("Ping(value=5)", value)
            self.assertNotIn("lockstep-python", stack)
            self.assertIn("555", product)
            self.assertIn(end, rest)

    def test_a_replay_stops_at_any_step(self):
        run = json.loads(self.lockstep("run", "s.json", "--json"))["path"]
        for step, handler, value in (1, "start", 1), (2, "start", 2), (3, "ping", 3), (9, "ping", 9):
            stop, shown, rest = self.converse(["replay", run, "--break-at", str(step)],
                                              ["p [self.id]" if handler == "start" else "p [message.value]", "c"])
            self.assertRegex(stop, rf"stopped in step {step}\s+> .*p\.py\(\d+\){handler}\(\)")
            self.assertIn(f"[{value}]", shown)
            self.assertIn("  same  ", rest)
        self.assertIn("no handler ran from step 10 on", self.converse(["replay", run, "--break-at", "10"], [])[0])

    def test_stepping_stays_in_the_protocol_and_further_breakpoints_work(self):
        outputs = self.converse(["run", "s.json", "--break-at", "3"],
                                ["step"] * 6 + ["break Counter.ping, message.value == 8", "c", "p message", "c"])
        for output in outputs[:7]:
            self.assertRegex(output, r"> .*/p\.py\(")
        self.assertIn("Ping(value=8)", outputs[-2])

    def test_a_schedule_stops_at_the_step_of_its_trace(self):
        search = json.loads(self.lockstep("explore", "s.json", "--set", "config.stop_at=-1", "--json", code=1))
        outputs = self.converse(["run", search["violations"][0]["file"], "--break-at", "6"], ["p message", "c"], 1)
        self.assertIn("Ping(value=6)", outputs[1])

    def test_leaving_gives_no_verdict(self):
        for key in "quit", "\x04", "\x03":
            self.assertNotIn("verdict", self.converse(["run", "s.json", "--break-at", "4"], [key], 130)[1])

    def test_a_campaign_skips_breakpoints(self):
        output, = self.converse(["fuzz", "p.py", "--seeds", "1..5", "--from", "s.json", "--set=config.stop_at=3"], [])
        self.assertEqual(output.count("skipped a breakpoint"), 1)

    def test_the_flag_is_refused_where_it_cannot_work(self):
        self.assertIn("not written in Python", self.simulate("--break-at", "1", protocol="raft", code=64))
        self.assertIn("the simulator", self.lockstep("run", "s.json", "--break-at=1", "--on=processes", code=64))


def take_terminal():
    fcntl.ioctl(0, termios.TIOCSCTTY, 0)
    signal.signal(signal.SIGINT, signal.SIG_DFL)


if __name__ == "__main__":
    unittest.main()
