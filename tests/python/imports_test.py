"""The package's names, its released names and copies, and users' modules of the same names: imports_test.py PROGRAM"""

import inspect
import os
import shutil
import subprocess
import sys
import tarfile
import unittest

from project import ROOT, Project

SDK = ROOT / "sdk/python"
STORE = """
import pickle
from dataclasses import dataclass
%s

@dataclass
class Pickled:
    data: bytes

class Store(Machine):
    service = Register(Get, Put)
    value = None

    def start(self):
        self.notify(Pickled(pickle.dumps([Get("k"), Put("k", "v"), Done()], 4)))

    @on_request
    def get(self, request: Get):
        return Found(self.value)

    @on_request
    def put(self, request: Put):
        self.value = request.value
        return Done()
"""
RELEASED = "from lockstep_machine import *"
CURRENT = "from lockstep import *\nfrom lockstep.services import *"
STEP = "from lockstep_testing import Node; import p; assert Node(p.Store).start()"


class Imports(Project):
    def python(self, code, *path):
        subprocess.run([sys.executable, "-Bc", code], cwd=self.folder, check=True,
                       env=os.environ | {"PYTHONPATH": ":".join(map(str, path))})

    def digest(self, imports, file="p.py"):
        self.write(file, STORE % imports)
        return self.simulate(protocol=file, nodes=1, workload={"clients": 1}).split("digest: ")[1].split()[0]

    def test_importing_needs_only_the_standard_library(self):
        self.python("import sys; before = set(sys.modules)\n"
                    "from lockstep import *; import lockstep.testing, lockstep_machine, lockstep_testing\n"
                    "from plots import lockstep\n"
                    "new = {name.partition('.')[0] for name in set(sys.modules) - before} - sys.stdlib_module_names\n"
                    "assert all('lockstep' in name or name == 'plots' for name in new), new\n"
                    "assert 'lockstep._plots' not in sys.modules", SDK, ROOT)

    def test_every_public_name_has_help(self):
        sys.path.insert(0, str(SDK))
        import lockstep.testing
        for module in (lockstep, lockstep.adapters, lockstep.byzantine, lockstep.checks, lockstep.raft,
                       lockstep.services, lockstep.testing):
            for name in module.__all__:
                value = getattr(module, name)
                members = vars(value).items() if inspect.isclass(value) else ()
                for key, one in [(name, value), *((key, one) for key, one in members if key[0] != "_")]:
                    if inspect.isroutine(one) or inspect.isclass(one) or isinstance(one, property):
                        self.assertNotRegex(inspect.getdoc(one) or "", rf"^({key}\(|$)", f"{name} {key}")

    def test_all_imports_give_the_released_digest(self):
        for imports in (RELEASED, CURRENT, "from lockstep import Done, Found, Get, Machine, Put, Register, on_request"):
            self.assertEqual(self.digest(imports), "1a65be35d07e60c6", imports)

    def test_a_users_module_named_lockstep_stays_the_users(self):
        expected = self.digest(RELEASED)
        self.assertEqual(self.digest(RELEASED, "lockstep.py"), expected)
        self.assertEqual(self.digest(CURRENT, "lockstep.py"), expected)
        (self.folder / "lockstep.py").unlink()
        for file, module in (("lockstep.py", "lockstep"), ("lockstep/__init__.py", "lockstep"),
                             ("lockstep/own.py", "lockstep.own")):
            (self.folder / file).parent.mkdir(exist_ok=True)
            self.write(file, "mine = True")
            self.assertEqual(self.digest(f"{RELEASED}\nfrom {module} import mine"), expected, file)
            if module == "lockstep":
                self.python(f"{STEP}; from plots import lockstep; assert lockstep.fuzz", SDK, ROOT)
            (self.folder / file).unlink()

    def test_an_installed_package_of_an_older_release_gives_way(self):
        (self.folder / "site").mkdir()
        self.write("site/lockstep.py", "from plots.lockstep import *\n")
        self.environment["PYTHONPATH"] = str(self.folder / "site")
        self.digest(CURRENT)

    def test_the_released_paths_work(self):
        self.write("p.py", STORE % RELEASED)
        self.python(STEP, ROOT / "sim/hosted/child")
        self.python("import p", ROOT / "sim/child")
        self.python("from sim.child.lockstep_machine import Machine; import lockstep\n"
                    "assert Machine is lockstep.Machine", ROOT)

    def test_released_copies_work_alone_together_and_beside_the_package(self):
        expected = self.digest(RELEASED)
        with tarfile.open(ROOT / "tests/released/data/d64806e/projects.tar.xz") as kit:
            copies = {name: kit.extractfile(f"python/{name}").read().decode()
                      for name in ("lockstep_machine.py", "lockstep_testing.py")}
        for names in (["lockstep_machine.py"], ["lockstep_testing.py"], copies):
            for name in names:
                self.write(name, copies[name])
            self.python(STEP, SDK)
            self.assertEqual(self.digest(RELEASED + "\nimport lockstep_testing"), expected, names)
            for name in names:
                (self.folder / name).unlink()

    def test_a_forwarding_module_alone_says_what_it_needs(self):
        shutil.copy(SDK / "lockstep_machine.py", self.folder)
        self.python("import unittest\nwith unittest.TestCase().assertRaisesRegex(ImportError, 'pip install'):\n"
                    "    import lockstep_machine")

    def test_an_older_protocol_may_use_the_declared_names_for_other_things(self):
        self.protocol("""
            class Later:
                local_delivery = True

            class Node(Machine, Later):
                connections: int

                def start(self):
                    assert self.local_delivery
                    self.connections, self.library = 3, "books"
                    self.send(1, Ping())

                @on_message
                def service(self, sender, message: Ping):
                    self.checks = 1
            """)
        self.scenario(nodes=1)
        self.lockstep("run", "s.json", "--fabric", "loop", "--out", "out")
        trace = next(self.folder.glob("out/*/latest/trace.ndjson")).read_text()
        self.assertIn("connections=3 library='books' checks=1", trace)


if __name__ == "__main__":
    unittest.main()
