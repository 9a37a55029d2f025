#include "sim/protocols/store/lease_time.hpp"

#include <algorithm>

#include "core/text/to_text.hpp"
#include "core/wire/codec.hpp"

namespace lockstep::sim::store {
namespace {

std::optional<kv::Tick> first_tick(const raft::Log& log, raft::LogIndex after,
                                   raft::LogIndex upto) {
  for (auto index = std::max(after, log.base()); index < std::min(upto, log.last_index());) {
    const raft::Entry& entry = log.entry(++index);
    if (entry.kind != raft::EntryKind::command) continue;
    const auto command = wire::decode<kv::Command>(entry.command.view());
    if (command && std::holds_alternative<kv::Tick>(*command)) return std::get<kv::Tick>(*command);
  }
  return std::nullopt;
}

}  // namespace

std::string LeaseTime::stepped(Instant now, const kv::Replica& server,
                               const Event<kv::Replica::Alphabet>& event) {
  const raft::Raft& raft = server.raft();
  const raft::Log& log = raft.log();
  Node& node = nodes_[raft.self()];
  const auto* const received = std::get_if<Received<raft::Message>>(&event);
  if (received != nullptr && received->from == raft.leader()) {
    if (node.heard)
      node.followed = node.followed + std::min(now - *node.heard, raft.config().heartbeat);
    node.heard = now;
  }
  std::string flaw;
  if (node.applied < raft.snapshot_index() || first_tick(log, node.applied, server.applied())) {
    node = {};
  } else if (const auto tick =
                 server.leads() ? first_tick(log, node.last, log.last_index()) : std::nullopt) {
    if (tick->elapsed < node.followed)
      flaw = "advances the clock of the leases by " + to_text(tick->elapsed) +
             ", although it has followed leaders for " + to_text(node.followed) +
             " since the previous tick";
    node = {};
  }
  node.applied = server.applied();
  node.last = log.last_index();
  return flaw;
}

}  // namespace lockstep::sim::store
