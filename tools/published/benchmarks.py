"""The text about the benchmarks whose JSON output is their record."""

from collections.abc import Iterable
from typing import Any

from bench.command import verdict
from bench.lasting import ROWS
from origins import wrap
from published.records import Parts, Records

RESTART = "docs/reference/benchmarks.md#memory-disk-use-and-restart-time"
HANDOVERS = "../../results/advanced_bully.md"
HEARTBEATS = {"wan": "5 s", "lan": "500 ms"}
TARGETS = {name: target for name, _, _, target in ROWS}


def table(head: str, rows: Iterable[Iterable[object]], texts: int = 1) -> list[str]:
    """The columns after the first `texts` have numbers."""
    rule = "|---" * texts + "|--:" * (head.count("|") + 1 - texts) + "|"
    return [f"| {head} |", rule, *("| " + " | ".join(map(str, row)) + " |" for row in rows)]


def rounded(value: float) -> str:
    """Three significant digits."""
    value = float(f"{value:.3g}")
    return f"{value:,.0f}" if value >= 10_000 else f"{value:g}"


def misses(values: Any, name: str) -> bool:
    return verdict(values[name], TARGETS[name]).endswith("MISSED")


def restart(values: Any) -> list[str]:
    def cell(name: str, unit: str) -> str:
        text = f"{values[name]:.0f}" if values[name] >= 10 or unit == "writes" else f"{values[name]:.1f}"
        return f"**{text} {unit}** (threshold: {TARGETS[name]})" if misses(values, name) else f"{text} {unit}"

    return table(f"Measurement per member | {values['writes'] / 1e6:.0f} million writes of 256 bytes over 1000 keys | "
                 f"{values['live_mib'] / 1024:g} GiB of 4 KiB values, then 1000 writes per second", [
                     ("Peak size of the data directory", cell("folder_mib", "MiB"), cell("large_folder_mib", "MiB")),
                     ("Peak memory", cell("memory_mib", "MiB"), cell("large_memory_mib", "MiB")),
                     ("Time to restart and catch up", cell("restart_s", "s"), cell("large_restart_s", "s")),
                     ("Time to catch up from an empty data directory", "", cell("fresh_s", "s")),
                     ("Time for the leader to write a snapshot", "", cell("snapshot_s", "s")),
                     ("p99 write latency before the snapshot", "", cell("p99_ms", "ms")),
                     ("p99 write latency during the snapshot", "", cell("p99_ratio", "times that")),
                     *((text, "", cell(name, unit)) for text, name, unit in (
                         ("Leader's memory during the snapshot", "memory_ratio", "times that before"),
                         ("Writes that failed", "failed_writes", "writes")) if name in values)])


def restart_headline(values: Any) -> str:
    def time(name: str) -> str:
        limit = TARGETS[name].removeprefix("below ")
        return (f"{round(values[name], 1):g} s"
                + (f", which misses the threshold of {limit} s" if misses(values, name) else ""))

    return (f"After {values['writes'] / 1e6:.0f} million writes over 1000 small keys, a member of the store "
            f"[restarts and catches up]({RESTART}) in {time('restart_s')}. With {values['live_mib'] / 1024:g} GiB "
            f"of data it takes {time('large_restart_s')}.")


def ratio(values: Any, name: str, unit: str) -> tuple[str, str]:
    """The cells of a ratio and its threshold."""
    one = values["thresholds"][name]
    text = f"{rounded(one['ratio'])} {unit}"
    return text if one["met"] else f"**{text}**", rounded(one["at_most"])


def simulator(values: Any) -> list[str]:
    loop, simgrid, bare = values["loop"], values["simgrid"], "bare events"
    return table("Load | Rate | Ratio | At most", [
        ("A bare event", f"{loop['bare_loop_ns_per_event']:.0f} ns", "", ""),
        *((load, rate and f"{rounded(rate)} {unit}", *ratio(values, *threshold)) for load, rate, unit, *threshold in (
            ("Messages of Raft on the `loop` backend", loop["messages_per_s"], "per second", "message", bare),
            ("Committed entries", loop["commits_per_s"], "per second", "commit", bare),
            ("Simulated seconds at 50 operations per second", loop["sim_seconds_per_s"], "per second", "sim_second",
             bare),
            ("A run with its digest", "", "", "digest", "runs without"),
            ("Messages on SimGrid", simgrid["messages_per_s"], "per second", "simgrid", "times the time on `loop`"),
            ("The start of 10,000 nodes on SimGrid", simgrid["start_10000_s"], "s", "simgrid_start",
             "times the time on `loop`"),
            ("Their memory", simgrid["start_10000_mib"], "MiB", "simgrid_memory", "times that on `loop`"),
            ("Steps of the Python election", values["python"]["steps_per_s"], "per second", "python_step", bare)))])


def fuzzer(values: Any) -> list[str]:
    return table("Load | Rate | Ratio | At most", [
        ("Long runs on one core", f"{rounded(values['runs_per_s'])} per second",
         *ratio(values, "run", "bare events")),
        ("The same on each of two idle cores", f"{rounded(values['per_core_with_2_jobs']['runs_per_s'])} per second",
         *ratio(values, "two_jobs", "times the time on one core")),
        *((f"Short runs of a campaign of `{name}`", f"{rounded(one['runs_per_cpu_s'])} per processor second",
           *ratio(values, name, "bare events")) for name, one in sorted(values["short_runs"].items()))])


def warnings(values: Any, successes: str, heading: str, false: str, false_heading: str) -> list[str]:
    """The tables that `bench advanced_bully` and `bench predict` have in common."""
    rows = [(one["ailment"].replace("_", " ").replace("cpu", "CPU"), interval, one["seeds"],
             f"{100 * one[successes] / one['seeds']:.1f} %",
             *(f"{one['lead_s'][quantile]:.1f} s" if one[successes] else "" for quantile in ("p10", "p50", "p90")))
            for profile, interval in HEARTBEATS.items() for one in values[profile]["ailments"]]
    healthy = [(interval, f"{one['hours']} h", one[false], f"{10 * one[false] / one['hours']:.2f}")
               for interval, one in ((interval, values[key]["healthy"]) for key, interval in HEARTBEATS.items())]
    return [*table(f"Degradation | Heartbeat interval | Seeds | {heading} | Lead time p10 | p50 | p90", rows), "",
            *table(f"Heartbeat interval without degradation | Simulated time | {false_heading} | Per 10 h", healthy)]


def handovers(values: Any) -> list[str]:
    crowd = values["crowd"]
    return [*warnings(values, "handed_over", "Successful handovers", "false_hand_overs", "False handovers"), "",
            *wrap(f"Among {crowd['nodes']} nodes, a leader is elected after {crowd['elected_s']:.2f} simulated seconds "
                  f"and {crowd['messages']:,.0f} messages. With every invariant checked after every step, that takes "
                  f"{crowd['cpu_s']:.1f} CPU seconds and {crowd['mib']:.0f} MiB of memory.")]


def handovers_summary(values: Any) -> str:
    lead = {one["ailment"]: one["lead_s"] for one in values["wan"]["ailments"]}
    return (f"In [simulations]({HANDOVERS}) with the default heartbeat, the median warning is "
            f"{lead['memory_leak']['p50']:.0f} s or more for a memory leak. Other degradations develop there within "
            f"four heartbeats. The median warning is then {lead['cpu_spiral']['p50']:.1f} s for CPU overload, "
            f"{lead['rising_latency']['p50']:.1f} s for latency and {lead['growing_jitter']['p50']:.1f} s for jitter. "
            f"In one run in ten, jitter gives at most {lead['growing_jitter']['p10']:.1f} s.")


def predictor(values: Any) -> list[str]:
    costs = (("One training with the default settings (100 trees of 128 heartbeats)", "train_ms", "ms"),
             ("One prediction, including training", "observe_with_training_us", "µs"),
             ("A follower's handling of one heartbeat (prediction, score and reply), median", "step_us", "µs"),
             ("The same including training, mean", "step_with_training_us", "µs"))
    return [*warnings(values, "foreseen", "Crashes predicted", "false_alarms", "False alarms"), "",
            *table("Operation | Time", ((text, f"{rounded(values['cost'][key])} {unit}") for text, key, unit in costs))]


SECTIONS = {"restart": restart, "simulator": simulator, "fuzzer": fuzzer, "handovers": handovers,
            "predictor": predictor}


def parts(records: Records) -> Parts:
    return {name: records.section(name, show) for name, show in SECTIONS.items()} | {
        "restart, headline": records.summary("restart", restart_headline, RESTART),
        "handovers, summary": records.summary("handovers", handovers_summary, HANDOVERS)}
