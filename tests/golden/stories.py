#!/usr/bin/env python3
"""Every scenario file passes: with its own seed and three others on the loop, and on SimGrid.

stories.py PROGRAM

A story that holds for one seed only is an anecdote. Those that expect a violation pass when it is
found. With its own seed and one other, both fabrics must also compute the same digest, unless the
scenario needs what only SimGrid models.
"""

import json
import pathlib
import sys

sys.dont_write_bytecode = True
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parent.parent / "cli"))

from support import Checks, in_parallel, program_from_arguments, stories  # noqa: E402

OTHER_SEEDS = (2, 3, 4)
FEWEST = {"raft": 16, "bully": 4, "lamport": 6}


def why_not_comparable(effective):
    network = effective.get("network", {})
    if "platform" in network:
        return "it has a platform of its own"
    if not network.get("queues", True):
        return "without queues, only SimGrid shares bandwidth"
    return ""


def check_story(program, story):
    checks = Checks()

    def digest(fabric, *flags):
        answer = program.run("run", story, "--fabric", fabric, *flags, "--no-write", "--quiet")
        checks.that(answer.code == 0 and answer.verdict().get("verdict") == "pass" and answer.verdict().get("digest"),
                    f"lockstep run {story} --fabric {fabric} {' '.join(flags)}", answer)
        return answer.verdict().get("digest")

    own = digest("loop", *["--twice"] * story.startswith("scenarios/regressions/"))
    others = [digest("loop", "--seed", str(seed)) for seed in OTHER_SEEDS]
    if not program.has_simgrid:
        return checks
    on_simgrid = digest("simgrid")
    shown = program.run("show", story)
    if not checks.equal(shown.code, 0, f"{story}: show prints it", shown):
        return checks
    if reason := why_not_comparable(json.loads(shown.out)):
        print(f"not compared: {story}: {reason}")
        return checks
    checks.equal([on_simgrid, digest("simgrid", "--seed", str(OTHER_SEEDS[0]))], [own, others[0]],
                 f"{story}: SimGrid and the loop agree with its own seed and seed {OTHER_SEEDS[0]}",
                 "compare the outputs of --trace to find the first step that differs")
    return checks


def main():
    program = program_from_arguments("stories.py PROGRAM")
    checks = Checks()
    for protocol, fewest in FEWEST.items():
        count = sum(story.startswith(f"scenarios/{protocol}/") for story in stories())
        checks.that(count >= fewest, f"there are at least {fewest} stories of {protocol}", count)
    for of_story in in_parallel(lambda story: check_story(program, story), stories()):
        checks.held += of_story.held
        checks.failed += of_story.failed
    if not program.has_simgrid:
        print("not run on SimGrid: this build has none")
    return checks.finish()


if __name__ == "__main__":
    sys.exit(main())
