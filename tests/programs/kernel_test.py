#!/usr/bin/env python3
"""Each program in kernel/ prints the same lines on the real kernel and in the simulator.

kernel_test.py PROGRAM [NAME…]

Without names, it tests the programs in C.
"""

import difflib
import json
import pathlib
import subprocess
import sys
import tempfile

sys.dont_write_bytecode = True
HERE = pathlib.Path(__file__).resolve().parent
sys.path.insert(0, str(HERE.parent / "cli"))

from support import Checks, Program  # noqa: E402

# These need no simulated network or disk, so they hold for Maelstrom's programs too.
WITHOUT_DEVICES = ("processes", "waits")
ECHO_NODE = f"{sys.executable} -S {HERE.parent / 'maelstrom' / 'node.py'} echo"


def build(name, binary):
    source = HERE / "kernel" / name
    if source.with_suffix(".go").exists():
        subprocess.run(["go", "build", "-o", binary, source.with_suffix(".go")], cwd=binary.parent, check=True)
    else:
        subprocess.run(["cc", "-w", "-pthread", source.with_suffix(".c"), "-o", binary], check=True)


def real_lines(binary, folder):
    return subprocess.run([binary], cwd=folder, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, text=True,
                          check=True, timeout=600).stdout.splitlines()


def log_lines(answer, folder, name):
    logs = list(folder.glob(f"**/{name}.log"))
    return logs[0].read_text().splitlines() if logs else [str(answer)]


def server_lines(program, binary, folder, **config):
    folder.mkdir(exist_ok=True)
    config |= {"command": [str(binary)], "on_exit": "stay_down"}
    scenario = folder / "scenario.json"
    scenario.write_text(json.dumps({"format": 1, "title": binary.name, "protocol": "programs", "nodes": 1,
                                    "duration": "300 s", "config": config}))
    lines = log_lines(program.run("run", scenario, "--out", folder), folder, "n1")
    return [line.partition(" ")[2] for line in lines]  # without the time


def maelstrom_lines(program, binary, folder):
    answer = program.run("maelstrom", "test", "-w", "echo", "--node-count", 1, "--time-limit", 0.1, "--out", folder,
                         "--bin", "/bin/sh", "--", "-c", f"{binary} >&2 </dev/null; exec {ECHO_NODE}")
    return log_lines(answer, folder, "n0")


def main():
    program, checks = Program(sys.argv[1]), Checks()
    for name in sys.argv[2:] or sorted(source.stem for source in HERE.glob("kernel/*.c")):
        with tempfile.TemporaryDirectory() as scratch:
            binary, real, server, node = (pathlib.Path(scratch, part) for part in (name, "real", "server", "node"))
            for folder in (real, server, node):
                folder.mkdir()
            build(name, binary)
            expected = real_lines(binary, real)
            checks.that(len(expected) > 5, f"{name} prints its results", expected)
            found = {"a server": server_lines(program, binary, server)}
            if name == "go_streams":
                found["a server without the patch"] = server_lines(program, binary, server / "plain", patch_go=False)
            if name in WITHOUT_DEVICES:
                found["a Maelstrom node"] = maelstrom_lines(program, binary, node)
            for role, lines in found.items():
                difference = difflib.unified_diff(expected, lines, "kernel", "simulator", n=0, lineterm="")
                checks.that(lines == expected, f"{name} prints the same as {role}", "\n".join(difference))
    return checks.finish()


if __name__ == "__main__":
    sys.exit(main())
