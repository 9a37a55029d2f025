"""Habits that the tree still has, but must not get more of. Each has a ceiling, and names its replacement.

Lower a ceiling when you remove such code: `tidy.py --counts` prints the counts. Unit tests are not counted.
"""

import re
from collections.abc import Iterator
from dataclasses import dataclass
from itertools import zip_longest

from source import Source

SEARCHES = ("sim/search/", "sim/program/fuzz/")
_FAULT_KEY = re.compile(r'(?:\.key = |_spec\(\s*)"(\w+)"')
_RULE = r"(?:rule|violates)"
_MESSAGE = r"(?:text|reason|remedy|body|error|message|why|what\(\))"


@dataclass(frozen=True)
class Ceiling:
    most: int
    what: str
    replacement: str
    folders: tuple[str, ...]
    pattern: str  # FAULT stands for the name of any fault
    counts_lines: bool = True  # or else every match


CEILINGS = (
    Ceiling(8, "lines that ask what kind the subject is",
            "ask a member of Subject (sim/world/subject.hpp)", SEARCHES,
            r"\b(?:runs_programs|runs_maelstrom|tests_programs?|tests_servers?|of_programs|is_maelstrom|is_server"
            r'|programs_protocol_name)\b|\bprograms\.empty\(|"maelstrom"|"programs"'),
    Ceiling(57, "names of faults as literals",
            "ask for a trait of the fault, or name it as a FaultType (docs/reference/add_a_fault.md)", SEARCHES,
            r'"FAULT"', counts_lines=False),
    Ceiling(21, "lines that compare a rule's name with a literal",
            "declare the property in the table of rules (sim/scenario/rule_table.cpp)", ("sim/",),
            rf'{_RULE} [=!]= "|" [=!]= [\w.>-]*{_RULE}\b|{_RULE}\.(?:starts_with|ends_with)\("'),
    Ceiling(6, "places where a search parses a scenario from text",
            "pass on the Scenario that was parsed already, or call read_draft() or read_generated()", SEARCHES,
            r"\b(?:parse_scenario|Document::from_text)\(", counts_lines=False),
    Ceiling(2, "lines that decide by the words of a message",
            "give the result a typed member, such as an enum, and test that", ("sim/", "net/", "node/", "clients/"),
            rf'{_MESSAGE}\)?(?:(?:\.|->)(?:starts_with|ends_with|r?find)\(| [=!]= )"[a-z]+ [a-z]'),
)


def _without_comments(source: Source) -> Iterator[str]:
    for line, comment in zip_longest(source.lines, source.comments[:len(source.lines)], fillvalue=""):
        yield line.replace(comment.strip(), "") if comment.strip() else line


def places(ceiling: Ceiling, sources: list[Source]) -> list[tuple[Source, int]]:
    """The file and the line of each occurrence."""
    code = [source for source in sources if source.is_cpp and not source.is_test]
    faults = {name for source in code if source.path.startswith("sim/world/faults/")
              for name in _FAULT_KEY.findall(source.text)}
    pattern = re.compile(ceiling.pattern.replace("FAULT", f"(?:{'|'.join(sorted(faults)) or '(?!)'})"))
    return [(source, number) for source in code if source.path.startswith(ceiling.folders)
            for number, line in enumerate(_without_comments(source), 1)
            for _ in pattern.findall(line)[:1 if ceiling.counts_lines else None]]


def exceeded(sources: list[Source]) -> Iterator[tuple[Source, int, str]]:
    """No single place is at fault, so this reports the first, and says how to list the others."""
    for ceiling in CEILINGS:
        if len(found := places(ceiling, sources)) > ceiling.most:
            yield *found[0], (f"{len(found)} {ceiling.what}, {ceiling.most} at most: {ceiling.replacement}; "
                              "`tests/tidy/tidy.py --counts` lists them")


def listing(sources: list[Source]) -> Iterator[str]:
    for ceiling in CEILINGS:
        found = places(ceiling, sources)
        yield f"{len(found)} {ceiling.what}, {ceiling.most} at most"
        for source, number in dict.fromkeys(found):
            yield f"  {source.path}:{number}: {source.lines[number - 1].strip()}"
