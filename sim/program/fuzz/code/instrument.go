// instrument PROGRAM COPY COUNTERS builds a copy of a Go protocol that records which blocks of its code run.
//
// Go 1.19 has no `go build -cover`, and later versions write their counters only when a program ends by itself. This
// program therefore passes each source file through `go tool cover`, and moves the counters into the file COUNTERS,
// which all copies map into memory. The build uses an overlay, so the sources stay as they are.
//
// It prints the lines, branches and functions of each file as JSON, each with the number of its counter.
package main

import (
	"bytes"
	"debug/buildinfo"
	"debug/elf"
	"debug/gosym"
	"encoding/json"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"sort"
	"strconv"
	"strings"
)

const runtimeSource = `package %s

import lockstepSyscall "syscall"

var lockstepCounters []byte

func lockstepCount(number int) {
	if lockstepCounters == nil {
		file, err := lockstepSyscall.Open(%q, lockstepSyscall.O_RDWR|lockstepSyscall.O_CLOEXEC, 0)
		if err == nil {
			lockstepCounters, err = lockstepSyscall.Mmap(file, 0, %d, lockstepSyscall.PROT_WRITE, lockstepSyscall.MAP_SHARED)
		}
		if err != nil {
			panic("cannot map the counters of --coverage; check that nothing cleans TMPDIR: " + err.Error())
		}
	}
	if lockstepCounters[number] == 0 {
		lockstepCounters[number] = 1
	}
}
`

var (
	counterPattern  = regexp.MustCompile(`lockstepCover\.Count\[(\d+)\] = 1`)
	positionPattern = regexp.MustCompile(`(\d+), (\d+), (0x[0-9a-f]+), // \[\d+\]`)
)

func fail(format string, arguments ...interface{}) {
	fmt.Fprintf(os.Stderr, format+"\n", arguments...)
	os.Exit(1)
}

func must(err error) {
	if err != nil {
		fail("%v", err)
	}
}

func runGo(folder string, arguments ...string) []byte {
	command, errors := exec.Command("go", arguments...), &bytes.Buffer{}
	command.Dir, command.Stderr = folder, errors
	output, err := command.Output()
	if err != nil {
		fail("`go %s` failed in %s; check that `go build` works there:\n%s", arguments[0], folder, errors)
	}
	return output
}

// The folder of the function main, or that of the program if it was built elsewhere or with -trimpath.
func sourceFolder(program string) string {
	binary, err := elf.Open(program)
	must(err)
	defer binary.Close()
	if lines, text := binary.Section(".gopclntab"), binary.Section(".text"); lines != nil && text != nil {
		data, err := lines.Data()
		must(err)
		table, err := gosym.NewTable(nil, gosym.NewLineTable(data, text.Addr))
		must(err)
		if function := table.LookupFunc("main.main"); function != nil {
			file, _, _ := table.PCToLine(function.Entry)
			if _, err := os.Stat(file); err == nil && filepath.IsAbs(file) {
				return filepath.Dir(file)
			}
		}
	}
	return filepath.Dir(program)
}

// Repeats the settings of the program's own build that may change its behaviour.
func buildFlags(program string) []string {
	info, err := buildinfo.ReadFile(program)
	must(err)
	flags := []string{"-buildvcs=false"}
	for _, setting := range info.Settings {
		switch {
		case setting.Key == "-tags" || setting.Key == "-ldflags" || setting.Key == "-trimpath":
			flags = append(flags, setting.Key+"="+setting.Value)
		case strings.HasPrefix(setting.Key, "CGO_") && setting.Value != "":
			must(os.Setenv(setting.Key, setting.Value))
		}
	}
	return flags
}

type sourcePackage struct {
	Dir, Name, ImportPath string
	GoFiles, CgoFiles     []string
	Module                *struct{ Main bool }
}

// The packages of the protocol's module, without Lockstep's library.
func ownPackages(folder string, flags []string) (packages []sourcePackage) {
	listing := runGo(folder, append([]string{"list", "-deps", "-json"}, flags...)...)
	for decoder := json.NewDecoder(bytes.NewReader(listing)); decoder.More(); {
		var one sourcePackage
		must(decoder.Decode(&one))
		isOwn := one.Module != nil && one.Module.Main || one.Module == nil && strings.HasPrefix(one.Dir+"/", folder+"/")
		if isOwn && one.ImportPath != "lockstep" {
			packages = append(packages, one)
		}
	}
	return packages
}

func parse(path string, source []byte) (*token.File, *ast.File) {
	set := token.NewFileSet()
	tree, err := parser.ParseFile(set, path, source, 0)
	must(err)
	return set.File(tree.Pos()), tree
}

// The clauses of a switch, or nil.
func clausesOf(node ast.Node) []ast.Stmt {
	switch statement := node.(type) {
	case *ast.SwitchStmt:
		return statement.Body.List
	case *ast.TypeSwitchStmt:
		return statement.Body.List
	}
	return nil
}

// The cover tool counts only blocks, so each missing `else` and `default` gets an empty one. No line moves.
func withAllBranches(path string, source []byte) []byte {
	file, tree := parse(path, source)
	additions := map[int]string{}
	ast.Inspect(tree, func(node ast.Node) bool {
		if statement, ok := node.(*ast.IfStmt); ok && statement.Else == nil {
			additions[file.Offset(node.End()-1)] = "} else { }"
		}
		lacksDefault := len(clausesOf(node)) > 0
		for _, clause := range clausesOf(node) {
			lacksDefault = lacksDefault && clause.(*ast.CaseClause).List != nil
		}
		if lacksDefault {
			additions[file.Offset(node.End()-1)] = "; default: }"
		}
		return true
	})
	var result []byte
	for offset, character := range source {
		if addition, ok := additions[offset]; ok {
			result = append(result, addition...)
		} else {
			result = append(result, character)
		}
	}
	return result
}

// A place is a line and a column in one number, so that places can be compared.
type place int64

func placeOf(line, column int64) place { return place(line<<16 | column) }

type block struct {
	start, end place
	counter    int
}

// Returns the instrumented source and its blocks. Their counters begin with `first`.
func instrument(scratch string, source []byte, first int) ([]byte, []block) {
	must(os.WriteFile(scratch, source, 0o600))
	output := runGo(filepath.Dir(scratch), "tool", "cover", "-mode=set", "-var=lockstepCover", scratch)
	end := bytes.LastIndex(output, []byte("\nvar lockstepCover = "))
	if end < 0 || !bytes.HasPrefix(output, []byte("//line ")) {
		fail("the output of `go tool cover` has an unknown form; use another version of Go")
	}
	number := func(text []byte) int64 {
		value, err := strconv.ParseInt(string(text), 0, 64)
		must(err)
		return value
	}
	var blocks []block
	for _, match := range positionPattern.FindAllSubmatch(output[end:], -1) {
		columns := number(match[3])
		blocks = append(blocks, block{placeOf(number(match[1]), columns&0xffff), placeOf(number(match[2]), columns>>16),
			first + len(blocks)})
	}
	sort.SliceStable(blocks, func(a, b int) bool { return blocks[a].start < blocks[b].start })
	code := output[bytes.IndexByte(output, '\n')+1 : end] // the first line names the scratch file
	return counterPattern.ReplaceAll(code, []byte(fmt.Sprintf("lockstepCount(%d+$1)", first))), blocks
}

// Returns the lists "lines", "branches" and "functions".
func describe(path string, source []byte, blocks []block) map[string][][]interface{} {
	file, tree := parse(path, source)
	parts := map[string][][]interface{}{"lines": {}, "branches": {}, "functions": {}}
	add := func(list string, values ...interface{}) { parts[list] = append(parts[list], values) }
	position := func(at token.Pos) token.Position { return file.PositionFor(at, false) }
	firstAfter := func(at token.Pos, offset place) int {
		wanted := placeOf(int64(position(at).Line), int64(position(at).Column)) + offset
		return sort.Search(len(blocks), func(i int) bool { return blocks[i].start >= wanted })
	}
	branchesOfLine := map[int]int{}
	addBranch := func(line int, from token.Pos) {
		add("branches", line, branchesOfLine[line], blocks[firstAfter(from, 0)].counter)
		branchesOfLine[line]++
	}
	ast.Inspect(tree, func(node ast.Node) bool {
		if node == nil {
			return false
		}
		line := position(node.Pos()).Line
		for _, clause := range clausesOf(node) {
			addBranch(line, clause.(*ast.CaseClause).Colon)
		}
		switch one := node.(type) {
		case *ast.FuncDecl:
			if one.Body == nil || one.Name.Name == "_" {
				return false
			}
			name := one.Name.Name
			if one.Recv != nil {
				name = strings.TrimPrefix(types.ExprString(one.Recv.List[0].Type), "*") + "." + name
			}
			add("functions", line, name, blocks[firstAfter(one.Body.Lbrace, 0)].counter)
			add("lines", line, blocks[firstAfter(one.Body.Lbrace, 0)].counter)
		case *ast.IfStmt:
			addBranch(line, one.Body.Lbrace)
			addBranch(line, one.Body.End())
		}
		switch node.(type) {
		case *ast.BlockStmt, *ast.CaseClause, *ast.CommClause, *ast.EmptyStmt, *ast.LabeledStmt:
		case ast.Stmt:
			add("lines", line, blocks[firstAfter(node.Pos(), 1)-1].counter)
		}
		return true
	})
	return parts
}

// A copy that differs from the program would measure other code than the user tests.
func readSource(path, program string) []byte {
	source, err := os.Stat(path)
	must(err)
	built, err := os.Stat(program)
	must(err)
	if source.ModTime().After(built.ModTime()) {
		fail("%s is newer than %s; run go build", path, program)
	}
	text, err := os.ReadFile(path)
	must(err)
	return text
}

func main() {
	program, target, counters := os.Args[1], os.Args[2], os.Args[3]
	folder, flags := sourceFolder(program), buildFlags(program)
	overlay, files, total := map[string]string{}, map[string]interface{}{}, 0
	scratch := func() string { return fmt.Sprintf("%s-%d.go", target, len(overlay)) }
	replace := func(path string, text []byte) {
		name := scratch()
		must(os.WriteFile(name, text, 0o600))
		overlay[path] = name
	}
	packages := ownPackages(folder, flags)
	for _, one := range packages {
		for _, name := range append(one.GoFiles, one.CgoFiles...) {
			path := filepath.Join(one.Dir, name)
			source := withAllBranches(path, readSource(path, program))
			code, blocks := instrument(scratch(), source, total)
			replace(path, code)
			files[path], total = describe(path, source, blocks), total+len(blocks)
		}
	}
	for _, one := range packages {
		replace(filepath.Join(one.Dir, "lockstep_counters.go"), []byte(fmt.Sprintf(runtimeSource, one.Name, counters, total)))
	}
	must(os.WriteFile(counters, make([]byte, total), 0o600))
	text, err := json.Marshal(map[string]interface{}{"Replace": overlay})
	must(err)
	must(os.WriteFile(target+".json", text, 0o600))
	runGo(folder, append([]string{"build", "-overlay", target + ".json", "-o", target}, flags...)...)
	must(json.NewEncoder(os.Stdout).Encode(files))
}
