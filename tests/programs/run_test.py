#!/usr/bin/env python3
"""Whole runs of a small server: each fault, each kind of exit, the scenario's keys, and the commands around a run.

run_test.py PROGRAM
"""

import json
import pathlib
import re
import shutil
import subprocess
import sys
import tempfile

sys.dont_write_bytecode = True
HERE = pathlib.Path(__file__).resolve().parent
sys.path.insert(0, str(HERE.parent / "cli"))
sys.path.append(str(HERE.parent / "virtual_time"))

from host import forbid  # noqa: E402
from support import Checks, program_from_arguments  # noqa: E402

CLIENT = {"http": {"put": {"path": "/{key}/{value}"}, "get": {"path": "/{key}", "absent": 404}}}
MORTAL = """from dataclasses import dataclass
from lockstep import Machine, on_request

@dataclass
class Kill:
    pass

class Mortal(Machine):
    @on_request
    def kill(self, request: Kill) -> None:
        pass
"""


def put(at, key="a"):
    return {"at": f"{at} ms", "client": "c1", "put": {key: f"v{at}"}}


def scenario(*faults, mode="sync", script=(put(100), put(500, "b")), config=None, **top):
    return {"format": 1, "title": "t", "protocol": "programs", "nodes": 1, "duration": "2 s",
            "disk": {"latency": "5 ms"}, "faults": list(faults),
            "config": {"command": f"store {{port}} {mode}", "ports": 8000, "files": {"log": ""}, "client": CLIENT,
                       "recovery_timeout": "3 s", **(config or {})},
            "workload": {"clients": 1, "timeout": "1.4 s", "script": list(script)}, **top}


def without_clients(config, **top):
    return {"format": 1, "title": "t", "protocol": "programs", "nodes": 1, "config": config, **top}


class Run:
    def __init__(self, answer):
        self.code, self.summary = answer.code, answer.json()
        self.text = "\n".join(self.summary.get("reasons", [])) + answer.err

    def file(self, name):
        return (pathlib.Path(self.summary["path"]) / name).read_text()

    def operation(self, number):
        """Its outcome, and when it ended in milliseconds."""
        record = [one for one in map(json.loads, self.file("history.ndjson").splitlines()) if one["id"] == number][-1]
        return record["event"], (record["t"] or 0) // 1_000_000


class Cases(Checks):
    def __init__(self, program, folder):
        super().__init__()
        self.program, self.folder = program, folder

    def command(self, *words, **more):
        return self.program.run(*words, cwd=self.folder, **more)

    def run(self, what, content, code, *texts, name="case.json", flags=("--fabric", "loop"), **more):
        (self.folder / name).write_text(json.dumps(content))
        run = Run(self.command("run", name, "--json", "--out", self.folder / "results", *flags, **more))
        self.equal((run.code, [text for text in texts if text not in run.text]), (code, []), what, run.text)
        return run


def process_faults(cases):
    at = {"at": "300 ms", "for": "400 ms"}
    killed = cases.run("a kill keeps unsynced writes", scenario({**at, "kill": "n1"}, mode="lazy"), 0)
    cases.equal(killed.operation(2), ("fail", 502), "a killed server's machine refuses connections")
    crashed = cases.run("a power failure loses them", scenario({**at, "crash": "leader"}, mode="lazy"), 1, "lost write")
    cases.that(re.search(r"n1 lost .*log: 1 write", crashed.file("trace.ndjson")), "the trace has the lost write")
    synced = cases.run("a power failure keeps synced writes", scenario({**at, "crash": "n1"}), 0)
    cases.that(synced.operation(2)[1] >= 700, "a machine without power is silent", synced.operation(2))
    cases.run("a wipe loses them, and restores the files", scenario({**at, "wipe": "n1"}), 2, "lost write")
    cases.equal(cases.run("a pause", scenario({**at, "pause": "n1"}), 0).operation(2), ("ok", 708), "it delays a put")
    for action in ("kill", "crash", "pause", "isolate", "stall_disk"):
        cases.run(f"the final phase ends {action}", scenario({"at": "300 ms", action: "n1"}), 0)
    last = cases.run("a fault that ends with the run", scenario({"at": "1 s", "crash": "n1", "for": "1 s"}), 0)
    cases.equal(last.file("trace.ndjson").count("restarted n1"), 1, "it restarts the node once")
    jumped = cases.run("a clock jump", scenario({"at": "300 ms", "clock": {"who": "n1", "jump": "-1 h"}}), 0)
    before, after = re.findall(r"PUT . wall (\d+) monotonic (\d+)", jumped.file("node-logs/n1.log"))[:2]
    cases.equal([round(int(b) - int(a), -1) for a, b in zip(before, after)], [-3600, 0], "it moves only the wall clock")


def network_faults(cases):
    cut = cases.run("a cut", scenario({"at": "400 ms", "isolate": "c1", "for": "300 ms"}), 0)
    cases.that(cut.operation(2)[1] >= 700, "a cut holds a request back", cut.operation(2))
    rough = scenario({"at": "0 s", "corrupt": "1/10"}, {"at": "0 s", "throttle": {"who": "n1", "bandwidth": "1 Mbps"}},
                     network={"loss": "1/20", "duplicate": "1/5", "reorder": "1/5"},
                     workload={"clients": 2, "rate": "20 /s", "timeout": "3 s"},
                     expect={"sometimes": ["message_lost", "message_duplicated", "message_corrupted", "throttled"]})
    cases.run("TCP hides a rough network", rough, 0)
    chain = scenario({"at": "400 ms", "isolate": "n2", "for": "300 ms"}, nodes=2, config={"ports": "700{number}"},
                     servers={"n1": {"config": {"command": "store {port} sync {n2.port}"}}})
    forwarded = cases.run("localhost leads to another node", chain, 0)
    cases.that("PUT a" in forwarded.file("node-logs/n2.log") and forwarded.operation(2)[1] >= 700, "over its link")
    cases.that('"ack"' not in forwarded.file("trace.ndjson"), "the trace has no acknowledgements")


def disk_faults(cases):
    at = {"at": "300 ms", "for": "400 ms"}
    slow = cases.run("a slow disk", scenario({**at, "slow_disk": {"who": "n1", "latency": "100 ms"}}), 0)
    cases.equal([slow.operation(1), slow.operation(2)], [("ok", 109), ("ok", 604)], "a sync takes the disk's time")
    stalled = cases.run("a stalled disk", scenario({**at, "stall_disk": "n1"}), 0)
    cases.that(700 < stalled.operation(2)[1] < 710, "a sync waits for the end of a stall", stalled.operation(2))
    cases.run("an exit for a full disk", scenario({**at, "full_disk": "n1"}), 0, "started again", "No space left")
    cases.run("an exit for a failed sync", scenario({**at, "fail_sync": "n1"}), 0, "started again", "Input/output")


def triggers(cases):
    for event, outcome in (("syncs", "unknown"), ("receives request", "unknown"), ("logs PUT b", "unknown"),
                           ("synced", "ok"), ("replies", "ok")):
        run = cases.run(event, scenario({"when": f"any {event}", "from": "300 ms", "crash": "it", "for": "1 ms"}), 0)
        cases.equal((run.operation(1)[0], run.operation(2)[0], "crashed" in run.summary["witnesses"]),
                    ("ok", outcome, True), f"a power failure when a node {event}")


def exits(cases):
    cases.run("a signal", scenario(script=[put(500, "segv")]), 1, "server crashed: n1 was killed by signal 11")
    cases.run("an exit", scenario(script=[put(500, "quit")]), 1, "server exited: n1 exited with code 3")
    cases.run("a server that cannot start again", scenario({"at": "1 s", "kill": "n1"}, script=[put(500, "poison")]),
              1, "restart: n1 ended 3 times", "cannot read the log")
    cases.run("an exit at the start", scenario(config={"files": {}}), 65, "config.command: the program on n1 exited",
              "cannot open the log: No such file")
    late = scenario(config={"commands": ["store 1 sync", ["sh", "-c", "sleep 1.5; exec ./store 8000 sync"]]})
    del late["config"]["command"]
    waited = cases.run("a slow start", late, 0, "the clients waited 1.5")
    cases.equal(waited.operation(1)[0], "ok", "clients wait for the server")
    cases.run("a wrong port", scenario(config={"command": "store 8001 sync"}), 65,
              "does not listen on port 8000 (only on 8001)")
    cases.run("no log line", scenario(config={"ready": "open"}), 65, "has not logged 'open' after 30 s")
    cases.run("a missing program", scenario(config={"command": "no-such-store"}), 65, "no program 'no-such-store'")
    cases.run("a missing package", scenario(config={"packages": ["absent"]}), 65, "absent is not unpacked",
              env={"LOCKSTEP_PACKAGES": str(cases.folder)})
    cases.run("a host without ptrace", scenario(), 65, "cannot supervise programs", preexec_fn=lambda: forbid("ptrace"))
    cases.run("a host with random addresses", scenario(), 2, "seccomp=unconfined",
              flags=("--fabric", "loop", "--strict"), preexec_fn=lambda: forbid("personality"))


def exercised_rules(cases):
    def checked(what, content):
        checks = cases.run(what, content, 0, flags=("--fabric", "loop", "--strict")).summary["checks"]
        return {one["name"] for one in checks if one["judged"]} - {"lost write", "unwritten value", "linearizability",
                                                                   "recovery", "server stuck"}

    at, usual = {"at": "300 ms", "for": "100 ms"}, {"server crashed", "server exited"}
    for what, content, rules in (
            ("a kill", scenario({**at, "kill": "n1"}), usual | {"restart"}),
            ("a fault that restarts nothing", scenario({**at, "isolate": "n1"}), usual),
            ("servers that may always exit", scenario(config={"on_exit": "restart"}), set()),
            ("a run that is never free of faults", scenario(network={"loss": "1/1000"}), {"server crashed"})):
        cases.equal(checked(what, content), rules, f"the rules that {what} exercises")


def excused_exits(cases):
    script = "if rm running; then echo 'the log is damaged' >&2; kill -ABRT $$; fi; : > running; exec ./store 8000 sync"
    config = {"command": ["sh", "-c", script], "files": {"log": "", "store": {"copy": "store"}}}
    run = cases.run("a restart fails once", scenario({"at": "1 s", "kill": "n1"}, config=config), 0,
                    "warning: n1 was started again after it was killed by signal 6", "the log is damaged")
    cases.that("crashed_start" in [one["kind"] for one in run.summary["remarks"]], "it is a remark", run.summary)


def keys(cases):
    (cases.folder / "model.txt").write_text("{all(;):{name}={address}:{port.peer}} {{name}} {other}\n")
    (cases.folder / "show.sh").write_text('cat made inline model "$1"; shift; printf "[%s]" "$GREETING" "$@"; echo\n')
    config = {"command": "sh show.sh {scenario}/model.txt {others( ):-p {name}} '{nodes} $HOME' {folder}",
              "prepare": [["sh", "-c", "echo made {number} > made"]], "on_exit": "stay_down",
              "ports": {"client": 1, "peer": "200{number}"}, "env": {"GREETING": "hello {n1.address}"},
              "files": {"inline": ["{port} {\"a\": 1}"], "model": {"template": "model.txt"}}}
    log = cases.run("placeholders", without_clients(config, nodes=2), 0).file("node-logs/n2.log")
    for line in ("made 2", '1 {"a": 1}', "n1=10.0.0.1:2001;n2=10.0.0.2:2002 {name} {other}", "{all(;):{name}",
                 "[hello 10.0.0.1][-p][n1][2 $HOME][/node]"):
        cases.that(line in log, f"the log has {line}", log)
    (cases.folder / "package").mkdir()
    for name, text in (("main.py", "import sys, package"), ("package/__init__.py", "from other import x"),
                       ("other.py", "x = print('imported')")):
        (cases.folder / name).write_text(text)
    script = without_clients({"command": [sys.executable, "-S", "main.py"], "on_exit": "stay_down"})
    cases.that("imported" in cases.run("a script brings its modules", script, 0).file("node-logs/n1.log"), "it ran")
    for change, text in (({"config": {"command": "store {adress}"}}, "did you mean {address}"),
                         ({"config": {"command": "store {port.peer}"}}, "a port that n1 does not have"),
                         ({"config": {"command": "store > out"}}, "needs a shell"),
                         ({"config": {"files": {"../x": ""}}}, "outside the node's folder"),
                         ({"config": {"files": {"x": {"copy": "absent"}}}}, "no file 'absent' beside the scenario"),
                         ({"faults": [{"at": "1 s", "twins": "n1"}]}, "does not apply to servers"),
                         ({"edits": [{"step": 1, "drop": 1}]}, "does not apply to servers")):
        (cases.folder / "case.json").write_text(json.dumps(scenario(**change)))
        answer = cases.command("validate", "case.json")
        cases.that(answer.code == 65 and text in answer.err + answer.out, f"validate says {text}", answer)


def own_verb(cases):
    (cases.folder / "mortal.py").write_text(MORTAL)
    content = {"format": 1, "title": "t", "protocol": "mortal.py", "nodes": 1, "duration": "1 s",
               "faults": [{"at": "1 ms", "kill": "n1"}]}
    trace = cases.run("a protocol with a verb kill of its own", content, 0).file("trace.ndjson")
    cases.that('"event":"requested"' in trace and '"kind":"kill"' not in trace, "it gets its request", trace)


def commands(cases):
    content = scenario({"at": "300 ms", "crash": {"who": "n1", "torn": True}, "for": "100 ms"})
    first = cases.run("a run", content, 0, name="kept.json", flags=("--fabric", "loop", "--twice"))
    cases.that(cases.run("other bytes", scenario(content["faults"][0], script=[put(100), put(500, "c")]),
                         0).summary["digest"] != first.summary["digest"], "they give another digest")
    (cases.folder / "far/away").mkdir(parents=True)
    heir = cases.run("a scenario in another folder", {"extends": "../../kept.json"}, 0, name="far/away/heir.json")
    cases.equal(heir.summary["digest"], first.summary["digest"], "it has the same digest")
    if cases.program.has_simgrid:
        cases.equal(cases.run("SimGrid", content, 0, flags=()).summary["digest"], first.summary["digest"], "its digest")
    cases.command("run", "kept.json", "--junit", "junit.xml", "--no-write")
    cases.that('failures="0"' in (cases.folder / "junit.xml").read_text(), "JUnit")
    (cases.folder / "sweep.json").write_text(json.dumps(content | {"sweep": {"disk.latency": ["1 ms", "9 ms"]}}))
    answer = cases.command("sweep", "sweep.json", "--fabric", "loop", "--jobs", "1")
    cases.equal(answer.code, 0, "a sweep", answer)
    for words in (("explore", "kept.json"), ("debug", "kept.json"), ("run", "kept.json", "--on", "processes")):
        answer = cases.command(*words)
        cases.that(answer.code == 65 and "servers" in answer.err, f"{words} is refused", answer)

    (cases.folder / "store").unlink()
    moved = shutil.move(heir.summary["path"], cases.folder / "far/moved")
    answer = cases.command("replay", moved)
    cases.that(answer.code == 0 and first.summary["digest"] in answer.out, "a result has its files", answer)
    cases.command("bundle", moved, "-o", "all.tar.zst")
    answer = cases.command("replay", "all.tar.zst")
    cases.that("could execute a program" in answer.out + answer.err, "a bundle's programs are not run", answer)


def run_groups(script, *groups):
    program = program_from_arguments(f"{script} PROGRAM [GROUP…]")
    with tempfile.TemporaryDirectory() as folder:
        cases = Cases(program, pathlib.Path(folder))
        subprocess.run(["cc", "-o", cases.folder / "store", HERE / "run_store.c"], check=True)
        for group in groups:
            if group.__name__ in (sys.argv[2:] or [group.__name__]):
                group(cases)
    return cases.finish()


if __name__ == "__main__":
    sys.exit(run_groups("run_test.py", process_faults, network_faults, disk_faults, triggers, exits, exercised_rules,
                        excused_exits, keys, own_verb, commands))
