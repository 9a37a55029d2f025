#!/usr/bin/env python3
"""Follows docs/tutorials/add_a_protocol.md to the letter: all its commands, in an overlay of the checkout.

What they write, a protocol in the tree, an installed copy and a folder of its own, is gone afterwards. Exit code 77
where there can be no overlay, or where ./lockstep would have to build everything first.
"""

import os
import re
import subprocess
import sys
import tempfile

ROOT = os.path.dirname(os.path.dirname(os.path.dirname(os.path.abspath(__file__))))
PAGE = os.path.join(ROOT, "docs", "tutorials", "add_a_protocol.md")

# $1: an empty folder; $2: the checkout, which is seen through the overlay from here on.
OVERLAY = """
mount -t tmpfs none "$1" && mkdir "$1/written" "$1/work" "$1/home" &&
mount -t overlay -o "lowerdir=$2,upperdir=$1/written,workdir=$1/work" none "$2" || exit 77
cd "$2" && HOME=$1/home exec bash -e -x -c "$3"
"""


def commands():
    with open(PAGE, encoding="utf-8") as file:
        blocks = re.findall(r"^```sh\n(.*?)^```", file.read(), re.DOTALL | re.MULTILINE)
    return "".join(blocks)


def main():
    if not os.path.exists(os.path.join(ROOT, "build", "lockstepd")):
        print("skipped: ./lockstep has not built its programs here; ./lockstep test does")
        return 77
    as_root = [] if os.geteuid() == 0 else ["--user", "--map-root-user"]
    told = []
    with tempfile.TemporaryDirectory() as scratch:
        inside = ["bash", "-c", OVERLAY, "follow", scratch, ROOT, commands()]
        with subprocess.Popen(["unshare", *as_root, "--mount", *inside], stdout=subprocess.PIPE,
                              stderr=subprocess.STDOUT, text=True) as process:
            for line in process.stdout:
                print(line, end="", flush=True)
                told.append(line)
    if process.returncode == 77:
        print("skipped: no overlay can be mounted here")
        return 77
    # Twice each: in the checkout, and in a folder of its own.
    expected = ("The leader of a ring dies", "verdict: pass  digest", "findings: 0")
    wrong = [word for word in expected if "".join(told).count(word) < 2]
    for word in wrong:
        print(f"'{word}' was not said by both programs")
    return 1 if process.returncode or wrong else 0


if __name__ == "__main__":
    sys.exit(main())
