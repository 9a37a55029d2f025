package lockstep

import (
	"bytes"
	"fmt"
	"reflect"
	"strings"
	"unsafe"
)

// A guard finds and undoes the changes that checks make to machines. sim/hosted/changing_checks.hpp explains the method.
type guard struct {
	Effort int      // about the number of values that it may still examine
	Undo   []string // the checks whose changes it undoes; once the effort is used up, it leaves them out

	calls   int
	changes []change
}

type change struct {
	Check       string `json:"check"`
	Field       string `json:"field"`
	OnlyFillsIn bool   `json:"only_fills_in"`
}

// guarded runs a check of these machines. In a search, whose paths share machines, it undoes each change at once.
func (s *session[M]) guarded(rule string, machines []M, check func() error) error {
	g := s.open.Guard
	if g == nil {
		return check()
	}
	undoes := s.open.Search && len(g.changes) > 0
	for _, name := range g.Undo {
		undoes = undoes || name == rule
	}
	if g.Undo != nil && !undoes {
		return check()
	} else if g.Undo != nil && g.Effort <= 0 {
		return nil
	} else if !undoes && !g.samples() {
		return check()
	}
	before := snapshot{seen: map[reference]bool{}}
	for _, machine := range machines {
		before.add("", reflect.ValueOf(machine))
	}
	g.Effort -= before.effort
	err := check()
	for _, part := range before.parts {
		changed, onlyFillsIn := part.compare()
		if !changed || (onlyFillsIn && s.open.Search) {
			continue
		}
		if part.field == "" {
			part.field = "a node"
		}
		g.note(change{rule, part.field, onlyFillsIn})
		if undoes || s.open.Search {
			part.restore()
		}
	}
	return err
}

// samples varies the effort that a call adds, so that the samples do not always fall on the same check.
func (g *guard) samples() bool {
	g.calls++
	g.Effort += 1 + g.calls%7
	return g.Effort > 0
}

func (g *guard) note(found change) {
	for i, known := range g.changes {
		if known.Check == found.Check {
			if known.OnlyFillsIn {
				g.changes[i] = found
			}
			return
		}
	}
	g.changes = append(g.changes, found)
}

// report adds the changes to an answer.
func (g *guard) report(answer map[string]any) map[string]any {
	if g != nil && len(g.changes) > 0 {
		answer["changes"] = g.changes
	}
	return answer
}

// A snapshot remembers the memory that machines can reach, so it also works for unexported fields.
type snapshot struct {
	parts  []part
	seen   map[reference]bool
	effort int
}

// A part is a variable, the elements of a slice, or a map.
type part struct {
	field        string
	live, before reflect.Value
}

// addressable copies a value of a map or an interface, whose fields could otherwise not be read.
func addressable(v reflect.Value) reflect.Value {
	copied := reflect.New(v.Type()).Elem()
	copied.Set(v)
	return copied
}

func memoryOf(v reflect.Value) []byte {
	return unsafe.Slice((*byte)(v.Addr().UnsafePointer()), v.Type().Size())
}

// isForeign tells the types that hold no state of a protocol, or that the runtime may change at any time.
func isForeign(t reflect.Type) bool {
	switch root, _, _ := strings.Cut(t.PkgPath(), "/"); root {
	case "context", "internal", "log", "net", "os", "reflect", "runtime", "sync", "time":
		return true
	}
	return t.PkgPath() == "math/rand" || t == reflect.TypeOf(Node{})
}

func (s *snapshot) isNew(v reflect.Value) bool {
	at := reference{v.Pointer(), v.Type()}
	isNew := !v.IsNil() && !s.seen[at]
	s.seen[at] = true
	return isNew
}

// add remembers what a value refers to. The field is empty as long as the value is a whole machine.
func (s *snapshot) add(field string, v reflect.Value) {
	s.effort++
	if !v.IsValid() || isForeign(v.Type()) {
		return
	}
	switch v.Kind() {
	case reflect.Pointer:
		if !isForeign(v.Type().Elem()) && s.isNew(v) {
			s.addVariable(field, v.Elem())
		}
	case reflect.Interface:
		s.add(field, v.Elem())
	case reflect.Struct:
		s.eachField(field, addressable(v), s.add)
	case reflect.Array:
		s.addElements(field, v)
	case reflect.Slice:
		before := reflect.MakeSlice(v.Type(), v.Len(), v.Len())
		reflect.Copy(before, v)
		s.parts = append(s.parts, part{field, v.Slice(0, v.Len()), before})
		s.addElements(field, v)
	case reflect.Map:
		if !s.isNew(v) {
			return
		}
		before := reflect.MakeMapWithSize(v.Type(), v.Len())
		s.parts = append(s.parts, part{field, reflect.ValueOf(v.Interface()), before})
		for entries := v.MapRange(); entries.Next(); s.effort += 4 {
			before.SetMapIndex(entries.Key(), entries.Value())
			s.add(field, entries.Value())
		}
	}
}

func (s *snapshot) addVariable(field string, v reflect.Value) {
	if isForeign(v.Type()) && v.Kind() == reflect.Struct {
		return
	} else if v.Kind() == reflect.Struct {
		s.eachField(field, v, s.addVariable)
		return
	}
	s.parts = append(s.parts, part{field, v, addressable(v)})
	s.add(field, v)
}

func (s *snapshot) addElements(field string, v reflect.Value) {
	if kind := v.Type().Elem().Kind(); kind <= reflect.Complex128 || kind == reflect.String {
		s.effort += v.Len() / 16
		return
	}
	for i := 0; i < v.Len(); i++ {
		s.add(field, v.Index(i))
	}
}

func (s *snapshot) eachField(field string, v reflect.Value, visit func(string, reflect.Value)) {
	for i := 0; i < v.NumField(); i++ {
		name, member := field, v.Field(i)
		if name == "" {
			name = fmt.Sprintf("the field '%s' of a node", v.Type().Field(i).Name)
		}
		visit(name, reflect.NewAt(member.Type(), member.Addr().UnsafePointer()).Elem())
	}
}

// compare counts a new key, or a value in place of nil, as a default or a cache.
func (p part) compare() (changed, onlyFillsIn bool) {
	switch {
	case p.live.CanAddr():
		kind := p.before.Kind()
		wasNil := (kind == reflect.Map || kind == reflect.Pointer || kind == reflect.Slice) && p.before.IsNil()
		return !bytes.Equal(memoryOf(p.live), memoryOf(p.before)), wasNil
	case p.live.Kind() == reflect.Slice:
		size := uintptr(p.live.Len()) * p.live.Type().Elem().Size()
		return !bytes.Equal(unsafe.Slice((*byte)(p.live.UnsafePointer()), size),
			unsafe.Slice((*byte)(p.before.UnsafePointer()), size)), false
	}
	for entries := p.before.MapRange(); entries.Next(); {
		now := p.live.MapIndex(entries.Key())
		if !now.IsValid() || !bytes.Equal(memoryOf(addressable(now)), memoryOf(addressable(entries.Value()))) {
			return true, false
		}
	}
	return p.live.Len() != p.before.Len(), true
}

func (p part) restore() {
	switch {
	case p.live.CanAddr():
		p.live.Set(p.before)
	case p.live.Kind() == reflect.Slice:
		reflect.Copy(p.live, p.before)
	default:
		for _, key := range p.live.MapKeys() {
			p.live.SetMapIndex(key, reflect.Value{})
		}
		for entries := p.before.MapRange(); entries.Next(); {
			p.live.SetMapIndex(entries.Key(), entries.Value())
		}
	}
}
