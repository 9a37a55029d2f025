"""Runs a member of MariaDB Galera Cluster, and acts as its operator: galera_member.py OWN_ADDRESS OTHER_ADDRESS…

Galera does not start again by itself once it has lost its primary component. Its manual asks the operator to recover
the position of every member, and to start a new cluster on the most advanced one. The members do that here, by telling
each other their states in datagrams. A member that stays outside a primary component is killed, and joins that choice.
"""
import os
import re
import select
import signal
import socket
import subprocess
import sys
import time
from pathlib import Path

PORT, BEAT_SECONDS, FRESH_SECONDS = 4500, 0.25, 2
PRIMARY, OUTSIDE = "primary", "outside"  # the state of a member that is down is its position
OUTSIDE_STATES = (b"OPEN", b"CLOSED", b"DESTROYED")  # as Galera's log names them
SERVER = ["mariadbd", "--defaults-file=/node/my.cnf",
          f"--innodb-flush-log-at-trx-commit={os.environ['FLUSH_AT_COMMIT']}"]
SAVED_STATE, COORDINATOR_LOG = Path("data/grastate.dat"), Path("data/tc.log")
COORDINATOR_HEADER = b"\xfe#\x05t"


class Peers:
    def __init__(self, addresses: list[str]) -> None:
        self.addresses = addresses
        self.heard: dict[str, tuple[float, str]] = {}
        self.next_beat = 0.0
        self.socket = socket.socket(type=socket.SOCK_DGRAM)
        self.socket.bind(("", PORT))

    def exchange(self, state: str, *others: int) -> bool:
        """Announces the state, and waits for at most one beat. Returns whether one of `others` is readable."""
        if time.monotonic() >= self.next_beat:
            self.next_beat = time.monotonic() + BEAT_SECONDS
            for address in self.addresses:
                self.socket.sendto(state.encode(), (address, PORT))
        readable = select.select([self.socket.fileno(), *others], [], [], BEAT_SECONDS)[0]
        if self.socket.fileno() in readable:
            data, (address, _) = self.socket.recvfrom(100)
            self.heard[address] = (time.monotonic(), data.decode())
        return any(other in readable for other in others)

    def states(self) -> dict[str, str]:
        return {address: state for address, (at, state) in self.heard.items() if time.monotonic() - at < FRESH_SECONDS}

    def lack_cluster(self) -> bool:
        """Whether all the others are known to be outside a primary component."""
        states = self.states()
        return len(states) == len(self.addresses) and PRIMARY not in states.values()

    def patience_seconds(self) -> int:
        """How long a server may stay outside a primary component. Joining one may have to wait for timeouts."""
        return 2 if self.lack_cluster() else 10


def recover_position() -> tuple[int | None, list[str]]:
    """Returns the number of the member's last transaction, which only InnoDB knows, and the flag that passes it on."""
    # The server spoils this log's header before it removes the file. A power failure can undo the removal.
    if COORDINATOR_LOG.exists() and not COORDINATOR_LOG.read_bytes().startswith(COORDINATOR_HEADER):
        COORDINATOR_LOG.unlink()
    if not SAVED_STATE.exists() or not Path("data/mysql").exists() or Path("data/sst_in_progress").exists():
        return -1, []
    log = subprocess.run([*SERVER, "--wsrep-recover"], capture_output=True, text=True, errors="replace", check=False)
    found = re.search(r"Recovered position: *([-0-9a-f]+:(-?\d+))", log.stderr)
    return (int(found[2]), [f"--wsrep-start-position={found[1]}"]) if found else (None, [])


def must_found_cluster(peers: Peers, own: str, position: int | None) -> bool:
    """Waits until there is a cluster to join, or until all members are down and this one is the most advanced."""
    peers.heard.clear()
    while True:
        peers.exchange(OUTSIDE if position is None else str(position))
        states = peers.states()
        if PRIMARY in states.values():
            return False
        if peers.lack_cluster() and OUTSIDE not in states.values():
            if position is None:
                sys.exit("operator: this member's position cannot be recovered, so no member may start a new cluster")
            positions = {own: position} | {address: int(state) for address, state in states.items()}
            if max(sorted(positions), key=positions.__getitem__) == own:
                return True


def serve(peers: Peers, flags: list[str]) -> int | None:
    """Returns the server's exit code, or None if it was killed for staying outside a primary component."""
    log, log_end = os.pipe()
    with subprocess.Popen([*SERVER, *flags], stderr=log_end) as server:
        os.close(log_end)
        signal.signal(signal.SIGTERM, lambda *_: server.terminate())
        state, since, line = OUTSIDE, time.monotonic(), b""
        while state == PRIMARY or time.monotonic() - since < peers.patience_seconds():
            if peers.exchange(state, log):
                text = os.read(log, 1 << 16)
                os.write(sys.stderr.fileno(), text)
                lines, _, line = (line + text).rpartition(b"\n")
                for name in re.findall(rb"WSREP: (?:Shifting|Restored state) \S+ -> (\S+)", lines):
                    state, since = OUTSIDE if name in OUTSIDE_STATES else PRIMARY, time.monotonic()
                # Galera's script does not sync the database that it has copied.
                if b"SST completed on joiner" in lines and os.environ["SYNC_COPIES"] == "1":
                    os.sync()
                if not text:
                    return server.wait()
            elif server.poll() is not None:
                return server.returncode
        server.kill()
    signal.signal(signal.SIGTERM, signal.SIG_DFL)
    os.close(log)
    return None


def main(own: str, *others: str) -> int:
    Path("data").mkdir(exist_ok=True)
    peers = Peers(list(others))
    while True:
        position, flags = recover_position()
        if must_found_cluster(peers, own, position):
            print(f"operator: starting a new cluster at position {position}", flush=True)
            if SAVED_STATE.exists():
                with SAVED_STATE.open("r+b") as saved:
                    state = saved.read().replace(b"safe_to_bootstrap: 0", b"safe_to_bootstrap: 1")
                    saved.seek(0)
                    saved.write(state)
            flags.append("--wsrep-new-cluster")
        if (code := serve(peers, flags)) is not None:
            return code


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))
