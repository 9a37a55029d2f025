#!/usr/bin/env python3
"""published_histories.py PROGRAM: every published history gets its published verdict.

Together they may take half a second of processor time.
The histories lie beside the checkout, in ../shared/data/linearizability with verdicts.csv (file, model,
linearizable). Exit 77, skipped, where they do not.
"""

import csv
import json
import sys

sys.dont_write_bytecode = True

from support import ROOT, Checks, processor_seconds_of_children, program_from_arguments  # noqa: E402

FOLDER = ROOT.parent / "shared" / "data" / "linearizability"
LIMIT_SECONDS = 0.5


def main():
    program = program_from_arguments(__doc__)
    if not (FOLDER / "verdicts.csv").exists():
        print(f"skipped: no {FOLDER / 'verdicts.csv'}")
        return 77
    checks = Checks()
    with open(FOLDER / "verdicts.csv", newline="", encoding="utf-8") as file:
        rows = list(csv.DictReader(file))
    best = None
    for _ in range(3):  # the first round also pays for cold caches
        start = processor_seconds_of_children()
        answers = []
        for model in sorted({row["model"] for row in rows}):
            files = [row["file"] for row in rows if row["model"] == model]
            answer = program.run("lin", "--model", model, "--json", *files, cwd=FOLDER)
            answers += [json.loads(line) for line in answer.out.splitlines()]
        seconds = processor_seconds_of_children() - start
        best = seconds if best is None else min(best, seconds)
    verdicts = {answer["file"]: answer for answer in answers}
    for row in rows:
        answer = verdicts.get(row["file"], {})
        expected = "linearizable" if row["linearizable"] == "true" else "violated"
        checks.equal(answer.get("verdict"), expected, row["file"], answer.get("text", ""))
        if expected == "violated":
            checks.that(answer.get("stuck") and answer["prefix"]["longest"],
                        f"{row['file']}: the operation that fits nowhere is found")
    checks.that(len(rows) == 72, "72 histories were published", len(rows))
    checks.that(best < LIMIT_SECONDS, f"all take less than {LIMIT_SECONDS} s of processor time", f"{best:.3f} s")
    print(f"{len(rows)} histories in {best:.3f} s")
    return checks.finish()


if __name__ == "__main__":
    sys.exit(main())
