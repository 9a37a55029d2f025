#!/usr/bin/env python3
"""Log lines that are failures, and assertions in the format of Antithesis's SDK. The servers are shell scripts.

output_checks_test.py PROGRAM
"""

import json
import pathlib
import sys
import tempfile
from typing import Any

sys.dont_write_bytecode = True
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parent.parent / "cli"))

from clients_test import Cases  # noqa: E402
from support import program_from_arguments  # noqa: E402

Fields = dict[str, Any]
VARIABLE = "ANTITHESIS_SDK_LOCAL_OUTPUT"
SDK = {"env": {VARIABLE: "sdk.jsonl"}}
STRICT = {"strict": True}
FIRST_START = "test ! -e mark && echo > mark && sync"


def assertion(kind: str, message: str, holds: bool, hit: bool = True, must_hit: bool = True) -> str:
    return json.dumps({"antithesis_assert": {
        "assert_type": kind, "message": message, "id": message, "hit": hit, "must_hit": must_hit, "condition": holds,
        "location": {"file": "store.go", "begin_line": 12}, "details": {"index": 7}}})


def write(*lines: str) -> str:
    """Truncates the file, as the SDK does."""
    return "printf '%s\\n' " + " ".join(f"'{line}'" for line in lines) + f' > "${VARIABLE}"'


HOLDS, FAILS = assertion("always", "sorted", True), assertion("always", "sorted", False)


class Scripts(Cases):
    def play(self, commands: str, config: Fields, *words: str, **more: Any) -> Any:
        scenario = {"format": 1, "title": "output", "protocol": "programs", "nodes": 1, "duration": "1 s",
                    "config": {"command": ["/bin/sh", "-c", f"{commands}; exec sleep 600"], **config}, **more}
        (self.folder / "case.json").write_text(json.dumps(scenario))
        command, *flags = words or ("run", "--fabric", "loop")
        return self.program.run(command, "case.json", "--no-write", *flags, cwd=self.folder)


def log_lines(cases: Scripts) -> None:
    play, ends = cases.play, cases.ends
    patterns = {"fail_on_log": ["[ERROR]", "index * is corrupt"], "allow_in_log": "[ERROR] no route"}
    ends("harmless lines", play("echo is corrupt: index 3; echo E; echo '[ERROR] no route'", patterns, expect=STRICT),
         "pass", "checked: log line")
    ends("a pattern matches", play("echo the index 3 is corrupt now >&2", patterns), "violated",
         "log line: n1 logged 'the index 3 is corrupt now' at ")
    ends("the start-up counts", play("echo '[ERROR] a'", {**patterns, "times_from": "ready", "ready": "a"}), "violated",
         "during the start-up")
    ends("a line needs no end", play("printf '[ERROR] a'", patterns), "violated", "log line: ")
    ends("silence is a warning", play("true", patterns), "pass", "n1 logged nothing, so 'log line' was not checked")
    ends("and no strict pass", play("test {name} = n2 || echo a", patterns, nodes=2, expect=STRICT), "undecided",
         "n2 logged nothing")
    ends("a pattern is not empty", play("true", {"fail_on_log": [""]}), 65, "config.fail_on_log")
    plain = play("echo '[ERROR]'", {})
    cases.checks.that("log line" not in plain.out and "assertion" not in plain.out, "nobody has asked", plain)


def assertions(cases: Scripts) -> None:
    play, ends = cases.play, cases.ends
    harmless = write('{"antithesis_sdk": 1}', assertion("always", "sorted", False, hit=False), HOLDS,
                     assertion("reachability", "dead", False, hit=False, must_hit=False),
                     assertion("sometimes", "full", False), assertion("reachability", "alive", True))
    ends("true assertions", play(harmless, SDK, expect={**STRICT, "sometimes": ["assertion: alive"]}), "pass",
         "server assertion")
    ends("a false 'sometimes' is not met", play(harmless, SDK, expect={"sometimes": ["assertion: full"]}), "violated")
    ends("a false 'always'", play(write(FAILS), SDK), "violated",
         "server assertion: n1 failed the assertion 'sorted' at ", '(store.go:12), with the details {"index":7}')
    ends("an 'unreachable'", play(write(assertion("reachability", "dead", False, must_hit=False)), SDK), "violated",
         "reached the unreachable 'dead'")
    ends("no assertion is written", play("true", SDK, expect=STRICT), "undecided", "no program wrote an assertion")
    ends("none is evaluated", play(write(assertion("always", "sorted", False, hit=False)), SDK), "pass",
         "no 'always' assertion was evaluated")
    ends("a line is unreadable", play(write(HOLDS, FAILS[:-9]), SDK), "undecided", "Lockstep cannot read")
    unfinished = f"{write(HOLDS)}; printf %s '{FAILS[:40]}' >> ./sdk.jsonl"
    ends("a line has no end", play(unfinished, SDK, expect=STRICT), "undecided", "never finished the assertion")
    halves = f"exec 3> ./sdk.jsonl; printf %s '{FAILS[:40]}' >&3; {write(HOLDS)}; printf %s '{FAILS[40:]}' >&3"
    ends("two writers do not mix", play(halves, SDK), "violated", "server assertion: ")


def faults(cases: Scripts) -> None:
    play, ends = cases.play, cases.ends
    once = f"if {FIRST_START}; then {write(FAILS)}; else {write(HOLDS)}; fi"
    for fault in ("kill", "crash"):
        ends(f"an assertion survives a {fault}", play(once, SDK, faults=[{"at": "0.5 s", fault: "n1", "for": "0.1 s"}]),
             "violated", "server assertion: ")
    ends("and a full disk", play(f"sleep 0.3; {write(FAILS)}", SDK, faults=[{"at": "0.1 s", "full_disk": "n1"}]),
         "violated", "server assertion: ")
    for config in ({}, SDK):
        upgrade = {"command": ["/bin/sh", "-c", f"{write(FAILS)}; exec sleep 600"], "env": {VARIABLE: "new.jsonl"}}
        ends("an upgrade may name the file", play("true", {**config, "upgrade": upgrade},
                                                  faults=[{"at": "0.5 s", "upgrade": "n1", "for": "0.1 s"}]),
             "violated", "server assertion: ")
    at_point = [{"when": "n1 reaches crash point 1", "kill": "it"}]
    ends("the file has no crash point", play(write(FAILS), SDK, faults=at_point), "violated", "server assertion: ",
         "was never triggered")
    digests = {play("echo > a; sync", config).verdict()["digest"] for config in ({}, SDK, {"fail_on_log": "a"})}
    cases.checks.equal(len(digests), 1, "the checks change no digest")


def campaigns(cases: Scripts) -> None:
    declared = [assertion("sometimes", name, False, hit=False) for name in ("restarted", "full")]
    commands = f"{write(HOLDS, *declared)}; {FIRST_START} || {write(assertion('sometimes', 'restarted', True))}"
    words = ("fuzz", "--seeds", "1..4", "--jobs", "1")
    cases.ends("a campaign reports the conditions", cases.play(commands, SDK, *words, fuzz={"faults": ["kill"]}),
               "pass", "coverage conditions of the programs: 2 of 3 met\n  never met: assertion: full\n")


def main() -> int:
    with tempfile.TemporaryDirectory() as folder:
        cases = Scripts(program_from_arguments(__doc__), pathlib.Path(folder))
        for group in (log_lines, assertions, faults, campaigns):
            group(cases)
        return int(cases.checks.finish())


if __name__ == "__main__":
    sys.exit(main())
