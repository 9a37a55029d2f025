#!/usr/bin/env python3
"""Stores that lose data on Linux also lose it in the simulator, and their corrected versions do not.

durability_test.py PROGRAM [GROUP…]
"""

import json
import pathlib
import sys

sys.dont_write_bytecode = True

from run_test import HERE, run_groups, scenario  # noqa: E402

CLIENT = {"http": {"put": {"path": "/{key}?{value}"}, "get": {"path": "/{key}"}}}
CRASH = {"at": "3 s", "crash": "n1", "for": "100 ms"}
PUTS = [{"at": f"{second} s", "client": "c1", "put": {key: str(second)}} for second, key in enumerate("ab", 1)]


def store(name, *faults, **top):
    return {"format": 1, "title": "t", "protocol": "programs", "nodes": 1, "duration": "4 s", "faults": list(faults),
            "config": {"command": f"{sys.executable} -S {HERE}/durability_store.py {name}", "ports": 8000,
                       "client": CLIENT, "settle": "100 ms"},
            "workload": {"clients": 1, "timeout": "500 ms", "script": PUTS}, **top}


def guarantees(cases):
    for name, *faults in (["MsyncRange"], ["DsyncHeader"], ["RenameThenFdatasync"], ["ReadOnlyMapping"],
                          ["OtherFileSystem"], ["GuardedMapping"],
                          ["RetriedSync", {"at": "1500 ms", "fail_sync": "n1"}],
                          ["ShortWrite", {"at": "1500 ms", "full_disk": "n1", "for": "1 s"}]):
        cases.run(name, store(name, *faults, CRASH), 1, "lost write")
        cases.run(f"{name} fixed", store(f"{name} fixed", *faults, CRASH), 0, flags=("--fabric", "loop", "--strict"))


def write_back(cases):
    for second, code in ((25, 1), (40, 0)):
        crash = {**CRASH, "at": f"{second} s"}
        cases.run(f"an unsynced write, and a power failure after {second} s",
                  scenario(crash, mode="lazy", duration="41 s"), code)


def campaign(cases, name, kinds, seeds, *flags):
    (cases.folder / "fuzzed.json").write_text(json.dumps(store(name, fuzz={"faults": kinds}, **(
        {"workload": {"clients": 1, "rate": "10 /s", "keys": 40, "mix": {"put": 1}}} if "--without" in flags else {}))))
    answer = cases.command("fuzz", "fuzzed.json", "--seeds", f"1..{seeds}", "--stop-at", 1, "--json", *flags)
    cases.that(answer.code in (0, 1), f"a campaign on {name} runs", answer)
    return answer.json()


def crash_points(cases):
    for name, faults in (("RewriteInPlace", 1), ("CompactsAtStart", 2)):
        found = campaign(cases, name, ["kill"], 80)["firsts"]
        if cases.equal([one["rule"] for one in found], ["lost write"], f"kills alone find the bug of {name}"):
            shrunk = cases.command("shrink", found[0]["file"], "--json").json()
            small = json.loads((cases.folder / shrunk["file"]).read_text())
            cases.that(any("crash point" in fault.get("when", "") for fault in small["faults"]), "at a point", small)
            cases.that(len(small["faults"]) <= faults, "the finding is small", small)
    told = campaign(cases, "RewriteInPlace fixed", ["kill", "crash"], 90, "--strict")
    points = told["crash_points"]
    # A put creates, writes, syncs and renames a file, and syncs the folder.
    cases.equal((told["firsts"], points["points"], points["tried"]), ([], 10, 20), "all points are covered", points)
    cases.that(0 < points["tried_in_recoveries"] <= points["in_recoveries"], "also those in recoveries", points)


def generated_faults(cases):
    for name, kind in (("RetriedSync", "fail_sync"), ("ShortWrite", "full_disk")):
        found = campaign(cases, name, [kind, "crash"], 150, "--without", "crash-points")["firsts"]
        cases.equal([one["rule"] for one in found], ["lost write"], f"a campaign finds the bug of {name}")


if __name__ == "__main__":
    sys.exit(run_groups(pathlib.Path(__file__).name, guarantees, write_back, crash_points, generated_faults))
