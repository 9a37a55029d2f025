#!/usr/bin/env python3
"""tools/memory_limit.sh reads the memory of a machine and the limits of a container."""

import pathlib
import subprocess
import tempfile
import unittest

SCRIPT = pathlib.Path(__file__).resolve().parents[2] / "tools/memory_limit.sh"
GIB = 1 << 30


def limit(groups, files, field="MemTotal"):
    with tempfile.TemporaryDirectory() as folder:
        tree = {"proc/meminfo": "MemTotal:  67108864 kB\nMemAvailable:  2097152 kB", "proc/self/cgroup": groups}
        for name, text in (tree | {f"sys/fs/cgroup/{name}": text for name, text in files.items()}).items():
            path = pathlib.Path(folder, name)
            path.parent.mkdir(parents=True, exist_ok=True)
            path.write_text(f"{text}\n")
        return int(subprocess.run([SCRIPT, field, folder], check=True, capture_output=True).stdout)


class Memory(unittest.TestCase):
    def test_without_a_limit(self):
        self.assertEqual(limit("0::/", {}), 65536)
        self.assertEqual(limit("0::/", {"memory.max": "max"}), 65536)
        self.assertEqual(limit("4:memory:/", {"memory/memory.limit_in_bytes": 9223372036854771712}), 65536)

    def test_a_container(self):
        self.assertEqual(limit("0::/", {"memory.max": 4 * GIB}), 4096)
        self.assertEqual(limit("5:cpu:/a\n4:memory:/docker/a", {"memory/memory.limit_in_bytes": 4 * GIB}), 4096)

    def test_the_smallest_limit_counts(self):
        self.assertEqual(limit("0::/a/b", {"a/memory.max": 3 * GIB, "a/b/memory.max": 8 * GIB}), 3072)
        self.assertEqual(limit("0::/a/b", {"a/memory.max": 3 * GIB, "a/b/memory.max": GIB}), 1024)
        self.assertEqual(limit("0::/", {"memory.max": 4 * GIB}, "MemAvailable"), 2048)


if __name__ == "__main__":
    unittest.main()
