package lockstep

import (
	"fmt"
	"reflect"
)

// reviewStatus looks for a method that was meant to implement StatusReporter, and would be ignored. It returns an error
// for a certain mistake, and otherwise the warnings.
func reviewStatus[M Machine](roles []string) ([]string, error) {
	kind := reflect.TypeOf((*M)(nil)).Elem()
	if kind.Kind() == reflect.Interface || kind.Implements(reflect.TypeOf((*StatusReporter)(nil)).Elem()) {
		return nil, nil
	}
	for i := 0; i < kind.NumMethod(); i++ {
		method := kind.Method(i)
		if method.Type.NumIn() == 1 && method.Type.NumOut() == 1 && method.Type.Out(0) == reflect.TypeOf(Status{}) {
			return nil, fmt.Errorf("has the method %s, which would be ignored; rename it to Status", method.Name)
		}
	}
	if len(roles) == 0 {
		return nil, nil
	}
	return []string{fmt.Sprintf("the protocol declares roles, but %s reports none; add the method "+
		"'Status() lockstep.Status'", kind)}, nil
}
