#!/usr/bin/env python3
"""simulated_test.py PROGRAM: the simulated calendar counts its bookings, scales with teams, and names idle groups."""

import json
import pathlib
import sys
import tempfile
from typing import Any

sys.dont_write_bytecode = True
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parent.parent / "cli"))

from support import Checks, program_from_arguments  # noqa: E402

SCENARIO = {"format": 1, "title": "Meetings on slow disks", "protocol": "groups", "nodes": 12, "duration": "4 s",
            "network": {"latency": "uniform 0.2..0.6 ms"}, "disk": {"latency": "1 ms", "bandwidth": "500 kbps"},
            "config": {"groups": 4, "level": 7}, "setup": {"teams": 4, "rooms": 4},
            "workload": {"clients": 32, "keys": 8, "mix": {"meet": 1}, "start": "1 s", "warm_up": "2 s"}}


def main() -> int:
    program, checks = program_from_arguments(__doc__), Checks()

    def run(*settings: str, kind: str = "idle_group") -> tuple[dict[str, Any], list[str]]:
        """Returns the metrics, and the subjects of one kind of remark."""
        with tempfile.NamedTemporaryFile("w", suffix=".json") as file:
            json.dump(SCENARIO, file)
            file.flush()
            answer = program.run("run", file.name, "--no-write", "--json", *(f"--set={one}" for one in settings))
        checks.equal(answer.code, 0, f"a run with {settings}", answer)
        summary = answer.json()
        return summary["figures"], [one["subject"] for one in summary["remarks"] if one["kind"] == kind]

    (four, idle_of_four), (one, idle_of_one) = run(), run("config.groups=1")
    checks.that(four["booked_per_s"] >= 2.5 * one["booked_per_s"] > 0, "four groups book 2.5 times as much as one",
                (four["booked_per_s"], one["booked_per_s"]))
    checks.equal(idle_of_four + idle_of_one, [], "no group is idle when each has a team")
    decided = four["meetings_booked"] + four["meetings_refused"]
    checks.that(four["meetings_refused"] > 0 and 0 <= decided - four["operations_ok"] <= 32,
                "each finished meeting was either booked or refused", four)
    checks.equal(run("setup.teams=0")[1], ["g2, g3, g4"], "without teams, one group has all calendars")

    def bytes_per_meeting(level: int) -> float:
        figures, _ = run(f"config.level={level}", "setup.across_teams=100 %", 'disk={"latency": "1 ms"}',
                         "workload.clients=4", "workload.operations=200", "duration=20 s")
        checks.that(figures["transactions"] > figures["meetings_booked"] > 20, "bookings span groups", figures)
        return float(figures["logged_bytes"] / figures["meetings_booked"])

    before, after = bytes_per_meeting(6), bytes_per_meeting(7)
    checks.that(2 * after <= before, "level 7 halves the bytes of a booking across groups", (before, after))

    dead, _ = run('faults=[{"at": "500 ms", "crash": "all"}]', "expect.linearizable=false")
    checks.equal((dead["meetings_booked"], dead["meetings_refused"], dead["booked_per_s"]), (0, 0, 0),
                 "a dead cluster neither books nor refuses")
    puts, idle = run('workload.mix={"put": 1}', "workload.keys=1", "setup.teams=0", "config.groups=2")
    checks.equal((puts["meetings_booked"], puts["booked_per_s"]), (None, None), "no value without meetings")
    checks.equal(idle, ["g2"], "a single key leaves a group idle")
    for hour, warnings in (("9", 0), ("9:30", 1), ("-4", 1), ("noon", 1)):
        workload = {"clients": 1, "script": [{"at": "1 s", "client": "c1", "meet": {"ana": hour}}]}
        checks.equal(len(run(f"workload={json.dumps(workload)}", kind="invalid_hour")[1]), warnings, f"the hour {hour}")
    for at, subjects in (("1 s", []), ("999 s", ["setup.changes"])):
        changes = json.dumps([{"at": at, "move": "k1", "to": "g2"}])
        _, unused = run(f"setup.changes={changes}", "setup.teams=0", "config.groups=2", kind="unused_key")
        checks.equal(unused, subjects, f"a change at {at}")
    return checks.finish()


if __name__ == "__main__":
    sys.exit(main())
