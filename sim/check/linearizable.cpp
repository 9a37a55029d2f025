#include "sim/check/linearizable.hpp"

#include <algorithm>
#include <limits>
#include <utility>
#include <vector>

#include "sim/check/cell.hpp"
#include "sim/check/cell_solver.hpp"
#include "sim/check/explain.hpp"
#include "sim/check/operations.hpp"
#include "sim/check/rounds.hpp"

namespace lockstep::sim {

namespace {

using Action = Cell::Action;

// The operations of one key are scattered over a history that is larger than the caches.
[[gnu::always_inline]] inline void prefetch(const HistoryOperation& operation) {
  __builtin_prefetch(&operation.verb);
  __builtin_prefetch(&operation.value);
  __builtin_prefetch(&operation.invoked);
  __builtin_prefetch(&operation.found);
  __builtin_prefetch(&operation.returned_order);
}

// One key of a history as a cell.
struct KeyHistory {
  Cell cell;
  Timeline<Action> time;

  KeyHistory(std::span<const HistoryOperation> history, const KeyPart& part)
      : time(calls_of(history, part, cell)) {}

 private:
  static std::vector<Call<Action>> calls_of(std::span<const HistoryOperation> history,
                                            const KeyPart& part, Cell& cell) {
    std::vector<Call<Action>> calls;
    calls.reserve(part.operations.size());
    for (const std::uint32_t i : part.operations) {
      if (const std::size_t ahead = calls.size() + 4; ahead < part.operations.size())
        prefetch(history[part.operations[ahead]]);
      calls.push_back(call_of(history[i], i, cell_action(history[i], cell)));
    }
    return calls;
  }
};

// The operation that returned first of those that found a value before anybody began to write it;
// nothing where something is appended, for then a value may come about in many ways.
std::optional<std::uint32_t> first_out_of_nowhere(const Cell& cell, const Timeline<Action>& time) {
  std::vector<std::uint32_t> begun(cell.numbers(), std::numeric_limits<std::uint32_t>::max());
  for (const std::uint32_t i : time.by_call) {
    const Action& action = time.actions[i];
    if (action.kind == Action::Kind::append) return std::nullopt;
    if (action.kind == Action::Kind::write || action.kind == Action::Kind::swap)
      begun[action.value] = std::min(begun[action.value], time.call_place[i]);
  }
  begun[cell.initial()] = 0;
  for (std::uint32_t i = 0; i < time.returned; ++i) {
    const Action& action = time.actions[i];
    if (action.kind != Action::Kind::read && action.kind != Action::Kind::swap) continue;
    if (begun[action.expected] > time.return_place[i]) return i;
  }
  return std::nullopt;
}

// Where the history of a key goes wrong, in words.
struct Blame {
  std::uint32_t stuck = 0;  // place in the history
  std::string text;
  bool is_certain = true;
};

Blame found_out_of_nowhere(std::span<const HistoryOperation> history, std::uint32_t stuck) {
  return {stuck, describe(history[stuck]) +
                     " cannot be linearized: no write of that value had started when it returned"};
}

Blame fits_nowhere(std::span<const HistoryOperation> history, std::uint64_t stuck,
                   std::uint64_t placed, std::uint64_t returned, const std::string& state) {
  const auto place = static_cast<std::uint32_t>(stuck);
  return {place, describe(history[place]) +
                     " cannot be linearized: the longest valid order covers " +
                     std::to_string(placed) + " of the " + std::to_string(returned) +
                     " responses, and the value is then " + state};
}

// What is known of later operations moves the blame to earlier ones: without it the operation that
// fits nowhere is the first one whose result shows that something is wrong.
Blame blame(std::span<const HistoryOperation> history, const KeyPart& part,
            const SearchLimit& limit) {
  KeyHistory key(history, part);
  if (const auto nowhere = first_out_of_nowhere(key.cell, key.time))
    return found_out_of_nowhere(history, static_cast<std::uint32_t>(key.time.ids[*nowhere]));
  const SearchResult plain = Search<Cell>(key.cell, key.time, limit.with(steps_for_states)).run();
  if (plain.verdict == Verdict::violated)
    return fits_nowhere(history, *plain.stuck, plain.placed, plain.returned, plain.state);
  KeyHistory again(history, part);
  const Explanation found = explain(again.cell, again.time, limit.with(steps_for_a_prefix),
                                    CellSolver(again.cell, again.time));
  if (found.stuck)
    return fits_nowhere(history, *found.stuck, found.prefix, found.returned, found.state);
  return {part.operations.front(),
          "the history is not linearizable, but the offending operation was not identified", false};
}

}  // namespace

std::string_view name_of(Verdict verdict) {
  switch (verdict) {
    case Verdict::linearizable: return "linearizable";
    case Verdict::violated: return "violated";
    case Verdict::undecided: return "undecided";
  }
  return "?";
}

Linearizability check_linearizable(std::span<const HistoryOperation> history,
                                   const SearchLimit& limit) {
  Linearizability out;
  const std::vector<KeyPart> parts = by_key(history);
  for (const KeyPart& part : parts) out.operations += part.operations.size();
  const auto decide = [&](std::size_t part, std::uint64_t most) {
    KeyHistory key(history, parts[part]);
    CellSolver solve(key.cell, key.time);
    const SearchResult result = solve(key.cell, key.time, limit.with(most)).result;
    out.steps += result.steps;
    return result.verdict;
  };
  const std::vector<Verdict> verdicts = in_rounds(parts.size(), limit.steps, out.steps, decide);
  for (const Verdict verdict : {Verdict::violated, Verdict::undecided}) {
    const auto at = std::find(verdicts.begin(), verdicts.end(), verdict);
    if (at == verdicts.end()) continue;
    const KeyPart& part = parts[static_cast<std::size_t>(at - verdicts.begin())];
    out.verdict = verdict;
    out.key = std::string(part.key);
    out.text = "key " + out.key + ": ";
    if (verdict == Verdict::undecided) {
      out.text += "not decided within " + std::to_string(out.steps) +
                  " steps; allow more, or use more keys or fewer open operations";
    } else {
      const Blame found = blame(history, part, limit);
      out.stuck = history[found.stuck].id;
      out.text += found.text;
      out.is_stuck_certain = found.is_certain;
    }
    return out;
  }
  out.text = std::to_string(out.operations) + " operations on " + std::to_string(parts.size()) +
             (parts.size() == 1 ? " key" : " keys") + " can be linearized";
  return out;
}

}  // namespace lockstep::sim
