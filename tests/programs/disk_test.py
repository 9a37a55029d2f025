#!/usr/bin/env python3
"""The disk of whole programs: what its faults do, and that its files look the same in every run.

disk_test.py PROGRAM
"""

import json
import os
import pathlib
import re
import signal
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
        for group in (power_failures, faults, places):
            group(disk)
        return disk.checks.finish()


if __name__ == "__main__":
    sys.exit(main())
