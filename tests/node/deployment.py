#!/usr/bin/env python3
"""What deploy holds, and how a service manager sees a node: deployment.py BUILD_FOLDER."""

import os
import pathlib
import re
import resource
import shutil
import signal
import socket
import subprocess
import sys
import tempfile

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parent.parent / "ctl"))
from cluster import environment, free_ports, until  # noqa: E402
from node_test import ask, check, report  # noqa: E402

DEPLOY = pathlib.Path(__file__).resolve().parents[2] / "deploy"
MOST_EXPOSED = 20  # tenths of the 0 (safe) to 10 (unsafe) of systemd-analyze security


class Manager:
    """A service manager's socket: what it is told, in order, each within a time."""

    def __init__(self, path):
        self.path = str(path)
        self.socket = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM)
        self.socket.bind(self.path)

    def hear(self, seconds=60):
        self.socket.settimeout(seconds)
        try:
            return self.socket.recv(4096).decode()
        except TimeoutError:
            return "nothing"


def said_ready(manager):
    """A start on a busy machine may ask for more time first."""
    told = manager.hear()
    while told.startswith("EXTEND_TIMEOUT_USEC="):
        told = manager.hear()
    return told == "READY=1"


def start(program, manager, *words):
    return subprocess.Popen([program, *map(str, words)], env=environment({"NOTIFY_SOCKET": manager.path}),
                            stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL, stderr=subprocess.PIPE)


def ended(process):
    try:
        return process.wait(timeout=60)
    except subprocess.TimeoutExpired:
        process.kill()
        return "none"


def check_notify(program, folder):
    manager = Manager(folder / "notify")
    peer, api = free_ports(2)
    words = ["--id", 1, "--members", f"1=127.0.0.1:{peer}/127.0.0.1:{api}", "--data", folder / "data"]
    node = start(program, manager, *words)
    check(said_ready(manager), "a node that has started says so")
    check(ask(f"127.0.0.1:{api}", "GET", "/livez").status == 200, "and answers by then")
    with socket.create_connection(("127.0.0.1", peer), timeout=60):
        pass
    second = start(program, manager, *words)
    check(ended(second) == 75 and manager.hear(0.1) == "nothing", "one that cannot start says nothing", second)
    node.send_signal(signal.SIGTERM)
    told = manager.hear()
    check(told == "STOPPING=1", "one that ends says so", told)
    check(ended(node) == 0 and manager.hear(0.1) == "nothing", "and ends with 0", node.returncode)
    manager.socket.close()
    node = start(program, manager, *words)  # nobody listens to it
    check(until(lambda: ask(f"127.0.0.1:{api}", "GET", "/livez").status == 200), "it starts without an ear, too")
    node.send_signal(signal.SIGTERM)
    check(ended(node) == 0, "and ends", node.returncode)


def check_hang_up(program, folder):
    """SIGHUP ends a node only where its terminal is gone."""
    manager = Manager(folder / "hang-up")
    peer, api = free_ports(2)
    words = ["--id", 1, "--members", f"1=127.0.0.1:{peer}/127.0.0.1:{api}", "--data", folder / "hung-up"]
    for before in ([], ["nohup"]):
        window, terminal = os.openpty()
        node = subprocess.Popen(["setsid", "--ctty", *before, program, *map(str, words)],
                                env=environment({"NOTIFY_SOCKET": manager.path}),
                                stdin=terminal, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
        os.close(terminal)
        check(said_ready(manager), "a node that is to be hung up is ready")
        node.send_signal(signal.SIGHUP)
        check(manager.hear(0.5) == "nothing" and node.poll() is None, "an operator's SIGHUP does not end it")
        os.close(window)
        if not before:
            check(manager.hear() == "STOPPING=1" and ended(node) == 129, "its terminal's does, in order", node.returncode)
    check(manager.hear(1) == "nothing" and node.poll() is None, "under nohup it stays")
    node.send_signal(signal.SIGTERM)
    check(ended(node) == 0, "and ends with 0", node.returncode)
    manager.socket.close()


def check_unwritable(program, folder):
    """The next segment of the log cannot be made, for another reason than space."""
    manager = Manager(folder / "unwritable")
    peer, api = free_ports(2)
    data = folder / "unwritable-data"
    node = start(program, manager, "--id", 1, "--members", f"1=127.0.0.1:{peer}/127.0.0.1:{api}", "--data", data, "--wal.segment_bytes", 1 << 20)
    said_ready(manager)
    (data / "segment-00000003.tmp").mkdir()  # which the node cannot take away as it does a file
    until(lambda: node.poll() is not None or ask(f"127.0.0.1:{api}", "PUT", "/v1/kv/a", b"x" * 100_000).status == 0)
    said = node.communicate(timeout=60)[1].decode()
    check(node.returncode == 74 and "segment-00000003.tmp" in said, "it ends with 74 and says which file", (node.returncode, said[-300:]))
    manager.socket.close()


def check_memory(program, folder):
    """A log that needs more memory than the process may have: an end that a restart does not repeat, with both numbers."""
    manager = Manager(folder / "memory")
    peer, api = free_ports(2)
    words = ["--id", 1, "--members", f"1=127.0.0.1:{peer}/127.0.0.1:{api}", "--data", folder / "large", "--wal.segment_bytes", 8 << 20]
    node = start(program, manager, *words)
    said_ready(manager)
    written = sum(until(lambda: ask(f"127.0.0.1:{api}", "PUT", f"/v1/kv/{n}", b"x" * 1_000_000).status == 200) for n in range(60))
    node.kill()
    node.communicate()
    allowed = 100 << 20  # the log needs 120
    said = subprocess.run([program, *map(str, words)], env=environment(), capture_output=True, text=True, timeout=60,
                          preexec_fn=lambda: resource.setrlimit(resource.RLIMIT_AS, (allowed, allowed)))
    check(written == 60 and said.returncode == 78 and "of memory, but the limit is" in said.stderr, "too little memory is 78", said)
    node = start(program, manager, *words)
    check(said_ready(manager), "and the log is as it was")
    node.kill()
    node.communicate()
    manager.socket.close()


def certificates(folder, *nodes):
    return subprocess.run([DEPLOY / "make-certificates.sh", folder, *nodes], capture_output=True, text=True, timeout=60)


def check_certificates(folder):
    made = certificates(folder / "tls", "1=10.0.0.1,kv-1.example,[fd00::1],*.kv.example", "2")
    check(made.returncode == 0, "certificates are made", made)
    for node, names in ((1, ", IP Address:10.0.0.1, DNS:kv-1.example, IP Address:FD00:0:0:0:0:0:0:1, DNS:*.kv.example"), (2, "")):
        said = subprocess.run(["openssl", "x509", "-noout", "-ext", "subjectAltName", "-in", folder / f"tls/node-{node}.pem"],
                              capture_output=True, text=True, timeout=60)
        check(said.stdout.endswith(f" DNS:node-{node}{names}\n"), "each names its node, and the hosts that were given", said)
    for wrong in ("4=", "4=a,,b", "4=10.0.0.1:7000", "4=https://kv.example", "4=10.0.0.256", "4=10.0.1", "4=a\nb", "=a", "4=1::2::3"):
        said = certificates(folder / "tls", wrong)
        check(said.returncode == 64 and not list(folder.glob("tls/node-4*")), f"{wrong!r} is refused and leaves nothing", said)


def check_example(program, folder):
    """With the certificates of check_certificates() in place of a machine's."""
    example = folder / "lockstepd.json"
    example.write_text((DEPLOY / "lockstepd.example.json").read_text().replace("/etc/lockstep", str(folder)))
    said = subprocess.run([program, "--config", example, "--check-config"], capture_output=True, text=True, timeout=60,
                          env=environment({"LOCKSTEP_AUTH_FIRST_TOKEN": "the-first-token-of-a-test"}))
    check(said.returncode == 0 and "insecure" not in said.stdout + said.stderr, "the example is a good configuration", said)


def check_unit(program, folder):
    """The program is not where the unit has it, so that is replaced."""
    if not shutil.which("systemd-analyze"):
        return print("no systemd-analyze here: the unit is not verified")
    text = (DEPLOY / "lockstepd.service").read_text()
    check("\nType=notify\n" in text, "the unit waits for READY=1")
    unit = folder / "lockstepd.service"
    unit.write_text(re.sub(r"^(Exec\w+)=\S+", rf"\1={program}", text, flags=re.M))

    def analyze(*words):
        return subprocess.run(["systemd-analyze", "--no-pager", *words, unit], capture_output=True, text=True,
                              timeout=60)
    said = analyze("verify")
    check(said.returncode == 0 and not said.stderr, "systemd-analyze verify", said)
    said = analyze("security", "--offline=true", f"--threshold={MOST_EXPOSED}")
    check(said.returncode == 0, f"systemd-analyze security: exposed at most {MOST_EXPOSED / 10}", said.stdout[-200:])
    print(said.stdout.strip().splitlines()[-1])
    unit.write_text(unit.read_text() + "\nNoSuchKey=1\n[Service]\nNoSuchKey=1\n")
    check(analyze("verify").stderr, "verify would see a wrong key")


def main():
    build = pathlib.Path(sys.argv[1])
    program = str((build / "lockstepd").resolve())
    with tempfile.TemporaryDirectory(prefix="lockstep-deployment-") as name:
        folder = pathlib.Path(name)
        check_notify(program, folder)
        check_hang_up(program, folder)
        check_unwritable(program, folder)
        check_memory(program, folder)
        check_certificates(folder)
        check_example(program, folder)
        check_unit(program, folder)
    return report()


if __name__ == "__main__":
    sys.exit(main())
