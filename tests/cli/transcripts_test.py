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
    "maelstrom": "it needs ptrace; the manual's page shows its output, which pages.commands checks",
}
MASKS = (
    (r"\d{8}T\d{6}Z", "STAMP"),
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
        for command in commands:
            done = subprocess.run(["bash", "-c", f'lockstep() {{ "$0" "$@"; }}; {command}', program.path], cwd=folder,
                                  env=os.environ | {"LOCKSTEP_STEP_TIMEOUT": "60 s"}, stdin=subprocess.DEVNULL,
                                  stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, timeout=LIMIT_SECONDS)
            output = done.stdout.replace(f"{folder.resolve()}/", "")
            for pattern, mask in MASKS:
                output = re.sub(pattern, mask, output, flags=re.M)
            text += f"$ {command}\n{output}" + (f"(exit code {done.returncode})\n" if done.returncode else "")
        return text


def main():
    program, checks = program_from_arguments("transcripts_test.py PROGRAM [--rewrite]"), Checks()
    kept = {file: file.read_text(encoding="utf-8") for file in sorted(TRANSCRIPTS.glob("*.txt"))}
    printed = in_parallel(lambda text: transcript(program, re.findall(r"^\$ (.*)", text, re.M)), kept.values())
    for (file, expected), got in zip(kept.items(), printed):
        if "--rewrite" in sys.argv:
            file.write_text(got, encoding="utf-8")
            continue
        checks.that(got == expected, f"{file.name} shows what the commands print; otherwise use --rewrite",
                    "".join(difflib.unified_diff(expected.splitlines(True), got.splitlines(True), n=2)))
    shown = set(re.findall(r"^\$ lockstep (\w+)", "".join(kept.values()), re.M))
    checks.equal({word.split()[0] for word in words_of(program.path)} - shown, set(WITHOUT_TRANSCRIPT),
                 "each subcommand has a transcript, or a reason for having none")
    return checks.finish()


if __name__ == "__main__":
    sys.exit(main())
