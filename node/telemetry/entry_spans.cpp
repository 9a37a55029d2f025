#include "node/telemetry/entry_spans.hpp"

#include <algorithm>

namespace lockstep::node {

void EntrySpans::Climb::look(Instant now, std::uint64_t index) {
  if (!steps_.empty() && index == steps_.back().first) return;
  Instant at = now;
  for (; !steps_.empty() && steps_.back().first >= index; steps_.pop_back())
    at = steps_.back().second;
  steps_.emplace_back(index, at);
  while (steps_.size() > 1 && steps_[1].second + memory < now) steps_.pop_front();
}

bool EntrySpans::Climb::has(std::uint64_t index) const {
  return !steps_.empty() && steps_.back().first >= index;
}

std::optional<Instant> EntrySpans::Climb::when(std::uint64_t index) const {
  const auto step = std::partition_point(steps_.begin(), steps_.end(),
                                         [&](const auto& one) { return one.first < index; });
  if (step == steps_.begin() || step == steps_.end()) return std::nullopt;
  return step->second;
}

void EntrySpans::look(Instant now, const LogMarks& log) {
  last_.look(now, log.last);
  durable_.look(now, log.durable);
  commit_.look(now, log.commit);
  leads_ = log.leads;
  std::erase_if(matches_, [&](const auto& known) {
    return std::none_of(log.matches.begin(), log.matches.end(),
                        [&](const auto& one) { return one.first == known.first; });
  });
  for (const auto& [peer, match] : log.matches) matches_[peer].look(now, match);
}

bool EntrySpans::follow(Instant now, TraceContext parent, std::uint64_t index) {
  if (waiting_.size() >= most_waiting) return false;
  waiting_.push_back({parent, index, now + patience});
  return true;
}

// What a follower has at an index that is not committed may be another entry.
bool EntrySpans::is_through(std::uint64_t index) const {
  return durable_.has(index) && commit_.has(index) &&
         std::all_of(matches_.begin(), matches_.end(),
                     [&](const auto& peer) { return peer.second.has(index); });
}

void EntrySpans::add_spans(Instant now, const Waiting& entry, std::vector<Span>& spans) const {
  const auto came = last_.when(entry.index);
  if (!came) return;
  const auto add = [&](const char* name, const Climb& climb, const char* lack) -> Span& {
    const Instant ended = std::max(*came, climb.when(entry.index).value_or(now));
    return spans.emplace_back(Span{entry.parent, name, *came, ended,
                                   SpanAttributes{{"raft.index", entry.index}},
                                   climb.has(entry.index) ? "" : lack});
  };
  add("append", durable_, "not on the disk yet");
  if (leads_) add("commit", commit_, "not committed yet");
  for (const auto& [peer, match] : matches_) {
    add("replicate", match, "not acknowledged yet")
        .attributes.emplace_back("raft.peer", std::uint64_t{peer.value()});
  }
}

std::vector<Span> EntrySpans::take(Instant now) {
  std::vector<Span> spans;
  for (; !waiting_.empty(); waiting_.pop_front()) {
    if (now < waiting_.front().until && !is_through(waiting_.front().index)) break;
    add_spans(now, waiting_.front(), spans);
  }
  return spans;
}

}  // namespace lockstep::node
