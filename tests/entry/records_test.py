#!/usr/bin/env python3
"""tools/test_records.py: reasons for skipped tests, the record of a full run, and the files changed since."""

import pathlib
import subprocess
import sys
import tempfile

HERE = pathlib.Path(__file__).resolve().parent
sys.path[:0] = [str(HERE.parent / "cli"), str(HERE.parent.parent / "tools")]

from support import Checks  # noqa: E402
from test_records import RECORD, changed_files, record_durations, record_pass, skip_reasons  # noqa: E402

RESULTS = """<testsuite>
<testcase name="sim" time="12.34"><system-out>skipped nothing</system-out></testcase>
<testcase name="NAME" time="0.01"><skipped/><system-out>start\nskipped: no Slurm here\n3 held</system-out></testcase>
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

        results.write_text(RESULTS.replace("NAME", "lint.all"))
        record_pass(results, git("rev-parse", "HEAD"), root)
        checks.that(not (root / RECORD).exists(), "a run that skipped the linters is not recorded")

        results.write_text(RESULTS.replace("NAME", "sweeps.slurm"))
        checks.equal(skip_reasons(results), {"sweeps.slurm": "no Slurm here"}, "the reason of a skipped test")
        record_pass(results, git("rev-parse", "HEAD"), root)
        checks.that("\nsim 12.3\n" in (root / RECORD).read_text(), "durations are recorded")

        before = (root / RECORD).read_text()
        results.write_text(RESULTS.replace("NAME", "sweeps.slurm").replace("12.34", "7").replace("0.01", "5"))
        record_durations(results, root)
        checks.equal((root / RECORD).read_text(), before.replace("sim 12.3", "sim 7.0"),
                     "new durations change neither the commit nor a skipped test")

        (root / "committed later.py").write_text("changed\n")
        git("mv", "moved.py", "renamed.py")
        git("rm", "deleted.py")
        git("commit", "-am", "second")
        (root / "edited.py").write_text("changed\n")
        (root / "señal.py").write_text("new\n")
        checks.equal(changed_files(root), ["committed later.py", "edited.py", "renamed.py", "señal.py", str(RECORD)],
                     "committed, edited, renamed and new files count as changed")

        record_pass(results, "0" * 40, root)
        checks.equal(changed_files(root), None, "an unknown commit means that any file may have changed")
    return checks.finish()


if __name__ == "__main__":
    sys.exit(main())
