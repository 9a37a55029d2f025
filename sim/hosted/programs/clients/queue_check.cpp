#include "sim/hosted/programs/clients/queue_check.hpp"

#include <algorithm>
#include <string_view>
#include <utility>

#include "sim/hosted/programs/clients/message_verbs.hpp"

namespace lockstep::sim::programs {
namespace {

// A script may enqueue one value several times.
struct QueuedValue {
  std::vector<const HistoryOperation*> enqueues;  // that did not fail
  std::size_t deliveries = 0;
  std::size_t removals = 0;  // with those of unknown outcome
};

}  // namespace

QueueFindings check_queue(std::span<const HistoryOperation> history, std::size_t drain) {
  using enum HistoryOperation::Outcome;
  QueueFindings findings;
  std::map<std::pair<std::string_view, std::string_view>, QueuedValue> values;
  for (const HistoryOperation& one : history) {
    if (one.is(enqueue_verb) && one.outcome != failed)
      values[{one.key, one.value}].enqueues.push_back(&one);
  }
  for (std::size_t place = 0; place < history.size(); ++place) {
    const HistoryOperation& one = history[place];
    if (!one.is(dequeue_verb) || one.outcome == failed) continue;
    if (!one.found) {
      QueueFindings::Missing& missing = findings.missing[one.key];
      if (one.outcome == unknown)
        ++(place < drain ? missing.blind_dequeues : missing.blind_final_dequeues);
      continue;
    }
    QueuedValue& value = values[{one.key, *one.found}];
    const auto has_begun = [&](const HistoryOperation* enqueue) {
      // They are equal if the enqueue had been queued, and was sent just before this return.
      return enqueue->invoked_order <= one.returned_order;
    };
    if (findings.unwritten == nullptr && std::ranges::none_of(value.enqueues, has_begun))
      findings.unwritten = &one;
    ++value.removals;
    if (one.outcome != ok) continue;
    ++findings.deliveries;
    if (++value.deliveries > value.enqueues.size() && !value.enqueues.empty() &&
        findings.duplicates++ == 0)
      findings.duplicate = &one;
  }
  for (const HistoryOperation& one : history.first(drain)) {
    if (!one.is(enqueue_verb) || one.outcome != ok) continue;
    ++findings.acknowledged;
    if (std::size_t& removals = values.at({one.key, one.value}).removals; removals > 0) {
      --removals;
    } else {
      findings.missing[one.key].enqueues.push_back(&one);
    }
  }
  std::erase_if(findings.missing, [](const auto& entry) { return entry.second.enqueues.empty(); });
  return findings;
}

}  // namespace lockstep::sim::programs
