"""`mypy --strict` accepts a new project, and finds each wrong declaration in a protocol."""

import pathlib
import re
import shutil
import subprocess
import sys
import tempfile
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[2]
PROTOCOL = """\
import json
from dataclasses import dataclass

import lockstep
import lockstep_machine
from lockstep import Cluster, Fuzzing, Machine, NodeId, invariant, metric, ms, on_message, on_record, on_request, raft
from lockstep import Mashine  # wrong
from lockstep.adapters import Connections, Library
from lockstep.byzantine import Byzantine, ByzantineMachine
from lockstep.checks import ConsensusCheck, RaftCheck
from lockstep.services import Get, KeyValueStore, Operation, Put, Register
from lockstep.testing import Node

@dataclass
class Decided:
    value: int

class Right(Machine):
    service = KeyValueStore(Operation)
    checks = [ConsensusCheck(Decided), RaftCheck()]
    connections = Connections(detect_within=ms(5))
    library = Library(json)
    local_delivery = True
    folders: bool = True

    @on_message
    def decided(self, sender: int, message: Decided) -> None:
        self.notify(raft.Elected(1))

class AlsoRight(lockstep_machine.Machine):
    service = lockstep_machine.Register(Get, Put)
    checks = ConsensusCheck(Decided)
    connections = True

class Wrong(ByzantineMachine):
    service = Register  # wrong
    checks = [ConsensusCheck]  # wrong
    connections = Connections  # wrong
    library = json  # wrong
    local_delivery = "yes"  # wrong
    folders = "data"  # wrong
    fuzzing = Fuzzing(timescale=0.5)  # wrong
    byzantine = Byzantine(progress="always")  # wrong
    roles = 3  # wrong

    @on_message  # wrong
    def without_sender(self, message: Decided) -> None: ...

    @on_message  # wrong
    def swapped(self, message: Decided, sender: NodeId) -> None: ...

    @on_request  # wrong
    def with_sender(self, sender: NodeId, request: Get) -> None: ...

    @on_record  # wrong
    def without_record(self) -> None: ...

    def persisted(self) -> None:  # wrong
        self.send("n1", Decided(1))  # wrong
        self.notify(raft.Elected("first"))  # wrong

class AlsoWrong(lockstep_machine.Machine):
    service = Register(Get, Put),  # wrong
    checks = [ConsensusCheck(Decided, slots="index")]  # wrong

@invariant
def holds(cluster: Cluster[Right]) -> bool:
    return all(node.misspelt for node in cluster)  # wrong

@invariant  # wrong
def of_one_node(node: Right) -> bool: return True

@metric
def size(cluster: Cluster[Right]) -> int | None: return len(cluster)

@metric  # wrong
def name(cluster: Cluster[Right]) -> str: return ""

Node(Decided)  # wrong
passed: bool = lockstep.fuzz("p.py").passed
lockstep.run("s.json").verdikt  # wrong
"""


class Types(unittest.TestCase):
    def test_only_the_wrong_lines_are_reported(self):
        project = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory())) / "ring"
        subprocess.run([sys.executable, "-B", ROOT / "tools/new.py", "ring", "--python", "--outside", project],
                       check=True, stdout=subprocess.DEVNULL)
        (project / "p.py").write_text(PROTOCOL)
        done = subprocess.run(["mypy", "--strict", "--config-file=", "."], cwd=project, capture_output=True, text=True)
        expected = {f"p.py:{number}" for number, line in enumerate(PROTOCOL.splitlines(), 1) if "# wrong" in line}
        self.assertEqual(set(re.findall(r"^(\S+): error", done.stdout, re.M)), expected, done.stdout + done.stderr)


if __name__ == "__main__":
    if not shutil.which("mypy"):
        print("skipped: it needs the package mypy")
        sys.exit(77)
    unittest.main()
