#include "sim/protocols/lamport/replicated_tail.hpp"

#include <algorithm>
#include <tuple>

#include "core/lamport/config.hpp"
#include "core/lamport/extensions.hpp"
#include "core/lamport/records.hpp"

namespace lockstep::sim {
namespace {

// What a member's records say.
struct StoredMessages {
  explicit StoredMessages(const std::vector<lamport::Record>& records)
      : summary(lamport::summary_in(records)),
        agreement(lamport::take_extension(summary, records, lamport::Config().block).agreement),
        held(summary.dropped) {
    for (const lamport::Record& record : records) {
      if (const auto* entry = std::get_if<lamport::Entry>(&record))
        held[entry->stamp.node] = std::max(held[entry->stamp.node], entry->number);
    }
  }
  // The rest of a Summary only lets a restart show more.
  [[nodiscard]] auto commitments() const {
    return std::tie(summary.roster, summary.stream, summary.dropped, agreement.promised,
                    agreement.accepted, agreement.interrupted);
  }

  lamport::Summary summary;
  lamport::Agreement agreement;
  lamport::Counts held;
};

}  // namespace

std::size_t replicated_lamport_tail(const std::vector<lamport::Record>& own,
                                    const std::vector<std::vector<lamport::Record>>& others) {
  const StoredMessages before(own);
  const Roster roster = before.summary.roster.voters.empty()
                            ? roster_of(static_cast<std::uint32_t>(others.size()))
                            : before.summary.roster;
  const auto in_same_term = [&](const StoredMessages& other) {
    return other.summary.roster == before.summary.roster &&
           other.agreement.promised == before.agreement.promised &&
           other.agreement.accepted.term == before.agreement.accepted.term;
  };
  const std::vector<StoredMessages> disks(others.begin(), others.end());
  lamport::Counts lost;
  const auto is_majority = [&](const Seats& voters) {
    const auto copies = std::ranges::count_if(voters, [&](const Seat& voter) {
      const std::size_t n = voter.node.value() - 1;
      return !others.at(n).empty() && in_same_term(disks[n]) && includes(disks[n].held, lost);
    });
    return static_cast<std::size_t>(copies) > voters.size() / 2;
  };
  std::vector<lamport::Record> kept = own;
  while (!kept.empty() && !std::holds_alternative<lamport::ClockBound>(kept.back())) {
    const lamport::Record record = std::move(kept.back());
    kept.pop_back();
    const auto* const entry = std::get_if<lamport::Entry>(&record);
    if (entry != nullptr) lost[entry->stamp.node] = count_of(before.held, entry->stamp.node);
    if ((entry == nullptr && StoredMessages(kept).commitments() != before.commitments()) ||
        !is_majority(roster.voters) || (roster.is_joint() && !is_majority(roster.outgoing)))
      return own.size() - kept.size() - 1;
  }
  return own.size() - kept.size();
}

}  // namespace lockstep::sim
