#include "node/services/messages/contents.hpp"

#include <algorithm>

#include "core/base/digest.hpp"

namespace lockstep::node {
namespace {

std::string cursor_at(lamport::Stamp stamp) {
  std::string cursor;
  append_to_cursor(stamp.time.value(), cursor);
  append_to_cursor(std::uint64_t{lamport::node_of(stamp.node).value()} << 32 | stamp.node.value(),
                   cursor);
  return cursor;
}

std::string cursor_after(lamport::Stamp stamp) { return cursor_at(stamp) + '\0'; }

}  // namespace

std::vector<ContentPart> MessageContents::parts() const {
  ContentPart part{static_cast<std::uint64_t>(mode_)};
  for (const Seat& seat : machine_.roster().voters) part.voters.push_back(seat.node);
  if (mode_ == lamport::Mode::replicated) part.learners = machine_.roster().learners;
  return {part};
}

// The horizon counts only entries that were shown, and earlier versions stored none.
std::optional<ContentRange> MessageContents::extent(std::uint64_t part) const {
  if (part != static_cast<std::uint64_t>(mode_) || !machine_.is_order_final()) return std::nullopt;
  const lamport::Log& log = machine_.log();
  ContentRange range{cursor_after(log.horizon()), cursor_after(log.last_shown())};
  if (!log.dropped().empty()) {
    const lamport::Entry* const oldest = log.oldest();
    range.from =
        oldest == nullptr ? range.to : std::clamp(cursor_at(oldest->stamp), range.from, range.to);
  }
  return range;
}

lamport::Number MessageContents::first_from(NodeId stream, const std::string& cursor) const {
  const lamport::Log& log = machine_.log();
  lamport::Number low = log.dropped(stream).next(), high = log.durable(stream).next();
  while (low < high) {
    const lamport::Number middle(low.value() + (high.value() - low.value()) / 2);
    if (cursor_at(log.at(stream, middle).stamp) < cursor)
      low = middle.next();
    else
      high = middle;
  }
  return low;
}

// Multicast mode has no orphans. What it excludes are the repeats of dropped messages.
bool MessageContents::is_orphan(const lamport::Entry& entry) const {
  const lamport::View& view = machine_.agreement().committed;
  return mode_ == lamport::Mode::replicated &&
         (entry.number > lamport::count_of(view.upto, entry.stamp.node) ||
          view.excludes(entry.stamp.node, entry.number));
}

// A range that is shown never changes, so all samples have the same position.
std::optional<ContentSample> MessageContents::sample(std::uint64_t part, const ContentRange& range,
                                                     std::uint64_t /*least_position*/,
                                                     SampleLimit limit) const {
  if (range.empty()) return ContentSample{range};
  const ContentRange held = extent(part).value();
  if (held.to < range.to) return std::nullopt;
  ContentSample found{{std::clamp(held.from, range.from, range.to), range.to}};

  struct Unread {
    NodeId stream;
    lamport::Number next, end;
  };
  const lamport::Log& log = machine_.log();
  std::vector<Unread> streams;
  for (const auto& [stream, durable] : log.durable())
    streams.push_back({stream, first_from(stream, found.range.from), first_from(stream, range.to)});
  const auto is_earlier = [&log](const Unread& a, const Unread& b) {
    return log.at(a.stream, a.next).stamp < log.at(b.stream, b.next).stamp;
  };
  for (std::size_t entries = 0, bytes = 0;; ++entries) {
    std::erase_if(streams, [](const Unread& one) { return one.next >= one.end; });
    if (streams.empty()) break;
    Unread& earliest = *std::min_element(streams.begin(), streams.end(), is_earlier);
    const lamport::Entry& entry = log.at(earliest.stream, earliest.next);
    if (entries >= limit.items || bytes >= limit.bytes) {
      found.range.to = cursor_at(entry.stamp);
      break;
    }
    ++earliest.next;
    if (is_orphan(entry)) continue;
    Digest digest;
    fold(digest, entry);
    found.items.push_back(digest.value());
    bytes += entry.text.size();
  }
  return found;
}

}  // namespace lockstep::node
