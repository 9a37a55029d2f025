#!/usr/bin/env python3
"""Queues, logs with offsets and transactions on lists, against a server with chosen flaws.

workloads_test.py PROGRAM [basics|details]
"""

import json
import pathlib
import sys
import tempfile
from typing import Any

sys.dont_write_bytecode = True
HERE = pathlib.Path(__file__).resolve().parent
sys.path.insert(0, str(HERE.parent / "cli"))

from clients_test import Cases  # noqa: E402
from support import program_from_arguments  # noqa: E402

Fields = dict[str, Any]
QUEUE = {"mix": {"enqueue": 2, "dequeue": 1}}
LOG = {"mix": {"send": 2, "poll": 1}}
LISTS = {"transactions": "lists", "appends_per_key": 8}
STRICT = {"strict": True}


class Workloads(Cases):
    def play(self, flaw: str, load: Fields, client: Fields | None = None, expect: Fields | None = None,
             config: Fields | None = None, nodes: int = 1) -> Any:
        generated = {} if "script" in load else {"rate": "100 /s", "operations": 24, "keys": 2}
        scenario = {
            "format": 1, "title": flaw, "protocol": "programs", "nodes": nodes, "duration": "1 s",
            "config": {"command": ["python3", "-S", str(HERE / "workloads_server.py"), flaw], "ports": 8000,
                       "recovery_timeout": "3 s", **(config or {}),
                       "client": {"command": ["python3", "-S", str(HERE / "workloads_client.py")],
                                  "restart": "timeout", **(client or {})}},
            "workload": {"clients": 1, "backoff": "1 ms", **generated, **load}, "expect": expect or {}}
        (self.folder / "case.json").write_text(json.dumps(scenario))
        return self.program.run("run", "case.json", "--fabric", "loop", cwd=self.folder)

    def lin(self) -> int:
        run, = self.folder.glob("results/runs/*/latest")
        return int(self.program.run("lin", run).code)


def script(*operations: Fields) -> Fields:
    return {"script": [{"at": f"{10 * place} ms", "client": "c1", **one} for place, one in enumerate(operations, 1)]}


def basics(cases: Workloads) -> None:
    play, ends = cases.play, cases.ends
    ends("a correct queue", play("none", QUEUE, expect=STRICT), "pass", "lost write", "unwritten value", "recovery")
    ends("a queue loses messages", play("forgets", QUEUE), "violated", "lost write: #", "found the queue empty")
    ends("duplicates are counted", play("repeats", QUEUE), "pass", "deliveries repeated a message")
    ends("an endless drain", play("endless", QUEUE), "undecided", "never ran out of messages")
    ends("a correct log", play("none", LOG, expect=STRICT), "pass", "lost write", "offset order", "duplicate value")
    ends("an offset is used twice", play("forgets", LOG), "violated", "offset conflict: ")
    ends("the end of a log is lost", play("truncates", LOG), "violated", "lost write: ", "the final poll #")
    ends("correct transactions", play("none", {}, LISTS, STRICT), "pass", "isolation", "lost write")
    ends("transactions on snapshots", play("skews", {}, LISTS), "violated", "isolation: ", "cycle")
    cases.checks.equal(cases.lin(), 1, "lin finds the cycle too")


def queues(cases: Workloads) -> None:
    play, ends = cases.play, cases.ends
    ends("a queue invents", play("invents", QUEUE), "violated", "unwritten value: the dequeue #", "ghost")
    ends("a failed enqueue appears", play("denies", QUEUE), "violated", "was reported as failed")
    ends("the drain waits for hidden messages", play("hides", QUEUE, expect=STRICT), "pass")
    cases.checks.that(cases.lin() != 0, "lin does not pass a history that it cannot check")
    ends("a dequeue of unknown outcome names its message", play("breaks", QUEUE, expect=STRICT), "pass")
    ends("the drain must see what it removes", play("swallows", QUEUE), "undecided", "removed messages unseen")
    lines = {"enqueue": {"q": "a"}}, {"enqueue": {"q": "b"}}, {"dequeue": "q"}
    ends("the workload need not", play("swallows", script(*lines)), "pass", "warning: 1 of 2 acknowledged messages")
    ends("a drain fails", play("dies", QUEUE), "violated", "recovery: the final dequeue of k2")
    ends("no pass without that rule", play("dies", QUEUE, expect={"ignore": ["recovery"]}), "undecided")
    ends("no enqueue succeeds", play("refuses", QUEUE), "undecided", "no write succeeded")
    ends("nothing is enqueued", play("none", {"mix": {"dequeue": 1}}), "undecided", "no write succeeded")
    rounds = {"settle": "10 ms", "breaks": [{"from": "100 ms", "until": "500 ms"}]}
    for name, load in (("queue", QUEUE), ("log", LOG)):
        ends(f"a {name} has rounds", play("none", load, expect=STRICT, config=rounds), "pass", "later rounds")
        for readers in ("each", "any"):
            ends(f"a {name} is read from {readers} node", play("none", load, {"final_reads": readers}, STRICT, nodes=2),
                 "pass")
    ends("two nodes lack a message", play("truncates", LOG, nodes=2), "violated", "lost write: ")
    ends("a queue has no puts", play("none", {"mix": {"enqueue": 1, "put": 1}}), 65, "only with own operations")
    ends("nor a model", play("none", QUEUE, expect={"consistency": "causal"}), 65, "no consistency model")
    own = play("forgets", QUEUE, {"operations": ["enqueue", "dequeue"]}, {"linearizable": False})
    ends("own operations may have these names", own, "pass")


def logs(cases: Workloads) -> None:
    play, ends = cases.play, cases.ends
    ends("a poll skips", play("skips", LOG), "violated", "skipped offset: ")
    ends("a poll goes back", play("rewinds", LOG), "violated", "offset order: ")
    ends("a message has two offsets", play("repeats", LOG), "violated", "duplicate value: ")
    ends("a failed send appears", play("denies", LOG), "violated", "unwritten value: ", "whose send had failed")
    ends("the final polls wait", play("hides", LOG, expect=STRICT), "pass")
    ends("nothing is sent", play("none", {"mix": {"poll": 1}}), "undecided", "no write succeeded")
    ends("an offset is a number", play("garbles", LOG), 65, "needs an offset")
    lines = {"send": {"q": "a"}}, {"poll": "q"}, {"poll": {"q": "0"}}
    ends("a script polls", play("none", script(*lines), expect=STRICT), "pass")
    ends("it sends a message once", play("none", script(lines[0], lines[0])), 65, "is sent twice")


def lists(cases: Workloads) -> None:
    play, ends = cases.play, cases.ends
    weak = {"consistency": "read-committed"}
    ends("snapshots are committed", play("skews", {}, LISTS, weak), "pass", "isolation")
    history, = cases.folder.glob("results/runs/*/latest/history.ndjson")
    cases.checks.that("k1.1" in history.read_text(), "the keys are replaced")
    cases.checks.equal(cases.lin(), 0, "lin agrees")
    ends("appends are lost", play("forgets", {}, LISTS, weak), "violated", "lost write: #")
    ends("an element is invented", play("invents", {}, LISTS, weak), "violated", "unwritten value: the read #")
    steps = script({"transact": {"x": "append x 1, append x 2, get x"}}, {"get": "x"})
    ends("a script appends", play("none", steps, LISTS, STRICT), "pass")
    ends("only to lists", play("none", steps), 65, "change config.client.transactions")


def main() -> int:
    groups = {"basics": [basics], "details": [queues, logs, lists]}
    with tempfile.TemporaryDirectory() as folder:
        cases = Workloads(program_from_arguments(__doc__), pathlib.Path(folder))
        for name in sys.argv[2:] or groups:
            for group in groups[name]:
                group(cases)
        return int(cases.checks.finish())


if __name__ == "__main__":
    sys.exit(main())
