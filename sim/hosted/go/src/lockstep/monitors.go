package lockstep

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"reflect"
)

// A Monitor is an invariant that sees every step and has a memory. Observe returns nil if its rule holds.
type Monitor[M Machine] interface {
	Observe(step Step[M]) error
}

// For the exhaustive search, a monitor must also implement Cloner. A clone shares nothing with its original.
type Cloner[M Machine] interface {
	Clone() Monitor[M]
}

// Step is one step of a node, with its machine as the step has left it.
type Step[M Machine] struct {
	Node    *Node
	Machine M
	Event   Event
	Effects []Effect
}

// Effect is an effect of the step protocol.
type Effect = effect

type monitors[M Machine] map[string]Monitor[M]

func (s *session[M]) observe(all monitors[M], step Step[M]) (violations []violation) {
	for _, rule := range names(all) {
		if s.ignored[rule] {
			continue
		}
		if err := s.guarded(rule, []M{step.Machine}, func() error { return all[rule].Observe(step) }); err != nil {
			violations = append(violations, violation{rule, err.Error()})
		}
	}
	return violations
}

// advance shows a step, if there is one, to clones of the monitors. It adds the name of their new state to the answer.
func (s *session[M]) advance(from monitors[M], step *Step[M], answer map[string]any) any {
	clones := monitors[M]{}
	for rule, monitor := range from {
		cloner, ok := monitor.(Cloner[M])
		if !ok {
			return map[string]any{"refused": fmt.Sprintf("a search cannot copy the monitor %q; add Clone()", rule)}
		}
		clones[rule] = cloner.Clone()
	}
	if step != nil {
		answer["violations"] = s.observe(clones, *step)
	}
	hash := sha256.New()
	if kind := (fingerprint{&Node{}, map[reference]int{}}).write(hash, reflect.ValueOf(clones)); kind != nil {
		return map[string]any{"refused": fmt.Sprintf("a search cannot compare the %v in a monitor; use plain data", kind)}
	}
	key := fmt.Sprintf("%x", hash.Sum(nil))
	s.monitorStates[key], answer["monitors"] = clones, key
	return answer
}

func (s *session[M]) measure() any {
	var machines []M
	for id := NodeID(1); id <= s.open.Nodes; id++ {
		if running := s.observed[id]; running != nil {
			machines = append(machines, running.machine)
		}
	}
	metrics, distributions := map[string]float64{}, map[string][]float64{}
	for _, name := range names(s.Metrics) {
		metrics[name] = s.Metrics[name](machines)
	}
	for _, name := range names(s.Distributions) {
		distributions[name] = s.Distributions[name](machines)
	}
	answer := s.open.Guard.report(map[string]any{"metrics": metrics, "distributions": distributions})
	return json.RawMessage(Value(json.Marshal(answer))) // reports a number that is not finite
}

func declared[T any](measures map[string]T) (list []map[string]string) {
	for _, name := range names(measures) {
		list = append(list, map[string]string{"name": name, "meaning": name})
	}
	return list
}
