"""The results of `./lockstep mutants examples`, as example_bugs.json and example_bugs.md."""

import json
import math
import pathlib
from dataclasses import asdict, dataclass
from statistics import median_high

from origins import Origin, note_on_versions, number_origins, replace_file


@dataclass
class Campaign:
    first_seed: int
    runs: int
    cpu_seconds: float
    verdict: str
    seeds_to_find: int | None = None  # None if there was no finding within the limit
    rule: str = ""

    @property
    def outcome(self) -> str:
        return f"violates '{self.rule}' after {self.seeds_to_find} seeds" if self.seeds_to_find else self.verdict

    @property
    def seeds(self) -> str:
        return str(self.seeds_to_find or f"> {self.runs}")


@dataclass
class BugResult:
    """In the medians, a campaign that missed the bug counts as slower than all others."""

    set: str
    title: str
    cpu_limit: float
    campaigns: list[Campaign]

    @property
    def is_found(self) -> bool:
        return 2 * sum(one.seeds_to_find is not None for one in self.campaigns) > len(self.campaigns)

    @property
    def median_seeds(self) -> str:
        ranked = sorted(self.campaigns, key=lambda one: (one.seeds_to_find or math.inf, one.runs))
        return ranked[len(ranked) // 2].seeds

    @property
    def median_cpu_seconds(self) -> str:
        median = median_high(one.cpu_seconds if one.seeds_to_find else math.inf for one in self.campaigns)
        return f"{median:.1f}" if self.is_found else f"> {self.cpu_limit:g}"

    @property
    def seeds(self) -> str:
        return ", ".join(one.seeds for one in self.campaigns)

    @property
    def rules(self) -> str:
        return ", ".join(sorted({one.rule for one in self.campaigns if one.rule}))


class Results:
    """Keeps the earlier results of the bugs that still exist, and saves both files after every addition."""

    def __init__(self, folder: pathlib.Path, existing: set[str]) -> None:
        folder.mkdir(parents=True, exist_ok=True)
        self.page, self.data = folder / "example_bugs.md", folder / "example_bugs.json"
        earlier = json.loads(self.data.read_text(encoding="utf-8")) if self.data.exists() else {}
        self.correct = {name: Campaign(**row) for name, row in earlier.get("correct", {}).items()}
        self.bugs = {name: BugResult(**row | {"campaigns": [Campaign(**one) for one in row["campaigns"]]})
                     for name, row in earlier.get("bugs", {}).items() if name in existing}
        # Records before version 0.4.0 have only the processors.
        origins = ({name: {"hardware": host} for name, host in earlier.get("processors", {}).items()}
                   | earlier.get("origins", {}))
        self.origins = {name: Origin(**origins.get(name, {})) for name in (*self.bugs, *self.correct)}

    def add_correct(self, protocol: str, campaign: Campaign, origin: Origin) -> None:
        self.correct[protocol], self.origins[protocol] = campaign, origin
        self._save()

    def add_bug(self, name: str, result: BugResult, origin: Origin) -> None:
        self.bugs[name], self.origins[name] = result, origin
        self._save()

    @property
    def sets(self) -> list[str]:
        return sorted({row.set for row in self.bugs.values()})

    def total(self, name: str) -> str:
        found = [row.is_found for row in self.bugs.values() if row.set == name]
        return f"{sum(found)} of {len(found)} bugs found"

    def _save(self) -> None:
        record = {"bugs": self.bugs, "correct": self.correct, "origins": self.origins}
        replace_file(self.data, json.dumps(record, default=asdict, indent=1, sort_keys=True) + "\n")
        replace_file(self.page, self.text())

    def text(self) -> str:
        numbers, origins = number_origins(self.origins.values())
        lines = ["# Known bugs of the example protocols", "",
                 "The manual describes [the method](../docs/reference/example_protocols.md#measure-the-fuzzer).",
                 "The set `unseen` [no longer counts as unseen](../docs/reference/example_protocols.md#known-bugs).",
                 "The column *Origin* says which of these measurements a row comes from:", "", *origins]
        for name in self.sets:
            rows = {bug: row for bug, row in sorted(self.bugs.items()) if row.set == name}
            lines += ["", f"## The set `{name}`", "",
                      f"{self.total(name)}.{note_on_versions(self.origins[bug].version for bug in rows)}", "",
                      "| Bug | Mistake | Median seeds | Median CPU seconds | Seeds of each campaign | Found by "
                      "| Origin |", "|---|---|--:|--:|---|---|--:|"]
            lines += [f"| `{bug}` | {row.title} | {row.median_seeds} | {row.median_cpu_seconds} | {row.seeds} | "
                      f"{row.rules} | {numbers[self.origins[bug]]} |" for bug, row in rows.items()]
        if self.correct:
            lines += ["", "## Correct protocols", "", "| Protocol | Runs | CPU seconds | Result | Origin |",
                      "|---|--:|--:|---|--:|"]
            lines += [f"| `{name}` | {row.runs} | {row.cpu_seconds:.0f} | {row.outcome} | "
                      f"{numbers[self.origins[name]]} |" for name, row in sorted(self.correct.items())]
        return "\n".join(lines) + "\n"
