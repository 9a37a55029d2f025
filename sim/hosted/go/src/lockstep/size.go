package lockstep

import (
	"encoding"
	"encoding/json"
	"reflect"
	"strings"
)

// Sizes maps the type of a message, request, reply or record to its size on simulated links, disks and processors.
// An int is the size of all bodies of that type. Any other value is an example of a body, such as Entry{}. Each
// []byte in such a body counts one byte for each byte, and an integer with the JSON name wire_size is the size of
// its struct. Types that are not listed count as their JSON.
type Sizes map[string]any

type layouts map[string]any

func (sizes Sizes) layouts() layouts {
	all := layouts{}
	for kind, example := range sizes {
		if size, isFixed := example.(int); isFixed {
			all[kind] = size
		} else if layout := all.of(reflect.TypeOf(example), map[reflect.Type]bool{}); layout != nil {
			all[kind] = layout
		}
	}
	return all
}

var (
	jsonMarshaler = reflect.TypeOf((*json.Marshaler)(nil)).Elem()
	textMarshaler = reflect.TypeOf((*encoding.TextMarshaler)(nil)).Elem()
)

// of returns nil for a type that counts as its JSON. isRecursive has the structs that enclose the type.
func (all layouts) of(t reflect.Type, isRecursive map[reflect.Type]bool) any {
	if t == nil || t.Implements(jsonMarshaler) || t.Implements(textMarshaler) {
		return nil
	}
	switch t.Kind() {
	case reflect.Pointer:
		return all.of(t.Elem(), isRecursive)
	case reflect.Slice, reflect.Array, reflect.Map:
		if t.Elem().Kind() == reflect.Uint8 && t.Kind() == reflect.Slice {
			return "base64"
		} else if t.Elem().Kind() == reflect.Uint8 && t.Kind() == reflect.Array {
			return "text" // JSON has a list of numbers
		} else if item := all.of(t.Elem(), isRecursive); item != nil {
			return layouts{"*": item}
		}
	case reflect.Struct:
		return all.ofStruct(t, isRecursive)
	}
	return nil
}

func (all layouts) ofStruct(t reflect.Type, isRecursive map[reflect.Type]bool) any {
	if _, encloses := isRecursive[t]; encloses {
		isRecursive[t] = true
		return "@" + t.String()
	}
	isRecursive[t] = false
	defer delete(isRecursive, t)
	members := layouts{}
	for _, field := range reflect.VisibleFields(t) {
		name, _, _ := strings.Cut(field.Tag.Get("json"), ",")
		if !field.IsExported() || field.Anonymous && name == "" {
			continue
		} else if name == "" {
			name = field.Name
		}
		if name == "wire_size" {
			members[name] = "size"
		} else if layout := all.of(field.Type, isRecursive); layout != nil {
			members[name] = layout
		}
	}
	if isRecursive[t] {
		all[t.String()] = members
	}
	if len(members) == 0 {
		return nil
	}
	return members
}
