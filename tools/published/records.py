"""The records results/measurements.json, which a command writes, and results/other_measurements.toml."""

import json
import string
import tomllib
from collections.abc import Callable
from dataclasses import asdict, dataclass, field
from pathlib import Path
from typing import Any

from origins import NOT_RECORDED, Origin, RecordError, describe, note_on_versions, replace_file, wrap

Parts = dict[str, list[str]]  # the lines of each marked block, by its name


@dataclass
class Record:
    origin: Origin
    values: Any = None  # None if the measurement failed
    error: str = ""


class Records(dict[str, Record]):
    """By the name of the measurement. One that has a record file of its own appears here only while it has failed."""

    def __init__(self, root: Path) -> None:
        self.file = root / "results/measurements.json"
        try:
            super().__init__({name: Record(**row | {"origin": Origin(**row["origin"])})
                              for name, row in json.loads(self.file.read_text(encoding="utf-8")).items()})
        except (json.JSONDecodeError, TypeError, KeyError) as error:
            raise RecordError(f"{self.file}: {error}; restore the file with git") from None

    def save(self) -> None:
        rows = {name: asdict(record) for name, record in self.items()}
        replace_file(self.file, json.dumps(rows, indent=1, sort_keys=True) + "\n")

    def problem(self, name: str) -> str:
        """Why there are no values. Empty if there are."""
        return "not measured" if name not in self else "failed to run" if self[name].error else ""

    def section(self, name: str, show: Callable[[Any], list[str]]) -> list[str]:
        """The values, followed by their origin."""
        if name not in self:
            return ["**This has not been measured.**"]
        origin, values = describe([self[name].origin]), self[name].values
        if self[name].error:
            return wrap(f"**The measurement failed, so there is no result.** {origin}")
        return [*show(values), "", *wrap(f"{origin} {values.get('note', '')}")]

    def summary(self, name: str, show: Callable[[Any], str], link: str) -> list[str]:
        """A paragraph that leaves the origin to the linked section, unless that is an older version."""
        if self.problem(name):
            return wrap(f"**[The measurement]({link}) has no result.**")
        return wrap(show(self[name].values) + note_on_versions([self[name].origin.version]))


@dataclass
class Entry:
    versions: dict[str, str]  # by the commits that published the figures
    command: str | list[str] = NOT_RECORDED
    hardware: str = NOT_RECORDED
    text: str = ""
    short: dict[str, str] = field(default_factory=dict)
    values: dict[str, object] = field(default_factory=dict)

    def parts(self, name: str) -> Parts:
        def lines(text: str) -> list[str]:
            """Wraps each paragraph, and leaves tables, lists and code as they are."""
            filled = string.Template(text.strip()).substitute(
                self.values, hardware=self.hardware, note=note_on_versions(self.versions.values()))
            return [line for paragraph in filled.split("\n\n") for line in (
                "", *(paragraph.splitlines() if paragraph.startswith(("|", "- ", "```")) else wrap(paragraph)))][1:]

        origins = [Origin(version, commit, self.hardware, command, is_exact=False)
                   for commit, version in self.versions.items()
                   for command in ([self.command] if isinstance(self.command, str) else self.command)]
        if not origins or any("$note" not in text for text in self.short.values()):
            raise ValueError("it needs a commit in `versions`, and $note in each text of `short`")
        return ({name: [*lines(self.text), "", *wrap(describe(origins))]}
                | {f"{name}, {key}": lines(text) for key, text in self.short.items()})


def other_measurements(root: Path) -> dict[str, Entry]:
    file = root / "results/other_measurements.toml"
    try:
        entries = {name: Entry(**row) for name, row in tomllib.loads(file.read_text(encoding="utf-8")).items()}
        for name, entry in entries.items():
            entry.parts(name)
    except (TypeError, ValueError, KeyError) as error:
        raise RecordError(f"{file}: {error!r}; the comment at its top describes the keys") from None
    return entries
