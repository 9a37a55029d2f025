#!/usr/bin/env python3
"""scenarios_test.py PROGRAM: users' copies of released scenario files stay valid and keep their verdict.

The files come from the git history. A scenario that means the same as a current one is left to scenarios.all, or
to programs.published.
"""

import json
import pathlib
import re
import shutil
import subprocess
import sys
import tempfile

sys.dont_write_bytecode = True
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parent.parent / "cli"))

from support import ROOT, Checks, in_parallel, program_from_arguments, stories  # noqa: E402

# With the number of their scenarios.
RELEASES = {"f885ff7": 106, "18bf908": 217, "c045483": 259, "d64806e": 269, "44b99f1": 292, "111e662": 308}
# These expected the violation of a built-in protocol that has been fixed since.
FIXED = {"witnesses_disagree.json"}
# A single run does not depend on these keys.
UNREAD = ("title", "why", "source", "$schema", "fuzz")
STRING_OR_COMMENT = re.compile(r'("(?:\\.|[^"\\])*")|//[^\n]*|/\*.*?\*/', re.S)


def meaning(path):
    """What a run reads of a file, with the files that it names in place of their names."""
    def resolved(value):
        if isinstance(value, dict):
            return {key: resolved(item) for key, item in value.items()}
        if isinstance(value, list):
            return [resolved(item) for item in value]
        is_file = isinstance(value, str) and len(value) < 200 and (path.parent / value).is_file()
        return meaning(path.parent / value) if is_file else value

    if path.suffix != ".json":
        return path.read_bytes().hex()
    document = json.loads(STRING_OR_COMMENT.sub(lambda match: match[1] or "", path.read_text(encoding="utf-8")))
    return json.dumps(resolved({key: value for key, value in document.items() if key not in UNREAD}))


def unpack(release, folder):
    """False if the history lacks that commit."""
    git = ["git", "-C", ROOT]
    if not shutil.which("git") or subprocess.run([*git, "cat-file", "-e", release], capture_output=True).returncode:
        return False
    folder.mkdir()
    archive = subprocess.check_output([*git, "archive", release, "scenarios", "tests/scenarios"])
    subprocess.run(["tar", "-x", "-C", folder], input=archive, check=True)
    return True


def check_release(checks, program, folder, covered):
    scenarios = [path for path in sorted(folder.glob("scenarios/*/*.json")) if path.parent.name != "platforms"]
    checks.equal(len(scenarios), RELEASES[folder.name], f"{folder.name}: number of scenarios")
    # These are sweeps and samples of the format, which promise no verdict for a single run.
    others = [*folder.glob("scenarios/studies/*/scenario.json"), *folder.glob("tests/scenarios/good/*.json")]
    answer = program.run("validate", *scenarios, *others)
    checks.that(answer.code == 0, f"{folder.name}: all files are valid", answer)
    # The scenarios of servers run only after a download.
    changed = [path for path in scenarios if meaning(path) not in covered and path.parent.name != "programs"]
    covered.update(map(meaning, changed))
    fabrics = ["loop", "simgrid"] if program.has_simgrid else ["loop"]
    runs = [(path, "--fabric", fabric, *(("--set", "expect={}") if path.name in FIXED else ()))
            for path in changed for fabric in fabrics]
    for run, answer in zip(runs, in_parallel(lambda run: program.run("run", *run, "--no-write", "--quiet"), runs)):
        checks.that(answer.code == 0 and answer.verdict().get("verdict") == "pass", " ".join(map(str, run)), answer)
    print(f"{folder.name}: ran {len(changed)} of {len(scenarios)} scenarios; the others are unchanged")


def check_causality_violation(checks, program):
    """f885ff7 released this name for any reordering. 18bf908 added `never`, where it meant fresh messages only."""
    for scenario, key, name, code in (("multicast_in_order", "sometimes", "causality_violation", 0),
                                      ("multicast_in_order", "sometimes", "fresh_message_late", 1),
                                      ("multicast_in_order", "never", "causality_violation", 0),
                                      ("two_leaders_one_follower", "never", "causality_violation", 1)):
        answer = program.run("run", f"scenarios/lamport/{scenario}.json", "--set", f'expect.{key}=["{name}"]',
                             "--fabric", "loop", "--no-write", "--quiet")
        checks.equal(answer.code, code, f"{scenario} with {key} {name}", answer)


def main():
    program, checks = program_from_arguments(__doc__), Checks()
    with tempfile.TemporaryDirectory(prefix="lockstep-released-") as name:
        folders = [pathlib.Path(name) / release for release in RELEASES]
        if not all(unpack(folder.name, folder) for folder in folders):
            print(f"skipped: the git history does not have all of {', '.join(RELEASES)}")
            return 77
        covered = {meaning(ROOT / story) for story in stories()}
        for folder in folders:
            check_release(checks, program, folder, covered)
    check_causality_violation(checks, program)
    return checks.finish()


if __name__ == "__main__":
    sys.exit(main())
