"""Which Markdown files are pages of the manual, and their order in the navigation, which docs/README.md declares.

Each second-level heading of that index is a section. A table row or list item with a label and several pages is a group
within the section. A page appears where the index first links it without an anchor. A listed README.md also brings the
pages below its folder that it links, so the index need not name each study.
"""

import posixpath
import re
from collections.abc import Iterator
from pathlib import Path

INDEX = "docs/README.md"
PAGES = ("README.md", "CONTRIBUTING.md", "docs/**/*.md", "deploy/**/*.md", "results/*.md", "results/paper/**/*.md",
         "scenarios/**/*.md", "tests/deploy/README.md")
# Code is matched too, so that a search passes over it.
CODE_OR_LINK = re.compile(r"^ *```.*?^ *```|(?P<ticks>`+)(?:(?!\n\n).)+?(?P=ticks)|\]\((?P<target>[^()\s]+)\)",
                          re.S | re.M)
LABEL = re.compile(r"\| ([^|\[]+) \||- ([^:\[]+):")

# As in MkDocs: the path of a page, or a title with the entries below it.
Entry = str | dict[str, list["Entry"]]


class Mistake(Exception):
    """The text says what is wrong in the manual, where, and what to do."""


def pages_in(root: Path) -> set[str]:
    found = (path.relative_to(root) for pattern in PAGES for path in root.glob(pattern))
    # Terraform downloads modules, with their pages, into a hidden folder.
    return {str(path) for path in found if not any(part.startswith(".") for part in path.parts)}


def resolved(page: str, path: str) -> str:
    """The path from the root to which a relative link of the page leads."""
    return posixpath.normpath(posixpath.join(posixpath.dirname(page), path)) if path else page


class Navigation:
    def __init__(self, root: Path) -> None:
        self.root = root
        self.unplaced = pages_in(root) - {INDEX}
        index = (root / INDEX).read_text(encoding="utf-8")
        self.indexed = set(self.links(INDEX, index))
        introduction, *sections = re.split(r"^## ", index, flags=re.M)
        self.entries: list[Entry] = [{"Contents": [INDEX]}, *self.section(introduction)]
        self.entries += [{text.partition("\n")[0]: entries} for text in sections if (entries := self.section(text))]
        if self.unplaced:
            raise Mistake("\n".join(f"{page}: this page is missing from the navigation; link it in {INDEX}"
                                    for page in sorted(self.unplaced)))

    def links(self, page: str, text: str) -> list[str]:
        return [resolved(page, match["target"]) for match in CODE_OR_LINK.finditer(text) if match["target"]]

    def section(self, text: str) -> list[Entry]:
        entries: list[Entry] = []
        for item in re.split(r"\n(?=[-|\n])", text):
            label = LABEL.match(item)
            pages = list(self.place(self.links(INDEX, item)))
            entries += [{label[1] or label[2]: pages}] if label and len(pages) > 1 else pages
        return entries

    def place(self, pages: list[str]) -> Iterator[Entry]:
        for page in pages:
            if page not in self.unplaced:
                continue
            self.unplaced.remove(page)
            folder, _, name = page.rpartition("/")
            if not folder and name == "README.md":
                yield {"About Lockstep": [page]}
                continue
            if name != "README.md":
                yield page
                continue
            text = (self.root / page).read_text(encoding="utf-8")
            below = [link for link in self.links(page, text)
                     if link.startswith(f"{folder}/") and link not in self.indexed]
            # The theme makes a README.md the title page of its section, so each one gets a section of its own.
            yield {text.partition("\n")[0].removeprefix("# "): [page, *self.place(below)]}
