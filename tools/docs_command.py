#!/usr/bin/env python3
"""Open the manual in a browser, and print its address. The pages and their search need no network.

Usage: lockstep docs [--no-open]

A checkout first builds the site in build/site, if a page has changed. A broken link fails the build.

Flags:
  --no-open   only print the address

Exit codes: 0 success, 64 invalid command line, 70 the site is missing or cannot be built.
"""

import fcntl
import hashlib
import os
import shutil
import subprocess
import sys
import webbrowser

from steps import COMMAND, INSTALLED, ROOT, Failed

SITE = ROOT / "site" if INSTALLED else ROOT / "build/site"
START = SITE / "docs/index.html"


def fingerprint() -> str:
    """Changes with each file from which the site was made, and with the set of pages."""
    sys.path.insert(0, str(ROOT / "tools/manual"))
    from navigation import pages_in  # only a checkout has this module
    listed = SITE / "sources.txt"
    sources = listed.read_text(encoding="utf-8").splitlines() if listed.exists() else []
    paths = [*(ROOT / name for name in (*pages_in(ROOT), *sources)), *(ROOT / "tools/manual").rglob("*")]
    stamps = sorted(f"{path} {path.exists() and path.stat().st_mtime_ns}" for path in paths)
    return hashlib.sha256("\n".join(stamps).encode(errors="surrogateescape")).hexdigest()


def build() -> None:
    """A build that fails or is interrupted leaves the earlier site as it was."""
    stamp, draft = SITE.with_suffix(".stamp"), SITE.with_suffix(".draft")
    SITE.parent.mkdir(exist_ok=True)
    with open(SITE.with_suffix(".lock"), "w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if START.exists() and stamp.exists() and stamp.read_text() == fingerprint():
            return
        if not shutil.which("mkdocs"):
            raise Failed("MkDocs is not installed; install the packages mkdocs and mkdocs-material, or read "
                         f"{ROOT / 'docs/README.md'}")
        print("lockstep: building the manual", file=sys.stderr)
        command = ["mkdocs", "build", "--config-file", str(ROOT / "tools/manual/mkdocs.yml"), "--site-dir", str(draft)]
        done = subprocess.run(command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True,
                              env=os.environ | {"PYTHONDONTWRITEBYTECODE": "1"})
        if done.returncode != 0:
            problems = [line for line in done.stdout.splitlines() if line and not line.startswith("INFO")]
            raise Failed("\n".join(["MkDocs cannot build the manual:", *problems]))
        if SITE.exists():
            shutil.rmtree(SITE)
        draft.rename(SITE)
        stamp.write_text(fingerprint())


def perform(arguments: list[str]) -> None:
    if {"-h", "--help"} & set(arguments):
        print(__doc__, end="")
        return
    for word in arguments:
        if word != "--no-open":
            raise Failed(f"unknown argument '{word}'; see {COMMAND} docs --help", 64)
    if not INSTALLED:
        build()
    elif not START.exists():
        raise Failed(f"this installation has the manual only as Markdown; read {ROOT.parent}/doc/lockstep/docs/"
                     "README.md, or run ./lockstep docs in the checkout and install again")
    print(START.as_uri(), flush=True)
    if not arguments and not webbrowser.open(START.as_uri()):
        print("lockstep docs: no browser was found; open this address yourself, or set BROWSER", file=sys.stderr)


def main() -> int:
    try:
        perform(sys.argv[1:])
    except (Failed, OSError) as error:
        print(f"lockstep docs: {error}", file=sys.stderr)
        return error.code if isinstance(error, Failed) else 70
    except KeyboardInterrupt:
        return 130
    return 0


if __name__ == "__main__":
    sys.exit(main())
