#include "sim/real/journal/merge.hpp"

#include <algorithm>
#include <utility>

#include "core/base/digest.hpp"
#include "core/wire/codec.hpp"

namespace lockstep::sim {
namespace {

// These bound the memory. Beyond them, a message counts as sent by an unrecorded step.
constexpr std::size_t lookahead_bytes = std::size_t{64} << 20;
constexpr std::size_t remembered_messages = 200'000;
constexpr std::size_t remembered_copies = 256;

std::uint64_t message_key(NodeId from, NodeId to, std::uint64_t tag) {
  Digest digest;
  fold(digest, std::pair(from, to));
  digest.word(tag);
  return digest.value();
}

std::size_t memory_of(const MergedStep& merged) { return sizeof merged + merged.step.event.size(); }

bool same_process(const MergedStep& a, const MergedStep& b) {
  return a.segment->header.first_segment == b.segment->header.first_segment;
}

}  // namespace

JournalMerge::JournalMerge(const std::vector<NodeJournal>& journals, bool unique_tags)
    : unique_tags_(unique_tags), streams_(journals.size()) {
  for (std::size_t i = 0; i < journals.size(); ++i) {
    streams_[i].journal = &journals[i];
    read_step(streams_[i]);
  }
}

bool JournalMerge::read_step(Stream& stream) {
  const auto& segments = stream.journal->segments;
  auto record = stream.reader ? stream.reader->next_record() : std::nullopt;
  while (!record) {
    if (stream.opened == segments.size()) return false;
    const JournalSegment& segment = segments[stream.opened++];
    stream.reader.emplace(segment.file, segment.bytes);
    stream.number = segment.header.steps_before;
    const bool has_header = stream.reader->next_record().has_value();
    if (has_header) record = stream.reader->next_record();
  }
  MergedStep& merged = stream.pending.emplace_back();
  merged.segment = &segments[stream.opened - 1];
  merged.number = ++stream.number;
  std::int64_t& time = merged.step.wall_ns;
  constexpr std::int64_t latest_time = INT64_MAX / 2;
  if (!wire::decode_into(*record, merged.step) || time < 0 || time > latest_time - stream.set_back)
    refuse_journal(merged.segment->file, "the journal holds an invalid step; move this file away");
  stream.set_back = std::max(stream.set_back, stream.latest_ns - time);
  stream.latest_ns = time += stream.set_back;
  stream.pending_bytes += memory_of(merged);
  return true;
}

std::optional<MergedStep> JournalMerge::next() {
  const auto time_of = [](const Stream& stream) {
    return stream.pending.empty() ? INT64_MAX : stream.pending.front().step.wall_ns + stream.offset;
  };
  // Only journals that contradict each other can use up the rounds.
  for (std::size_t rounds = streams_.size() * streams_.size();; --rounds) {
    const auto first = std::min_element(streams_.begin(), streams_.end(),
                                        [&](auto& a, auto& b) { return time_of(a) < time_of(b); });
    if (first == streams_.end() || first->pending.empty()) return std::nullopt;
    if (rounds == 0 || !postpone(*first)) return take(*first);
  }
}

// Sets the receiver's clock forward if its next step receives a message that is still to be sent.
bool JournalMerge::postpone(Stream& receiver) {
  const journal::Step& step = receiver.pending.front().step;
  const std::uint64_t key = message_key(step.from, receiver.journal->header().node, step.cause);
  if (step.from == nobody || find_sent(key) != nullptr) return false;
  for (Stream& sender : streams_) {
    if (sender.journal->header().node != step.from || &sender == &receiver) continue;
    // An unrecorded message must not be taken for a later one with the same content.
    const bool covered = step.wall_ns + receiver.offset >= sender.covered_from.value_or(INT64_MAX);
    const MergedStep* send = unique_tags_ || covered ? find_send(sender, key) : nullptr;
    if (send == nullptr || !(unique_tags_ || same_process(*send, sender.pending.front()))) break;
    receiver.offset = send->step.wall_ns + sender.offset + 1 - step.wall_ns;
    return true;
  }
  return false;
}

const MergedStep* JournalMerge::find_send(Stream& sender, std::uint64_t key) {
  while (!sender.sends.contains(key)) {
    if (sender.indexed == sender.pending.size() &&
        (sender.pending_bytes > lookahead_bytes || !read_step(sender)))
      return nullptr;
    const MergedStep& merged = sender.pending[sender.indexed++];
    for (const journal::Sent& sent : merged.step.sent)
      sender.sends.emplace(message_key(sender.journal->header().node, sent.to, sent.tag), &merged);
  }
  return sender.sends.at(key);
}

JournalMerge::Copies* JournalMerge::find_sent(std::uint64_t key) {
  for (auto* generation : {&sent_, &sent_earlier_}) {
    if (const auto found = generation->find(key); found != generation->end()) return &found->second;
  }
  return nullptr;
}

MergedStep JournalMerge::take(Stream& stream) {
  const NodeId node = stream.journal->header().node;
  MergedStep merged = std::move(stream.pending.front());
  stream.pending.pop_front();
  stream.pending_bytes -= memory_of(merged);
  if (stream.indexed > 0) {
    --stream.indexed;
    for (const journal::Sent& sent : merged.step.sent)
      stream.sends.erase(message_key(node, sent.to, sent.tag));
  }
  if (stream.pending.empty()) read_step(stream);
  merged.journal = static_cast<std::size_t>(&stream - streams_.data());
  merged.step.wall_ns += stream.offset;
  merged.ends_process = stream.pending.empty() || !same_process(merged, stream.pending.front());
  if (merged.ends_process || stream.pending.front().number != merged.number + 1) {
    stream.covered_from.reset();
  } else if (!stream.covered_from) {
    stream.covered_from = merged.step.wall_ns + (merged.number == 1 ? 0 : seconds(1).ns());
  }
  match_messages(node, merged);
  return merged;
}

// Of equal messages the latest is taken first, so that one loss does not shift all later arrows.
void JournalMerge::match_messages(NodeId node, MergedStep& merged) {
  const journal::Step& step = merged.step;
  if (Copies* copies =
          step.from == nobody ? nullptr : find_sent(message_key(step.from, node, step.cause))) {
    merged.message = copies->latest;
    if (std::exchange(copies->received, true) && !copies->earlier.empty()) {
      merged.message = copies->earlier.back();
      copies->earlier.pop_back();
    }
  }
  if (sent_.size() >= remembered_messages) {
    sent_.swap(sent_earlier_);
    sent_.clear();
  }
  merged.first_sent = last_id_ + 1;
  for (const journal::Sent& sent : step.sent) {
    Copies& copies = sent_[message_key(node, sent.to, sent.tag)];
    if (copies.earlier.size() == remembered_copies) copies.earlier.erase(copies.earlier.begin());
    if (copies.latest != 0 && !copies.received) copies.earlier.push_back(copies.latest);
    copies.latest = ++last_id_;
    copies.received = false;
  }
}

}  // namespace lockstep::sim
