#include "core/lamport/log.hpp"

#include <algorithm>
#include <utility>

#include "core/base/check.hpp"

namespace lockstep::lamport {

Log::Log(std::uint32_t members) {
  for (std::uint32_t n = 1; n <= members; ++n) streams_.insert(NodeId(n), {});
}

Counts Log::accepted() const {
  Counts counts;
  for (const auto& [node, stream] : streams_) counts.insert(node, stream.last());
  return counts;
}

Counts Log::dropped() const {
  Counts counts;
  for (const auto& [node, stream] : streams_) {
    if (stream.dropped != Number()) counts.insert(node, stream.dropped);
  }
  return counts;
}

const Entry* Log::oldest() const {
  const Entry* oldest = nullptr;
  for (const auto& [node, stream] : streams_) {
    if (!stream.entries.empty() &&
        (oldest == nullptr || stream.entries.front().stamp < oldest->stamp))
      oldest = &stream.entries.front();
  }
  return oldest;
}

std::vector<Number> Log::lasts() const {
  std::vector<Number> lasts;
  for (const auto& [node, stream] : streams_) lasts.push_back(stream.last());
  return lasts;
}

std::size_t Log::size() const {
  std::size_t sum = 0;
  for (const auto& [node, stream] : streams_) sum += stream.entries.size();
  return sum;
}

const Log::Place* Log::find(const Origin& origin) const {
  const auto found = places_.find(origin);
  return found == places_.end() ? nullptr : &found->second;
}

void Log::accept(Entry entry) {
  Stream& stream = streams_[entry.stamp.node];
  std::deque<Entry>& entries = stream.entries;
  check(entry.number == stream.last().next(), "a stream has no gap");
  check(entries.empty() || entries.back().stamp < entry.stamp, "the stamps of a node ascend");
  highest_ = std::max(highest_, entry.stamp);
  places_.try_emplace(entry.origin, Place{entry.stamp, entry.number});
  bytes_ += entry_bytes + entry.text.size();
  entries.push_back(std::move(entry));
}

void Log::drop(NodeId node, Number upto) {
  Stream& stream = streams_[node];
  for (; !stream.entries.empty() && stream.entries.front().number <= upto;
       stream.entries.pop_front()) {
    const Entry& entry = stream.entries.front();
    const auto place = places_.find(entry.origin);
    if (place != places_.end() && place->second.stamp == entry.stamp) places_.erase(place);
    if (order_.erase(entry.stamp) > 0) raise_horizon(entry.stamp);
    bytes_ -= entry_bytes + entry.text.size();
  }
  stream.dropped = std::max(stream.dropped, upto);
  settle(node, std::max(durable(node), upto));
}

// Earlier versions stored no horizon. They may have dropped anything before the first message.
bool Log::has_dropped_after(Stamp stamp) const {
  if (horizon_ != Stamp()) return stamp < horizon_;
  return !order_.empty() && stamp < order_.begin()->first && !dropped().empty();
}

bool Log::hide(NodeId node, Number number) {
  const Entry& entry = at(node, number);
  if (order_.erase(entry.stamp) == 0) return false;
  places_.at(entry.origin).shown = false;
  return true;
}

Log::Outcome Log::show(NodeId node, Number number) {
  check(number <= durable(node), "what is shown is durable");
  const Entry& entry = at(node, number);
  Place& place = places_[entry.origin];  // its other stamp may have been dropped
  const Place next{entry.stamp, number, true};
  if (!place.shown) {
    place = next;
    order_.emplace(entry.stamp, number);
    return {entry.stamp, std::nullopt};
  }
  if (place.stamp < entry.stamp) return {place.stamp, entry.stamp};
  const Stamp dropped = place.stamp;
  order_.erase(dropped);
  order_.emplace(entry.stamp, number);
  place = next;
  return {entry.stamp, dropped};
}

}  // namespace lockstep::lamport
