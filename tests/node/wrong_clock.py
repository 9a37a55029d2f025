#!/usr/bin/env python3
"""Members whose clock is wrong: wrong_clock.py BUILD_FOLDER.

A member loses its power, so that nobody hears it end, and comes back with a clock that is two hours behind: the others take it in at once, and
once its clock is set its votes count. It lives in a network namespace, which goes with all its connections when the power does; a library in
front of libc's clock_gettime shows it another time and leaves the machine's clock alone. Skipped where that cannot be had.
"""

import contextlib
import pathlib
import shutil
import subprocess
import sys
import tempfile

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parent.parent / "ctl"))
from cluster import PATIENCE, environment, until  # noqa: E402
from node_test import ask, check, report  # noqa: E402

SKIPPED = 77
HERE, THERE = "10.9.0.2", "10.9.0.1"  # members 2 and 3; member 1
CLOCK = r"""
#define _GNU_SOURCE
#include <dlfcn.h>
#include <stdio.h>
#include <stdlib.h>
#include <time.h>

int clock_gettime(clockid_t clock, struct timespec* now) {
  static int (*real)(clockid_t, struct timespec*);
  if (!real) real = (int (*)(clockid_t, struct timespec*))dlsym(RTLD_NEXT, "clock_gettime");
  const int result = real(clock, now);
  FILE* const file = clock == CLOCK_REALTIME ? fopen(getenv("CLOCK_OFF_BY"), "r") : NULL;
  long seconds = 0;
  if (file && fscanf(file, "%ld", &seconds) == 1) now->tv_sec += seconds;
  if (file) fclose(file);
  return result;
}
"""


def run(*words):
    subprocess.run(list(map(str, words)), check=True, capture_output=True)


class Machine:
    """A network of its own, and a link to it."""

    def __init__(self):
        self.holder = subprocess.Popen(["unshare", "--net", "sh", "-c", "echo; exec cat"], stdin=subprocess.PIPE, stdout=subprocess.PIPE)
        self.holder.stdout.readline()
        self.inside = ["nsenter", "--net", "--target", str(self.holder.pid)]
        run("ip", "link", "add", "here", "type", "veth", "peer", "name", "there", "netns", self.holder.pid)
        run("ip", "address", "add", "10.9.0.3/24", "dev", "here")
        run("ip", "link", "set", "here", "up")
        run(*self.inside, "ip", "address", "add", f"{THERE}/24", "dev", "there")
        run(*self.inside, "ip", "link", "set", "there", "up")

    def cut_off(self):
        run("ip", "link", "delete", "here")

    def end(self):
        self.holder.communicate()  # cat ends with its input


class Members:
    def __init__(self, build, folder):
        self.build, self.folder, self.machine, self.processes = build, folder, Machine(), {}
        self.api = {1: f"{THERE}:7001", 2: f"{HERE}:7002", 3: f"{HERE}:7003"}
        self.off_by = folder / "off_by"
        self.off_by.write_text("0")
        (folder / "keys").mkdir()
        for node in self.api:
            run(build / "lockstepctl", "keygen", "--node", node, "--out", folder)
            shutil.copy(folder / f"node-{node}.pub", folder / "keys")

    def start(self, node):
        members = ",".join(f"{n}={api.replace(':70', ':71')}/{api}" for n, api in self.api.items())
        there = self.machine.inside if node == 1 else []
        clock = {"LD_PRELOAD": str(self.folder / "clock.so"), "CLOCK_OFF_BY": str(self.off_by)} if node == 1 else {}
        with open(self.folder / f"log-{node}", "ab") as log:
            self.processes[node] = subprocess.Popen(
                [*there, self.build / "lockstepd", "--id", str(node), "--members", members, *(["--bootstrap"] if node == 1 else []), "--data", self.folder / f"data-{node}", *PATIENCE,
                 "--insecure",
                 "--election.quorum", "majority", "--election.profile", "lan", "--election.keys", self.folder / "keys",
                 "--election.secret", self.folder / f"node-{node}.secret"],
                env=environment(clock), stdin=subprocess.DEVNULL, stdout=log, stderr=log)

    def kill(self, node):
        self.processes[node].kill()
        self.processes.pop(node).wait()

    def ready(self, node):
        return ask(self.api[node], "GET", "/readyz", timeout=2).status == 200

    def heard(self, node):
        """Its word reaches every other member."""
        told = ask(self.api[node], "GET", "/v1/status", timeout=2).json().get("members", [])
        return told and all(each["self"] or each["connected"] for each in told)

    def elected(self, node):
        return ask(self.api[node], "GET", "/v1/election/status", timeout=2).json().get("leader")

    def log(self, node):
        return (self.folder / f"log-{node}").read_text(errors="replace")


def check_power_cut(members):
    check(until(lambda: all(members.ready(n) for n in members.api)), "all members are ready", members.log(1)[-400:])
    members.machine.cut_off()  # nobody hears of what follows
    members.kill(1)
    members.machine.end()
    members.off_by.write_text("-7200")
    members.machine = Machine()
    members.start(1)
    back = until(lambda: members.ready(1) and members.heard(1))
    check(back, "a member that lost its power is heard again, with a clock that is behind", members.log(1)[-600:])


def check_clock_set(members):
    """Members 1 and 2 elect only if each counts the other's vote."""
    members.kill(3)
    members.kill(2)  # either of the two may lead, and a leader would keep its office without a new vote
    members.start(2)
    check(until(lambda: members.ready(2)), "the restarted member is ready", members.log(2)[-400:])
    check(until(lambda: members.elected(2) is None or members.elected(1) is None, 60), "the office is vacant for a while")
    members.off_by.write_text("0")
    said = until(lambda: "the system clock was changed" in members.log(1))
    check(said, "a clock that is set while the node runs is noticed", members.log(1)[-300:])
    check(until(lambda: members.elected(1) and members.elected(1) == members.elected(2), 60), "and votes count that were dated wrongly before",
          (members.elected(1), members.elected(2), members.log(2)[-600:]))


def inside(build):
    with tempfile.TemporaryDirectory(prefix="lockstep-clock-") as name, contextlib.ExitStack() as stack:
        folder = pathlib.Path(name)
        (folder / "clock.c").write_text(CLOCK)
        run("cc", "-shared", "-fPIC", "-o", folder / "clock.so", folder / "clock.c", "-ldl")
        run("ip", "address", "add", f"{HERE}/32", "dev", "lo")
        members = Members(build, folder)
        stack.callback(lambda: members.machine.end())
        stack.callback(lambda: [members.kill(node) for node in list(members.processes)])
        for node in members.api:
            members.start(node)
        check_power_cut(members)
        check_clock_set(members)
    return report()


def main():
    build = pathlib.Path(sys.argv[1]).resolve()
    if "--inside" in sys.argv:
        return inside(build)
    space = ["unshare", "--net", "sh", "-c", 'ip link set lo up && exec "$@"', "sh"]
    tools = all(map(shutil.which, ("unshare", "nsenter", "ip", "cc")))
    if not tools or subprocess.run([*space, "ip", "link", "add", "here", "type", "veth", "peer", "name", "there"], capture_output=True).returncode != 0:
        print("skipped: no network namespace with a link of its own can be had here")
        return SKIPPED
    return subprocess.run([*space, sys.executable, __file__, str(build), "--inside"]).returncode


if __name__ == "__main__":
    sys.exit(main())
