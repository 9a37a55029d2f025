"""Network namespaces as the hosts of `lockstep run --on hosts`, each behind a link that `tc tbf` limits.

`python3 namespaces.py RATE NODES COMMAND…` sets them up and runs COMMAND with the flags for these hosts. Call it
through ISOLATED: the namespaces then reach no other network, and they disappear with all their processes at the end.
"""

import itertools
import os
import pathlib
import shlex
import shutil
import subprocess
import sys

ISOLATED = ["unshare", "--net", "--mount", "--pid", "--fork", "--kill-child", "--mount-proc"]
PATH = os.environ.get("PATH", "") + ":/usr/sbin:/sbin"
NICENESS = -15
# The bucket holds two Ethernet frames. The queue is long enough to drop nothing, as in the simulator.
SHAPER = "root tbf rate {rate}bit burst 3028 limit 16mb"
SWITCH = """
mount -t tmpfs none /run
ip link set lo up
ip link add switch type bridge
ip link set switch up
"""
HOST = """
ip netns add host{n}
ip link add port{n} type veth peer name eth0 netns host{n}
ip link set port{n} master switch up
ip -n host{n} address add 10.77.0.{n}/24 dev eth0
ip -n host{n} link set eth0 up
ip -n host{n} link set lo up
tc qdisc add dev port{n} {shaper}
tc -n host{n} qdisc add dev eth0 {shaper}
"""
# Takes the place of ssh, whose last two arguments are the host and a command. A real login would send the nodes'
# reports of their steps over the limited links.
LOGIN = 'shift $(($# - 2)); exec ip netns exec "$1" sh -c "$2"'


def obstacle() -> str:
    if os.geteuid() != 0:
        return "needs root, to create network namespaces"
    if not all(shutil.which(tool, path=PATH) for tool in ("ip", "tc", "unshare", "mount")):
        return "needs ip, tc, unshare and mount; install the packages iproute2, util-linux and mount"
    trial = subprocess.run(command(1_000_000, 1, ["true"]), capture_output=True, text=True)
    return f"cannot create namespaces with limited links: {' '.join(trial.stderr.split())}" if trial.returncode else ""


def command(bits_per_second: int, nodes: int, run: list[str]) -> list[str]:
    return [*ISOLATED, sys.executable, "-B", "-I", __file__, str(bits_per_second), str(nodes), *run]


def platform(bits_per_second: int, nodes: int) -> str:
    """The same hosts and links as a SimGrid platform, with 1 ms on every route. The host "clients" uses pipes."""
    numbers = range(1, nodes + 1)
    return "\n".join([
        "<?xml version='1.0'?>",
        '<!DOCTYPE platform SYSTEM "https://simgrid.org/simgrid.dtd">',
        '<platform version="4.1"><zone id="testbed" routing="Full">',
        '<host id="clients" speed="1Gf"/>',
        *(f'<host id="host{n}" speed="1Gf"/>' for n in numbers),
        '<link id="pipe" bandwidth="100Gbps" latency="1ms" sharing_policy="FATPIPE"/>',
        *(f'<link id="port{n}" bandwidth="{bits_per_second}bps" latency="500us" sharing_policy="SPLITDUPLEX"/>'
          for n in numbers),
        *(f'<route src="clients" dst="host{n}"><link_ctn id="pipe"/></route>' for n in numbers),
        *(f'<route src="host{a}" dst="host{b}"><link_ctn id="port{a}" direction="UP"/>'
          f'<link_ctn id="port{b}" direction="DOWN"/></route>' for a, b in itertools.combinations(numbers, 2)),
        "</zone></platform>\n"])


def raise_priority() -> None:
    """Other work on this machine must not become the bottleneck. With autogroups, only a session's priority counts."""
    os.setsid()
    try:
        os.setpriority(os.PRIO_PROCESS, 0, NICENESS)
        if (autogroup := pathlib.Path("/proc/self/autogroup")).exists():
            autogroup.write_text(str(NICENESS))
    except OSError as error:
        print(f"lockstep: cannot raise the priority ({error.strerror}); keep this machine idle", file=sys.stderr)


def main(rate: str, nodes: str, *run: str) -> int:
    os.environ["PATH"] = PATH
    raise_priority()
    numbers = range(1, int(nodes) + 1)
    script = SWITCH + "".join(HOST.format(n=n, shaper=SHAPER.format(rate=rate)) for n in numbers)
    if failed := subprocess.run(["sh", "-ec", script]).returncode:
        return failed
    # The nodes keep their logs in memory, so that no disk limits them.
    hosts = pathlib.Path("/run/hosts")
    hosts.write_text("".join(f"host{n} address=10.77.0.{n} directory=/run\n" for n in numbers))
    login = shlex.join(["sh", "-c", LOGIN, "sh"])
    return subprocess.run([*run, "--on", "hosts", str(hosts), "--ssh", login]).returncode


if __name__ == "__main__":
    if os.getpid() != 1:
        sys.exit("namespaces.py changes mounts and networks, so it runs only in namespaces of its own")
    sys.exit(main(*sys.argv[1:]))
