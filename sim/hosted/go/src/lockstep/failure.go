package lockstep

import (
	"encoding/json"
	"fmt"
	"io"
	"os"
	"os/signal"
	"runtime"
	"strings"
)

// LibraryFailure is a value to panic with when the library under test has failed without a panic of its own.
type LibraryFailure string

type failure struct {
	Error   string `json:"error"`
	Details string `json:"details,omitempty"`
	Origin  string `json:"origin,omitempty"`
}

// failureOf describes a panic. It must be called by the deferred function that recovered. The stack trace has no
// addresses, so that two runs give the same answer.
func failureOf(cause any, library string) failure {
	result := failure{Error: "panicked with " + oneLine(cause)}
	counters := make([]uintptr, 64)
	frames := runtime.CallersFrames(counters[:runtime.Callers(3, counters)])
	frame, more := frames.Next()
	standardLibrary := strings.TrimSuffix(frame.File, "runtime/panic.go")
	culprit := "" // the innermost function outside the standard library
	for more {
		frame, more = frames.Next()
		result.Details += fmt.Sprintf("%s\n    %s:%d\n", frame.Function, frame.File, frame.Line)
		isPassedOn := strings.HasPrefix(frame.Function, "lockstep.stepUnlessUnfit")
		if culprit == "" && !isStandard(frame, standardLibrary) && !isPassedOn {
			culprit = frame.Function
		}
	}
	if _, ok := cause.(LibraryFailure); ok {
		result.Error, result.Origin = oneLine(cause), "library"
	} else if library != "" && (strings.HasPrefix(culprit, library+".") || strings.HasPrefix(culprit, library+"/")) {
		result.Origin = "library"
	}
	return result
}

// The fuzzer tells failures apart by their text up to the first colon, so the text must not have one.
func oneLine(cause any) string {
	return strings.ReplaceAll(strings.Join(strings.Fields(fmt.Sprint(cause)), " "), ": ", ", ")
}

// The standard library's folder is empty in a program that was built with -trimpath. Nothing is skipped then.
func isStandard(frame runtime.Frame, folder string) bool {
	return strings.HasPrefix(frame.Function, "runtime.") || folder != "" && strings.HasPrefix(frame.File, folder)
}

// Lockstep interrupts a step that takes too long, and expects to learn where the program was.
func reportInterrupt(output io.Writer) {
	interrupts := make(chan os.Signal, 1)
	signal.Notify(interrupts, os.Interrupt)
	<-interrupts
	stacks := make([]byte, 1<<16)
	stacks = stacks[:runtime.Stack(stacks, true)]
	Must(json.NewEncoder(output).Encode(failure{Error: "interrupted", Details: string(stacks)}))
	os.Exit(130)
}
