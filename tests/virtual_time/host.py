#!/usr/bin/env python3
"""Whether this host allows what Lockstep's supervisor needs.

`host.py SCRIPT [ARGUMENT...]` runs a Python test of the supervisor, or skips it with the reason.

The probe asks the kernel and uses none of Lockstep's code, so a broken supervisor never causes a skip.
"""

import ctypes
import errno
import os
import platform
import struct
import subprocess
import sys

SKIPPED = 77
CALLS = {"shmget": 29, "ptrace": 101, "personality": 135, "pidfd_open": 434, "pidfd_getfd": 438}
PTRACE_SEIZE, ADDR_NO_RANDOMIZE = 0x4206, 0x40000


class Forbidden(Exception):
    pass


def system_call(name: str, *arguments: int) -> int:
    result: int = ctypes.CDLL(None, use_errno=True).syscall(*map(ctypes.c_long, (CALLS[name], *arguments)))
    if result >= 0:
        return result
    error = ctypes.get_errno()
    if error in (errno.EPERM, errno.EACCES, errno.ENOSYS):
        raise Forbidden(f"this host forbids {name} ({os.strerror(error)}); Lockstep's supervisor needs Linux 5.6, "
                        "and in Docker --cap-add SYS_PTRACE --security-opt seccomp=unconfined")
    raise OSError(error, f"{name}: {os.strerror(error)}")


def obstacle() -> str:
    """Why programs cannot be supervised here, or an empty text if they can."""
    if platform.machine() != "x86_64":
        return f"Lockstep's supervisor needs x86-64, and this host is {platform.machine()}"
    with subprocess.Popen(["cat"], stdin=subprocess.PIPE, stdout=subprocess.DEVNULL) as child:
        try:
            system_call("ptrace", PTRACE_SEIZE, child.pid, 0, 0)
            with open(system_call("pidfd_open", child.pid, 0), "rb", buffering=0) as handle:
                os.close(system_call("pidfd_getfd", handle.fileno(), 0, 0))
            system_call("personality", system_call("personality", ADDR_NO_RANDOMIZE))
        except Forbidden as reason:
            return str(reason)
        finally:
            child.kill()
    return ""


def forbid(*names: str) -> None:
    """Makes system calls fail with EPERM in this process and its children, as some containers do."""
    load_number, fail, allow = (0x20, 0, 0, 0), (6, 0, 0, 0x50001), (6, 0, 0, 0x7fff0000)
    lines = [load_number, *(line for name in names for line in ((0x15, 0, 1, CALLS[name]), fail)), allow]
    code = ctypes.create_string_buffer(b"".join(struct.pack("HBBI", *line) for line in lines))
    set_no_new_privs, set_seccomp, prctl = 38, 22, ctypes.CDLL(None).prctl
    assert prctl(set_no_new_privs, 1, 0, 0, 0) == 0
    assert prctl(set_seccomp, 2, struct.pack("HP", len(lines), ctypes.addressof(code))) == 0


if __name__ == "__main__":
    if len(sys.argv) < 2:
        sys.exit("usage: host.py SCRIPT [ARGUMENT...]")
    if why := obstacle():
        print(f"skipped: {why}")
        sys.exit(SKIPPED)
    os.execv(sys.executable, [sys.executable, "-B", *sys.argv[1:]])
