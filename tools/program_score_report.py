"""The list and the record of `./lockstep program score`, and the text that they generate."""

import json
import re
import textwrap
import tomllib
import zlib
from dataclasses import asdict, dataclass, field
from pathlib import Path

from origins import RecordError, fill_blocks, note_on_versions, replace_file, version

FOUND, CLEAN = "found", "clean"
NO_RESULT = NOT_MEASURED, FAILED, UNDECIDED = "not measured", "failed to run", "undecided"
PAGES = ("results/program_bugs.md", "README.md")


@dataclass
class Campaign:
    example: str
    seconds: float
    set: list[str] = field(default_factory=list)
    control: str = ""  # for a control: why it should have no finding


@dataclass
class Bug:
    set: str
    report: str
    failure: str
    campaign: str
    controls: list[str]
    rules: list[str]
    url: str = ""
    new: bool = False
    evidence: list[str] = field(default_factory=list)
    unless: list[str] = field(default_factory=list)
    confirmed: bool = True

    def is_shown_by(self, rule: str, text: str, rules_of_run: list[str], logs: str) -> bool:
        return (rule in self.rules and not any(other in rules_of_run for other in self.unless)
                and all(re.search(pattern, text) or re.search(pattern, logs) for pattern in self.evidence))


@dataclass
class Finding:
    seed: int
    rule: str
    text: str
    cpu_seconds: float  # of the campaign until then
    bugs: list[str]  # the rows whose symptom it has


@dataclass
class Measurement:
    commit: str
    processor: str
    definition: str  # changes with the campaign's entry in the list, and with the symptoms that it looks for
    commands: list[str] = field(default_factory=list)
    cpu_seconds: float = 0
    runs: int = 0
    undecided: int = 0
    findings: list[Finding] = field(default_factory=list)
    error: str = ""
    version: str = ""  # is kept in the record, because a clone may lack the commit

    def __post_init__(self) -> None:
        self.version = self.version or version(self.commit)

    def first(self, bug: str) -> Finding | None:
        return next((one for one in self.findings if bug in one.bugs), None)

    @property
    def other_rules(self) -> str:
        return ", ".join(f"`{rule}`" for rule in sorted({one.rule for one in self.findings if not one.bugs}))


class Score:
    """The files results/program_bugs.toml and .json below `root`."""

    def __init__(self, root: Path) -> None:
        self.root, self.record = root, root / "results/program_bugs.json"
        file = self.record.with_suffix(".toml")
        try:
            listed = tomllib.loads(file.read_text(encoding="utf-8"))
            self.campaigns = {name: Campaign(**row) for name, row in listed["campaigns"].items()}
            self.bugs = {name: Bug(**row) for name, row in listed["bugs"].items()}
            self.not_packaged: dict[str, str] = listed["not_packaged"]
        except (tomllib.TOMLDecodeError, TypeError, KeyError) as error:
            raise RecordError(f"{file}: {error}; the comment at its top describes the keys") from None
        self.controls = [name for name, one in self.campaigns.items() if one.control]
        for name, bug in self.bugs.items():
            if (bug.campaign not in self.campaigns.keys() - self.controls or not bug.controls
                    or not set(bug.controls) <= set(self.controls)):
                raise RecordError(f"{file}: {name} must name a campaign and at least one control from [campaigns]")
        stored = json.loads(self.record.read_text(encoding="utf-8")) if self.record.exists() else {}
        self.measured = {name: Measurement(**row | {"findings": [Finding(**one) for one in row["findings"]]})
                         for name, row in stored.items()
                         if name in self.campaigns and row["definition"] == self.definition(name)}

    def bugs_of(self, campaign: str) -> dict[str, Bug]:
        return {name: bug for name, bug in self.bugs.items() if bug.campaign == campaign}

    def definition(self, name: str) -> str:
        one = self.campaigns[name]
        symptoms = {key: (bug.rules, bug.evidence, bug.unless) for key, bug in self.bugs_of(name).items()}
        return f"{zlib.crc32(json.dumps([one.example, one.set, one.seconds, symptoms], sort_keys=True).encode()):08x}"

    def problem(self, campaign: str) -> str:
        """Why a campaign without a finding says nothing. Empty if it has judged a run."""
        one = self.measured.get(campaign)
        return NOT_MEASURED if one is None else FAILED if one.error else UNDECIDED if one.runs <= one.undecided else ""

    def result_of_bug(self, name: str) -> str:
        bug = self.bugs[name]
        one = self.measured.get(bug.campaign)
        if one and one.first(name):
            return FOUND if bug.confirmed else "unconfirmed finding"
        return self.problem(bug.campaign) or ("missed, other findings" if one and one.other_rules else "missed")

    def result_of_control(self, name: str) -> str:
        one = self.measured.get(name)
        return f"violates {one.other_rules}" if one and one.findings else self.problem(name) or CLEAN

    def _count(self, names: list[str]) -> str:
        return f"{sum(self.result_of_bug(name) == FOUND for name in names)} of {len(names)}"

    def totals(self) -> str:
        outside = [name for name, bug in self.bugs.items() if bug.set == "outside"]
        results = [self.result_of_control(name) for name in self.controls]
        counts = {"had a finding": sum(one.startswith("violates") for one in results),
                  "gave no result": sum(one in NO_RESULT for one in results)}
        lacking = sum(self.result_of_bug(name) in NO_RESULT for name in self.bugs)
        return (f"Campaigns found {self._count(outside)} failures on a list that was fixed in advance, and "
                f"{self._count([name for name in outside if self.bugs[name].new])} among those that no earlier "
                f"campaign had found. They found {self._count([name for name in self.bugs if name not in outside])} "
                "further failures. " + (f"**{lacking} of all these failures have no result.** " if lacking else "")
                + f"Of {len(results)} controls, {results.count(CLEAN)} were clean"
                + "".join(f", and {count} {what}" for what, count in counts.items() if count) + "."
                + note_on_versions(one.version for one in self.measured.values()))

    def _versions(self) -> str:
        hosts = sorted({(one.commit, one.processor) for one in self.measured.values()})
        if not hosts:
            return "Nothing has been measured."
        minutes = sum(one.cpu_seconds for one in self.measured.values()) / 60
        return (f"The measurements took {minutes:.0f} processor minutes, with "
                + " and ".join(f"commit `{commit}` on {host}" for commit, host in hosts) + "."
                + (" **They do not come from one version and one host.**" if len(hosts) > 1 else ""))

    def _bugs(self, of_set: str) -> list[str]:
        lines = ["| Report | Failure | Result | Seed | Seconds | Campaign | Controls |",
                 "|---|---|---|--:|--:|---|---|"]
        for name, bug in self.bugs.items():
            if bug.set == of_set:
                first = self.measured[bug.campaign].first(name) if bug.campaign in self.measured else None
                report = (f"[{bug.report}]({bug.url})" if bug.url else bug.report) + (" (new)" if bug.new else "")
                controls = ", ".join(f"`{one}`: {self.result_of_control(one)}" for one in bug.controls)
                lines.append(f"| {report} | {bug.failure} | {self.result_of_bug(name)} | "
                             + (f"{first.seed} | {first.cpu_seconds:.0f}" if first else "|")
                             + f" | `{bug.campaign}` | {controls} |")
        return lines

    def _campaigns(self, controls: bool) -> list[str]:
        last = "Result" if controls else "Other findings"
        lines = [f"| Name | Example | Budget | Seconds | Runs | Undecided | {last} |",
                 "|---|---|--:|--:|--:|--:|---|"]
        for name, campaign in self.campaigns.items():
            if bool(campaign.control) == controls:
                one = self.measured.get(name)
                settings = "".join(f" `{setting}`" for setting in campaign.set)
                example = (f"{campaign.control} " if controls else "") + (
                    f"[{campaign.example}](../scenarios/programs/{campaign.example}.json)"
                    + (f" with{settings}" if settings else ""))
                result = (self.result_of_control(name) if controls
                          else self.problem(name) or self.measured[name].other_rules or "none")
                lines.append(f"| `{name}` | {example} | {campaign.seconds:g} | "
                             + (f"{one.cpu_seconds:.0f} | {one.runs} | {one.undecided}" if one else "| |")
                             + f" | {result} |")
        return lines

    def page(self, name: str) -> str:
        """The file, with new text between each line `<!-- score: PART -->` and the next `<!-- end -->`."""
        parts = {"totals": textwrap.wrap(self.totals(), 116), "versions": textwrap.wrap(self._versions(), 116),
                 "campaigns": self._campaigns(False), "controls": self._campaigns(True),
                 "not packaged": [f"- {report}: {why}" for report, why in self.not_packaged.items()],
                 **{bug.set: self._bugs(bug.set) for bug in self.bugs.values()}}
        text, used = fill_blocks(self.root / name, "score", parts)
        if not used:
            raise RecordError(f"{self.root / name}: add the lines '<!-- score: totals -->' and '<!-- end -->'")
        return text

    def save(self) -> None:
        record = json.dumps(self.measured, default=asdict, indent=1, sort_keys=True) + "\n"
        replace_file(self.record, record)
        for name in PAGES:
            replace_file(self.root / name, self.page(name))
