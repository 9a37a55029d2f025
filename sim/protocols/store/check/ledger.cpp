#include "sim/protocols/store/check/ledger.hpp"

#include <algorithm>
#include <iterator>

namespace lockstep::sim::store {

kv::LeaseId lease_of(const kv::Transaction& wish, const kv::Step& put, kv::Revision revision) {
  const bool gets_one = put.lease == kv::LeaseId() && wish.ttl > Duration();
  return gets_one ? kv::LeaseId(revision.value()) : put.lease;
}

kv::Change change_of(const kv::Transaction& wish, const kv::Step& step, kv::Revision revision) {
  if (step.verb == kv::Verb::erase) return {revision, kv::Happened::erase, step.key};
  if (step.verb == kv::Verb::append) return {revision, kv::Happened::append, step.key, step.value};
  return {revision, kv::Happened::put, step.key, step.value, lease_of(wish, step, revision)};
}

Ledger::Ledger(const Journal& journal) {
  for (const Call& call : journal.calls()) {
    if (call.got<kv::Committed>() != nullptr) note_acknowledged(call);
    if (const auto* wish = call.asks<kv::Transaction>(); wish != nullptr && call.is_open())
      note_open(*wish);
  }
  for (const Call& call : journal.calls()) {
    if (const auto* followed = call.got<kv::Followed>()) note_told(*followed);
  }
  for (const auto& [revision, entry] : entries_) {
    for (const kv::Change& change : entry.changes) keys_[change.key][revision] = change;
  }
  note_watched(journal);
}

void Ledger::note_acknowledged(const Call& call) {
  if (call.asks<kv::RevokeLease>() != nullptr) return;  // it is not told which keys went
  const kv::Committed& committed = *call.got<kv::Committed>();
  Entry& entry = entries_[committed.revision];
  entry.is_acknowledged = true;
  if (call.steps_taken() == nullptr) return;
  auto item = committed.found.begin();
  bool was_there = true;
  for (const kv::Step& step : *call.steps_taken()) {
    if (step.verb == kv::Verb::get)
      was_there = item != committed.found.end() && item++->revision != kv::Revision();
    else if (step.verb != kv::Verb::erase || was_there)
      entry.changes.push_back(change_of(*call.asks<kv::Transaction>(), step, committed.revision));
  }
}

void Ledger::note_open(const kv::Transaction& wish) {
  for (const auto* branch : {&wish.then, &wish.otherwise}) {
    for (const kv::Step& step : *branch) {
      if (step.verb == kv::Verb::get) continue;
      Doubt& doubt = doubts_[step.key];
      (step.verb == kv::Verb::erase ? doubt.erased : doubt.written) = true;
      if (step.lease != kv::LeaseId() || wish.ttl > Duration()) doubt.leased = true;
    }
  }
}

// Who is told of a key at a revision is told all of it, so the first to tell speaks for that key.
void Ledger::note_told(const kv::Followed& followed) {
  std::map<kv::Revision, std::vector<kv::Change>> news;
  for (const kv::Change& change : followed.changes) {
    const Entry& entry = entries_[change.revision];
    const auto is_of_key = [&](const kv::Change& known) { return known.key == change.key; };
    if (!entry.is_acknowledged &&
        std::none_of(entry.changes.begin(), entry.changes.end(), is_of_key))
      news[change.revision].push_back(change);
  }
  for (auto& [revision, changes] : news)
    std::move(changes.begin(), changes.end(), std::back_inserter(entries_[revision].changes));
}

void Ledger::note_watched(const Journal& journal) {
  std::multimap<kv::Revision, const Call*> by_beginning;
  for (const Call& call : journal.calls()) {
    if (call.got<kv::Followed>() != nullptr)
      by_beginning.emplace(call.asks<kv::Follow>()->after, &call);
  }
  for (const auto& [after, call] : by_beginning) {
    const kv::Span& span = call->asks<kv::Follow>()->span;
    auto watched = std::find_if(watched_.begin(), watched_.end(),
                                [&](const Watched& one) { return one.span == span; });
    if (watched == watched_.end()) watched = watched_.insert(watched, {span, {}});
    auto& stretches = watched->stretches;
    if (stretches.empty() || stretches.rbegin()->second < after) stretches.emplace(after, after);
    kv::Revision& upto = stretches.rbegin()->second;
    upto = std::max(upto, call->got<kv::Followed>()->upto);
  }
}

bool Ledger::was_watched(const std::string& key, kv::Revision after, kv::Revision upto) const {
  return std::any_of(watched_.begin(), watched_.end(), [&](const Watched& one) {
    const auto later = one.stretches.upper_bound(after);
    return one.span.has(key) && later != one.stretches.begin() && std::prev(later)->second >= upto;
  });
}

const kv::Change* Ledger::latest(const std::string& key, kv::Revision upto) const {
  const auto found = keys_.find(key);
  if (found == keys_.end()) return nullptr;
  const auto later = found->second.upper_bound(upto);
  return later == found->second.begin() ? nullptr : &std::prev(later)->second;
}

Ledger::Doubt Ledger::doubt(const std::string& key) const {
  const auto found = doubts_.find(key);
  return found == doubts_.end() ? Doubt() : found->second;
}

bool Ledger::may_be_leased(const std::string& key, kv::Revision upto) const {
  const kv::Change* last = latest(key, upto);
  while (last != nullptr && last->what == kv::Happened::append)
    last = latest(key, last->revision.previous());
  return doubt(key).leased || (last != nullptr && last->lease != kv::LeaseId());
}

}  // namespace lockstep::sim::store
