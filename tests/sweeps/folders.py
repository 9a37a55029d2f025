#!/usr/bin/env python3
"""Every sweep keeps a folder of its own, and who reads without its stamp sees the newest whole.

folders.py PROGRAM
"""

import csv
import importlib.util
import os
import shutil
import signal
import subprocess
import sys
import tarfile
import time

from common import NAME, ROOT, SMALL, STORY, TABLES, Checks, files, newest, one_line, scratch, shown
from support import answer_of, in_parallel, program_from_arguments

RELEASED = ROOT / "tests/released/data/f885ff7/results.tar.xz"
TINY = (STORY, "--set", "expect={}", "--set", "faults=[]", "--set", "duration=1 s", "--quiet")


def runs(count):
    return "--set", f'sweep={{"repeat": {count}}}'


def seeds(table):
    return [row["seed"] for row in csv.DictReader(table.decode().splitlines())]


def check_nothing_overwritten(checks, program):
    with scratch() as place:
        (place / "other").mkdir()
        (place / "other" / STORY.name).write_bytes(STORY.read_bytes().replace(b'"nodes": 5', b'"nodes": 3'))
        home, kept = place / "out" / NAME, []
        for words in ((*TINY, *runs(3)), (*TINY, *runs(4)),
                      (place / "other" / STORY.name, *TINY[1:], *runs(5))):
            answer = program.run("sweep", *words, "--out", place / "out")
            checks.equal(answer.code, 0, "a sweep", answer)
            checks.that(str(newest(home) / "runs.csv") in answer.out, "it says where it is", answer)
            kept.append((newest(home), files(newest(home))))
            checks.that(shown(home) == kept[-1][1], "without a stamp it is the newest")
        checks.equal([len(seeds(tables["runs.csv"])) for _, tables in kept], [3, 4, 5], "three sweeps")
        checks.that(all(files(folder) == tables for folder, tables in kept), "and each is as it was left")
        answer = program.run("sweep", *TINY, *runs(3), "--out", place / "out")
        checks.that(answer.code == 0 and len(list(home.glob("2*"))) == 4, "a finished one is run again beside itself")


def check_at_once(checks, program):
    with scratch() as place:
        home = place / NAME
        numbers = range(2, 10)
        answers = in_parallel(lambda n: program.run("sweep", *TINY, *runs(n), "--out", place),
                              numbers)
        checks.that(all(answer.code == 0 for answer in answers), "many at once", answers)
        found = sorted(len(seeds((folder / "runs.csv").read_bytes())) for folder in home.glob("2*"))
        checks.equal(found, list(numbers), "each has its folder")
        checks.equal({path.name for path in home.iterdir() if not path.name.startswith("2")}, TABLES | {"latest"},
                     "and nothing else is left")


def check_readers(checks, program):
    """Tables are read all the time while sweeps end; each answer is a whole table."""
    with scratch() as place:
        home, lengths = place / NAME, set()
        program.run("sweep", *TINY, *runs(2), "--out", place)
        process = subprocess.Popen(
            ["sh", "-c", 'for n in 3 4 5 6 7 8; do "$@" --set sweep="{\\"repeat\\":$n}" || exit 1; done', "sh", program.path,
             "sweep", *map(str, TINY), "--out", str(place)], stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL)
        while process.poll() is None:
            table = (home / "runs.csv").read_bytes()
            lengths.add(len(seeds(table)))
            checks.that(table.endswith(b"\n") and (home / "manifest.json").exists(), "whole at any instant")
        checks.equal(process.returncode, 0, "the sweeps")
        checks.that(lengths <= set(range(2, 9)), "every table is one of theirs", lengths)


def check_killed_anywhere(checks, program):
    """Whenever it dies, what was finished before is there, and the same command ends it."""
    with scratch() as place:
        home = place / NAME
        program.run("sweep", *TINY, *runs(2), "--out", place)
        before, expected = files(newest(home)), None
        words = ("sweep", *TINY, *runs(40), "--shards", "8", "--out", place)
        for delay in (0.01, 0.03, 0.05, 0.08, 0.12, 0.2):
            process = program.start(*words)
            time.sleep(delay)
            process.send_signal(signal.SIGKILL)
            answer_of(process)
            checks.that(len(seeds(shown(home)["runs.csv"])) in (2, 40), "a whole table is shown")
            answer = program.run(*words)
            checks.equal(answer.code, 0, "the same command ends it", answer)
            expected = expected or files(newest(home))
            checks.that(files(newest(home)) == expected, "to the same bytes", sorted(files(newest(home))))
        checks.that(before in [files(folder) for folder in home.glob("2*")], "the first sweep is still there")
        checks.equal(list(home.glob("*/shards*")), [], "and nothing is left unfinished")


def check_abandoned(checks, program):
    """A sweep removes the folders that a kill leaves just before or after a rename, and no other folders."""
    with scratch() as place:
        home = place / NAME
        program.run("sweep", *TINY, *runs(2), "--out", place)
        abandoned = [home / "20260101T000000Z-seed1.partial/shards", newest(home) / "shards.old"]
        others = [home / "20260101T000001Z-seed1.partial", home / "notes.partial/shards"]
        for folder in abandoned + others:
            folder.mkdir(parents=True)
            (folder / "plan.json").write_text("{")
        checks.equal(program.run("sweep", *TINY, *runs(3), "--out", place).code, 0, "the next sweep")
        checks.equal([folder for folder in abandoned + others if folder.exists()], others, "the remaining folders")


def check_unstamped(checks, program):
    """Tables of a version without stamps keep their place until others take it, and then have a folder."""
    with scratch() as place:
        home = place / NAME
        program.run("sweep", *TINY, *runs(2), "--out", place)
        old = files(newest(home))
        shutil.rmtree(home)
        home.mkdir()
        for name, content in old.items():
            (home / name).write_bytes(content)
        (home / "notes.txt").write_text("mine")
        for word in ("stats", "replay", "sweep"):
            checks.equal(program.run(word, home).code, 0, f"{word} of tables without a stamp")
        checks.equal(program.run("sweep", *TINY, *runs(3), "--out", place).code, 0, "a sweep")
        checks.equal(len(seeds(shown(home)["runs.csv"])), 3, "is the newest")
        checks.that(old in [files(folder) for folder in home.glob("2*")], "the old tables have a folder of their own")
        checks.equal((home / "notes.txt").read_text(), "mine", "and nothing else was touched")


def check_released(checks, program):
    with scratch() as place:
        with tarfile.open(RELEASED) as archive:
            archive.extractall(place)
        sweep, run = place / "raft-paper_wan_elections", place / "raft-leader_partitioned/latest"
        before = files(sweep)
        for words in (("stats", sweep), ("stats", run), ("compare", run, run), ("sweep", sweep),
                      ("report", sweep, run, "-o", place / "page.html")):
            checks.equal(program.run(*words).code, 0, f"{words[0]} of what was released", words)
        answer = program.run("replay", sweep)
        checks.that(answer.code in (0, 3) and "60 of 60 runs compared" in answer.out, "replay as well", answer)
        answer = program.run("sweep", ROOT / "scenarios/raft/paper_wan_elections.json", *runs(2),
                             "--quiet", "--out", place)
        checks.equal(answer.code, 0, "a sweep beside it", answer)
        checks.that(before in [files(folder) for folder in sweep.glob("2*")], "which keeps it")


def check_every_name(checks, program):
    with scratch() as place:
        home = place / NAME
        program.run("sweep", *TINY, *runs(6), "--out", place)
        for folder in (home, home / "latest", newest(home)):
            for word in ("sweep", "replay", "stats"):
                answer = program.run(word, folder)
                checks.equal(answer.code, 0, f"{word} {folder.name}", answer)
            checks.equal(program.run("report", folder, "-o", place / "page.html").code, 0, f"report {folder.name}")
            checks.equal(program.run("sweep", folder, "--status", cwd=place).code, 0, f"--status of {folder.name}")
        row = list(csv.DictReader((home / "runs.csv").read_text().splitlines()))[4]
        told = program.run("replay", home, "--run", 4, "--until", "500 ms", "--json").json()
        checks.equal((told.get("digest"), told.get("same")), (row["digest"], True), "one run of it, by its number")
        for words, why in (((home, "--until", "1 s"), "--run"), ((home, "--run", 6), "0 to 5"),
                           ((STORY, "--run", 1), "sweep")):
            one_line(checks, program.run("replay", *words), 64, why)
        table = (newest(home) / "runs.csv").read_text()
        (newest(home) / "runs.csv").write_text(table.replace(row["digest"], "0123456789abcdef"))
        answer = program.run("replay", home)
        checks.that(answer.code == 3 and "run 4: " in answer.out and "1 DIFFERENT" in answer.out,
                    "another digest: exit 3, and which run", answer)
        answer = program.run("sweep", home, "--afresh", "--out", place / "again", "--quiet")
        checks.equal(answer.code, 0, "a folder's sweep is run again", answer)
        checks.equal(shown(place / "again" / NAME)["runs.csv"].decode(), table, "to the same table")


def check_followed_links(checks, program):
    """A copy by scp has files and a folder where the links were."""
    with scratch() as place:
        program.run("sweep", *TINY, *runs(2), "--out", place / "out")
        shutil.copytree(place / "out", place / "copy")
        home = place / "copy" / NAME
        old = shown(home)
        answer = program.run("sweep", *TINY, *runs(3), "--out", place / "copy")
        checks.equal(answer.code, 0, "a sweep into a copy without links", answer)
        checks.equal(len(seeds(shown(home)["runs.csv"])), 3, "is shown as the newest")
        checks.that(old in [files(folder) for folder in home.glob("2*")], "and nothing is lost")


def check_rubbish(checks, program):
    with scratch() as place:
        program.run("sweep", *TINY, *runs(2), "--out", place)
        sweep = newest(place / NAME)
        for text in ("", "{", "[]", "{}", '{"effective_scenario": 7}', '{"effective_scenario": {}, "fabric": 3}',
                     '{"effective_scenario": {}, "fabric": "paper"}'):
            (sweep / "manifest.json").write_text(text)
            for word in ("replay", "sweep", "shrink"):
                answer = program.run(word, sweep)
                checks.that(answer.code in (65, 66) and len(answer.err.splitlines()) == 1,
                            f"{word} of a sweep with the manifest {text}", answer)


def check_first_look(checks, program):
    if any(importlib.util.find_spec(name) is None for name in ("matplotlib", "pandas", "numpy")):
        print("skipped: nothing here draws figures; ./lockstep plot installs it")
        return
    with scratch() as place:
        program.run("sweep", *TINY, *runs(6), "--out", place)
        for folder in (place / NAME, place / NAME / "latest", newest(place / NAME)):
            done = subprocess.run([sys.executable, "-B", "-m", "plots", "plot", folder, "--out", place / "figures"],
                                  env={**os.environ, "PYTHONPATH": str(ROOT)}, capture_output=True, check=False)
            checks.that(done.returncode == 0, f"plot {folder.name}", done.stderr.decode())
        names = {path.stem for path in (place / "figures").iterdir()}
        checks.that(len(names) == 1 and next(iter(names)).startswith(NAME), "one figure, whatever its folder is called",
                    names)


def check_merged(checks, program):
    with scratch() as place:
        home = place / NAME
        program.run("sweep", *TINY, *runs(6), "--out", place)
        whole = files(newest(home))
        for shard in ("1/2", "2/2"):
            program.run("sweep", *TINY, *runs(6), "--shard", shard, "--out", place)
        shards = sorted(home.glob("runs.*-of-2.csv"))
        answer = program.run("merge", "--out", home, *shards)
        checks.equal(answer.code, 0, "shards are merged into the home of sweeps", answer)
        checks.equal((home / "runs.csv").read_bytes(), whole["runs.csv"], "to the same table")
        checks.that(not (home / "manifest.json").exists(), "which has no manifest of another one")
        checks.that(whole in [files(folder) for folder in home.glob("2*")], "and takes nobody's place")
        answer = program.run("sweep", *TINY, *runs(8), "--shard", "1/2", "--out", place)
        checks.equal(len(list(home.glob("runs.1-of-2*.csv"))), 2, "a shard's table of another sweep stays", answer)


def main():
    program, checks = program_from_arguments(__doc__), Checks()
    for check in (check_nothing_overwritten, check_at_once, check_readers, check_killed_anywhere, check_unstamped,
                  check_released, check_every_name, check_followed_links, check_rubbish,
                  check_first_look, check_merged, check_abandoned):
        check(checks, program)
    return checks.finish()


if __name__ == "__main__":
    sys.exit(main())
