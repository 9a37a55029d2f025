#!/usr/bin/env python3
"""Where the pages lead: links, anchors, paths, the places that the glossary names; and whether they list the stories
there are and what these may claim.

Reads files only.
"""

import json
import pathlib
import re
import sys

sys.dont_write_bytecode = True
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parent.parent / "cli"))
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[2] / "tools" / "manual"))

from navigation import Mistake, Navigation  # noqa: E402
from page import MADE, ROOT, Page, manual, tracked  # noqa: E402
from support import Checks  # noqa: E402

PATH = re.compile(r"[A-Za-z_][\w.*<>-]*(/[\w.*<>-]+)+/?")
TAGS = ("sh", "text", "json", "jsonc", "cpp", "cmake", "sql", "python", "go", "diff")
GUIDE_WORDS = 900  # a guide should have about 800
README_WORDS = 1250
# Installing, upgrading, and the contributors' pages.
LONG_GUIDES = ("install", "upgrade", "build_and_test", "work_on_the_fuzzer")


def check_links(checks, page, pages):
    folder = (ROOT / page.name).parent
    for number, target in page.links():
        place = f"{page.name}:{number}: {target}"
        if re.match(r"https?://", target):
            continue
        path, _, anchor = target.partition("#")
        found = (folder / path).resolve() if path else ROOT / page.name
        if not checks.that(found.exists(), f"{place}: leads to a file"):
            continue
        if anchor:
            name = str(found.relative_to(ROOT))
            checks.that(name in pages and anchor in set(pages[name].anchors()), f"{place}: leads to a heading")


def exists(text):
    """Whether a path of the text is there; <name> and * stand for anything."""
    pattern = re.sub(r"<\w+>", "*", text.rstrip("/"))
    return any(ROOT.glob(pattern))


def check_paths(checks, page, folders):
    for number, text in page.code():
        if PATH.fullmatch(text) and text.split("/")[0] in folders and not text.startswith(MADE):
            checks.that(exists(text), f"{page.name}:{number}: {text} is there")


def check_blocks(checks, page):
    for block in page.blocks:
        checks.that(block.tag in TAGS, f"{block}: the block says what it is",
                    f"{block.tag!r} is none of {' '.join(TAGS)}")
        if block.tag != "sh":
            found = re.search(r"^(\$ )?(\./)?lockstep(?!_)", block.text, re.M)
            checks.that(not found, f"{block}: commands stand in blocks of sh")


def check_seeds(checks, page):
    """Each change to the fuzzer gives a seed another scenario."""
    for block in page.blocks:
        found = re.search(r"\bseed-\d+\.|^seed \d+: ", block.text, re.M)
        checks.that(not found, f"{block}: names no seed of a finding; write … or seed-*.json", found and found[0])


def check_length(checks, page):
    """A guide stays short. Its commands and their output count."""
    path = pathlib.Path(page.name)
    if path.parent.name != "how-to" or path.stem in LONG_GUIDES:
        return
    words = len((ROOT / path).read_text(encoding="utf-8").split())
    checks.that(words <= GUIDE_WORDS, f"{page.name}: has at most {GUIDE_WORDS} words",
                f"it has {words}; move its rules to docs/reference, or make a guide for each of its goals")


def check_readme(checks):
    words = len(re.sub(r"<!--.*?-->", "", (ROOT / "README.md").read_text(encoding="utf-8")).split())
    checks.that(words <= README_WORDS, f"README.md: has at most {README_WORDS} words",
                f"it has {words}; move details to the manual")


def check_index(checks):
    """The site's navigation, which comes from the manual's index, has every page."""
    try:
        checks.that(len(Navigation(ROOT).entries) > 5, "docs/README.md: has the sections of the navigation")
    except Mistake as mistake:
        checks.that(False, "docs/README.md: links every page", mistake)


def check_subcommands(checks):
    """The table of the command reference links every subcommand."""
    names = set(re.findall(r"^([a-z]+) +\|", (ROOT / "tools/subcommands.txt").read_text(encoding="utf-8"), re.M))
    table = (ROOT / "docs/reference/commands.md").read_text(encoding="utf-8").partition("\n## ")[0]
    checks.equal(set(re.findall(r"\]\(#(\w+)\)", table)), names, "docs/reference/commands.md: the table of subcommands")


def check_glossary(checks):
    """A word is in the file that its line names."""
    rows = 0
    for number, line in Page("docs/reference/glossary.md").prose:
        cells = [cell.strip() for cell in line.strip("|").split(" | ")]
        if not line.startswith("| ") or len(cells) < 3:
            continue
        for path in re.findall(r"`([\w/.]+)`", cells[-1]):
            if not (ROOT / path).is_file():
                continue  # a folder, or told by check_paths
            rows += 1
            text = (ROOT / path).read_text(encoding="utf-8").lower()
            words = [word[:5] for word in re.findall(r"[a-z0-9]{3,}", cells[0].lower())]
            checks.that(any(word in text for word in words),
                        f"docs/reference/glossary.md:{number}: {path} knows of: {cells[0]}")
    checks.that(rows > 20, "the glossary names files", rows)


def words_of(schema, definitions):
    """The words that a part of the schema lets through."""
    if "$ref" in schema:
        return words_of(definitions[schema["$ref"].split("/")[-1]], definitions)
    parts = [*schema.get("anyOf", []), *([schema["items"]] if "items" in schema else [])]
    return set(schema.get("enum", [])).union(*(words_of(part, definitions) for part in parts))


def code_in_rows(page, first_cell):
    """The code in the second cell of the table rows whose first cell satisfies `first_cell`."""
    rows = [line[2:].split(" | ") for _, line in Page(page).prose if line.startswith("| ")]
    return {word for cells in rows if first_cell(cells[0]) for word in re.findall(r"`([^`]+)`", cells[1])}


def check_claims(checks):
    """The coverage conditions and invariants on each protocol's page are those of the schema."""
    schema = json.loads((ROOT / "scenarios/scenario.schema.json").read_text(encoding="utf-8"))
    reference = "docs/reference/scenarios.md"
    listed = re.findall(r"\]\(\.\./(protocols/\w+\.md)[^|]*\| `(\w+)` \|$", (ROOT / reference).read_text("utf-8"), re.M)
    pages = {protocol: f"docs/{page}" for page, protocol in listed}
    for branch in schema["allOf"]:
        protocol = branch["if"]["properties"]["protocol"].get("const")
        expect = branch["then"]["properties"].get("expect", {}).get("properties")
        if not expect or not checks.that(protocol in pages, f"{reference}: links the page of {protocol}"):
            continue
        # They have the names of their parts, or explain each name in a row of its own.
        if protocol in ("raft_and_flood", "one_leader", "store", "groups", "pbft", "hotstuff", "fast_bft"):
            continue
        shared = code_in_rows(reference, lambda cell, own=f"`{protocol}`": cell.startswith("all ") and own not in cell)
        checks.equal(code_in_rows(pages[protocol], "`sometimes`".__eq__) | shared,
                     words_of(expect["sometimes"], schema["definitions"]),
                     f"{pages[protocol]}: what sometimes may name of {protocol}")


def check_stories(checks):
    """Every story stands on its page with its title, and the unsafe ones are named as that."""
    page = (ROOT / "scenarios/README.md").read_text(encoding="utf-8")
    section = page.split("\n## Scenarios that expect a violation\n")[1].split("\n## ")[0]
    unsafe = set(re.findall(r"`(\w+)`", section))
    broken = set()
    for path in ROOT.glob("scenarios/*/*.json"):
        if path.parent.name == "platforms":
            continue
        text = path.read_text(encoding="utf-8")
        title = re.search(r'"title": *"(.*?)"', text)[1]
        row = f"| [{path.stem}]({path.parent.name}/{path.name}) | {title} |"
        checks.that(row in page, f"scenarios/README.md: has {row}")
        broken |= {path.stem} if '"violates"' in text else set()
    checks.equal(unsafe, broken, "scenarios/README.md: names what is expected to break a rule")


def main():
    checks = Checks()
    files = tracked()
    folders = {name.split("/")[0] for name in files if "/" in name}
    # The templates are pages of a protocol that is yet to be made.
    pages = {name: Page(name) for name in files if name.endswith(".md") and not name.startswith("tools/new/")}
    for page in pages.values():
        check_links(checks, page, pages)
        check_paths(checks, page, folders)
    for name in manual():
        check_blocks(checks, pages[name])
        check_seeds(checks, pages[name])
        check_length(checks, pages[name])
    check_readme(checks)
    check_index(checks)
    check_subcommands(checks)
    check_glossary(checks)
    check_claims(checks)
    check_stories(checks)
    return checks.finish()


if __name__ == "__main__":
    sys.exit(main())
