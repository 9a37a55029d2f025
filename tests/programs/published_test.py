#!/usr/bin/env python3
"""published_test.py PROGRAM [EXAMPLE…]: the examples' failures are found and shrunk, and their controls pass.

The servers are fetched into $LOCKSTEP_PACKAGES, or else into a folder beside PROGRAM.
"""

import json
import os
import pathlib
import shutil
import subprocess
import sys
import tempfile
from typing import NamedTuple

sys.dont_write_bytecode = True
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parent.parent / "cli"))

from support import ROOT, SCENARIOS, Checks, program_from_arguments  # noqa: E402

LIMIT_SECONDS = 1800


class Case(NamedTuple):
    example: str  # in scenarios/programs
    rules: tuple  # the shrunk finding violates one of these; empty for a campaign that must pass
    seeds: str  # a run repeats only on one host, so a search gets many more seeds than it usually needs
    settings: tuple = ()
    most_faults: int = 3  # in the shrunk finding


LOST = ("lost write", "linearizability")
PASSES = ()
CASES = [
    Case("etcd", PASSES, "1..10"),
    Case("etcd", ("linearizability",), "1..50", ("config.client.http.get.body.serializable=true",)),
    Case("etcd_single_node", LOST, "1..100"),
    Case("etcd_single_node", PASSES, "1..30", ('config.packages=["etcd-server"]',)),
    Case("etcd_lease", ("lease ends early",), "1..200"),
    Case("etcd_lease", PASSES, "1..10", ('fuzz.faults=["kill"]',)),
    Case("etcd_compaction", ("revision goes back",), "1..100"),
    Case("etcd_watch", ("watch goes back",), "1..100"),
    Case("etcd_lock", ("two lock holders",), "1..100"),
    Case("etcd_api", ("progress before start", "progress overtakes event", "watch misses deletion",
                      "watch misses write", "watch starts early"), "1..10"),
    Case("etcd_transactions", ("refused write appears", "revision goes back"), "1..20"),
    Case("etcd_auth", PASSES, "1..5", ('config.packages=["etcd-server"]',)),
    Case("tarantool", ("server crashed",), "1..100"),
    Case("etcd_operations", PASSES, "1..10"),
    Case("redis_everysec", LOST, "1..100"),
    Case("redis_always", PASSES, "1..30"),
    Case("redis_sentinel", ("lost write",), "1..100"),
    Case("redis_sentinel", PASSES, "1..10",
         ("config.client.command=python3 -S redis_client.py --sentinel main --wait 2",)),
    Case("zookeeper", ("linearizability",), "1..20", most_faults=8),  # shrinking may reach its time limit
    Case("zookeeper", PASSES, "1..3", ('workload.mix={"put":1}',)),
    Case("nats", LOST, "1..100"),
    Case("nats", PASSES, "1..10", ('fuzz.faults=["kill"]',)),
    Case("hashicorp_raft", PASSES, "1..10"),
    Case("leveldb", LOST, "1..600"),
    Case("leveldb", PASSES, "1..100", ("config.command=python3 -S embedded_server.py leveldb --sync-each",)),
    Case("redis_acl", LOST, "1..100"),
    Case("redis_acl", PASSES, "1..30", ('config.packages=["conda-forge/redis-server=7.2"]',)),
    Case("sqlite", PASSES, "1..100"),
    Case("fastapi", PASSES, "1..6"),
    Case("postgresql", PASSES, "1..6"),
    Case("postgresql", LOST, "1..20", ("config.env.PGOPTIONS=--synchronous_commit=off",)),
    Case("postgresql_isolation", ("isolation",), "1..40", most_faults=8),  # shrinking may reach its time limit
    Case("postgresql_isolation", PASSES, "1..4", ('config.packages=["postgresql-15"]',)),
    Case("beanstalkd", ("log line", "lost write", "unwritten value"), "1..200", most_faults=8),
    Case("beanstalkd", PASSES, "1..30",
         ('fuzz.faults=["partition","lose","delay","pause","clock","slow_disk","stall_disk","full_disk"]',)),
    Case("dqlite", PASSES, "1..10"),
    Case("galera", ("lost write",), "1..20", most_faults=8),
    Case("galera", PASSES, "1..3", ("config.env.FLUSH_AT_COMMIT=1",)),
    Case("lockstepd", PASSES, "1..20"),
    Case("lockstepd_services", PASSES, "1..20"),
]


def command(program, case, *words, cwd=None):
    return subprocess.run([sys.executable, "-B", ROOT / "tools/program.py", case.example,
                           *(f"--set={setting}" for setting in case.settings), *words],
                          env=os.environ | {"LOCKSTEP_PROGRAM": program.path}, capture_output=True, text=True,
                          timeout=LIMIT_SECONDS, cwd=cwd)


def build_hashicorp_raft():
    """Builds the example's server as its source says, and puts it on the PATH."""
    packages = pathlib.Path(os.environ["LOCKSTEP_PACKAGES"]).resolve()
    libraries = f"{packages}/golang-github-hashicorp-raft-boltdb-dev/usr/share/gocode:/usr/share/gocode"
    subprocess.run(["go", "build", "-o", packages / "built/hashicorp_raft", SCENARIOS / "programs/hashicorp_raft.go"],
                   env=os.environ | {"GO111MODULE": "off", "CGO_ENABLED": "0", "GOPATH": libraries}, check=True)
    os.environ["PATH"] += f":{packages}/built"


def check_finding(checks, program, case, name):
    with tempfile.TemporaryDirectory(prefix="lockstep-published-") as folder:
        out = pathlib.Path(folder, "results")
        done = command(program, case, "--seeds", case.seeds, cwd=folder)
        if not checks.equal(done.returncode, 0, f"{name}: finds a failure", done.stdout + done.stderr):
            return
        file = next(out.glob("fuzz/**/*.shrunk.json"))
        shrunk = json.loads(program.run("show", file).out)
        checks.that(shrunk["expect"]["violates"] in case.rules, f"{name}: violates one of {case.rules}", done.stdout)
        checks.that(len(shrunk.get("faults", [])) <= case.most_faults, f"{name}: the finding is small", shrunk)
        checks.that(list(out.glob("runs/**/report.html")), f"{name}: there is a report")
        again = program.run("run", file, "--fabric", "loop", "--no-write", limit=LIMIT_SECONDS)
        checks.that(again.code == 0 and f"digest: {again.verdict()['digest']}" in done.stdout,
                    f"{name}: the finding repeats with the same digest", again)


def check_control(checks, program, case, name):
    done = program.run("fuzz", SCENARIOS / f"programs/{case.example}.json", "--seeds", case.seeds, "--twice", 30,
                       *(f"--set={setting}" for setting in case.settings), "--no-write", limit=LIMIT_SECONDS)
    checks.equal(done.code, 0, f"{name}: passes, and its runs repeat", done.out + done.err)


def check_retried_read(checks, program):
    """The scenario needs n1 and then n3 as leaders, which depends on the seed."""
    def run(seed, *flags):
        return program.run("run", ROOT / "tests/programs/etcd_retried_read.json", "--fabric", "loop", "--no-write",
                           "--seed", seed, *flags, limit=LIMIT_SECONDS)
    seed = next((seed for seed in range(1, 61) if 'c1 get x found "old"' in run(seed).out), None)
    if checks.that(seed, "etcd: a retried read makes another read stale"):
        control = run(seed, "--set", "faults[3].delay.by=1 min")
        checks.equal(control.code, 0, "etcd: no read is stale if the retry does not arrive", control)


def check_spoiled_lock_file(checks, program):
    def run(*flags):
        return program.run("run", ROOT / "tests/programs/postgresql_spoiled_lock_file.json", "--fabric", "loop",
                           "--no-write", *flags, limit=LIMIT_SECONDS)
    plain = run("--set", "config.command=postgres -D data --config_file=/node/postgresql.conf")
    checks.that(plain.code == 1 and "bogus data in lock file" in plain.out, "PostgreSQL refuses its lock file", plain)
    example = run()
    checks.that(example.code == 0 and "could not write lock file" in example.out, "the example removes it", example)


def main():
    program, checks = program_from_arguments(__doc__), Checks()
    os.environ.setdefault("LOCKSTEP_PACKAGES", str(pathlib.Path(program.path).with_name("servers")))
    examples = {path.stem for path in SCENARIOS.glob("programs/*.json")}
    checks.equal({case.example for case in CASES}, examples, "every example has a case")
    for case in CASES:
        if sys.argv[2:] and case.example not in sys.argv[2:]:
            continue
        name = " ".join((case.example, *case.settings))
        fetched = command(program, case, "--fetch")
        if "conda-forge/" in fetched.stderr and not any(map(shutil.which, ("micromamba", "mamba", "conda"))):
            print(f"skipped {name}: {fetched.stderr}")
        elif checks.equal(fetched.returncode, 0, f"{name}: its packages are fetched", fetched.stderr):
            if case.example == "hashicorp_raft":
                build_hashicorp_raft()
            (check_finding if case.rules else check_control)(checks, program, case, name)
    if not sys.argv[2:] or "etcd" in sys.argv[2:]:
        check_retried_read(checks, program)
    if not sys.argv[2:] or "postgresql" in sys.argv[2:]:
        check_spoiled_lock_file(checks, program)
    return checks.finish()


if __name__ == "__main__":
    sys.exit(main())
