#!/usr/bin/env python3
"""The disk of whole programs: what its faults do, and that its files look the same in every run.

disk_test.py PROGRAM
"""

import json
import os
import pathlib
import re
import signal
import subprocess
import sys
import tempfile
import time

sys.dont_write_bytecode = True
HERE = pathlib.Path(__file__).resolve().parent
sys.path.insert(0, str(HERE.parent / "cli"))

from support import Checks, answer_of, program_from_arguments  # noqa: E402

OLD_FILES = {"old": "old", "mapped": "ab"}
CRASH = {"at": "1 s", "crash": "n1", "for": "100 ms"}


class Disk:
    def __init__(self, program, folder):
        self.program, self.folder, self.checks = program, folder, Checks()

    def write(self, case, faults, disk=None, duration="3 s", **config):
        scenario = {
            "format": 1, "title": case[0], "protocol": "programs", "nodes": 1, "duration": duration, "faults": faults,
            "disk": {"latency": "constant 10 ms", **(disk or {})},
            "config": {"command": ["python3", "-S", str(HERE / "disk_probe.py"), *case], "ready": "found", **config}}
        (self.folder / "case.json").write_text(json.dumps(scenario))

    def run(self, *arguments, scratch=None, **config):
        """The lines that the probe printed."""
        self.write(*arguments, **config)
        out = pathlib.Path(tempfile.mkdtemp(dir=self.folder))
        self.answer = self.program.run("run", "case.json", "--fabric", "loop", "--out", out, cwd=self.folder,
                                       env={"TMPDIR": str(scratch or "")})
        self.checks.equal(self.answer.code, 0, f"{arguments[0][0]} runs", self.answer.out + self.answer.err)
        return [line for log in out.glob("*/latest/node-logs/n1.log") for line in re.findall("= (.*)", log.read_text())]


def power_failures(disk):
    def after(*faults, **more):
        return disk.run(["writes"], list(faults), files=OLD_FILES, **more)[1:]

    kept = f"found large:{1 << 36} mapped:AB o_sync:a old:new overtaken:ab synced:ab unsynced:a"
    durable = f"found large:{1 << 36} mapped:Ab o_sync:a old:old overtaken:a synced:a unsynced:"
    kill = {"at": "500 ms", "kill": "n1", "for": "100 ms"}
    disk.checks.equal(after(kill, CRASH), [kept, durable], "a kill keeps the writes that a power failure then loses")
    disk.checks.equal(after(CRASH, strict_names=True), ["found mapped:Ab old:old"], "strict names need a folder's sync")
    disk.checks.equal(after(CRASH, disk={"lies": True, "latency": "constant 2 s"}), ["found mapped:ab old:old"],
                      "a disk that lies loses what it has acknowledged")
    disk.checks.equal(after({"at": "1 s", "wipe": "n1", "for": "100 ms"}), ["found mapped:ab old:old"],
                      "a wipe leaves the initial files")


def faults(disk):
    lasting = [{"slow_disk": {"who": "n1", "latency": "300 ms"}}, {"stall_disk": "n1"}, {"fail_sync": "n1"},
               {"full_disk": "n1"}]
    faults = [{"at": f"{second} s", "for": "700 ms", **fault} for second, fault in enumerate(lasting, 1)]
    lines = disk.run(["times"], faults, {"bandwidth": "400 kbps"}, "6 s")
    lines = [re.sub(r"stalled [56]\d\d", "stalled about 600", line) for line in lines]  # less Python's start
    disk.checks.equal(lines[7], "found a:1001", "the final phase restarts a server whose sync has failed")
    disk.checks.equal(lines[1:7], ["usual 30 10", "slow 300", "stalled about 600", "failing EIO",
                                   "full ENOSPC ENOSPC ENOSPC 0 0", "healed 0 10"], "syncs take time, and faults act")


def rewrites(disk):
    def after(script, *faults):
        command = ["sh", "-c", f'echo "= found $(cat old)"; rm first || exec sleep 99; {script}; exec sleep 99']
        return disk.run([script], [*faults, {**CRASH, "at": "12 s"}], duration="13 s", command=command,
                        files={"old": "old", "first": ""})[-1]

    still_open = "exec 3> old; echo new >&3"
    disk.checks.equal(after("echo new > old"), "found new", "a rewritten file is written back when it is closed")
    disk.checks.equal(after(still_open), "found ", "closing a copy of its descriptor is not enough")
    disk.checks.equal(after(still_open, {"at": "1 s", "kill": "n1", "for": "100 ms"}), "found new", "a kill closes it")


def asynchronous_writes(disk):
    writer = disk.folder / "async_writer"
    subprocess.run(["cc", "-w", HERE / "async_writer.c", "-o", writer], check=True)

    def lines(*faults):
        files = dict.fromkeys(("plain", "o_dsync", "rwf_dsync", "first"), "O")
        return disk.run(["asynchronous writes"], list(faults), command=[str(writer)], files=files)[1:]

    def completions(result, time):
        return ["submitted 3 after 0", "plain 1 after 0", f"o_dsync {result} after {time}", f"rwf_dsync 1 after {time}"]

    def during_writes(**fault):
        return {"at": "900 ms", "for": "612 ms", **fault}

    crash = {**CRASH, "at": "2 s"}
    disk.checks.equal(lines(crash), [*completions(1, 10), "found O N N"], "a request completes when it is durable")
    disk.checks.equal(lines({**CRASH, "at": "1015 ms"}), [*completions(1, 10)[:2], "found O O O"], "and not before")
    disk.checks.equal(lines(during_writes(stall_disk="n1")), completions(1, 510), "a stall delays only the events")
    disk.checks.equal(lines(during_writes(fail_sync="n1"), crash)[:5], [*completions(-5, 10), "found O O N"],
                      "a failed sync is reported in its event")
    for point, found in enumerate(("O O O", "N O O", "N N O"), 1):
        kill = {"when": f"n1 reaches crash point {point}", "from": "500 ms", "kill": "n1", "for": "100 ms"}
        disk.checks.equal(lines(kill), [f"found {found}"], f"request {point} of one call has a crash point")


def places(disk):
    name, outside, scratch = disk.folder.name + "-private", disk.folder / "outside", disk.folder / "scratch"
    scratch.mkdir()
    case = ["places", name, str(outside)]
    lines, digest = disk.run(case, [CRASH]), disk.answer.verdict()["digest"]
    disk.checks.equal((disk.run(case, [CRASH], scratch=scratch), disk.answer.verdict()["digest"]), (lines, digest),
                      "paths, times and inodes are the same in another scratch folder")
    disk.checks.equal(lines[2], "/node /node/z /node/z /node ['b', 'm', 'z']", "the folder is /node")
    disk.checks.equal((lines[1], lines[6]), ("False False", "True False"), "a power failure empties /dev/shm")
    disk.checks.that(not os.path.exists(f"/tmp/{name}"), "the host's /tmp stays clean")
    for path in (outside, f"/tmp/{name}"):
        disk.checks.that(f"changes {path}, which is outside" in disk.answer.out, f"{path} is listed as not checked")
    disk.checks.equal(os.listdir(scratch), [], "the scratch folder is removed")

    disk.write(["writes"], [], duration="1 h", command=["sh", "-c", "echo found; while :; do sleep 1; done"])
    run = disk.program.start("run", "case.json", "--fabric", "loop", cwd=disk.folder, env={"TMPDIR": str(scratch)})
    appeared = eventually(lambda: list(scratch.glob("lockstep-disks-*/1")))
    run.send_signal(signal.SIGKILL)
    answer_of(run)
    disk.checks.that(appeared and eventually(lambda: not os.listdir(scratch)), "also after Lockstep is killed")


def eventually(condition):
    deadline = time.monotonic() + 60
    while not (holds := condition()) and time.monotonic() < deadline:
        time.sleep(0.02)
    return holds


def main():
    with tempfile.TemporaryDirectory() as folder:
        disk = Disk(program_from_arguments(__doc__), pathlib.Path(folder).resolve())
        for group in (power_failures, faults, rewrites, asynchronous_writes, places):
            group(disk)
        return disk.checks.finish()


if __name__ == "__main__":
    sys.exit(main())
