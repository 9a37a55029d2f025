"""projects_probe.py NAME: small programs for projects_test.py. Unless it says otherwise, each exits with 0 on Linux."""

import _socket
import ctypes
import os
import select
import struct
import sys
import time
from _thread import start_new_thread

libc = ctypes.CDLL(None)


def watch_folder():
    file, watch = os.open("log", os.O_CREAT | os.O_WRONLY), libc.inotify_init()
    libc.inotify_add_watch(watch, b".", 2)  # IN_MODIFY
    os.write(file, b"x")
    assert select.select([watch], [], [], 1)[0], "no event"


def processor_timer():
    timer = ctypes.c_void_p()
    libc.timer_create(time.CLOCK_PROCESS_CPUTIME_ID, None, ctypes.byref(timer))
    libc.timer_settime(timer, 0, struct.pack("4q", 0, 0, 1, 0), None)
    time.sleep(2)


def named_pipe():
    os.mkfifo("pipe")
    start_new_thread(lambda: os.write(os.open("pipe", os.O_WRONLY), b"x"), ())
    time.sleep(0.1)
    assert os.read(os.open("pipe", os.O_RDONLY), 1) == b"x"


def uneven_clock():
    readings = [time.monotonic_ns() for _ in range(200)]
    assert len({later - earlier for earlier, later in zip(readings, readings[1:])}) > 10


def socket_table():
    listener = _socket.socket()
    listener.bind(("127.0.0.1", 0))
    listener.listen()
    assert f"0100007F:{listener.getsockname()[1]:04X} 00000000:0000 0A" in open("/proc/net/tcp").read()


def replaced_socket():
    for _ in range(2):
        _socket.socket(_socket.AF_UNIX).bind("/tmp/probe.sock")
        os.unlink("/tmp/probe.sock")


def look_up():
    try:
        print("found", _socket.gethostbyname(sys.argv[2]), flush=True)
    except OSError as error:
        print(error, flush=True)


def needs_nameless_file():
    time.sleep(1)
    os.open(".", os.O_TMPFILE | os.O_RDWR)


def needs_disk_statistics():
    time.sleep(1)
    open("/proc/diskstats")


def needs_shared_socket():
    """Lockstep refuses this socket, although Linux might not."""
    time.sleep(1)
    _socket.socket(_socket.AF_UNIX).bind(sys.argv[2])


def survives_gap():
    """Does without a file, and dies later."""
    os.path.exists("/proc/diskstats")
    dies()


def dies():
    """Dies of SIGSEGV."""
    time.sleep(1)
    os.kill(os.getpid(), 11)


def loses_worker():
    """Its worker dies of SIGSEGV."""
    if os.fork() == 0:
        dies()
    os.wait()


def ends_worker():
    worker = os.fork()
    time.sleep(1 if worker else 100)
    os.kill(worker, 9)
    os.wait()


def shares_memory():
    """Never ends."""
    assert libc.shmget(5432, int(sys.argv[2]), 0o1600) >= 0
    while True:
        time.sleep(0.01)


globals()[sys.argv[1]]()
