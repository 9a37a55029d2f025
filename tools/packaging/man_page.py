#!/usr/bin/env python3
"""man_page.py PROGRAM: prints its manual page, made of what it and each of its words say to --help."""

import pathlib
import re
import subprocess
import sys
import typing

# demo has the flags of run; the others need packages that may not be installed.
WITHOUT_HELP = ("demo", "plot", "node", "ctl")


def helps(program: str, words: list[str]) -> typing.Iterator[tuple[list[str], str]]:
    text = subprocess.run([program, *words, "--help"], capture_output=True, encoding="utf-8", check=True).stdout
    yield words, text
    listed = re.search(r"^Subcommands \(each.*\n((?: .*\n)*)", text, re.M)
    from_table = [] if words else re.findall(r"^  lockstep (\w+)", text, re.M)
    for word in re.findall(r"^  (\S+)", listed[1], re.M) if listed else from_table:
        if word not in WITHOUT_HELP:
            yield from helps(program, [*words, word])


def roff(text: str) -> str:
    escaped = text.replace("\\", "\\e").replace("-", "\\-").replace("'", "\\(aq")
    return re.sub(r"^\.", r"\\&.", escaped, flags=re.M)


def page(program: str) -> str:
    name = pathlib.Path(program).name
    parts = [f'.TH {name.upper()} 1 "" Lockstep\n']
    for words, text in helps(program, []):
        if not words:
            summary = " ".join(text.split("\n\n")[0].split())
            parts.append(f".SH NAME\n{name} \\- {roff(summary)}\n")
        title = " ".join([name, *words]) if words else "DESCRIPTION"
        parts.append(f'.SH "{roff(title)}"\n.nf\n{roff(text)}.fi\n')
    return "".join(parts) + ".SH SEE ALSO\nThe manual, which the command lockstep docs opens (package lockstep).\n"


if __name__ == "__main__":
    sys.stdout.buffer.write(page(sys.argv[1]).encode())
