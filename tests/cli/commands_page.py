#!/usr/bin/env python3
"""docs/reference/commands.md holds what the programs say of themselves; this writes it, or finds where they differ.

commands_page.py PROGRAM    write the page anew; the other programs are looked for beside this one
"""

import pathlib
import re
import subprocess
import sys

PAGE = pathlib.Path(__file__).resolve().parent.parent.parent / "docs/reference/commands.md"
SIBLINGS = {"ctl": "lockstepctl", "node": "lockstepd", "serve": "lockstep-serve", "bench node": "lockstep-bench-node"}
SCRIPTS = {"cluster": "cluster_command.py", "mutants": "mutants_protocol.py"}
# A heading, and the first block of text before the next one.
BLOCK = re.compile(r"^(?P<head>##+ (?P<word>.+)\n(?:(?!#|```).*\n)*)```text\n(?:(?!```).*\n)*```\n", re.M)


def help_of(program, word):
    """What --help prints of that word; None where its program is not built."""
    if word in SCRIPTS:
        script = PAGE.parents[2] / "tools" / SCRIPTS[word]
        return subprocess.check_output([sys.executable, "-B", script, "--help"], encoding="utf-8")
    path = pathlib.Path(program)
    words = [] if word in SIBLINGS or word == "Exit codes" else word.split()
    if word in SIBLINGS:
        path = path.with_name(SIBLINGS[word])
        if not path.exists():
            return None
    text = subprocess.run([path, *words, "--help"], capture_output=True, text=True, check=True).stdout
    # docs/reference/configuration.md has the keys and exit codes of a node.
    if word == "node":
        text = text.partition("Exit codes:\n")[0]
    text = re.sub(r"Configuration keys, as flags.*?\n\n", "", text, flags=re.S)
    return text.partition("Exit codes:\n")[2] if word == "Exit codes" else text


def written(page, program):
    def block(match):
        text = help_of(program, match["word"])
        return match[0] if text is None else f"{match['head']}```text\n{text.rstrip()}\n```\n"
    return BLOCK.sub(block, page)


def words_of(program):
    """Those of the program, and those behind `bench`."""
    for prefix in ("", "bench "):
        words = help_of(program, prefix.strip()).partition("Subcommands (")[2].partition("\n\n")[0]
        yield from (prefix + name for name in re.findall(r"^  (\w+)", words, re.M))


def check_page(context):
    page = PAGE.read_text(encoding="utf-8")
    found = {match["word"] for match in BLOCK.finditer(page)}
    missing = [word for word in words_of(context.program.path) if word not in found]
    context.checks.that(not missing, "docs/reference/commands.md has every word", missing)
    context.checks.that(
        written(page, context.program.path) == page,
        "docs/reference/commands.md says what --help says; tests/cli/commands_page.py build/lockstep writes it anew")


CHECKS = (check_page,)

if __name__ == "__main__":
    if len(sys.argv) != 2:
        sys.exit(f"usage: {__doc__}")
    PAGE.write_text(written(PAGE.read_text(encoding="utf-8"), pathlib.Path(sys.argv[1]).resolve()), encoding="utf-8")
