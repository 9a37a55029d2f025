"""The corpus of `fuzz`, campaigns on engines, and `run` with several files: campaigns_test.py PROGRAM [CLASS…]"""

import json
import os
import shutil
import signal
import subprocess
import sys
import time
import unittest
from xml.etree import ElementTree

from project import PROGRAM, ROOT, Project

# With BUG, a node counts a duplicate of a message as one more peer.
PROTOCOL = """
BUG = %s

@dataclass
class Config:
    spare: int = field(default=1, metadata={"examples": [1, 2]})

@dataclass
class Count:
    peers: int
    sender: int

class Sample(Machine):
    config: Config
    fuzzing = Fuzzing(min_nodes=3, max_nodes=4, faults=["lose", "duplicate", "reorder", "crash", "restart"])

    def start(self):
        self.heard = []
        self.send_to_peers(Ping())

    @on_message
    def ping(self, sender, message: Ping):
        if BUG or sender not in self.heard:
            self.heard.append(sender)
        self.notify(Count(len(self.heard), int(sender)))

@invariant
def few_peers(cluster):
    return all(len(node.heard) < len(node.nodes) for node in cluster)
"""
LATE = """
class Sample(Machine):
    fuzzing = Fuzzing(faults=["delay"], timescale=ms(20), recovers_within=ms(%d))

    def start(self):
        self.ready = False
        self.set_timer("wake", ms(%d))

    @on_timer
    def wake(self):
        self.ready = True

@eventually
def ready(group):
    return all(node.ready for node in group)
"""
QUICK = LATE % (50, 1)
SLOW_LINKS = "network.latency=20 ms"  # above the declared latency, so that liveness is never required
TIMES = ("wall_seconds", "runs_per_s", "sim_seconds_per_s", "messages_per_s")


class Campaigns(Project):
    def fuzz(self, seeds, *flags, code=0, protocol="p.py"):
        return json.loads(self.lockstep("fuzz", protocol, "--seeds", seeds, "--json", *flags, code=code))

    def stored(self, folder="c", pattern="*"):
        return {str(path.relative_to(self.folder / folder)): path.read_text()
                for path in (self.folder / folder).rglob(pattern) if path.is_file()}

    def change(self, old, new):
        source = (self.folder / "p.py").read_text()
        self.assertIn(old, source)
        self.write("p.py", source.replace(old, new))


class Corpus(Campaigns):
    def test_a_finding_fails_every_campaign_until_it_is_fixed(self):
        self.protocol(PROTOCOL % True)
        self.fuzz("1..60", "--corpus", "c", code=1)
        findings = self.stored(pattern="*.json")
        self.assertEqual(len(findings), 3)
        self.assertNotIn(str(self.folder), str(self.stored()))
        self.lockstep("run", "c", "--fabric", "loop", "--no-write", code=1)

        again = self.fuzz("1000", "--corpus", "c", "--stop-at", "1", code=1)
        self.assertEqual((again["runs"], again["corpus"]["findings"]["failed"]), (0, 3))
        self.assertIn(again["firsts"][0]["replayed"].removeprefix("c/"), findings)
        self.lockstep("run", again["firsts"][0]["file"], "--fabric", "loop", "--no-write", code=1)
        self.fuzz("1000", "--corpus", "c", "--ignore", "few peers")

        self.protocol(PROTOCOL % False)
        fixed = self.fuzz("1000", "--corpus", "c")["corpus"]["findings"]
        self.assertEqual((fixed["replayed"], fixed["failed"], self.stored(pattern="*.json")), (3, 0, findings))

    def test_campaigns_add_up_with_any_number_of_jobs(self):
        self.protocol(PROTOCOL % False)
        first = self.fuzz("1..30", "--corpus", "c")["corpus"]
        before = self.stored()
        alone = self.fuzz("31", "--corpus", "empty", "--no-write")["corpus"]
        resumed = self.fuzz("31", "--corpus", "c", "--no-write")["corpus"]
        self.assertLess(alone["states"], first["states"])
        self.assertEqual(resumed["states"] - resumed["new_states"], first["states"])
        self.assertEqual((self.stored(), (self.folder / "empty").exists()), (before, False))
        titles = (json.loads(self.lockstep("fuzz", "p.py", "--corpus", "c", "--print", str(seed)))["title"]
                  for seed in range(31, 60))
        self.assertTrue(any(title.startswith("Continued at") for title in titles))

        shutil.copytree(self.folder / "c", self.folder / "d")
        self.protocol(PROTOCOL % True)
        one, three = (self.fuzz("31..90", "--corpus", corpus, "--jobs", jobs, code=1)
                      for corpus, jobs in ("c1", "d3"))
        self.assertEqual((one["coverage"], one["by_fingerprint"]), (three["coverage"], three["by_fingerprint"]))
        self.assertEqual(self.stored("c"), self.stored("d"))

    def test_a_new_corpus_does_not_change_the_campaign(self):
        self.protocol(PROTOCOL % True)
        plain, kept = (self.fuzz("1..40", *flags, code=1) for flags in ([], ["--corpus", "c"]))
        for key in ("coverage", "by_fingerprint", "checks", "judged"):
            self.assertEqual(plain[key], kept[key])

    def test_copied_folders_merge_and_shrink(self):
        self.protocol(PROTOCOL % True)
        for seeds, corpus in (("1..60", "c"), ("61..120", "d")):
            self.fuzz(seeds, "--corpus", corpus, code=1)
        shutil.copytree(self.folder / "d", self.folder / "c", dirs_exist_ok=True)
        runs = len(self.stored(pattern="*.run"))
        self.write("c/p.py/findings/mine.json", next(iter(self.stored(pattern="*.json").values())))
        merged = self.fuzz("1", "--corpus", "c", code=1)["corpus"]
        self.assertEqual((merged["findings"]["replayed"], merged["findings"]["stored"]), (7, 4))
        self.assertIn("p.py/findings/mine.json", self.stored())
        self.assertLess(len(self.stored(pattern="*.run")), runs)

    def test_the_corpus_survives_changes_of_the_protocol(self):
        self.protocol(PROTOCOL % True)
        runs = self.fuzz("1..60", "--corpus", "c", code=1)["corpus"]["runs"]["stored"]
        before = self.stored(pattern="*.run")
        self.change("self.heard = []", "self.heard = 1 / 0")
        self.fuzz("1", "--corpus", "c", code=1)
        self.assertEqual(self.stored(pattern="*.run"), before, "a broken protocol must not empty the corpus")

        self.protocol(PROTOCOL % True)
        self.change("spare:", "renamed:")
        (self.folder / "moved").mkdir()
        (self.folder / "p.py").rename(self.folder / "moved/p.py")
        moved = self.fuzz("1", "--corpus", "c", "--no-write", code=1, protocol="moved/p.py")["corpus"]
        self.assertEqual((moved["findings"]["unusable"], moved["runs"]["replayed"]), (0, runs))
        self.assertGreaterEqual(moved["findings"]["failed"], 3)

    def test_protocols_of_the_same_name_keep_their_files(self):
        larger = (PROTOCOL % False).replace("min_nodes=3, max_nodes=4", "min_nodes=5, max_nodes=5")
        for name, source in (("a", PROTOCOL % True), ("b", larger), ("checkout", PROTOCOL % True)):
            self.protocol(source)
            (self.folder / name).mkdir()
            (self.folder / "p.py").rename(self.folder / name / "p.py")
        self.fuzz("1..30", "--corpus", "c", code=1, protocol="a/p.py")
        of_a = self.stored()
        other = self.fuzz("1..12", "--corpus", "c", protocol="b/p.py")["corpus"]
        self.assertEqual((other["files_of_others"], other["warnings"]), (len(of_a), []))
        both = self.stored()
        self.assertLess(of_a.items(), both.items())
        twin = self.fuzz("1", "--corpus", "c", code=1, protocol="checkout/p.py")["corpus"]
        self.assertGreater(twin["findings"]["failed"], 0)
        self.assertLessEqual(both.items(), self.stored().items())
        (self.folder / "a").rename(self.folder / "moved")
        self.fuzz("1..12", "--corpus", "c", protocol="b/p.py")
        self.assertLess(of_a.items(), self.stored().items())

    def test_a_protocol_is_not_blamed_for_faults_that_it_no_longer_tolerates(self):
        self.protocol(PROTOCOL % True)
        self.fuzz("1..60", "--corpus", "c", code=1)
        self.change('"lose", "duplicate", "reorder", "crash", "restart"', '"lose", "reorder"')
        output = self.lockstep("fuzz", "p.py", "--seeds", "1..40", "--corpus", "c")
        self.assertEqual(output.count("warning: a stored finding was not replayed"), 3)
        self.assertEqual(len(self.stored(pattern="*.json")), 3)

    def test_a_stored_deadline_follows_the_protocols_promise(self):
        self.protocol(LATE % (50, 5000))
        self.fuzz("1..12", "--corpus", "c", code=1)
        self.protocol(LATE % (100, 5000))
        self.assertEqual(self.fuzz("1", "--corpus", "c", code=1)["corpus"]["findings"]["failed"], 3)
        self.protocol(LATE % (6000, 5000))
        self.assertEqual(self.fuzz("1", "--corpus", "c")["corpus"]["findings"]["replayed"], 3)

    def test_damaged_files_are_reported_and_are_no_findings(self):
        self.protocol(PROTOCOL % False)
        self.fuzz("1..20", "--corpus", "c")
        name, text = next(iter(self.stored().items()))
        self.write("c/" + name, text[:-20])
        self.write("c/p.py/runs/edited.run", text)
        (self.folder / "c/p.py/findings").mkdir()
        self.write("c/p.py/findings/conflict.json", "<<<<<<< HEAD")
        corpus = self.fuzz("1", "--corpus", "c")["corpus"]
        self.assertEqual(corpus["runs"]["unusable"], 2)
        self.assertIn("conflict.json", corpus["warnings"][0])
        self.assertIn("--corpus", self.lockstep("fuzz", "p.py", "--corpus", "p.py", code=73))

    def test_a_finding_gets_the_fixed_values_or_is_skipped(self):
        self.protocol(PROTOCOL.replace("if BUG or", "if self.config.spare == 2 or") % False)
        self.fuzz("1..60", "--corpus", "c", "--set", "config.spare=2", "--set", "nodes=3", "--stop-at", "1", code=1)
        stored = self.stored(pattern="*.json")
        same = self.fuzz("1", "--corpus", "c", "--set", "config.spare=2", "--stop-at", "1", code=1)
        self.assertEqual(same["runs"], 0)
        self.scenario(config={"spare": 1})
        for protocol, *flags in (("p.py", "--set", "config.spare=1"), ("s.json",),
                                 ("p.py", "--from", "s.json", "--set", "config.spare=1")):
            findings = self.fuzz("1", "--corpus", "c", *flags, protocol=protocol)["corpus"]["findings"]
            self.assertEqual((findings["replayed"], findings["failed"]), (1, 0), flags)
        self.assertEqual(self.fuzz("1", "--corpus", "c", "--set", "nodes=4", "--stop-at", "1", code=1)["runs"], 0)
        other = self.fuzz("1", "--corpus", "c", "--set", "nodes=4", "--set", "config.spare=1")["corpus"]
        self.assertEqual((other["findings"]["replayed"], other["findings"]["skipped"]), (0, 1))
        self.assertIn("1 stored finding was not replayed", other["warnings"][0])
        calm = self.fuzz("1", "--corpus", "c", "--set", "duration=1 ns", "--set", "faults=[]", "--no-write")["corpus"]
        self.assertEqual((calm["findings"]["replayed"], calm["findings"]["skipped"]), (0, 1))
        self.assertEqual(self.stored(pattern="*.json"), stored)

    def test_the_findings_of_a_renamed_protocol_are_named(self):
        self.protocol(PROTOCOL % True)
        self.fuzz("1..60", "--corpus", "c", "--stop-at", "1", code=1)
        self.write("q.py", (self.folder / "p.py").read_text())
        flags = ("1", "--corpus", "c", "--ignore", "few peers")
        self.assertEqual(self.fuzz(*flags, protocol="q.py")["corpus"]["warnings"], [])
        (self.folder / "p.py").unlink()
        renamed = self.fuzz(*flags, protocol="q.py")["corpus"]
        self.assertIn("c/p.py/findings has 1 finding of p.py", renamed["warnings"][0])
        self.assertEqual(self.fuzz("1", "--corpus", "c", protocol="bully")["corpus"]["warnings"], [])
        (self.folder / "c/p.py/findings").rename(self.folder / "c/q.py/findings")
        moved = self.fuzz("1", "--corpus", "c", "--stop-at", "1", protocol="q.py", code=1)["corpus"]
        self.assertEqual((moved["findings"]["failed"], moved["warnings"]), (1, []))

    def test_a_finding_is_stored_before_the_campaign_ends(self):
        self.protocol(PROTOCOL % True)
        # Only runs that pass are stored, so one must pass before the first finding.
        start = next(f"{seed}.." for seed in range(1, 50)
                     if self.fuzz(f"{seed}..200", "--stop-at", "1", "--no-write", code=1)["firsts"][0]["seed"] > seed)
        with subprocess.Popen([PROGRAM, "fuzz", "p.py", "--seeds", start, "--minutes", "10", "--corpus", "c"],
                              cwd=self.folder, env=self.environment, stdout=subprocess.PIPE, text=True) as campaign:
            next(line for line in campaign.stdout if "again:" in line)
            self.assertTrue(self.stored(pattern="*.json"))
            campaign.send_signal(signal.SIGTERM)
            campaign.communicate()
        self.assertEqual(campaign.returncode, 130)
        self.assertTrue(self.stored(pattern="*.run"))


class EngineTests:
    def shards_with_findings(self):
        return sum(bool(json.loads(file.read_text())["found"])
                   for file in self.folder.glob("results/fuzz/p.py/shards*/*.running"))

    def test_the_shards_add_up_to_the_local_campaign(self):
        local, shared = (self.fuzz("1..20", *flags, protocol="bully") for flags in ([], [*self.engine, "--shards=3"]))
        self.assertEqual(shared.pop("shards"), [[1, 7], [8, 14], [15, 20]])
        self.assertAlmostEqual(shared.pop("simulated_seconds"), local.pop("simulated_seconds"))
        self.assertEqual(shared | dict.fromkeys(TIMES), local | dict.fromkeys(TIMES))
        self.assertEqual([file.name for file in self.folder.glob("results/fuzz/bully/*")], ["growth.csv"])

    def test_findings_and_runs_of_all_shards_reach_the_corpus(self):
        self.protocol(PROTOCOL % True)
        flags = ("--set", "disk={}", "--corpus")
        alone = [self.fuzz(seeds, *flags, "none", "--no-write", code=1) for seeds in ("1..40", "41..80")]
        shared = self.fuzz("1..80", *flags, "c", *self.engine, "--shards", "2", code=1)
        self.assertEqual(shared["by_fingerprint"], {"few peers": sum(one["findings"] for one in alone)})
        self.assertGreaterEqual(shared["corpus"]["states"], max(one["corpus"]["states"] for one in alone))
        self.lockstep("run", shared["firsts"][0]["file"], "--fabric", "loop", "--no-write", code=1)
        self.protocol(PROTOCOL % False)
        fixed = self.fuzz("1..2", *flags, "c", *self.engine)["corpus"]
        self.assertEqual((fixed["findings"]["replayed"], fixed["runs"]["replayed"]),
                         (3, shared["corpus"]["runs"]["stored"]))


class Parallel(EngineTests, Campaigns):
    def setUp(self):
        if not shutil.which("parallel"):
            self.skipTest("it needs the package parallel")
        super().setUp()
        self.write("ssh", '#!/bin/sh\nshift 2\ncd / && exec sh -c "$*"\n')  # another host with the same files
        self.engine = ["--engine", "parallel", "--sshlogin", f"1/:,1/{self.folder}/ssh host"]

    def test_ctrl_c_merges_the_findings_of_running_shards(self):
        self.protocol(PROTOCOL % True)
        words = ["fuzz", "p.py", "--minutes", "10", *self.engine, "--shards", "2", "--json"]
        with subprocess.Popen([PROGRAM, *words], cwd=self.folder, env=self.environment, stdout=subprocess.PIPE,
                              text=True, start_new_session=True) as campaign:
            while self.shards_with_findings() < 2:
                self.assertIsNone(campaign.poll())
                time.sleep(0.02)
            os.killpg(campaign.pid, signal.SIGINT)
            result = json.loads(campaign.communicate()[0])
        self.assertEqual((campaign.returncode, list(result["by_fingerprint"])), (130, ["few peers"]))
        self.assertEqual(len(result["shards"]), 2)
        self.assertEqual(len(list(self.folder.glob("results/fuzz/p.py/shards*/*.stopped"))), 2)


class Slurm(EngineTests, Campaigns):
    engine = ["--engine", "slurm"]

    def setUp(self):
        """A cluster that runs the tasks at once, the last one first, and loses the task LOST."""
        super().setUp()
        self.write("sbatch", '#!/bin/sh\nscript=$(cat)\ncd /\nfor task in $(seq "${3##*[-=,]}" -1 1); do\n'
                             '[ "$task" = "$LOST" ] || SLURM_ARRAY_TASK_ID=$task sh -c "$script" >&2\ndone\necho 7\n')
        self.write("squeue", "#!/bin/sh\n")
        self.environment["PATH"] = f"{self.folder}:{self.environment['PATH']}"

    def test_a_lost_shard_is_no_pass(self):
        self.environment["LOST"] = "2"
        result = self.fuzz("1..8", *self.engine, "--patience", "2", "--junit", "j.xml", code=2, protocol="bully")
        self.assertEqual(result["runs"], 6)
        self.assertIn("1 of 4 shards did not finish (2)", result["reason"])
        self.assertIsNotNone(ElementTree.parse(self.folder / "j.xml").find(".//error"))
        self.environment["LOST"] = "1"  # which has finished, and is not needed again
        self.assertEqual(self.fuzz("1..8", *self.engine, protocol="bully")["runs"], 8)
        self.assertEqual(list(self.folder.glob("results/fuzz/bully/shards*")), [])

    def test_a_result_that_appears_late_is_merged(self):
        self.write("sbatch", '#!/bin/sh\ncat > late.sh\necho 7\n')
        with subprocess.Popen([PROGRAM, "fuzz", "bully", "--seeds", "1..2", *self.engine, "--shards", "1", "--json"],
                              cwd=self.folder, env=self.environment, stdout=subprocess.PIPE, stderr=subprocess.PIPE,
                              text=True) as campaign:
            next(line for line in campaign.stderr if "for the results of shards 1" in line)
            subprocess.run(["sh", "late.sh"], cwd=self.folder, env=self.environment | {"SLURM_ARRAY_TASK_ID": "1"},
                           check=True)
            self.assertEqual(json.loads(campaign.communicate()[0])["verdict"], "pass")

    def test_findings_survive_when_everything_is_killed(self):
        self.protocol(PROTOCOL % True)
        words = ["fuzz", "p.py", "--minutes", "10", *self.engine, "--shards", "1", "--json"]
        with subprocess.Popen([PROGRAM, *words], cwd=self.folder, env=self.environment,
                              start_new_session=True) as campaign:
            while not self.shards_with_findings():
                self.assertIsNone(campaign.poll())
                time.sleep(0.02)
            os.killpg(campaign.pid, signal.SIGKILL)
        self.environment["LOST"] = "1"
        first_seed = int(next(self.folder.glob("results/fuzz/p.py/shards*/first_seed")).read_text())
        again = json.loads(self.lockstep(*words, "--patience", "1", code=1))
        self.assertEqual((again["first_seed"], again["firsts"][0]["rule"]), (first_seed, "few peers"))

        self.protocol(PROTOCOL % True + "# another version")
        changed = json.loads(self.lockstep(*words, "--patience", "1", code=2))
        self.assertEqual(changed["runs"], 0)
        self.assertIn("has left 1 finding", str(changed["warnings"]))
        saved = next(self.folder.glob("results/fuzz/p.py/shards*/findings"))
        self.assertIn("few peers", self.lockstep("run", str(saved), "--fabric", "loop", "--no-write", code=1))

    def test_damaged_results_are_not_merged(self):
        self.protocol(PROTOCOL % True)
        self.write("damage.py", f"""
import pathlib, random, sys
sys.path.append({str(ROOT / "tests/fuzz")!r})
from damaged_values import damaged
for file in pathlib.Path(__file__).parent.glob("results/fuzz/*/shards*/*.json"):
    chance, whole = random.Random(file.name), file.read_text()
    while (text := file.read_text()) == whole:
        file.write_text(damaged(text, chance)[0])
""")
        self.write("sbatch", (self.folder / "sbatch").read_text() + f"{sys.executable} -B {self.folder}/damage.py\n")
        shards = os.environ.get("LOCKSTEP_FUZZ_FILES", "5")
        result = self.fuzz(f"1..{shards}", *self.engine, "--shards", shards, "--corpus", "c", code=2)
        self.assertEqual(result["runs"], 0)
        self.assertIn(f"{shards} of {shards} shards did not finish", result["reason"])

    def test_strict_mode_judges_all_shards_together(self):
        self.protocol(QUICK)
        result = self.fuzz("1..2", *self.engine, "--set", SLOW_LINKS, "--strict", code=2)
        self.assertIn("ready was not checked", str(result["check_warnings"]))
        self.fuzz("1..6", *self.engine, "--shards", "6", "--strict")


class SeveralFiles(Project):
    def add(self, name, **keys):
        self.scenario(**keys)
        (self.folder / name).parent.mkdir(parents=True, exist_ok=True)
        (self.folder / "s.json").rename(self.folder / name)

    def test_one_summary_and_the_most_serious_exit_code(self):
        self.protocol(PROTOCOL % True)
        self.add("all/good.json")
        self.add("all/deep/raft.json", protocol="raft")
        self.write("all/package.json", '{"name": "no scenario"}')
        for skipped in ("results", ".hidden", "corpus"):
            self.add(f"all/{skipped}/misspelt.json", nodez=3)
        self.assertEqual(self.lockstep("run", "all", "all/good.json", "--jobs", "2", "--no-write").splitlines(), [
            "all/deep/raft.json: pass", "all/good.json: pass", "not scenarios: all/package.json",
            "verdict: pass  scenarios: 2  pass: 2  violated: 0  undecided: 0  error: 0"])

        self.write("all/torn.json", '{"format": 1,')
        self.assertIn("all/torn.json: error", self.lockstep("run", "all", "--no-write", code=65))
        self.add("all/bad.json", network={"duplicate": "1/1"})
        output = self.lockstep("run", "all", "--junit", "j.xml", code=1)
        self.assertRegex(output, r"(?s)all/bad.json: violated\n.*few peers.*ping.*  report: results/runs/p.py-bad/")
        cases = ElementTree.parse(self.folder / "j.xml").iter("testcase")
        self.assertEqual({case.get("name"): case[0].tag for case in cases}, {
            "all/bad.json": "failure", "all/deep/raft.json": "system-out", "all/good.json": "system-out",
            "all/torn.json": "error"})

    def test_checks_that_were_not_judged_are_listed(self):
        self.protocol(QUICK)
        self.add("a.json")
        self.add("b.json", expect={"recovers_within": "100 ms"})
        output = self.lockstep("run", "a.json", "b.json", "--quiet", "--no-write", "--junit", "j.xml")
        self.assertRegex(output, r"^a.json: pass\n  warning: .*ready was not checked.*\nverdict: pass")
        self.assertEqual([case.get("name") for case in ElementTree.parse(self.folder / "j.xml").iter("testcase")
                          if case[0].tag == "skipped"], ["a.json: ready"])

        self.environment |= {"PYTHONPATH": str(ROOT / "sdk/python"), "LOCKSTEP_PROGRAM": PROGRAM}
        calls = """import lockstep
suite = lockstep.run_all("a.json", "b.json", strict=True, fabric="loop", jobs=2)
print(bool(suite), [run.verdict for run in suite.runs.values()], bool(lockstep.run_all("b.json", fabric="loop")))
print(lockstep.fuzz("p.py", seeds="1", corpus="c").summary["corpus"]["folder"])"""
        done = subprocess.run([sys.executable, "-Bc", calls], cwd=self.folder, env=self.environment, text=True,
                              capture_output=True)
        self.assertEqual(done.stdout, "False ['undecided', 'pass'] True\nc/p.py\n", done.stderr)
        self.assertIn("a.json: warning: ", done.stderr)

    def test_nothing_to_run_is_no_pass(self):
        os.mkdir(self.folder / "empty")
        self.assertIn("without scenario files", self.lockstep("run", "empty", "--junit", "j.xml", code=65))
        self.assertIsNotNone(ElementTree.parse(self.folder / "j.xml").find(".//error"))
        self.assertIn("--trace", self.lockstep("run", "a.json", "b.json", "--trace", code=64))
        self.assertIn("--on hosts", self.lockstep("run", "a.json", "hosts.txt", code=64))


if __name__ == "__main__":
    unittest.main()
