"""The results of `./lockstep mutants examples`, as example_bugs.json and example_bugs.md."""

import json
import math
import pathlib
import platform
import re
from collections import Counter
from dataclasses import asdict, dataclass
from statistics import median_high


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


def processor() -> str:
    model = re.search(r"model name\s*: (.+)", pathlib.Path("/proc/cpuinfo").read_text(encoding="utf-8"))
    return model[1] if model else platform.machine()


class Results:
    """Keeps the earlier results of the bugs that still exist, and saves both files after every addition."""

    def __init__(self, folder: pathlib.Path, existing: set[str]) -> None:
        folder.mkdir(parents=True, exist_ok=True)
        self.page, self.data = folder / "example_bugs.md", folder / "example_bugs.json"
        earlier = json.loads(self.data.read_text(encoding="utf-8")) if self.data.exists() else {}
        self.processors: dict[str, str] = earlier.get("processors", {})  # by the name of a bug or a protocol
        self.correct = {name: Campaign(**row) for name, row in earlier.get("correct", {}).items()}
        self.bugs = {name: BugResult(**row | {"campaigns": [Campaign(**one) for one in row["campaigns"]]})
                     for name, row in earlier.get("bugs", {}).items() if name in existing}

    def add_correct(self, protocol: str, campaign: Campaign) -> None:
        self.correct[protocol], self.processors[protocol] = campaign, processor()
        self._save()

    def add_bug(self, name: str, result: BugResult) -> None:
        self.bugs[name], self.processors[name] = result, processor()
        self._save()

    @property
    def sets(self) -> list[str]:
        return sorted({row.set for row in self.bugs.values()})

    def total(self, name: str) -> str:
        found = [row.is_found for row in self.bugs.values() if row.set == name]
        return f"{sum(found)} of {len(found)} bugs found"

    def _save(self) -> None:
        hosts = {name: self.processors.get(name, "an unknown processor") for name in (*self.bugs, *self.correct)}
        usual, *others = (host for host, _ in Counter(sorted(hosts.values())).most_common())
        marks = {usual: ""} | {host: f" ({number})" for number, host in enumerate(others, 1)}
        data = json.dumps({"bugs": self.bugs, "correct": self.correct, "processors": hosts}, default=asdict, indent=1,
                          sort_keys=True)
        self.data.write_text(data + "\n", encoding="utf-8")
        lines = ["# Known bugs of the example protocols", "",
                 f"Measured with `./lockstep mutants examples` on {usual}.",
                 *(f"The times marked{marks[host]} were measured on {host}." for host in others),
                 "The manual describes [the method](../docs/reference/example_protocols.md#measure-the-fuzzer).",
                 "The set `unseen` [no longer counts as unseen](../docs/reference/example_protocols.md#known-bugs)."]
        for name in self.sets:
            lines += ["", f"## The set `{name}`", "", f"{self.total(name)}.", "",
                      "| Bug | Mistake | Median seeds | Median CPU seconds | Seeds of each campaign | Found by |",
                      "|---|---|--:|--:|---|---|"]
            lines += [f"| `{bug}` | {row.title} | {row.median_seeds} | {row.median_cpu_seconds}{marks[hosts[bug]]} | "
                      f"{row.seeds} | {row.rules} |" for bug, row in sorted(self.bugs.items()) if row.set == name]
        if self.correct:
            lines += ["", "## Correct protocols", "", "| Protocol | Runs | CPU seconds | Result |", "|---|--:|--:|---|"]
            lines += [f"| `{name}` | {row.runs} | {row.cpu_seconds:.0f}{marks[hosts[name]]} | {row.outcome} |"
                      for name, row in sorted(self.correct.items())]
        self.page.write_text("\n".join(lines) + "\n", encoding="utf-8")
