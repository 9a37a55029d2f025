// Stores, sends and prints data of any size, for serve_test.py. blobs.cpp and blobs.py do the same.
package main

import (
	"fmt"
	"lockstep"
	"strings"
)

type blob struct {
	Data string `json:"data"`
}

// The items since the latest blob, and that blob's size.
type holds struct {
	Records int `json:"records"`
	Size    int `json:"size"`
}

type echo struct {
	Text    string   `json:"text"`
	Numbers []uint64 `json:"numbers"`
}

type machine struct {
	node              *lockstep.Node
	holds             holds
	request           string
	written, snapshot uint64
}

func sizeOf(payload lockstep.Payload) int {
	var value blob
	payload.Decode(&value)
	return len(value.Data)
}

func (m *machine) Step(event lockstep.Event) {
	switch event.Kind {
	case lockstep.Started:
		for _, record := range event.Records {
			if m.holds.Records++; record.Type == "blob" {
				m.holds = holds{0, sizeOf(record)}
			}
		}
	case lockstep.Requested:
		m.request = event.ID
		m.serve(event.Payload)
	case lockstep.Received:
		if event.Type == "blob" {
			m.node.Send(event.From, "holds", holds{0, sizeOf(event.Payload)})
		} else {
			m.node.Reply(m.request, "holds", event.Body)
		}
	case lockstep.Persisted:
		if 0 < m.snapshot && m.snapshot <= event.Upto {
			m.node.DiscardRecords(m.snapshot)
		}
		if event.Upto == m.written {
			m.node.Reply(m.request, "holds", m.holds)
		}
	}
}

func (m *machine) serve(request lockstep.Payload) {
	var arguments struct {
		holds
		echo
	}
	request.Decode(&arguments)
	data := blob{strings.Repeat("x", arguments.Size)}
	switch request.Type {
	case "write":
		for i := 0; i < arguments.Records; i++ {
			m.written = m.node.Persist("item", nil)
		}
		if m.holds.Records += arguments.Records; arguments.Records == 0 {
			m.node.Reply(m.request, "holds", m.holds)
		}
	case "shrink":
		m.written = m.node.Persist("blob", data)
		m.holds, m.snapshot = holds{0, arguments.Size}, m.written
	case "transfer":
		m.node.Send(2, "blob", data)
	case "shout":
		fmt.Println(data.Data)
		m.node.Notify("blob", data)
		m.node.Reply(m.request, "holds", m.holds)
	case "echo":
		m.node.Reply(m.request, "echo", arguments.echo)
	}
}

func main() {
	size := []lockstep.Field{{Name: "size", Kind: "integer"}}
	lockstep.Serve(lockstep.Protocol[*machine]{
		Description: lockstep.Description{Durable: true, Requests: []lockstep.Type{
			{Name: "write", Fields: []lockstep.Field{{Name: "records", Kind: "integer"}}},
			{Name: "shrink", Fields: size}, {Name: "transfer", Fields: size}, {Name: "shout", Fields: size},
			{Name: "echo", Fields: []lockstep.Field{{Name: "text", Kind: "text"}, {Name: "numbers", Kind: "any"}}}}},
		New: func(node *lockstep.Node) *machine { return &machine{node: node} },
	})
}
