#include "sim/check/cell_guide.hpp"

#include <algorithm>
#include <utility>

namespace lockstep::sim {

namespace {

using Kind = Cell::Action::Kind;

bool makes_one_value(const Cell::Action& action) {
  return action.kind == Kind::write || action.kind == Kind::swap;
}

template <class ValueOf>
ByValue by_value(const Cell& cell, const ValueLinks& links, std::uint32_t size, ValueOf value_of) {
  return {cell.numbers(), size, value_of, [&](std::uint32_t i) { return links.makers().since(i); }};
}

std::vector<std::uint8_t> refusals_in(const ValueLinks& links) {
  std::vector<std::uint8_t> refuses(links.actions().size());
  for (std::uint32_t i = 0; i < refuses.size(); ++i)
    refuses[i] = links.actions()[i].kind == Kind::no_swap &&
                 links.makers().may_last(i, links.actions()[i].expected);
  return refuses;
}

}  // namespace

CellGuide::CellGuide(const Cell& cell, const Joints& joints, const Timeline<Action>& time,
                     const ValueLinks& links, const Chains& chains, bool looks_ahead)
    : looks_ahead_(looks_ahead),
      joints_(joints),
      time_(time),
      links_(links),
      chains_(chains),
      refuses_(refusals_in(links)),
      making_(
          cell.numbers(), time.size(),
          [&](std::uint32_t i) {
            return makes_one_value(time.actions[i]) ? time.actions[i].value : none;
          },
          [&](std::uint32_t i) { return time.call_place[i]; }),
      finding_(by_value(
          cell, links, time.size(),
          [&](std::uint32_t i) { return unlinked_finder(i) ? time.actions[i].expected : none; })),
      refusing_(by_value(
          cell, links, time.size(),
          [&](std::uint32_t i) { return refuses_[i] != 0 ? time.actions[i].expected : none; })),
      values_(cell.numbers()),
      grows_(cell.numbers()),
      shared_(time.size() + 1),
      awaited_(time.size() + 1),
      last_{time.size()} {
  for (std::uint32_t i = 0; i < time_.size(); ++i) {
    if (time_.actions[i].kind == Kind::append)
      for (const Joints::Joint& joint : joints_.with(time_.actions[i].value))
        grows_[joint.front] = 1;
    count(i, +1);
  }
  for (std::uint32_t i = 0; i <= time_.size(); ++i) owed_.push_back(chains_.followers(i));
  find_shared_chains(cell.initial());
  find_awaited();
}

bool CellGuide::reads(std::uint32_t i) const {
  return time_.actions[i].kind == Kind::read || time_.actions[i].kind == Kind::no_swap;
}

bool CellGuide::unlinked_finder(std::uint32_t i) const {
  const Kind kind = time_.actions[i].kind;
  return (kind == Kind::read || kind == Kind::swap) && links_.maker(i) == none;
}

void CellGuide::find_shared_chains(std::uint32_t initial) {
  const Placement nothing(time_);
  for (std::uint32_t i = 0; i <= time_.size(); ++i) {
    if (chains_.head(i) == none || (i < time_.size() && reads(i))) continue;
    const bool known = i == time_.size() || makes_one_value(time_.actions[i]);
    const std::uint32_t made = i == time_.size() ? initial : time_.actions[i].value;
    if (!known || !forgotten(made, i, nothing)) shared_[chains_.head(i)] = 1;
  }
}

// One that refuses a value waits for a chain that may come after the value was made and before it
// returns itself.
void CellGuide::find_awaited() {
  std::vector<std::pair<std::uint32_t, std::uint32_t>> waits;  // from, until: places
  for (std::uint32_t i = 0; i < time_.returned; ++i) {
    if (refuses_[i] == 0) continue;
    const std::uint32_t since = links_.makers().since(i);
    const bool at_first = since == 0 || appends_ > 0;
    waits.emplace_back(at_first ? 0 : making_.least(time_.actions[i].expected, since - 1),
                       time_.return_place[i]);
  }
  std::sort(waits.begin(), waits.end());
  for (std::size_t k = 1; k < waits.size(); ++k)
    waits[k].second = std::max(waits[k].second, waits[k - 1].second);
  for (std::uint32_t i = 0; i < time_.size(); ++i) {
    if (chains_.head(i) != i) continue;
    const auto after = std::partition_point(waits.begin(), waits.end(), [&](const auto& wait) {
      return wait.first < chains_.first_return(i);
    });
    awaited_[i] = after != waits.begin() && (after - 1)->second > chains_.last_call(i);
  }
}

void CellGuide::count_maker(std::uint32_t number, std::int32_t by) {
  Value& value = values_[number];
  if (value.makers == 0) refusals_ += value.refusals;
  value.makers += by;
  if (value.makers == 0) refusals_ -= value.refusals;
}

void CellGuide::count(std::uint32_t i, std::int32_t by) {
  const Action& action = time_.actions[i];
  if (unlinked_finder(i) && links_.needed(i)) values_[action.expected].must_find += by;
  if (makes_one_value(action)) count_maker(action.value, by);
  if (action.kind == Kind::append) {
    appends_ += by;
    for (const Joints::Joint& joint : joints_.with(action.value)) count_maker(joint.whole, by);
  }
  if (refuses_[i] == 0) return;
  Value& value = values_[action.expected];
  value.refusals += by;
  if (value.makers > 0) refusals_ += by;
}

void CellGuide::place(std::uint32_t i, bool slips) {
  count(i, -1);
  if (links_.maker(i) != none) --owed_[links_.maker(i)];
  if (!slips && !reads(i)) last_.push_back(i);
}

void CellGuide::lift(std::uint32_t i, bool slips) {
  if (!slips && !reads(i)) last_.pop_back();
  if (links_.maker(i) != none) ++owed_[links_.maker(i)];
  count(i, +1);
}

bool CellGuide::meets(const ByValue& those, std::uint32_t value, std::uint32_t maker,
                      const Placement& placed) const {
  const std::uint32_t rank = links_.makers().rank(maker);
  const std::uint32_t made = maker == time_.size() ? 0 : time_.call_place[maker];
  return those.find(value, placed.lowest(), rank + 1, [&](std::uint32_t i) {
    return i != maker && !placed.has(i) && links_.makers().since(i) <= rank &&
           (i >= time_.returned || made < time_.return_place[i]);
  }) != none;
}

bool CellGuide::forgotten(std::uint32_t value, std::uint32_t maker, const Placement& placed) const {
  return (appends_ == 0 || grows_[value] == 0) && !meets(finding_, value, maker, placed);
}

// An operation that only reads may find what it wants between two of a chain.
bool CellGuide::stands_inside(std::uint32_t i, std::uint32_t head) const {
  return time_.actions[i].kind == Kind::no_swap ||
         (time_.actions[i].kind == Kind::read && links_.maker(i) == none && shared_[head] != 0);
}

// Of those that are right and do not belong to the chain none returns before all of it is invoked.
template <class Right>
bool CellGuide::none_must_come_before(std::uint32_t head, const Placement& placed,
                                      Right is_right) const {
  for (std::uint32_t j = placed.lowest();
       j < time_.returned && time_.return_place[j] < chains_.last_call(head); ++j)
    if (!placed.has(j) && chains_.head(j) != head && is_right(j)) return false;
  return true;
}

// Of two that do the same the one that returns first may as well go first.
bool CellGuide::an_equal_one_is_due(std::uint32_t i, const Placement& placed) const {
  const auto alone = [&](std::uint32_t j) {
    return links_.maker(j) == none && chains_.followers(j) == 0;
  };
  const Action& action = time_.actions[i];
  if (i >= time_.returned || !makes_one_value(action) || !alone(i)) return false;
  const std::uint32_t bound = time_.return_place[placed.lowest()];
  return making_.find(action.value, placed.lowest(), bound, [&](std::uint32_t j) {
    return j == i || (!placed.has(j) && time_.call_place[j] < bound && alone(j) &&
                      time_.actions[j] == action);
  }) != i;
}

// A chain is begun only where nothing else must come before its end, and is then finished.
bool CellGuide::may_come(std::uint32_t i, const Placement& placed) const {
  const std::uint32_t last = last_.back();
  if (links_.maker(i) != none) return links_.maker(i) == last && (reads(i) || owed_[last] == 1);
  if (reads(i)) return true;
  if (owed_[last] > 0) return false;
  if (chains_.head(i) == none) return true;
  return !an_equal_one_is_due(i, placed) &&
         none_must_come_before(i, placed, [&](std::uint32_t j) { return !stands_inside(j, i); });
}

// The next of a chain; or a chain of which nothing is found later, where nothing is lost by it.
bool CellGuide::only_choice(std::uint32_t i, std::uint32_t state, const Placement& placed) const {
  if (links_.maker(i) != none) return true;
  if (time_.actions[i].kind != Kind::write || chains_.head(i) != i) return false;
  if (refusals_ > 0 && awaited_[i] != 0) return false;
  return (shared_[i] == 0 ||
          (chains_.next(i) == none && forgotten(time_.actions[i].value, i, placed))) &&
         !wanted(state, placed) && none_must_come_before(i, placed, [&](std::uint32_t j) {
           return time_.actions[j].kind != Kind::no_swap || refuses_[j] != 0;
         });
}

// It needs a value that it shares with others: another chance may not come.
bool CellGuide::promising(std::uint32_t i) const {
  return time_.actions[i].kind == Kind::swap && links_.maker(i) == none;
}

// The operation that returns next, or what begins its chain, or what makes the value for that.
std::uint32_t CellGuide::on_the_way(std::uint32_t state, const Placement& placed) const {
  if (!looks_ahead_) return none;
  const std::uint32_t lowest = placed.lowest();
  const std::uint32_t head = chains_.head(lowest);
  const std::uint32_t goal =
      head == none || head == time_.size() || placed.has(head) ? lowest : head;
  const Action& action = time_.actions[goal];
  const std::uint32_t bound = time_.return_place[lowest];
  const auto may = [&](std::uint32_t i) {
    return !placed.has(i) && time_.call_place[i] < bound && may_come(i, placed);
  };
  const bool finds = action.kind == Kind::read || action.kind == Kind::swap;
  if (!finds || action.expected == state) return may(goal) ? goal : none;
  return making_.find(action.expected, lowest, bound, [&](std::uint32_t i) {
    const Action& maker = time_.actions[i];
    return (maker.kind == Kind::write || (maker.kind == Kind::swap && maker.expected == state)) &&
           may(i);
  });
}

bool CellGuide::lost(std::uint32_t before) const {
  return values_[before].must_find > 0 && values_[before].makers == 0;
}

bool CellGuide::unobserved(std::uint32_t i, const Placement& placed) const {
  return time_.actions[i].kind == Kind::write && chains_.followers(i) == 0 &&
         forgotten(time_.actions[i].value, i, placed);
}

bool CellGuide::waited_for(std::uint32_t i, std::uint32_t state) const {
  return awaited_[i] != 0 && (refusals_ > 0 || values_[state].refusals > 0);
}

bool CellGuide::minds(std::uint32_t i, std::uint32_t state) const {
  // An append could turn the state into a value that a failed swap must not meet.
  if (time_.actions[i].kind == Kind::append) return refusals_ > 0 && grows_[state] != 0;
  return refuses_[i] != 0 && time_.actions[i].expected == state;
}

bool CellGuide::wanted(std::uint32_t state, const Placement& placed) const {
  return owed_[last_.back()] > 0 || !forgotten(state, last_.back(), placed);
}

std::uint32_t CellGuide::alike(std::uint32_t state, const Placement& placed) const {
  return wanted(state, placed) || meets(refusing_, state, last_.back(), placed) ? state : none;
}

// By deadline: an operation must be placed before it returns, and a chain before any of it does.
std::vector<std::uint32_t> CellGuide::order() const {
  std::vector<std::uint32_t> deadline(time_.return_place);
  for (std::uint32_t i = 0; i < time_.returned; ++i) {
    const std::uint32_t head = chains_.head(i);
    if (head < time_.returned) deadline[head] = std::min(deadline[head], time_.return_place[i]);
  }
  std::vector<std::uint32_t> order(time_.returned);
  for (std::uint32_t i = 0; i < time_.returned; ++i) order[i] = i;
  std::stable_sort(order.begin(), order.end(),
                   [&](std::uint32_t a, std::uint32_t b) { return deadline[a] < deadline[b]; });
  return order;
}

}  // namespace lockstep::sim
