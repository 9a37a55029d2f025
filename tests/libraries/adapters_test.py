"""The adapters for Debian's Raft libraries: saved scenarios show their bugs, and campaigns repeat.

Usage: adapters_test.py PROGRAM [CLASS…]. Each class needs only the packages of its own library.
"""

import contextlib
import io
import json
import pathlib
import re
import shutil
import subprocess
import sys
import unittest

sys.dont_write_bytecode = True
sys.path[:0] = [str(pathlib.Path(__file__).resolve().parents[2] / name) for name in ("tests/python", "tools")]

import library  # noqa: E402
import steps  # noqa: E402
from project import PROGRAM, ROOT, Project  # noqa: E402


class Adapter:
    """The tests that all adapters share."""

    name = package = ""
    affected = ""  # the version for which the scenarios were saved
    later = {}  # by scenario: whether it shows its bug with Debian 13's version

    @classmethod
    def setUpClass(cls):
        cls.program = str(library.build(cls.name))
        cls.version = subprocess.check_output(["dpkg-query", "-W", "-f", "${Version}", cls.package], text=True)
        cls.is_affected = cls.version.startswith(cls.affected)

    def replay(self, name, *flags, passes=False):
        scenario = library.ADAPTERS / self.name / f"{name}.json"
        expect = json.loads(self.lockstep("show", scenario))["expect"]
        rule = expect.pop("violates")
        flags += ("--set", f"expect={json.dumps(expect)}") if passes else ()
        printed = self.lockstep("run", scenario, "--fabric", "loop", "--no-write", *flags)
        self.assertEqual(f"violated as expected: {rule}" in printed, not passes, printed)

    def test_saved_scenarios(self):
        saved = {path.stem: True for path in (library.ADAPTERS / self.name).glob("*.json")}
        self.assertLessEqual(set(self.later), set(saved))
        for name, shows_bug in (saved if self.is_affected else self.later).items():
            with self.subTest(name):
                self.replay(name, passes=not shows_bug)

    def test_the_results_page_links_every_scenario(self):
        page = (ROOT / "results/library_bugs.md").read_text()
        for path in (library.ADAPTERS / self.name).glob("*.json"):
            self.assertIn(f"{self.name}/{path.name})", page)

    def fuzz_twice(self, program, seeds):
        done = subprocess.run([PROGRAM, "fuzz", program, "--seeds", seeds, "--twice", "100", "--ignore", "raft *",
                               "--no-write", "--json"], env=self.environment, capture_output=True, text=True)
        self.assertIn(done.returncode, (0, 1, 3), done.stderr)
        return json.loads(done.stdout)

    def test_fifty_seeds_repeat(self):
        campaign = self.fuzz_twice(self.program, "1..50")
        self.assertEqual(campaign["twice"], 50)
        self.assertLessEqual({first["rule"] for first in campaign["firsts"]},
                             {"linearizability", "recovery", "library failure"})

    def assert_shorter_than(self, name, lines):
        self.assertLess(len((library.ADAPTERS / self.name / name).read_text().splitlines()), lines)


class PySyncObj(Adapter, Project):
    name, package, affected = "pysyncobj", "python3-pysyncobj", "0.3.11"
    later = {"commit_index_falls": False, "next_index_not_above_match": False, "old_term_committed": False,
             "vote_forgotten": True, "lost_write_by_hand": True, "obsolete_entry_applied": True,
             "forwarded_command_asserts": True, "committed_entry_removed": True, "lost_write": True,
             "journal_cleared": True}

    def test_the_adapter_is_short(self):
        self.assert_shorter_than("pysyncobj_adapter.py", 120)

    def test_one_command_reports_a_lost_write(self):
        steps.SIMULATOR = PROGRAM
        (self.folder / "fuzz/pysyncobj_adapter.py").mkdir(parents=True)
        self.write("fuzz/pysyncobj_adapter.py/seed-0.json", "from an earlier campaign, and not to be read")
        with contextlib.redirect_stdout(io.StringIO()) as printed:
            code = library.main(["pysyncobj", "--seeds", "1..50", "--out", str(self.folder)])
        self.assertEqual(code, 0)
        self.assertIn("a write stays lost", printed.getvalue())
        self.assertIn("violated as expected: linearizability", printed.getvalue())
        self.assertTrue(list(self.folder.glob("runs/**/*.html")))
        shrunk = json.loads(next(self.folder.glob("fuzz/*/*.shrunk.json")).read_text())
        self.assertLessEqual(sum(not {"get", "put", "cas", "append"} & set(fault) for fault in shrunk["faults"]), 3)


class Etcd(Adapter, Project):
    name, package, affected = "etcd", "golang-etcd-server-dev", "3.4.23"
    later = {"joint_left_twice": False, "retried_read": True, "removed_leader_reads": True}

    def test_the_adapter_is_short(self):
        self.assert_shorter_than("etcd_adapter.go", 290)

    def test_a_lost_snapshot_is_reported_as_a_failure(self):
        """After a reported success, the leader would send the entries that follow the snapshot."""
        self.scenario(protocol=self.program, nodes=3, duration="8 s", faults=[
            {"at": "0 s", "isolate": "n3", "for": "4 s"},
            {"at": "3 s", "put": {"who": "leader", "key": "x", "value": "1"}},
            {"at": "3.5 s", "compact": "leader"},
            {"at": "3.6 s", "put": {"who": "leader", "key": "x", "value": "2"}},
            {"at": "4 s", "lose": {"ratio": "1/1", "messages": "snap"}, "for": "2 s"}], config={"pre_vote": True})
        trace = self.lockstep("run", "s.json", "--fabric", "loop", "--no-write", "--trace")
        sent = re.findall(r"send n\d (snap|snapreceipt|app)\{", trace[trace.index("send n3 snap{"):])
        receipt = sent.index("snapreceipt")
        self.assertGreater(receipt, 1, trace)
        self.assertEqual(set(sent[:receipt]), {"snap"})

    def test_the_stale_read_needs_retries(self):
        self.replay("retried_read", "--set", "config.retry_reads=false", passes=True)

    def test_an_unseeded_generator_is_noticed(self):
        source = pathlib.Path(shutil.copy(library.ADAPTERS / "etcd/etcd_adapter.go", self.folder))
        source.write_text(source.read_text().replace("timeouts.random = m.node.Random", ""))
        library.compile_adapter(self.folder, self.folder / "unseeded")
        self.assertIn("digest", self.fuzz_twice(self.folder / "unseeded", "1..5")["by_fingerprint"])


class Libraft(Adapter, Project):
    name, package, affected = "libraft", "libraft-dev", "0.15.0"
    later = {"old_term_committed": False, "only_voter_keeps_term": False, "obsolete_entry_acknowledged": False}


if __name__ == "__main__":
    unittest.main()
