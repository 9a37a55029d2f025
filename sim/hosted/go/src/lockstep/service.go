package lockstep

import "fmt"

// Service declares what the protocol offers to Lockstep's clients.
type Service struct {
	Kind         string `json:"kind"` // register or key_value
	Operations   []Type `json:"operations"`
	Deduplicates bool   `json:"deduplicates,omitempty"`
}

// KeyValueStore declares a store with some of the operations get, put, cas, append and delete.
func KeyValueStore(operations ...string) *Service {
	return &Service{Kind: "key_value", Operations: Types(operations...)}
}

// Operation is a client's request, in a form that can be stored in a log as JSON.
type Operation struct {
	Type     string  `json:"type"`
	Key      string  `json:"key"`
	Value    string  `json:"value,omitempty"`
	Expected *string `json:"expected,omitempty"` // nil: the key must be absent
	Client   uint64  `json:"client"`
	Serial   uint64  `json:"serial"`
}

// OperationOf decodes a client's request.
func OperationOf(request Payload) Operation {
	operation := Operation{Type: request.Type}
	request.Decode(&operation)
	return operation
}

// Store is the state of a key-value store.
type Store map[string]string

// Apply executes an operation, and returns the type and the body of its reply.
func (s Store) Apply(operation Operation) (string, any) {
	current, exists := s[operation.Key]
	switch operation.Type {
	case "get":
		if !exists {
			return "found", map[string]any{"value": nil}
		}
		return "found", map[string]any{"value": current}
	case "cas":
		swapped := exists == (operation.Expected != nil) && (!exists || current == *operation.Expected)
		if swapped {
			s[operation.Key] = operation.Value
		}
		return "swapped", map[string]any{"swapped": swapped}
	case "put":
		s[operation.Key] = operation.Value
	case "append":
		s[operation.Key] = current + operation.Value
	case "delete":
		delete(s, operation.Key)
	default:
		panic(fmt.Sprintf("a store has no operation %q; use get, put, cas, append or delete", operation.Type))
	}
	return "done", struct{}{}
}

// Execute applies an operation to the store, and replies to the request with this ID unless the ID is empty.
func (n *Node) Execute(store Store, operation Operation, id string) {
	if kind, body := store.Apply(operation); id != "" {
		n.Reply(id, kind, body)
	}
}

// Redirect makes the client try another node, or the next one if `to` is 0. The operation must never take effect.
func (n *Node) Redirect(id string, to NodeID) {
	if to == 0 {
		n.Reply(id, "redirect", nil)
		return
	}
	n.Reply(id, "redirect", map[string]any{"to": to})
}
