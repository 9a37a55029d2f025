"""Peak throughput in the simulator against real processes behind traffic shapers."""

import argparse
import collections
import itertools
import json
import pathlib
import subprocess
from typing import Any

import pandas as pd

from lockstep._plots import spec
from lockstep.errors import INTERNAL, UserError
from lockstep._internal.installation import ROOT
from . import Row, by_share, namespaces

TITLE = "Peak throughput of real processes on links of 8 Mbit/s"
SOURCE = "measured by the command itself, on generic nodes in network namespaces with `tc tbf`"
SETUP = """\
Each node is a `lockstep-serve` process in a network namespace of its own, and signs with Ed25519. A token bucket filter
limits each direction of its link to 8 Mbit/s, including all headers. The real nodes run the simulated scenario without
its `network.bandwidth`, so only the kernel limits them. A value is the higher throughput of 24 and 48 clients that
write without pauses, in a window of 7.5 s. Batches hold up to 8 requests, and all timeouts are longer than the wait
for a link.

The simulation describes the same testbed. Its platform file connects the clients without the limited links, because the
real clients reach the nodes through pipes. `network.quantum` is 64 KiB, because the filter has one FIFO queue.
`network.headers` and `network.full_signatures` are on. TCP's acknowledgements, the transport's own headers and the time
for computing are left out.

No parameter was fitted, but the model was corrected with knowledge of the first twelve cases. The cases marked
"held out" played no part in its design, and run only with 48 clients.

The table has one run, but real throughput varies. In two runs on an AMD EPYC, the first twelve cases were within 9 %,
and six held-out cases within 5 %. The two cases with nine nodes were within 12 % in one run, and **17 % off, which is
outside the limit,** in the other.

HotStuff's throughput also depends on TCP's congestion control. With CUBIC in place of BBR, selected with
`ip route … congctl`, real HotStuff was between 26 % slower and 8 % faster in eight cases of two runs each."""
SCENARIO = "scenarios/mixed/paper_shaped_links.json"
FIGURES = ()
ON_REQUEST = "needs root and takes seven minutes"
NAMES = {"raft": "Raft", "pbft": "PBFT", "hotstuff": "HotStuff"}
HELD_OUT = (("raft", 3, 500), ("raft", 9, 2500), ("pbft", 5, 2500), ("pbft", 10, 1500),
            ("hotstuff", 5, 500), ("hotstuff", 6, 1500), ("hotstuff", 8, 2500), ("hotstuff", 9, 6000))
BITS_PER_SECOND = 8_000_000
LIMIT = 15  # per cent
THROUGHPUT = "window_throughput_per_s"
CONGESTION_CONTROL = pathlib.Path("/proc/sys/net/ipv4/tcp_congestion_control")  # new namespaces inherit it
obstacle = namespaces.obstacle


class RunFailed(UserError):
    code = INTERNAL


def throughput(program: str, out: pathlib.Path, settings: dict[str, Any], is_real: bool) -> float:
    words = [program, "run", SCENARIO, "--json", "--trace-steps=0", f"--out={out.absolute()}"]
    words += [f"--set={path}={json.dumps(value)}" for path, value in settings.items()]
    if is_real:
        words = namespaces.command(BITS_PER_SECOND, settings["nodes"], words)
    done = subprocess.run(words, cwd=ROOT, text=True, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE)
    if done.returncode:
        raise RunFailed(f"{SCENARIO}: a run ended with exit code {done.returncode}; see {out}")
    return float(json.loads(done.stdout)["figures"][THROUGHPUT])


def networks(plain: dict[str, Any], folder: pathlib.Path, nodes: int, clients: int) -> dict[str, dict[str, Any]]:
    """The scenario's network, three steps from there to the testbed, and the network of the real nodes."""
    platform = folder.absolute() / f"testbed_{nodes}.xml"
    platform.write_text(namespaces.platform(BITS_PER_SECOND, nodes))
    hosts = [f"host{n}" for n in range(1, nodes + 1)] + ["clients"] * clients
    pipes = {"platform": str(platform), "hosts": hosts, "ordering": plain["ordering"]}
    fifo = pipes | {"quantum": "64 KiB"}
    return {"plain": plain, "pipes": pipes, "fifo": fifo, "testbed": fifo | {"headers": True, "full_signatures": True},
            "real": {key: value for key, value in plain.items() if key != "bandwidth"}}


def measure(folder: pathlib.Path, options: argparse.Namespace) -> dict[str, Any]:
    folder.mkdir(parents=True, exist_ok=True)
    scenario = spec.parse_json(ROOT / SCENARIO)
    sweep = scenario["sweep"]
    axes = ("protocol", "nodes", "workload.value_bytes", "workload.clients")
    points = [*itertools.product(*(sweep[axis] for axis in axes)), *((*case, 48) for case in HELD_OUT)]
    runs = []
    for point, seed in itertools.product(points, range(1, (options.repeat or sweep["repeat"]) + 1)):
        protocol, nodes, value_bytes, clients = point
        settings = {"sweep": {}, "seed": seed, **sweep["protocol"][protocol], **dict(zip(axes, point))}
        for name, network in networks(scenario["network"], folder, nodes, clients).items():
            out = folder / name / "-".join(map(str, point))
            rate = throughput(options.program, out, settings | {"network": network}, name == "real")
            runs.append({"case": label(protocol, nodes, value_bytes), "clients": clients, "network": name,
                         THROUGHPUT: rate})
    return {"runs": runs}


def label(protocol: str, nodes: int, value_bytes: int) -> str:
    held_out = " (held out)" if (protocol, nodes, value_bytes) in HELD_OUT else ""
    return f"{NAMES[protocol]}, {nodes} nodes, {value_bytes} bytes{held_out}"


def peaks(found: dict[str, Any]) -> dict[str, dict[str, float]]:
    """For each case and network: the mean throughput at the better load."""
    return {str(case): dict(own.groupby(["network", "clients"])[THROUGHPUT].mean().groupby("network").max())
            for case, own in pd.DataFrame(found["runs"]).groupby("case", sort=False)}


def rows(found: dict[str, Any]) -> list[Row]:
    real_runs = collections.Counter(run["case"] for run in found["runs"] if run["network"] == "real")
    return [by_share(case, "/s", float(peak["real"]), float(peak["testbed"]), LIMIT, real_runs[case])
            for case, peak in peaks(found).items()]


def remark(found: dict[str, Any]) -> str:
    lines = [f"TCP used the congestion control `{CONGESTION_CONTROL.read_text().strip()}`, which affects HotStuff.",
             "The next table shows the error of a simulation that describes less of the testbed. Each column adds one",
             "property to the previous column. Errors above the limit are in bold.", "",
             "| Case | Only `network.bandwidth` | Clients on pipes | FIFO queue | Headers and signatures |",
             "|---|---|---|---|---|"]
    for case, peak in peaks(found).items():
        errors = [100 * (peak[name] / peak["real"] - 1) for name in ("plain", "pipes", "fifo", "testbed")]
        cells = [f"**{error:+.1f} %**" if abs(error) > LIMIT else f"{error:+.1f} %" for error in errors]
        lines.append(f"| {case} | {' | '.join(cells)} |")
    return "\n".join(lines)
