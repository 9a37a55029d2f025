// Leader election on a ring, after Chang and Roberts (Communications of the ACM, May 1979).
//
// A node that stops hearing from its leader sends its own ID around the ring. Nodes forward only IDs that are higher
// than their own, and a node whose ID comes back becomes the leader. A node that does not respond is skipped.
// During a network partition, each side elects its own leader.
package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"lockstep"
)

// config has the keys of `config` in a scenario.
type config struct {
	Heartbeat     time.Duration `json:"heartbeat"`      // interval of the leader's announcements
	AnswerTimeout time.Duration `json:"answer_timeout"` // wait before a silent node is skipped
	LeaderTimeout time.Duration `json:"leader_timeout"` // wait before an election starts
}

// A token travels around the ring, to propose a "candidate" or to announce the "leader".
type token struct {
	kind string
	ID   lockstep.NodeID `json:"id"`
}

type machine struct {
	node    *lockstep.Node
	config  config
	leader  lockstep.NodeID // 0 during an election
	pending *token          // forwarded, but not acknowledged yet
	target  lockstep.NodeID // the node to which the pending token was sent
}

func newMachine(node *lockstep.Node) *machine {
	m := &machine{node: node}
	node.Config(&m.config)
	return m
}

func (m *machine) Step(event lockstep.Event) {
	switch event.Kind {
	case lockstep.Started:
		m.startElection()
	case lockstep.Received:
		m.receive(event.From, event.Payload)
	case lockstep.TimerFired:
		m.expire(event.Timer)
	}
}

func (m *machine) Status() lockstep.Status {
	switch m.leader {
	case m.node.ID:
		return lockstep.Status{Role: "leader"}
	case 0:
		return lockstep.Status{Role: "candidate"}
	}
	return lockstep.Status{Role: "follower"}
}

func (m *machine) String() string {
	return fmt.Sprintf("leader %d", m.leader)
}

func (m *machine) receive(from lockstep.NodeID, message lockstep.Payload) {
	if message.Type == "arrived" {
		if m.pending != nil && from == m.target {
			m.pending = nil
			m.node.CancelTimer("answer_due")
		}
		return
	}
	m.node.Send(from, "arrived", nil)
	t := token{kind: message.Type}
	message.Decode(&t)
	if t.ID > m.node.ID {
		if t.kind == "leader" {
			m.leader = t.ID
			m.node.SetTimer("leader_due", m.config.LeaderTimeout)
		}
		m.forward(t)
	} else if t.kind == "candidate" && t.ID == m.node.ID && m.leader == 0 {
		m.announce()
	}
}

func (m *machine) expire(timer string) {
	switch {
	case timer == "leader_due" && m.leader == m.node.ID:
		m.announce()
	case timer == "leader_due":
		m.startElection()
	case m.pending != nil && m.pending.ID != m.target:
		m.tryNext()
	default:
		m.pending = nil // a token that skipped its originator would circulate forever
	}
}

func (m *machine) startElection() {
	m.leader = 0
	m.node.Notify("election_started", nil)
	m.node.SetTimer("leader_due", m.config.LeaderTimeout)
	m.forward(token{"candidate", m.node.ID})
}

func (m *machine) announce() {
	m.leader = m.node.ID
	m.node.SetTimer("leader_due", m.config.Heartbeat)
	m.forward(token{"leader", m.node.ID})
}

func (m *machine) forward(t token) {
	if m.pending != nil && m.pending.ID > t.ID {
		return // the higher ID takes priority, and the originator of this token will retry
	}
	if m.pending != nil && *m.pending == t {
		return // starting again at every heartbeat could keep it from getting past the silent nodes
	}
	m.pending, m.target = &t, m.node.ID
	m.tryNext()
}

func (m *machine) tryNext() {
	m.target = m.target%m.node.Nodes + 1
	if m.target != m.node.ID {
		m.node.Send(m.target, m.pending.kind, m.pending)
		m.node.SetTimer("answer_due", m.config.AnswerTimeout)
		return
	}
	m.pending = nil // no other node responds
	if m.leader == 0 {
		m.announce()
	}
}

func validate(settings json.RawMessage) error {
	var c config
	lockstep.Must(json.Unmarshal(settings, &c))
	if c.Heartbeat <= 0 || c.Heartbeat >= c.LeaderTimeout {
		return errors.New("heartbeat must be above 0 and below leader_timeout")
	}
	return nil
}

func noLowerLeader(cluster []*machine) error {
	for _, m := range cluster {
		if m.leader != 0 && m.leader < m.node.ID {
			return fmt.Errorf("n%d follows n%d", m.node.ID, m.leader)
		}
	}
	return nil
}

func greatestLeads(group []*machine) error {
	for _, m := range group {
		if greatest := group[len(group)-1].node.ID; m.leader != greatest {
			return fmt.Errorf("n%d does not follow n%d", m.node.ID, greatest)
		}
	}
	return nil
}

func main() {
	id := []lockstep.Field{{Name: "id", Kind: "node"}}
	needsMajority := false
	lockstep.Serve(lockstep.Protocol[*machine]{
		Description: lockstep.Description{
			Settings: []lockstep.Field{
				{Name: "heartbeat", Kind: "duration", Default: 100 * time.Millisecond},
				{Name: "answer_timeout", Kind: "duration", Default: 20 * time.Millisecond},
				{Name: "leader_timeout", Kind: "duration", Default: 500 * time.Millisecond},
			},
			Messages: []lockstep.Type{{Name: "candidate", Fields: id}, {Name: "leader", Fields: id}, {Name: "arrived"}},
			Timers:   []string{"leader_due", "answer_due"},
			Roles:    []string{"leader", "follower", "candidate"},
			Fuzzing: &lockstep.Fuzzing{
				Latency: 9 * time.Millisecond, RecoversWithin: 3 * time.Second, NeedsMajority: &needsMajority,
			},
		},
		New:        newMachine,
		Validate:   validate,
		Invariants: map[string]lockstep.Check[*machine]{"no lower leader": noLowerLeader},
		Liveness:   map[string]lockstep.Check[*machine]{"greatest leads": greatestLeads},
	})
}
