package main

// #include "callbacks.h"
import "C"

import (
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"time"

	. "lockstep"
)

// The callbacks of raft_io follow the library's own implementation for libuv. The term and the vote are written
// synchronously, to a file in the node's folder. Entries and snapshots are written asynchronously and in order.

type metadata struct{ Term, Vote uint64 }

// A record is a change of the stored log: entries from Index on, which replace any others there, or a snapshot.
type record struct {
	Index    uint64    `json:"index,omitempty"`
	Entries  []entry   `json:"entries,omitempty"`
	Snapshot *snapshot `json:"snapshot,omitempty"`
	Trailing uint64    `json:"trailing,omitempty"` // entries to keep up to the snapshot; 0 drops the whole log
}

// A write is a record that is not durable yet.
type write struct {
	number uint64
	finish func()
}

func (m *machine) write(kind string, r record, finish func()) {
	m.writes = append(m.writes, write{m.node.Persist(kind, r), finish})
}

func (m *machine) storeMetadata(stored metadata) C.int {
	Must(os.WriteFile(filepath.Join(m.node.Folder, "metadata"), Value(json.Marshal(stored)), 0o600))
	m.metadata = stored
	return 0
}

// bootstrapLog returns the log with which raft_bootstrap would leave this node. A spare has none.
func (m *machine) bootstrapLog() []entry {
	var members []member
	for _, id := range m.node.InitialVoters() {
		members = append(members, member{id, C.RAFT_VOTER})
	}
	if m.node.ID > uint64(len(members)) {
		return nil
	}
	encoded := allocate[C.struct_raft_buffer](1)
	succeed(C.raft_configuration_encode(newConfiguration(members), encoded))
	return []entry{{1, C.RAFT_CHANGE, bytesOf(*encoded)}}
}

//export ioLoad
func ioLoad(_ *C.struct_raft_io, term *C.raft_term, vote *C.raft_id, stored **C.struct_raft_snapshot,
	start *C.raft_index, entries **C.struct_raft_entry, count *C.size_t) C.int {
	m := current
	first, log := uint64(1), m.bootstrapLog()
	m.metadata.Term = uint64(len(log))
	if text, err := os.ReadFile(filepath.Join(m.node.Folder, "metadata")); !errors.Is(err, os.ErrNotExist) {
		Must(json.Unmarshal(Value(text, err), &m.metadata))
	}
	for _, payload := range m.records {
		var r record
		if payload.Decode(&r); r.Snapshot == nil {
			log = append(log[:r.Index-first], r.Entries...)
		} else if m.snapshot = r.Snapshot; r.Trailing == 0 {
			first, log = r.Snapshot.Index+1, nil
		} else if r.Snapshot.Index >= first+r.Trailing {
			keep := r.Snapshot.Index - r.Trailing + 1
			first, log = keep, log[keep-first:]
		}
	}
	if m.snapshot != nil {
		m.SnapshotInstalled(m.snapshot.Index, m.snapshot.Term)
		m.lastIndex = m.snapshot.Index
	}
	m.reportAppended(log[m.lastIndex+1-first:])
	*term, *vote, *stored = C.raft_term(m.metadata.Term), C.raft_id(m.metadata.Vote), newSnapshot(m.snapshot)
	*start, *entries, *count = C.raft_index(first), newEntries(log), C.size_t(len(log))
	return 0
}

func (m *machine) reportAppended(entries []entry) {
	for _, e := range entries {
		m.lastIndex++
		m.Appended(m.lastIndex, e.Term, e.Data)
	}
}

//export ioStart
func ioStart(_ *C.struct_raft_io, period C.unsigned, tick C.raft_io_tick_cb, receive C.raft_io_recv_cb) C.int {
	m := current
	m.period, m.server.tick, m.server.receive = time.Duration(period)*time.Millisecond, tick, receive
	m.node.SetTimer("tick", m.period)
	return 0
}

//export ioSetTerm
func ioSetTerm(_ *C.struct_raft_io, term C.raft_term) C.int {
	return current.storeMetadata(metadata{Term: uint64(term)})
}

//export ioSetVote
func ioSetVote(_ *C.struct_raft_io, vote C.raft_id) C.int {
	return current.storeMetadata(metadata{current.metadata.Term, uint64(vote)})
}

//export ioSend
func ioSend(_ *C.struct_raft_io, request *C.struct_raft_io_send, message *C.struct_raft_message,
	done C.raft_io_send_cb) C.int {
	m, status := current, C.int(C.RAFT_NOCONNECTION)
	if message.server_address == nil { // the library's own transport would read it
		panic(LibraryFailure("sends " + messageTypes[message._type-1] + " to a null address"))
	}
	if to := NodeID(message.server_id); m.connected[to] {
		kind, body := encodeMessage(message)
		m.node.Send(to, kind, body)
		status = 0
	}
	m.finished = append(m.finished, func() { C.finish_send(done, request, status) })
	return 0
}

//export ioAppend
func ioAppend(_ *C.struct_raft_io, request *C.struct_raft_io_append, first *C.struct_raft_entry, count C.unsigned,
	done C.raft_io_append_cb) C.int {
	r := record{Index: current.lastIndex + 1, Entries: entriesOf(first, count)}
	current.write("append", r, func() { C.finish_append(done, request) })
	current.reportAppended(r.Entries)
	return 0
}

//export ioTruncate
func ioTruncate(_ *C.struct_raft_io, index C.raft_index) C.int {
	current.node.Persist("truncate", record{Index: uint64(index)})
	current.Truncated(uint64(index))
	current.lastIndex = uint64(index) - 1
	return 0
}

//export ioSnapshotPut
func ioSnapshotPut(_ *C.struct_raft_io, trailing C.unsigned, request *C.struct_raft_io_snapshot_put,
	taken *C.struct_raft_snapshot, done C.raft_io_snapshot_put_cb) C.int {
	m, s := current, snapshotOf(taken)
	m.write("snapshot", record{Snapshot: s, Trailing: uint64(trailing)}, func() {
		m.snapshot = s
		C.finish_put(done, request)
	})
	if trailing == 0 {
		m.SnapshotInstalled(s.Index, s.Term)
		m.lastIndex = s.Index
	}
	return 0
}

//export ioSnapshotGet
func ioSnapshotGet(_ *C.struct_raft_io, request *C.struct_raft_io_snapshot_get, done C.raft_io_snapshot_get_cb) C.int {
	m := current
	m.finished = append(m.finished, func() { C.finish_get(done, request, newSnapshot(m.snapshot)) })
	return 0
}

//export ioTime
func ioTime(_ *C.struct_raft_io) C.raft_time {
	return C.raft_time(current.clock.Milliseconds())
}

//export ioRandom
func ioRandom(_ *C.struct_raft_io, low, high C.int) C.int {
	return low + C.int(current.node.Random.Intn(int(high-low)))
}
