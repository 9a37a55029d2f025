"""shrink with little time, with slow runs, and with the limits that a protocol declares."""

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


# Fails in the twelfth step of n1, whatever the nodes, links and settings are.
TICKER = """
import time
from dataclasses import dataclass
from lockstep_machine import Fuzzing, Machine, invariant, on_message

@dataclass
class Tick:
    pass

class Ticker(Machine):
    fuzzing = Fuzzing(faults=["cut"], min_nodes=4)

    def __init__(self):
        self.ticks = 0

    def start(self):
        if self.id == 1:
            self.send(1, Tick())

    @on_message
    def tick(self, sender: int, message: Tick):
        time.sleep(PAUSE)
        self.ticks += 1
        if self.ticks < 12:
            self.send(1, Tick())

@invariant
def few_ticks(cluster):
    assert all(node.ticks < 12 for node in cluster)
"""


def shrink_ticker(context, folder, pause, *flags):
    (folder / "ticker.py").write_text(TICKER.replace("PAUSE", str(pause)))
    (folder / "ticker.json").write_text(json.dumps({
        "format": 1, "title": "Ticks", "protocol": "ticker.py", "nodes": 6, "duration": "1 s",
        "network": {"ordering": "fifo", "latency": "2 ms"}}))
    return context.program.run("shrink", "ticker.json", "--json", *flags, cwd=folder)


def check_declared_limits(context):
    with context.scratch() as folder:
        answer = shrink_ticker(context, folder, 0, "--seconds", 600, "--patience", 60)
        context.checks.equal(answer.json().get("nodes"), 4, "min_nodes remain", answer)
        small = json.loads((folder / "ticker.shrunk.json").read_text())
        context.checks.equal(small.get("network"), {"ordering": "fifo"}, "the links stay FIFO")


def check_slow_run(context):
    with context.scratch() as folder:
        answer = shrink_ticker(context, folder, 0.6, "--patience", 6, "--seconds", 1)
        context.checks.equal(answer.json().get("rule"), "few ticks", "a slow run keeps its rule", answer)


def check_hung_run(context):
    with context.scratch() as folder:
        answer = shrink_ticker(context, folder, 5, "--patience", 1, "--rule", "few ticks")
        context.checks.that(answer.code == 2 and "made no progress" in answer.err, "a hang is named", answer)


CHECKS = (check_time_is_over, check_declared_limits, check_slow_run, check_hung_run)
