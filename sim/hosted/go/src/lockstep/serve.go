package lockstep

import (
	"bufio"
	"encoding/json"
	"fmt"
	"io"
	"math/rand"
	"os"
	"runtime"
	"sort"
	"time"
)

// Serve answers Lockstep's commands until stdin ends. Whatever the program prints goes to stderr.
func Serve[M Machine](protocol Protocol[M]) {
	output := os.Stdout
	os.Stdout = os.Stderr
	runtime.GOMAXPROCS(1) // steps are sequential, and further threads would only spin between them
	go reportInterrupt(output)
	if err := serve(protocol, os.Stdin, output); err != nil {
		fmt.Fprintln(os.Stderr, "lockstep:", err)
		os.Exit(1)
	}
}

func serve[M Machine](protocol Protocol[M], input io.Reader, output io.Writer) error {
	s := session[M]{Protocol: protocol, around: &surroundings{}}
	reader, encoder := bufio.NewReaderSize(input, 1<<16), json.NewEncoder(output)
	s.around.call = func(call, result any) {
		Must(encoder.Encode(call))
		Must(json.Unmarshal(Value(reader.ReadBytes('\n')), result))
	}
	for {
		line, err := reader.ReadBytes('\n')
		if err == io.EOF {
			return nil
		} else if err != nil {
			return err
		}
		if err := encoder.Encode(s.answerOrFail(line)); err != nil {
			return err
		}
	}
}

type command struct {
	Op string
	Event
	Machine uint64
	Node    NodeID
	Nodes   uint64
	Now     time.Duration
	Seed    int64
	Folder  string
	State   json.RawMessage
	Config  json.RawMessage
	Checks  bool
	Clients bool
	Traced  bool
	Crashed bool
	Altered bool
	Rules   []string
	Groups  [][]NodeID
	Guard   *guard

	Search       bool
	Copy         uint64 `json:"to"`
	Machines     []*uint64
	OnlyLiveness bool `json:"only_liveness"`
	Monitors     string
	Effects      []effect

	Kinds       []kindRange
	MachineKind string `json:"kind"`
	Region      string
	Neighbours  []NodeID
	Time        *time.Duration
}

type violation struct {
	Rule string `json:"rule"`
	Text string `json:"text"`
}

type instance[M Machine] struct {
	node    *Node
	machine M
	past    *past // has the steps only in a search
	isCopy  bool
}

// A session holds the machines of one run.
type session[M Machine] struct {
	Protocol[M]
	open     command
	ignored  map[string]bool
	faulty   map[NodeID]bool
	machines map[uint64]*instance[M]
	observed map[NodeID]*instance[M]
	around   *surroundings

	monitors      monitors[M]
	monitorStates map[string]monitors[M] // of a search
}

func (s *session[M]) answerOrFail(line []byte) (answer any) {
	defer func() {
		if cause := recover(); cause != nil {
			answer = failureOf(cause, s.LibraryPackage)
		}
	}()
	var c command
	Must(json.Unmarshal(line, &c))
	s.around.time, s.around.isStepping = c.Time, false
	return s.answer(c)
}

func (s *session[M]) answer(c command) any {
	switch c.Op {
	case "describe":
		warnings, err := reviewStatus[M](s.Roles)
		if err != nil {
			return failure{Error: err.Error()}
		}
		return struct {
			Version int `json:"version"`
			Description
			Invariants []string `json:"invariants"`
			Liveness   []string `json:"liveness"`
			Layouts    layouts  `json:"wire_layouts,omitempty"`
			Warnings   []string `json:"warnings,omitempty"`

			HasMonitors   bool                `json:"has_monitors,omitempty"`
			Metrics       []map[string]string `json:"metrics,omitempty"`
			Distributions []map[string]string `json:"distributions,omitempty"`
		}{1, s.Description, append(names(s.Invariants), names(s.Monitors)...), names(s.Liveness), s.Sizes.layouts(),
			warnings, len(s.Monitors) > 0, declared(s.Metrics), declared(s.Distributions)}
	case "apply":
		return map[string]any{"results": s.Service.Apply(c.State, c.Payload)}
	case "configure":
		if s.Validate != nil {
			if err := s.Validate(c.Config); err != nil {
				return failure{Error: err.Error()}
			}
		}
	case "open":
		for number := range s.machines {
			s.destroy(number)
		}
		s.open, s.ignored, s.faulty = c, map[string]bool{}, map[NodeID]bool{}
		s.machines, s.observed = map[uint64]*instance[M]{}, map[NodeID]*instance[M]{}
		s.around.kinds, s.monitors, s.monitorStates = c.Kinds, monitors[M]{}, map[string]monitors[M]{}
		for rule, create := range s.Monitors {
			s.monitors[rule] = create()
		}
	case "finish":
		return s.measure()
	case "ignore":
		for _, rule := range c.Rules {
			s.ignored[rule] = true
		}
	case "corrupted":
		s.faulty[c.Node] = true
	case "create":
		random := rand.New(rand.NewSource(c.Seed))
		node := &Node{ID: c.Node, Nodes: s.open.Nodes, Random: random, Folder: c.Folder, config: c.Config,
			Kind: c.MachineKind, Region: c.Region, neighbours: c.Neighbours, around: s.around}
		s.machines[c.Machine] = &instance[M]{node: node, machine: s.New(node), past: &past{command: c}}
	case "observe":
		s.observed[s.machines[c.Machine].node.ID] = s.machines[c.Machine]
	case "step":
		return s.step(c)
	case "destroy":
		s.destroy(c.Machine)
		if c.Crashed {
			return map[string]any{"violations": s.violatedInvariants()}
		}
	case "check":
		return map[string]any{"unsettled": s.unsettled(c.Groups)}
	case "copy", "save", "fork", "judge", "monitor":
		if s.open.Search {
			return s.answerSearch(c)
		}
	}
	return struct{}{}
}

func (s *session[M]) destroy(number uint64) {
	gone := s.machines[number]
	if gone == nil { // its creation has failed
		return
	}
	delete(s.machines, number)
	if s.observed[gone.node.ID] == gone {
		delete(s.observed, gone.node.ID)
	}
	if closer, ok := any(gone.machine).(Closer); ok {
		closer.Close()
	}
}

func (s *session[M]) step(c command) any {
	stepping := s.machines[c.Machine]
	node, machine := stepping.node, stepping.machine
	if s.open.Search {
		stepping.past = &past{c, stepping.past}
	}
	node.Now, s.around.isStepping = c.Now, true
	if c.Kind == Persisted {
		node.durable = c.Upto
	}
	if c.Kind == Received && (c.Altered || s.faulty[c.From]) {
		_ = stepUnlessUnfit(machine, c.Event) // an unfit message is dropped
	} else if c.Kind == Requested && !s.open.Checks && !s.open.Clients {
		if err := stepUnlessUnfit(machine, c.Event); err != nil {
			node.Reply(c.ID, "invalid_request", map[string]string{"reason": err.Error()})
		}
	} else {
		machine.Step(c.Event)
	}
	if s.AfterStep != nil {
		s.AfterStep(machine)
	}
	s.around.isStepping = false
	result := struct {
		Effects []effect `json:"effects,omitempty"`
		Status
		Released   uint64          `json:"released,omitempty"`
		State      string          `json:"state,omitempty"`
		Violations []violation     `json:"violations,omitempty"`
		Unsettled  json.RawMessage `json:"unsettled,omitempty"`
	}{Effects: node.effects, Released: node.released}
	if !stepping.isCopy {
		result.Violations = s.violatedInvariants()
	}
	if len(s.monitors) > 0 && s.open.Checks && s.observed[node.ID] == stepping {
		result.Violations = append(result.Violations, s.observe(s.monitors, Step[M]{node, machine, c.Event, node.effects})...)
	}
	node.effects = nil
	if reporter, ok := any(machine).(StatusReporter); ok {
		result.Status = reporter.Status()
	}
	if stringer, ok := any(machine).(fmt.Stringer); ok && s.open.Traced {
		result.State = stringer.String()
	}
	if c.Groups != nil {
		result.Unsettled = Value(json.Marshal(s.unsettled(c.Groups)))
	}
	return result
}

func (s *session[M]) violatedInvariants() []violation {
	if !s.open.Checks || len(s.Invariants) == 0 {
		return []violation{}
	}
	var all []NodeID
	for id := range s.observed {
		all = append(all, id)
	}
	return s.violated(s.Invariants, all)
}

func (s *session[M]) unsettled(groups [][]NodeID) *violation {
	for _, group := range groups {
		if violations := s.violated(s.Liveness, group); len(violations) > 0 {
			return &violations[0]
		}
	}
	return nil
}

func (s *session[M]) violated(checks map[string]Check[M], nodes []NodeID) []violation {
	var machines []M
	for _, id := range sorted(nodes) {
		if running := s.observed[id]; running != nil {
			machines = append(machines, running.machine)
		}
	}
	violations := []violation{}
	for _, rule := range names(checks) {
		if s.ignored[rule] {
			continue
		}
		if err := s.guarded(rule, machines, func() error { return checks[rule](machines) }); err != nil {
			violations = append(violations, violation{rule, err.Error()})
		}
	}
	return violations
}

func names[T any](checks map[string]T) []string {
	result := []string{}
	for name := range checks {
		result = append(result, name)
	}
	sort.Strings(result)
	return result
}
