"""shrink whose time is over while candidates still run."""

import json

# Every candidate that keeps the load is slow, and there are hundreds.
STORY = {"format": 1, "title": "Slow to shrink", "protocol": "raft", "nodes": 5, "duration": "120 s",
         "config": {"check_quorum": False, "reads": "local"},
         "workload": {"clients": 4, "rate": "60 /s", "keys": 2, "mix": {"put": 1, "get": 2},
                      "timeout": "1 s", "attempt_timeout": "400 ms"},
         "faults": [{"at": "110 s", "partition": [["leader", "any", "c1"], ["rest"]]}],
         "expect": {"linearizable": True}}


def check_time_is_over(context):
    checks, program = context.checks, context.program
    with context.scratch() as folder:
        (folder / "slow.json").write_text(json.dumps(STORY))
        answer = program.run("shrink", "slow.json", "--seconds", 1, "--jobs", 4, "--patience", 60, "--json", cwd=folder)
        checks.equal(answer.code, 0, "what there is by then is written", answer)
        run = program.run("run", "slow.shrunk.json", "--fabric", "loop", "--no-write", "--json", cwd=folder)
        checks.that(answer.json().get("text") in [one["text"] for one in run.json().get("violations", [])],
                    "and goes wrong as shrink says", run)


CHECKS = (check_time_is_over,)
