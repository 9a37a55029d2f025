#!/usr/bin/env python3
"""What a user can find out about a server's failure: its stack, its files, its cores, and what a start waits for.

examine_test.py PROGRAM [GROUP…]
The groups `debugger` and `go_panics` need gdb and Go.
"""

import json
import pathlib
import re
import signal
import subprocess
import sys

sys.dont_write_bytecode = True

from run_test import HERE, put, run_groups, scenario, without_clients  # noqa: E402

SOURCE = HERE / "examine_probe.c"
FAILING_PYTHON = """import json, time
def parse(text):
    return json.loads(text)
time.sleep(0.2)
try:
    {}["key"]
except KeyError:
    parse("{")
"""
FAILING_CPP = """#include <unistd.h>
#include <vector>
namespace kv { [[gnu::noinline]] int get(const std::vector<int>& log, int index) { return log.at(index); } }
int main() { sleep(1); return kv::get({}, getpid()) + 1; }
"""
FAILING_GO = """package main
import "time"
type entry struct{ index int }
//go:noinline
func apply(e *entry) int { return e.index }
func main() {
\tgo func() { time.Sleep(time.Second); println(apply(nil)) }()
\ttime.Sleep(time.Hour)
}
"""


def compiled(cases, name="probe", *flags):
    if not (cases.folder / name).exists():
        subprocess.run(["cc", "-g", "-pthread", *flags, "-o", cases.folder / name, SOURCE], check=True)
    return name


def probe(cases, mode, name="probe", config=None, **top):
    return without_clients({"command": f"{compiled(cases, name)} {mode}", **(config or {})}, duration="2 s", **top)


def line_of(text):
    return next(number for number, line in enumerate(SOURCE.read_text().splitlines(), 1) if text in line)


def frames(run):
    return re.findall(r"^  #\d+ +(\S+)", run.summary.get("chain", ""), re.MULTILINE)


def fingerprint(cases, content):
    (cases.folder / "shrunk.json").write_text(json.dumps(content))
    return cases.command("shrink", "shrunk.json", "--json", "--jobs", 1, "--seconds", 1).json().get("fingerprint")


def handlers(cases):
    cases.equal(subprocess.run([cases.folder / compiled(cases), "handlers"], check=False).returncode, 0,
                "on Linux, the handlers and masks of the probe stay as they are")
    cases.run("they also do in the simulator", probe(cases, "handlers", config={"on_exit": "stay_down"}), 0)
    cases.run("an exit after a handled fault is no crash", probe(cases, "handles_and_exits"), 1, "server exited")


def stacks(cases):
    plain = cases.run("a crash", probe(cases, "plain"), 1, "server crashed: n1 was killed by signal 11",
                      "in store_entry")
    cases.equal(frames(plain)[:3], ["store_entry", "apply_entry", "main"], "its stack has the inlined function too")
    place = f"apply_entry at examine_probe.c:{line_of('void apply_entry')} "
    cases.that(place in plain.file("node-logs/n1-stacks.txt"), "the result folder has the stack, with lines")
    for mode, text, caller in (("thread", "killed by signal 11", "apply_in_thread"),
                               ("raises", "killed by signal 11", "apply_in_thread"),
                               ("aborts", "killed by signal 6 (Aborted) after signal 11", "main"),
                               ("exits", "exited with code 1 after signal 11", "main"),
                               ("hides", "exited with code 0 after signal 11", "main"),
                               ("child", "lost its process probe", "main")):
        run = cases.run(f"a crash that {mode}", probe(cases, mode), 1, "server crashed", text)
        cases.equal(frames(run)[:3], ["store_entry", "apply_entry", caller], "its stack starts at the fault")
    cases.run("an exit with 0 in a handler is no regular end", probe(cases, "hides", config={"on_exit": "stay_down"}),
              1, "server crashed")
    killed = probe(cases, "exits", faults=[{"at": "50 ms", "kill": "n1", "for": "10 ms"}])
    cases.run("a fault does not excuse an exit in a handler", killed, 1, "server crashed")
    cases.equal(frames(cases.run("a null pointer is called", probe(cases, "null_call"), 1))[:2], ["??", "main"],
                "its caller is found")
    cases.run("a failed assertion", probe(cases, "first_assertion"), 1, "in check_entry")
    cases.run("a crash in the first start", probe(cases, "early"), 65, "#1  apply_entry")

    subprocess.run(["strip", "-o", cases.folder / "stripped", cases.folder / "probe"], check=True)
    stripped = cases.run("a stripped program", probe(cases, "plain", "stripped"), 1, " in stripped+0x")
    offsets = re.findall(r"\?\? \(stripped\+(0x\w+)\)", stripped.summary["chain"])
    named = subprocess.run(["addr2line", "-f", "-e", cases.folder / "probe", *offsets[1:2]], check=True,
                           capture_output=True, text=True, stdin=subprocess.DEVNULL)
    cases.that(named.stdout.startswith("main\n"), "addr2line knows its offsets", named.stdout)

    (cases.folder / "failing.py").write_text(FAILING_PYTHON)
    python = cases.run("an exception", without_clients({"command": f"{sys.executable} -S failing.py"}), 1, "in parse")
    cases.equal(frames(python)[-2:], ["parse", "<module>"], "its stack is that of the last traceback")

    (cases.folder / "broken").mkdir()
    (cases.folder / "broken/libdw.so.1").write_text("")
    cases.run("without libdw", probe(cases, "exits"), 1, "server crashed", "a crash has no stack", "libdw1",
              env={"LD_LIBRARY_PATH": str(cases.folder / "broken")})


def sameness(cases):
    causes = [fingerprint(cases, probe(cases, mode, seed=seed, nodes=seed)) for mode, seed in (
        ("plain", 1), ("plain", 2), ("exits", 1), ("first_assertion", 1), ("second_assertion", 1), ("recursion", 1))]
    cases.equal(causes[:3], ["server crashed: signal 11 in store_entry < apply_entry < main"] * 3,
                "a crash is the same with any seed, log and handler")
    cases.equal(causes[3:5], [f"server crashed: signal 6 in check_entry (examine_probe.c:{line_of(name)}) < main"
                              for name in ("first_assertion", "second_assertion")], "two assertions differ")
    cases.equal(causes[5], "server crashed: stack overflow in descend", "an endless recursion")


def files(cases):
    run = cases.run("a run that fails", probe(cases, "files"), 1)
    kept = pathlib.Path(run.summary["path"], "node-files")
    cases.equal(((kept / "n1/link").read_text(), (kept / "n1-other/tmp/examine-probe").read_text()), ("xxx", "xx"),
                "it keeps the node's files")
    sizes = [(kept / "n1" / name).stat() for name in ("sparse", "reserved")]
    cases.equal([(one.st_size >> 20, one.st_blocks < 1000) for one in sizes], [(200, True), (100, True)],
                "files with holes keep their length, and take no space")
    left_out = sorted(line.split(":")[0] for line in (kept / "left-out.txt").read_text().splitlines())
    cases.equal(left_out, ["n1/endless", "n1/large", "n1/pipe"], "it lists what it has left out")
    cases.equal([name for name in left_out if (kept / name).exists()], [], "and has no part of these files")
    bundled = cases.command("bundle", run.summary["path"], "--out", "files.tar.zst")
    cases.equal(bundled.code, 0, "its links do not prevent a bundle", bundled)
    passed = cases.run("a run that passes", scenario(), 0)
    cases.that(not pathlib.Path(passed.summary["path"], "node-files").exists(), "it keeps no files")


def replayed(cases, run, until, code=0):
    answer = cases.command("replay", run.summary["path"], "--until", until, "--json")
    cases.equal(answer.code, code, f"a replay until {until}", answer)
    return answer.json()["servers"]


def snapshots(cases):
    run = cases.run("a server that counts", probe(cases, "ticks"), 1)
    before = replayed(cases, run, "450 ms")
    cases.equal((cases.folder / before["path"] / "node-files/n1/ticks").read_text(), "x" * 5, "the file at that time")
    cases.equal([(core["threads"], core["crashed_ns"], (cases.folder / core["core"]).exists())
                 for core in before["cores"]], [(3, None, True)], "the core at that time")
    crashed_ns = run.summary["violations"][0]["t_ns"]
    cases.equal([core["crashed_ns"] for core in replayed(cases, run, f"{crashed_ns} ns")["cores"]], [crashed_ns],
                "the core of the crash")
    manifest = pathlib.Path(run.summary["path"], "manifest.json")
    manifest.write_text(manifest.read_text().replace(run.summary["digest"], "0123456789abcdef"))
    other = replayed(cases, run, "450 ms", 3)
    cases.equal((before["repeated"], other["repeated"], (cases.folder / other["path"] / "WARNING.txt").exists()),
                (True, False, True), "a replay that differs says so")


def crash_points(cases):
    def fault_line(content, point, code, **more):
        fault = {"when": f"n1 reaches crash point {point}", "from": "50 ms", "kill": "n1", "for": "1 s", **more}
        (cases.folder / "case.json").write_text(json.dumps({**content, "faults": [fault]}))
        answer = cases.command("run", "case.json", "--fabric", "loop", "--no-write")
        cases.equal(answer.code, code, f"a kill at crash point {point}", answer)
        return re.findall("killed n1.*", answer.out)[:1]

    store = scenario(script=[put(100), put(1500)])
    cases.equal(fault_line(store, 1, 0), ["killed n1, at crash point 1 of n1: before write(log)"], "it names the call")
    cases.equal(fault_line(store, 2, 0, after="1 ms"), ["killed n1, 1 ms after crash point 2 of n1: fsync(log)"],
                "also if the kill comes later")
    shell = without_clients({"command": ["sh", "-c", "sleep 0.1; : >new; mv new old; exec sleep 99"]}, duration="2 s")
    cases.equal([fault_line(shell, point, 0)[0].split("before ")[1] for point in (1, 2)],
                ["open(new)", "rename(new, old)"], "a new name is that of the file, not of its folder")


def interruption(cases):
    never_ready = {"command": ["sh", "-c", "echo joining; printf unfinished; exec sleep 1000000"], "ports": 8000,
                   "start_timeout": "100000 s"}
    for times_from in ("ready", "start"):
        (cases.folder / "case.json").write_text(json.dumps(
            without_clients({**never_ready, "times_from": times_from}, duration="100000 s")))
        out = cases.folder / f"interrupted-{times_from}"
        run = cases.program.start("run", "case.json", "--out", out, cwd=cases.folder)
        line = run.stderr.readline().decode()
        for stop in (signal.SIGTERM, signal.SIGINT):
            run.send_signal(stop)
        errors = run.communicate()[1].decode()
        cases.that("n1 does not listen on port 8000; its log has 'joining'" in line, "a slow start is explained", line)
        logs = "".join(log.read_text() for log in out.glob("**/n1.log"))
        cases.equal((run.returncode, re.findall("[a-z]+", logs), "logs: " in errors),
                    (130, ["joining", "unfinished"], True), "an interrupted run keeps its logs", errors)


def debugger(cases):
    def backtraces(core):
        words = [core["gdb"][0], "-nx", "-batch", "-ex", "thread apply all bt", "-ex", "print ticks", *core["gdb"][1:]]
        return subprocess.run(words, cwd=cases.folder, check=True, capture_output=True, text=True).stdout

    # The code is in a library, which the process knows by its path in /node.
    compiled(cases, "libprobe.so", "-shared", "-fPIC")
    subprocess.run(["cc", "-o", "linked", "-L.", "-lprobe"], cwd=cases.folder, check=True)
    library = {"files": {"lib/libprobe.so": {"copy": "libprobe.so"}}, "env": {"LD_LIBRARY_PATH": "/node/lib"}}
    for name, config in (("probe", {}), ("linked", library)):
        run = cases.run(f"{name} counts", probe(cases, "ticks", name, config), 1)
        running = backtraces(replayed(cases, run, "450 ms")["cores"][0])
        cases.equal([part for part in (" in count_ticks ", " in wait_for_input ", " in wait_for_lock ", "$1 = 4")
                     if part not in running], [], "gdb shows all threads and the variables", running)
        crashed = backtraces(replayed(cases, run, "2 s")["cores"][0])
        cases.equal([part for part in ("signal SIGSEGV", "store_entry ", " in wait_for_lock ", "$1 = 10")
                     if part not in crashed], [], "gdb shows the crash", crashed)


def go_panics(cases):
    (cases.folder / "failing.go").write_text(FAILING_GO)
    subprocess.run(["go", "build", "-ldflags=-s -w", "failing.go"], cwd=cases.folder, check=True)
    cases.equal(fingerprint(cases, without_clients({"command": "failing"})),
                "server crashed: panic in main.apply (failing.go:5) < main.main.func1", "a panic in a stripped program")


def exceptions(cases):
    (cases.folder / "throwing.cpp").write_text(FAILING_CPP)
    subprocess.run(["c++", "-O1", "-g", "-o", "throwing", "throwing.cpp"], cwd=cases.folder, check=True)
    cases.equal(fingerprint(cases, without_clients({"command": "throwing"})),
                "server crashed: signal 6 in kv::get (throwing.cpp:3) < main", "the frames of the library do not count")


if __name__ == "__main__":
    sys.exit(run_groups(pathlib.Path(__file__).name, handlers, stacks, sameness, files, snapshots, crash_points,
                        interruption, debugger, go_panics, exceptions))
