package lockstep

import (
	"hash/crc32"
	"sort"
)

// RaftCheck is the value of Description.Checks that switches on Raft's invariants.
var RaftCheck = []map[string]any{{"check": "raft"}}

// RaftRoles is the value of Description.Roles that fits RaftState.Role.
var RaftRoles = []string{"follower", "candidate", "leader"}

// AdminRequest has the arguments of any request in Description.Administration.
type AdminRequest struct {
	Add, Remove []NodeID // add_voter, remove_voter, change_voters
	To          NodeID   // transfer_leadership
}

// AdminRequestOf decodes a request. The node of add_voter or remove_voter becomes a list of one.
func AdminRequestOf(request Payload) AdminRequest {
	var body struct {
		AdminRequest
		Node NodeID
	}
	request.Decode(&body)
	if request.Type == "add_voter" {
		body.Add = []NodeID{body.Node}
	} else if request.Type == "remove_voter" {
		body.Remove = []NodeID{body.Node}
	}
	return body.AdminRequest
}

// InitialVoters is the setting with which the fuzzer starts some nodes as spares. 0 means that all nodes vote.
var InitialVoters = Field{Name: "initial_voters", Kind: "integer", Default: 0}

// InitialVoters returns the nodes that the setting of this name selects.
func (n *Node) InitialVoters() (voters []NodeID) {
	var config struct {
		Count uint64 `json:"initial_voters"`
	}
	n.Config(&config)
	for id := NodeID(1); id <= n.Nodes && (config.Count == 0 || id <= config.Count); id++ {
		voters = append(voters, id)
	}
	return voters
}

// RaftState is what a Raft node knows apart from its log and its members.
type RaftState struct {
	Role            string // one of RaftRoles
	Term            uint64
	Vote            NodeID // 0 if the node has not voted in this term
	Commit, Applied uint64
}

// RaftReporter emits the notices of the Raft check. In each step, report changes of the log before the state.
// A machine that embeds a RaftReporter is a StatusReporter.
type RaftReporter struct {
	node *Node
	last RaftState
}

// NewRaftReporter returns a reporter that has reported nothing yet.
func NewRaftReporter(node *Node) *RaftReporter {
	return &RaftReporter{node: node, last: RaftState{Role: "follower"}}
}

// SnapshotInstalled reports a snapshot that the node received, or loaded at its start.
func (r *RaftReporter) SnapshotInstalled(index, term uint64) {
	r.node.Notify("snapshot_installed", map[string]any{"index": index, "term": term})
}

// Truncated reports that the entries from this index on are gone.
func (r *RaftReporter) Truncated(index uint64) {
	r.node.Notify("truncated", map[string]any{"index": index})
}

// Appended reports an entry of the log. It replaces a different entry at that index, and all later ones.
func (r *RaftReporter) Appended(index, term uint64, data []byte) {
	r.node.Notify("appended", map[string]any{"index": index, "term": term, "value": crc32.ChecksumIEEE(data)})
}

// MembersChanged reports the configuration in use. Only a joint configuration has outgoing voters.
func (r *RaftReporter) MembersChanged(index uint64, voters, outgoing []NodeID) {
	r.node.Notify("members_changed", map[string]any{"index": index, "voters": sorted(voters), "outgoing": sorted(outgoing)})
}

// Report emits a notice for each difference from the state that was reported before.
func (r *RaftReporter) Report(state RaftState) {
	last, isNewTerm := r.last, state.Term != r.last.Term
	if state.Commit != last.Commit {
		r.node.Notify("committed", map[string]any{"index": state.Commit, "term": state.Term})
	}
	if state.Applied != last.Applied {
		r.node.Notify("applied", map[string]any{"index": state.Applied})
	}
	if state.Vote != 0 && (isNewTerm || state.Vote != last.Vote) {
		r.node.Notify("voted", map[string]any{"term": state.Term, "candidate": state.Vote})
	}
	if state.Role == "leader" && (isNewTerm || last.Role != "leader") {
		r.node.Notify("elected", map[string]any{"term": state.Term})
	}
	r.last = state
}

// Status returns the role, the term and the commit index that were reported last.
func (r *RaftReporter) Status() Status {
	return Status{Role: r.last.Role, Term: r.last.Term, Commit: r.last.Commit}
}

func sorted(nodes []NodeID) []NodeID {
	result := append([]NodeID{}, nodes...)
	sort.Slice(result, func(i, j int) bool { return result[i] < result[j] })
	return result
}
