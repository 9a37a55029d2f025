// Replica: durable state. At each stable checkpoint the replica writes its whole state again and
// releases the earlier records. A restart gives the same state with or without those records, and
// also if a crash interrupts the rewrite.
#include <algorithm>

#include "core/base/overloaded.hpp"
#include "core/pbft/replica.hpp"

namespace lockstep::pbft {
inline namespace built_in {

void Replica::persist(Record record, Out& out) {
  ++written_;
  if (out.empty() || !std::holds_alternative<Persist<Record>>(out.back()))
    out.emplace_back(Persist<Record>{});
  std::get<Persist<Record>>(out.back()).records.push_back(std::move(record));
}

void Replica::compact(Out& out) {
  const RecordSeq first = written_.next();
  persist(stable_, out);
  if (new_view_.view != View()) persist(new_view_, out);
  if (changing_view()) persist(view_changes_[self()], out);
  if (own_timestamp_ != Timestamp()) persist(UsedTimestamp{own_timestamp_}, out);
  for (const auto& [sequence, slot] : log_) {
    if (slot.proposal) persist(*slot.proposal, out);
    if (slot.prepared) persist(*slot.prepared, out);
    if (slot.committed) persist(*slot.committed, out);
  }
  compactions_.emplace_back(first, written_);
}

void Replica::persisted(RecordSeq upto) {
  durable_ = std::max(durable_, upto);
  for (; !compactions_.empty() && compactions_.front().second <= upto; compactions_.pop_front())
    released_ = compactions_.front().first;
}

void Replica::restore(const Record& record) {
  std::visit(
      Overloaded{
          [&](const PrePrepare& proposal) { log_[proposal.sequence].proposal = proposal; },
          [&](const PreparedCertificate& one) { log_[one.pre_prepare.sequence].prepared = one; },
          [&](const CommitCertificate& one) { log_[one.pre_prepare.sequence].committed = one; },
          [&](const ViewChange& change) {
            move_to(change.view);
            view_changes_[self()] = change;
          },
          [&](const NewView& new_view) {
            move_to(new_view.view);
            new_view_ = new_view;
          },
          [&](const State& state) { adopt(state); },
          [&](const UsedTimestamp& used) { own_timestamp_ = used.timestamp; }},
      record);
}

void Replica::recover(const std::vector<Record>& records, Out& out) {
  if (records.empty()) return;
  for (const Record& record : records) restore(record);
  // The crash may have come between a record and the vote that waited for it.
  for (auto& [sequence, slot] : log_) {
    if (!slot.proposal) continue;
    if (slot.prepared && slot.prepared->pre_prepare.view == view_)
      broadcast(committee_.sign(Commit{view_, sequence, slot.proposal->digest}));
    vote_for(slot, out);
  }
  accept_reproposals(out);
  if (changing_view()) on(std::exchange(view_changes_[self()], {}), out);
  execute(out);
  send_status(nobody, false);
}

}  // namespace built_in
}  // namespace lockstep::pbft
