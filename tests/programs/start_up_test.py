#!/usr/bin/env python3
"""The phases of a run of servers: preparation, start-up, and rounds of faults.

start_up_test.py PROGRAM [GROUP…]
"""

import json
import pathlib
import re
import sys

sys.dont_write_bytecode = True

from run_test import CLIENT, put, run_groups, scenario, without_clients  # noqa: E402

LOAD = {"clients": 1, "rate": "20 /s", "keys": 4, "mix": {"put": 1, "get": 1}, "timeout": "300 ms"}
CRASH = {"at": "300 ms", "crash": "n1", "for": "100 ms"}


def after(command, mode="sync"):
    return {"command": ["sh", "-c", f"{command}; exec ./store 8000 {mode}"],
            "files": {"log": "", "store": {"copy": "store"}}}


def fuzz(cases, content, *flags):
    (cases.folder / "fuzzed.json").write_text(json.dumps(content))
    return cases.command("fuzz", "fuzzed.json", "--json", *flags)


def times(cases):
    late = after("test -e started || sleep 5; : > started")
    run = cases.run("times from the start of service", scenario(config=late | {"times_from": "ready"}), 0)
    cases.equal(run.operation(1), ("ok", 109), "the workload begins when the server is ready")
    released = cases.run("times from the start", scenario(config=late, duration="7 s"), 0, "the clients waited 5")
    cases.that(released.operation(1)[1] > 5000, "they keep their meaning", released.operation(1))
    syncing = scenario(config=after("for n in 1 2 3 4 5 6 7 8; do sync log log log log log log log log log log; done"),
                       workload=LOAD, disk={})
    told = fuzz(cases, syncing, "--seeds", "1..8", "--strict", "--without", "rounds", "--without", "crash-points")
    cases.equal((told.code, told.json().get("undecided")), (0, 0), "no run of a slow start is empty", told)
    cases.run("a start that fails", scenario(config={"files": {}, "times_from": "ready"}), 65, "cannot open the log")


def once(cases):
    config = {"once": [["sh", "-c", "echo formed; mkdir formed"]]}
    run = cases.run("a command that runs once", scenario(CRASH, config=config, nodes=1), 0)
    cases.equal(run.file("node-logs/n1.log").count("formed"), 1, "a restart does not repeat it")
    kept = after("test ! -e started || test -d formed || exit 1; : > started") | config
    cases.run("its changes are durable", scenario({**CRASH, "at": "0 s"}, config=kept), 0)
    cases.run("one that fails", scenario(config={"once": [["sh", "-c", "echo no quorum; exit 4"]]}), 65,
              "config.once", "no quorum")
    cases.run("one that hangs", scenario(config={"once": "sleep 100"}), 65, "has not finished 'once' after 30 s")
    cases.run("without a start-up", scenario(config=config | {"times_from": "start"}), 65, "need a phase of start-up")


def first_contents(cases):
    def greeted(*faults, mode="sync", **client):
        return scenario(*faults, mode=mode, script=[{"at": "50 ms", "client": "c1", "get": "a"}, put(500, "b")],
                        config={"files": {"log": "a hello\n"}, "client": CLIENT | client})

    cases.run("a store that is not empty", greeted(), 1, "no write of that value")
    cases.run("its contents are read", greeted(CRASH, first_contents="read"), 0, flags=("--strict", "--twice"))
    forgets = greeted(CRASH, first_contents="read")
    forgets["config"] |= {"command": ["sh", "-c", "test -e started && : > log; : > started; exec ./store 8000 sync"],
                          "files": {"log": "a hello\n", "store": {"copy": "store"}}}
    cases.run("and must stay", forgets, 1, "lost write")


def preparation(cases):
    describe = "print(os.stat('kept').st_ino, os.getxattr('kept', 'user.a'), flush=True)"
    make = "open('gone', 'w'); open('kept', 'w'); os.remove('gone'); os.setxattr('kept', 'user.a', b'b')"
    python = [sys.executable, "-S", "-c"]
    config = {"prepare": [[*python, f"import os; {make}; {describe}"]], "times_from": "ready",
              "command": [*python, f"import os, time; {describe}; time.sleep(99)"]}
    log = cases.run("prepared files", without_clients(config), 0, env={"TMPDIR": str(cases.folder)})
    lines = re.findall(r"\d+ b'b'", log.file("node-logs/n1.log"))
    cases.that(len(lines) == 2 and lines[0] == lines[1], "they keep their inodes and attributes", lines)
    cases.run("a slow preparation", scenario(config={"prepare": "sleep 100"}), 65, "config.prepare")

    marks = cases.folder / "marks"
    config = {"prepare": [["sh", "-c", f"echo >> {marks}; : > log"]], "files": {}}
    content = scenario(mode="lazy", config=config, workload=LOAD)
    told = fuzz(cases, content, "--seeds", "1..12", "--jobs", 1, "--twice", 0)
    cases.that(len(marks.read_text()) <= 2, "a campaign prepares once in each process", told)
    first = told.json()["firsts"][0]
    again = cases.command("run", first["file"], "--no-write", "--fabric", "loop")
    cases.that(again.code == 1 and first["text"] in again.out, "a finding repeats from its file alone", (first, again))


def rounds(cases):
    def in_rounds(mode, *faults, **config):
        return scenario(*faults, mode=mode, workload=LOAD, duration="5 s", config={
            "times_from": "ready", "settle": "100 ms", "breaks": [{"from": "1 s", "until": "4 s"}], **config})

    second = {**CRASH, "at": "4500 ms"}
    both = cases.run("two rounds", in_rounds("sync", CRASH, second), 0, flags=("--strict", "--twice"))
    cases.equal(both.file("trace.ndjson").count("restarted n1"), 2, "each round has its fault")
    hidden = in_rounds("lazy", {**CRASH, "at": "990 ms"})
    hidden["workload"] = LOAD | {"keys": 1, "mix": {"put": 1}}
    cases.run("a later round does not hide a loss", hidden, 1, "lost write")
    cases.run("a break after the end", in_rounds("sync", breaks=[{"from": "1 s", "until": "6 s"}]), 65, "after the run")

    cases.run("a break without time", in_rounds("sync", settle="3 s"), 65, "must be longer than 'settle'")
    cases.run("a break that is too short", in_rounds("lazy", second, settle="2999 ms"), 2, "later rounds",
              flags=("--fabric", "loop", "--strict"))
    refused = fuzz(cases, in_rounds("sync", breaks=[{"from": "50 ms", "until": "1 s"}]), "--seeds", "1..4")
    cases.that(refused.code == 65 and "config.breaks" in refused.err, "a round without room is refused", refused)

    dear = "test -e started || for n in $(seq 60); do ls > /dev/null; done; : > started"
    for mode, code in (("sync", 0), ("lazy", 1)):
        content = scenario(config=after(dear, mode), workload=LOAD | {"rate": "5 /s"}, fuzz={"faults": ["crash"]})
        told = fuzz(cases, content, "--seeds", "1..2", "--stop-at", 1, "--without", "crash-points", "--strict")
        cases.equal(told.code, code, f"a campaign with a dear start, {mode}", told)
    found = json.loads((cases.folder / told.json()["firsts"][0]["file"]).read_text())
    cases.that(len(found["config"].get("breaks", [])) >= 2, "it has rounds", found)
    shrunk = cases.command("shrink", told.json()["firsts"][0]["file"], "--json").json()
    small = json.loads((cases.folder / shrunk["file"]).read_text())
    cases.equal((small["config"].get("breaks"), shrunk["faults"]), (None, 1), "the shrunk finding has one", small)


if __name__ == "__main__":
    sys.exit(run_groups(pathlib.Path(__file__).name, times, once, first_contents, preparation, rounds))
