package lockstep

import (
	"crypto/sha256"
	"fmt"
	"io"
	"math/rand"
	"reflect"
	"sort"
)

// A past lists the commands that made a machine, the latest first. Go cannot copy unexported fields, so the exhaustive
// search copies a machine by repeating these commands.
type past struct {
	command
	earlier *past
}

func (s *session[M]) answerSearch(c command) any {
	switch c.Op {
	case "copy":
		if s.Folders {
			return map[string]any{"refused": "a search cannot copy a node's folder; use records, or lockstep fuzz"}
		}
		s.repeat(s.machines[c.Machine].past, c.Copy)
		return map[string]any{"copied": true}
	case "save":
		return s.save(s.machines[c.Machine])
	case "monitor":
		one := s.machines[c.Machine]
		return s.advance(s.monitorStates[c.Monitors], &Step[M]{one.node, one.machine, c.Event, c.Effects}, map[string]any{})
	case "judge":
		return map[string]any{"violations": s.judge(c)}
	}
	answer := s.open.Guard.report(map[string]any{"forked": true})
	if s.ReadsTime {
		answer["warnings"] = []string{
			"the checks read the global time, which stands still in a search; use lockstep fuzz for them"}
	}
	return s.advance(s.monitors, nil, answer)
}

func (s *session[M]) repeat(p *past, number uint64) {
	c := p.command
	c.Machine, c.Groups = number, nil
	if p.earlier == nil {
		s.answer(c)
		s.machines[number].isCopy = true
		return
	}
	s.repeat(p.earlier, number)
	s.step(c)
	s.machines[number].past = p
}

func (s *session[M]) judge(c command) []violation {
	view := *s
	view.observed = map[NodeID]*instance[M]{}
	for i, number := range c.Machines {
		if id := NodeID(i + 1); number != nil && *number == 0 {
			view.observed[id] = s.observed[id]
		} else if number != nil {
			view.observed[id] = s.machines[*number]
		}
	}
	if c.Groups == nil {
		return view.violatedInvariants()
	}
	violations := []violation{}
	for _, group := range c.Groups {
		violations = append(violations, view.violated(s.Liveness, group)...)
	}
	if !c.OnlyLiveness && len(violations) > 1 {
		return violations[:1] // as in a run
	}
	return violations
}

func (s *session[M]) save(one *instance[M]) any {
	first, node := one.past, one.node
	for first.earlier != nil {
		first = first.earlier
	}
	f := fingerprint{node: node, seen: map[reference]int{}}
	hash := sha256.New()
	fmt.Fprint(hash, node.records, node.durable, node.released, ";")
	drew := !reflect.DeepEqual(node.Random, rand.New(rand.NewSource(first.Seed)))
	if drew {
		f.write(hash, reflect.ValueOf(*node.Random))
	}
	if kind := f.write(hash, reflect.ValueOf(one.machine)); kind != nil {
		reason := fmt.Sprintf("a search cannot compare the %v in the machine; keep plain data in its fields", kind)
		return map[string]any{"refused": reason}
	}
	return map[string]any{"saved": fmt.Sprintf("%x", hash.Sum(nil)), "drew": drew}
}

type reference struct {
	address uintptr
	kind    reflect.Type
}

// A fingerprint writes all that a value can reach, except the machine's Node and its generator.
type fingerprint struct {
	node *Node
	seen map[reference]int
}

// write returns the type of a value whose content is hidden, or nil.
func (f fingerprint) write(out io.Writer, v reflect.Value) (hidden reflect.Type) {
	var parts []reflect.Value
	switch kind := v.Kind(); {
	case kind == reflect.Invalid || v.IsZero():
		fmt.Fprint(out, "zero")
	case kind == reflect.Pointer || kind == reflect.Map:
		parts = f.follow(out, v)
	case kind == reflect.Interface:
		fmt.Fprint(out, v.Elem().Type())
		parts = append(parts, v.Elem())
	case kind == reflect.Struct:
		for i := 0; i < v.NumField(); i++ {
			parts = append(parts, v.Field(i))
		}
	case kind == reflect.Slice || kind == reflect.Array:
		for i := 0; i < v.Len(); i++ {
			parts = append(parts, v.Index(i))
		}
	case v.CanInt():
		fmt.Fprint(out, v.Int())
	case v.CanUint():
		fmt.Fprint(out, v.Uint())
	case v.CanFloat():
		fmt.Fprint(out, v.Float())
	case kind == reflect.String:
		fmt.Fprintf(out, "%q", v.String())
	case kind != reflect.Bool:
		return v.Type()
	}
	fmt.Fprint(out, "/", len(parts), ";")
	for i := 0; i < len(parts) && hidden == nil; i++ {
		hidden = f.write(out, parts[i])
	}
	return hidden
}

// follow returns the content of a pointer or a map when it first meets it.
func (f fingerprint) follow(out io.Writer, v reflect.Value) (parts []reflect.Value) {
	if v.Pointer() == reflect.ValueOf(f.node).Pointer() || v.Pointer() == reflect.ValueOf(f.node.Random).Pointer() {
		return nil
	}
	at := reference{v.Pointer(), v.Type()}
	if number, known := f.seen[at]; known {
		fmt.Fprint(out, "#", number)
		return nil
	}
	f.seen[at] = len(f.seen)
	if v.Kind() == reflect.Pointer {
		return []reflect.Value{v.Elem()}
	}
	keys, order := v.MapKeys(), map[reflect.Value]string{}
	for _, key := range keys {
		hash := sha256.New()
		fingerprint{f.node, map[reference]int{at: 0}}.write(hash, key)
		order[key] = string(hash.Sum(nil))
	}
	sort.Slice(keys, func(a, b int) bool { return order[keys[a]] < order[keys[b]] })
	for _, key := range keys {
		parts = append(parts, key, v.MapIndex(key))
	}
	return parts
}
