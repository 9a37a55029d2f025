"""The programs of network_test.py. Each line of their output is "NAME: OBSERVATION"."""

import _thread
import errno
import os
import socket
import sys
import time


def show(name, action):
    try:
        seen = action()
    except OSError as error:
        seen = {**errno.errorcode, socket.EAI_NONAME: "unknown host", None: "timed out"}.get(error.errno, error)
    print(f"{name}: {seen}")


def dial(address, family=socket.AF_INET, kind=socket.SOCK_STREAM):
    one = socket.socket(family, kind)
    one.settimeout(0.5)
    one.connect(address)
    return one


def ask(one):
    one.send(b"?")
    return one.recv(100).decode() or "closed"


def guard(tcp, udp, abstract, stream_path, datagram_path):
    """The arguments name listeners of the test, on the real host."""
    datagrams = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM)
    show("tcp", lambda: dial(("127.0.0.1", int(tcp))))
    show("mapped", lambda: dial(("::ffff:127.0.0.1", int(tcp)), socket.AF_INET6))
    show("udp", lambda: ask(dial(("127.0.0.1", int(udp)), kind=socket.SOCK_DGRAM)))
    show("abstract", lambda: dial("\0" + abstract, socket.AF_UNIX))
    show("abstract sendto", lambda: datagrams.sendto(b"x", "\0" + abstract))
    show("abstract sendmsg", lambda: datagrams.sendmsg([b"x"], [], 0, "\0" + abstract))
    show("path", lambda: dial(stream_path, socket.AF_UNIX))
    show("path sendto", lambda: datagrams.sendto(b"x", datagram_path))
    show("path sendmsg", lambda: datagrams.sendmsg([b"x"], [], 0, datagram_path))
    show("raw", lambda: socket.socket(socket.AF_INET, socket.SOCK_RAW, socket.IPPROTO_ICMP))
    show("packet", lambda: socket.socket(socket.AF_PACKET, socket.SOCK_DGRAM))
    for name, address in (("own path", "own.sock"), ("own abstract", "\0" + abstract)):
        listener = socket.socket(socket.AF_UNIX)
        listener.bind(address)
        listener.listen()
        show(name, lambda: dial(address, socket.AF_UNIX).send(b"x") + len(listener.accept()[0].recv(9)))
        receiver = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM)
        receiver.bind(address + "2")
        show(name + " sendto", lambda: datagrams.sendto(b"x", address + "2") + len(receiver.recv(9)))
    show("names", lambda: [socket.gethostbyname(name) for name in ("n1", "localhost")])
    show("unknown name", lambda: socket.getaddrinfo("nobody.invalid", 80))
    resolver = dial(("127.0.0.1", 53), kind=socket.SOCK_DGRAM)
    resolver.send(b"id\1\0\0\1\0\0\0\0\0\0\2N1\0\0\1\0\1")
    show("name server", lambda: socket.inet_ntoa(resolver.recv(512)[-4:]))
    show("interfaces", socket.if_nameindex)
    listener = socket.create_server(("127.0.0.1", 0))
    old, new = socket.socket(type=socket.SOCK_DGRAM), socket.socket(type=socket.SOCK_DGRAM)
    new.bind(("127.0.0.1", 0))
    new.sendto(b"not for the waiting thread", new.getsockname())
    _thread.start_new_thread(show, ("replaced descriptor", lambda: old.recv(99)))
    time.sleep(0.1)
    os.dup2(new.fileno(), old.fileno())
    time.sleep(0.1)
    for _ in range(300):  # more than the test allows the simulator descriptors
        with dial(listener.getsockname()), listener.accept()[0] as accepted:
            accepted.shutdown(socket.SHUT_RDWR)


def serve(name, port):
    listener = socket.create_server(("127.0.0.1", int(port)))
    kept = []
    while True:
        kept.append(listener.accept()[0])
        kept[-1].recv(1)
        kept[-1].send(name.encode())


def observe():
    """n2 is cut off from 1 s to 2 s, killed from 3 s to 3.5 s, and without power from 5 s to 6 s."""
    def at(moment):
        time.sleep(moment - (time.monotonic() - start))

    start, n2 = time.monotonic(), ("localhost", 7002)
    at(0.5)
    waiting = dial(n2)
    at(1.1)
    show("cut connect", lambda: dial(n2))
    waiting.settimeout(None)
    show("after the cut", lambda: (ask(waiting), 2 < time.monotonic() - start < 3))
    show("kill", lambda: (waiting.recv(1), round(time.monotonic() - start)))
    show("killed connect", lambda: dial(n2))
    at(4.5)
    silent = dial(n2)
    show("restarted", lambda: ask(silent))
    at(5.1)
    show("power failure", lambda: silent.recv(1))
    at(6.5)
    show("after the power failure", lambda: ask(silent))


globals()[sys.argv[1]](*sys.argv[2:])
