"""Peak throughput in the simulator against real processes behind traffic shapers."""

import argparse
import itertools
import json
import pathlib
import subprocess
from typing import Any

import pandas as pd

from .. import spec
from ..errors import INTERNAL, UserError
from ..installation import ROOT
from . import Row, by_share, namespaces

TITLE = "Peak throughput of real processes on links of 8 Mbit/s"
SOURCE = "measured by the command itself, on generic nodes in network namespaces with `tc tbf`"
SETUP = """\
Each node is a `lockstep-serve` process in a network namespace of its own, and signs with Ed25519. A token bucket filter
limits each direction of its link to 8 Mbit/s, including all headers. The real nodes run the simulated scenario without
its `network.bandwidth`, so only the kernel limits them. A value is the higher throughput of 24 and 48 clients that
write without pauses, in a window of 7.5 s. Batches hold up to 8 requests, and all timeouts are longer than the wait
for a link. No parameter was fitted.

The two set-ups differ in four ways. The clients run in the `lockstep` program and reach the real nodes through pipes,
so requests and replies cross only the simulated links. Real messages also carry the headers of the transport, TCP, IP
and Ethernet, and cause acknowledgements. Real signatures are longer than simulated ones. The filter has one FIFO queue,
whereas simulated flows take turns."""
SCENARIO = "scenarios/mixed/paper_shaped_links.json"
SWEEPS = {"simulated": (), "large_quantum": ("network.quantum=64 KiB",)}
FIGURES = ()
ON_REQUEST = "needs root and takes five minutes"
MISSES = ("HotStuff, 4 nodes, 1000 bytes", "HotStuff, 4 nodes, 4000 bytes")
NAMES = {"raft": "Raft", "pbft": "PBFT", "hotstuff": "HotStuff"}
AXES = ("nodes", "workload.value_bytes", "workload.clients")
BITS_PER_SECOND = 8_000_000
LIMIT = 15  # per cent
THROUGHPUT = "window_throughput_per_s"
CONGESTION_CONTROL = pathlib.Path("/proc/sys/net/ipv4/tcp_congestion_control")  # new namespaces inherit it
obstacle = namespaces.obstacle


class RealRunFailed(UserError):
    code = INTERNAL


def run_real(program: str, out: pathlib.Path, settings: dict[str, Any]) -> float:
    words = [program, "run", SCENARIO, "--json", "--trace-steps=0", f"--out={out.absolute()}"]
    words += [f"--set={path}={json.dumps(value)}" for path, value in settings.items()]
    done = subprocess.run(namespaces.command(BITS_PER_SECOND, settings["nodes"], words), cwd=ROOT, text=True,
                          stdin=subprocess.DEVNULL, stdout=subprocess.PIPE)
    if done.returncode:
        raise RealRunFailed(f"{SCENARIO}: a run on real nodes ended with exit code {done.returncode}; see {out}")
    return float(json.loads(done.stdout)["figures"][THROUGHPUT])


def measure(folder: pathlib.Path, options: argparse.Namespace) -> dict[str, Any]:
    scenario = spec.parse_json(ROOT / SCENARIO)
    sweep = scenario["sweep"]
    unlimited = {key: value for key, value in scenario["network"].items() if key != "bandwidth"}
    runs = []
    for protocol, *values in itertools.product(sweep["protocol"], *(sweep[axis] for axis in AXES)):
        point = {"protocol": protocol, **dict(zip(AXES, values))}
        out = folder / "real" / "-".join(map(str, point.values()))
        for seed in range(1, (options.repeat or sweep["repeat"]) + 1):
            settings = {"sweep": {}, "network": unlimited, "seed": seed, **sweep["protocol"][protocol], **point}
            runs.append(point | {THROUGHPUT: run_real(options.program, out, settings)})
    return {"real": runs, "congestion_control": CONGESTION_CONTROL.read_text().strip()}


def throughputs(found: dict[str, Any]) -> dict[tuple[str, int, int], pd.DataFrame]:
    """For each protocol, size and value size: a table of the mean throughput, with a row for each load."""
    simulated = found["simulated"]
    real = pd.DataFrame(found["real"])
    both = simulated.groupby(["protocol", *AXES], sort=False)[THROUGHPUT].mean().to_frame("simulated")
    both["real"] = real.groupby(["protocol", *AXES])[THROUGHPUT].mean()
    both["large_quantum"] = found["large_quantum"].groupby(["protocol", *AXES])[THROUGHPUT].mean()
    return dict(iter(both.groupby(level=[0, 1, 2], sort=False)))


def label(protocol: str, nodes: int, value_bytes: int) -> str:
    return f"{NAMES[protocol]}, {nodes} nodes, {value_bytes} bytes"


def rows(found: dict[str, Any]) -> list[Row]:
    cases = throughputs(found)
    return [by_share(label(*case), "/s", float(own["real"].max()), float(own["simulated"].max()), LIMIT,
                     len(found["real"]) // len(cases)) for case, own in cases.items()]


def remark(found: dict[str, Any]) -> str:
    lines = [f"TCP used the congestion control `{found['congestion_control']}`, which affects HotStuff's throughput.",
             "The next table has the operations per second at both loads. Its last column is the simulated peak with a",
             "`network.quantum` of 64 KiB, which resembles the FIFO queue of `tc tbf`. That setting was chosen with",
             "knowledge of these cases, so the column is not an independent prediction.", "",
             "| Case | Real, 24 clients | Real, 48 clients | Simulated, 24 clients | Simulated, 48 clients "
             "| Large quantum |", "|---|---|---|---|---|---|"]
    for case, own in throughputs(found).items():
        cells = [f"{value:.1f}" for value in (*own["real"], *own["simulated"])]
        peak = own["large_quantum"].max()
        cells.append(f"{peak:.1f} ({100 * (peak / own['real'].max() - 1):+.1f} %)")
        lines.append(f"| {label(*case)} | {' | '.join(cells)} |")
    return "\n".join(lines)
