#!/usr/bin/env python3
"""Starts `lockstep cluster` as a user does. As a script, it tries the `lockstep` in the PATH, for the wheel's check."""

import os
import pathlib
import re
import signal
import subprocess
import tempfile
import time
import urllib.request

HANG_SECONDS = 180


def until(what, holds):
    end = time.monotonic() + HANG_SECONDS
    while not (result := holds()):
        if time.monotonic() > end:
            raise AssertionError(f"timed out while waiting until {what}")
        time.sleep(0.05)
    return result


def fetch(url):
    with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(url, timeout=HANG_SECONDS) as answer:
        return answer.read().decode()


def is_running(pid):
    try:
        return pathlib.Path(f"/proc/{pid}/stat").read_text().rpartition(") ")[2][0] != "Z"
    except (FileNotFoundError, ProcessLookupError):
        return False


class Running:
    """The command in a process group of its own, like a job in a terminal."""

    def __init__(self, *words, cwd="."):
        self.cwd = pathlib.Path(cwd)
        self.log = tempfile.NamedTemporaryFile("ab")
        self.process = subprocess.Popen(["lockstep", "cluster", *map(str, words)], cwd=cwd, stdin=subprocess.DEVNULL,
                                        stdout=self.log, stderr=self.log, start_new_session=True)

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.process.kill()
        self.process.wait()
        self.log.close()

    @property
    def output(self):
        """The complete lines so far. With PYTHONUNBUFFERED, print() writes a line and its end separately."""
        written = pathlib.Path(self.log.name).read_bytes()
        return written[:written.rfind(b"\n") + 1].decode()

    def wait_for(self, text):
        until(f"it prints {text}", lambda: self.process.poll() is not None or text in self.output)
        assert text in self.output, self.output
        return self

    def ready(self):
        self.wait_for("Ctrl-C stops")
        until("it has written env", (self.folder / "env").exists)
        return self

    @property
    def folder(self):
        return self.cwd / re.search(r"data in (.*)\.\n", self.output)[1]

    @property
    def commands(self):
        return dict(re.findall(r"^  (\w+) +(\S.*)", self.output, re.M))

    def address(self, label):
        return re.search(rf"^{label} +(http://\S+)", self.output, re.M)[1]

    def pids(self):
        return [int(file.read_text()) for file in sorted(self.folder.glob("pid-?"))]

    def shell(self, script):
        done = subprocess.run(["bash", "-ec", script], cwd=self.cwd, capture_output=True, text=True,
                              timeout=HANG_SECONDS)
        assert done.returncode == 0, f"{script}: exit code {done.returncode}\n{done.stdout}{done.stderr}"
        return done.stdout

    def press_ctrl_c(self):
        pids = self.pids()
        os.killpg(self.process.pid, signal.SIGINT)
        assert self.process.wait(HANG_SECONDS) == 0, self.output
        assert not any(map(is_running, pids)), "a node is left"


if __name__ == "__main__":
    for _ in range(2):
        with Running() as cluster:
            assert "<html" in fetch(cluster.ready().address("Dashboard")) + fetch(cluster.address("Calendar"))
            for command in cluster.commands.values():
                if not command.startswith("curl"):  # the minimal systems have none
                    print(cluster.shell(command))
            cluster.press_ctrl_c()
    subprocess.run(["lockstep", "new", "served", "--python"], check=True)
    with Running("served") as cluster:
        print(fetch(cluster.ready().address("Node 1")))
        cluster.press_ctrl_c()
    print("both clusters work")
