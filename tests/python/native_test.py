"""The native module, and an interpreter within a campaign's worker, change no result.

    native_test.py PROGRAM MODULE [CLASS...]
"""

import json
import os
import re
import subprocess
import sys
import sysconfig
import unittest

from project import PROGRAM, ROOT, Project

MODULE = os.path.abspath(sys.argv.pop(1))

# Calls each method of Machine with random arguments, and reports every exception as a notice.
ERRATIC = """
    import functools, operator, os, random
    from odd_values import Generator, structure

    GENERATOR = Generator(random.Random(int(os.environ["SEED"])))
    KINDS = [Ping, *(GENERATOR.dataclass() for _ in range(3))]
    Known = functools.reduce(operator.or_, KINDS)
    UNHANDLED = GENERATOR.dataclass()

    @dataclass
    class Seen:
        text: str

    class Node(Machine):
        roles = ("idle", "b\\u00fcsy")

        def __init__(self):
            self.role, self.generator = "idle", Generator(self.random)

        def act(self, *event):
            draw, odd = self.random, self.generator.odd
            self.notify(Seen(repr(structure([event, self.peers, self.now, self.request_id], {}))))
            self.role, self.term = draw.choice([*self.roles, None]), draw.choice([0, 3, -1, 2**70, True, "1"])
            for _ in range(3):
                value = self.generator.value(draw.choice([*KINDS, *KINDS, UNHANDLED]), draw.choice([0, 0.1]))
                node, name = draw.choice([1, 2, 3] * 3 + [0, 4, True, 1.0]), draw.choice(["tick"] * 9 + ["tock", 1])
                timer = draw.choice([(), (), (1, "a\\n"), (odd(),), tuple(range(9))])
                method, *arguments = draw.choice([
                    (lambda *given: self.send(*given), node, value), (lambda: self.send(node, value),),
                    (lambda: self.send(to=node, message=value),), (lambda: self.send(node),),
                    (lambda: self.send_when_durable(node, value),), (lambda: self.send_to_peers(value),),
                    (lambda: self.persist(value),), (lambda: self.notify(value),),
                    (lambda: self.reply(draw.choice(["7", 7, odd()]), value),),
                    (lambda: self.set_timer(name, draw.choice([5, -5, 2**63 - 1, 2**64, 0.5, 2000.5, None])),),
                    (lambda: self.set_timer(name, 5, timer, 2),), (lambda: self.cancel_timer(name, timer, 2),),
                    (lambda: self.cancel_timer(name),), (lambda: self.discard_records(1),)])
                try:
                    self.notify(Seen(repr(method(*arguments))))
                except Exception as error:
                    self.notify(Seen(type(error).__name__ if type(error) is RecursionError else repr(error)))
            assert draw.random() < 0.95, "as drawn"

        def persisted(self, upto): self.act(upto)

        @on_message
        def message(self, sender, message: Known): self.act(sender, message)

        @on_request
        def request(self, request: Known):
            self.act(request)
            return self.random.choice([None, request, 5])

        @on_record
        def record(self, record: Known): pass

        @on_timer
        def tick(self, *arguments): self.act(*arguments)

    @invariant
    def is_early(cluster): return all(node.now < 30 for node in cluster)

    @sometimes
    def is_late(cluster): return any(node.now > 10 for node in cluster)

    def drawn(cluster):
        draw = random.Random(len(cluster.notices(Seen)))
        if draw.random() < 0.1:
            raise draw.choice([AssertionError(), AssertionError(""), AssertionError(1), AssertionError("a", "b"),
                               AssertionError("\\ud800"), AssertionError(cluster.conflict("c")), KeyError(1)])
        return draw.choice([None, True] * 20 + [False, "", "t", (False, "u"), (True, "v"), 0, 1, [False], len])

    @invariant
    def any_result(cluster): return drawn(cluster)

    @eventually
    def any_r\u00e9sult(cluster): return drawn(cluster)

    @eventually
    def shows_notices(cluster):
        assert len(cluster.notices(Seen)) % 3, repr(structure([cluster.notices(kind)[-1:] for kind in KINDS], {}))
    """


class Twins(Project):
    seeds = 1

    def twins(self, module, *arguments):
        environment = self.environment | {"PYTHONPATH": f"{ROOT}/sdk/python", "PYTHONHASHSEED": "0",
                                          "LOCKSTEP_NATIVE": module, "PYTHONMALLOC": "debug"}
        done = subprocess.run([sys.executable, "-B", ROOT / "tests/python/twins.py", *map(str, arguments)],
                              env=environment, capture_output=True, text=True)
        self.assertEqual(done.returncode, 0, done.stderr[-3000:])
        return re.sub(r"0x[0-9a-f]{8,}", "ADDRESS", done.stdout).splitlines()

    def compare(self, module):
        self.twins(module, "values", 200 * self.seeds)
        self.protocol(ERRATIC)
        native, plain = (self.twins(one, "steps", 8 * self.seeds, self.folder / "p.py") for one in (module, "off"))
        self.assertGreater(sum('"effect":"send"' in line for line in plain), 100)
        for first, second in zip(native, plain, strict=True):
            self.assertEqual(first, second)

    def test_odd_values_give_the_same_answers(self):
        self.compare(MODULE)


class Sanitized(Twins):
    seeds = 5

    def test_odd_values_give_the_same_answers(self):
        sources = sorted(ROOT.glob("sim/hosted/child/native/*.cpp"))
        self.write("all.cpp", "".join(f'#include "{source}"\n' for source in sources))
        subprocess.run(["g++", "-std=c++23", "-g1", "-shared", "-fPIC", "-fsanitize=address,undefined",
                        "-fno-sanitize-recover=all", "-D_GLIBCXX_ASSERTIONS", f"-I{ROOT}",
                        f"-I{sysconfig.get_path('include')}", "all.cpp", "-o", "module.so"],
                       cwd=self.folder, check=True)
        libraries = [subprocess.check_output(["g++", f"-print-file-name={name}.so"], text=True).strip()
                     for name in ("libasan", "libstdc++")]
        self.environment |= {"LD_PRELOAD": " ".join(libraries), "ASAN_OPTIONS": "detect_leaks=0"}
        self.compare(str(self.folder / "module.so"))


PROBE = """
    import os, sys, time

    def is_hosted():
        return os.path.basename(os.readlink("/proc/self/exe")).startswith("lockstep")

    class Node(Machine):
        fuzzing = Fuzzing(faults=[], min_nodes=2, max_nodes=2)

        def start(self):
            print("hosted" if is_hosted() else "separate")
            self.send_to_peers(Ping(self.choose(range(4))))

        @on_message
        def ping(self, sender, ping: Ping):
            if ping.value == 3:
                %s

    @invariant
    def holds(cluster): pass
    """


class Campaigns(Project):
    def campaign(self, path, *flags, **variables):
        """The report without its times, and the places in which machines have run."""
        done = subprocess.run([PROGRAM, "fuzz", path, "--no-write", "--json", *flags], cwd=self.folder,
                              env=self.environment | variables, capture_output=True, text=True)
        self.assertIn(done.returncode, (0, 1), done.stderr[-3000:])
        report = re.sub(r'"\w*(seconds?|_s|_ns)":[\d.e+-]+', '"time":0', done.stdout)
        return json.loads(report), set(re.findall("hosted|separate", done.stderr))

    def probe(self, statement, **variables):
        self.protocol(PROBE % statement)
        return self.campaign("p.py", "--seeds", "1..6", "--stop-at", "1", "--ignore", "shared state", **variables)

    def test_the_examples_give_the_same_reports(self):
        for name in ("paxos", "tendermint"):
            flags = (ROOT / f"docs/examples/{name}.py", "--seeds", "1..8", "--jobs", "2")
            self.assertEqual(self.campaign(*flags), self.campaign(*flags, LOCKSTEP_NATIVE="off"))

    def test_a_failure_gives_the_finding_of_a_child_process(self):
        both = {"hosted", "separate"}
        for statement, text, places in [
                ("1 / 0", "raised ZeroDivisionError at p.py", {"hosted"}), ("sys.exit(4)", "SystemExit", {"hosted"}),
                ("os._exit(3)", "ended with exit code 3", both), ("os.abort()", "ended with signal 6", both),
                ("raise MemoryError", "raised MemoryError", both)]:
            report, seen = self.probe(statement)
            self.assertIn(text, json.dumps(report))
            self.assertEqual((report, seen), (self.probe(statement, LOCKSTEP_NATIVE="off")[0], places))

    def test_an_endless_loop_ends_only_its_run(self):
        for statement in ("while True: pass", "time.sleep(1000)"):
            report, _ = self.probe(statement, LOCKSTEP_STEP_TIMEOUT="1 s")
            self.assertIn("did not answer within 1 s", json.dumps(report))

    def test_a_child_process_is_the_fallback(self):
        report, places = self.probe("pass")
        self.assertEqual(places, {"hosted"})
        self.write("broken.so", "not a library")
        self.write("wrapper", f'#!/bin/sh\n{sys.executable} "$@"\nexit\n')
        for statement, variables in [("pass", {"LOCKSTEP_NATIVE": str(self.folder / "broken.so")}),
                                     ("pass", {"LOCKSTEP_PYTHON": str(self.folder / "wrapper")}),
                                     ("import threading", {}), ("os.chdir('/')", {})]:
            self.assertEqual(self.probe(statement, **variables), (report, {"separate"}), statement)

    def test_a_free_threaded_interpreter_does_not_load_the_module(self):
        """The interpreter only claims to be free-threaded. A real one would crash if it loaded the module."""
        (self.folder / "site").mkdir()
        self.write("site/sitecustomize.py", "import sys, sysconfig\nsysconfig.get_config_vars()\nsys.abiflags += 't'\n")
        statement = "assert False, ('loaded', 'lockstep-python.so' in open('/proc/self/maps').read())"
        report, places = self.probe(statement, PYTHONPATH=str(self.folder / "site"))
        self.assertIn("('loaded', False)", json.dumps(report))
        self.assertEqual(places, {"separate"})

    def test_the_worker_starts_the_interpreter_as_its_wrapper_does(self):
        subprocess.run([sys.executable, "-m", "venv", "--without-pip", self.folder / "own"], check=True)
        self.write("wrapper", f'#!/bin/sh\nMARK=set exec {self.folder}/own/bin/python3 -X utf8 "$@"\n')
        statement = "assert False, (os.environ['MARK'], sys.flags.utf8_mode, sys.prefix[-4:], hash('a'))"
        report, places = self.probe(statement, LOCKSTEP_PYTHON=str(self.folder / "wrapper"))
        self.assertIn("('set', 1, '/own', ", json.dumps(report))
        plain, _ = self.probe(statement, LOCKSTEP_PYTHON=str(self.folder / "wrapper"), LOCKSTEP_NATIVE="off")
        self.assertEqual((report, places), (plain, {"hosted"}))


if __name__ == "__main__":
    unittest.main()
