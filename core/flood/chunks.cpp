// Transfers: asking sources for chunks, and what happens when chunks arrive or do not.
#include <algorithm>

#include "core/flood/transfers.hpp"

namespace lockstep::flood {

void Transfers::work(Instant now, Out& out) {
  if (is_paused_ || fetching_.empty()) return;
  for (auto& [node, pace] : paces_) ask_for_chunks(now, node, pace, out);
  for (Fetching& fetching : fetching_) {
    if (fetching.finishing || !fetching.file) continue;
    ask_for_maps(now, fetching, out);
    if (!fetching.searching && !fetching.search_at && !fetching.has_source())
      fetching.search_at = now + config_.retry;
  }
}

// As many as the source's window takes. The fetches take turns.
void Transfers::ask_for_chunks(Instant now, NodeId node, Pace& pace, Out& out) {
  while (pace.has_room()) {
    Fetching* next = nullptr;
    Supplier* chosen = nullptr;
    std::uint32_t number = 0;
    for (Fetching& fetching : fetching_) {
      Supplier* const supplier = fetching.suppliers.find(node);
      if (supplier == nullptr || (chosen != nullptr && supplier->turn >= chosen->turn)) continue;
      const auto wanted = chunk_to_ask(fetching, *supplier, pace);
      if (!wanted) continue;
      next = &fetching;
      chosen = supplier;
      number = *wanted;
    }
    if (next == nullptr) return;
    next->withdraw_request(number);
    next->taken.set(number);
    chosen->asked.insert(number, now);
    chosen->turn = ++turns_;
    pace.asked(now, *next->file, number);
    out.push_back(Send<Message>{.to = node, .message = ChunkWanted{*next->file, number}});
  }
}

// A parked fetch asks only a silent source, to learn whether that source works again. When no other
// chunk is left, a working source takes over the chunk that a silent one was asked for.
std::optional<std::uint32_t> Transfers::chunk_to_ask(const Fetching& fetching,
                                                     const Supplier& supplier,
                                                     const Pace& pace) const {
  if (!fetching.verified || fetching.finishing || !supplier.has ||
      (fetching.parked && !pace.is_silent()) || supplier.asked.size() >= config_.window ||
      fetching.writing >= fetching.max_writing)
    return std::nullopt;
  if (const auto number = fetching.next_chunk(supplier); number || pace.is_silent()) return number;
  for (const auto& [node, other] : fetching.suppliers) {
    if (!paces_.find(node)->is_silent()) continue;
    for (const auto& [number, at] : other.asked) {
      if (supplier.has->test(number)) return number;
    }
  }
  return std::nullopt;
}

bool Transfers::wants(NodeId from, const FileId& file, std::uint32_t number) const {
  const Pace* const pace = paces_.find(from);
  if (pace == nullptr || !pace->expects(file, number)) return false;
  return std::any_of(fetching_.begin(), fetching_.end(), [&](const Fetching& each) {
    return each.verified && each.file == file && each.lacks(number);
  });
}

void Transfers::hear(Instant now, NodeId from, const Chunk& chunk, Out& out) {
  Pace* const pace = paces_.find(from);
  if (pace == nullptr || !pace->expects(chunk.file, chunk.number)) return;  // nobody asked
  const bool is_full = chunk.content.size() == chunk_size;
  for (const Pace::Asked& coming : pace->arrived(now, chunk.file, chunk.number, is_full)) {
    if (Fetching* const fetching = find(coming.file)) fetching->expect(from, coming.number, now);
  }
  for (Fetching& each : fetching_) {
    if (Supplier* const supplier = each.suppliers.find(from)) supplier->missed = 0;
  }
  Fetching* const fetching = find(chunk.file);
  if (fetching == nullptr || !fetching->lacks(chunk.number)) return;
  const std::uint32_t size = size_of_chunk(fetching->manifest.size, chunk.number);
  if (chunk.content.size() != size ||
      chunk.content.hash() != fetching->manifest.chunks[chunk.number])
    return drop(now, *fetching, from, Flaw::false_chunk, out);
  fetching->withdraw_request(chunk.number);
  fetching->taken.set(chunk.number);
  fetching->in_vain = 0;
  ++fetching->writing;
  write(Kept{chunk.file, chunk.number, chunk.content}, std::nullopt, out);
}

// The source may have lost the whole file, so it is asked what it has before any other chunk.
void Transfers::hear(Instant now, NodeId from, const NotHere& not_here, Out& out) {
  if (Pace* const pace = paces_.find(from)) pace->refused(not_here.file, not_here.number);
  for (Fetching& fetching : fetching_) {
    Supplier* supplier = fetching.file == not_here.file ? fetching.suppliers.find(from) : nullptr;
    if (supplier == nullptr) continue;
    if (supplier->asked.erase(not_here.number)) {
      fetching.taken.reset(not_here.number);
      supplier->has.reset();
      supplier->map_again = now + config_.retry;
      return;
    }
    if (supplier->map_until) return drop(now, fetching, from, Flaw::has_nothing, out);
  }
}

// A silent source is asked for no chunk until it has answered the small question what it has. On a
// connection that keeps the order, that answer comes after the chunks that were only slow.
void Transfers::look_for_late(Instant now, NodeId node, Pace& pace, Out& out) {
  const Pace::Late late = pace.take_late(now);
  for (const Pace::Asked& chunk : late.chunks) {
    Fetching* const fetching = find(chunk.file);
    Supplier* const supplier = fetching == nullptr ? nullptr : fetching->suppliers.find(node);
    if (supplier != nullptr && supplier->asked.erase(chunk.number))
      fetching->taken.reset(chunk.number);
  }
  for (Fetching& fetching : fetching_) {
    Supplier* const supplier = fetching.finishing ? nullptr : fetching.suppliers.find(node);
    if (supplier == nullptr) continue;
    const bool chunks_late = late.is_silence && fetching.verified;
    if (chunks_late) supplier->has.reset();
    const bool map_late = supplier->map_until && *supplier->map_until <= now;
    if (map_late) {
      supplier->map_until.reset();
      supplier->map_again = now + config_.retry;
      if (!fetching.verified) pace.back_off();
    }
    if ((chunks_late || map_late) && ++supplier->missed >= config_.patience)
      drop(now, fetching, node, Flaw::slow, out);
  }
}

void Transfers::fire(Instant now, TimerEpoch epoch, Out& out) {
  if (epoch != epoch_ || !alarm_) return;  // late
  alarm_.reset();
  for (auto& [node, pace] : paces_) look_for_late(now, node, pace, out);
}

std::optional<Instant> Transfers::due() const {
  std::optional<Instant> first;
  if (is_paused_) return first;
  const auto at = [&](const std::optional<Instant>& instant) {
    if (instant && (!first || *instant < *first)) first = instant;
  };
  for (const Fetching& fetching : fetching_) at(fetching.due());
  for (const auto& [node, pace] : paces_) at(pace.due());
  if (const std::size_t place = next_to_search(); place < fetching_.size())
    at(fetching_[place].search_at);
  return first;
}

void Transfers::arm(Out& out) {
  const std::optional<Instant> first = due();
  if (first == alarm_) return;
  alarm_ = first;
  if (first) {
    out.push_back(SetTimer<Timer>{.timer = Timer::transfer, .epoch = ++epoch_, .at = *first});
  } else {
    out.push_back(CancelTimer<Timer>{Timer::transfer});
  }
}

}  // namespace lockstep::flood
