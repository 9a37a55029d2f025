#!/usr/bin/env python3
"""Runs clang-format, clang-tidy, flake8, mypy and shellcheck, and prints what they find.

  tests/lint/lint.py              look at every file that is not exempt
  tests/lint/lint.py --changed    look at those of them that changed since the last clean lint
  tests/lint/lint.py FILE…        look at these, exempt or not
  tests/lint/lint.py --list       name the files that are not exempt
  tests/lint/lint.py --self-test  let every tool find a known-bad file

exempt.txt names the files that were there before the linters; git tells how they were renamed since.
What the tools look for stands in .clang-format, .clang-tidy and setup.cfg.
Exit code: 0 nothing found, 1 something found, 77 nothing found but a tool is missing.
"""

import functools
import os
import re
import shutil
import subprocess
import sys
import tempfile
from concurrent.futures import ThreadPoolExecutor

sys.dont_write_bytecode = True

ROOT = os.path.dirname(os.path.dirname(os.path.dirname(os.path.abspath(__file__))))
EXEMPT = os.path.join(ROOT, "tests", "lint", "exempt.txt")
CPP = (".cpp", ".hpp", ".ipp")
FORMAT_VERSION = 14
CLANG_TIDY = "clang-tidy-22"
# When one of these changes, a file that passed before may fail now.
SETTINGS = {".clang-format", ".clang-tidy", "setup.cfg", "tests/lint/exempt.txt", "tests/lint/lint.py"}

sys.path.insert(0, os.path.join(ROOT, "tools"))
from test_records import changed_files  # noqa: E402


def git(*words):
    """What git prints; nothing where it cannot tell."""
    done = subprocess.run(["git", "-C", ROOT, "-c", "core.quotePath=false", *words], capture_output=True, text=True)
    return done.stdout.splitlines() if done.returncode == 0 else []


def first_commit():
    """Where the files had the names of exempt.txt."""
    with open(EXEMPT, encoding="utf-8") as file:
        return file.readline().split()[-1]


def exempt_files():
    """The names of exempt.txt and those that they have got since."""
    with open(EXEMPT, encoding="utf-8") as file:
        names = set(file.read().splitlines()[1:])
    renames = ["--name-status", "--diff-filter=R", "--find-renames=40%", "-l0"]
    steps = git("log", "--reverse", "--format=", *renames, f"{first_commit()}..HEAD") + git("diff", *renames, "HEAD")
    for line in steps:
        _, old, new = line.split("\t")
        if old in names:
            names.add(new)
    return names


def files_to_check():
    there = git("ls-files", "--cached", "--others", "--exclude-standard")
    exempt = exempt_files()
    return [path for path in sorted(set(there)) if path not in exempt and os.path.isfile(os.path.join(ROOT, path))
            and not os.path.islink(os.path.join(ROOT, path)) and (path.endswith((*CPP, ".py")) or is_shell(path))]


def changed_among(paths, changed):
    """All paths if nobody knows what changed (None), or if the settings did."""
    if changed is None or SETTINGS.intersection(changed):
        return paths
    return [path for path in paths if path in changed]


def is_test(path):
    return path.startswith(("tests/", "property_tests/")) or path.endswith("_test.py")


def is_shell(path):
    if path.endswith(".sh"):
        return True
    if "." in os.path.basename(path):
        return False
    with open(os.path.join(ROOT, path), "rb") as file:
        return file.readline().rstrip().endswith((b"/sh", b"/bash", b" bash", b" sh"))


def has_main(path):
    """Two of them cannot stand in one unit."""
    with open(os.path.join(ROOT, path), encoding="utf-8") as file:
        return re.search(r"^int main\(|_WITH_MAIN", file.read(), re.MULTILINE) is not None


@functools.cache
def gcc_folder():
    """By itself, clang would take the standard library of Debian's older GCC."""
    return os.path.dirname(subprocess.check_output(["g++", "-print-libgcc-file-name"], text=True))


def tidy_together(paths, scratch):
    """One call of clang-tidy for the files of a folder: what they include is parsed once, as in the build."""
    unit = os.path.join(scratch, paths[0].replace("/", "_") + ".cpp")
    with open(unit, "w", encoding="utf-8") as file:
        file.writelines(f'#include "{os.path.join(ROOT, path)}"\n' for path in paths)
    only = ",".join(f'{{"name":"/{path.replace("../", "")}"}}' for path in paths)
    return [CLANG_TIDY, "--quiet", "--config-file=.clang-tidy", f"--line-filter=[{only}]", unit,
            "--", "-std=c++23", f"--gcc-install-dir={gcc_folder()}", f"-I{ROOT}", f"-I{ROOT}/tools/new"]


def units(paths):
    """What clang-tidy reads together: the files of a folder, a file with a main(), the headers that are alone."""
    bodies = {os.path.dirname(path) for path in paths if path.endswith(".cpp")}
    groups = {}
    for path in paths:
        folder = os.path.dirname(path)
        if path.endswith(".cpp") and has_main(path):
            folder = path
        elif folder not in bodies:
            folder = path.split("/")[0]
        groups.setdefault(folder, []).append(path)
    return groups.values()


def has_other_formatter():
    """Other versions of clang-format lay out some of the same code differently."""
    if not shutil.which("clang-format"):
        return False
    version = subprocess.run(["clang-format", "--version"], capture_output=True, text=True, check=True).stdout
    return f"version {FORMAT_VERSION}." not in version


def commands(paths, scratch):
    """What is to be run, as argument lists; tests get no types and no clang-tidy."""
    cpp = [path for path in paths if path.endswith(CPP)]
    source = [path for path in cpp if not path.endswith(".ipp") and not is_test(path) and "_test." not in path]
    python = [path for path in paths if path.endswith(".py")]
    typed = [path for path in python if not is_test(path)]
    shell = [path for path in paths if is_shell(path)]
    made = [tidy_together(unit, scratch) for unit in units(source)]
    if cpp:
        made.append(["clang-format", "--dry-run", "--Werror", *cpp])
    if python:
        made.append(["flake8", *python])
    if typed:
        made.append(["mypy", "--no-error-summary", "--cache-dir=/dev/null", *typed])
    if shell:
        made.append(["shellcheck", "--external-sources", *shell])
    return made


def run(command):
    """What a linter found; nothing if it is content."""
    done = subprocess.run(command, cwd=ROOT, capture_output=True, text=True)
    if done.returncode == 0:
        return ""
    return done.stdout + done.stderr or f"{command[0]} ended with {done.returncode}\n"


def check(paths, skipped=()):
    """(findings by command, missing tools)."""
    with tempfile.TemporaryDirectory() as scratch:
        wanted = [command for command in commands(paths, scratch) if command[0] not in skipped]
        missing = sorted({command[0] for command in wanted if not shutil.which(command[0])})
        with ThreadPoolExecutor(os.cpu_count()) as pool:
            found = list(pool.map(run, [command for command in wanted if command[0] not in missing]))
    return [text for text in found if text], missing


# A file for each tool, and the word by which its finding is known.
BAD = {
    "format.cpp": ("int  a;\n", "clang-format"),
    "tidy.cpp": ("struct A { virtual void f(); };\nstruct B : A { virtual void f(); };\n", "modernize-use-override"),
    "flake.py": ("import os\n", "F401"),
    "untyped.py": ("def f(a):\n    return a\n", "no-untyped-def"),
    "shell.sh": ("#!/bin/sh\nrm $1\n", "SC2086"),
}


def self_test():
    failures = []
    with tempfile.TemporaryDirectory() as folder:
        for name, (text, _) in BAD.items():
            with open(os.path.join(folder, name), "w", encoding="utf-8") as file:
                file.write(text)
        found, missing = check([os.path.relpath(os.path.join(folder, name), ROOT) for name in BAD])
        failures = [f"{name}: no finding of {word}" for name, (_, word) in BAD.items() if word not in "".join(found)]
        os.rename(os.path.join(folder, "flake.py"), os.path.join(folder, "señal.py"))
        git("init", folder)
        if "señal.py" not in git("-C", folder, "ls-files", "--others"):
            failures.append("a file whose name is not ASCII is not listed")
    if not exempt_files() or "tests/lint/lint.py" in exempt_files():
        failures.append("exempt.txt: empty, or it names this script")
    for changed, expected in ((["a.py", "old.py"], ["a.py"]), ([], []), (None, ["a.py", "b.py"]),
                              (["setup.cfg"], ["a.py", "b.py"])):
        if changed_among(["a.py", "b.py"], changed) != expected:
            failures.append(f"after a change of {changed}, {expected} must be checked")
    for line in failures or missing:
        print(line)
    return 77 if missing else 1 if failures else 0


def main(arguments):
    if arguments == ["--self-test"]:
        return self_test()
    if arguments and arguments[0].startswith("-") and arguments not in (["--list"], ["--changed"]):
        print(__doc__.strip(), file=sys.stderr)
        return 64
    if not git("cat-file", "-t", first_commit()):
        print("lint: skipped: no git history here, which tells how exempt files were renamed; clone all of it")
        return 77
    paths = [os.path.relpath(path, ROOT) for path in arguments if not path.startswith("--")] or files_to_check()
    if arguments == ["--changed"]:
        paths = changed_among(paths, changed_files())
    if arguments == ["--list"]:
        print("\n".join(paths))
        return 0
    skipped = ["clang-format"] if any(path.endswith(CPP) for path in paths) and has_other_formatter() else []
    found, missing = check(paths, skipped)
    if skipped:
        print(f"lint: skipped: the layout is checked only with clang-format {FORMAT_VERSION}")
    for text in found:
        print(text.rstrip())
    for tool in missing:
        print(f"lint: {tool} is not installed: tools/packages.txt names its package")
    print(f"lint: {len(paths)} files, {'findings above' if found else 'nothing found'}")
    return 1 if found else 77 if missing or skipped else 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
