#include "sim/protocols/raft/operator.hpp"

#include <algorithm>
#include <utility>

#include "core/kv/refounding.hpp"
#include "core/text/to_text.hpp"
#include "core/wire/codec.hpp"
#include "sim/base/member_name.hpp"
#include "sim/protocols/raft/format.hpp"

namespace lockstep::sim {

void RaftOperator::begin() {
  if (!config_.raft.asks_consent) return;
  for (std::uint32_t n = 0; n < nodes_; ++n) {
    const kv::Replica* const server = console_.machine(n);
    if (server == nullptr) continue;
    if (auto wanted = server->raft().wants_consent(console_.clock(n)))
      console_.request(n, *std::move(wanted));
  }
  console_.at(console_.now() + config_.consent_every, [this] { begin(); });
}

bool RaftOperator::takes(std::uint32_t node, std::string_view verb) {
  if (verb == "backup") {
    console_.request(node, kv::ReadBackup{++backups_, 0, {}});
  } else if (verb == "restore") {
    if (backup_) found(node, *backup_);
  } else if (verb == "recover") {
    recover(node);
  } else {
    return false;
  }
  return true;
}

// A part a heartbeat, so that writes and snapshots come between them.
void RaftOperator::hears(std::uint32_t node, const kv::Reply& reply) {
  if (const auto* refused = std::get_if<raft::ChangeRefused>(&reply))
    console_.narrate(nullptr, member_name(NodeId(node + 1)) +
                                  " refuses: " + std::string(name_of(refused->reason)));
  const auto* const told = std::get_if<kv::BackupPart>(&reply);
  if (told == nullptr) return;
  if (told->state.view().empty()) return finish_backup(node);
  const kv::Replica& server = *console_.machine(node);
  Reading& reading = readings_[node];
  if (reading.name != server.backup_name())
    reading = {server.backup_name(), {}, server.store().data()};
  reading.parts.push_back(wire::decode<std::vector<kv::Saved>>(told->state.view()).value());
  const kv::ReadBackup next{reading.name, reading.parts.size(), {}};
  console_.at(console_.now() + config_.raft.heartbeat,
              [this, node, next] { console_.request(node, next); });
}

void RaftOperator::finish_backup(std::uint32_t node) {
  Reading reading = std::exchange(readings_[node], {});
  kv::Store read;
  for (auto part : reading.parts) read.restore(std::move(part));
  const NodeId id(node + 1);
  if (read.data() != reading.values)
    console_.broke({"state machine safety",
                    "the backup of " + member_name(id) +
                        " differs from the store's contents at the start of the backup",
                    id, console_.now()});
  console_.narrate("backed_up", "the backup of " + member_name(id) + " is whole");
  backup_ = std::move(reading.parts);
}

// As the command, it refuses a damaged log.
void RaftOperator::recover(std::uint32_t node) {
  const auto records = console_.read_disk(node);
  if (!records) return;
  const raft::Recovered left = raft::recover(*records);
  auto read = kv::store_of(left);
  auto* const store = std::get_if<kv::Store>(&read);
  if (!left.flaw.empty() || store == nullptr) return;
  Parts parts;
  store->begin_scan();
  while (!parts.emplace_back(store->next_part(config_.snapshot_part_bytes)).empty()) continue;
  found(node, std::move(parts));
}

// The command leaps by what a cluster can have done meanwhile; here a look at all disks tells.
void RaftOperator::found(std::uint32_t node, Parts parts) {
  raft::LogIndex index;
  raft::Term term;
  for (std::uint32_t n = 0; n < nodes_; ++n) {
    const raft::Recovered old =
        raft::recover(console_.read_disk(n).value_or(Console<kv::Replica>::Records()));
    index = std::max(index, old.log.last_index());
    term = std::max(term, old.term);
  }
  const NodeId id(node + 1);
  kv::Refounding log(index.next(), term.next());
  std::vector<raft::Record> records{
      log.bar(), log.begin(raft_member(id, console_.wiped(node) + 1, nodes_), {})};
  for (auto& part : parts) records.push_back(log.add(std::move(part)));
  records.push_back(log.finish());
  console_.refound(node, std::move(records));
  console_.narrate("refounded", member_name(id) + " is a cluster of its own");
}

}  // namespace lockstep::sim
