"""Programs run in virtual time and repeatably; a broken program ends the run with one line and leaves no process."""

import json
import os
import pathlib
import select
import shlex
import subprocess
import sys
import tempfile
import textwrap
import unittest
import uuid

from harness import NODE, PYTHON, command, run

sys.path.append(str(pathlib.Path(__file__).resolve().parent.parent / "virtual_time"))
from host import forbid  # noqa: E402

ONE_REQUEST = "-w unique-ids --node-count 1 --time-limit 0.101"


def generating(code):
    """A node whose reply to `generate` is what the code returns."""
    return [*PYTHON, "-c", f"""
import json, os, sys, time
def send(dest, **body):
    print(json.dumps(dict(src="n0", dest=dest, body=body)), flush=True)
def generate():
{textwrap.indent(textwrap.dedent(code), "    ")}
for message in map(json.loads, sys.stdin):
    kind = message["body"]["type"]
    send(message["src"], type=kind + "_ok", in_reply_to=message["body"].get("msg_id"), id=kind != "init" and generate())
"""]


def processes_with(mark):
    found = []
    for file in pathlib.Path("/proc").glob("[0-9]*/cmdline"):
        try:
            found += [int(file.parent.name)] if mark.encode() in file.read_bytes() else []
        except OSError:
            continue  # the process has ended
    return found


def ends(number):
    """A killed process remains until the kernel has scheduled it, which takes a while on a busy machine."""
    try:
        handle = os.pidfd_open(number)
    except ProcessLookupError:
        return True
    with open(handle, "rb", buffering=0):
        return bool(select.select([handle], [], [], 60)[0])


def refuse_ptrace():
    forbid("ptrace")


def refuse_shortcuts():
    """Without these calls, the supervisor stops a thread for every clock reading and every attempt of epoll_wait."""
    forbid("shmget", "pidfd_getfd")


class VirtualTime(unittest.TestCase):
    def result(self, code, options=""):
        with tempfile.TemporaryDirectory() as out:
            summary = run(f"{ONE_REQUEST} --timeout 10000 --out {out} {options}", generating(code))
            self.assertEqual(summary["verdict"], "pass", summary["reasons"])
            reply = json.loads(pathlib.Path(summary["path"], "history.ndjson").read_text().splitlines()[-1])
            self.log = pathlib.Path(summary["path"], "node-logs/n0.log").read_text()
            return json.loads(reply["found"])["id"]

    def test_every_way_to_wait_takes_its_virtual_time(self):
        waits = self.result("""
            import ctypes, select, signal, struct, subprocess, threading
            def alarm():
                signal.signal(signal.SIGALRM, lambda *_: None)
                signal.alarm(7)
                signal.pause()
            def thread():
                other = threading.Timer(8, list)
                other.start()
                other.join()
            def timerfd():
                timer = ctypes.CDLL(None).timerfd_create(time.CLOCK_MONOTONIC, 0)
                ctypes.CDLL(None).timerfd_settime(timer, 0, struct.pack("4q", 0, 0, 9, 0), None)
                os.read(timer, 8)
            def busy():
                end = time.time() + 1
                while time.time() < end:
                    select.select([0], [], [], 0)
            def killed_child():
                child = subprocess.Popen(["sleep", "100"])
                time.sleep(2)
                child.kill()
                assert child.wait() == -9
            def seconds(wait):
                start = time.time()
                wait()
                return round(time.time() - start, 1)
            return [seconds(wait) for wait in (
                lambda: time.sleep(3600), busy, killed_child, lambda: select.select([0], [], [], 3),
                lambda: select.poll().poll(4000), lambda: select.epoll().poll(5),
                lambda: os.system("sleep 4 & sleep 1 | cat; wait; timeout 2 sleep 50"), alarm, thread, timerfd)]
        """)
        self.assertEqual(waits, [3600, 1, 2, 3, 4, 5, 6, 7, 8, 9])

    def test_the_seed_determines_all_randomness(self):
        code = """
            import _thread, random
            order = []
            for number in range(8):
                _thread.start_new_thread(order.append, (number,))
            time.sleep(1)
            return [random.random(), open("/dev/urandom", "rb").read(8).hex(), hash("a"), os.getpid(), time.time_ns(),
                    time.monotonic_ns(), order]
        """
        first = self.result(code)
        self.assertEqual(self.result(code), first)
        for ours, theirs in zip(first, self.result(code, "--seed 2")):
            self.assertNotEqual(ours, theirs)

    def test_long_messages_and_logs_arrive_whole(self):
        self.assertEqual(self.result("""
            assert os.write(2, b"e" * 200000) == 200000
            send("lin-kv", type="write", key=1, value="v" * 300000)
            send("lin-kv", type="read", key=1)
            return [json.loads(sys.stdin.readline())["body"].get("value") for _ in range(2)]
        """), [None, "v" * 300000])
        self.assertEqual(self.log, "e" * 200000)

    def test_clock_readings_seldom_stop_the_program(self):
        stops, gaps = self.result("""
            def stops():
                words = open("/proc/self/status").read().split()
                return int(words[words.index("voluntary_ctxt_switches:") + 1])
            before = stops()
            times = [time.time_ns() for _ in range(500)]
            return stops() - before, [later - earlier for earlier, later in zip(times, times[1:])]
        """)
        self.assertLess(stops, 100)
        self.assertEqual(set(gaps), {500})

    def test_shortcuts_change_neither_times_nor_preemptions(self):
        program = generating("""
            import _thread, select
            seen, (reader, writer), epoll = [], os.pipe(), select.epoll()
            epoll.register(reader, select.EPOLLIN | select.EPOLLET)
            def wait():
                while True:
                    seen.append([len(epoll.poll(0.05)), time.time_ns()])
            _thread.start_new_thread(wait, ())
            for turn in range(12):
                seen.append(sum(time.clock_gettime_ns(turn % 8) % 999983 for _ in range(turn ** 3)))
                time.sleep(0.01)
                if turn % 4 == 3:
                    os.write(writer, b"x")
            return seen
        """)
        fast, slow = (run(f"{ONE_REQUEST} --preempt 0.5", program, preexec_fn=f) for f in (None, refuse_shortcuts))
        self.assertRegex(fast["reasons"][-1], "were preempted at")
        self.assertEqual((fast["verdict"], fast["digest"], fast["reasons"]), ("pass", slow["digest"], slow["reasons"]))

    def test_standard_streams_can_be_interrupted_and_replaced(self):
        self.assertEqual(self.result("""
            import signal
            def read():
                try:
                    return os.read(0, 9).decode()
                except (OSError, ZeroDivisionError) as error:
                    return type(error).__name__
            signal.signal(signal.SIGALRM, lambda *_: 1 / 0)
            signal.alarm(1)
            seen = [read(), len(os.read(0, 0))]
            os.set_blocking(0, False)
            seen.append(read())
            os.set_blocking(0, True)
            for text in (b"a", b"b" * 5000, b"c"):
                os.write(2, text)
            stdin, (reader, writer) = os.dup(0), os.pipe()
            os.dup2(writer, 2)
            os.write(2, b"piped")
            os.close(0)
            seen.append(read())
            os.dup(reader)
            seen.append(read())
            os.dup2(stdin, 0)
            return seen
        """), ["ZeroDivisionError", 0, "BlockingIOError", "OSError", "piped"])
        self.assertEqual(self.log, "a" + "b" * 5000 + "c")

    def test_a_wrapper_with_a_pipeline_repeats(self):
        program = ["/bin/bash", "-c", f"cat | {shlex.join([*NODE, 'g-set'])} 2> >(cat >&2) | tee log$RANDOM"]
        first, second = (run("-w g-set --node-count 2 --time-limit 3 --nemesis partition", program) for _ in range(2))
        self.assertEqual((first["verdict"], first["digest"]), ("pass", second["digest"]))

    def test_files_outlive_a_crash_but_not_the_run(self):
        program = generating("""
            with open("count", "a") as file:
                file.write("x")
                return file.tell()
        """)
        first, second = (run("-w unique-ids --node-count 1 --time-limit 5 --nemesis kill", program) for _ in range(2))
        self.assertEqual((first["verdict"], first["digest"]), ("pass", second["digest"]))

    def test_without_ptrace_the_run_is_in_real_time_and_says_so(self):
        summary = run("-w echo --node-count 2 --time-limit 3 --timeout 60", [*NODE, "echo"], preexec_fn=refuse_ptrace)
        self.assertEqual((summary["verdict"], summary["digest"]), ("pass", None))
        self.assertRegex(summary["reasons"][0], "real time.*cannot be repeated.*ptrace is refused")


class Preemption(unittest.TestCase):
    def count(self, guard, options=""):
        """Each request has a thread, which logs between reading and writing a counter."""
        return run(f"-w unique-ids --node-count 1 --concurrency 10 --time-limit 0.5 --rate 1000 {options}",
                   [*PYTHON, "-c", f"""
import _thread, json, os, sys
count, lock = 0, _thread.allocate_lock()
def serve(src, body, **_):
    global count
    {guard}:
        seen = count
        os.write(2, b"counting")
        count = seen + 1
    reply = dict(type=body["type"] + "_ok", in_reply_to=body["msg_id"], id=seen)
    os.write(1, (json.dumps(dict(src="n0", dest=src, body=reply)) + os.linesep).encode())
for line in sys.stdin:
    _thread.start_new_thread(serve, (), json.loads(line))
"""])

    def test_a_race_is_found_and_repeats(self):
        first, second = (self.count("if True", "--test-count 10") for _ in range(2))
        self.assertIn("duplicate id", first["reasons"][0])
        self.assertEqual(first["digest"], second["digest"])

    def test_earlier_passes_take_one_line_each(self):
        words = command("-w echo --node-count 1 --time-limit 1 --test-count 3 --no-write", [*NODE, "echo"])
        lines = subprocess.run(words, capture_output=True, text=True, check=True).stdout.splitlines()
        self.assertEqual([line.split()[0] for line in lines[:3]], ["verdict:", "verdict:", "Maelstrom"])
        self.assertEqual(lines[-2], "checked: the workload echo")

    def test_a_pass_says_which_races_were_not_tried(self):
        for options, note in [("--preempt 1", "not tried between system calls"),
                              ("--preempt 0", "none was preempted")]:
            summary = self.count("with lock", f"{options} --availability total")
            self.assertEqual(summary["verdict"], "pass")
            self.assertIn(note, summary["reasons"][-1])

    def test_a_program_without_threads_is_not_affected(self):
        first, second = (run(f"{ONE_REQUEST} --preempt {share}", generating("return 1")) for share in (0, 1))
        self.assertEqual(first["digest"], second["digest"])
        self.assertNotIn("races", " ".join(second["reasons"]))


class BrokenPrograms(unittest.TestCase):
    def test_one_line_names_the_node_and_no_process_is_left(self):
        for code, options, line in [
            ("print('hello')", "", 'malformed message: n0 .* wrote "hello" to stdout, which is not JSON'),
            ("send('n7')", "", 'malformed message: n0 .* no node or client "n7"'),
            ("while True: os.write(1, bytes(65536))", "", "malformed message: n0 .* 16 MiB"),
            ("1 / 0", "", "node exited: n0 .* code 1; stderr has .ZeroDivisionError"),
            ("1 / 0", "--real-time --timeout 60", "node exited: n0 .* code 1"),
            ("import _thread; _thread.start_new_thread(time.sleep, (9,)); os.abort()", "",
             "node exited: n0 .* signal 6"),
            ("while True: pass", "--cpu-limit 0.3", "node stuck: n0 .* without waiting"),
            ("while True: pass", "--cpu-limit 0.5 --real-time --timeout 60 --concurrency 9 --set duration=60s",
             "node stuck: n0 "),
            ("while True: sum(range(100000)); time.sleep(1e-5)", "--cpu-limit 0.2",
             "node stuck: n0 .* within one virtual second"),
            ("while True: send('n0', type='a', in_reply_to=0)", "--message-limit 500", "message storm: n0 .* 35 times"),
            ("while True: send('n0', type='a_ok', in_reply_to=0)", "--message-limit 500", "message storm: n0 .* 500 "),
            ("while True: os.sched_yield()", "", "node stuck: n0 .* without reading its input"),
            ("while True: send('n0', type='a', n=time.time())", "--message-limit 500", "message storm: n0 .* 500 "),
            ("send('n0', type='a')", "--message-limit 500 --set duration=1s", "message storm: n0 .* 35 times"),
        ]:
            with self.subTest(code=code, options=options):
                mark = uuid.uuid4().hex
                child = "if message['src'] == 'c1' and os.fork() == 0: time.sleep(1000)\n"
                summary = run(f"{ONE_REQUEST} {options}", [*generating(child + code), mark])
                reasons = [reason for reason in summary["reasons"] if not reason.startswith("note: ")]
                self.assertEqual((summary["verdict"], len(reasons)), ("violated", 1), reasons)
                self.assertRegex(reasons[0], line)
                self.assertEqual([number for number in processes_with(mark) if not ends(number)], [])

    def test_a_node_that_does_not_answer_init(self):
        self.assertRegex(run(ONE_REQUEST, ["/bin/sleep", "1000"])["reasons"][0], "startup: n0 .* has not answered init")

    def test_the_nodes_end_when_lockstep_is_killed(self):
        for options in ("", "--real-time"):
            mark = uuid.uuid4().hex
            program = generating("os.fork() and os.write(2, b'forked\\n')\nwhile True: time.sleep(0.001)")
            words = command(f"{ONE_REQUEST} --timeout 1000000 --no-write --log-stderr {options}", [*program, mark])
            with tempfile.TemporaryDirectory() as scratch, \
                    subprocess.Popen(words, stderr=subprocess.PIPE, env={"TMPDIR": scratch}) as lockstep:
                line = lockstep.stderr.readline()
                handles = [os.pidfd_open(number) for number in processes_with(mark)]
                lockstep.kill()
            self.assertIn(b"n0: forked", line)
            self.assertGreaterEqual(len(handles), 3)
            for handle in handles:
                self.assertTrue(select.select([handle], [], [], 60)[0])


unittest.main()
