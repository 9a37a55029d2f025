"""The campaigns of results/library_bugs.toml: which published bugs their findings show, and the text about them."""

import json
import re
import tomllib
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from origins import RecordError, note_on_versions, number_origins, wrap
from published.records import Parts, Records
from steps import Failed, findings_in


@dataclass
class Campaign:
    library: str
    command: str
    minutes: float
    tuned: bool = False


@dataclass
class Bug:
    library: str
    report: str
    failure: str
    known: bool
    symptom: str
    confirmation: str


class Libraries:
    def __init__(self, root: Path) -> None:
        file = root / "results/library_bugs.toml"
        try:
            listed = tomllib.loads(file.read_text(encoding="utf-8"))
            self.campaigns = {name: Campaign(**row) for name, row in listed["campaigns"].items()}
            self.bugs = {name: Bug(**row) for name, row in listed["bugs"].items()}
            self.misses: dict[str, str] = listed["misses"]
        except (tomllib.TOMLDecodeError, TypeError, KeyError) as error:
            raise RecordError(f"{file}: {error}; the comment at its top describes the keys") from None

    def values(self, campaign: str, summary: Any, saved: Path) -> dict[str, Any]:
        """What is recorded of a campaign that has saved its findings in the folder."""
        if summary.get("interrupted") or summary["runs"] <= summary["undecided"] + summary["timed_out"]:
            raise Failed("the campaign was interrupted, or judged no run")
        found: dict[str, int] = {}
        for seed, _, file in sorted(findings_in(saved)):
            why = json.loads(file.read_text(encoding="utf-8"))["why"]
            for name, bug in self.bugs.items():
                if bug.library == self.campaigns[campaign].library and re.match(bug.symptom, why):
                    found.setdefault(name, seed)
        return {key: summary[key] for key in ("runs", "undecided", "findings")} | {"found": found}

    def parts(self, records: Records) -> Parts:
        results = {name: records[name].values for name in self.campaigns if not records.problem(name)}
        finders = {bug: [name for name, one in results.items() if bug in one["found"]] for bug in self.bugs}
        found = [bug for bug, names in finders.items() if names]
        tuned = sum(all(self.campaigns[name].tuned for name in finders[bug]) for bug in found)
        lacking = len(self.campaigns) - len(results)

        def totals(link: str) -> list[str]:
            bugs = f"{len(self.bugs) + len(self.misses)} published bugs"
            return wrap(f"Campaigns on three unmodified Raft libraries found {len(found)} of "
                        f"{f'[{bugs}]({link})' if link else bugs}. Of those, "
                        f"{sum(self.bugs[bug].known for bug in found)} were known beforehand"
                        + (f", and {tuned} needed tuning of the fuzzer and campaign." if tuned else ".")
                        + (f" **{lacking} of {len(self.campaigns)} campaigns have no result.**" if lacking else "")
                        + note_on_versions(records[name].origin.version for name in results))

        def result(bug: str) -> str:
            if finders[bug]:
                return f"`{finders[bug][0]}`, seed {results[finders[bug][0]]['found'][bug]}"
            own = {name for name, one in self.campaigns.items() if one.library == self.bugs[bug].library}
            return "missed" if own <= results.keys() else "no result"

        bugs = ["| Report | Bug | Known | Found | Confirmation |", "|---|---|---|---|---|"]
        bugs += [f"| {bug.report} | {bug.failure} | {'yes' if bug.known else 'no'} | {result(name)} | "
                 f"{bug.confirmation} |" for name, bug in self.bugs.items()]
        numbers, origins = number_origins(records[name].origin for name in self.campaigns if name in records)
        campaigns = ["| Campaign | Runs | Undecided | Findings | Origin |", "|---|--:|--:|--:|--:|"]
        for name in self.campaigns:
            cells = records.problem(name) + " | |" if name not in results else " | ".join(
                str(results[name].get(key, "not recorded")) for key in ("runs", "undecided", "findings"))
            campaigns.append(f"| `{name}` | {cells} | {numbers[records[name].origin] if name in records else ''} |")
        notes = [line for one in results.values() if "note" in one for line in ("", *wrap(one["note"]))]
        return {"libraries, totals": totals(""), "libraries, headline": totals("results/library_bugs.md"),
                "libraries, bugs": bugs, "libraries, campaigns": [*campaigns, "", *origins, *notes],
                "libraries, misses": [f"- {report}: {what}" for report, what in self.misses.items()]}
