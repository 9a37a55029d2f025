#!/usr/bin/env python3
"""tools/test_records.py: reasons for skipped tests, durations, the last clean lint, and the files changed since."""

import pathlib
import subprocess
import sys
import tempfile

HERE = pathlib.Path(__file__).resolve().parent
sys.path[:0] = [str(HERE.parent / "cli"), str(HERE.parent.parent / "tools")]

from support import Checks  # noqa: E402
from test_records import (changed_files, clean_commit, read_record, record_durations, record_lint,  # noqa: E402
                          skip_reasons, write_record)

RESULTS = """<testsuite>
<testcase name="sim" time="12.34"><system-out>skipped nothing</system-out></testcase>
<testcase name="NAME" time="0.01"><skipped/><system-out>start\nskipped: no Slurm here\n3 held</system-out></testcase>
</testsuite>"""
LINTED = """<testsuite>
<testcase name="lint.changed" time="1">{}</testcase><testcase name="headers.changed" time="1">{}</testcase>
</testsuite>"""


def main():
    checks = Checks()
    with tempfile.TemporaryDirectory(prefix="lockstep-records-") as name:
        root, results = pathlib.Path(name) / "checkout", pathlib.Path(name) / "results.xml"
        (root / "tests").mkdir(parents=True)

        def git(*words):
            command = ["git", "-C", root, "-c", "user.name=test", "-c", "user.email=test@example.org", *words]
            return subprocess.run(command, check=True, capture_output=True, text=True).stdout.strip()

        for file in ("same.py", "edited.py", "committed later.py", "moved.py", "deleted.py"):
            (root / file).write_text(f"# {file}\n")
        git("init")
        git("add", ".")
        git("commit", "-m", "first")

        first = git("rev-parse", "HEAD")
        for lint, headers in (("<skipped/>", ""), ("<failure/>", ""), ("", "<failure/>")):
            results.write_text(LINTED.format(lint, headers))
            record_lint(results, first, root)
            checks.equal(read_record("lint", root), {}, "a skipped or failed linter is not recorded")
        results.write_text(LINTED.format("", ""))
        record_lint(results, first, root)
        checks.equal(read_record("lint", root), {"commit": first}, "a clean lint is recorded")
        checks.equal(clean_commit(root), first, "a new record leaves the checkout clean")
        checks.equal(clean_commit(root / "tests"), "", "a folder inside another repository has no commit")

        results.write_text(RESULTS.replace("NAME", "sweeps.slurm"))
        checks.equal(skip_reasons(results), {"sweeps.slurm": "no Slurm here"}, "the reason of a skipped test")
        write_record("durations", {"sim": "7.0", "sweeps.slurm": "5.0"}, root)
        record_durations(results, root)
        checks.equal(read_record("durations", root), {"sim": "12.3", "sweeps.slurm": "5.0"},
                     "durations are recorded, but not that of a skipped test")

        (root / "committed later.py").write_text("changed\n")
        git("mv", "moved.py", "renamed.py")
        git("rm", "deleted.py")
        git("commit", "-am", "second")
        (root / "edited.py").write_text("changed\n")
        (root / "señal.py").write_text("new\n")
        checks.equal(changed_files(root), ["committed later.py", "edited.py", "renamed.py", "señal.py"],
                     "committed, edited, renamed and new files count as changed")

        results.write_text(LINTED.format("", ""))
        record_lint(results, git("rev-parse", "HEAD"), root)
        checks.equal(read_record("lint", root), {"commit": first}, "a lint of uncommitted files is not recorded")

        write_record("lint", {"commit": "0" * 40}, root)
        checks.equal(changed_files(root), None, "an unknown commit means that any file may have changed")
    return checks.finish()


if __name__ == "__main__":
    sys.exit(main())
