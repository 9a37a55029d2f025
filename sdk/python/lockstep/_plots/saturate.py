"""lockstep saturate: raises the load until saturation, and plots latency against throughput.

Each point of the scenario's sweep is a curve. Single runs find the curve's loads, and one ordinary sweep then measures
these loads with all seeds. Only that sweep is kept, so `plot`, `replay` and `bundle` work on the results.
An interrupted search is resumed by repeating it with the sweeps that it has finished.
"""

import argparse
import concurrent.futures
import contextlib
import dataclasses
import itertools
import json
import math
import os
import pathlib
import re
import shlex
import shutil
import sys
from typing import Any

import pandas as pd

from . import bottleneck, intervals, output, plot, tables, units
from .. import runs
from .._internal import simulator
from ..results import Sweep
from ..errors import INTERNAL, INTERRUPTED, BadSpec, CannotWrite, UserError, why
from .._internal.installation import COMMAND
from .kinds.common import MOST_PANELS
from .load_search import MOST_OPEN, MOST_OPERATIONS, End, Probe, Search
from .saturation_folder import SaturationFolder

VIOLATED, UNDECIDED = 1, 2
THROUGHPUT = "window_throughput_per_s"
LATENCIES = {"mean": "mean", "p50": "median", "p90": "90th percentile of", "p99": "99th percentile of",
             "p999": "99.9th percentile of"}
MOST_CURVES = 96
PROBLEMS = {
    End.UNLIMITED: "nothing in the model limits throughput; set network.bandwidth, processors or disk.bandwidth, or "
                   "search for a limit of the protocol itself with --to",
    End.NO_SUCCESS: "no operation succeeded in the measured window; make workload.warm_up or the duration longer",
    End.OVERLOADED_AT_ONCE: "the first rate is already too high; lower it with --from",
    End.SHORT_WINDOW: "the latency exceeds a tenth of the measured window before saturation; make the duration longer",
    End.HIGHEST_LOAD: "the highest load does not saturate it; raise --to, or workload.pipeline",
    End.LONG_RUNS: f"not saturated when a run exceeds {MOST_OPERATIONS} operations; shorten the duration, or set --to"}


class Violated(UserError):
    code = VIOLATED


def positive(text: str) -> int:
    if not re.fullmatch(r"[1-9]\d{0,8}", text, re.ASCII):
        raise argparse.ArgumentTypeError(f"'{text}' is not a whole number from 1 to 999999999")
    return int(text)


def parser() -> plot.Parser:
    made = plot.Parser(prog="lockstep saturate", allow_abbrev=False, description=(
        "Raise the load of a scenario until the throughput stops growing, and plot latency against throughput, with "
        "one curve for each point of the scenario's sweep. Prints the peak throughput and the bottleneck of each "
        "curve. The same command resumes after an interruption. Exit 1 if a run violated an invariant. Exit 2 if a "
        "curve did not saturate or a run was undecided."))
    made.add_argument("file", metavar="FILE", help="scenario file with a workload")
    made.add_argument("hosts", metavar="HOSTS", nargs="?",
                      help="with --on hosts: a file with one ssh destination per line")
    made.add_argument("--on", choices=("simulator", "processes", "hosts"), default="simulator",
                      help="where to run, as in sweep (default: simulator)")
    made.add_argument("--node", choices=("generic", "lockstepd"), help="with --on processes: the kind of node")
    made.add_argument("--clients", choices=("controller", "hosts"), help="with real nodes: where the clients run")
    made.add_argument("--ssh", metavar="COMMAND", help="with --on hosts: use this command instead of ssh")
    made.add_argument("--set", type=plot.assignment, action="append", default=[], metavar="PATH=VALUE",
                      help="override a scenario value; may be repeated")
    made.add_argument("--raise", dest="raised", choices=("clients", "pipeline", "rate"),
                      help="key of the workload to raise (default: rate if the scenario has one, otherwise clients)")
    made.add_argument("--from", dest="first", type=positive, metavar="N",
                      help="first load (default: 1, or the scenario's rate)")
    made.add_argument("--to", dest="last", type=positive, metavar="N",
                      help=f"highest load (default: stop when a run exceeds {MOST_OPERATIONS} operations)")
    made.add_argument("--repeat", type=positive, metavar="N",
                      help="runs for each load (default: the sweep's repeat, or 5)")
    made.add_argument("--latency", choices=tuple(LATENCIES), default="p50", help="latency to plot (default: p50)")
    made.add_argument("--fabric", choices=("simgrid", "loop"), help="network backend (default: loop)")
    made.add_argument("--strict", action="store_true", help="exit 2 if a declared check was never judged")
    made.add_argument("--jobs", type=positive, metavar="N", help="worker processes of the simulator (default: 2)")
    made.add_argument("--program", metavar="FILE", help="simulator to run, such as that of your own C++ project")
    made.add_argument("--out", metavar="FOLDER",
                      help="a new or empty output folder (default: results/saturation/<scenario>/<stamp>)")
    made.add_argument("--format", type=plot.formats, default=["svg"], metavar="svg,pdf,png",
                      help="one or more output formats (default: svg)")
    return made


def read_options(words: list[str]) -> argparse.Namespace:
    made = parser()
    options = made.parse_intermixed_args(words)
    if (options.on == "hosts") != bool(options.hosts):
        made.error("--on hosts and a list of hosts need each other; write saturate FILE --on hosts HOSTS")
    if options.hosts and options.hosts.endswith(".json") and not options.file.endswith(".json"):
        options.file, options.hosts = options.hosts, options.file
    is_measured = options.on != "simulator"
    for flag in ("fabric", "jobs") if is_measured else ("node", "clients", "ssh"):
        if getattr(options, flag) not in (None, 1):
            made.error(f"--{flag} does not apply to --on {options.on}")
    options.jobs = options.jobs or (1 if is_measured else 2)
    return options


@dataclasses.dataclass(frozen=True)
class Curve:
    """One point of the scenario's sweep."""

    axes: dict[str, Any]  # as in a sweep, with one value or case each

    @property
    def name(self) -> str:
        return ", ".join(next(iter(values)) if isinstance(values, dict) else f"{axis}={tables.as_text(values[0])}"
                         for axis, values in self.axes.items())


def axis_groups(sweep: dict[str, Any]) -> list[list[str]]:
    """The axes of a sweep. Paired axes are one group."""
    axes = [axis for axis in sweep if axis not in ("repeat", "paired")]
    groups = [next((pair for pair in sweep.get("paired", []) if axis in pair), [axis]) for axis in axes]
    return [group for axis, group in zip(axes, groups) if axis == group[0]]


def curves_of(sweep: dict[str, Any]) -> list[Curve]:
    def only(values: Any, place: int) -> Any:
        return dict([list(values.items())[place]]) if isinstance(values, dict) else [values[place]]

    groups = axis_groups(sweep)
    curves = []
    for places in itertools.product(*(range(len(sweep[group[0]])) for group in groups)):
        chosen = {axis: place for group, place in zip(groups, places) for axis in group}
        curves.append(Curve({axis: only(values, chosen[axis]) for axis, values in sweep.items() if axis in chosen}))
    return curves


@dataclasses.dataclass(frozen=True)
class Peak:
    """A row of peaks.csv."""

    curve: str
    load: float
    throughput_per_s: float
    low: float
    high: float
    latency_ms: float
    bottleneck: str
    problem: str
    n_runs: int = 0  # at this load
    n_latency: int = 0  # of these, the runs that have a latency
    n_lower_bounds: int = 0  # of the latency


class Experiment:
    def __init__(self, options: argparse.Namespace) -> None:
        self.options, self.file = options, simulator.scenario_path(options.file)
        self.is_measured, self.is_resumed = options.on != "simulator", False
        real = {key: getattr(options, key) for key in ("on", "hosts", "node", "clients", "ssh")}
        self.placement: dict[str, Any] = real if self.is_measured else {"fabric": options.fabric or "loop"}
        self.scenario: dict[str, Any] = json.loads(simulator.call("show", self.file, {}, set=options.set))
        self.sweep: dict[str, Any] = self.scenario.get("sweep", {})
        workload = self.scenario.get("workload")
        if not workload:
            raise BadSpec(f"{self.file}: workload: is missing; add clients, as in \"workload\": {{\"clients\": 1}}")
        self.key = options.raised or ("rate" if "rate" in workload else "clients")
        self.axis, self.latency = f"workload.{self.key}", f"window_latency_{options.latency}_ms"
        self.refuse_unsuitable(workload)
        self.curves = curves_of(self.sweep)
        if len(self.curves) > MOST_CURVES:
            raise BadSpec(f"{self.file}: sweep: has {len(self.curves)} points; keep at most {MOST_CURVES}")
        self.first = options.first or (self.number("rate", workload.get("rate", 10)) if self.key == "rate" else 1)
        if options.last and options.last < self.first:
            raise UserError(f"--to: is below the first load, {self.first:g}; raise it, or lower --from")
        if self.key != "rate" and max(self.first, options.last or 0) > MOST_OPEN:
            raise UserError(f"--from, --to: {self.axis} is at most {MOST_OPEN}; choose a lower load")
        self.changes: list[str] = list(options.set)
        # Assertions about the scenario's own sweep do not apply to one curve.
        if "sweep" in self.scenario.get("expect", {}):
            self.changes.append("expect=" + json.dumps({key: value for key, value in self.scenario["expect"].items()
                                                        if key != "sweep"}))
        if "warm_up" not in workload and "window" not in workload and "workload.warm_up" not in self.sweep:
            end = self.number("stop", workload.get("stop", self.scenario.get("duration", "10 s")))
            length = end - self.number("start", workload.get("start", "0 s"))
            self.changes.append(f"workload.warm_up={round(length * 1000 / 3)} us")

    def refuse_unsuitable(self, workload: dict[str, Any]) -> None:
        if self.axis in self.sweep:
            raise BadSpec(f"{self.file}: sweep: has the axis {self.axis}, which saturate raises itself; remove the "
                          "axis, or choose another load with --raise")
        if "twins" in self.sweep:
            raise BadSpec(f"{self.file}: sweep.twins: cannot be combined with saturate; remove it")
        if "operations" in workload:
            raise BadSpec(f"{self.file}: workload.operations: would end the load early; remove it")
        if self.key != "rate" and "rate" in workload:
            raise UserError(f"--raise {self.key}: does not raise the load of an open loop; leave it out")

    def number(self, key: str, value: Any) -> float:
        """A rate per second, or a duration in milliseconds."""
        if isinstance(value, str) and (variable := re.fullmatch(r"\$\{(\w+)\}", value)):
            value = self.scenario.get("values", {}).get(variable[1])
        number = units.number(value)
        if number is None or math.isnan(number):
            remedy = "--from" if key == "rate" else "workload.warm_up"
            raise BadSpec(f"{self.file}: cannot derive a default from the value {value!r}; set {remedy}")
        return float(number)

    def run_sweep(self, curve: Curve, loads: list[float], repeat: int, out: pathlib.Path, jobs: int,
                  doubled: tuple[str, ...] = ()) -> Sweep:
        values = [f"{load:.3f}".rstrip("0").rstrip(".") + " /s" if self.key == "rate" else int(load) for load in loads]
        changes = self.changes + ([f"doubled={json.dumps(doubled)}"] if doubled else [])
        found = runs.sweep(self.file, curve.axes | {self.axis: values}, repeat=repeat, out=out, jobs=jobs,
                           overrides=changes, strict=self.options.strict, quiet=True, reuse=self.is_resumed,
                           **self.placement)
        if THROUGHPUT not in found.runs:
            raise BadSpec(f"{self.file}: {curve.name}: has no measured window; add warm_up to the case's workload")
        return found

    def utilisation(self, sweep: Sweep, run: int) -> dict[str, Any]:
        return dict(json.loads(simulator.call("replay", sweep, {}, "--json", run=run))["bottleneck"])

    def search(self, curve: Curve, scratch: pathlib.Path, folder: pathlib.Path) -> tuple[list[float], End]:
        """A violation ends the search with the loads so far, so that the sweep that is kept shows it. On real nodes it
        may not happen again, so its own run is kept."""
        probed: dict[float, Sweep] = {}
        numbers = itertools.count()  # a load on real nodes may run several times

        def probe(load: float) -> Probe:
            probed[load] = self.run_sweep(curve, [load], 1, scratch / str(next(numbers)), 1)
            run = probed[load].runs.iloc[0]
            if run["verdict"] == "violated":
                raise Violated()
            throughput = run[THROUGHPUT] if run[THROUGHPUT] > 0 else 0.0
            return Probe(throughput, run["window_offered_per_s"], run["window_latency_mean_ms"] / 1000,
                         run["window_operations_ok"] / throughput if throughput else math.inf,
                         run["operations_ok"] + run["operations_failed"] + run["operations_unknown"])

        def is_unlimited(load: float) -> bool:
            return not self.is_measured and bool(self.utilisation(probed[load], 0)["state"] == "unlimited")

        try:
            return Search(self.key == "rate", self.first, self.options.last, probe, is_unlimited,
                          self.is_measured).run()
        except Violated:
            if self.is_measured:
                self.keep(curve, list(probed.values())[-1], folder)
            return sorted(probed), End.HIGHEST_LOAD

    def measure(self, curve: Curve, loads: list[float], scratch: pathlib.Path, folder: pathlib.Path) -> Sweep:
        repeat = self.options.repeat or int(self.sweep.get("repeat", 5))
        return self.keep(curve, self.run_sweep(curve, loads, repeat, scratch, self.options.jobs), folder)

    def keep(self, curve: Curve, made: Sweep, folder: pathlib.Path) -> Sweep:
        """Copies the sweep into the results. Raises Violated if one of its runs was violated."""
        shutil.copytree(made.path.resolve(), folder)
        kept = Sweep(folder / "runs.csv")
        for _, run in kept.runs[kept.runs["verdict"] == "violated"].head(1).iterrows():
            advice = f"see {output.shown(folder / 'runs' / str(run['run']) / 'report.html')}" if self.is_measured else \
                f"repeat the run with {COMMAND} replay {shlex.quote(output.shown(folder))} --run {run['run']}"
            raise Violated(f"{self.title(curve)}: the run with {self.axis}={run[self.axis]} and seed {run['seed']} "
                           f"violated '{run['broke']}', so nothing is plotted; {advice}")
        return kept

    def title(self, curve: Curve) -> str:
        return curve.name or str(self.scenario["protocol"])

    def find_bottleneck(self, curve: Curve, load: float, end: End, scratch: pathlib.Path) -> str:
        def run(doubled: tuple[str, ...]) -> Sweep:
            return self.run_sweep(curve, [load], 1, scratch / "doubled", 1, doubled)

        def throughput(sweep: Sweep) -> float:
            return float(sweep.runs[THROUGHPUT].fillna(0).iloc[0])

        plain = run(())
        found = self.utilisation(plain, 0)
        if end is End.SATURATED and found["state"] != "saturated":
            return "the protocol, as no resource is saturated" + (
                f"; the busiest is {found['kind']} {found['name']} ({100 * found['utilisation']:.0f} %)"
                if found["state"] == "unsaturated" else "")
        # A resource cannot be doubled twice, and the simulator of an older project cannot double any.
        if not found.get("saturated") or not throughput(plain) or '"doubled"' in json.dumps(self.scenario):
            return str(found["text"])
        return bottleneck.explain(found["saturated"], lambda doubled: throughput(run(doubled)) / throughput(plain))

    def peak(self, curve: Curve, sweep: Sweep, end: End, scratch: pathlib.Path) -> Peak:
        runs = sweep.runs.fillna({THROUGHPUT: 0})
        means = runs.groupby("point")[THROUGHPUT].mean()
        # The last rate of an open loop is not sustained, so it is no steady state.
        overloaded = self.key == "rate" and end is End.SATURATED
        best = runs[runs["point"] == (means.iloc[:-1] if overloaded else means).idxmax()]
        problems = [PROBLEMS[end]] if end in PROBLEMS else []
        if sweep.manifest.get("strict_objection"):
            problems.append(sweep.manifest["reason"])
        if undecided := int((runs["verdict"] != "pass").sum()):
            problems.append(f"{undecided} runs were undecided; see the column 'broke' of "
                            f"{output.shown(sweep.path / 'runs.csv')}")
        # A faster resource shows its effect only if there is load to fill it.
        point = means.index[-1] if overloaded else means.index[means >= 0.9 * means.max()][-1]
        load = units.number(str(runs[runs["point"] == point][self.axis].iloc[0]))
        text = "" if self.is_measured else self.find_bottleneck(curve, 1.5 * load if overloaded else load, end, scratch)
        low, high = intervals.of_mean(best[THROUGHPUT].to_numpy(dtype=float))
        return Peak(self.title(curve), units.number(str(best[self.axis].iloc[0])), best[THROUGHPUT].mean(), low, high,
                    best[self.latency].mean(), text, "; ".join(problems), len(best),
                    int(best[self.latency].count()), int(sweep.is_lower_bound(self.latency)[best.index].sum()))

    def plot_spec(self, folders: list[pathlib.Path]) -> dict[str, Any]:
        """Lines for the first axis and panels for the second. With more axes, each curve is a line."""
        axes = [group[0] for group in axis_groups(self.sweep) if len(self.sweep[group[0]]) > 1]
        roles = dict(zip(("by", "panels"), axes))
        if len(axes) > 2 or len(axes) == 2 and len(self.sweep[axes[1]]) > MOST_PANELS:
            roles = {"by": tables.SWEEP}
        latencies = pd.concat([Sweep(folder / "runs.csv").runs[self.latency] for folder in folders])
        scale: dict[str, Any] = {"log": True} if latencies.max() > 10 * latencies.min() else {"from": 0}
        return {"kind": "saturation", "title": self.scenario.get("title", "").replace("$", r"\$"),
                "size": "page" if "panels" in roles else "column", "load": self.axis, **roles,
                "value": {"column": self.latency, "label": f"{LATENCIES[self.options.latency]} latency", **scale},
                "data": {self.title(curve): f"sweeps/{folder.name}" for curve, folder in zip(self.curves, folders)}}


def describe(peak: Peak, experiment: Experiment, end: End) -> str:
    interval = "" if math.isnan(peak.low) else f" ± {peak.high - peak.throughput_per_s:.1f}"
    lines = [f"{peak.curve}: {'peak' if end is End.SATURATED else 'no peak found; reached'} "
             f"{peak.throughput_per_s:.1f}{interval} operations/s at {experiment.axis}={peak.load:g}"]
    if not math.isnan(peak.latency_ms):
        bound = "at least " if peak.n_lower_bounds else ""
        lines[0] += f", {experiment.options.latency} latency {bound}{peak.latency_ms:.1f} ms"
        lines[0] += f" ({peak.n_latency} of {peak.n_runs} runs)" if peak.n_latency < peak.n_runs else ""
    if end is not End.UNLIMITED and peak.bottleneck:
        lines.append(f"  bottleneck: {peak.bottleneck}")
    return "\n".join(lines + ([f"  {peak.problem}"] if peak.problem else []))


def describe_checks(sweep: Sweep) -> list[str]:
    judged = ", ".join(check.name for check in sweep.checks if check.judged)
    return [*([f"checked: {judged}"] if judged else []), *simulator.remark_lines(sweep.manifest)]


def open_folder(experiment: Experiment) -> SaturationFolder:
    options = experiment.options
    name = pathlib.Path(options.file).stem + (f"@{options.on}" if experiment.is_measured else "")
    command = {key: value for key, value in vars(options).items() if key not in ("out", "format", "jobs", "ssh")}
    return SaturationFolder(options.out, name, command | {"scenario": experiment.scenario})


def saturate_in(experiment: Experiment, folder: SaturationFolder) -> int:
    """After any failure but a violation, the folder can be resumed."""
    experiment.is_resumed = folder.is_resumed
    os.environ["_LOCKSTEP_CALLER_RESUMES"] = "1"  # a sweep's own advice would have the user resume only that sweep
    if folder.is_resumed:
        print(f"resuming {output.shown(folder.path)}", flush=True)
    try:
        code = saturate(experiment, folder.path, folder.probes)
    except Violated:
        folder.finish()
        raise
    except KeyboardInterrupt:
        print("lockstep: interrupted; repeat the command to resume", file=sys.stderr)
        raise
    except UserError as error:
        if error.code not in (INTERNAL, INTERRUPTED):
            raise
        print(error, "lockstep: not finished; repeat the command to resume", sep="\n", file=sys.stderr)
        return int(error.code)
    folder.finish()
    return code


def saturate(experiment: Experiment, folder: pathlib.Path, probes: pathlib.Path) -> int:
    folders = [folder / "sweeps" / f"{number:02}-{re.sub(r'[^A-Za-z0-9.]+', '_', experiment.title(curve))[:60]}"
               for number, curve in enumerate(experiment.curves, 1)]
    peaks, scratch = [], [probes / own.name for own in folders]
    with concurrent.futures.ThreadPoolExecutor(experiment.options.jobs) as pool:
        work = experiment.search, experiment.curves, scratch, folders
        searches = list(map(*work) if experiment.is_measured else pool.map(*work))
    for curve, (loads, end), temporary, kept in zip(experiment.curves, searches, scratch, folders):
        sweep = experiment.measure(curve, loads, temporary / "all", kept)
        peaks.append(experiment.peak(curve, sweep, end, temporary))
        print(describe(peaks[-1], experiment, end), *describe_checks(sweep), sep="\n  ", flush=True)
    output.write_csv(pd.DataFrame(map(dataclasses.asdict, peaks)), folder / "peaks.csv")
    spec = folder / "figure.json"
    spec.write_text(json.dumps(experiment.plot_spec(folders), indent=2, ensure_ascii=False) + "\n", encoding="utf-8")
    if any(peak.throughput_per_s > 0 for peak in peaks):
        plot.main([f"--out={folder}", "--format", ",".join(experiment.options.format), "--", str(spec)],
                  repeats_remarks=False)
    return UNDECIDED if any(peak.problem for peak in peaks) else 0


def main(words: list[str]) -> int:
    options = read_options(words)
    if options.program:
        os.environ["LOCKSTEP_PROGRAM"] = options.program
    experiment = Experiment(options)
    try:
        with contextlib.closing(open_folder(experiment)) as folder:
            return saturate_in(experiment, folder)
    except BrokenPipeError:
        raise
    except OSError as error:
        raise CannotWrite(f"{error.filename}: cannot be written: {why(error)}; name another place with --out") from None
