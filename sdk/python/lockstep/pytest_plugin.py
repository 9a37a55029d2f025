"""Runs scenario files, campaigns and exhaustive searches as pytest tests. Only pytest imports this module.

The plugin collects the files that the settings `lockstep_scenarios`, `lockstep_protocols` and `lockstep_searches` name,
and scenario files that are named on the command line. The fixtures `lockstep_run` and `lockstep_fuzz` run a scenario or
a campaign in a test function.
"""

# A project's copy of this package must pass mypy with and without pytest.
# mypy: allow-subclassing-any, allow-untyped-decorators, no-warn-unused-ignores

import fnmatch
import json
import os
import pathlib
import re
from typing import Any, Callable, Iterator, Mapping, NoReturn

import pytest  # type: ignore[import]

from ._internal.folders import Place
from ._internal.simulator import call, remark_lines
from .errors import UserError
from .results import Run
from .searches import Campaign, explore, fuzz, shrink

DEFAULT_SEEDS = "1..100"
SHRINK_SECONDS = 20
PROGRAMS_SHRINK_SECONDS = 180  # a run of unmodified programs takes seconds
WARNING = "lockstep warning"  # the name of a test's property, which reaches JUnit reports and pytest-xdist's controller
OPTIONS = {
    "seeds": f"seeds of each campaign, as A..B (default: {DEFAULT_SEEDS}, or new seeds if there is a time limit)",
    "minutes": "time limit of each campaign",
    "corpus": "folder in which campaigns keep their findings and the runs that reached new states",
    "jobs": "number of worker processes of each campaign",
}
STRICT_HELP = "fail a scenario, campaign or search if a declared check was never judged"
# The test that each setting asks for.
TESTS = {"lockstep_scenarios": "scenario", "lockstep_protocols": "campaign", "lockstep_searches": "search"}
CONFIGURED = pytest.StashKey[dict[pathlib.Path, list[str]]]()  # the tests of each file that the settings name
OTHER_FILES = pytest.StashKey[list[pathlib.Path]]()  # the JSON files in the named folders that are no scenarios
SKIPPED_FOLDERS = ("results", "corpus", "node_modules")
MAX_LISTED_FILES = 10
OUTPUT = "results/pytest"


def pytest_addoption(parser: pytest.Parser) -> None:
    parser.addini("lockstep_scenarios", "folders or patterns of the scenario files to run as tests", type="args")
    parser.addini("lockstep_protocols", "patterns of the protocol or scenario files to fuzz as tests", type="args")
    parser.addini("lockstep_searches", "patterns of the scenario files to explore as tests", type="args")
    group = parser.getgroup("lockstep")
    for name, meaning in OPTIONS.items():
        parser.addini(f"lockstep_{name}", meaning)
        group.addoption(f"--lockstep-{name}", metavar=name.upper(), help=meaning)
    parser.addini("lockstep_strict", STRICT_HELP, type="bool")
    group.addoption("--lockstep-strict", action="store_true", help=STRICT_HELP)


def _settings_folder(config: pytest.Config) -> pathlib.Path:
    return config.inipath.parent if config.inipath else config.rootpath


def _json_files_below(folder: pathlib.Path) -> Iterator[pathlib.Path]:
    """Leaves out the same folders as `lockstep run`, and those of installed packages."""
    for path in sorted(folder.iterdir()):
        if not path.is_dir():
            if path.suffix.lower() == ".json":
                yield path
        elif not (path.name.startswith(".") or path.name in SKIPPED_FOLDERS or path.is_symlink()
                  or any((path / name).exists() for name in ("pyvenv.cfg", "conda-meta", "ro-crate-metadata.json"))):
            yield from _json_files_below(path)


def _may_be_scenario(path: pathlib.Path) -> bool:
    """A damaged or unreadable file counts as a scenario, so that its test reports the mistake."""
    try:
        keys = json.loads(path.read_bytes())
    except (OSError, ValueError):  # a scenario may also have comments
        return True
    return isinstance(keys, dict) and "round_trip" not in keys and (
        "format" in keys or "extends" in keys or {"title", "protocol"} <= keys.keys())


def pytest_configure(config: pytest.Config) -> None:
    files: dict[pathlib.Path, list[str]] = {}
    config.stash[CONFIGURED] = files
    others: list[pathlib.Path] = []
    config.stash[OTHER_FILES] = others
    folder = _settings_folder(config)
    for setting, test in TESTS.items():
        for pattern in config.getini(setting):
            if test == "scenario" and (folder / pattern).is_dir():
                below = list(_json_files_below(folder / pattern))
                matches = [path for path in below if _may_be_scenario(path)]
                others += sorted(set(below) - set(matches))
            else:
                matches = sorted(folder.glob(os.path.relpath(folder / pattern, folder)))
            # A broken link becomes a test that fails. The plugin's own output matches only a pattern that names it.
            found = [path for path in matches if not path.is_dir()
                     and (OUTPUT in pattern or not path.is_relative_to(config.rootpath / OUTPUT))]
            if not found:
                raise pytest.UsageError(f"{setting}: no file in {folder} matches '{pattern}'; correct the pattern")
            for path in found:
                tests = files.setdefault(pathlib.Path(os.path.normpath(path)), [])
                if test not in tests:
                    tests.append(test)


class _Simulator:
    """Runs the simulator for one test, and fails the test unless the verdict is a pass."""

    def __init__(self, test: pytest.Item) -> None:
        self.test, self.config = test, test.config
        self.out = self.config.rootpath / OUTPUT / re.sub(r"[^\w.-]+", "-", test.nodeid)[-200:]
        self.strict = bool(self.config.getoption("lockstep_strict") or self.config.getini("lockstep_strict"))

    def run(self, scenario: Place, /, *, fabric: str | None = None, strict: bool = False, **changes: Any) -> Run:
        summary = self._simulate(scenario, changes, fabric=fabric, strict=strict or self.strict)
        self._warn(remark_lines(summary))
        if summary["verdict"] == "pass":
            return Run(pathlib.Path(summary["path"]))
        text = "\n".join([f"verdict: {summary['verdict']}", *summary["reasons"]])
        if summary["violations"]:
            protocol = Run(pathlib.Path(summary["path"])).manifest["effective_scenario"].get("protocol", "")
            self._fail(text, self._shrunk(summary["path"] if changes else scenario, summary, protocol))
        self._fail(text, _steps_and_report(summary))

    def fuzz(self, protocol: Place, /, **options: Any) -> Campaign:
        defaults = self._campaign_defaults()
        if "seeds" in options or "minutes" in options:  # the test chooses how long it runs
            defaults.update(seeds=None, minutes=None)
        options["strict"] = self.strict or options.get("strict", False)
        campaign = fuzz(protocol, **(defaults | options))
        summary = campaign.summary
        self._warn(remark_lines(summary))
        if campaign.passed:
            return campaign
        parts = [f"verdict: {campaign.verdict}  runs: {summary['runs']}  first seed: {summary['first_seed']}",
                 summary.get("reason", "")]
        for finding in campaign.findings:
            origin = finding.summary.get("replayed", f"seed {finding.summary['seed']}")
            parts += [f"{origin}: {finding.rule}: {finding.text}\nagain: {finding.summary['again']}"]
            if finding.summary["end"] == "violated":
                parts.append(self._shrunk(finding, None, summary["protocol"]))
        self._fail(*parts)

    def explore(self, scenario: Place) -> None:
        search = explore(scenario, strict=self.strict, out=self.out)
        summary = search.summary
        self._warn(remark_lines(summary))
        if search.passed:
            return
        parts = [f"verdict: {search.verdict}", summary["stopped"], summary["undecided"]]
        for finding in search.findings:
            parts += [f"{finding.rule}: {finding.text}\nschedule: {finding.path}",
                      _steps_and_report(self._simulate(finding, {}, fabric="loop"))]
        self._fail(*parts, *(f"never reached: {goal}" for goal in summary["unreached"] if not search.findings))

    def run_file(self, path: pathlib.Path) -> None:
        """Also warns if the file asks for more than the one run."""
        keys = self.run(path).manifest["effective_scenario"]
        tests = self.config.stash[CONFIGURED].get(path, [])
        if "explore" in keys and "schedule" not in keys and "search" not in tests:
            self._warn(["warning: the search under 'explore' was not made; name the file in lockstep_searches"])
        if "fuzz" in keys and "campaign" not in tests:
            self._warn(["warning: the campaign under 'fuzz' was not run; name the file in lockstep_protocols"])
        if "sweep" in keys:
            self._warn(["warning: the sweep was not run; call lockstep.sweep() in a test function"])

    def _campaign_defaults(self) -> dict[str, Any]:
        given = {name: value for name in OPTIONS if (value := self.config.getoption(f"lockstep_{name}"))}
        settings = {name: value for name in OPTIONS if (value := self.config.getini(f"lockstep_{name}"))}
        for values, folder in ((given, self.config.invocation_params.dir), (settings, _settings_folder(self.config))):
            if "corpus" in values:
                values["corpus"] = folder / values["corpus"]
        if "seeds" in given or "minutes" in given:
            settings.update(seeds=None, minutes=None)
        defaults = {"stop_at": 1, "out": self.out} | settings | given
        return defaults if defaults.get("seeds") or defaults.get("minutes") else defaults | {"seeds": DEFAULT_SEEDS}

    def _simulate(self, scenario: Place, changes: Mapping[str, Any], **flags: Any) -> dict[str, Any]:
        summary: dict[str, Any] = json.loads(call("run", scenario, changes, "--json", out=self.out, **flags))
        return summary

    def _shrunk(self, scenario: Place, original: Mapping[str, Any] | None, protocol: str) -> str:
        """The steps of the shrunk scenario, or those of the original if it cannot be shrunk."""
        name = pathlib.Path(os.fspath(scenario)).name.removesuffix(".json")
        seconds = PROGRAMS_SHRINK_SECONDS if protocol == "programs" else SHRINK_SECONDS
        try:
            small = shrink(scenario, out=self.out / f"{name}.shrunk.json", seconds=seconds)
        except UserError as error:
            summary = original or self._simulate(scenario, {}, fabric="loop")
            return f"not shrunk: {error}\n\n" + _steps_and_report(summary)
        return f"shrunk scenario: {small.path}\n\n" + _steps_and_report(self._simulate(small, {}, fabric="loop"))

    def _warn(self, lines: list[str]) -> None:
        self.test.user_properties += [(WARNING, line) for line in lines]

    def _fail(self, *parts: str) -> NoReturn:
        pytest.fail("\n\n".join(part for part in parts if part), pytrace=False)


def _steps_and_report(summary: Mapping[str, Any]) -> str:
    return f"{summary.get('chain', '')}report: {summary['path']}/report.html"


@pytest.fixture
def lockstep_run(request: pytest.FixtureRequest) -> Callable[..., Run]:
    """A function like lockstep.run() that fails the test, with the shrunk steps, unless the scenario passes."""
    return _Simulator(request.node).run


@pytest.fixture
def lockstep_fuzz(request: pytest.FixtureRequest) -> Callable[..., Campaign]:
    """A function like lockstep.fuzz() that fails the test, with the shrunk steps, unless the campaign passes."""
    return _Simulator(request.node).fuzz


class SimulatorTest(pytest.Item):
    def runtest(self) -> None:
        simulator = _Simulator(self)
        if self.name == "campaign":
            simulator.fuzz(self.path)
        elif self.name == "search":
            simulator.explore(self.path)
        else:
            simulator.run_file(self.path)

    def repr_failure(self, excinfo: Any, style: Any = None) -> Any:
        return str(excinfo.value) if isinstance(excinfo.value, UserError) else super().repr_failure(excinfo, style)

    def reportinfo(self) -> tuple[pathlib.Path, int, str]:
        return self.path, 0, f"{self.name} {self.path.name}"


class SimulatorFile(pytest.File):
    def collect(self) -> Iterator[SimulatorTest]:
        for name in self.config.stash[CONFIGURED].get(self.path, ["scenario"]):
            yield SimulatorTest.from_parent(self, name=name)


def _collector(parent: pytest.Collector, path: pathlib.Path) -> SimulatorFile:
    """Outside its root folder, pytest would give several files the same ID, so that --deselect drops all of them."""
    nodeid = os.path.relpath(path, parent.config.rootpath)
    file: SimulatorFile = SimulatorFile.from_parent(parent, path=path, nodeid=nodeid)
    return file


def _looks_like_scenario(path: pathlib.Path) -> bool:
    text = path.read_text(encoding="utf-8", errors="replace") if path.suffix == ".json" else ""
    return all(re.search(key, text) for key in (r'"format"\s*:\s*1\b', r'"title"\s*:', r'"(protocol|extends)"\s*:'))


def pytest_collect_file(file_path: pathlib.Path, parent: pytest.Collector) -> SimulatorFile | None:
    if file_path in parent.config.stash[CONFIGURED] or (
            parent.session.isinitpath(file_path) and _looks_like_scenario(file_path)):
        return _collector(parent, file_path)
    return None


def _absolute(config: pytest.Config, words: list[str] | None) -> list[pathlib.Path]:
    """The paths in arguments of the command line, which may be IDs of tests."""
    folder = config.invocation_params.dir
    return [pathlib.Path(os.path.normpath(folder / word.partition("::")[0])) for word in words or ()]


def _is_selected(config: pytest.Config, path: pathlib.Path) -> bool:
    """Whether the command line covers a configured file. `testpaths` and `norecursedirs` do not apply to such files."""
    places, home = _absolute(config, config.option.file_or_dir), _settings_folder(config)
    if path in places:
        return True
    ignored, patterns = _absolute(config, config.option.ignore), _absolute(config, config.option.ignore_glob)
    if any(part in ignored or any(fnmatch.fnmatch(str(part), str(pattern)) for pattern in patterns)
           for part in (path, *path.parents) if not home.is_relative_to(part)):
        return False
    if not places and config.rootpath in config.invocation_params.dir.parents:
        places = [config.invocation_params.dir]
    return not places or any(path.is_relative_to(place) or home.is_relative_to(place) for place in places)


@pytest.hookimpl(tryfirst=True)
def pytest_collection_modifyitems(session: pytest.Session, config: pytest.Config, items: list[pytest.Item]) -> None:
    """Adds the selected files that pytest's own search has missed. pytest 9 drops a file named beside its folder."""
    collected = {item.path for item in items if isinstance(item, SimulatorTest)}
    configured = [path for path in config.stash[CONFIGURED] if _is_selected(config, path)]
    named = [path for path in _absolute(config, config.args) if path.is_file() and _looks_like_scenario(path)]
    for path in dict.fromkeys(configured + named):
        if path not in collected:
            try:
                items.extend(session.genitems(_collector(session, path)))
            except pytest.skip.Exception as skip:
                raise pytest.UsageError(f"{path} cannot run, because a conftest.py skips its folder ({skip.msg}); "
                                        "move the file, or leave it out with --ignore") from None


def pytest_terminal_summary(terminalreporter: Any, config: pytest.Config) -> None:
    reports = [report for reports in terminalreporter.stats.values() for report in reports
               if getattr(report, "when", None) == "call"]
    lines = [f"{report.nodeid}: {line}" for report in reports
             for name, line in report.user_properties if name == WARNING]
    ran = {report.nodeid.partition("::")[0] for report in reports}
    left_out = [name for path in config.stash[CONFIGURED]
                if (name := os.path.relpath(path, config.rootpath)) not in ran and not _is_selected(config, path)]
    others = [os.path.relpath(path, config.rootpath) for path in config.stash[OTHER_FILES]
              if path not in config.stash[CONFIGURED]]
    for names, reason in ((left_out, "(ignored, or outside the selected paths); name a file on the command line to "
                                     "run it"), (others, '(no scenario); a scenario has the key "format"')):
        more = f" and {len(names) - MAX_LISTED_FILES} more" if len(names) > MAX_LISTED_FILES else ""
        if names:
            lines.append(f"not run: {', '.join(names[:MAX_LISTED_FILES])}{more} {reason}")
    if lines:
        terminalreporter.section("not checked by Lockstep", yellow=True)
        terminalreporter.write_line("\n".join(lines))
