"""A program for disk_test.py. It prints the files that it finds, and at its first start it runs one case."""

import errno
import mmap
import os
import sys
import time
from _thread import start_new_thread


def say(*words):
    print("=", *words, flush=True)


def put(path, text, flags=0):
    file = os.open(path, os.O_RDWR | os.O_CREAT | os.O_APPEND | flags)
    os.write(file, text.encode())
    return file


def attempt(call, *arguments):
    """The call's error, or the milliseconds that it took."""
    start = time.monotonic()
    try:
        call(*arguments)
    except OSError as error:
        return errno.errorcode[error.errno]
    return round((time.monotonic() - start) * 1000)


def writes():
    os.fsync(put("synced", "a"))
    put("synced", "b")
    put("o_sync", "a", os.O_DSYNC | os.O_DIRECT)
    put("unsynced", "a")
    mapped = mmap.mmap(os.open("mapped", os.O_RDWR), 2)
    mapped[:1] = b"A"
    mapped.flush()
    mapped[1:] = b"B"
    os.posix_fallocate(put("large", ""), 0, 1 << 36)
    file = put("overtaken", "a")
    start_new_thread(lambda: (time.sleep(0.002), os.write(file, b"b")), ())
    os.fdatasync(file)
    put("new", "new")
    os.rename("new", "old")


def times():
    file = put("a", "x" * 1000)
    say("usual", attempt(os.fsync, file), attempt(os.fsync, file))
    for fault in ("slow", "stalled", "failing", "full"):
        time.sleep(1.1 - time.monotonic() % 1 + ORIGIN)
        if fault == "full":
            say(fault, attempt(os.write, file, b"x"), attempt(os.mkdir, "d"), attempt(put, "b", ""),
                attempt(os.pwrite, os.open("a", os.O_WRONLY), b"y", 0), os.statvfs(".").f_bavail)
        else:
            say(fault, attempt(os.fsync, file))
    time.sleep(1)
    say("healed", attempt(os.write, file, b"x"), attempt(os.fsync, file))


def places():
    name = sys.argv[2]
    say(os.path.exists(f"/tmp/{name}"), os.path.exists(f"/dev/shm/{name}"))
    for path in ("z", "b", "m", f"/tmp/{name}", f"/dev/shm/{name}", sys.argv[3]):
        os.fsync(put(path, "a"))
    say(os.getcwd(), os.path.realpath("z"), os.readlink("/proc/self/fd/3"), os.environ["HOME"], os.listdir("."))
    say([(one.inode(), one.stat(), one.stat().st_ctime_ns) for one in os.scandir(".")], os.stat("."), os.stat("/tmp"))
    say(os.statvfs("."), os.statvfs("/"), os.fstat(os.pipe()[0]), os.fstat(1))


ORIGIN = time.monotonic() % 1
found = {name: os.path.getsize(name) for name in os.listdir(".")}
say("found", *(f"{name}:{open(name).read() if size < 10 else size}" for name, size in found.items()))
if "synced" not in found:
    globals()[sys.argv[1]]()
time.sleep(100)
