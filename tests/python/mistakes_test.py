"""An author's mistakes are named, and code that only resembles one keeps working: mistakes_test.py PROGRAM"""

import json
import unittest

from project import Project

NODE = "class Node(Machine):\n  "
TIMER = NODE + "def start(self): self.set_timer('tick', %s)\n  @on_timer\n  def tick(self): %s"
STORE = "\n  @on_request\n  def serve(self, operation: Get | Put): return operation.apply({})"
SHELL = """#!/bin/sh
while read -r line; do
  case $line in
    *'"describe"'*) echo '{"version": 1%s}' ;;
    *'%s'*) echo '%s' ;;
    *) echo '{}' ;;
  esac
done
"""
# The third read is stale, unless a copy of the machine has lost the cache's entry.
CACHED = """
import collections, copy, threading
@dataclass
class Write: pass
{cache}
class Node(Machine):
    def __init__(self):
        self.value, self.is_stale, self.parts = 0, False, collections.deque([(Cache(),)])
    @on_request
    def write(self, request: Write):
        self.value += 1
    @on_request
    def read(self, request: Ping):
        cache = self.parts[0][0]
        self.is_stale = {entries}.setdefault({key}, self.value) != self.value
@invariant
def fresh(cluster): return not any(node.is_stale for node in cluster)
"""
STACK = """
@dataclass
class Push: item: int
@dataclass
class Pop: pass
@dataclass
class Top: item: int | None
{top}
@dataclass{options}
class Model:
    {members}
    def apply(self, operation):
        {before}
        if isinstance(operation, Pop):
            return Top({items}.pop() if {items} else None)
        {items}.append(operation.item)
        return Done()
class Node(Machine):
    service = Service(Push, Pop, model=Model)
    def start(self): self.items = []
    @on_request
    def serve(self, operation: Push | Pop):
        if isinstance(operation, Pop):
            return Top(self.items.pop() if self.items else None)
        self.items.append(operation.item)
        return Done()
"""
# A handler fails on a text of another type, and reports each text that n4 seems to have sent.
NOTES = """
@dataclass(frozen=True)
class Note(Signed):
    text: str
    sloppy: int = 0
class Node(ByzantineMachine):
    byzantine = Byzantine(has_leaders=False, decision="", proposal="", progress="none")
    def start(self): self.set_timer("tick", ms(1))
    @on_timer
    def tick(self): self.send_to_peers(self.sign(Note("a", None if self.id == 3 else 0)))
    @on_message
    def note(self, sender, message: Note): self.notify(Heard(sender, message.text.upper()))
@dataclass
class Heard:
    sender: int
    text: str
"""
NOTES_PROGRAM = """#!/usr/bin/env -S python3 -S
import json, sys
nodes, faulty = {}, set()
for line in sys.stdin:
    command, answer = json.loads(line), {}
    if command["op"] == "describe":
        fields = [{"name": "text", "kind": "any"}, {"name": "signer", "kind": "node"}]
        answer = {"version": 1, "messages": [{"name": "note", "fields": fields}],
                  "byzantine": {"has_leaders": False, "decision": "", "proposal": "", "progress": "none"}}
    elif command["op"] == "create":
        nodes[command["machine"]] = command["node"]
    elif command["op"] == "corrupted":
        faulty.add(command["node"])
    elif command.get("event") == "started":
        answer = {"effects": [{"effect": "set_timer", "timer": "tick", "at": 10**6}]}
    elif command.get("event") == "timer_fired":
        body = {"signer": nodes[command["machine"]], "text": "a"}
        answer = {"effects": [{"effect": "send", "to": 1, "type": "note", "body": body}]}
    elif command.get("event") == "received" and command["from"] not in faulty:
        body = {"sender": command["from"], "text": command["body"]["text"].upper()}
        answer = {"effects": [{"effect": "notify", "type": "heard", "body": body}]}
    print(json.dumps(answer), flush=True)
"""


class Mistakes(Project):
    def warnings(self, code=0, **keys):
        reasons = json.loads(self.simulate("--json", code=code, **keys))["reasons"]
        return "\n".join(reason for reason in reasons if reason.startswith("warning: "))

    def test_ignored_declarations_are_refused_with_the_right_name(self):
        handler = "class Base(Machine):\n  fuzzing = Fuzzing()\n  @on_message\n  def ping(self, _, m: Ping): pass\n"
        for source, name in (
                (NODE + "fuzing = Fuzzing()", "'fuzzing = Fuzzing(...)'"),
                (NODE + "limits = Fuzzing(),", "'fuzzing = "),
                (NODE + "fuzzing: Fuzzing(max_nodes=3)", "'fuzzing = "),
                (NODE + "def start(self): self.fuzzing = Fuzzing()", "'fuzzing = "),
                (NODE + "pass\nfuzzing = Fuzzing()", "'fuzzing = "),
                (handler + "class Node(Base): Fuzzing_ = Fuzzing()", "'fuzzing = "),
                ("class Node(ByzantineMachine): byzantin = Byzantine()", "'byzantine = "),
                (NODE + "tcp = Connections()", "'connections = "),
                (NODE + "connections = Connections", "'connections = "),
                ("import json\n" + NODE + "libary = Library(json)", "'library = "),
                (NODE + "servise = Register(Get, Put)" + STORE, "'service = "),
                (NODE + "def start(self): self.service = Register(Get, Put)" + STORE, "'service = "),
                (NODE + "check = [ConsensusCheck(Ping)]", "Node.checks"),
                (NODE + "local_delivry = True", "'local_delivery'"),
                (NODE + "Folders = True", "'folders'"),
                (NODE + "rolse = ['leader']\n  role = 'leader'", "'roles'"),
                (NODE + "confg: Ping", "'config'"),
                (NODE + "def strat(self): pass", "'start'"),
                (NODE + "def on_start(self): pass", "'start'"),
                (NODE + "def __int__(self): pass", "'__init__'"),
                (NODE + "def persited(self, upto): pass", "'persisted'"),
                (NODE + "connections = Connections()\n  def on_disconnect(self, peer): pass", "'disconnected'"),
                (handler + "class Node(Base):\n  def pnig(self, sender, m): pass", "'ping'"),
                (NODE + "pass\n@dataclass\nclass Big: wiresize = 9", "'wire_size'"),
                (NODE + "pass\n@dataclass\nclass Ask: n: int = field(metadata={'fuz': [1]})", "'fuzz'"),
                (NODE + "fuzzing = Fuzzing(timescale=0.5)", "ms() or seconds()")):
            with self.subTest(source):
                self.protocol(source)
                self.assertIn(name, self.simulate(code=65))

    def test_similar_names_with_a_use_of_their_own_are_accepted(self):
        self.protocol("""
            QUICK, SPARE = Fuzzing(timescale=ms(10)), Fuzzing()
            @dataclass
            class Chunk:
                write_size: int = 1
                wire_sizes = 2
            def count(cluster): return len(cluster)
            class Node(Machine):
                fuzzing = QUICK._replace(max_nodes=3)
                rules, connection, configs = ("a", "b"), True, {1: 2}
                config2: Ping
                def __init__(self):
                    self.config2 = Ping(Chunk.wire_sizes)
                    self.connection and self.starts()
                def starts(self): self.apply(Ping())
                def started(self): return True
                def apply(self, message: Ping): pass
                def __int__(self): return 1
            @invariant
            def small(cluster): return count(cluster) < 9
            """)
        self.assertEqual(self.warnings(), "")

    def test_a_spare_declaration_gets_a_warning(self):
        self.protocol("LOSSY = Fuzzing()\n" + NODE + "pass")
        self.assertIn("the Fuzzing of 'LOSSY' would be ignored", self.warnings())

    def test_a_missing_decorator_gets_a_warning(self):
        self.protocol(NODE + "def ping(self, request: Ping): pass\ndef safe(cluster): return False")
        self.assertRegex(self.warnings(), "Node.ping is never called.*@on_request.*\n.*'safe'.*@invariant")

    def test_a_duration_in_seconds_gets_a_warning(self):
        for delay in ("0.5", "30.0", "150", "self.random.uniform(0.15, 0.3)"):
            self.protocol(TIMER % (delay, "pass"))
            self.assertRegex(self.warnings(), r"\Awarning: .*'tick'.*ms\(\) or seconds\(\)\Z")
        self.assertEqual(self.lockstep("fuzz", "p.py", "--seeds", "1..3", "--no-write").count("ms() or seconds()"), 1)
        self.protocol(TIMER % ("0.1", "self.start()"))
        self.assertIn("ms() or seconds()", self.warnings(code=1, nodes=1))  # the storm's cause
        self.protocol("@dataclass\nclass Config: wait: Duration = 2\n" + NODE + "config: Config")
        self.assertIn("the default of 'wait'", self.warnings())
        for delay, again in (("0", "pass"), ("1", "pass"), ("ms(5) / 3", "pass"),
                             ("ms(5)", "self.now == ms(5) and self.set_timer('tick', 7)")):
            self.protocol(TIMER % (delay, again))
            self.assertEqual(self.warnings(), "")

    def test_a_program_gets_and_gives_warnings(self):
        timer = '{"effects": [{"effect": "set_timer", "timer": "tick", "at": 150}]}'
        for parts, text in ((("", "started", timer), "every delay of the timer 'tick'"),
                            ((', "warnings": ["odd"]', "started", "{}"), "warning: odd"),
                            (("", "started", '{"warnings": ["odd"]}'), "warning: odd"),
                            ((', "metrics": [{"name": "rounds"}]', "finish", '{"metrics": {"ronds": 1}}'), "'rounds'")):
            self.write("p.sh", SHELL % parts)
            self.assertIn(text, self.warnings(protocol="p.sh"))

    def test_a_search_keeps_what_a_class_leaves_out_of_its_copies(self):
        plain = "class Cache:\n  def __init__(self): self.entries = {}\n  "
        locked = ("class Cache:\n  def __init__(self): self.__setstate__(1)\n  def __getstate__(self): return 1\n"
                  "  def __setstate__(self, _):\n"
                  "    self.lock, self.entries, self.get = threading.Lock(), {}, lambda: self.entries")
        self.scenario(nodes=1, faults=[{"at": f"{at} ms", verb: "n1"}
                                       for at, verb in enumerate(("ping", "write", "ping"), 1)], explore={})
        for cache, entries in ((plain + "def __getstate__(self): return {'entries': {}}", "cache.entries"),
                               (plain + "def __reduce__(self): return Cache, ()", "cache.entries"),
                               (plain + "def __deepcopy__(self, memo): return self", "cache.entries"),
                               (plain + "__slots__ = 'entries'\n  def __deepcopy__(self, _): return Cache()",
                                "cache.entries"),
                               (plain + "def __eq__(self, other): return True", "cache.entries"),
                               ("class Cache(collections.OrderedDict):\n  def __reduce__(self): return Cache, ()",
                                "cache"),
                               ("class Cache(collections.defaultdict): pass", "vars(cache)"),
                               (locked, "cache.get()")):
            with self.subTest(cache):
                self.protocol(CACHED.format(cache=cache, entries=entries, key="'x'"))
                self.assertIn("fresh", self.lockstep("explore", "s.json", code=1))
        self.protocol(CACHED.format(cache=locked, entries="cache.get()", key="self.value"))
        self.lockstep("explore", "s.json")

    def test_a_model_keeps_its_state_in_its_fields(self):
        listed = "items: list[int] = field(default_factory=list)"
        sound = {"top": "", "options": "", "members": listed, "before": "", "items": "self.items"}
        keys = {"nodes": 1, "workload": {"clients": 1, "think": "50 ms"}}
        for parts, text in (({"members": "items = []"}, "the class attribute 'items'"),
                            ({"top": "ITEMS = []", "items": "ITEMS"}, "the global variable 'ITEMS'"),
                            ({"options": "(slots=True)", "members": listed.replace("(", "(init=False, ")},
                             "'Model.items' would be lost"),
                            ({"top": "@dataclass\nclass Box:\n  def __post_init__(self): self.items = []",
                              "members": "box: Box = field(default_factory=Box)", "items": "self.box.items"},
                             "'Box.items' would be lost")):
            self.protocol(STACK.format(**sound | parts))
            self.assertRegex(self.simulate(code=1, **keys), f"machine failure: the model .*{text}")
        self.protocol(STACK.format(**sound | {"members": listed + "; calls = 0; seen = []",
                                              "before": "Model.calls += 1; self.seen.append(operation)"}))
        self.simulate(**keys)

    def test_only_a_forged_message_of_the_right_types_arrives(self):
        self.protocol(NOTES)
        self.write("program", NOTES_PROGRAM)
        for protocol in ("p.py", "./program"):
            for lie, arrives in (("b", True), ({"size": 1}, False), ([1], False)):
                does = [{"lie": {"field": "text", "set": lie}}, {"forge": {"signer": "n4", "link": True}}]
                self.scenario(protocol=protocol, nodes=4,
                              faults=[{"at": "0 s", "traitor": {"who": "n2", "does": does}}])
                trace = self.lockstep("run", "s.json", "--fabric", "loop", "--no-write", "--trace")
                self.assertEqual('heard{sender=4 text="B"}' in trace, arrives, trace)
                self.assertIn('heard{sender=3 text="A"}', trace)


if __name__ == "__main__":
    unittest.main()
