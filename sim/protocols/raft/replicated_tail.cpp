#include "sim/protocols/raft/replicated_tail.hpp"

#include <algorithm>

#include "core/base/roster.hpp"
#include "core/raft/recovery.hpp"

namespace lockstep::sim {
namespace {

bool is_configuration_entry(const raft::Entry& entry) {
  return entry.kind == raft::EntryKind::configuration;
}

raft::Configuration newest_configuration(const raft::Recovered& found, std::size_t nodes) {
  for (raft::LogIndex i = found.log.last_index(); i > found.log.base(); i = i.previous()) {
    if (is_configuration_entry(found.log.entry(i)))
      return raft::configuration_in(found.log.entry(i)).value();
  }
  if (found.snapshot.index != raft::LogIndex()) return found.snapshot.configuration;
  raft::Configuration everybody;
  everybody.voters = roster_of(static_cast<std::uint32_t>(nodes)).voters;
  return everybody;
}

bool has_copy_of(const raft::Recovered& own, const std::vector<raft::Record>& records) {
  const raft::Recovered other = raft::recover(records);
  return !records.empty() && other.flaw.empty() && other.term == own.term &&
         other.log.matches(own.log.last_index(), own.log.last_term());
}

}  // namespace

std::size_t replicated_raft_tail(const std::vector<raft::Record>& own,
                                 const std::vector<std::vector<raft::Record>>& others,
                                 const std::vector<FolderId>& folders) {
  const raft::Recovered found = raft::recover(own);
  if (own.empty() || !found.flaw.empty()) return 0;
  const auto has_copy = [&](const Seat& voter) {
    const std::size_t n = voter.node.value() - 1;
    return n < others.size() && (folders.empty() || folders[n] == voter.folder) &&
           has_copy_of(found, others[n]);
  };
  const auto is_majority = [&](const Seats& voters) {
    return static_cast<std::size_t>(std::ranges::count_if(voters, has_copy)) > voters.size() / 2;
  };
  const raft::Configuration members = newest_configuration(found, others.size());
  if (!is_majority(members.voters) || (members.is_joint() && !is_majority(members.outgoing)))
    return 0;
  std::size_t kept = own.size();
  for (; kept > 1; --kept) {
    const raft::Record &record = own[kept - 1], &before = own[kept - 2];
    if (record.first == raft::LogIndex() || record.term != before.term ||
        record.vote != before.vote || std::ranges::any_of(record.entries, is_configuration_entry))
      break;
  }
  return own.size() - kept;
}

}  // namespace lockstep::sim
