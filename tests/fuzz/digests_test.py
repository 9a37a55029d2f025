#!/usr/bin/env python3
"""The same seeds give the same campaigns and shrunk findings as when digests.json was recorded.

digests_test.py PROGRAM {protocols,programs} [--rewrite]

Rewrite the record only for a change that is meant to give seeds another meaning, and say why in the commit.
"""

import hashlib
import json
import pathlib
import shlex
import shutil
import subprocess
import sys
import tempfile

sys.dont_write_bytecode = True
HERE = pathlib.Path(__file__).resolve().parent
sys.path += [str(HERE.parent / "cli"), str(HERE.parent.parent / "tools")]

from mutants import apply_patch  # noqa: E402
from programs_test import SCENARIO as TINY_STORE  # noqa: E402
from support import ROOT, Checks, in_parallel, program_from_arguments  # noqa: E402

RECORD = HERE / "digests.json"
EXAMPLES = "docs/examples"
ONLY_DENSE = "--without broad --without walks"
CORRECT = "--set 'config.command=./tiny_store correct'"

# The last seed and the arguments of each campaign. A name that ends in .patch plants that bug first.
CAMPAIGNS = {
    "protocols": {
        "built in, with uneven links and walks": (170, "raft"),
        "built in, walks": (20, "raft --walks"),
        "built in, with dense runs": (600, "two_phase_commit"),
        "Byzantine, all strategies": (300, "bracha"),
        "Byzantine, dense runs": (60, f"fast_bft {ONLY_DENSE}"),
        "Byzantine, walks": (100, "bracha --walks"),
        "ByzzFuzz": (10, "pbft --byzzfuzz 1,1,4"),
        "all strategies": (220, "abd.py"),
        "dense runs": (40, f"abd.py {ONLY_DENSE} --without epochs"),
        "epochs and feedback": (170, f"paxos.py {ONLY_DENSE}"),
        "walks": (100, "paxos.py --walks"),
        "a scenario file": (30, "abd.json"),
        "variations": (10, "abd.py --from abd.json"),
        "fixed values": (30, """abd.py --set nodes=3 --set 'fuzz.faults=["crash", "partition"]' --budget none"""),
        "final reads of a service": (30, "or_set.py"),
        "crowds": (150, f"or_set.py {ONLY_DENSE}"),
        "eclipses": (150, f"signed_echo.py {ONLY_DENSE}"),
        "several kinds of machine, with takeovers": (200, "bookkeeper.py --without broad"),
        "a finding of a built-in protocol": (300, "raft --set disk.lies=true"),
        "a finding of a service": (2000, "abd.py abd_no_write_back.patch"),
        "a finding of an invariant": (2000, "paxos.py paxos_promise_not_written.patch"),
        "a finding of liveness": (2000, "swim.py swim_dead_never_probed.patch"),
    },
    "programs": {
        "a server, broad runs": (12, f"store.json {CORRECT} --without crash-points"),
        "a server, crash points": (24, f"store.json {CORRECT}"),
        "a finding of a server": (40, "store.json"),
        "a Maelstrom program": (4, """echo.json --set 'fuzz.faults=["crash", "pause", "partition", "delay"]'"""),
        "a finding of a Maelstrom program": (5, "register.json"),
    },
}


def digest(value):
    return hashlib.sha256(json.dumps(value).encode()).hexdigest()[:16]


def scenario_digest(text):
    """Leaves out the paths, which differ between hosts, and the messages, which may be reworded."""
    scenario = json.loads(text)
    for key in ("protocol", "title", "why", "source"):
        scenario.pop(key, None)
    for key in ("bin", "args", "files_from"):
        scenario.get("config", {}).pop(key, None)
    return digest(scenario)


def prepare_protocols(folder):
    for pattern in ("*.py", "*.json"):
        for file in (ROOT / EXAMPLES).glob(pattern):
            shutil.copy(file, folder)


def prepare_programs(folder):
    subprocess.run(["cc", "-o", folder / "tiny_store", HERE / "tiny_store.c"], check=True)
    (folder / "store.json").write_text(json.dumps(TINY_STORE))
    for name, words, config in (("echo", ["echo"], {"rate": "10 /s"}),
                                ("register", ["lin-kv", "seq-kv"], {"rate": "30 /s", "key_count": 1})):
        config.update(bin=sys.executable, args=["-S", str(ROOT / "tests/maelstrom/node.py"), *words], workload=words[0])
        (folder / f"{name}.json").write_text(json.dumps(
            {"format": 1, "title": name, "protocol": "maelstrom", "nodes": 2, "duration": "1 s", "config": config}))


def observe(program, prepared, last_seed, arguments):
    with tempfile.TemporaryDirectory() as name:
        folder = pathlib.Path(shutil.copytree(prepared, pathlib.Path(name) / EXAMPLES))
        words = shlex.split(arguments)
        if words[-1].endswith(".patch"):
            apply_patch(ROOT / EXAMPLES / "bugs/development" / words.pop(), pathlib.Path(name))

        def output(*command):
            answer = program.run(*command, cwd=folder)
            assert answer.code in (0, 1), f"{command}: {answer}"
            return answer.out

        def run_digest(file):
            """The digest of a program's run depends on the host's C library and interpreter."""
            run = json.loads(output("run", file, "--fabric=loop", "--no-write", "--json"))
            return f"{run['steps']} steps" if run["protocol"] in ("programs", "maelstrom") else run["digest"]

        fuzz = ("fuzz", *words, f"--seeds=1..{last_seed}", "--twice=0")
        summary = json.loads(output(*fuzz, "--stop-at=1", "--corpus=corpus", "--json"))
        seen = {"strategies": dict(sorted(summary["strategies"]["used"].items())),
                "runs": digest([summary["judged"], summary["coverage"]["struck"], summary["coverage"]["witnesses"],
                                round(summary["simulated_seconds"], 3)])}
        if stored := sorted(scenario_digest(json.dumps(json.loads(file.read_text())["scenario"]))
                            for file in folder.glob("corpus/**/*.run")):
            seen["stored runs"] = digest(stored)
        if not summary["firsts"]:
            (folder / "last.json").write_text(text := output(*fuzz, f"--print={last_seed}"))
            return {**seen, "last scenario": scenario_digest(text), "last run": run_digest("last.json")}
        first, = summary["firsts"]
        shrunk = json.loads(output("shrink", first["file"], "--seconds=3600", "--json"))
        return {**seen, "first violation": f"seed {first['seed']}: {first['fingerprint']}",
                "finding": scenario_digest((folder / first["file"]).read_text()), "its run": run_digest(first["file"]),
                "shrunk": scenario_digest((folder / shrunk["file"]).read_text()), "candidates": shrunk["runs"]}


def main():
    program, checks, group = program_from_arguments(__doc__), Checks(), sys.argv[2]
    campaigns = CAMPAIGNS[group]
    with tempfile.TemporaryDirectory() as prepared:
        {"protocols": prepare_protocols, "programs": prepare_programs}[group](pathlib.Path(prepared))
        seen = dict(zip(campaigns, in_parallel(lambda one: observe(program, prepared, *one), campaigns.values())))
    record = json.loads(RECORD.read_text())
    if sys.argv[3:] == ["--rewrite"]:
        record[group] = seen
        RECORD.write_text(json.dumps(record, indent=2) + "\n")
    checks.equal(list(seen), list(record[group]), "each campaign has a record")
    for name, (last_seed, arguments) in campaigns.items():
        expected = record[group].get(name, {})
        checks.equal("shrunk" in seen[name], name.startswith("a finding"), f"{name}: only a bug is found", seen[name])
        for key in {**expected, **seen[name]}:
            checks.equal(seen[name].get(key), expected.get(key), f"{name}: {key}",
                         f"fuzz {arguments} --seeds 1..{last_seed}")
    return checks.finish()


if __name__ == "__main__":
    sys.exit(main())
