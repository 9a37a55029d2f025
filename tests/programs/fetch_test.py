#!/usr/bin/env python3
"""fetch_test.py PROGRAM: `lockstep program` unpacks packages for a run, and says what is wrong if it cannot.

A stand-in for apt-get serves two packages that the test builds, so no network is needed.
"""

import json
import os
import pathlib
import shutil
import subprocess
import sys
import tempfile

sys.dont_write_bytecode = True
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parent.parent / "cli"))

from support import ROOT, SCENARIOS, Checks, program_from_arguments  # noqa: E402

# Like a system without package lists, it knows no package until it has lists of its own.
APT_GET = """#!/bin/sh
case "$*" in
  *" update") ;;
  *Dir::State::Lists*" --simulate "*" toy") printf 'Inst toy-tools (1)\\nInst libc6 [1] (2)\\nInst toy (1)\\n' ;;
  *Dir::State::Lists*" download toy toy-tools") cp "${0%/*}"/*.deb . ;;
  *) echo "E: Unable to locate package" >&2; exit 100 ;;
esac
"""


def write_script(path, text):
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(text)
    path.chmod(0o755)


def build_packages(folder):
    """The server is an absolute link into the other package. Installing either package would leave a mark."""
    write_script(folder / "toy-tools/usr/share/toy/server", "#!/bin/sh\necho toy is ready\nexec sleep 100\n")
    (folder / "toy/usr/sbin").mkdir(parents=True)
    (folder / "toy/usr/sbin/toy-server").symlink_to("/usr/share/toy/server")
    (folder / "toy/usr/sbin/toy-shell").symlink_to("../../bin/sh")
    for name in ("toy", "toy-tools"):
        write_script(folder / name / "DEBIAN/postinst", f"#!/bin/sh\ntouch {folder}/started\n")
        (folder / name / "DEBIAN").chmod(0o755)
        (folder / name / "DEBIAN/control").write_text(
            f"Package: {name}\nVersion: 1\nArchitecture: all\nMaintainer: nobody\nDescription: a test\n")
        subprocess.run(["dpkg-deb", "-Znone", "--build", folder / name, folder], check=True, capture_output=True)
    write_script(folder / "apt-get", APT_GET)


def check_fetching(checks, program, folder):
    store, file = folder / "store", folder / "toy.json"
    environment = {"LOCKSTEP_PACKAGES": str(store), "LOCKSTEP_PROGRAM": program.path,
                   "PATH": f"{folder}:{os.environ['PATH']}"}

    def command(*words, **more):
        done = subprocess.run([sys.executable, "-B", ROOT / "tools/program.py", *words], cwd=folder, text=True,
                              env=os.environ | environment | more, capture_output=True, timeout=600)
        return done.returncode, done.stdout + done.stderr

    def refused(code, text, *words, **more):
        answer = command(*words, **more)
        checks.that(answer[0] == code and text in answer[1] and "apt-get" not in answer[1], text, answer)

    build_packages(folder)
    file.write_text(json.dumps({"format": 1, "title": "Toy", "protocol": "programs", "nodes": 1, "duration": "1 s",
                                "config": {"packages": ["toy"], "command": "toy-server", "ready": "is ready"}}))
    code, listed = command()
    checks.that(code == 0 and all(f"  {path.stem} " in listed for path in SCENARIOS.glob("programs/*.json")),
                "without a name, the examples are listed", listed)
    refused(64, "neither an example nor a file", "etdc")
    refused(64, 'the protocol is not "programs"', SCENARIOS / "raft/leader_partitioned.json")
    refused(70, "cannot fetch other: Unable to locate package", file, '--set=config.packages=["other"]')
    refused(70, f"copy the server's programs into {store}/toy/bin", file, PATH="/nowhere")
    refused(70, "none of micromamba", file, '--set=config.packages=["conda-forge/toy"]', PATH="/nowhere")
    refused(70, "name another folder in LOCKSTEP_PACKAGES", file, LOCKSTEP_PACKAGES=str(file))
    answer = program.run("run", file, "--no-write", env=environment)
    checks.that(answer.code == 65 and "--fetch" in answer.err, "a failed fetch leaves no package behind", answer)

    answer = command(file, "--fetch")
    checks.equal(answer[0], 0, "the package is fetched with lists of its own", answer)
    checks.that(not (folder / "started").exists(), "no script of a package runs")
    checks.equal(os.readlink(store / "toy/usr/sbin/toy-shell"), "/bin/sh", "a link to an installed file works")
    checks.equal(command(file, "--fetch", PATH="/nowhere")[0], 0, "a package is fetched only once")
    answer = program.run("run", file, "--no-write", env=environment)
    checks.that("verdict: " in answer.out and answer.code in (0, 2), "a run finds the unpacked server", answer)
    checks.that("not a verdict" in command(file, "--seeds", "1..1")[1], "a campaign of a file warns of its exit code")

    entry = 'root=$1 programs=$2 targets=$3 name=$4; shift 4; source "$root/tools/subcommands.sh"; simulator "$@"'
    for words in (["run"], ["fuzz", "--seeds", "1..1"]):
        shutil.rmtree(store)
        done = subprocess.run(["bash", "-c", entry, "lockstep", ROOT, *os.path.split(program.path), *words, file,
                               "--no-write", "--json"], cwd=folder, env=os.environ | environment, text=True,
                              capture_output=True, timeout=600)
        checks.that((store / "toy").is_dir() and "fetching toy" in done.stderr and "fetching" not in done.stdout
                    and "not unpacked" not in done.stderr, f"{words[0]} fetches a missing package", done)


def main():
    program, checks = program_from_arguments(__doc__), Checks()
    if not shutil.which("dpkg-deb"):
        print("skipped: this needs dpkg-deb")
        return 77
    with tempfile.TemporaryDirectory(prefix="lockstep-fetch-") as folder:
        check_fetching(checks, program, pathlib.Path(folder))
    return checks.finish()


if __name__ == "__main__":
    sys.exit(main())
