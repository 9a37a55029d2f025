"""Results as one file: what is in it, that it is repeated elsewhere, and what is said where it is not."""

import datetime
import hashlib
import io
import json
import os
import shutil
import subprocess
import tarfile
import urllib.parse

REGIONS = {"format": 1, "regions": ["a", "b"], "inside": "1 ms", "round_trip": {"a": {"b": "80 ms"}}}
STORY = {"format": 1, "title": "Elections", "protocol": "raft", "nodes": 3, "duration": "1 s",
         "network": {"regions": "far 100%.json"},
         "sweep": {"network.regions": ["far 100%.json", "near.json"], "repeat": 2}}
LICENSE = "https://spdx.org/licenses/CC0-1.0"


def results(program, folder):
    """The folders of a run and of a sweep, whose scenario and its files are gone."""
    own = folder / "originals"
    own.mkdir(parents=True)
    for name, content in (("story", STORY), ("far 100%", REGIONS), ("near", REGIONS | {"inside": "2 ms"})):
        (own / f"{name}.json").write_text(json.dumps(content))
    for word in ("run", "sweep"):
        program.run(word, own / "story.json", "--quiet", "--out", folder / word)
    shutil.rmtree(own)
    return [(folder / word / "raft-story/latest").resolve() for word in ("run", "sweep")]


def says(checks, answer, code, *words):
    checks.that(answer.code == code and all(word in answer.out + answer.err for word in words),
                f"exit {code}: {', '.join(words)}", f"exit {answer.code}: {answer.out}{answer.err}")


def edit(file, **changes):
    file.write_text(json.dumps(json.loads(file.read_text()) | changes))


def crate_of(checks, root):
    """The root entity, after what RO-Crate 1.1 says MUST be, and that every file is described."""
    graph = json.loads((root / "ro-crate-metadata.json").read_text())["@graph"]
    entities = {one["@id"]: one for one in graph}
    checks.equal(len(entities), len(graph), "a crate has every entity once")
    descriptor = entities["ro-crate-metadata.json"]
    checks.equal(descriptor["conformsTo"], {"@id": "https://w3id.org/ro/crate/1.1"}, "and names its version")
    dataset = entities[descriptor["about"]["@id"]]
    checks.that(dataset["@type"] == "Dataset" and dataset["name"] and dataset["description"] and dataset["license"]
                and datetime.datetime.strptime(dataset["datePublished"], "%Y-%m-%dT%H:%M:%SZ"), "its root is whole")
    parts = {part["@id"]: int(entities[part["@id"]]["contentSize"]) for part in dataset["hasPart"]}
    there = {urllib.parse.quote(str(path.relative_to(root))): path.stat().st_size for path in root.rglob("*")
             if path.is_file() and path not in (root / "bundle.json", root / "SHA256SUMS", root / descriptor["@id"])}
    checks.equal(parts, there, "its parts are the files")
    for action in (entities[link["@id"]] for link in dataset["mentions"]):
        checks.that(entities[action["instrument"]["@id"]]["version"] and len(action["object"]) == 2
                    and all(link["@id"] in parts for link in action["object"] + action["result"]),
                    "it says what made them, and of what", action)
    return dataset


def check_repeated(context):
    checks, program = context.checks, context.program
    with context.scratch() as folder:
        here, copy = folder / "here", folder / "copy"
        for result in results(program, here):
            crate_of(checks, result)
        for name in ("é 1.svg", "é 1.csv"):
            (here / name).write_text(name)
        named = ["run/raft-story", "sweep/raft-story", "é 1.svg"]
        answer = program.run("bundle", *named, "--license", LICENSE, "-o", "../a:b.tar.zst", cwd=here)
        packed = (folder / "a:b.tar.zst").read_bytes()
        says(checks, answer, 0, "files/é 1.csv", hashlib.sha256(packed).hexdigest())
        shutil.copytree(here, copy, symlinks=True, copy_function=shutil.copyfile)
        shutil.rmtree(here)
        (copy / "é 1.svg").chmod(0o700)
        os.utime(copy / "sweep/raft-story/manifest.json", (1, 1))
        (copy / "sweep/raft-story/latest/progress.log").write_text("a line\n")
        program.run("bundle", *reversed(named), "sweep/raft-story/latest/", "--license", LICENSE, cwd=copy,
                    env={"TAR_OPTIONS": "--exclude=*.csv", "ZSTD_CLEVEL": "1"}, umask=0o077)
        checks.that((copy / "study.tar.zst").read_bytes() == packed, "the same results are the same bytes")
        shutil.rmtree(copy)
        says(checks, program.run("replay", "a:b.tar.zst", cwd=folder), 0, "same: 4 runs", "same: 2  different: 0")
        says(checks, program.run("replay", "a:b.tar.zst", cwd=folder), 73, "already exists")
        root = folder / "results/bundles/a:b"
        checks.equal(crate_of(checks, root)["license"], {"@id": LICENSE}, "the licence is named")
        checks.that("lockstep replay BUNDLE" in (root / "README.md").read_text(), "its README says how to repeat it")
        checks.equal(subprocess.run(["sha256sum", "--quiet", "--check", "SHA256SUMS"], cwd=root).returncode, 0,
                     "sha256sum agrees")
        (root / "notes.txt").write_text("mine")
        told = program.run("replay", root, "--json").json()
        checks.equal((told.get("same"), told.get("added")), (True, ["notes.txt"]), "its folder is repeated as well")
        says(checks, program.run("replay", root, "--run", 1), 64, "name its folder")
        says(checks, program.run("replay", root, "--out", "x"), 64, "--out")
        (root / "README.md").unlink()
        next(root.rglob("runs.csv")).write_text("")
        says(checks, program.run("replay", root), 65, "README.md: is missing", "runs.csv: was changed")


def check_differences(context):
    checks, program = context.checks, context.program
    with context.scratch() as folder:
        run, sweep = results(program, folder)

        def received(result):
            shutil.rmtree(folder / "results", ignore_errors=True)
            says(checks, program.run("bundle", result, cwd=folder), 0)
            return program.run("replay", "study.tar.zst", cwd=folder)

        def edit_run_2(column, value):
            rows = [line.split(",") for line in (sweep / "runs.csv").read_text().splitlines()]
            rows[3][rows[0].index(column)] = value
            (sweep / "runs.csv").write_text("".join(",".join(row) + "\n" for row in rows))

        (run / "ro-crate-metadata.json").unlink()
        edit(run / "manifest.json", lockstep="0.0.9", commit="abc")
        says(checks, received(run), 0, "same: digest", "another version, 0.0.9 (commit abc)")
        edit(run / "summary.json", verdict="violated", figures={"messages_sent": 1})
        says(checks, received(run), 3, "different values of messages_sent, verdict")
        says(checks, program.run("replay", run), 0, "differ from the recorded values: messages_sent")
        edit(run / "manifest.json", digest="0123")
        says(checks, received(run), 3, "DIFFERENT", "recorded 0123", "Check out abc")
        edit_run_2("messages_sent", "1")
        says(checks, received(sweep), 3, "different values of messages_sent\n")
        edit_run_2("digest", "0123")
        says(checks, received(sweep), 3, "1 of 4 runs, first run 2", "made by this version")
        (run / "inputs/lan.so").write_text("no library")
        edit(run / "manifest.json", effective_scenario=STORY | {"network": {"platform": "lan.so"}, "sweep": {}})
        says(checks, received(run), 2, "NOT REPEATED", "its platform file is a program")
        edit(run / "manifest.json", fabric="processes")
        says(checks, received(run), 2, "NOT REPEATED", "cannot be replayed")


def archive_of(*members):
    """Of (name, content) and (name, "", type); a link leads to the folder above."""
    plain = io.BytesIO()
    with tarfile.open(fileobj=plain, mode="w") as archive:
        for name, content, *kind in members:
            member = tarfile.TarInfo(name)
            member.size = len(content)
            if kind:
                member.type, member.linkname = kind[0], ".."
            archive.addfile(member, io.BytesIO(content.encode()))
    return subprocess.run(["zstd"], input=plain.getvalue(), capture_output=True, check=True).stdout


def check_refused_archives(context):
    checks, program = context.checks, context.program
    with context.scratch() as folder:
        inside = "lockstep-bundle/x"
        whole = archive_of((inside, str(list(range(999)))))
        for content, words in (
                (b"", "is damaged"), (b"words", "is damaged"), (whole[:-1], "is damaged"),
                (whole[:300] + bytes([whole[300] ^ 1]) + whole[301:], "is damaged"),
                (archive_of(), "not contain a bundle"),
                *((archive_of((name, "")), "unpacked outside")
                  for name in ("x", f"{inside}/../../../x", f"{folder}/x")),
                *((archive_of((inside, "", kind)), "not a regular file")
                  for kind in (tarfile.SYMTYPE, tarfile.LNKTYPE, tarfile.FIFOTYPE)),
                (archive_of((inside, "1"), (inside, "2")), "twice")):
            (folder / "a.tar.zst").write_bytes(content)
            says(checks, program.run("replay", "a.tar.zst", "--out", "out", cwd=folder), 65, words)
            checks.equal(os.listdir(folder), ["a.tar.zst"], "and nothing is unpacked")
        says(checks, program.run("replay", "b.tar.zst", cwd=folder), 66, "does not exist")
        for index, name, words in (('{"format": 2}', "bundle.json", "format 2"), ("[", "bundle.json", "no format"),
                                   ('{"format": 1, "results": [".."]}', "bundle.json", "is not a result"),
                                   ('{"format": 1}', "bundle.json", "no results"), ("", "../x", "line 1")):
            (folder / "bundle.json").write_text(index)
            (folder / "SHA256SUMS").write_text(f"{hashlib.sha256(index.encode()).hexdigest()}  {name}\n")
            says(checks, program.run("replay", folder), 65, words)


def check_refused_results(context):
    checks, program = context.checks, context.program
    with context.scratch() as folder:
        run, sweep = results(program, folder)
        for words, code, text in ((["nowhere"], 66, "no results"), (["run"], 66, "no results"),
                                  ([run / "report.html"], 64, "needs a result"), ([run, "-o", "a.zip"], 64, ".tar.zst"),
                                  ([run, run / "manifest.json", sweep / "manifest.json"], 64, "would both be"),
                                  ([run, "-o", run / "report.html/a.tar.zst"], 73, "--out"),
                                  ([run, "-o", "a" * 300 + ".tar.zst"], 73, "too long")):
            says(checks, program.run("bundle", *words, cwd=folder), code, text)
        says(checks, program.run("bundle", run, cwd=folder, env={"PATH": str(folder)}), 70, "tar is missing")
        (run / "link").symlink_to(sweep)
        says(checks, program.run("bundle", run, cwd=folder), 65, "link: is not a regular file")
        (sweep / "inputs/near.json").rename(folder / "near.json")
        says(checks, program.run("bundle", sweep, cwd=folder), 65, "inputs/near.json: is missing")
        checks.equal(list(folder.glob("study*")), [], "nothing half is left")


CHECKS = (check_repeated, check_differences, check_refused_archives, check_refused_results)
