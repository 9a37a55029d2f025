#!/usr/bin/env python3
"""A server sees an invented machine, and the verdict lists what the simulation does not cover.

machine_test.py PROGRAM
"""

import json
import os
import pathlib
import subprocess
import sys
import tempfile
import textwrap

sys.dont_write_bytecode = True
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parent.parent / "cli"))

from support import Checks, program_from_arguments  # noqa: E402


def python(code):
    return [sys.executable, "-S", "-u", "-c", "import os, time\n" + textwrap.dedent(code)]


class Cases:
    def __init__(self, program):
        self.program, self.checks = program, Checks()

    def run(self, faults=(), duration="30 s", **config):
        """The answer, and the lines of n1's log without their times."""
        scenario = {"format": 1, "title": "x", "protocol": "programs", "nodes": 1, "duration": duration,
                    "faults": faults, "config": {"on_exit": "stay_down", **config}}
        with tempfile.TemporaryDirectory() as folder:
            file = pathlib.Path(folder, "scenario.json")
            file.write_text(json.dumps(scenario))
            answer = self.program.run("run", file, "--out", folder, env={"OF_THE_HOST": "1"})
            logs = list(pathlib.Path(folder).glob("**/n1.log"))
            return answer, [line.partition(" ")[2] for log in logs for line in log.read_text().splitlines()]

    def facts(self):
        answer, lines = self.run(command=python("""
            import _socket, ctypes, pwd
            set_dumpable = 4
            assert ctypes.CDLL(None).prctl(set_dumpable, 0) == 0
            print(os.uname().nodename, os.uname().release, _socket.gethostbyname("n1"))
            print(os.cpu_count(), os.sysconf("SC_PHYS_PAGES") * 4096 >> 30, open("/proc/meminfo").readline().split()[1])
            print(open("/proc/%d/stat" % os.getpid()).read().split()[23], open("/proc/self/cgroup").read().strip())
            print([os.path.exists(path) for path in ("/proc/1/stat", "/proc/diskstats", "/sys/fs/cgroup/cpu.max")])
            print("OF_THE_HOST" in os.environ, time.tzname[0], oct(os.umask(0)))
            print(os.stat(".").st_uid == os.getuid(), os.getuid() == 0 or pwd.getpwuid(os.getuid()).pw_name)
            try:
                os.kill(1, 0)
            except ProcessLookupError:
                print("alone")
        """))
        # Some containers refuse user namespaces, and root then stays root. The kernel also refuses them to a process
        # with several threads, and the thread sanitizer starts a thread in every child.
        is_refused = os.system("unshare --user true 2>/dev/null") != 0 or \
            "libtsan" in subprocess.run(["ldd", sys.argv[1]], capture_output=True, text=True).stdout
        user = "True" if os.getuid() == 0 and is_refused else "lockstep"
        self.checks.equal(lines, ["n1 6.1.0 10.0.0.1", "4 8 8388608", "4096 0::/", "[False, False, False]",
                                  "False UTC 0o22", f"True {user}", "alone"], "the machine is invented", answer)

    def clocks(self):
        answer, lines = self.run([{"at": "1 s", "clock": {"who": "n1", "jump": "-5 s"}}], command=python("""
            wall, monotonic = time.time(), time.monotonic()
            time.sleep(2)
            print(round(time.time() - wall), round(time.monotonic() - monotonic))
        """))
        self.checks.equal(lines, ["-3 2"], "a jump moves only the wall clock", answer)
        for jump, waited in (("-5 s", "9"), ("3 s", "2")):
            answer, lines = self.run([{"at": "2 s", "clock": {"who": "n1", "jump": jump}}], command=python("""
                import ctypes
                until, start = (ctypes.c_long * 2)(*divmod(time.time_ns() + 4 * 10**9, 10**9)), time.monotonic()
                ctypes.CDLL(None).clock_nanosleep(time.CLOCK_REALTIME, 1, until, None)
                print(round(time.monotonic() - start))
            """))
            self.checks.equal(lines, [waited], f"a wait for a time of day follows a jump of {jump}", answer)
        faults = [{"at": "3 s", "kill": "n1", "for": "1 s"}, {"at": "7 s", "crash": "n1", "for": "1 s"}]
        answer, lines = self.run(faults, command=["sh", "-c", "read up idle </proc/uptime; echo $up; exec sleep 5"])
        uptimes = [float(line) for line in lines]
        self.checks.equal([round((later - uptimes[0]) / 4) for later in uptimes], [0, 1, 0],
                          "the monotonic clock starts anew only after a power failure", answer)

    def processes(self):
        answer, lines = self.run(commands=[
            ["sh", "-c", "(setsid sh -c 'sleep 2; echo daemon' &); echo wrapper"],
            ["sh", "-c", "sleep 1; echo second"]])
        self.checks.equal(lines, ["wrapper", "second", "daemon"], "daemons and further commands run", answer)
        answer, _ = self.run(commands=[["sleep", "100"], ["false"]])
        self.checks.that("exited with code 1 (false)" in answer.out + answer.err, "the failed command is named", answer)
        answer, lines = self.run(command=["sh", "-c", "sleep 1 & echo /proc/*; echo /proc/$$ /proc/$! /proc/self"])
        self.checks.that(len(lines) == 2 and lines[0] == lines[1], "/proc lists only the machine's processes", lines)

    def honesty(self):
        answer, lines = self.run(command=python("""
            import ctypes
            userfaultfd, io_uring_setup = 323, 425
            ctypes.CDLL(None).syscall(io_uring_setup, 256, ctypes.create_string_buffer(120))
            print(ctypes.CDLL(None).syscall(userfaultfd, 0))
            os.listdir("/sys")
        """))
        self.checks.equal(lines, ["-1"], "an unsupported call fails", answer)
        for text in ("calls userfaultfd", "calls io_uring_setup", "opens /sys"):
            self.checks.that(text in answer.out, f"the verdict says '{text}'", answer.out)
        for body, is_reported in (("pass", False), ("count += 1", True)):
            answer, lines = self.run(command=python(f"""
                import _thread
                done, count = [], 0
                _thread.start_new_thread(lambda: done.append(time.sleep(0.001)), ())
                while not done:
                    {body}
                print("done")
            """))
            self.checks.equal((lines, "preempted in real time" in answer.out), (["done"], is_reported),
                              "spinning is reported if its rounds differ", answer)

    def endless_loops(self):
        """The shell is a second process, which could end the loop through shared memory."""
        def loop(start, body="pass"):
            return self.run(command=["sh", "-c", '"$@"; true', "sh", *python(f"{start}\nwhile True: {body}")],
                            cpu_limit="1 s", duration="3 s")[0]
        alone = loop("")
        self.checks.that(alone.code == 1 and "server stuck" in alone.out, "a lone thread in a loop is stuck", alone)
        one_of_two = loop("import _thread; _thread.start_new_thread(time.sleep, (99,))")
        self.checks.that(one_of_two.code == 0 and "which may be an endless loop" in one_of_two.out,
                         "one thread of several may poll, but the verdict says so", one_of_two.out)
        ticker = "import _thread; _thread.start_new_thread(lambda: [time.sleep(0.2) for _ in range(99)], ())"
        for start, body in ((ticker, "pass"), (ticker, "time.time()"), ("", "time.time()"), ("", "time.sleep(0.1)")):
            answer = loop(start, body)
            self.checks.equal((answer.code, "which may be an endless loop" in answer.out), (0, "sleep" not in body),
                              f"a loop of {body} is reported unless it waits", answer.out)


def main():
    cases = Cases(program_from_arguments(__doc__))
    for case in (cases.facts, cases.clocks, cases.processes, cases.honesty, cases.endless_loops):
        case()
    return cases.checks.finish()


if __name__ == "__main__":
    sys.exit(main())
