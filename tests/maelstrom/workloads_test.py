"""Each workload accepts a correct program and rejects wrong ones; a failure can be repeated and shrunk."""

import json
import pathlib
import re
import subprocess
import tempfile
import unittest

from harness import LOCKSTEP, NODE, command, run

BUSY = "--rate 60 --latency 10 --concurrency 2n --key-count 2"
ALL_FAULTS = "--nemesis partition,kill,pause,lose,duplicate,reorder,clock"


def test(workload, bug, options):
    nodes = "" if "--node-count" in options else "--node-count 2"
    rate = "" if "--rate" in options else "--rate 20"
    return run(f"-w {workload} {nodes} {rate} --time-limit 2 {options}", [*NODE, workload, bug])


class Workloads(unittest.TestCase):
    def test_correct_programs_pass(self):
        for case in [
            ("echo", "", ALL_FAULTS),
            ("echo", "", """--fault '{"at": "0.5 s", "clock": {"who": "all", "drift": "300000 ppm"}}'"""),
            ("unique-ids", "", "--nemesis kill"),
            ("unique-ids", "counter", "--nemesis partition --availability total"),
            ("unique-ids", "flaky", "--availability 0.4"),
            ("broadcast", "", "--node-count 3 --nemesis partition,pause,lose,duplicate,reorder"),
            ("g-set", "", """--fault '{"at": "0.5 s", "isolate": "n1"}' --concurrency 1"""),
            ("g-set", "", "--repeat 0.5 --nemesis partition,duplicate"),
            ("g-counter", "", BUSY),
            ("pn-counter", "unsure", "--latency 20 --latency-dist uniform"),
            ("lin-kv", "", f"{BUSY} {ALL_FAULTS} --latency-dist exponential"),
            ("lin-kv", "forward", f"{BUSY} --availability total"),
            ("g-counter", "recovering", ""),
            ("kafka", "", BUSY),
            ("kafka", "seq-kv", BUSY),
            ("kafka", "local-commits", BUSY),
            ("txn-rw-register", "", f"{BUSY} --nemesis kill"),
            ("txn-rw-register", "local", "--consistency-models read-uncommitted,read-committed"),
            ("txn-list-append", "", BUSY),
            ("txn-list-append", "seq-kv", f"{BUSY} --consistency-models strong-session-serializable"),
        ]:
            with self.subTest(case):
                summary = test(*case)
                self.assertEqual(summary["verdict"], "pass", summary["reasons"])

    def test_wrong_programs_fail(self):
        one = "--node-count 1 --key-count 2"
        for *case, rule in [
            ("echo", "shout", one, "wrong echo"),
            ("unique-ids", "counter", f"{one} --nemesis kill", "duplicate id"),
            ("unique-ids", "flaky", f"{one} --availability total", "availability"),
            ("broadcast", "no-retry", "--nemesis partition", "lost value"),
            ("broadcast", "guess", one, "unwritten value"),
            ("g-set", "", f"{one} --nemesis kill", "lost value"),
            ("g-set", "forget", one, "lost value"),
            ("g-set", "toggle", f"{one} --repeat 0.25", "lost value"),
            ("broadcast", "toggle", f"{one} --repeat 0.25", "lost value"),
            ("g-counter", "no-cas", BUSY, "wrong sum"),
            ("g-counter", "deny", one, "wrong sum"),
            ("pn-counter", "unsigned", one, "wrong sum"),
            ("lin-kv", "seq-kv", BUSY, "linearizability"),
            ("lin-kv", "lww-kv", BUSY, "linearizability"),
            ("lin-kv", "not-found", one, "linearizability"),
            ("lin-kv", "mismatch-as-absent", BUSY, "linearizability"),
            ("kafka", "no-cas", BUSY, "offset conflict"),
            ("kafka", "skip", one, "skipped offset"),
            ("kafka", "from-start", one, "offset order"),
            ("kafka", "twice", one, "duplicate value"),
            ("kafka", "empty", one, "lost value"),
            ("kafka", "blind-node", "--key-count 1", "lost value"),
            ("kafka", "forget", f"{one} --rate 60", "lost commit"),
            ("kafka", "ahead", one, "uncommitted offset"),
            ("txn-list-append", "relabel", one, "malformed reply"),
            ("txn-list-append", "local", "", "incompatible order"),
            ("txn-list-append", "seq-kv", "--key-count 2 --rate 60", "real-time cycle"),
            ("txn-rw-register", "deny", f"{one} --consistency-models read-committed", "aborted read"),
            ("txn-rw-register", "interleave", "--node-count 1 --concurrency 10n --key-count 1 --max-txn-length 20 "
             "--latency 5 --consistency-models read-uncommitted", "internal consistency"),
        ]:
            with self.subTest(case):
                summary = test(*case)
                self.assertEqual(summary["verdict"], "violated")
                self.assertIn(rule, [reason.split(":")[0] for reason in summary["reasons"]])

    def test_a_latency_is_as_long_as_in_maelstrom(self):
        for latency, one_way in [(0, 0.2), (10, 9.2), (2.5, 2.5)]:
            summary = test("g-counter", "", f"--node-count 1 --latency {latency}")
            # A request makes one or two round trips to a service.
            self.assertIn(round(summary["figures"]["latency_p50_ms"] / one_way, 1), (2, 4))

    def test_a_run_without_a_successful_request_is_undecided(self):
        for *case, reason in [("unique-ids", "refuse", "--node-count 1", "no request succeeded"),
                              ("g-set", "", "--node-count 1 --rate 0", "no request was made")]:
            summary = test(*case)
            self.assertEqual(summary["verdict"], "undecided")
            self.assertIn(reason, summary["reasons"][0])

    def test_final_reads_must_cover_every_node_and_log(self):
        for *case, reason in [("broadcast", "hang", "", "the last requests went to n1 at"),
                              ("g-counter", "hang", "", "the last requests went to n1 at"),
                              ("kafka", "unreadable", "--node-count 1 --key-count 2", "incomplete for the logs")]:
            with self.subTest(case):
                summary = test(*case)
                self.assertEqual(summary["verdict"], "undecided")
                self.assertIn(reason, " ".join(summary["reasons"]))

    def test_a_set_without_a_repeated_element_has_a_warning(self):
        self.assertIn("warning: no element was added twice", test("g-set", "toggle", "--node-count 1")["reasons"][0])

    def test_an_incomplete_check_has_a_note(self):
        summary = test("txn-list-append", "", "--node-count 1 --consistency-models cursor-stability,PL-3U")
        self.assertEqual(summary["verdict"], "pass")
        self.assertIn("note: the check for PL-3U is incomplete", summary["reasons"][0])

    def test_a_failure_repeats_and_shrinks(self):
        def lockstep(*words):
            return json.loads(subprocess.run([LOCKSTEP, *words, "--json"], capture_output=True, text=True).stdout)

        with tempfile.TemporaryDirectory() as out:
            failure = test("pn-counter", "unsigned", f"--nemesis partition --out {out}")
            folder = pathlib.Path(failure["path"])
            html = (folder / "report.html").read_text()
            page = json.loads(re.search(r'id="data"[^>]*>(.*?)</script>', html, re.S)[1])
            self.assertEqual((page["clients"], page["summary"]["violations"][0]["rule"]), (2, "wrong sum"))
            again = lockstep("run", folder / "scenario.json", "--fabric", "loop", "--no-write")
            self.assertEqual(again["digest"], failure["digest"])
            small = lockstep("shrink", folder, "--seconds", "600", "--patience", "60")
            self.assertEqual([small[key] for key in ("rule", "nodes", "faults", "operations")], ["wrong sum", 1, 0, 1])

    def test_a_bundle_does_not_run_the_program(self):
        with tempfile.TemporaryDirectory() as out:
            folder = test("echo", "", f"--node-count 1 --out {out}/runs")["path"]
            subprocess.run([LOCKSTEP, "bundle", folder], cwd=out, stdout=subprocess.DEVNULL, check=True)
            done = subprocess.run([LOCKSTEP, "replay", "study.tar.zst"], cwd=out, capture_output=True, text=True)
            self.assertEqual(done.returncode, 2, done.stdout + done.stderr)
            self.assertIn("if you trust the sender", done.stdout)

    def test_wrong_options_are_refused(self):
        for options, program, code, text in [
            ("", ["no-such-file"], 66, "is not a file"),
            ("", NODE[-1:], 66, "chmod +x"),
            ("--nemesis partition,flood", NODE, 64, "flood"),
            ("--concurrency 0n", NODE, 64, "--concurrency"),
            ("--rate 100000 --time-limit 1000", NODE, 65, "at most 1000000 requests"),
            ("""--rate 0 --set 'config.script=[{"at": "1 s", "request": {"type": "cas"}}]'""", NODE, 65, "script[0]"),
        ]:
            done = subprocess.run(command(f"--no-write {options}", program), capture_output=True, text=True)
            self.assertEqual(done.returncode, code, done.stderr)
            self.assertIn(text, done.stderr)


unittest.main()
