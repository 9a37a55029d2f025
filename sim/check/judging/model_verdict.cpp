#include "sim/check/judging/model_verdict.hpp"

#include <algorithm>
#include <utility>

#include "sim/check/linearizable.hpp"

namespace lockstep::sim::judging {

Result order_search_gave_up(std::string text) {
  const std::string remedy = "use fewer clients or operations, or more keys";
  return {Result::Verdict::undecided,
          std::move(text),
          "the search for an order reached its limit; " + remedy,
          {},
          remedy};
}

ModelVerdict judge_linearizable_registers(std::span<const HistoryOperation> history,
                                          std::uint64_t steps) {
  ModelVerdict verdict{"linearizable"};
  const Linearizability found = check_linearizable(history, SearchLimit().with(steps));
  if (found.verdict == Verdict::linearizable) {
    verdict.gap = find_gap(history, {.acknowledged = true}, accesses_for(DataType::registers));
  } else if (found.verdict == Verdict::undecided) {
    verdict.result = order_search_gave_up(found.text);
  } else {
    verdict.result = {Result::Verdict::violated, found.text, found.text};
    const auto stuck =
        std::ranges::find_if(history, [&](const auto& one) { return one.id == found.stuck; });
    if (stuck == history.end()) return verdict;
    verdict.result.conflict = {static_cast<std::uint32_t>(stuck - history.begin())};
    if (found.is_stuck_certain)
      verdict.operations.emplace_back(named_operation(*stuck)).is_rejected = true;
  }
  return verdict;
}

}  // namespace lockstep::sim::judging
