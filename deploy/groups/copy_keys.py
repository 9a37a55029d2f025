#!/usr/bin/env python3
"""copy_keys.py FROM TO: copies the keys of one cluster, which nobody writes to, into another one.

So a backup, which is restored as one group, gets into a cluster of many. Tokens are those of FROM_TOKEN and TO_TOKEN.
Keys of leases are left out. It may be run again after it was interrupted; it stops at a key that has another value in
TO. Exit codes: 0, 64 usage, 69 a cluster refuses or does not answer.
"""

import os
import pathlib
import sys

sys.path.append(str(pathlib.Path(__file__).resolve().parents[2] / "clients/python"))
from lockstep_client import Client, ConditionFailed, Error  # noqa: E402


def copy(source: Client, target: Client) -> int:
    count = 0
    for entry in source.list():
        if entry.lease:
            continue
        try:
            target.put(entry.key, entry.value, if_absent=True)
        except ConditionFailed:
            there = target.get(entry.key)
            if there is None or there.value != entry.value:
                raise Error(f"{entry.key!r} has another value there; copy into an empty cluster") from None
        count += 1
    return count


def main() -> int:
    if len(sys.argv) != 3:
        print(__doc__, file=sys.stderr)
        return 64
    try:
        with Client(sys.argv[1], token=os.environ.get("FROM_TOKEN")) as source, \
                Client(sys.argv[2], token=os.environ.get("TO_TOKEN")) as target:
            print(f"{copy(source, target)} keys are copied")
    except Error as error:
        print(f"copy_keys.py: {error}", file=sys.stderr)
        return 69
    return 0


if __name__ == "__main__":
    sys.exit(main())
