"""Installs the Python libraries with pip, and searches for a bug with them: package_test.py PROGRAM"""

import os
import site
import subprocess
import sys
import unittest
from unittest import mock

from project import PROGRAM, ROOT, Project


class Package(Project):
    def test_the_package_leaves_the_name_plots_to_its_users(self):
        self.write("plots.py", "mine = True")
        (self.folder / "other").mkdir()
        for name, source in (("site", [ROOT]), ("editable", ["--editable", ROOT])):
            subprocess.run([sys.executable, "-m", "pip", "install", "--quiet", "--no-index", "--no-deps",
                            "--no-compile", "--target", self.folder / name, *source], check=True, capture_output=True)
            start = f"import site; site.addsitedir({str(self.folder / name)!r}); import lockstep; "
            for folder, rest in ((".", "import plots; assert plots.mine"),
                                 ("other", "from plots import lockstep as old; assert old.run is lockstep.run"),
                                 ("other", "import lockstep_client, lockstep_machine, lockstep_testing")):
                subprocess.run([sys.executable, "-B", "-c", start + rest], cwd=self.folder / folder, check=True)

    def test_the_copy_in_a_new_project_runs_and_reads_tables(self):
        subprocess.run([sys.executable, "-B", ROOT / "tools/new.py", "ring", "--python"], cwd=self.folder, check=True)
        calls = "import lockstep; assert len(lockstep.run('first.json', fabric='loop').roles)"
        subprocess.run([sys.executable, "-Bc", calls], cwd=self.folder / "ring", check=True,
                       env=self.environment | {"LOCKSTEP_PROGRAM": PROGRAM})

    def test_the_installed_package_finds_shrinks_and_repeats_a_bug(self):
        subprocess.run([sys.executable, "-m", "pip", "install", "--quiet", "--no-index", "--no-deps", "--no-compile",
                        "--target", self.folder / "site", ROOT], check=True, capture_output=True)
        site.addsitedir(self.folder / "site")
        self.enterContext(mock.patch.dict(os.environ, self.environment, LOCKSTEP_PROGRAM=PROGRAM))
        import lockstep
        from lockstep._internal import installation
        self.assertEqual((installation.ROOT, lockstep.__path__), (ROOT, [f"{self.folder}/site/lockstep"]))
        self.assertTrue((self.folder / "site/lockstep/py.typed").exists())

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
