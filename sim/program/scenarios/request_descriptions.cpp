#include "sim/program/scenarios/request_descriptions.hpp"

namespace lockstep::sim {
namespace {

constexpr RequestDescription described_requests[] = {
    {"fire", "Fires a pending timer now.", R"(`{ "who": "n2", "timer": "election" }`)"},
    {"submit", "Gives a replica a command to replicate."},
    {"broadcast", "Starts one of Bracha's broadcasts."},
    {"campaign", "Raft: the node starts an election immediately, even if it hears from a leader."},
    {"transfer_leadership",
     "Raft: the leader transfers leadership to the best-suited other server, or to the server in "
     "'to'."},
    {"name_members", "From this point on, members are also identified by their disks."},
    {"snapshot", "Raft: the targets write a snapshot even if none is due."},
    {"backup", "Raft: takes a backup from the node."},
    {"restore",
     "Raft: the node becomes a single-node cluster restored from the latest backup. All other "
     "nodes are wiped."},
    {"recover",
     "Raft: the node becomes a single-node cluster with the data on its own disk. All other nodes "
     "are wiped."},
    {"checkpoint",
     "Advanced Bully and flooding: the targets rewrite the records that are still needed and "
     "release the rest."},
    {"start_election", "Bully and Advanced Bully: the node starts an election."},
    {"vote_twice", "Advanced Bully: the node signs votes for two candidates in one epoch."},
    {"hand_over", "Advanced Bully: the leader resigns in favour of the best-suited other node."},
    {"act", "Advanced Bully: a leader writes to the guarded resource."},
    {"act_large", "Advanced Bully: a leader writes a value of 12 KiB to the guarded resource."},
    {"act_audited",
     "one_leader: like act, but the write waits until its beginning is in the audit trail."},
    {"post_large", "one_leader: a message of 8 KiB is posted at the node."},
    {"act_late", "one_leader: the node writes with the last fencing token that it held."},
    {"post", "one_leader: a message is posted at the node."},
    {"add_replica", "groups: a random group gets a replica on a random node."},
    {"remove_replica", "groups: a random group loses a replica."},
    {"vacate", "groups: all replicas on a random node move to other nodes."},
    {"cancel_move", "groups: cancels the latest shard move."},
    {"create_group", "groups: creates a spare group."},
    {"delete_group", "groups: deletes a random group if it owns no shard."},
    {"abort", "groups: the coordinating group of every open transaction is asked to abort it."},
    {"move_shard", "groups: a random shard moves to another group."},
    {"split_shard", "groups: a shard is split at a random key."},
    {"merge_shards",
     "groups: a random shard is merged into the previous shard, if both are in the same group."},
    {"join_group", "groups: a random group joins and receives a share of the shards."},
    {"leave_group", "groups: a random group leaves and gives its shards away."},
    {"balance", "groups: balances the shards across the groups with as few moves as possible."},
    {"log_out",
     "Flooding: a peer tells its neighbours that it is leaving, and then ignores other peers."},
    {"log_in", "Flooding: a peer asks every peer that it knows to become its neighbour."},
    {"upgrade",
     "one_leader: the store's leader raises the cluster feature level to the newest one."}};

}  // namespace

std::span<const RequestDescription> request_descriptions() { return described_requests; }

}  // namespace lockstep::sim
