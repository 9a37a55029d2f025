"""An evaluation file: the sections of a paper, and the plot specs that each of them shows.

docs/reference/reports.md has every key. The whole file is checked before anything runs.
"""

import dataclasses
import glob
import os
import pathlib
from typing import Any

from . import choose, spec
from ..errors import NoInput


@dataclasses.dataclass(frozen=True)
class Figure:
    name: str
    keys: dict[str, Any]  # the spec, with the changes of the evaluation
    data: list[pathlib.Path]  # scenarios, or results that exist already
    needs_trace: bool


@dataclasses.dataclass(frozen=True)
class Section:
    title: str
    text: str
    figures: list[Figure]


@dataclasses.dataclass(frozen=True)
class Evaluation:
    texts: dict[str, str]  # the title, the abstract and the introduction
    sections: list[Section]


def size_for(count: int) -> str:
    """The width at which so many plots fill their rows best."""
    return "column" if count <= 2 else "third" if count in (3, 5, 6, 9) else "quarter"


def specs_of(section: spec.Reader, folder: pathlib.Path) -> dict[pathlib.Path, dict[str, Any]]:
    """The files in the order in which they first match, each with the keys that the evaluation changes."""
    found: dict[pathlib.Path, dict[str, Any]] = {}
    for place, item in enumerate(section.list("figures")):
        entry = section.below(f"figures[{place}]", {"spec": item} if isinstance(item, str) else item)
        pattern = entry.text("spec", required=True)
        files = sorted(glob.glob(os.path.join(glob.escape(str(folder)), pattern)))
        if not files:
            raise NoInput(f"{section.file}: {entry.path}: no file matches {pattern}; name a plot spec, relative to "
                          "this file")
        for file in files:
            found.setdefault(pathlib.Path(os.path.normpath(file)), {}).update(entry.left)
    if not found:
        section.fail("figures", "names no plot spec; add one")
    return found


def has_panels(file: pathlib.Path, changes: dict[str, Any]) -> bool:
    return bool((spec.Reader(str(file), spec.parse_json(file)).left | changes).get("panels"))


def figure_of(file: pathlib.Path, changes: dict[str, Any], size: str, name: str) -> Figure:
    keys = spec.parse_json(file) | {"size": "page" if has_panels(file, changes) else size, "caption": False} | changes
    found = spec.read(str(file), keys)
    data = [file.parent / path for _, path in found["data"] or [("", "scenario.json")]]
    for path in data:
        if not path.exists():
            raise NoInput(f"{file}: data: {path} does not exist; name a scenario, relative to the spec")
    return Figure(name, keys, data, found.kind in choose.RUN_KINDS and not found.fields.get("rows"))


def read(file: pathlib.Path) -> Evaluation:
    reader = spec.Reader(str(file), spec.parse_json(file))
    texts = {key: reader.text(key) for key in ("title", "abstract", "introduction")}
    sections = []
    for number, item in enumerate(reader.list("sections"), 1):
        section = reader.below(f"sections[{number - 1}]", item)
        title, text = section.text("title", required=True), section.text("text")
        specs = specs_of(section, file.parent)
        narrow = [path for path, changes in specs.items() if not has_panels(path, changes)]
        size = section.text("size", size_for(len(narrow)), among=spec.SIZES)
        section.finish()
        sections.append(Section(title, text, [
            figure_of(path, changes, size, f"{number}.{place}-{path.resolve().parent.name}-{path.stem}")
            for place, (path, changes) in enumerate(specs.items(), 1)]))
    reader.finish()
    if not sections:
        reader.fail("sections", "is missing or empty; add a section with a title and figures")
    return Evaluation(texts, sections)
