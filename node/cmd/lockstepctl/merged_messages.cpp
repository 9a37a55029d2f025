#include "node/cmd/lockstepctl/merged_messages.hpp"

#include <algorithm>
#include <utility>

#include "core/lamport/config.hpp"
#include "core/lamport/records.hpp"

namespace lockstep::ctl {
namespace {

// The newest Summary, with the highest clock bound of the log.
lamport::Summary final_summary(const std::vector<lamport::Record>& records,
                               lamport::SummaryExtension& extension) {
  lamport::Summary summary = lamport::summary_in(records);
  extension = take_extension(summary, records, lamport::Config().block);
  for (const lamport::Record& record : records) {
    if (const auto* clock = std::get_if<lamport::ClockBound>(&record))
      summary.bound = std::max(summary.bound, clock->bound);
  }
  return summary;
}

}  // namespace

MergedMessages::MergedMessages(const std::vector<lamport::Record>& own) {
  summary_ = final_summary(own, own_);
  agreement_ = own_.agreement;
  horizon_ = own_.horizon;
  held_ = summary_.dropped;
  for (const lamport::Record& record : own) {
    if (const auto* entry = std::get_if<lamport::Entry>(&record))
      held_[entry->stamp.node] =
          std::max(lamport::count_of(held_, entry->stamp.node), entry->number);
  }
}

void MergedMessages::add(std::vector<lamport::Record>&& other) {
  lamport::SummaryExtension extension;
  const lamport::Summary summary = final_summary(other, extension);
  summary_.bound = std::max(summary_.bound, summary.bound);
  horizon_ = std::max(horizon_, extension.horizon);
  merge(extension.agreement);
  for (lamport::Record& record : other) {
    auto* const entry = std::get_if<lamport::Entry>(&record);
    if (entry == nullptr) continue;
    const NodeId stream = entry->stamp.node;
    const lamport::Number number = entry->number;
    if (number > lamport::count_of(held_, stream) &&
        number > lamport::count_of(summary.dropped, stream))
      missing_[stream].try_emplace(number, std::move(*entry));
  }
}

// As a leader chooses among promises, so that acknowledged messages keep their stamps.
void MergedMessages::merge(const lamport::Agreement& other) {
  agreement_.promised = std::max(agreement_.promised, other.promised);
  if (std::pair(other.accepted.term, other.interrupted) >
      std::pair(agreement_.accepted.term, agreement_.interrupted)) {
    agreement_.accepted = other.accepted;
    agreement_.interrupted = other.interrupted;
  }
  lamport::View earlier = other.committed;
  if (agreement_.committed.position() < earlier.position())
    std::swap(agreement_.committed, earlier);
  // In multicast mode, each member has its own exclusions.
  if (earlier.term != agreement_.committed.term) return;
  for (const lamport::EntryRange& range : earlier.excluded) agreement_.committed.exclude(range);
}

std::uint64_t MergedMessages::added_entries() const {
  std::uint64_t count = 0;
  for (const auto& [stream, entries] : missing_) count += entries.size();
  return count;
}

bool MergedMessages::skip_gaps() {
  bool has_gap = false;
  for (auto& [stream, entries] : missing_) {
    lamport::Number& last = held_[stream];
    for (const auto& [number, entry] : entries) {
      if (number != last.next()) {
        summary_.dropped[stream] = number.previous();
        has_gap = true;
      }
      last = number;
    }
    entries.erase(entries.begin(),
                  entries.upper_bound(lamport::count_of(summary_.dropped, stream)));
  }
  return has_gap;
}

lamport::Summary MergedMessages::summary_with(const lamport::Agreement& agreement) const {
  lamport::Summary summary = summary_;
  summary.bound = bound();
  extend(summary, agreement, own_.horizon);
  return summary;
}

std::vector<lamport::Record> MergedMessages::take_records() {
  std::vector<lamport::Record> records;
  if (missing_.empty() && agreement_ == own_.agreement) return records;
  records.emplace_back(lamport::ClockBound{bound()});
  if (skip_gaps()) {
    own_.horizon = horizon_;
    records.emplace_back(summary_with(own_.agreement));
  }
  for (auto& [stream, entries] : std::exchange(missing_, {})) {
    for (auto& [number, entry] : entries) records.emplace_back(std::move(entry));
  }
  agreement_.accepted.limit_to(held_);
  agreement_.committed.limit_to(held_);
  records.emplace_back(summary_with(agreement_));
  return records;
}

}  // namespace lockstep::ctl
