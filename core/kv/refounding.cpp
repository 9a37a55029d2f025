#include "core/kv/refounding.hpp"

#include <utility>

#include "core/wire/codec.hpp"

namespace lockstep::kv {

std::variant<Store, std::string> store_of(const raft::Recovered& survivor) {
  Store store;
  for (const Bytes& bytes : survivor.state) {
    auto part = wire::decode<std::vector<Saved>>(bytes.view());
    if (!part) return "its snapshot";
    store.restore(*std::move(part));
  }
  const raft::Log& log = survivor.log;
  for (raft::LogIndex i = log.base().next(); i <= log.last_index(); ++i) {
    if (log.entry(i).kind != raft::EntryKind::command) continue;
    const auto command = wire::decode<Command>(log.entry(i).command.view());
    if (!command) return "entry " + std::to_string(i.value());
    store.apply(i, *command);
  }
  return store;
}

raft::Record Refounding::begin(raft::Member member, raft::ClusterId cluster,
                               std::uint32_t level) const {
  raft::Configuration alone;
  alone.voters = {member};
  alone.cluster = cluster;
  alone.level = level;
  return record_of(raft::SnapshotBegin{index_, term_, index_, alone, true});
}

raft::Record Refounding::add(std::vector<Saved>&& part, const std::set<LeaseId>& kept) {
  std::erase_if(part, [&kept](const Saved& saved) {
    return std::holds_alternative<SavedSession>(saved) ||
           std::holds_alternative<SavedVersion>(saved) ||
           std::holds_alternative<SavedOwner>(saved) ||
           std::holds_alternative<SavedLeaseRefunds>(saved) ||
           (kept.empty() && std::holds_alternative<SavedBoundLeases>(saved));
  });
  for (Saved& saved : part) {
    // A token took an entry, so the old cluster's numbers are below this index.
    if (auto* fences = std::get_if<Fences>(&saved)) fences->begin_anew(index_.value());
    if (auto* bound = std::get_if<SavedBoundLeases>(&saved))
      std::erase_if(bound->leases, [&kept](LeaseId id) { return !kept.contains(id); });
    // A lock may have changed hands since: its earlier holder must not go on with it.
    if (auto* one = std::get_if<SavedLease>(&saved); one != nullptr && !kept.contains(one->id))
      one->lease = {Duration{}, one->lease.owner};
  }
  std::string state;
  wire::encode(part, state);
  const raft::SnapshotPart piece{std::move(state)};
  print_ = raft::print_with(print_, piece);
  return record_of(piece);
}

raft::Record Refounding::finish() const {
  std::string nothing;
  wire::encode(std::vector<Saved>(), nothing);
  raft::SnapshotPart last{std::move(nothing), true};
  last.print = raft::print_with(print_, last);
  return record_of(last);
}

raft::Record Refounding::record_of(const raft::SnapshotPiece& piece) const {
  return {term_, nobody, {}, {raft::entry_of(term_, piece)}};
}

}  // namespace lockstep::kv
