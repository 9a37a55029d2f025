#!/usr/bin/env python3
"""The pages agree with the records of their measurements, and `bench published` never hides a failure."""

import contextlib
import io
import json
import shutil
import sys
import tempfile
import unittest
from pathlib import Path
from typing import Any

sys.dont_write_bytecode = True
ROOT = Path(__file__).resolve().parents[2]
sys.path.insert(0, str(ROOT / "tools"))

import mutants_report  # noqa: E402
from origins import NOT_RECORDED, Origin, RecordError, commit, fill_blocks, note_on_versions, version  # noqa: E402
from published import command, pages  # noqa: E402
from published.records import Records, other_measurements  # noqa: E402

# A stand-in for ./lockstep. It saves the files of the folder "saved" as a campaign's findings.
LOCKSTEP = """#!/bin/sh
echo "$*" >> calls
while [ $# -gt 0 ]; do
  if [ "$1" = --out ]; then cp -r saved "$2"; fi
  shift
done
cat output
exit $(cat code)
"""


class Pages(unittest.TestCase):
    def test_the_pages_agree_with_the_records(self) -> None:
        self.assertEqual(pages.outdated(ROOT), [], "run ./lockstep bench published --pages")

    def test_each_version_is_that_of_its_commit(self) -> None:
        origins = [*(one.origin for one in Records(ROOT).values()),
                   *(row["origin"] for row in mutants_report.read_record(ROOT / "results")[0])]
        pairs = {(one.commit, one.version) for one in origins}
        pairs |= {pair for one in other_measurements(ROOT).values() for pair in one.versions.items()}
        for of_commit, number in pairs:
            self.assertIn(version(of_commit), (number, NOT_RECORDED), of_commit)  # a clone may lack the commit

    def test_an_older_or_unknown_version_is_named(self) -> None:
        self.assertEqual(note_on_versions([version()]), "")
        self.assertEqual(note_on_versions(["0.0.1"]), " Measured on the older version 0.0.1.")
        self.assertEqual(note_on_versions([version(), NOT_RECORDED]), " Partly measured on an unrecorded version.")

    def test_a_block_without_an_end_swallows_no_text(self) -> None:
        page = Path(self.enterContext(tempfile.TemporaryDirectory()), "page.md")
        for rest in ("", "<!-- m: a -->\n<!-- end -->\n"):
            page.write_text(f"<!-- m: a -->\ntext\n{rest}")
            self.assertRaisesRegex(RecordError, "does not end", fill_blocks, page, "m", {"a": []})


@unittest.skipIf(commit() == NOT_RECORDED, "results are recorded with their commit, so this needs a git clone")
class Command(unittest.TestCase):
    root: Path

    @classmethod
    def setUpClass(cls) -> None:
        cls.root = Path(cls.enterClassContext(tempfile.TemporaryDirectory()))
        files = [file for pattern in (*pages.WITH_BLOCKS, "results/*.*", "results/paper/*/origin.json",
                                      "docs/examples/bugs/unseen/*", "property_tests/mutants/vote_*")
                 for file in ROOT.glob(pattern) if file.suffix != ".md" or b"<!-- " in file.read_bytes()]
        for file in files:
            (copy := cls.root / file.relative_to(ROOT)).parent.mkdir(parents=True, exist_ok=True)
            shutil.copy(file, copy)
        (cls.root / "saved").mkdir()
        (cls.root / "lockstep").write_text(LOCKSTEP)
        (cls.root / "lockstep").chmod(0o755)

    def measure(self, name: str, output: Any, exit_code: int = 0, code: int = 0) -> str:
        """Returns the README as one line."""
        for file, text in (("output", json.dumps(output) if output else ""), ("code", str(exit_code)), ("calls", "")):
            (self.root / file).write_text(text)
        with contextlib.redirect_stdout(printed := io.StringIO()), contextlib.redirect_stderr(printed):
            actual = command.main([name, "--root", str(self.root), "--lockstep", str(self.root / "lockstep")])
        self.assertEqual(actual, code, printed.getvalue())
        return " ".join((self.root / "README.md").read_text().split())

    def forget(self, name: str) -> None:
        records = Records(self.root)
        records[name].origin = Origin()
        records.save()

    def test_a_benchmark_replaces_its_figures_and_is_not_repeated(self) -> None:
        values = dict.fromkeys(("folder_mib", "memory_mib", "large_folder_mib", "large_memory_mib", "fresh_s",
                                "snapshot_s", "p99_ms", "p99_ratio"), 1.0)
        values |= {"writes": 3e6, "live_mib": 1024, "restart_s": 1.5, "large_restart_s": 7}
        self.forget("restart")
        for failure in (self.measure("restart", values, exit_code=70, code=1),
                        self.measure("restart", {"writes": 1}, code=1)):
            self.assertRegex(failure, "has no result.*attempt to measure [^.]*`restart`")
            self.assertNotIn("GiB of data", failure)
        readme = self.measure("restart", values)
        self.assertRegex(readme, r"in 1.5 s, which misses the threshold of 1 s.* it takes 7 s. <!-- end")
        self.assertNotIn("`restart`", readme)
        self.assertEqual(self.measure("restart", None), readme)
        self.assertEqual((self.root / "calls").read_text(), "")

    def test_only_a_finding_with_the_symptom_counts(self) -> None:
        crash = "library failure: n1 has shut itself down (step 5: received n2 append_entries{{ prev_log_index={} }})"
        findings = {3: crash.format(0), 4: "raft single vote: x", 9: crash.format(2), 10: crash.format(2)}
        for seed, why in findings.items():
            (self.root / f"saved/seed-{seed}.json").write_text(json.dumps({"why": why}))
        summary = {"runs": 10, "undecided": 0, "timed_out": 0, "findings": 4}
        self.forget("libraft")
        self.assertIn("campaigns have no result", self.measure("libraft", summary | {"undecided": 10}, code=1))
        self.measure("libraft", summary)
        self.assertEqual(Records(self.root)["libraft"].values["found"], {"libraft-250": 9})

    def test_a_command_that_leaves_its_record_as_it_was_has_failed(self) -> None:
        for file in ("example_bugs.json", "mutants.json"):
            path = self.root / "results" / file
            path.write_text(path.read_text().replace('"is_exact": true', '"is_exact": false'))
        for name, bug in (("unseen", "kafka_serves_older_epoch"), ("planted", "vote_not_persisted")):
            self.assertRegex(self.measure(name, None, code=1), f"attempt to measure [^.]*`{name}`")
            self.assertIn(bug, (self.root / "calls").read_text())


if __name__ == "__main__":
    unittest.main()
