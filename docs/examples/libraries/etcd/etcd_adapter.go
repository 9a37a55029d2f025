// A key-value store on the RawNode of etcd's Raft library. Writes go through the log, and reads use ReadIndex.
package main

import (
	"encoding/json"
	"fmt"
	"io"
	"log"
	"math/rand"
	"strings"
	"sync"
	"time"
	_ "unsafe" // for go:linkname, which also needs -ldflags=-w

	"go.etcd.io/etcd/raft"
	pb "go.etcd.io/etcd/raft/raftpb"
	. "lockstep"
)

//go:linkname timeouts go.etcd.io/etcd/raft.globalRand
var timeouts *struct { // the library's private generator of election timeouts
	mutex  sync.Mutex
	random *rand.Rand
}

type record struct {
	State    pb.HardState
	Entries  []pb.Entry
	Snapshot pb.Snapshot
}

type command struct {
	Operation
	Token, request string // the token is unique across nodes and restarts
	index, ticks   uint64 // of a read: its read index once that is known, and its age
}

// A transfer is a snapshot whose arrival the follower has yet to confirm.
type transfer struct{ index, ticks uint64 }

type machine struct {
	*RaftReporter
	*raft.MemoryStorage
	node    *Node
	raw     *raft.RawNode
	config  map[string]any
	store   Store
	applied pb.SnapshotMetadata // the index, term and members of the store
	ready   *raft.Ready         // waits until the record `awaited` is durable
	status  raft.BasicStatus    // at the time when `ready` was taken
	awaited uint64
	open    []*command
	sending map[NodeID]*transfer
}

func (m *machine) Step(event Event) {
	timeouts.random = m.node.Random
	switch event.Kind {
	case Started:
		m.start(event.Records)
	case Received:
		m.receive(event)
	case TimerFired:
		m.raw.Tick()
		m.node.SetTimer("tick", 100*time.Millisecond)
		for peer := NodeID(1); peer <= m.node.Nodes; peer++ {
			if t := m.sending[peer]; t != nil {
				if t.ticks++; t.ticks == 5 {
					m.endTransfer(peer, raft.SnapshotFailure)
				}
			}
		}
		for _, c := range m.open { // etcd's server retries a read every 500 ms, under the same identifier
			if c.ticks++; m.config["retry_reads"] == true && c.Type == "get" && c.index == 0 && c.ticks%5 == 0 {
				m.raw.ReadIndex([]byte(c.Token))
			}
		}
	case Requested:
		m.request(event)
	case Persisted:
		if m.ready != nil && event.Upto >= m.awaited {
			m.finish(*m.ready)
		}
	}
	for m.ready == nil && m.raw.HasReady() {
		ready := m.raw.Ready()
		m.ready, m.status = &ready, m.raw.BasicStatus()
		mustWait := ready.MustSync || !raft.IsEmptySnap(ready.Snapshot)
		if mustWait || !raft.IsEmptyHardState(ready.HardState) {
			m.awaited = m.node.Persist("ready", record{m.status.HardState, ready.Entries, ready.Snapshot})
		}
		if !mustWait {
			m.finish(ready)
		}
	}
}

// receive confirms each snapshot with a receipt, as the HTTP response does in etcd's transport.
func (m *machine) receive(event Event) {
	var packet struct {
		Base64 []byte
		Index  uint64
	}
	if event.Decode(&packet); event.Type == "snapreceipt" {
		if t := m.sending[event.From]; t != nil && t.index == packet.Index {
			m.endTransfer(event.From, raft.SnapshotFinish)
		}
		return
	}
	var message pb.Message
	if Must(message.Unmarshal(packet.Base64)); message.Type == pb.MsgSnap {
		m.node.Send(event.From, "snapreceipt", map[string]any{"index": message.Snapshot.Metadata.Index})
	}
	if err := m.raw.Step(message); err != raft.ErrStepPeerNotFound {
		Must(err)
	}
}

func (m *machine) endTransfer(peer NodeID, status raft.SnapshotStatus) {
	delete(m.sending, peer)
	m.raw.ReportSnapshot(peer, status)
}

func (m *machine) start(records []Payload) {
	m.node.Config(&m.config)
	if voters := m.node.InitialVoters(); m.node.ID <= uint64(len(voters)) {
		first := pb.SnapshotMetadata{Index: 1, Term: 1, ConfState: pb.ConfState{Voters: voters}}
		m.save(record{pb.HardState{Term: 1, Commit: 1}, nil, pb.Snapshot{Metadata: first, Data: []byte("{}")}})
	}
	for _, payload := range records {
		var r record
		if payload.Decode(&r); payload.Type == "ready" {
			m.save(r)
		} else {
			m.compact(r.Snapshot)
		}
	}
	first, last := Value(m.FirstIndex()), Value(m.LastIndex())
	if m.install(Value(m.MemoryStorage.Snapshot()), nil); first <= last {
		m.install(pb.Snapshot{}, Value(m.Entries(first, last+1, 1<<62)))
	}
	m.raw = Value(raft.NewRawNode(&raft.Config{ID: m.node.ID, Storage: m, ElectionTick: 5, HeartbeatTick: 1,
		PreVote: m.config["pre_vote"] == true, CheckQuorum: m.config["check_quorum"] == true, MaxSizePerMsg: 512,
		MaxInflightMsgs: 16, DisableProposalForwarding: true, Logger: &raft.DefaultLogger{Logger: log.New(io.Discard, "", 0)}}))
	m.node.SetTimer("tick", 100*time.Millisecond)
}

func (m *machine) save(r record) {
	if !raft.IsEmptySnap(r.Snapshot) {
		Must(m.ApplySnapshot(r.Snapshot))
	}
	Must(m.Append(r.Entries))
	Must(m.SetHardState(r.State))
}

func (m *machine) compact(s pb.Snapshot) {
	if s.Metadata.Index >= Value(m.FirstIndex()) {
		Value(m.CreateSnapshot(s.Metadata.Index, &s.Metadata.ConfState, s.Data))
		Must(m.Compact(s.Metadata.Index))
	}
}

// Snapshot gives a follower the current state, because an older snapshot may not list the follower as a member.
func (m *machine) Snapshot() (pb.Snapshot, error) {
	return pb.Snapshot{Metadata: m.applied, Data: Value(json.Marshal(m.store))}, nil
}

// install loads a durable snapshot into the store, if there is one, and reports it and the entries that follow it.
func (m *machine) install(snapshot pb.Snapshot, entries []pb.Entry) {
	if at := snapshot.Metadata; at.Index > 0 {
		m.store, m.applied = Store{}, at
		Must(json.Unmarshal(snapshot.Data, &m.store))
		m.SnapshotInstalled(at.Index, at.Term)
		m.MembersChanged(at.Index, at.ConfState.Voters, at.ConfState.VotersOutgoing)
	}
	for _, entry := range entries {
		m.Appended(entry.Index, entry.Term, entry.Data)
	}
}

// finish does the work of a Ready that must wait for the disk.
func (m *machine) finish(ready raft.Ready) {
	m.save(record{m.status.HardState, ready.Entries, ready.Snapshot})
	m.install(ready.Snapshot, ready.Entries)
	for _, message := range ready.Messages {
		m.node.Send(message.To, strings.ToLower(message.Type.String()[3:]), map[string]any{"term": message.Term,
			"index": message.Index, "reject": message.Reject, "base64": Value(message.Marshal())})
		if message.Type == pb.MsgSnap {
			m.sending[message.To] = &transfer{index: message.Snapshot.Metadata.Index}
		}
	}
	for _, entry := range ready.CommittedEntries {
		m.apply(entry)
	}
	var waiting []*command
	for _, c := range m.open {
		for _, read := range ready.ReadStates {
			if string(read.RequestCtx) == c.Token {
				c.index = read.Index
			}
		}
		if c.index > 0 && c.index <= m.applied.Index {
			m.node.Execute(m.store, c.Operation, c.request)
		} else if c.ticks < 30 {
			waiting = append(waiting, c)
		}
	}
	role := strings.TrimPrefix(strings.ToLower(m.status.RaftState.String()[5:]), "pre")
	m.Report(RaftState{Role: role, Term: m.status.Term, Vote: m.status.Vote, Commit: m.status.Commit, Applied: m.applied.Index})
	m.open, m.ready = waiting, nil
	m.raw.Advance(ready)
}

func (m *machine) apply(entry pb.Entry) {
	m.applied.Index, m.applied.Term = entry.Index, entry.Term
	if entry.Type == pb.EntryConfChangeV2 {
		var change pb.ConfChangeV2
		Must(change.Unmarshal(entry.Data))
		m.applied.ConfState = *m.raw.ApplyConfChange(change)
		m.MembersChanged(entry.Index, m.applied.ConfState.Voters, m.applied.ConfState.VotersOutgoing)
	} else if len(entry.Data) > 0 {
		var write command
		Must(json.Unmarshal(entry.Data, &write))
		for _, c := range m.open {
			if c.Token == write.Token {
				write.request = c.request
			}
		}
		m.node.Execute(m.store, write.Operation, write.request)
	}
}

func (m *machine) request(event Event) {
	switch admin := AdminRequestOf(event.Payload); event.Type {
	case "add_voter", "remove_voter", "change_voters":
		var change pb.ConfChangeV2 // with several changes, the library enters a joint configuration and leaves it
		for _, id := range admin.Add {
			change.Changes = append(change.Changes, pb.ConfChangeSingle{Type: pb.ConfChangeAddNode, NodeID: id})
		}
		for _, id := range admin.Remove {
			change.Changes = append(change.Changes, pb.ConfChangeSingle{Type: pb.ConfChangeRemoveNode, NodeID: id})
		}
		if err := m.raw.ProposeConfChange(change); err != raft.ErrProposalDropped {
			Must(err)
		}
	case "transfer_leadership":
		m.raw.TransferLeader(admin.To)
	case "compact":
		m.node.Persist("compacted", record{Snapshot: Value(m.Snapshot())})
		m.compact(Value(m.Snapshot()))
	default:
		c := &command{Operation: OperationOf(event.Payload), Token: fmt.Sprint(m.node.Random.Int63()), request: event.ID}
		if leader := m.raw.BasicStatus().Lead; leader != 0 && c.Type == "get" {
			m.raw.ReadIndex([]byte(c.Token))
		} else if leader == 0 || m.raw.Propose(Value(json.Marshal(c))) != nil {
			m.node.Redirect(event.ID, leader)
			return
		}
		m.open = append(m.open, c)
	}
}

func main() {
	Serve(Protocol[*machine]{LibraryPackage: "go.etcd.io/etcd/raft", Description: Description{
		Library: "etcd raft", Durable: true, Checks: RaftCheck, Roles: RaftRoles, Service: KeyValueStore("get", "put", "cas"),
		Settings:       []Field{InitialVoters, Switch("pre_vote"), Switch("check_quorum"), Switch("retry_reads")},
		Administration: []string{"add_voter", "remove_voter", "change_voters", "transfer_leadership", "compact"},
		Messages: Types("app", "appresp", "vote", "voteresp", "prevote", "prevoteresp", "snap", "heartbeat",
			"heartbeatresp", "transferleader", "timeoutnow", "readindex", "readindexresp", "snapreceipt"),
		// etcd's transport uses several connections to each peer, so it can reorder messages, but not duplicate them.
		Fuzzing: &Fuzzing{Timescale: time.Second, Latency: 30 * time.Millisecond, RecoversWithin: 10 * time.Second,
			MaxNodes: 5, Faults: FaultsExcept("duplicate")},
	}, New: func(node *Node) *machine {
		return &machine{RaftReporter: NewRaftReporter(node), MemoryStorage: raft.NewMemoryStorage(), node: node,
			sending: map[NodeID]*transfer{}}
	}})
}
