package main

// #include "callbacks.h"
import "C"

import (
	"encoding/json"
	"reflect"
	"strconv"
	"unsafe"

	. "lockstep"
)

// Entries, snapshots and messages exist twice: as the library's structs, and as Go values that have a JSON form.

type entry struct {
	Term uint64 `json:"term"`
	Kind uint16 `json:"kind"`
	Data []byte `json:"base64"`
}

type member struct {
	ID   NodeID `json:"id"`
	Role int    `json:"role"`
}

type snapshot struct {
	Index        uint64   `json:"index"`
	Term         uint64   `json:"term"`
	Members      []member `json:"members"`
	MembersIndex uint64   `json:"members_index"`
	Data         []byte   `json:"base64"`
}

// The library's numbers for the types of messages begin at 1.
var messageTypes = []string{"append_entries", "append_entries_result", "request_vote", "request_vote_result",
	"install_snapshot", "timeout_now"}

// allocate returns zeroed memory that the library may keep or free.
func allocate[T any](count int) *T {
	var value T
	return (*T)(C.raft_calloc(C.size_t(count), C.size_t(unsafe.Sizeof(value))))
}

func bytesOf(buffer C.struct_raft_buffer) []byte {
	return C.GoBytes(buffer.base, C.int(buffer.len))
}

func newBuffer(data []byte) *C.struct_raft_buffer {
	buffer, base := allocate[C.struct_raft_buffer](1), allocate[byte](len(data)+1)
	copy(unsafe.Slice(base, len(data)), data)
	buffer.base, buffer.len = unsafe.Pointer(base), C.size_t(len(data))
	return buffer
}

func newAddress(id NodeID) *C.char {
	return (*C.char)(newBuffer([]byte(strconv.FormatUint(id, 10))).base)
}

func entriesOf(first *C.struct_raft_entry, count C.unsigned) []entry {
	entries := []entry{}
	for _, e := range unsafe.Slice(first, count) {
		entries = append(entries, entry{uint64(e.term), uint16(e._type), bytesOf(e.buf)})
	}
	return entries
}

func newEntries(entries []entry) *C.struct_raft_entry {
	if len(entries) == 0 {
		return nil
	}
	result := unsafe.Slice(allocate[C.struct_raft_entry](len(entries)), len(entries))
	batch := C.raft_malloc(1) // the library only frees a batch, and free_server frees the data
	for i, e := range entries {
		result[i].term, result[i].buf, result[i].batch = C.raft_term(e.Term), *newBuffer(e.Data), batch
		setNumber(&result[i]._type, e.Kind)
	}
	return &result[0]
}

// The types of some members differ between versions of the library.
func setNumber[T ~uint16 | ~uint32](target *T, value uint16) {
	*target = T(value)
}

func membersOf(configuration C.struct_raft_configuration) (members []member) {
	for _, server := range unsafe.Slice(configuration.servers, configuration.n) {
		members = append(members, member{NodeID(server.id), int(server.role)})
	}
	return members
}

func newConfiguration(members []member) *C.struct_raft_configuration {
	configuration := allocate[C.struct_raft_configuration](1)
	for _, m := range members {
		succeed(C.raft_configuration_add(configuration, C.raft_id(m.ID), newAddress(m.ID), C.int(m.Role)))
	}
	return configuration
}

func snapshotOf(s *C.struct_raft_snapshot) *snapshot {
	return &snapshot{uint64(s.index), uint64(s.term), membersOf(s.configuration), uint64(s.configuration_index),
		bytesOf(*s.bufs)}
}

func newSnapshot(s *snapshot) *C.struct_raft_snapshot {
	if s == nil {
		return nil
	}
	result := allocate[C.struct_raft_snapshot](1)
	result.index, result.term = C.raft_index(s.Index), C.raft_term(s.Term)
	result.configuration, result.configuration_index = *newConfiguration(s.Members), C.raft_index(s.MembersIndex)
	result.bufs, result.n_bufs = newBuffer(s.Data), 1
	return result
}

// argumentsOf returns a pointer to the member of the message's union that its type selects.
func argumentsOf(message *C.struct_raft_message) any {
	union := unsafe.Pointer(&message.anon0)
	return []any{(*C.struct_raft_append_entries)(union), (*C.struct_raft_append_entries_result)(union),
		(*C.struct_raft_request_vote)(union), (*C.struct_raft_request_vote_result)(union),
		(*C.struct_raft_install_snapshot)(union), (*C.struct_raft_timeout_now)(union)}[message._type-1]
}

// numbersOf returns pointers to the integers and booleans in a struct of the library, by their names.
func numbersOf(arguments any) map[string]any {
	numbers, value := map[string]any{}, reflect.ValueOf(arguments).Elem()
	for i := 0; i < value.NumField(); i++ {
		if field := value.Field(i); field.CanUint() || field.Kind() == reflect.Bool {
			numbers[value.Type().Field(i).Name] = reflect.NewAt(field.Type(), field.Addr().UnsafePointer()).Interface()
		}
	}
	return numbers
}

func encodeMessage(message *C.struct_raft_message) (string, any) {
	body := numbersOf(argumentsOf(message))
	switch arguments := argumentsOf(message).(type) {
	case *C.struct_raft_append_entries:
		body["entries"] = entriesOf(arguments.entries, arguments.n_entries)
	case *C.struct_raft_install_snapshot:
		body["members"], body["base64"] = membersOf(arguments.conf), bytesOf(arguments.data)
	}
	return messageTypes[message._type-1], body
}

func newMessage(from NodeID, payload Payload) *C.struct_raft_message {
	message := allocate[C.struct_raft_message](1)
	message.server_id, message.server_address = C.raft_id(from), newAddress(from)
	for i, name := range messageTypes {
		if name == payload.Type {
			setNumber(&message._type, uint16(i+1))
		}
	}
	var numbers map[string]json.RawMessage
	var rest struct {
		Entries []entry
		Members []member
		Base64  []byte
	}
	payload.Decode(&numbers)
	for name, target := range numbersOf(argumentsOf(message)) {
		Must(json.Unmarshal(numbers[name], target))
	}
	switch arguments := argumentsOf(message).(type) {
	case *C.struct_raft_append_entries:
		payload.Decode(&rest)
		arguments.entries = newEntries(rest.Entries)
	case *C.struct_raft_install_snapshot:
		payload.Decode(&rest)
		arguments.conf, arguments.data = *newConfiguration(rest.Members), *newBuffer(rest.Base64)
	}
	return message
}
