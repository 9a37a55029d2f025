#!/usr/bin/env python3
"""Compares the usual output of the subcommands with the files in transcripts/.

transcripts_test.py PROGRAM [--rewrite]

A line that begins with "$ " is a shell command, and the lines below it are what it prints. The commands of a file run
in one new folder, which has the README's lowest.py and links to docs and scenarios. Elapsed times and time stamps are
masked. To add a command, write its line and use --rewrite. Commit a difference only when you understand it.
"""

import difflib
import os
import pathlib
import re
import subprocess
import sys
import tempfile

sys.dont_write_bytecode = True

from commands_page import words_of  # noqa: E402
from support import LIMIT_SECONDS, ROOT, Checks, in_parallel, program_from_arguments  # noqa: E402

TRANSCRIPTS = pathlib.Path(__file__).resolve().parent / "transcripts"
WITHOUT_TRANSCRIPT = {
    "bench": "it prints measured times",
    "calibrate": "it prints measured times",
    "debug": "it serves a page until Ctrl-C",
    "docs": "it builds a site; the test site checks its output",
    "maelstrom": "it needs ptrace; the manual's page shows its output, which pages.commands checks",
    **dict.fromkeys(("cluster", "node", "serve", "ctl", "agenda"),
                    "it needs real nodes; the manual's pages show its output, which pages.commands checks"),
    **dict.fromkeys(("demo", "library", "test", "install", "package", "wheel"), "it builds programs"),
    "mutants": "it runs many campaigns; the manual's page shows its output, which pages.commands checks",
    "evaluate": "it prints measured times; the test evaluate checks its output",
    "reproduce": "it takes minutes, and writes results/paper",
}
# What ./lockstep runs, without its set-up. Debian's Python has the packages that draw figures.
PYTHON = "/usr/bin/python3" if os.path.exists("/usr/bin/python3") else sys.executable
ENTRY = """lockstep() {
  case $1 in
    new | program) "$PYTHON" -B "$ROOT/tools/$1.py" "${@:2}" ;;
    plot | saturate) PYTHONPATH=$ROOT "$PYTHON" -B -m plots "$@" ;;
    study) "$ROOT/tools/study.sh" "${@:2}" ;;
    *) "$LOCKSTEP_PROGRAM" "$@" ;;
  esac
}"""
MASKS = (
    (r"\d{8}T\d{6}Z(-\d+)?", "STAMP"),
    (r"\S*/lockstep(?= )", "lockstep"),
    (r"\bin [\d.]+ m?s(?=[,:;]| on |$)", "in TIME"),
    (r"[\d.e+]+ (runs|simulated seconds|messages)/s", r"N \1/s"),
    (r"bytes: \d+  sha256: \w+", "bytes: N  sha256: HASH"),
    (r"^\d+ runs, .* found.*\n", ""),  # progress
)


def transcript(program, commands):
    with tempfile.TemporaryDirectory() as name:
        folder = pathlib.Path(name)
        readme = (ROOT / "README.md").read_text(encoding="utf-8")
        (folder / "lowest.py").write_text(re.search(r"```python\n(.*?)```", readme, re.S)[1])
        for part in ("docs", "scenarios"):
            (folder / part).symlink_to(ROOT / part)
        text = ""
        variables = {"LOCKSTEP_STEP_TIMEOUT": "60 s", "LOCKSTEP_PROGRAM": str(program.path), "ROOT": str(ROOT),
                     "PYTHON": PYTHON}
        for command in commands:
            done = subprocess.run(["bash", "-c", f"{ENTRY}\n{command}"], cwd=folder, env=os.environ | variables,
                                  stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True,
                                  timeout=LIMIT_SECONDS)
            output = done.stdout.replace(f"{folder.resolve()}/", "").replace(f"{ROOT}/docs/", "docs/")
            for pattern, mask in MASKS:
                output = re.sub(pattern, mask, output, flags=re.M)
            text += f"$ {command}\n{output}" + (f"(exit code {done.returncode})\n" if done.returncode else "")
        return text


def main():
    program, checks = program_from_arguments("transcripts_test.py PROGRAM [--rewrite]"), Checks()
    kept = {file: file.read_text(encoding="utf-8") for file in sorted(TRANSCRIPTS.glob("*.txt"))}
    shown = set(re.findall(r"^\$ lockstep (\w+)", "".join(kept.values()), re.M))
    if subprocess.run([PYTHON, "-c", "import matplotlib, pandas, scipy"], capture_output=True).returncode:
        print("left out: figures.txt; ./lockstep plot installs the packages that it needs")
        del kept[TRANSCRIPTS / "figures.txt"]
    printed = in_parallel(lambda text: transcript(program, re.findall(r"^\$ (.*)", text, re.M)), kept.values())
    for (file, expected), got in zip(kept.items(), printed):
        if "--rewrite" in sys.argv:
            file.write_text(got, encoding="utf-8")
            continue
        checks.that(got == expected, f"{file.name} shows what the commands print; otherwise use --rewrite",
                    "".join(difflib.unified_diff(expected.splitlines(True), got.splitlines(True), n=2)))
    listed = re.findall(r"^([a-z]+) +\|", (ROOT / "tools/subcommands.txt").read_text(encoding="utf-8"), re.M)
    checks.equal({*listed, *(word.split()[0] for word in words_of(program.path))} - shown, set(WITHOUT_TRANSCRIPT),
                 "each subcommand has a transcript, or a reason for having none")
    return checks.finish()


if __name__ == "__main__":
    sys.exit(main())
