#include "sim/check/consistency/order_search.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <tuple>
#include <unordered_map>

namespace lockstep::sim::consistency {

namespace {

// A depth-first search that remembers its dead ends.
class OrderSearch {
 public:
  // Operations that end after `until` may be left out of the order. A write may pass at most
  // `slack` operations that had returned before it began.
  OrderSearch(Operations history, const Specification& specification,
              const std::vector<Index>& places, Moment until, std::size_t slack)
      : history_(history), specification_(specification), slack_(slack) {
    const Sessions sessions(history, places);
    std::vector<Index> order = sessions.order;
    std::ranges::stable_sort(order, {}, [&](Index place) { return end_of(history[place]); });
    std::vector<Index> position(history.size());
    std::map<std::string, Index> objects;
    for (const Index place : order) {
      position[place] = static_cast<Index>(items_.size());
      items_.push_back({place, object_of(place, objects), specification.reads_only(place),
                        sessions.previous[place]});
      if (is_acknowledged(history[place]) && end_of(history[place]) <= until) ++required_;
    }
    for (Index item = 0; item < items_.size(); ++item) {
      if (items_[item].previous == no_index)
        enabled_.insert(item);
      else
        items_[position[items_[item].previous]].next.push_back(item);
    }
    for (Index place = 0; place < history.size(); ++place) {
      if (history[place].client != nobody) continue;
      Index& state = states_[object_of(place, objects)];
      state = specification.apply(state, place).at(0);
    }
  }

  // Subtracts its steps from the budget.
  Result::Verdict run(std::uint64_t& budget) {
    constexpr std::size_t most_dead_ends = 2'000'000;
    for (Move after; placed_ < required_;) {
      if (steps_ > budget || visited_.size() > most_dead_ends ||
          (specification_.exhausted && specification_.exhausted())) {
        budget -= std::min(budget, steps_);
        return Result::Verdict::undecided;
      }
      if (const Move move = next_move(after); move.item != no_index) {
        toggle(path_.emplace_back(move), true);
        after = {};
        const auto [entry, is_new] = visited_.try_emplace(hash_.first, hash_.second);
        if (is_new || entry->second != hash_.second) continue;
      } else if (blocked_.empty() || placed_ > furthest_) {
        note_dead_end();
      }
      if (path_.empty()) break;
      toggle(after = path_.back(), false);
      path_.pop_back();
    }
    budget -= std::min(budget, steps_);
    return placed_ == required_ ? Result::Verdict::valid : Result::Verdict::violated;
  }

  // The operations that could not extend the longest order, and those before them in their
  // sessions.
  [[nodiscard]] const std::vector<Index>& blocked() const { return blocked_; }

 private:
  struct Item {
    Index place = 0, object = 0;
    bool reads = false;
    Index previous = no_index;     // a place
    std::vector<Index> next = {};  // items
  };
  struct Move {
    Index item = no_index, choice = 0;
    Index before = 0, after = 0;  // the object's states
  };

  Index object_of(Index place, std::map<std::string, Index>& objects) {
    const std::string name = specification_.object ? specification_.object(place) : "";
    const Index object = objects.try_emplace(name, objects.size()).first->second;
    states_.resize(objects.size(), specification_.initial);
    return object;
  }

  // A read that fits now loses nothing by coming next, so it has no alternatives.
  Move next_move(const Move& after) {
    const bool is_first = after.item == no_index;
    if (!is_first && items_[after.item].reads) return {};
    for (auto item = enabled_.begin(); is_first && item != enabled_.end(); ++item, ++steps_) {
      if (!items_[*item].reads) continue;
      if (const Move move = move_of(*item, 0); move.item != no_index) return move;
    }
    const std::size_t edge = *enabled_.begin() + slack_;
    for (auto item = enabled_.lower_bound(is_first ? 0 : after.item); item != enabled_.end();
         ++item, ++steps_) {
      if (items_[*item].reads) continue;
      if (edge < required_ &&
          end_of(history_[items_[edge].place]) < start_of(history_[items_[*item].place]))
        continue;
      const Move move = move_of(*item, *item == after.item ? after.choice + 1 : 0);
      if (move.item != no_index) return move;
    }
    return {};
  }

  Move move_of(Index item, Index choice) {
    constexpr std::uint64_t steps_per_move = 10;
    steps_ += steps_per_move;
    const Index before = states_[items_[item].object];
    const std::vector<Index> states = specification_.apply(before, items_[item].place);
    for (; choice < states.size(); ++choice) {
      if (is_acknowledged(history_[items_[item].place]) || states[choice] != before)
        return {item, choice, before, states[choice]};
    }
    return {};
  }

  void toggle(const Move& move, bool places) {
    const Item& item = items_[move.item];
    const auto set_enabled = [&](Index which, bool enabled) {
      if (enabled) enabled_.insert(which);
      if (!enabled) enabled_.erase(which);
    };
    set_enabled(move.item, !places);
    for (const Index next : item.next) set_enabled(next, places);
    states_[item.object] = places ? move.after : move.before;
    if (move.item < required_) placed_ = places ? placed_ + 1 : placed_ - 1;
    const std::uint64_t object = (std::uint64_t{item.object} + 1) << 32;
    for (const std::uint64_t fact :
         {std::uint64_t{move.item}, object | move.before, object | move.after}) {
      hash_.first ^= mixed(fact);
      hash_.second ^= mixed(mixed(fact));
    }
  }

  static std::uint64_t mixed(std::uint64_t bits) {
    for (int round = 0; round < 3; ++round) bits = ((bits ^ (bits >> 31)) + 1) * 0x9E3779B97F4A7C15;
    return bits ^ (bits >> 31);
  }

  void note_dead_end() {
    furthest_ = placed_;
    blocked_.clear();
    for (const Index item : enabled_) {
      if (item >= required_) break;
      blocked_.push_back(items_[item].place);
      if (items_[item].previous != no_index) blocked_.push_back(items_[item].previous);
    }
  }

  Operations history_;
  const Specification& specification_;
  std::size_t slack_;
  std::vector<Item> items_;  // by their end, so the required ones come first
  Index required_ = 0, placed_ = 0, furthest_ = 0;
  std::set<Index> enabled_;
  std::vector<Index> states_, blocked_;
  std::vector<Move> path_;
  std::pair<std::uint64_t, std::uint64_t> hash_;  // of the placed items and the states
  std::unordered_map<std::uint64_t, std::uint64_t> visited_;
  std::uint64_t steps_ = 0;
};

constexpr Moment forever{Instant(INT64_MAX), UINT64_MAX};

// Drops the reads without which there is still no order, and names what is left of them.
Result explain_order(Operations history, const Specification& specification,
                     std::vector<Index> places, Moment until, std::vector<Index> blocked) {
  constexpr std::size_t few = 6;
  std::uint64_t budget = 2'000'000;
  std::vector<Index> reads;
  std::ranges::copy_if(places, std::back_inserter(reads), specification.reads_only);
  std::erase_if(places, specification.reads_only);
  for (std::size_t chunk = (reads.size() + 1) / 2; chunk > 0; chunk /= 2) {
    for (std::size_t end = reads.size(); end > 0 && budget > 0; end -= std::min(end, chunk)) {
      std::vector<Index> fewer = reads, all;
      fewer.erase(fewer.begin() + static_cast<std::ptrdiff_t>(end - std::min(end, chunk)),
                  fewer.begin() + static_cast<std::ptrdiff_t>(end));
      std::ranges::merge(places, fewer, std::back_inserter(all));
      budget -= std::min<std::uint64_t>(budget, history.size());
      OrderSearch search(history, specification, all, until, history.size());
      if (search.run(budget) != Result::Verdict::violated) continue;
      reads = std::move(fewer);
      blocked = search.blocked();
    }
  }
  if (reads.size() <= few) blocked.insert(blocked.end(), reads.begin(), reads.end());
  return violated("no order of all operations keeps each client's order and explains the results",
                  std::move(blocked));
}

}  // namespace

Result search_order(Operations history, const Specification& specification, std::uint64_t steps,
                    bool real_run) {
  std::vector<Index> places = client_operations(history);
  std::erase_if(places, [&](Index place) {
    return !is_acknowledged(history[place]) && specification.reads_only(place);
  });
  const Sessions sessions(history, places);
  // Most stores order their writes almost in real time, and such orders are much easier to find.
  for (const std::size_t slack : {0U, 8U, 64U}) {
    std::uint64_t budget = steps / 4;
    if (OrderSearch(history, specification, places, forever, slack).run(budget) ==
        Result::Verdict::valid)
      return unless_overlapping(sessions, {});
  }
  std::uint64_t budget = steps / 4;
  for (std::size_t size = 32; real_run && size < places.size() && budget > 0; size *= 2) {
    const Moment until = start_of(history[sessions.order[size]]);
    std::vector<Index> part = places;
    std::erase_if(part, [&](Index place) { return start_of(history[place]) > until; });
    OrderSearch search(history, specification, part, until, history.size());
    if (search.run(budget) == Result::Verdict::violated)
      return explain_order(history, specification, part, until, search.blocked());
  }
  budget = steps / 2;
  OrderSearch search(history, specification, places, forever, history.size());
  const Result::Verdict verdict = search.run(budget);
  if (verdict == Result::Verdict::valid) return unless_overlapping(sessions, {});
  if (verdict == Result::Verdict::undecided) return out_of_steps("the search for an order");
  return explain_order(history, specification, places, forever, search.blocked());
}

}  // namespace lockstep::sim::consistency
