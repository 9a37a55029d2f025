#!/usr/bin/env python3
"""The faults that operators cause: stops, upgrades, tasks, killed processes, damaged files and failed writes.

operations_test.py PROGRAM [GROUP…]
"""

import json
import random
import re
import sys
from typing import Any

sys.dont_write_bytecode = True

from run_test import Cases, put, run_groups, scenario, without_clients  # noqa: E402

AT = {"at": "700 ms", "for": "100 ms"}
DEFAULT_KINDS = ["partition", "lose", "delay", "pause", "clock", "kill", "crash", "torn", "slow_disk", "stall_disk",
                 "full_disk", "fail_sync"]
NAMED_KINDS = ["stop", "upgrade", "kill_process", "run", "fail_write", "wipe", "flip", "truncate"]
# The store, behind a check of its log against the sum that the task "seal" has taken.
SEALED = {"command": ["sh", "-c", "[ ! -f sum ] || cksum log | cmp -s - sum || { echo bad sum; exit 1; }; rm -f sum;"
                                  "exec ./store 8000 sync"],
          "files": {"log": "", "store": {"copy": "store"}}, "tasks": {"seal": ["sh", "-c", "cksum log > sum"]}}
REQUESTS = """from dataclasses import dataclass
from lockstep import Machine, on_request

@dataclass
class Truncate:
    file: str = ""

class Node(Machine):
    @on_request
    def truncate(self, request: Truncate) -> None:
        pass
"""


def shell(script: str, *faults: dict[str, Any], **config: Any) -> Any:
    return without_clients({"command": ["sh", "-c", script], "settle": "100 ms", **config}, duration="3 s",
                           faults=list(faults))


def log_of(run: Any) -> str:
    return str(run.file("node-logs/n1.log"))


def stops(cases: Cases) -> None:
    tidy = "trap 'sleep 0.5; echo flushed; exit 0' TERM; echo started; sleep 100 & wait"
    run = cases.run("a graceful stop", shell(tidy, {**AT, "stop": "n1"}), 0, flags=("--fabric", "loop", "--twice"))
    cases.equal(re.findall("started|flushed", log_of(run))[-3:], ["started", "flushed", "started"],
                "the restart waits for the shutdown")
    cases.that("sent SIGTERM to n1" in run.file("trace.ndjson") and "SIGTERM" not in run.text, "it is traced", run.text)
    wrapped = cases.run("behind a script", shell(f'sh -c "{tidy}"; true', {**AT, "stop": "n1"}), 0)
    cases.that("flushed" in log_of(wrapped), "the end of the script does not end the server")
    stubborn = shell("trap '' TERM; exec sleep 100", {**AT, "stop": {"who": "n1", "grace": "1 s"}})
    cases.run("a server that ignores SIGTERM", stubborn, 0, "n1 was killed, because it still ran 1 s after SIGTERM")
    cases.run("a crash on the way out", shell("trap 'kill -SEGV $$' TERM; sleep 100 & wait", {**AT, "stop": "n1"}), 1,
              "server crashed")
    cases.run("a stop without an end", scenario({"at": "700 ms", "stop": "n1"}, mode="lazy"), 0)
    cases.run("a stop of a killed server", scenario({"at": "600 ms", "kill": "n1"}, {**AT, "stop": "n1"}), 0,
              "had no effect, because its server was not running")


def upgrades(cases: Cases) -> None:
    faults = [{"at": f"{at} ms", "upgrade": "n1", "for": "10 ms"} for at in (500, 1000, 1500)]
    (cases.folder / "new.sh").write_text('echo "version 2$MODE"; exec sleep 100\n')
    content = shell('echo "version 1$MODE"; exec sleep 100', *faults,
                    upgrade=[{"command": "sh new.sh", "env": {"MODE": "b"}}, {}])
    run = cases.run("an upgrade and a rollback", content, 0, "no further version")
    cases.equal(re.findall(r"version (\d\w?)$", log_of(run), re.M), ["1", "2b", "1", "1"], "the versions take turns")
    forgetful = {"upgrade": {"command": ["sh", "-c", ": > log; exec ./store 8000 sync"]}, "files": SEALED["files"]}
    cases.run("a version that drops the data", scenario({**AT, "upgrade": "n1"}, config=forgetful), 1, "lost write")
    cases.run("one that does not start", scenario({**AT, "upgrade": "n1"}, config={"upgrade": {"command": "false"}}), 1,
              "restart")


def processes(cases: Cases) -> None:
    def kill(name: str) -> dict[str, Any]:
        return {"at": "700 ms", "kill_process": {"who": "n1", "name": name}}

    pair = {"commands": [["sh", "-c", f"echo up {number}; exec sleep {number}"] for number in (100, 200)]}
    run = cases.run("one of two commands", without_clients(pair, duration="3 s", faults=[kill("200")]), 0,
                    flags=("--fabric", "loop", "--twice"))
    cases.equal(sorted(re.findall(r"up (\d+)$", log_of(run), re.M)), ["100", "200", "200"], "only that one restarts")
    run = cases.run("a worker", shell("t=77; while true; do sleep ${t}7; echo replaced; done", kill("777")), 0)
    cases.equal(len(re.findall("replaced$", log_of(run), re.M)), 1, "its parent sees the death")
    cases.run("the only process", scenario({"at": "700 ms", "kill_process": "n1"}), 0)
    strict = ("--fabric", "loop", "--strict")
    cases.run("a crash because of it", shell("t=77; sleep ${t}7; kill -ABRT $$", kill("777")), 0, flags=strict)
    cases.run("a much later crash", shell("t=77; sleep ${t}7; sleep 1.5; kill -ABRT $$", kill("777")), 2,
              "crashed long after", "signal 6", flags=strict)
    cases.run("no such process", scenario(kill("absent")), 0, "no command line there contains 'absent'")


def tasks(cases: Cases) -> None:
    config = {"tasks": {"good": "true", "bad": ["sh", "-c", "echo no quorum; exit 3"], "endless": "sleep 1000",
                        "erase": ["sh", "-c", "sleep 1; : > log"]}}

    def task(name: str) -> dict[str, Any]:
        return {"at": "750 ms", "run": {"who": "n1", "task": name}}

    strict = ("--fabric", "loop", "--strict")
    good = cases.run("tasks in a row", scenario(task("good"), task("good"), config=config), 0)
    cases.equal(good.file("trace.ndjson").count("the task 'good' on n1 succeeded"), 2, "both run")
    cases.that("the task" not in good.text, "there is no remark", good.text)
    cases.run("a task that fails", scenario(task("bad"), config=config), 2, "warning: the task 'bad' on n1 exited with "
              "code 3", "no quorum", flags=strict)
    quiet = shell("echo serving; exec sleep 100", task("bad"), tasks={"bad": "false"})
    silent = cases.run("one that prints nothing", quiet, 0, "exited with code 1")
    cases.that("serving" not in silent.text, "an older line of the log is not quoted", silent.text)
    cases.run("one that never ends", scenario(task("endless"), config=config), 0, "did not finish before the end")
    cases.run("a start waits for a task that runs alone", scenario({**AT, "kill": "n1"}, task("erase"), config=config),
              1, "lost write")


def damage(cases: Cases) -> None:
    seal = {"at": "600 ms", "run": {"who": "n1", "task": "seal"}}
    for kind, text in (("flip", "flipped bit"), ("truncate", "truncated log from")):
        fault = {**AT, kind: {"who": "n1", "file": "l*"}}
        run = cases.run(f"a server that refuses a {kind}", scenario(seal, fault, config=SEALED), 0,
                        "got its undamaged files back", "bad sum", flags=("--fabric", "loop", "--twice"))
        cases.that(text in run.file("trace.ndjson"), f"the trace says {text}")
    long_value = [{"at": "100 ms", "client": "c1", "put": {"a": "n" * 60}}]
    cases.run("one that serves the flipped bit", scenario({**AT, "flip": "n1"}, script=long_value), 1,
              "unwritten value")
    cases.run("a flip without a file", scenario({**AT, "flip": "n1"}, script=[put(900)]), 0, "had written no file")
    wipe = {**AT, "wipe": "n1"}
    cases.run("a wipe of the only node", scenario(wipe), 2, "faults have destroyed data on n1", "lost write")
    cases.run("a scenario that expects the loss", scenario(wipe, expect={"violates": "lost write"}), 0)
    crash, get = {"at": "300 ms", "crash": "n1", "for": "10 ms"}, {"at": "500 ms", "client": "c1", "get": "a"}
    cases.run("a stale read before the wipe", scenario(crash, wipe, mode="lazy", script=[put(100), get]), 1,
              "linearizability: ")
    cases.run("and one after it", scenario(wipe, script=[put(100), {**get, "at": "1 s"}]), 2, "may explain this")
    paused = {"at": "400 ms", "pause": "n1", "for": "200 ms"}
    cases.run("and one that the wipe overtakes", scenario(paused, {**wipe, "at": "550 ms"}, script=[put(100), get]), 2,
              "may explain this")
    alone = {"client": scenario()["config"]["client"] | {"nodes": ["n1"]}}
    cases.run("a wipe of a minority", scenario(wipe, nodes=3, config=alone), 1, "lost write")
    is_first_start = "[ $(date +%s) -le $(($(stat -c %Y store) + 1)) ]"
    picky = SEALED | {"command": ["sh", "-c", f"[ -s log ] || {is_first_start} || exit 1; exec ./store 8000 sync"]}
    cases.run("a server that refuses an empty disk", scenario({**wipe, "at": "3 s"}, config=picky, duration="4 s"), 0,
              "warning: n1 got its old disk back")
    stuck = SEALED | {"command": ["sh", "-c", "[ ! -f sum ] || sleep 1000; exec ./store 8000 sync"],
                      "start_timeout": "2 s"}
    cases.run("one that hangs", scenario(seal, {**AT, "flip": "n1"}, config=stuck), 2, "may refuse damaged files")


def failed_writes(cases: Cases) -> None:
    run = cases.run("a failed write", scenario({"at": "300 ms", "fail_write": "n1"}), 0, "Input/output")
    cases.that("log: input/output error" in run.file("trace.ndjson"), "the trace names the file")
    for what, fault in (("another file", {"fail_write": {"who": "n1", "file": "*.db"}}),
                        ("a short time", {"fail_write": "n1", "for": "100 ms"})):
        run = cases.run(f"a failed write for {what}", scenario({"at": "300 ms", **fault}), 0, "it met no write")
        cases.equal(run.operation(2)[0], "ok", "the write succeeds")


def refusals(cases: Cases) -> None:
    (cases.folder / "node.py").write_text(REQUESTS)
    own = {"format": 1, "title": "t", "protocol": "node.py", "nodes": 1, "duration": "1 s",
           "faults": [{"at": "1 ms", "truncate": {"who": "n1", "file": "server:"}}]}
    run = cases.run("a protocol with a request of such a name", own, 0)
    cases.that('"event":"requested"' in run.file("trace.ndjson") and "no effect" not in run.text, "it gets it",
               run.text)
    load = {"clients": 1, "rate": "5 /s"}
    scripted = load | {"clients": 2, "script": [{"at": "1 s", "client": "c2", "get": "x"}]}
    for content, text in ((own | {"protocol": "raft"}, "applies only to unmodified servers"),
                          (own | {"protocol": "raft", "faults": [], "fuzz": {"keys": "1..2"}}, "unknown key"),
                          (scenario({**AT, "upgrade": "n1"}), "add 'upgrade' to 'config'"),
                          (scenario({"at": "1 s", "run": {"who": "n1", "task": "x"}}), "'x' is not in config.tasks"),
                          (scenario({**AT, "kill_process": "n1"}), "has no duration"),
                          (scenario(fuzz={"rate": "9..3 /s"}), "expected a range"),
                          (scenario(fuzz={"keys": "1..3"}), "generates no load"),
                          (scenario(fuzz={"keys": "1..3"}, workload=load | {"conflict_rate": "50%"}),
                           "invalid with the value 1"),
                          (scenario(fuzz={"clients": "1..2"}, workload=scripted), "invalid with the value 1"),
                          (scenario(fuzz={"faults": ["run"]}, workload=load), "add 'tasks' to 'config'"),
                          (scenario(fuzz={"faults": ["wipe"]}, workload=load), "may lose data by design")):
        (cases.folder / "case.json").write_text(json.dumps(content))
        answer = cases.command("fuzz", "case.json", "--seeds", 1, "--no-write")
        cases.that(answer.code == 65 and text in answer.err, f"a campaign says {text}", answer)


def campaign(cases: Cases, fuzz: dict[str, Any], *flags: Any, mode: str = "sync", nodes: int = 3) -> Any:
    """The nodes do not replicate, so each one needs a client of its own to have files. No verdict matters."""
    config = {"client": scenario()["config"]["client"] | {"routing": "fixed", "final_reads": "any"}, "settle": "50 ms",
              "upgrade": {}, "tasks": {"nothing": "true"}}
    content = scenario(mode=mode, config=config, nodes=nodes, duration="3 s", fuzz=fuzz,
                       workload={"clients": nodes, "rate": f"{15 * nodes} /s", "keys": 2, "mix": {"put": 1},
                                 "timeout": "200 ms"})
    (cases.folder / "campaign.json").write_text(json.dumps(content))
    return cases.command("fuzz", "campaign.json", "--twice", 0, "--jobs", 1, "--json", *flags).json()


def first_ten_runs(cases: Cases, kinds: list[str], listed: list[str]) -> None:
    told = campaign(cases, {"faults": listed}, "--seeds", "1..10", "--no-write", "--shrink-seconds", 0)
    struck = {one["kind"] for one in told["coverage"]["struck"]} - {"heal", "restart", "resume"}
    cases.equal((told["runs"], told["faults_without_effect"], struck),
                (10, [], {"crash" if kind == "torn" else kind for kind in kinds}), f"ten runs have all of {kinds}")


def campaigns(cases: Cases) -> None:
    first_ten_runs(cases, DEFAULT_KINDS + NAMED_KINDS, ["default", *NAMED_KINDS])
    # The store loses its writes in each power failure, so the findings show the workloads.
    ranges = {"faults": ["crash"], "keys": "3..40", "clients": "2..4", "rate": "16..30 /s"}
    told = campaign(cases, ranges, "--seeds", "11..18", "--shrink-seconds", 0, "--out", "varied", mode="lazy", nodes=1)
    loads = {int(re.findall(r"\d+", path.stem)[0]): json.loads(path.read_text())["workload"]
             for path in cases.folder.glob("varied/**/seed-*[0-9].json")}
    values = {seed: (load["keys"], load["clients"], int(load["rate"].split()[0])) for seed, load in loads.items()}
    varied = {value for seed, value in values.items() if seed % 2 == 1}
    cases.that(len(varied) > 1 and all(3 <= k <= 40 and 2 <= c <= 4 and 16 <= r <= 30 for k, c, r in varied),
               "the seeds take their workloads from the ranges", (values, told["firsts"]))
    cases.equal({value for seed, value in values.items() if seed % 2 == 0}, {(2, 1, 15)}, "crash points keep it")


def subsets(cases: Cases) -> None:
    chooser, kinds = random.Random(1), DEFAULT_KINDS + NAMED_KINDS
    for subset in [DEFAULT_KINDS] + [chooser.sample(kinds, size) for size in [*range(1, len(kinds))] * 2]:
        first_ten_runs(cases, subset, subset)


def shrinking(cases: Cases) -> None:
    config = {"upgrade": {"command": ["sh", "-c", ": > log; exec ./store 8000 sync"]}, "files": SEALED["files"],
              "tasks": {"nothing": "true"}, "settle": "50 ms"}
    faults = [{"at": "200 ms", "stop": {"who": "n1", "grace": "1 s"}, "for": "10 ms"},
              {"at": "300 ms", "run": {"who": "n1", "task": "nothing"}},
              {**AT, "upgrade": {"who": "all", "grace": "2 s"}}, {"at": "1 s", "kill_process": "n1"}]
    (cases.folder / "large.json").write_text(json.dumps(scenario(*faults, config=config)))
    shrunk = cases.command("shrink", "large.json", "--jobs", 1, "--json").json()
    left = json.loads((cases.folder / shrunk["file"]).read_text())["faults"]
    cases.equal(["upgrade" in fault for fault in left], [True], "the shrinker leaves only the upgrade", left)
    again = cases.command("shrink", shrunk["file"], "--jobs", 1)
    size = again.out.partition("after:")[2].partition("\n")[0]
    cases.that("1 fault" in size and "request" not in size, "which counts as a fault", again)


if __name__ == "__main__":
    sys.exit(run_groups("operations_test.py", stops, upgrades, processes, tasks, damage, failed_writes, refusals,
                        campaigns, *([subsets, shrinking] if sys.argv[2:] else [])))
