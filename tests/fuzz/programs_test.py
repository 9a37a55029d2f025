#!/usr/bin/env python3
"""Campaigns and `shrink` for unmodified programs, with the server in tiny_store.c.

programs_test.py PROGRAM
"""

import json
import os
import pathlib
import shutil
import subprocess
import sys
import tempfile

sys.dont_write_bytecode = True
HERE = pathlib.Path(__file__).resolve().parent
sys.path.insert(0, str(HERE.parent / "cli"))

from support import ROOT, Checks, program_from_arguments  # noqa: E402

SCENARIO = {
    "format": 1, "title": "A tiny store", "protocol": "programs", "nodes": 1, "duration": "3 s",
    "config": {"command": "./tiny_store hasty", "ports": 8080, "settle": "100 ms", "client": {"http": {
        "put": {"path": "/{key}", "body": "{value}"}, "get": {"path": "/{key}", "absent": 404}}}},
    "workload": {"clients": 2, "rate": "20 /s", "keys": 16, "mix": {"put": 3, "get": 1}, "timeout": "300 ms"}}
CORRECT = ("--set", "config.command=./tiny_store correct")


def finds_and_shrinks(run, folder, checks):
    # A finding with a crash point needs its earlier writes, and one with a failed sync needs a second fault.
    campaign = ("fuzz", "store.json", "--seeds", "1..40", "--stop-at", 1, "--without", "crash-points", "--json",
                "--set", 'fuzz.faults=["crash", "partition", "pause", "kill"]')
    found = run(*campaign, "--corpus", "corpus")
    if not checks.equal(found.code, 1, "the campaign finds the hasty reply", found):
        return
    first, = found.json()["firsts"]
    checks.equal(first["rule"], "lost write", "the finding is a lost write", first["text"])
    parallel = run(*campaign, "--jobs", 3, "--no-write").json()
    checks.equal((parallel["runs"], parallel["firsts"][0]["text"]), (found.json()["runs"], first["text"]),
                 "three jobs find the same")

    shrunk = run("shrink", first["file"], "--json")
    if not checks.equal(shrunk.code, 0, "the finding shrinks", shrunk):
        return
    told = shrunk.json()
    checks.equal((told["rule"], told["faults"], told["operations"]), ("lost write", 1, 1),
                 "one write and one fault are left")
    checks.that(told["runs"] <= 40, "shrinking takes few runs", told["runs"])
    checks.that((folder / told["report"]).is_file(), "the shrunk scenario comes with its report")
    small = json.loads((folder / told["file"]).read_text())
    checks.equal(small["config"]["command"], SCENARIO["config"]["command"], "the command stays")
    checks.that("crash" in small["faults"][0], "the fault is a power failure", small["faults"])
    (folder / "elsewhere").mkdir()
    shutil.copy(folder / told["file"], folder / "elsewhere" / "moved.json")
    moved = run("run", "moved.json", "--quiet", "--no-write", cwd=folder / "elsewhere")
    checks.equal(moved.verdict().get("digest"), told["digest"], "a moved file has the same digest", moved)

    fixed = run("fuzz", "store.json", "--seeds", 2, "--corpus", "corpus", "--json", *CORRECT)
    stored = fixed.json()["corpus"]["findings"]
    checks.equal((fixed.code, stored["replayed"], stored["failed"]), (0, 1, 0),
                 "the corpus replays the finding with the corrected command", fixed)


def injected(campaign):
    return {one["kind"] for one in campaign["coverage"]["struck"]} - {"heal", "restart", "resume"}


def controls_pass(run, checks):
    answer = run("fuzz", "store.json", "--seeds", "1..23", "--twice", 30, "--no-write", "--json", *CORRECT,
                 "--without", "crash-points")
    told = answer.json()
    checks.equal((answer.code, told["runs"]), (0, 23), "the correct server passes", told["firsts"])
    checks.that(told["twice"] > 1 and told["repeated"] == told["twice"], "its runs repeat", told["twice"])
    checks.equal(injected(told),
                 {"crash", "kill", "partition", "pause", "clock", "slow_disk", "stall_disk", "full_disk", "fail_sync",
                  "lose", "delay"}, "23 seeds inject every kind of fault")
    kills = run("fuzz", "store.json", "--seeds", "1..5", "--no-write", "--json", "--set", "fuzz.faults=kill")
    checks.equal((kills.code, injected(kills.json())), (0, {"kill"}), "the hasty server survives kills")


def names_the_leak(run, folder, checks):
    leaky = ("--set", f"config.command=./tiny_store leaky {folder}/starts")
    answer = run("fuzz", "store.json", "--seeds", 2, *leaky)
    checks.equal(answer.code, 3, "a campaign that does not repeat is no pass", answer)
    for part in ("the bytes that n1 sent to c", "differ at offset 24", "Starts: 2", "Starts: 3",
                 "1 run twice, and 0 of them repeated exactly", f"{folder}/starts"):
        checks.that(part in answer.out, f"the campaign says '{part}'", answer.out)
    again = run("run", "store.json", "--twice", "--no-write", "--quiet", *leaky)
    checks.that(again.code == 3 and "differ at offset 24" in again.out, "run --twice names the bytes too", again)


def refuses_mistakes(run, checks):
    for setting, message in (('fuzz.faults=["kil"]', "kill"), ('fuzz.targets=["n2"]', "fuzz.targets"),
                             ("fuzz.from=3 s", "make the run longer"), ("config.command=./absent", "absent"),
                             ("config.client.port=81", "no operation succeeds")):
        answer = run("fuzz", "store.json", "--seeds", 1, "--no-write", "--set", setting)
        checks.that(answer.code == 65 and message in answer.err, f"{setting} is refused", answer)


def works_from_python(program, folder, checks):
    code = ("import lockstep; c = lockstep.fuzz('store.json', seeds='1..2', fuzz__faults=['pause']);"
            "print(c.passed, c.summary['repeated'])")
    env = {**os.environ, "PYTHONPATH": str(ROOT / "sdk" / "python"), "LOCKSTEP_PROGRAM": program.path}
    done = subprocess.run([sys.executable, "-B", "-c", code], cwd=folder, env=env, capture_output=True, text=True)
    checks.equal(done.stdout, "True 1\n", "lockstep.fuzz() takes the file", done.stderr)


def main():
    program, checks = program_from_arguments(__doc__), Checks()
    with tempfile.TemporaryDirectory() as name:
        folder = pathlib.Path(name)
        subprocess.run(["cc", "-o", folder / "tiny_store", HERE / "tiny_store.c"], check=True)
        (folder / "store.json").write_text(json.dumps(SCENARIO))

        def run(*arguments, cwd=folder):
            return program.run(*arguments, cwd=cwd)

        finds_and_shrinks(run, folder, checks)
        controls_pass(run, checks)
        names_the_leak(run, folder, checks)
        refuses_mistakes(run, checks)
        works_from_python(program, folder, checks)
    return checks.finish()


if __name__ == "__main__":
    sys.exit(main())
