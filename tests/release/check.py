#!/usr/bin/env python3
"""Tries the files of `./lockstep wheel` on minimal systems: check.py FOLDER PROGRAM [--work FOLDER] [TEST…]

PROGRAM is the Debian build of the same commit, whose digests and speed the wheel must have. The check needs root for
its namespaces, micromamba, mmdebstrap and valgrind. It downloads the systems once, into the work folder.
"""

import argparse
import os
import pathlib
import re
import resource
import shutil
import subprocess
import sys
import tempfile
import time
import unittest
import zipfile

sys.dont_write_bytecode = True
ROOT = pathlib.Path(__file__).resolve().parents[2]
sys.path += [str(ROOT / "tests/pages"), str(ROOT / "tests/cli")]

import roots  # noqa: E402
from commands_test import matches  # noqa: E402
from page import Page  # noqa: E402
from support import stories  # noqa: E402

ADVICE_FOR_A_CHECKOUT = re.compile(r"apt-get|(?<![\w./])\./lockstep\b")
SHARED = "lockstep/_prefix/share/lockstep"
TRY_THE_CLUSTERS = (ROOT / "tests/laptop/running.py").read_text()
OPEN_THE_DEBUGGER = """
import subprocess, urllib.request
with subprocess.Popen(["lockstep", "debug", "scenarios/bully/highest_dies.json"], stdout=subprocess.PIPE) as server:
    print(urllib.request.urlopen(server.stdout.readline().split()[1].decode()).read(200))
    server.terminate()
"""
RUN_A_NOTEBOOK = """
import sys, nbclient, nbformat
notebook = nbformat.v4.new_notebook(cells=[nbformat.v4.new_code_cell(open("cell.py").read())])
nbclient.NotebookClient(notebook, timeout=600).execute()
print(notebook.cells[0].outputs)
"""
CELL = """
import pathlib, sysconfig, lockstep, plots
pathlib.Path(sysconfig.get_path("purelib"), "only_here.py").touch()
pathlib.Path("lowest.py").write_text("import only_here, pandas\\n" + pathlib.Path("lowest.py").read_text())
campaign = lockstep.fuzz("lowest.py", seeds=range(1, 1000), stop_at=1)
print(campaign.verdict, lockstep.shrink(campaign.findings[0]).rule, plots.mine,
      len(lockstep.run("scenarios/raft/leader_partitioned.json").roles) > 0)
"""


def instructions(*command):
    done = subprocess.run(["valgrind", "--tool=cachegrind", "--cache-sim=no", "--cachegrind-out-file=/dev/null",
                           "--trace-children=yes", *command], cwd=ROOT, check=True, capture_output=True, text=True)
    return sum(int(count.replace(",", "")) for count in re.findall(r"I +refs: +([\d,]+)", done.stderr))


def processor_seconds():
    used = resource.getrusage(resource.RUSAGE_CHILDREN)
    return used.ru_utime + used.ru_stime


def first_block(page, tag):
    return next(block.text for block in Page(page).blocks if block.tag == tag)


class Release(unittest.TestCase):
    def setUp(self):
        self.wheel, = OPTIONS.folder.glob("lockstep_sim-*.whl")
        self.home = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory(dir=OPTIONS.work)))
        os.chown(self.home, roots.USER, roots.USER)
        self.activation = ""

    def write(self, name, text):
        (self.home / name).write_text(text)
        os.chown(self.home / name, roots.USER, roots.USER)

    def shell(self, script, code=0, cwd=""):
        done = subprocess.run(self.root.command(self.home, self.activation + script, cwd), stdin=subprocess.DEVNULL,
                              capture_output=True, text=True, timeout=1800)
        printed = f"{script}\n{done.stdout[-3000:]}{done.stderr[-3000:]}"
        self.assertEqual(done.returncode, code, printed)
        self.assertNotRegex(done.stdout + done.stderr, ADVICE_FOR_A_CHECKOUT, printed)
        return done.stdout + (done.stderr if code >= 64 else "")

    def install(self, root, extra=""):
        """The environment sees the system's pytest and plotting packages, since there is no network."""
        self.root = root
        shutil.copy(self.wheel, self.home)
        self.shell(f"{root.python} -m venv --system-site-packages venv")
        self.shell(f"venv/bin/pip install --no-index './{self.wheel.name}{extra}'")
        self.activation = "PATH=$HOME/venv/bin:$PATH\n"

    def follow_the_tutorial(self, root):
        start, begun = processor_seconds(), time.monotonic()
        self.install(root)
        project, spent = self.home / "vote", None
        blocks = Page("docs/tutorials/python_protocol.md").blocks
        for block, after in zip(blocks, [*blocks[1:], None]):
            if block.tag == "sh":
                printed = self.shell(block.text, int("verdict: violated" in after.text), "vote" * project.exists())
                self.assertTrue(matches(after.text, printed), f"{after}\n{printed}")
                if "lockstep shrink" in block.text:
                    self.assertIn("agreement", (project / re.search(r"^report: (.*)", printed, re.M)[1]).read_text())
                    spent = processor_seconds() - start, time.monotonic() - begun
            elif block.tag == "diff":
                old, new = ("".join(re.findall(f"^[ {sign}](.*\n)", block.text, re.M)) for sign in "-+")
                self.write("vote/vote.py", (project / "vote.py").read_text().replace(old, new))
            elif block.tag != "text":  # a file, named in its first line
                self.write(f"vote/{block.lines[0].split()[-1]}", block.text)
        print(f"\nto the shrunk bug: {spent[0]:.1f} processor seconds, {spent[1]:.1f} s", file=sys.stderr)
        self.assertLess(spent[0], 60)

    def test_the_tutorial_with_glibc_2_28_and_the_oldest_python(self):
        self.follow_the_tutorial(roots.old_glibc(OPTIONS.work, "oldest"))
        self.assertEqual(self.shell("python -c 'import os; print(os.confstr(\"CS_GNU_LIBC_VERSION\"), os.getuid())'"),
                         f"glibc 2.28 {roots.USER}\n")

    def test_the_tutorial_with_the_newest_python(self):
        self.follow_the_tutorial(roots.old_glibc(OPTIONS.work, "newest"))

    def test_the_tutorial_on_debian_13(self):
        self.follow_the_tutorial(roots.debian_13(OPTIONS.work))

    def test_the_workflow_of_a_new_project(self):
        self.install(roots.debian_13(OPTIONS.work))
        self.write("steps.py", (ROOT / "tests/python/workflow_steps.py").read_text())
        self.shell("""lockstep new ring --python
                      printf '#!/bin/sh\\nexec python -m pytest "$@"\\n' >venv/bin/pytest; chmod +x venv/bin/pytest
                      python steps.py ring""")
        self.assertTrue((self.home / "ring/results/junit.xml").exists())

    def test_the_wheel_has_a_description(self):
        with zipfile.ZipFile(self.wheel) as wheel:
            metadata = wheel.read(next(name for name in wheel.namelist() if name.endswith(".dist-info/METADATA")))
        self.assertIn((ROOT / "tools/packaging/description.md").read_bytes().strip(), metadata)

    def test_subcommands(self):
        self.install(roots.old_glibc(OPTIONS.work, "oldest"))
        self.write("debugger.py", OPEN_THE_DEBUGGER)
        self.write("running.py", TRY_THE_CLUSTERS)
        node = first_block("docs/how-to/maelstrom.md", "sh").replace("/usr/bin/python3", "/usr/bin/env python3")
        for script, code, expected in (
                ("lockstep --version", 0, f"lockstep {self.wheel.name.split('-')[1]} "),
                ("lockstep --help", 0, "lockstep fuzz PROTOCOL"),
                ("lockstep demo", 0, "fabric: simgrid"),
                ("lockstep demo election", 0, "bans n4"),
                ("lockstep demo elections", 64, "choose one of store"),
                ("python running.py", 0, "both clusters work"),
                ("lockstep docs --no-open", 0, "site/docs/index.html"),
                ("lockstep program", 0, "etcd_lease"),
                ("lockstep new mine --python; lockstep mutants mine/mine.py --changes 1", 0, "changes: 1 "),
                ("lockstep explore scenarios/two_phase_commit/every_order.json", 0, "verdict: complete"),
                ("lockstep sweep scenarios/raft/paper_wan_elections.json --set sweep.repeat=2", 0, "runs.csv"),
                ("lockstep bundle results/sweeps/* -o all.tar.zst; lockstep replay all.tar.zst", 0, "same"),
                ("python debugger.py", 0, "html"),
                (f"{node}lockstep maelstrom test -w broadcast --bin flood.py --node-count 3 --time-limit 10", 0,
                 "verdict: pass"),
                ("lockstep run scenarios/bully/highest_dies.json --on processes", 0, "fabric: processes"),
                ("lockstep run scenarios/pbft/normal_case.json --on processes --set expect={}", 0, "processes"),
                ("lockstep new ring --go", 0, "main.go"),
                ("lockstep new election", 64, "add --python or --go"),
                ("lockstep test", 64, "only in a checkout"),
                ("lockstep plot results/runs/raft-leader_partitioned/latest", 70, "lockstep-sim[plot]"),
                ("lockstep report results/runs/raft-leader_partitioned/latest -o a.pdf", 70, "WeasyPrint is missing")):
            with self.subTest(script):
                self.assertIn(expected, self.shell(script, code))

    def test_plots_and_a_notebook_whose_environment_is_not_activated(self):
        self.install(roots.old_glibc(OPTIONS.work, "notebook"), "[plot]")
        self.activation = ""
        for name, text in (("plots.py", "mine = 'mine'"), ("lowest.py", first_block("README.md", "python")),
                           ("cell.py", CELL), ("notebook.py", RUN_A_NOTEBOOK)):
            self.write(name, text)
        self.assertIn("violated one leader mine True", self.shell("venv/bin/python notebook.py"))
        self.shell("""venv/bin/lockstep study failover --set sweep.repeat=3 || [ $? = 1 ]
                      venv/bin/lockstep plot results/runs/raft-leader_partitioned/latest --out figures
                      venv/bin/lockstep report results/runs/raft-leader_partitioned/latest figures/*.svg -o all.html""")
        self.assertTrue((self.home / "results/studies/failover/latest/figure.svg").exists())
        self.assertIn("svg", (self.home / "all.html").read_text())

    def test_the_archive(self):
        self.root = roots.debian_13(OPTIONS.work)
        archive, = OPTIONS.folder.glob("lockstep-*.tar.gz")
        shutil.copy(archive, self.home)
        self.shell(f"tar -xf {archive.name}")
        self.activation = f"PATH=$HOME/{archive.name.removesuffix('-linux-x86_64.tar.gz')}/bin:$PATH\n"
        self.assertIn("fabric: simgrid", self.shell("lockstep demo"))
        self.assertIn("verdict: pass", self.shell("lockstep new ring --python; lockstep run ring/first.json"))
        self.assertIn("fabric: processes", self.shell("lockstep run scenarios/bully/highest_dies.json --on processes"))
        self.write("running.py", TRY_THE_CLUSTERS)
        self.assertIn("both clusters work", self.shell("python3 running.py"))
        self.assertIn("hello", self.shell("""export LOCKSTEP_MEMBERS=1=127.0.0.1:7101/127.0.0.1:7001
                                             export LOCKSTEP_SERVERS=127.0.0.1:7001
                                             lockstepd --id 1 --data data &
                                             until lockstepctl ready; do kill -0 $!; sleep 0.2; done
                                             lockstepctl put greeting hello; lockstepctl get greeting"""))

    def test_licences(self):
        wheel = zipfile.ZipFile(self.wheel)
        names = wheel.namelist()
        notice = wheel.read(next(name for name in names if name.endswith("licenses/NOTICE"))).decode()
        licences = dict(re.findall(r"^  (\S+) \S+, (.*)", notice, re.M))
        for package, licence in licences.items():
            self.assertNotRegex(licence, r"(?<!L)GPL(?!.* WITH GCC-exception)", package)
            self.assertTrue(licence == "blessing" or any(f"/licenses/{package}/" in name for name in names), package)
        owners = {"boost_program_options": "boost-cpp", "crypto": "openssl", "ssl": "openssl", "gcc_s": "libgcc",
                  "sqlite3": "libsqlite", "stdc++": "libstdcxx", "z": "libzlib", "expat": "libexpat"}
        libraries = re.findall(r"/lib/lockstep/libraries/lib([\w+]+)", "\n".join(names))
        self.assertIn("simgrid", libraries)
        for library in libraries:
            self.assertIn(owners.get(library, library), licences)

    def test_digests(self):
        self.install(roots.old_glibc(OPTIONS.work, "oldest"))
        examples = sorted(str(path.relative_to(ROOT)) for path in ROOT.glob("docs/examples/*.json"))
        runs = [f"run {file} --fabric {fabric} --no-write --quiet"
                for file in stories() for fabric in ("loop", "simgrid")]
        runs += [f"run {file} --fabric loop --no-write --quiet" for file in examples]
        self.write("runs.sh", "".join(f"echo {run}; $program {run} || echo exit $?\n" for run in runs))
        ours = self.shell(f"cd venv/lib/*/site-packages/{SHARED}; ln -s ../doc/lockstep/docs .\n"
                          "program=../../lib/lockstep/lockstep; . ~/runs.sh")
        theirs = subprocess.run(["sh", self.home / "runs.sh"], cwd=ROOT, capture_output=True, text=True,
                                env=os.environ | {"program": str(OPTIONS.program)}).stdout
        ours, theirs = (re.findall(r"^(?:run \S+ --fabric|verdict:|exit) .*", text, re.M) for text in (ours, theirs))
        self.assertEqual(ours, theirs)
        self.assertEqual(sum("digest: " in line for line in ours), len(runs))
        print(f"\n{len(runs)} runs have the same digests", file=sys.stderr)

    def test_speed(self):
        """Counts instructions, because times differ by more than a tenth between runs."""
        with zipfile.ZipFile(self.wheel) as wheel:
            wheel.extractall(self.home)
        ours = self.home / "lockstep/_prefix/lib/lockstep/lockstep"
        ours.chmod(0o755)
        long_run = "run scenarios/raft/leader_partitioned.json --set duration=300s --no-write --quiet --fabric"
        for work in (f"{long_run} loop", f"{long_run} simgrid", "fuzz raft --seeds 1..40 --no-write"):
            wheel, debian = (instructions(program, *work.split()) for program in (ours, OPTIONS.program))
            print(f"\n{work}: {wheel / 1e6:.0f} million instructions, Debian build {debian / 1e6:.0f}", file=sys.stderr)
            with self.subTest(work):
                self.assertLess(wheel / debian, 1.1)


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__)
    for name in ("folder", "program"):
        parser.add_argument(name, type=lambda text: pathlib.Path(text).resolve())
    parser.add_argument("--work", type=lambda text: pathlib.Path(text).resolve(), default=ROOT / "build/release-check")
    OPTIONS, rest = parser.parse_known_args()
    if os.getuid() != 0 or not all(map(shutil.which, ("micromamba", "mmdebstrap", "ip", "valgrind"))):
        sys.exit("check.py: run it as root, with micromamba, mmdebstrap, iproute2 and valgrind installed")
    OPTIONS.work.mkdir(parents=True, exist_ok=True)
    unittest.main(argv=[sys.argv[0], "--verbose", *rest])
