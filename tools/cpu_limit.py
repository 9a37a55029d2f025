"""Runs a command with a limit on the CPU time of all its processes together. Needs Linux."""

import contextlib
import ctypes
import os
import pathlib
import signal
import subprocess

PR_SET_CHILD_SUBREAPER = 36


def _descendants_seconds() -> float:
    """The CPU time of all processes below this one, whether they are running or have ended."""
    times = os.times()
    children: dict[int, list[tuple[int, int]]] = {}
    for name in filter(str.isdigit, os.listdir("/proc")):
        with contextlib.suppress(FileNotFoundError, ProcessLookupError, PermissionError):  # ended, or not ours
            fields = pathlib.Path("/proc", name, "stat").read_bytes().rpartition(b")")[2].split()
            children.setdefault(int(fields[1]), []).append((int(name), sum(map(int, fields[11:15]))))

    def ticks_below(parent: int) -> int:
        return sum(ticks + ticks_below(child) for child, ticks in children.get(parent, []))

    return times.children_user + times.children_system + ticks_below(os.getpid()) / os.sysconf("SC_CLK_TCK")


def run_with_cpu_limit(command: list[str], seconds: float) -> tuple[subprocess.CompletedProcess[str], float]:
    """Sends SIGINT at the limit. Returns the result and the CPU seconds used. The caller must have no other child."""
    # Adopt orphans, such as the interpreter of a killed worker, because their time would otherwise be lost.
    if ctypes.CDLL(None, use_errno=True).prctl(PR_SET_CHILD_SUBREAPER, ctypes.c_ulong(1)) != 0:
        raise OSError(ctypes.get_errno(), "cannot adopt orphaned processes to measure their CPU time")
    before = _descendants_seconds()
    interrupted = False
    with subprocess.Popen(command, stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True) as process:
        while True:
            try:
                out, errors = process.communicate(timeout=0.5)
                break
            except subprocess.TimeoutExpired:
                if not interrupted and _descendants_seconds() - before >= seconds:
                    process.send_signal(signal.SIGINT)
                    interrupted = True
    with contextlib.suppress(ChildProcessError):  # no child is left
        while True:
            os.wait()
    return subprocess.CompletedProcess(command, process.returncode, out, errors), _descendants_seconds() - before
