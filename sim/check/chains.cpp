#include "sim/check/chains.hpp"

#include <algorithm>
#include <limits>
#include <span>

#include "sim/check/nearly_sorted.hpp"

namespace lockstep::sim {

namespace {

using Kind = Cell::Action::Kind;

template <class Time>
std::uint32_t begins(const Time& time, std::uint32_t i) {
  return i < time.size() ? time.call_place[i] + 1 : 0;
}
template <class Time>
std::uint32_t ends(const Time& time, std::uint32_t i) {
  if (i == time.size()) return 0;
  return i < time.returned ? time.return_place[i] + 1 : std::numeric_limits<std::uint32_t>::max();
}

}  // namespace

Chains::Chains(const ValueLinks& links, const Timeline<Cell::Action>& timeline)
    : time_(timeline),
      head_(timeline.size() + 1, none),
      next_(timeline.size() + 1, none),
      followers_(timeline.size() + 1),
      last_call_(timeline.size() + 1),
      first_return_(timeline.size() + 1),
      reader_(timeline.size() + 1, none),
      next_reader_(timeline.size() + 1, none) {
  for (std::uint32_t i = 0; i <= time_.size(); ++i) {
    from_.push_back(begins(time_, i));
    until_.push_back(ends(time_, i));
  }
  impossible_ = !join(links) || !zones_fit();
}

bool Chains::join(const ValueLinks& links) {
  std::uint32_t linked = 0;
  std::vector<std::uint32_t> heads{time_.size()};
  for (std::uint32_t i = time_.size(); i-- > 0;) {
    const Kind kind = links.actions()[i].kind;
    const std::uint32_t maker = links.maker(i);
    if (maker != none) {
      ++linked;
      ++followers_[maker];
      if (kind == Kind::read) {
        next_reader_[i] = reader_[maker];
        reader_[maker] = i;
      } else if (next_[maker] != none) {
        return false;  // two operations changed the same value
      } else {
        next_[maker] = i;
      }
    } else if (links.needed(i) && kind != Kind::read && kind != Kind::no_swap) {
      heads.push_back(i);
    }
  }
  for (const std::uint32_t head : heads)
    if (!walk(head)) return false;
  return walked_ == linked;  // else some stand in a ring
}

bool Chains::walk(std::uint32_t head) {
  Zone zone{ends(time_, head), begins(time_, head)};
  std::uint32_t latest = 0;  // invocation of what stands before
  for (std::uint32_t i = head; i != none; i = next_[i]) {
    if (ends(time_, i) < latest) return false;
    latest = std::max(latest, begins(time_, i));
    head_[i] = head;
    if (i != head) ++walked_;
    zone.first_return = std::min(zone.first_return, ends(time_, i));
    std::uint32_t last_reader = latest;
    for (std::uint32_t r = reader_[i]; r != none; r = next_reader_[r]) {
      if (ends(time_, r) < latest) return false;
      head_[r] = head;
      ++walked_;
      last_reader = std::max(last_reader, begins(time_, r));
      zone.first_return = std::min(zone.first_return, ends(time_, r));
    }
    latest = last_reader;
  }
  zone.last_call = latest;
  last_call_[head] = latest == 0 ? 0 : latest - 1;
  first_return_[head] = zone.first_return == 0 ? 0 : zone.first_return - 1;
  zones_.push_back(zone);
  narrow(head);
  return true;
}

void Chains::narrow(std::uint32_t head) {
  std::vector<std::uint32_t> chain;
  std::uint32_t from = 0;
  for (std::uint32_t i = head; i != none; i = next_[i]) {
    chain.push_back(i);
    from = from_[i] = std::max(from, from_[i]);
    for (std::uint32_t r = reader_[i]; r != none; r = next_reader_[r])
      from = std::max(from, from_[r] = std::max(from_[r], from_[i]));
  }
  std::uint32_t next = std::numeric_limits<std::uint32_t>::max();  // where the next change must be
  for (std::size_t k = chain.size(); k-- > 0;) {
    std::uint32_t& until = until_[chain[k]];
    until = std::min(until, next);
    for (std::uint32_t r = reader_[chain[k]]; r != none; r = next_reader_[r])
      until = std::min(until, until_[r] = std::min(until_[r], next));
    next = until;
  }
}

Timeline<Cell::Action> Chains::narrowed(const ValueLinks& links) const {
  std::vector<Call<Cell::Action>> calls;
  calls.reserve(time_.size());
  for (std::uint32_t i = 0; i < time_.size(); ++i) {
    const bool open = until_[i] == std::numeric_limits<std::uint32_t>::max();
    calls.push_back({time_.ids[i], links.actions()[i], Instant(from_[i]),
                     Instant(open ? 0 : until_[i]), 0, 0, open});
  }
  return Timeline<Cell::Action>(calls);
}

// A chain that returned in part before another part was invoked fills the time between; no other
// one lies within that.
bool Chains::zones_fit() {
  const auto middle = std::stable_partition(zones_.begin(), zones_.end(), [](const Zone& zone) {
    return zone.first_return < zone.last_call;
  });
  const auto earlier = [](const Zone& a, const Zone& b) { return a.first_return < b.first_return; };
  sort_nearly_sorted(std::span(zones_.begin(), middle), earlier);
  for (auto zone = zones_.begin(); zone != middle && zone + 1 != middle; ++zone)
    if ((zone + 1)->first_return < zone->last_call) return false;
  return std::none_of(middle, zones_.end(), [&](const Zone& zone) {
    const auto after = std::partition_point(zones_.begin(), middle, [&](const Zone& full) {
      return full.first_return < zone.last_call;
    });
    return after != zones_.begin() && zone.first_return < (after - 1)->last_call;
  });
}

}  // namespace lockstep::sim
