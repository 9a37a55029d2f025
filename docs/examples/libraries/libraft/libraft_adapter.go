// A key-value store on the C library libraft. Reads go through the log, as writes do.
//
// The adapter implements the library's interfaces raft_io and raft_fsm in Go, so that it can use the package lockstep.
package main

// #cgo LDFLAGS: -lraft
// #include "callbacks.h"
import "C"

import (
	"encoding/json"
	"fmt"
	"reflect"
	"time"
	"unsafe"

	. "lockstep"
)

const electionTimeout, defaultSnapshotThreshold = 500, 1024 // milliseconds, and entries

type machine struct {
	*RaftReporter
	node      *Node
	server    *C.struct_server
	clock     time.Duration // monotonic, as the library expects
	lastStep  time.Duration // on the node's clock, which may jump back
	period    time.Duration // of ticks
	connected map[NodeID]bool
	finished  []func() // callbacks that are due once the library has returned

	records   []Payload // at the start
	metadata  metadata
	snapshot  *snapshot // the latest durable one
	lastIndex uint64
	writes    []write

	store    Store
	requests map[*C.struct_raft_apply]string
	joining  C.raft_id
	members  any // as reported last
}

// current is the machine that is taking a step. All callbacks of the library are for that machine.
var current *machine

func (m *machine) Step(event Event) {
	current = m
	C.select_server(m.server)
	if m.node.Now > m.lastStep {
		m.clock += m.node.Now - m.lastStep
	}
	m.lastStep = m.node.Now
	switch event.Kind {
	case Started:
		m.start(event.Records)
	case Connected, Disconnected:
		m.connected[event.Peer] = event.Kind == Connected
	case Received:
		C.receive(m.server, newMessage(event.From, event.Payload))
	case TimerFired:
		m.node.SetTimer("tick", m.period)
		C.tick(m.server)
	case Requested:
		m.request(event)
	case Persisted:
		for ; len(m.writes) > 0 && m.writes[0].number <= event.Upto; m.writes = m.writes[1:] {
			m.finished = append(m.finished, m.writes[0].finish)
		}
	}
	for m.report(); len(m.finished) > 0; m.finished = m.finished[1:] {
		m.finished[0]()
		m.report()
	}
}

func (m *machine) Close() {
	C.free_server(m.server)
}

func (m *machine) start(records []Payload) {
	var config struct {
		PreVote  bool       `json:"pre_vote"`
		Trailing C.unsigned `json:"snapshot_trailing"`
	}
	m.node.Config(&config)
	m.records = records
	raft := &m.server.raft
	succeed(C.raft_init(raft, &m.server.io, &m.server.fsm, C.raft_id(m.node.ID), newAddress(m.node.ID)))
	C.raft_set_election_timeout(raft, electionTimeout)
	C.raft_set_install_snapshot_timeout(raft, 4*electionTimeout)
	C.raft_set_pre_vote(raft, C.bool(config.PreVote))
	C.raft_set_snapshot_trailing(raft, config.Trailing)
	succeed(C.raft_start(raft))
}

func (m *machine) report() {
	raft := &m.server.raft
	if raft.state == C.RAFT_UNAVAILABLE {
		panic(LibraryFailure("has shut itself down"))
	}
	var voters []NodeID
	for _, member := range membersOf(raft.configuration) {
		if member.Role == C.RAFT_VOTER {
			voters = append(voters, member.ID)
		}
	}
	index := uint64(C.configuration_index(raft))
	if members := []any{index, voters}; voters != nil && !reflect.DeepEqual(members, m.members) {
		m.members = members
		m.MembersChanged(index, voters, nil)
	}
	m.Report(RaftState{Role: RaftRoles[raft.state-C.RAFT_FOLLOWER], Term: uint64(raft.current_term),
		Vote: NodeID(raft.voted_for), Commit: uint64(raft.commit_index), Applied: uint64(raft.last_applied)})
}

// The library refuses administration at a follower or during another change. The request is then dropped.
func (m *machine) request(event Event) {
	raft, change := &m.server.raft, allocate[C.struct_raft_change](1)
	switch admin := AdminRequestOf(event.Payload); event.Type {
	case "add_voter":
		id := C.raft_id(admin.Add[0])
		if status := C.add_spare(m.server, change, id, newAddress(admin.Add[0])); status == 0 {
			m.joining = id
		} else if status == C.RAFT_DUPLICATEID {
			C.raft_assign(raft, change, id, C.RAFT_VOTER, nil)
		}
	case "remove_voter":
		C.raft_remove(raft, change, C.raft_id(admin.Remove[0]), nil)
	case "transfer_leadership":
		C.raft_transfer(raft, allocate[C.struct_raft_transfer](1), C.raft_id(admin.To), nil)
	case "compact":
		C.raft_set_snapshot_threshold(raft, 1) // the library takes a snapshot when it applies the next entry
	default:
		request, command := allocate[C.struct_raft_apply](1), Value(json.Marshal(OperationOf(event.Payload)))
		if C.submit(m.server, request, *newBuffer(command)) == 0 {
			m.requests[request] = event.ID
			return
		}
		leader, address := allocate[C.raft_id](1), allocate[*C.char](1)
		C.raft_leader(raft, leader, address)
		m.node.Redirect(event.ID, NodeID(*leader))
	}
}

//export spareAdded
func spareAdded(_ *C.struct_raft_change, status C.int) {
	if m := current; status == 0 {
		m.finished = append(m.finished, func() {
			C.raft_assign(&m.server.raft, allocate[C.struct_raft_change](1), m.joining, C.RAFT_VOTER, nil)
		})
	}
}

//export commandFinished
func commandFinished(request *C.struct_raft_apply, status C.int, result unsafe.Pointer) {
	if status == 0 { // otherwise the client times out, with an unknown outcome
		var reply Payload
		Must(json.Unmarshal(bytesOf(*(*C.struct_raft_buffer)(result)), &reply))
		current.node.Reply(current.requests[request], reply.Type, reply.Body)
	}
	delete(current.requests, request)
}

//export fsmApply
func fsmApply(_ *C.struct_raft_fsm, command *C.struct_raft_buffer, result *unsafe.Pointer) C.int {
	var operation Operation
	Must(json.Unmarshal(bytesOf(*command), &operation))
	kind, body := current.store.Apply(operation)
	*result = unsafe.Pointer(newBuffer(Value(json.Marshal(map[string]any{"type": kind, "body": body}))))
	return 0
}

//export fsmSnapshot
func fsmSnapshot(_ *C.struct_raft_fsm, buffers **C.struct_raft_buffer, count *C.unsigned) C.int {
	C.raft_set_snapshot_threshold(&current.server.raft, defaultSnapshotThreshold)
	*buffers, *count = newBuffer(Value(json.Marshal(current.store))), 1
	return 0
}

//export fsmRestore
func fsmRestore(_ *C.struct_raft_fsm, buffer *C.struct_raft_buffer) C.int {
	current.store = Store{}
	Must(json.Unmarshal(bytesOf(*buffer), &current.store))
	return 0
}

//export assertionFailed
func assertionFailed(function, condition *C.char) {
	panic(LibraryFailure(fmt.Sprintf("failed the assertion %s in %s", C.GoString(condition), C.GoString(function))))
}

func succeed(status C.int) {
	if status != 0 {
		panic(LibraryFailure(C.GoString(C.raft_strerror(status))))
	}
}

func main() {
	trailing := Field{Name: "snapshot_trailing", Kind: "integer", Default: 2048, Examples: []any{1, 4, 2048}}
	Serve(Protocol[*machine]{
		Description: Description{
			Library: "libraft", Durable: true, Folders: true, Connections: true, Checks: RaftCheck, Roles: RaftRoles,
			Service:        KeyValueStore("get", "put", "cas"),
			Settings:       []Field{InitialVoters, Switch("pre_vote"), trailing},
			Administration: []string{"add_voter", "remove_voter", "transfer_leadership", "compact"},
			Messages:       Types(messageTypes...),
			Fuzzing: &Fuzzing{Timescale: time.Second, Latency: 30 * time.Millisecond, RecoversWithin: 10 * time.Second,
				MaxNodes: 5},
		},
		New: func(node *Node) *machine {
			return &machine{RaftReporter: NewRaftReporter(node), node: node, server: C.new_server(), store: Store{},
				connected: map[NodeID]bool{}, requests: map[*C.struct_raft_apply]string{}}
		},
	})
}
