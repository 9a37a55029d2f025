#!/usr/bin/env python3
"""Mounts a small image of ext4, and runs the unit tests that compare it with the disk of unmodified servers.

ext4_test.py UNIT_TESTS
"""

import os
import pathlib
import subprocess
import sys
import tempfile

SKIPPED = 77
MOUNT = "mkfs.ext4 -q -b 4096 -E lazy_itable_init=0,lazy_journal_init=0 disk 12M && mount -o loop disk mounted"


def main():
    with tempfile.TemporaryDirectory() as folder:
        for name in ("mounted", "recovered"):
            pathlib.Path(folder, name).mkdir()

        def in_own_mount_table(script, *arguments):
            return subprocess.run(["unshare", "--mount", "sh", "-c", script, *arguments], cwd=folder,
                                  env=os.environ | {"PATH": os.environ["PATH"] + ":/usr/sbin"}).returncode

        if in_own_mount_table(MOUNT + " && umount mounted && rm disk") != 0:
            print("skipped: this needs mkfs.ext4, loop devices and the right to mount")
            return SKIPPED
        return in_own_mount_table(MOUNT + ' && "$0" --no-skip -tc="$1"', os.path.abspath(sys.argv[1]),
                                  "the model can leave every state that ext4 leaves,ext4 keeps of a replaced file*")


if __name__ == "__main__":
    sys.exit(main())
