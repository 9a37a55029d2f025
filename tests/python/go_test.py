"""The Go library and `lockstep new --go`: the template passes, and each mistake in it is reported as what it is."""

import json
import os
import subprocess
import sys
import unittest

from project import ROOT, Project

STORE = """\
package main

import (
    "encoding/json"
    "example/my_ring/brittle"
    . "lockstep"
)

type server struct {
    node    *Node
    store   Store
    config  struct{ Mistake string }
    waiting []func()
}

func (s *server) Step(event Event) {
    switch event.Kind {
    case Started:
        for _, record := range event.Records {
            var operation Operation
            if record.Decode(&operation); s.config.Mistake != "forgets" {
                s.store.Apply(operation)
            }
        }
    case Requested:
        if s.node.ID != 1 {
            s.node.Redirect(event.ID, 1)
            return
        }
        if s.config.Mistake == "library" {
            brittle.First(nil)
        } else if s.config.Mistake == "adapter" {
            Must(json.Unmarshal(nil, nil))
        }
        operation := OperationOf(event.Payload)
        s.node.Persist("operation", operation)
        s.waiting = append(s.waiting, func() { s.node.Execute(s.store, operation, event.ID) })
    case Persisted:
        for i, reply := range s.waiting[:event.Upto] {
            if reply != nil {
                reply()
                s.waiting[i] = nil
            }
        }
    }
}

func main() {
    Serve(Protocol[*server]{
        Description: Description{Durable: true, Library: "brittle",
            Service:  KeyValueStore("get", "put", "cas", "append", "delete"),
            Settings: []Field{{Name: "mistake", Kind: "text", Default: "none"}}},
        LibraryPackage: "example/my_ring/brittle",
        New: func(node *Node) *server {
            s := &server{node: node, store: Store{}}
            node.Config(&s.config)
            return s
        },
    })
}
"""
CHANGING = """\
package main

import (
    "fmt"
    . "lockstep"
    "sort"
)

type logger struct {
    node   *Node
    config struct{ Correct bool }
    log    []int
    counts map[string]struct{ seen []int }
}

func (l *logger) Step(event Event) {
    if event.Kind == Started && (l.node.ID == 1 || l.config.Correct) {
        l.log = []int{1, 2}
    } else if event.Kind == Started {
        l.node.SetTimer("fill", 1000000)
    } else if event.Kind == TimerFired {
        l.log = []int{2, 1}
    }
}

func main() {
    Serve(Protocol[*logger]{
        Description: Description{Settings: []Field{Switch("correct")}},
        New: func(node *Node) *logger {
            l := &logger{node: node, counts: map[string]struct{ seen []int }{"old": {[]int{1}}}}
            node.Config(&l.config)
            return l
        },
        Invariants: map[string]Check[*logger]{
            "a tidy log": func(all []*logger) error {
                for _, l := range all {
                    sort.Ints(l.log)
                    l.counts["default"] = l.counts["default"]
                }
                return nil
            },
            "same order": func(all []*logger) error {
                for _, l := range all {
                    if len(l.log) > 0 && l.log[0] != 1 {
                        return fmt.Errorf("n%d has %v", l.node.ID, l.log)
                    }
                }
                return nil
            },
        },
    })
}
"""
WEAK = """\
package main

import (
    "encoding/json"
    . "lockstep"
)

type home struct {
    node  *Node
    store Store
}

// The token names the only node that has the client's writes.
func (h *home) Step(event Event) {
    var arguments Arguments
    event.Decode(&arguments)
    owner := h.node.ID
    if event.Type == "transaction" {
        kind, body := h.store.Transact(event.Payload)
        h.node.Reply(event.ID, kind, body)
    } else if event.Type == "toss" {
        h.node.Reply(event.ID, []string{"heads", "tails"}[h.node.Random.Intn(2)], nil)
    } else if event.Kind != Requested {
        return
    } else if Must(json.Unmarshal(arguments.Session, &owner)); owner != h.node.ID {
        h.node.Redirect(event.ID, owner)
    } else if kind, body := h.store.Apply(OperationOf(event.Payload)); kind == "done" {
        h.node.Reply(event.ID, kind, map[string]any{"session": owner})
    } else {
        body.(map[string]any)["session"] = owner
        h.node.Reply(event.ID, kind, body)
    }
}

func coin(json.RawMessage, Payload) []Result { return []Result{{0, "heads", nil}, {0, "tails", nil}} }

func main() {
    Serve(Protocol[*home]{Description: Description{Service: SERVICE},
        New: func(node *Node) *home { return &home{node, Store{}} }})
}
"""
SIZED = """\
package main

import . "lockstep"

type leaf struct {
    Data []byte `json:"data"`
    Hash [100]byte
}
type tree struct {
    leaf
    Children map[string]*tree
}
type declared struct {
    Size int `json:"wire_size"`
}
type sender struct{ node *Node }

var bodies = map[string]any{"fixed": nil, "declared": declared{10000},
    "tree": tree{leaf{Data: make([]byte, 4800)}, map[string]*tree{"a": {leaf: leaf{Data: make([]byte, 4900)}}}}}

// n1 writes a record, and then sends the same body.
func (s *sender) Step(event Event) {
    var config struct{ Kind string }
    s.node.Config(&config)
    if event.Kind == Started && s.node.ID == 1 {
        s.node.Persist(config.Kind, bodies[config.Kind])
    } else if event.Kind == Persisted {
        s.node.Send(2, config.Kind, bodies[config.Kind])
    }
}

func main() {
    Serve(Protocol[*sender]{
        Description: Description{Durable: true, Settings: []Field{{Name: "kind", Kind: "text", Default: ""}}},
        Sizes:       Sizes{"fixed": 10000, "declared": declared{}, "tree": tree{}},
        New:         func(node *Node) *sender { return &sender{node} },
    })
}
"""
COUNTER = """\
package main

import . "lockstep"

type counter struct{ node *Node }

func (c *counter) Step(event Event) {
    var body struct{ Count uint64 }
    if event.Kind == Started {
        c.node.SetTimer("tick", 1e6)
    } else if event.Kind == TimerFired {
        c.node.Send(1, "count", map[string]any{"count": 1})
    } else if event.Decode(&body); body.Count != 1 {
        panic("a wrong count")
    }
}

func main() {
    Serve(Protocol[*counter]{New: func(node *Node) *counter { return &counter{node} },
        Description: Description{Messages: []Type{{Name: "count", Fields: []Field{{Name: "count", Kind: "integer"}}}}}})
}
"""
POLITE = """\
package main

import (
    "errors"
    . "lockstep"
)

type asker struct {
    node    *Node
    waiting map[NodeID]*bool
}

func (a *asker) Step(event Event) {
    if event.Type == "want" && (len(a.waiting) == 0 || YIELDS) {
        a.node.Send(event.From, "yes", nil)
    } else if event.Type == "want" {
        a.node.Send(event.From, "no", nil)
    } else if event.Type == "yes" {
        delete(a.waiting, event.From)
    } else {
        a.waiting[3-a.node.ID] = new(bool)
        a.node.Send(3-a.node.ID, "want", nil)
    }
}

func main() {
    Serve(Protocol[*asker]{New: func(node *Node) *asker { return &asker{node, map[NodeID]*bool{}} },
        Liveness: map[string]Check[*asker]{"served": func(all []*asker) error {
            if len(all[0].waiting)+len(all[1].waiting) > 0 {
                return errors.New("a node waits")
            }
            return nil
        }}})
}
"""


class Go(Project):
    def setUp(self):
        super().setUp()
        self.project = self.folder / "my_ring"
        self.assertIn("go build", self.new("my_ring", "--go").stdout)

    def new(self, *words):
        return subprocess.run([sys.executable, "-B", ROOT / "tools/new.py", *words], cwd=self.folder,
                              capture_output=True, text=True)

    def build(self, old="", new=""):
        source = self.project / "main.go"
        self.assertIn(old, source.read_text())
        source.write_text(source.read_text().replace(old, new, 1))
        subprocess.run(["go", "build"], cwd=self.project, check=True,
                       env=os.environ | {"GOPROXY": "off", "GOFLAGS": "-buildvcs=false", "GO111MODULE": "on"})

    def run_first(self, *flags, code=0):
        return self.lockstep("run", "my_ring/first.json", "--fabric", "loop", "--no-write", *flags, code=code)

    def test_a_check_that_changes_a_node_hides_nothing(self):
        (self.project / "main.go").write_text(CHANGING)
        self.build()
        keys = {"protocol": "my_ring/my_ring"}
        self.assertIn("the check 'a tidy log' changes the field 'log' of a node, which hides a violation of same order",
                      self.simulate(code=1, **keys))
        self.assertIn("same order", self.lockstep("explore", "s.json", code=1))
        self.assertNotIn("changes", self.simulate("--strict", config={"correct": True}, **keys))

    def test_consistency_models(self):
        for service, strong in (
                ('(&Service{Kind: "register", Operations: Types("get", "put"), Sessions: true}).With("causal")',
                 "linearizable"),
                ('&Service{Kind: "list_transactions", Operations: Types("transaction"), Consistency: "read-atomic"}',
                 "strict-serializable"),
                ('&Service{Kind: "custom", Operations: Types("toss"), Initial: 0, Apply: coin}', None)):
            (self.project / "main.go").write_text(WEAK.replace("SERVICE", service))
            self.build()
            keys = {"protocol": "my_ring/my_ring", "workload": {"clients": 4, "operations": 60, "move": "1/2"}}
            self.simulate(**keys, nodes=1 if "transaction" in service else 3)
            if strong:
                self.simulate(**keys, code=1, expect={"consistency": strong})

    def test_the_template_passes_and_repeats(self):
        self.build()
        self.assertIn("verdict: pass", self.run_first("--twice"))
        self.assertIn("heartbeat must be above 0", self.run_first("--set", "config.heartbeat=1 s", code=65))
        self.lockstep("fuzz", "my_ring/my_ring", "--seeds", "1..5", "--no-write")

    def test_a_search_finds_a_livelock(self):
        self.scenario(protocol="my_ring/my_ring", nodes=2, explore={"check_end": True})
        (self.project / "main.go").write_text(POLITE)
        self.build("YIELDS", "a.node.ID == 0")
        [found] = json.loads(self.lockstep("explore", "s.json", "--json", code=1))["violations"]
        self.assertIn("never comes true on a fair cycle of 4 steps", self.lockstep("run", found["file"], code=1))
        self.build("ID == 0", "ID == 2")
        self.assertIn("verdict: complete within these bounds\n", self.lockstep("explore", "s.json"))

    def test_limits_reach_the_fuzzer(self):
        self.build(".Fuzzing{", """.Fuzzing{MaxDown: 1, MaxCrashed: 2, RecoveryTime: time.Second, MaxPause: time.Second,
            NeverFail: []string{"n1"}, MaxDrift: new(float64), MaxJump: new(time.Duration),
            MaxSkew: new(time.Duration), """)
        self.assertEqual(json.loads(self.lockstep("fuzz", "my_ring/my_ring", "--print", "1"))["limits"], {
            "max_down": 1, "max_crashed": 2, "recovery_time": "1 s", "max_pause": "1 s", "never_fail": ["n1"],
            "max_drift": "0 ppm", "max_jump": "0 s", "max_skew": "0 s"})

    def test_an_invariant_is_checked(self):
        self.build("if t.ID > m.node.ID {", "if t.ID != m.node.ID {\n m.leader = t.ID")
        self.assertIn("no lower leader", self.run_first(code=1))

    def test_liveness_is_checked_unless_it_is_ignored(self):
        self.build("\t\t\tm.leader = t.ID\n")
        self.assertIn("greatest leads", self.run_first(code=1))
        self.assertNotIn("does not follow", self.run_first("--set", 'expect.ignore=["greatest leads"]'))

    def test_a_store_is_judged_and_failures_have_an_origin(self):
        (self.project / "main.go").write_text(STORE)
        (self.project / "brittle").mkdir()
        (self.project / "brittle/brittle.go").write_text(
            "package brittle\n//go:noinline\nfunc First(all []int) int { return all[0] }\n")
        self.build()
        mix = dict.fromkeys(("get", "put", "cas", "append", "delete"), 1)
        keys = {"protocol": "my_ring/my_ring", "nodes": 2, "duration": "2 s",
                "workload": {"clients": 2, "keys": 5, "think": "10 ms", "mix": mix},
                "faults": [{"at": "500 ms", "crash": "n1", "for": "100 ms"}]}
        self.simulate(**keys)
        for mistake, rule in {"forgets": "linearizability", "library": "library failure",
                              "adapter": "machine failure"}.items():
            with self.subTest(mistake):
                self.simulate(**keys, config={"mistake": mistake}, expect={"violates": rule})

    def test_links_and_disks_count_bytes_and_declared_sizes(self):
        (self.project / "main.go").write_text(SIZED)
        self.build()
        for kind in ("fixed", "declared", "tree"):
            figures = json.loads(self.simulate("--json", protocol="my_ring/my_ring", nodes=2, config={"kind": kind},
                                               disk={"bandwidth": "8 Mbps"}))["figures"]
            self.assertAlmostEqual(figures["bytes_sent"], 10_000, delta=20, msg=kind)
            self.assertAlmostEqual(figures["disk_utilisation"] * 1e6, figures["bytes_sent"], places=2, msg=kind)

    def test_only_a_traitors_message_is_dropped_for_its_type(self):
        def lie(value, *more, code):
            does = [{"lie": {"field": "count", "set": value}}, *more]
            return self.simulate(protocol="my_ring/my_ring", code=code,
                                 faults=[{"at": "0 s", "traitor": {"who": "n2", "does": does}}])
        (self.project / "main.go").write_text(COUNTER)
        self.build()
        lie(-1, code=0)
        lie(-1, {"forge": {"as": "n3"}}, code=0)
        self.assertRegex(lie(2, code=1), r"a wrong count(.|\n)*main.go:14")
        self.build('"count": 1', '"count": -1')
        self.assertIn("cannot unmarshal", self.simulate(protocol="my_ring/my_ring", code=1))

    def test_a_misspelt_status_is_named(self):
        self.build(") Status()", ") Stats()")
        self.assertIn("rename it to Status", self.run_first(code=65))
        self.build(") Stats()", ") status()")
        self.assertIn("warning: the protocol declares roles", self.simulate(protocol="my_ring/my_ring"))

    def test_nodes_share_no_package_variables(self):
        self.build("type machine struct", "var steps, starts int\n\ntype machine struct")
        self.build("\tswitch event.Kind {", "\tsteps++\n\tswitch event.Kind {")
        self.assertRegex(self.run_first(), "checked: .*shared state")
        self.build('"election_started", nil)', '"election_started", map[string]int{"count": starts})\n\tstarts++')
        self.assertRegex(self.run_first(code=1), "shared state: .*'main.starts'")
        campaign = self.lockstep("fuzz", "my_ring/my_ring", "--seeds", "1..5", "--no-write", code=1)
        self.assertIn("'main.starts'", campaign)

    def test_wrong_arguments_are_refused(self):
        for words in (["lockstep", "--go"], ["v2", "--go"], ["Ring", "--go"], ["my_ring", "--go"],
                      ["other", "--go", "--python"]):
            self.assertEqual(self.new(*words).returncode, 64, words)
        self.assertEqual([path.name for path in self.folder.iterdir()], ["my_ring"])

    def test_the_sources_are_formatted(self):
        folders = [ROOT / name for name in ("sim/hosted/go", "tools/new/go", "docs/examples/libraries")]
        self.assertEqual(subprocess.check_output(["gofmt", "-l", *folders], text=True), "")


if __name__ == "__main__":
    unittest.main()
