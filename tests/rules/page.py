#!/usr/bin/env python3
"""page.py PROGRAM: writes the tables of docs/reference/rules.md from the program's table of rules."""

import pathlib
import re
import sys
import textwrap

from table import Rule, owners, read_table

PAGE = pathlib.Path(__file__).resolve().parents[2] / "docs/reference/rules.md"
FIRST_HEADING = "## General rules\n"


def markdown(text: str) -> str:
    """Puts keys, such as expect.steady, and quoted operations into code font."""
    return re.sub(r"(?<!\w)'(\w+)'|\b([a-z]+(?:[._][a-z]+)+)\b", lambda match: f"`{match[1] or match[2]}`", text)


def rows(rules: list[Rule]) -> str:
    lines = [f"| `{rule.name}` | {rule.kind} | {markdown(rule.sentence)} | {markdown(rule.premise)} |\n"
             for rule in rules]
    return "| Rule | Kind | Requirement | Premise |\n|---|---|---|---|\n" + "".join(lines)


def paragraph(lead: str, rules: list[Rule]) -> str:
    names = ", ".join(f"`{rule.name}`".replace(" ", "\0") for rule in rules)
    return textwrap.fill(f"{lead}: {names}.", 120, break_on_hyphens=False).replace("\0", " ") + "\n"


def written(table: dict[str, list[Rule]]) -> str:
    """Returns the page with its present introduction, and with each rule described once."""
    protocols = owners(table)
    general = [rule for rule in protocols if rule.general and (len(protocols[rule]) > 1 or rule.premise == "run")]
    blocks = [FIRST_HEADING, rows(general)]
    for protocol, rules in table.items():
        blocks.append(f"## {protocol}\n")
        special = [rule for rule in rules if rule not in general]
        for owner in dict.fromkeys(protocols[rule][0] for rule in special):
            part = [rule for rule in special if protocols[rule][0] == owner]
            blocks.append(rows(part) if owner == protocol else paragraph(f"Rules of [{owner}](#{owner})", part))
        blocks.append(paragraph("[General rules](#general-rules)", [rule for rule in rules if rule in general]))
    return PAGE.read_text(encoding="utf-8").partition(FIRST_HEADING)[0] + "\n".join(blocks)


if __name__ == "__main__":
    if len(sys.argv) != 2:
        sys.exit(f"usage: {__doc__}")
    PAGE.write_text(written(read_table(sys.argv[1])), encoding="utf-8")
