#!/usr/bin/env python3
"""Lets pip compile a commit of this repository from its git URL, and uses the result: pip_from_git.py COMMIT

pip and the build backend come from micromamba. The compiler and the libraries are the system's, as for a user.
"""

import os
import pathlib
import subprocess
import sys
import tempfile

sys.dont_write_bytecode = True
ROOT = pathlib.Path(__file__).resolve().parents[2]
sys.path += [str(ROOT / "tests/fuzz"), str(ROOT / "tests/cli")]

import roots  # noqa: E402
from first_campaign import check_campaigns  # noqa: E402
from support import Checks, Program  # noqa: E402


def main(commit):
    work = ROOT / "build/release-check"
    work.mkdir(parents=True, exist_ok=True)
    python = roots.environment(work, "pip") / "bin/python"
    checks = Checks()
    with tempfile.TemporaryDirectory() as name:
        folder = pathlib.Path(name)
        subprocess.run([python, "-m", "venv", "--system-site-packages", folder / "venv"], check=True)
        os.environ["PATH"] = f"{folder}/venv/bin:{ROOT}/build/toolchain/bin:/usr/local/bin:/usr/bin:/bin"
        subprocess.run(["pip", "install", "--no-index", "--no-build-isolation", "--no-cache-dir",
                        f"git+{ROOT.as_uri()}@{commit}"], cwd=folder, check=True)
        program = Program(folder / "venv/bin/lockstep")
        version = program.run("--version", cwd=folder)
        checks.that(commit[:12] in version.out, "the installed program names the commit", version)
        demo = program.run("demo", cwd=folder)
        checks.equal((demo.code, demo.verdict().get("fabric")), (0, "simgrid"), "the demo passes on SimGrid", demo)
        check_campaigns(checks, program, folder)
    return checks.finish()


if __name__ == "__main__":
    sys.exit(main(sys.argv[1]) if len(sys.argv) == 2 else __doc__)
