"""`fuzz --coverage` for Python, C++ and Go, and the growth curve of every campaign."""

import csv
import json
import os
import pathlib
import shutil
import signal
import subprocess
import sys
import unittest
from typing import Any

from project import PROGRAM, ROOT, Project

# Debian's packages install coverage.py and matplotlib for this interpreter.
PYTHON = "/usr/bin/python3" if os.path.exists("/usr/bin/python3") else sys.executable
# In each source, a line that is marked `yes` must run, and one that is marked `no` must not. A line that is marked
# `half` has two branches, of which one is taken.
PYTHON_PROTOCOL = """
    import helper

    @dataclass
    class Pong: ...

    class Node(Machine):
        def start(self):
            self.seen = 0
            self.send_to_peers(Ping(1))  # yes

        @on_message
        def ping(self, sender, message: Ping):
            if message.value > 1:  # half
                self.send(sender, Pong())  # no
            self.seen = helper.used(%s)  # yes

        @on_message
        def pong(self, sender, message: Pong):
            self.seen = 2  # no

    @invariant
    def small(cluster):
        return all(node.seen < 2 for node in cluster)  # yes
"""
HELPER = """\
def unused():
    return 0  # no
def used(value): return value
def unused_in_one_line(): return 0
"""
CPP_PROTOCOL = """\
#include <lockstep.hpp>
using namespace lockstep;
struct Ping { int value = 0; LOCKSTEP_FIELDS(Ping, value); };
struct Pong { int value = 0; LOCKSTEP_FIELDS(Pong, value); };
namespace {
template <class T> T doubled(T value) { return 2 * value; }
}
struct Node {
  struct Alphabet : DefaultAlphabet { using Message = std::variant<Ping, Pong>; };
  using Message = Alphabet::Message;
  void step(Instant, const Event<Alphabet>& event, Effects<Alphabet>& out) {
    if (std::holds_alternative<Started<Nothing>>(event) && self != NodeId(1))
      out.push_back(Send<Message>{NodeId(1), Ping{1}});  // yes
    if (const auto* in = std::get_if<Received<Message>>(&event))
      std::visit([&](const auto& message) { hear(message); }, in->message);
  }
  void hear(const Ping& ping) {
    if (ping.value > 1)  // half
      seen = doubled(2);  // no
    seen = 1;  // yes
  }
  void hear(const Pong&) {
    seen = [&](int more) { return seen + more; }(2);  // no
  }
  NodeId self;
  std::uint32_t nodes;
  int seen = 0;
  LOCKSTEP_FIELDS(Node, seen);
};
std::string is_small(const Cluster<Node>& cluster) {
  return cluster.running.at(cluster.node)->seen < 2 ? "" : "large";
}
Protocol<Node> small() {
  Protocol<Node> protocol("small");
  protocol.always("small", is_small);
  return protocol;
}
LOCKSTEP_REGISTER(small);
"""
GO_PROTOCOL = """\
package main

import (
    "errors"
    "example/small/helper"
    . "lockstep"
)

type machine struct {
    node *Node
    seen int
}

func (m *machine) Step(event Event) {
    switch event.Kind {
    case Started:
        m.node.Send(1, "ping", nil) // yes
    case Received:
        if event.Type == "pong" { // half
            m.pong() // no
        }
        m.seen = helper.Used([]int{1}[%s]) // yes
    }
}

func (m *machine) pong() {
    m.seen = 2 // no
}

func main() {
    Serve(Protocol[*machine]{
        New: func(node *Node) *machine { return &machine{node: node} },
        Invariants: map[string]Check[*machine]{"small": func(all []*machine) error {
            for _, m := range all {
                if m.seen > 1 { // half
                    return errors.New("large") // no
                }
            }
            return nil // yes
        }},
    })
}
"""
GO_HELPER = """\
package helper

func Used(value int) int {
    return value // yes
}

func Unused() {}
"""
SHARDS = ("--engine", "slurm", "--shards", "2")
TIMES = ("wall_seconds", "runs_per_s", "sim_seconds_per_s", "messages_per_s")


class Campaigns(Project):
    subject = "p.py"
    program = PROGRAM

    def setUp(self) -> None:
        super().setUp()
        self.environment["LOCKSTEP_PYTHON"] = PYTHON
        self.write("helper.py", HELPER)
        self.protocol(PYTHON_PROTOCOL % "1")
        # A cluster that runs its tasks at once, and loses the task LOST.
        self.write("sbatch", '#!/bin/sh\nscript=$(cat)\nfor task in $(seq "${3##*[-=,]}"); do\n'
                             '[ "$task" = "$LOST" ] || SLURM_ARRAY_TASK_ID=$task sh -c "$script" >&2\ndone\necho 7\n')
        self.write("squeue", "#!/bin/sh\n")
        self.environment["PATH"] = f"{self.folder}:{self.environment['PATH']}"

    def call(self, *words: Any, code: int = 0) -> "subprocess.CompletedProcess[str]":
        done = subprocess.run(words, cwd=self.folder, env=self.environment, capture_output=True, text=True)
        self.assertEqual(done.returncode, code, done.stdout[-3000:] + done.stderr[-3000:])
        return done

    def text(self, *flags: str, code: int = 0) -> str:
        done = self.call(self.program, "fuzz", self.subject, "--shrink-seconds", "0", *flags, code=code)
        return done.stdout + done.stderr

    def fuzz(self, *flags: str, code: int = 0) -> Any:
        result = json.loads(self.call(self.program, "fuzz", self.subject, "--json", *flags, code=code).stdout)
        return {key: value for key, value in result.items() if key not in TIMES}

    def check_marks(self, *sources: str) -> None:
        records = {record.split("SF:")[1].splitlines()[0]: record.splitlines()
                   for record in (self.folder / "c.info").read_text().split("end_of_record\n")[:-1]}
        self.assertEqual(sorted(records), sorted(str(self.folder / source) for source in sources))
        for file, record in records.items():
            for number, line in enumerate(pathlib.Path(file).read_text().splitlines(), 1):
                if (mark := line.rpartition(" ")[2]) in ("yes", "no"):
                    self.assertIn(f"DA:{number},{int(mark == 'yes')}", record, line)
                elif mark == "half":
                    taken = [entry[-1] for entry in record if entry.startswith(f"BRDA:{number},")]
                    self.assertEqual(sorted(taken), ["0", "1"], line)

    def check_campaign(self, *sources: str) -> list[str]:
        """The flag changes nothing else, and genhtml agrees with the summary. Returns the functions that never ran."""
        result = self.fuzz("--seeds", "1..30", "--jobs", "2", "--coverage", "c.info")
        code = result.pop("code_coverage")
        self.assertEqual(result, self.fuzz("--seeds", "1..30"))
        self.check_marks(*sources)
        page = self.call("genhtml", "--branch-coverage", "--output-directory", "html", "c.info")
        self.assertEqual(page.stderr, "")
        for part in ("lines", "branches", "functions"):
            self.assertIn(f"({code[part]['ran']} of {code[part]['total']} {part})", page.stdout)
        return [function["name"] for function in code["never_ran"]]

    def check_refused(self, reason: str) -> None:
        self.write("c.info", "TN:\n")
        self.assertIn(reason, self.text("--seeds", "1", "--coverage", "c.info", code=64))
        self.assertFalse((self.folder / "c.info").exists())


class Growth(Campaigns):
    def test_the_curve_is_what_shorter_campaigns_reach(self) -> None:
        self.subject = "bully"
        growth = self.fuzz("--seeds", "11..40", "--jobs", "2")["growth"]
        last, curve = growth["last_new_run"], growth["curve"]
        with open(self.folder / "results/fuzz/bully/growth.csv", newline="") as file:
            self.assertEqual([{key: int(row[key]) for key in row} for row in csv.DictReader(file)], curve)
        self.assertEqual((curve[0], curve[-1]["run"]), (dict.fromkeys(curve[0], 0), 30))
        self.assertIn(f"last new: run {last} of {last}; reached", self.text("--seeds", f"11..{10 + last}"))
        shorter = self.fuzz("--seeds", f"11..{9 + last}", "--no-write")
        before = [point for point in curve if point["run"] < last][-1]
        self.assertEqual(shorter["growth"]["curve"][-1], before | {"run": last - 1})
        self.assertEqual(shorter["growth"]["curve"][-1]["fault_cases"], len(shorter["coverage"]["struck"]))

    def test_shards_give_the_curve_of_one_campaign(self) -> None:
        self.subject = "bully"
        self.assertEqual(self.fuzz("--seeds", "1..12", *SHARDS)["growth"], self.fuzz("--seeds", "1..12")["growth"])

    def test_the_corpus_counts_as_reached(self) -> None:
        first = self.fuzz("--seeds", "1..30", "--corpus", "c")["growth"]["curve"]
        self.assertEqual(first[0]["states"], 0)
        self.assertGreater(first[-1]["states"], 0)
        self.assertRegex(self.text("--seeds", "1..2", "--corpus", "c"), f"{first[-1]['states']} states? in the corpus")

    def test_runs_without_a_result_reach_nothing(self) -> None:
        self.subject = "bully"
        self.assertIn("last new: never", self.text("--seeds", "1", "--dies-at", "1", code=1))


class Plot(Campaigns):
    def test_the_folder_and_the_json_give_the_same_curve(self) -> None:
        self.subject = "bully"
        self.environment["PYTHONPATH"] = str(ROOT)
        plot = (PYTHON, "-B", "-m", "plots", "plot")
        self.write("saved.json", json.dumps(self.fuzz("--seeds", "1..12", *SHARDS)))
        self.call(*plot, "results/fuzz/bully")
        self.call(*plot, "saved.json", "--kind", "growth")
        table = (self.folder / "results/fuzz/bully/growth.csv").read_text()
        for name in ("bully", "saved"):
            self.assertEqual((self.folder / f"results/figures/{name}-growth.csv").read_text(), table)
        self.fuzz("--seeds", "1", "--dies-at", "1", code=1)
        self.assertIn("no run of the campaign reached", self.call(*plot, "results/fuzz/bully", code=66).stderr)
        self.write("old.json", '{"coverage": {}}')
        self.assertIn("has no growth curve", self.call(*plot, "old.json", "--kind", "growth", code=65).stderr)


class Python(Campaigns):
    def test_lines_branches_and_handlers(self) -> None:
        self.assertEqual(self.check_campaign("p.py", "helper.py"), ["unused", "unused_in_one_line", "Node.pong"])
        hosted = (self.folder / "c.info").read_text()
        self.environment["LOCKSTEP_NATIVE"] = "off"
        self.assertRegex(self.text("--seeds", "1..30", "--coverage", "c.info"), r"never ran: .*Node.pong \(p.py:\d+\)")
        self.assertEqual((self.folder / "c.info").read_text(), hosted)

    def test_a_campaign_without_a_finished_run_writes_no_file(self) -> None:
        self.write("c.info", "TN:\n")
        text = self.text("--seeds", "1", "--dies-at", "1", "--coverage", "c.info", code=1)
        self.assertIn("c.info was not written", text)
        self.assertIn("c.info was not written", self.text("--minutes", "0.01", "--coverage", "c.info", code=2))
        self.assertFalse((self.folder / "c.info").exists())

    def test_refusals(self) -> None:
        self.assertIn("is not an lcov file", self.text("--coverage", "helper.py", code=64))
        self.assertEqual((self.folder / "helper.py").read_text(), HELPER)
        self.assertIn("is a folder", self.text("--coverage", ".", code=64))
        self.assertIn("cannot write", self.text("--coverage", "p.py/c.info", code=73))
        self.write("bare", f'#!/bin/sh\nexec {PYTHON} -S "$@"\n')
        self.environment["LOCKSTEP_PYTHON"] = str(self.folder / "bare")
        self.check_refused("pip install --upgrade coverage")
        self.subject = "bully"
        self.check_refused("the built-in protocol bully cannot be measured")


class PythonEndings(Campaigns):
    def test_a_step_that_fails_counts(self) -> None:
        self.environment["LOCKSTEP_STEP_TIMEOUT"] = "3 s"
        for value in ("2", "1 // 0", "all(True for _ in iter(int, 1))"):
            with self.subTest(value):
                self.protocol(PYTHON_PROTOCOL % value)
                self.fuzz("--seeds", "1..30", "--stop-at", "1", "--coverage", "c.info", code=1)
                self.check_marks("p.py", "helper.py")

    def test_a_worker_that_dies_loses_only_its_run(self) -> None:
        self.assertIn("may lack 1 run", self.text("--seeds", "1..9", "--dies-at", "9", "--coverage", "c.info", code=1))
        self.check_marks("p.py", "helper.py")

    def test_a_module_of_the_user_is_not_hidden(self) -> None:
        (self.folder / "helper.py").rename(self.folder / "coverage.py")
        self.protocol((PYTHON_PROTOCOL % "1").replace("helper", "coverage"))
        self.fuzz("--seeds", "1..9", "--coverage", "c.info")
        self.check_marks("p.py", "coverage.py")

    def test_shards_are_merged(self) -> None:
        self.fuzz("--seeds", "1..20", "--coverage", "c.info", *SHARDS)
        self.check_marks("p.py", "helper.py")
        self.environment["LOST"] = "1"
        lost = self.fuzz("--seeds", "31..40", "--coverage", "c.info", "--engine", "slurm", "--shards", "1", code=2)
        self.assertIn("was not written", lost["code_coverage"]["problem"])
        self.assertFalse((self.folder / "c.info").exists())

    def test_an_interrupted_campaign_writes_what_it_has(self) -> None:
        self.protocol(PYTHON_PROTOCOL % "2")
        with subprocess.Popen([PROGRAM, "fuzz", "p.py", "--seeds", "1..", "--minutes", "20", "--coverage", "c.info"],
                              cwd=self.folder, env=self.environment, stdout=subprocess.PIPE, text=True) as campaign:
            assert campaign.stdout
            next(line for line in campaign.stdout if "again:" in line)
            campaign.send_signal(signal.SIGINT)
            self.assertIn("code coverage:", campaign.stdout.read())
        self.assertEqual(campaign.returncode, 130)
        self.check_marks("p.py", "helper.py")


class Go(Campaigns):
    subject = "small/small"

    def build(self, index: str) -> None:
        self.write("small/main.go", GO_PROTOCOL % index)
        self.call("env", "-C", "small", "go", "build")

    def test_lines_branches_and_functions(self) -> None:
        self.environment |= {"GOPROXY": "off", "GOFLAGS": "-buildvcs=false", "GO111MODULE": "on"}
        self.call(sys.executable, "-B", ROOT / "tools/new.py", "small", "--go")
        (self.folder / "small/helper").mkdir()
        self.write("small/helper/helper.go", GO_HELPER)
        self.build("0")
        self.assertEqual(self.check_campaign("small/main.go", "small/helper/helper.go"), ["Unused", "machine.pong"])

        self.build("m.node.ID")  # panics, at a place that the copy must report as the program does
        flags = ("--seeds", "1..9", "--no-write")
        self.assertEqual(self.fuzz(*flags, "--coverage", "c.info", code=1)["by_fingerprint"],
                         self.fuzz(*flags, code=1)["by_fingerprint"])

        os.utime(self.folder / self.subject, (0, 0))
        self.check_refused("run go build")
        self.environment["PATH"] = str(self.folder)
        self.check_refused("install Go")


class Cpp(Campaigns):
    subject = "small"

    def build(self, folder: str, *options: str) -> None:
        self.call("cmake", "-S", ".", "-B", folder, f"-DCMAKE_PREFIX_PATH={self.folder}/installed", *options)
        self.call("cmake", "--build", folder, "--target", "lockstep")
        self.program = str(self.folder / folder / "lockstep")

    def test_lines_branches_and_functions(self) -> None:
        self.call("cmake", "--install", os.path.dirname(PROGRAM), "--prefix", "installed")
        shutil.copy(ROOT / "tools/new/outside/CMakeLists.txt", self.folder)
        self.write("small.cpp", CPP_PROTOCOL)
        self.scenario(protocol="small")
        run = ("run", "s.json", "--fabric", "loop", "--no-write", "--quiet")
        self.build("plain")
        self.check_refused("-DLOCKSTEP_COVERAGE=ON")
        plain = self.fuzz("--seeds", "1..30"), self.call(self.program, *run).stdout

        self.build("covered", "-DLOCKSTEP_COVERAGE=ON")
        self.assertEqual((self.fuzz("--seeds", "1..30"), self.call(self.program, *run).stdout), plain)
        self.assertEqual(self.check_campaign("small.cpp"), ["doubled", "Node::hear", "Node::hear::lambda"])
        for flags, code in ((("--dies-at", "9"), 1), (SHARDS, 0)):
            self.fuzz("--seeds", "1..9", "--coverage", "c.info", *flags, code=code)
            self.check_marks("small.cpp")
        self.environment["GCOV"] = "no-such-gcov"
        self.check_refused("check that it is installed")


if __name__ == "__main__":
    unittest.main()
