#!/usr/bin/env python3
"""What ordinary projects expect of a machine, and what a run of them leaves behind.

projects_test.py PROGRAM [GROUP…]
"""

import json
import os
import pathlib
import shutil
import signal
import subprocess
import sys

sys.dont_write_bytecode = True

from disk_test import eventually  # noqa: E402
from run_test import HERE, run_groups, scenario, without_clients  # noqa: E402

PROBE = f"{sys.executable} -S {HERE}/projects_probe.py"
STRICT = ("--fabric", "loop", "--strict", "--twice")
DRAW = r"""
#include <unistd.h>
#include <cstdio>
#include <random>
int main() {
  for (int turn = 0; turn < 300; ++turn) usleep(1000);
  std::printf("%u\n", std::random_device()());
}
"""


def ending(command, nodes=1, **config):
    return without_clients({"command": command, "on_exit": "stay_down", **config}, nodes=nodes, duration="3 s")


def exits_well(cases, what, content):
    run = cases.run(what, content, 0, flags=STRICT)
    cases.that("exited with code 0" in run.file("trace.ndjson"), f"{what} exits with 0", run.file("trace.ndjson"))
    return run


def calls(cases):
    for name in ("watch_folder", "processor_timer", "named_pipe", "uneven_clock", "socket_table", "replaced_socket"):
        exits_well(cases, name, ending(f"{PROBE} {name}"))
    subprocess.run(["cc", "-O2", "-pthread", "-o", cases.folder / "polling", HERE / "projects_polling.c"], check=True)
    log = exits_well(cases, "a thread that polls", ending("./polling")).file("node-logs/n1.log")
    cases.equal(log.count("turn"), 3, "it sees every change", log)


def random_device(cases):
    """Only a processor that can trap cpuid hides rdrand. Elsewhere, the users of rdrand cause a warning."""
    exits_well(cases, "OpenSSL", ending(f"{sys.executable} -c 'import asyncio, ssl; ssl.RAND_bytes(8)'"))
    hides_rdrand = "cpuid_fault" in pathlib.Path("/proc/cpuinfo").read_text()
    (cases.folder / "draw.cpp").write_text(DRAW)
    for what, flags in (("std::random_device", ()), ("the same, static and stripped", ("-static", "-s"))):
        subprocess.run(["c++", *flags, "-o", "draw", "draw.cpp"], cwd=cases.folder, check=True)
        if hides_rdrand:
            exits_well(cases, what, ending("./draw"))
        else:
            cases.run(what, ending("./draw"), 0, "links std::random_device")


def host_names(cases):
    content = ending(f"{PROBE} look_up other", nodes=2)
    (cases.folder / "case.json").write_text(json.dumps(content))
    for words in (("run",), ("fuzz", "--seeds", "1..2")):
        answer = cases.command(*words, "case.json", "--no-write")
        cases.that("n1 n2 did not find the host 'other'" in answer.out, f"{words} names it", answer)
    content = ending(f"{PROBE} look_up Node2", nodes=2, host_names="node{number}")
    log = exits_well(cases, "host names", content).file("node-logs/n1.log")
    cases.that("found 10.0.0.2" in log, "the name leads to its node", log)
    content["config"]["host_names"] = "node"
    cases.run("one name for two nodes", content, 65, "names two machines")


def write_files(folder, files):
    for name, text in files.items():
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_text(text)


def modules(cases):
    write_files(cases.folder, {"app/main.py": "from parts.inner import x\nif x: import os; import beside",
                               "app/beside.py": "", "app/parts/inner.py": "x = 1"})
    exits_well(cases, "a Python project", ending([sys.executable, "-S", "app/main.py"]))
    cases.run("a module that was not copied", ending([sys.executable, "-S", "-c", "import app"]), 65, "config.files")
    if not shutil.which("node"):
        return print("skipped the projects for Node.js, which is not installed")
    write_files(cases.folder, {
        "src/server.js": "require('./lib'); require('#settings'); require('outer'); import('./late.mjs')",
        "package.json": '{"imports": {"#settings": "./settings.json"}}', "node_modules/undeclared/index.js": "",
        "src/lib/index.js": "", "settings.json": "{}", "src/late.mjs": "import '@scope/last/part.js'",
        "node_modules/outer/package.json": '{"dependencies": {"inner": "1"}}', "node_modules/inner/index.js": "",
        "node_modules/outer/index.js": "require('in' + 'ner'); require('undeclared')",
        "node_modules/@scope/last/part.js": "console.log('all')"})
    log = exits_well(cases, "a Node.js project", ending("node src/server.js")).file("node-logs/n1.log")
    cases.that("all" in log, "it finds all its modules", log)


def crashes(cases):
    cases.run("a crash behind a script", ending(["sh", "-c", f"{PROBE} dies; echo ended"]), 1,
              "server crashed", "signal 11")
    cases.run("a crash of a worker", ending(f"{PROBE} loses_worker"), 1, "server crashed", "signal 11")
    exits_well(cases, "a worker that its parent kills", ending(f"{PROBE} ends_worker"))
    for need in ("nameless_file", "disk_statistics", f"shared_socket {cases.folder}/socket"):
        cases.run(f"a limit of Lockstep: {need}", without_clients({"command": f"{PROBE} needs_{need}"}), 2,
                  "a limit of Lockstep")
    cases.run("a limit that did no harm", without_clients({"command": f"{PROBE} survives_gap"}), 1, "server crashed")


def remains(cases):
    out, scratch, size = cases.folder / "kept", cases.folder / "scratch", str(1_000_000 + os.getpid())
    (cases.folder / "case.json").write_text(json.dumps(scenario(config={"files": {}})))
    refused = cases.command("run", "case.json", "--out", out)
    logs = [log.read_text() for log in out.glob("**/n1.log")]
    cases.that(refused.code == 65 and "cannot open the log" in "".join(logs), "a refused run keeps its logs", refused)

    def segments():
        return pathlib.Path("/proc/sysvipc/shm").read_text().split().count(size)

    shutil.rmtree(out)
    scratch.mkdir()
    endless = ending(f"{PROBE} shares_memory {size}", nodes=2) | {"duration": "100000 s"}
    (cases.folder / "case.json").write_text(json.dumps(endless))
    for word, stop in (("run", signal.SIGINT), ("fuzz", signal.SIGINT), ("run", signal.SIGKILL)):
        run = cases.program.start(word, "case.json", "--out", out, cwd=cases.folder, env={"TMPDIR": str(scratch)})
        appeared = eventually(lambda: segments() >= 2)
        run.send_signal(stop)
        run.communicate()
        cases.that(appeared and eventually(lambda: segments() == 0 and not os.listdir(scratch)),
                   f"{word} leaves no shared memory and no disks after {stop.name}")
        cases.equal([path for path in out.glob("**/*") if path.is_file()], [], "and no results, as nothing was logged")


if __name__ == "__main__":
    sys.exit(run_groups(pathlib.Path(__file__).name, calls, random_device, host_names, modules, crashes, remains))
