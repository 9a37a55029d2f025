#include "sim/protocols/raft/fields.hpp"

#include "sim/check/state_check.hpp"

namespace lockstep::sim {
namespace {

std::string members_field(const std::vector<raft::Member>& members) {
  std::vector<NodeId> nodes;
  for (const raft::Member& member : members) nodes.push_back(member.node);
  return nodes_field(std::move(nodes));
}

std::string terms_field(const raft::Log& log) {
  std::string terms;
  for (raft::LogIndex index = log.base().next(); log.holds(index); ++index)
    terms += (terms.empty() ? "" : " ") + std::to_string(log.term_at(index).value());
  return terms.empty() ? "none" : terms;
}

}  // namespace

std::string raft_field(const kv::Replica& server, const std::string& name) {
  const raft::Raft& raft = server.raft();
  if (name == "applied") return std::to_string(server.applied().value());
  if (name == "last_index") return std::to_string(raft.log().last_index().value());
  if (name == "last_term") return std::to_string(raft.log().last_term().value());
  if (name == "snapshot_index") return std::to_string(raft.snapshot_index().value());
  if (name == "vote") return nodes_field({raft.vote()});
  if (name == "leader") return nodes_field({raft.leader()});
  if (name == "voters") return members_field(raft.configuration().voters);
  if (name == "outgoing") return members_field(raft.configuration().outgoing);
  if (name == "learners") return members_field(raft.configuration().learners);
  if (name == "log") return terms_field(raft.log());
  check(name.starts_with("store."), "the scenario reader lets known fields through only");
  const auto found = server.store().data().find(name.substr(name.find('.') + 1));
  return found == server.store().data().end() ? "none" : std::string(found->second);
}

}  // namespace lockstep::sim
