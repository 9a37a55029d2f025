"""The report and the terminal explain every kind of violation: report_test.py PROGRAM [Marks | Programs | Browser]"""

import json
import re
import subprocess
import sys
import unittest

from project import ROOT, Project

EXAMPLES = ROOT / "docs/examples"
CHOOSERS = """
class Node(Machine):
    def __init__(self):
        self.choice = None

    @on_request
    def ping(self, request: Ping):
        self.choice = 12 // request.value
"""
DECIDERS = """
@dataclass
class Decided:
    slot: int
    value: int

@dataclass
class Slot:
    command: dict
    votes: dict

class Book:
    def __init__(self):
        self.slots = {n: Slot({"op": "put", "key": f"k{n}, <b>"}, {1: [1, n], 2: [1, n]}) for n in range(12)}

class Node(Machine):
    def __init__(self):
        self.book = Book()
        self.links = {n: {"next": 1, "name": f"peer number {n}"} for n in (1, 2, 3)}

    @on_request
    def ping(self, request: Ping):
        self.book.slots[11].votes[3] = [2, request.value]
        self.book.slots[len(self.book.slots)] = Slot({"op": "get"}, {})
        self.notify(Decided(request.value // 10, request.value))
        self.notify(request)

@DECORATOR
def agreement(cluster):
    first = {}
    for one in cluster.notices(Decided):
        other = first.setdefault(one.value.slot, one)
        if other.value != one.value:
            FAILURE
"""
NAMES_BOTH = 'assert False, cluster.conflict("n1 and n2 decided", other, one)'
# It syncs only its first write, and logs what a page or a terminal could mistake for its own language.
SERVER = r'''
import os, socket
os.write(2, b"\x1b[31mred\x1b[0m </script><b>bold</b> \xff \x1b]0;title\x07\n" + b"long " * 4000 + b"\n")
log = os.open("log", os.O_RDWR | os.O_APPEND)
listener = socket.create_server(("", 80))
while True:
    with listener.accept()[0] as client:
        method, path, *_ = client.recv(999).split()
        if method == b"PUT":
            os.write(log, path[1:])
            if path == b"/a":
                os.fsync(log)
        client.sendall(b"HTTP/1.1 200 OK\r\nConnection: close\r\nContent-Length: 1\r\n\r\n" + os.pread(log, 99, 0)[-1:])
'''


class Reports(Project):
    def explain(self, scenario, *flags, code=1):
        """Returns the node, text and `inferred` of each mark, which the page and the terminal must agree on."""
        self.printed = self.lockstep("run", str(scenario), "--fabric", "loop", *flags, code=code)
        self.report = self.folder / re.search(r"^report: (.*)", self.printed, re.M)[1]
        page = json.loads(re.search(r'type="application/json">(.*?)</script>', self.report.read_text())[1])
        chain = re.findall(r"^  ([A-Z! ]) +(\d+) +[\d.]+ s  (\w+)", self.printed, re.M)
        nodes = {int(number): node for letter, number, node in chain if letter.isalpha()}
        self.assertEqual(list(nodes), [step for owner, step, *_ in page["marks"] if owner == 0])
        self.assertLessEqual(set(nodes), set(page["explanations"][0][5:]))
        return [(nodes[step], page["strings"][text].split(". ")[0].rstrip("."), bool(inferred))
                for owner, step, text, inferred in page["marks"] if owner == 0]

    def example(self, bug, *flags, code=1):
        source, patch = bug.split("_")[0] + ".py", next(EXAMPLES.glob(f"bugs/*/{bug}.patch"))
        self.write(source, (EXAMPLES / source).read_text())
        subprocess.run(["git", "apply", "-p3", patch], cwd=self.folder, check=True)
        self.write("s.json", patch.with_suffix(".json").read_text().replace("../../", ""))
        return self.explain("s.json", *flags, code=code)

    def lose_a_write(self, *flags):
        """Returns the data of the page."""
        self.write("server.py", SERVER)
        client = {"http": {"put": {"path": "/{value}"}, "get": {"path": "/"}}}
        self.scenario(protocol="programs", nodes=1, disk={"latency": "2 ms"},
                      config={"command": "python3 -S server.py", "ports": 80, "files": {"log": "-"}, "client": client},
                      workload={"clients": 1, "script": [{"at": "100 ms", "client": "c1", "put": {"k": "a"}},
                                                         {"at": "200 ms", "client": "c1", "put": {"k": "b"}}]},
                      faults=[{"at": "300 ms", "crash": "n1", "for": "100 ms"}])
        self.printed = self.lockstep("run", "s.json", "--fabric", "loop", *flags, code=1)
        self.report = self.folder / re.search(r"^report: (.*)", self.printed, re.M)[1]
        return json.loads(re.search(r'type="application/json">(.*?)</script>', self.report.read_text())[1])

    def choosers(self, check, values, *flags):
        self.protocol(CHOOSERS + check)
        self.scenario(faults=[{"at": f"{node} ms", "ping": {"who": f"n{node}", "value": value}}
                              for node, value in enumerate(values, 1)])
        return self.explain("s.json", *flags)

    def deciders(self, failure, decorator="invariant", *flags):
        """Steps 4 and 7 conflict. Step 5 is unrelated, and step 6 repeats step 4."""
        self.protocol(DECIDERS.replace("DECORATOR", decorator).replace("FAILURE", failure))
        pings = [("n1", 10), ("n1", 20), ("n1", 10), ("n2", 11), ("n1", 30)]
        self.scenario(nodes=3, faults=[{"at": f"{at} ms", "ping": {"who": who, "value": value}}
                                       for at, (who, value) in enumerate(pings, 1)])
        marks = self.explain("s.json", *flags)
        self.assertFalse(any(inferred for *_, inferred in marks))
        return [int(step) for step in re.findall(r"^  [A-Z] +(\d+) ", self.printed, re.M)]


class Marks(Reports):
    def test_a_check_names_the_notices_that_conflict(self):
        self.assertEqual(self.deciders(NAMES_BOTH), [4, 7])
        self.assertIn("A: Emits decided{slot=1 value=10}.\n", self.printed)
        self.assertEqual(self.deciders('return False, cluster.conflict("", other, one)', "at_end"), [4, 7])
        self.assertEqual(self.deciders(NAMES_BOTH, "eventually", "--set", "expect.recovers_within=100 ms"), [4, 7])
        self.assertEqual(self.deciders(NAMES_BOTH, "at_end", "--trace-steps", "7"), [])

    def test_nothing_is_inferred_from_the_words_of_an_author(self):
        self.assertEqual(self.deciders('return "n1 and n2 decided"'), [7])
        self.assertEqual(self.deciders('return "n1 and n2 decided"', "at_end"), [])

    def test_a_conflict_needs_notices(self):
        self.deciders('return cluster.conflict("differ", other.value)')
        self.assertIn("elements of cluster.notices(), without their .value", self.printed)

    def test_a_round_names_the_messages_that_it_drops(self):
        self.write("p.py", (EXAMPLES / "tendermint.py").read_text())
        self.scenario(nodes=4, duration="20 s",
                      rounds=[{"drop": [{"to": ["n3"], "phase": "proposal"}, {"from": ["n4"]}]}])
        self.assertIn("drop proposal to n3, drop messages from n4", self.lockstep("run", "s.json", "--no-write"))

    def test_reads_of_an_unfinished_write(self):
        self.assertEqual(self.example("abd_no_write_back"), [
            ("n1", 'put{key="k1" value="a"} begins', True),
            ("n1", 'get{key="k1"} returns found{value="a"}', True),
            ("n3", 'get{key="k1"} returns found{value=none}', False)])
        self.assertIn("invariant violated: linearizability: key", self.printed)  # without the run's last step

    def test_a_long_list_in_a_dataclass_shows_its_last_items(self):
        self.protocol("""
            @dataclass
            class Report:
                view: int
                log: list[int]

            class Node(Machine):
                def __init__(self):
                    self.reports = [Report(1, [7, 8]), Report(2, list(range(100)))]
            """)
        self.scenario()
        self.lockstep("run", "s.json", "--fabric", "loop")
        self.assertIn("reports=[Report(view=1, log=[7 8]) Report(view=2, log=[... 100 items 92:92 93:93 94:94 95:95 "
                      "96:96 97:97 98:98 99:99])]",
                      next(self.folder.glob("**/trace.ndjson")).read_text())

    def test_an_operation_has_one_number(self):
        for explain in (lambda: self.example("abd_no_write_back"),
                        lambda: self.explain(ROOT / "scenarios/raft/dynamic_quorum.json", code=0)):
            explain()
            summary = json.loads(self.report.with_name("summary.json").read_text())
            number = re.search(r"#r?\d+", summary["violations"][-1]["text"])[0]
            page = json.loads(re.search(r'type="application/json">(.*?)</script>', self.report.read_text())[1])
            rejected = page["steps"]["effects"][max(step for owner, step, *_ in page["marks"] if owner == 0) - 1]
            raw = f"#{(0xFFFFFF << 40) + int(number[2:])}" if "r" in number else number  # the page's script shortens it
            self.assertIn(f"answer {raw} ", " ".join(page["strings"][effect] for effect in rejected))

    def test_stale_read_in_raft(self):
        self.assertEqual(self.explain(ROOT / "scenarios/raft/dynamic_quorum.json", code=0)[1:], [
            ("c1", 'put{key="order" value="paid"} returns finished{result=done}', True),
            ("c2", 'get{key="order"} returns finished{result=found{value="open"}}', False)])

    def test_two_decisions_and_a_crash(self):
        self.assertEqual(self.example("paxos_replies_before_sync"),
                         [("n1", "Emits decided{value=1}", True), ("n2", "Emits decided{value=3}", False)])
        self.assertRegex(self.printed, r"n2 crashed while writing .* did not restore .*promised=\[1 1\]→\[0 0\]")

    def test_own_liveness_condition_blames_no_step(self):
        self.assertEqual(self.example("swim_dead_never_probed"), [])
        self.assertIn("The check does not blame a single step.", self.report.read_text())

    def test_own_invariant(self):
        check = "@invariant\ndef one_choice(cluster): assert len({node.choice for node in cluster} - {None}) < 2\n"
        self.assertEqual(self.choosers(check, [3, 4]), [("n2", "The check fails after this step", False)])
        self.assertEqual(self.choosers(check, [3, 4], "--trace-steps", "4"), [])

    def test_exception(self):
        self.assertEqual(self.choosers("", [3, 0]), [("n2", "The run fails at this step", False)])


class Programs(Reports):
    def test_the_last_words_of_a_whole_program(self):
        self.write("server.py", "import os, socket, time\nlistener = socket.create_server(('', 80))\ntime.sleep(0.5)\n"
                                "os.write(2, b'see #1 for \\x1b[1mhelp')\nos.abort()")
        self.scenario(protocol="programs", nodes=1, config={"command": "python3 -S server.py", "ports": 80},
                      faults=[{"at": "100 ms", "pause": "n1", "for": "100 ms"}])
        printed = self.lockstep("run", "s.json", "--fabric", "loop", "--no-write", code=1)
        self.assertRegex(printed, r"A .* paused n1\n.* resumed n1\n.* n1 logs: see #1 for help\n.*signal 6")

    def test_a_lost_write_of_a_whole_program(self):
        page = self.lose_a_write("--trace-steps", "3")  # which limits only the packets
        story = [page["strings"][text] for owner, _, _, text, _ in page["programs"]["moments"] if owner == 0]
        self.assertRegex("\n".join(story), r'^#2 c1 put k "b" is acknowledged\n.*power.*\nn1 loses log: .*, unsynced '
                                           r'for 9\d.* ms\n.*restart.*\n#\d+ c1 get k found "a"$')
        for printed in (self.printed, self.lockstep("replay", str(self.report.parent))):
            self.assertEqual(re.findall(r"^  [A-Z] +[\d.]+ s  (.*)", printed, re.M), story)
        items = page["programs"]["items"]
        syncs = [(page["strings"][text], took) for kind, _, _, took, _, text, *_ in items if kind == 7]
        self.assertEqual(syncs, [("log", 2_000_000)])
        log = (self.report.parent / "node-logs/n1.log").read_text().splitlines()
        self.assertEqual(log[0][9:], r"red </script><b>bold</b> \xff \x1b]0;title\x07")
        self.assertRegex(log[1], r"^0\.\d{6} (long ){400}… \(\d+ more bytes\)$")


class Browser(Reports):
    def test_controls(self):
        self.example("abd_no_write_back", "--set", "expect.violates=linearizability", code=0)
        register = self.report
        self.example("paxos_replies_before_sync")
        paxos = self.report
        self.deciders(NAMES_BOTH)
        nested = self.report
        self.lose_a_write()
        script = 'source dashboard/find_browser.sh; find_browser || skip "$missing"; node report/violation_test.js "$@"'
        code = subprocess.run(["bash", "-c", script, "bash", register, paxos, nested, self.report],
                              cwd=ROOT / "tests").returncode
        if code == 77:
            self.skipTest("no browser")
        self.assertEqual(code, 0)


if __name__ == "__main__":
    result = unittest.main(exit=False).result
    sys.exit(1 if not result.wasSuccessful() else 77 if result.skipped else 0)
