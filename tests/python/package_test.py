"""Uses the files of the wheel, as CMake installs them for pip: package_test.py PROGRAM

tests/release/check.py tries the real wheel, which takes too long to build for this tier.
"""

import json
import os
import pathlib
import re
import shutil
import site
import subprocess
import sys
import tempfile
import unittest
from unittest import mock

from project import PROGRAM, ROOT, Project

STORY = "scenarios/raft/leader_partitioned.json"


class Package(Project):
    @classmethod
    def setUpClass(cls):
        cls.venv = pathlib.Path(cls.enterClassContext(tempfile.TemporaryDirectory())).resolve()
        subprocess.run([sys.executable, "-m", "venv", "--without-pip", "--system-site-packages", cls.venv], check=True)
        cls.site, = cls.venv.glob("lib/*/site-packages")
        for component in ("wheel-python", "wheel-programs"):
            subprocess.run(["cmake", "--install", os.path.dirname(PROGRAM), "--component", component,
                            "--prefix", cls.site], check=True, stdout=subprocess.DEVNULL)
        module, function = re.search(r'^lockstep = "(.*):(.*)"', (ROOT / "pyproject.toml").read_text(), re.M).groups()
        cls.script = cls.venv / "bin/lockstep"
        cls.script.write_text(f"#!{cls.venv}/bin/python\nimport {module}\n{module}.{function}()\n")
        cls.script.chmod(0o755)

    def command(self, *words, code=0):
        """The environment is not activated."""
        done = subprocess.run([self.script, *words], cwd=self.folder, env=self.environment, capture_output=True,
                              text=True)
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        self.assertNotRegex(done.stdout + done.stderr, r"apt-get|\./lockstep")
        return done.stdout + done.stderr

    def test_the_package_leaves_the_name_plots_to_its_users(self):
        self.write("plots.py", "mine = True")
        (self.folder / "other").mkdir()
        for folder, rest in ((".", "import plots; assert plots.mine"),
                             ("other", "from plots import lockstep as old; assert old.run is lockstep.run"),
                             ("other", "import lockstep_client, lockstep_machine, lockstep_testing")):
            subprocess.run([self.venv / "bin/python", "-c", f"import lockstep; {rest}"], cwd=self.folder / folder,
                           check=True)

    def test_the_installed_markdown_has_the_guides_and_results_that_it_links(self):
        top = self.site / "lockstep/_prefix/share/doc/lockstep"
        targets = {(page.parent / link).resolve() for page in top.rglob("*.md")
                   for link in re.findall(r"]\(([\w./-]+\.(?:md|svg))[#)]", page.read_text(encoding="utf-8"))}
        self.assertIn(top / "deploy/README.md", targets)
        folders = [top / name for name in ("docs", "deploy", "results")]
        self.assertEqual([path for path in targets if any(map(path.is_relative_to, folders)) and not path.exists()], [])

    def test_the_command_offers_what_needs_no_checkout(self):
        self.assertEqual([path for path in self.site.rglob("*") if path.is_symlink()], [])
        offered = self.command("--help")
        self.assertRegex(offered, r"(?s)\n  lockstep fuzz PROTOCOL +test .*--completion")
        self.assertEqual([line.split()[2] for line in offered.splitlines() if "mutants" in line], ["FILE.py"])
        self.assertIn("only in a checkout", self.command("bench", "files", code=64))
        self.assertIn("did you mean fuzz", self.command("fuz", code=64))
        self.assertIn(STORY, self.command("list").split())
        self.assertIn("--servers", self.command("ctl", "--help"))
        self.assertIn("add --python or --go", self.command("new", "ring", code=64))
        self.assertIn("verdict: pass", self.command("run", STORY))
        self.write("plots.py", "raise SystemExit('not this one')")
        self.command("plot", "results/runs/raft-leader_partitioned/latest", "--out", "figures")
        self.assertTrue(list(self.folder.glob("figures/*.svg")))

    def test_the_command_runs_protocols_with_its_own_interpreter(self):
        (self.site / "only_here.py").touch()
        self.command("new", "ring", "--python")
        self.assertFalse((self.folder / "ring/lockstep").exists())
        with open(self.folder / "ring/ring.py", "a") as protocol:
            protocol.write("\nimport only_here, lockstep\n\n@lockstep.invariant\ndef wrong(cluster): return False\n")
        self.assertIn(f"again: {self.script} run ", self.command("fuzz", "ring/ring.py", "--seeds", "1..1", code=1))

    def test_without_the_module_of_simgrid_the_default_is_the_loop(self):
        alone = shutil.copy(PROGRAM, self.folder)
        words = [alone, "run", ROOT / STORY, "--no-write", "--quiet"]
        self.assertIn("fabric: loop", subprocess.check_output(words, text=True))
        self.assertEqual(subprocess.run([*words, "--fabric", "simgrid"], capture_output=True).returncode, 65)

    def test_there_is_one_version(self):
        version = re.search(r"project\(lockstep VERSION (\S+)", (ROOT / "CMakeLists.txt").read_text())[1]
        for name in ("CITATION.cff", "deploy/kubernetes/chart/Chart.yaml"):
            self.assertIn(f"\nversion: {version}\n", (ROOT / name).read_text())
        self.assertEqual([self.command(*words, "--version").split()[1] for words in ([], ["node"])], [version] * 2)
        self.command("run", STORY, "--fabric", "loop")
        manifest = json.loads(next(self.folder.glob("results/runs/*/latest/manifest.json")).read_text())
        self.assertEqual((manifest["lockstep"], manifest["command"].split()[0]), (version, "lockstep"))

    def test_the_copy_in_a_new_project_runs_and_reads_tables(self):
        subprocess.run([sys.executable, "-B", ROOT / "tools/new.py", "ring", "--python"], cwd=self.folder, check=True)
        calls = "import lockstep; assert len(lockstep.run('first.json', fabric='loop').roles)"
        subprocess.run([sys.executable, "-Bc", calls], cwd=self.folder / "ring", check=True,
                       env=self.environment | {"LOCKSTEP_PROGRAM": PROGRAM})

    def test_a_checkout_without_a_current_simulator_builds_one(self):
        shutil.copytree(ROOT / "sdk/python", self.folder / "sdk/python", ignore=shutil.ignore_patterns("__pycache__"))
        (self.folder / "build").mkdir()
        (self.folder / "build/.configured").touch()
        self.write("lockstep", f'#!/bin/bash\necho building >&"$_LOCKSTEP_PROGRESS"\nexec "{PROGRAM}" "$@"\n')
        (self.folder / "lockstep").chmod(0o755)
        self.write("raft.json", '{"format": 1, "title": "t", "protocol": "raft", "duration": "2 s"}')
        environment = {key: value for key, value in self.environment.items() if key != "LOCKSTEP_PROGRAM"}

        def builds():
            calls = "import lockstep; assert lockstep.run('raft.json', fabric='loop').verdict == 'pass'"
            done = subprocess.run([sys.executable, "-Bc", calls], cwd=self.folder, capture_output=True, text=True,
                                  env=environment | {"PYTHONPATH": f"{self.folder}/sdk/python"})
            self.assertEqual(done.returncode, 0, done.stderr)
            return "building" in done.stderr

        self.assertTrue(builds())
        (self.folder / "build/lockstep").symlink_to(PROGRAM)
        self.assertFalse(builds())
        (self.folder / "build/.outdated-lockstep").touch()
        self.assertTrue(builds())

    def test_the_installed_package_finds_shrinks_and_repeats_a_bug(self):
        site.addsitedir(self.site)
        self.enterContext(mock.patch.dict(os.environ, self.environment))
        import lockstep
        from lockstep._internal import installation
        self.assertEqual(lockstep.__path__, [f"{self.site}/lockstep"])
        self.assertTrue(installation.PROGRAM.is_relative_to(self.site) and (self.site / "lockstep/py.typed").exists())

        self.protocol("""
            class Sample(Machine):
                config: Ping

                def start(self):
                    self.send(1, Ping())

                @on_message
                def ping(self, sender, message: Ping):
                    self.last = sender

            @invariant
            def small(cluster):
                return all(node.config.value < 5 for node in cluster)

            @sometimes
            def never(cluster):
                return False
            """)
        self.scenario()
        protocol, scenario, out = (self.folder / name for name in ("p.py", "s.json", "out"))
        failed = lockstep.fuzz(protocol, seeds=range(1, 6), out=out, config__value=7)
        self.assertEqual((bool(failed), failed.verdict, failed.summary["runs"]), (False, "violated", 5))
        small = lockstep.shrink(failed.findings[0])
        self.assertEqual((small.rule, small.summary["nodes"]), ("small", 1))
        self.assertEqual(lockstep.run(small, out=out, expect={}).verdict, "violated")
        passed = lockstep.fuzz(protocol, seeds="1..5", base=scenario, ignore=["small"], out=out, config__value=7)
        self.assertEqual((passed.passed, passed.never_seen["coverage"]), (True, ["never"]))
        self.assertFalse(lockstep.fuzz("raft", stop_at=0, out=out))

        self.assertTrue(lockstep.explore(scenario, out=out))
        self.assertFalse(lockstep.explore(scenario, out=out, explore__timers={"absent": 1}))
        found, = lockstep.explore(scenario, all=True, out=out, config__value=7).findings
        self.assertEqual(lockstep.run(found, out=out).verdict, "violated")
        self.assertRaisesRegex(lockstep.Error, "nothing to shrink", lockstep.shrink, scenario)
        self.assertRaisesRegex(lockstep.Error, "consecutive seeds", lockstep.fuzz, protocol, seeds=100)


if __name__ == "__main__":
    unittest.main()
