#include "sim/report/diagnosis/program_moments.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string_view>
#include <utility>
#include <variant>

#include "core/text/one_line.hpp"
#include "core/text/to_text.hpp"
#include "sim/check/operations.hpp"
#include "sim/world/trace/story.hpp"

namespace lockstep::sim::diagnosis {
namespace {

using History = std::vector<HistoryOperation>;
using EventKind = ProgramEvent::Kind;

constexpr std::size_t most_named_operations = 4;
constexpr std::size_t most_moments_of_a_kind = 6;
constexpr std::size_t last_log_lines = 3;
constexpr std::size_t most_moment_bytes = 200;

bool succeeded(const HistoryOperation& one) { return one.outcome == HistoryOperation::Outcome::ok; }

std::vector<const HistoryOperation*> operations_named_by(const Violation& violation,
                                                         const History& history) {
  std::vector<const HistoryOperation*> found;
  for (const NamedOperation& named : violation.operations) {
    const auto one = std::ranges::find(history, named.id, &HistoryOperation::id);
    if (one != history.end() && found.size() < most_named_operations &&
        std::ranges::count(found, &*one) == 0)
      found.push_back(&*one);
  }
  return found;
}

// Whether the result of `read` shows the effect of `write`.
bool shows_write(const HistoryOperation& read, const HistoryOperation& write) {
  if (!read.is("get") && !read.swapped) return false;
  const std::optional<std::string>& seen = read.is("get") ? read.found : read.expected;
  if (write.is("delete")) return !seen;
  return seen &&
         (write.is("append") ? seen->find(write.value) != std::string::npos : *seen == write.value);
}

// The acknowledged write that a rejected result lacks; or else an earlier read that found
// something else; or else the write whose value it has.
const HistoryOperation* contradicted_by(const HistoryOperation& rejected, const History& history) {
  const auto last = [&](const auto& test) {
    const HistoryOperation* found = nullptr;
    for (const HistoryOperation& one : history) {
      if (&one != &rejected && one.key == rejected.key && one.invoked <= rejected.returned &&
          test(one))
        found = &one;
    }
    return found;
  };
  const auto writes = [](const HistoryOperation& one) {
    return !one.is("get") && (!one.is("cas") || one.swapped || !succeeded(one));
  };
  const HistoryOperation* source =
      last([&](const HistoryOperation& one) { return writes(one) && shows_write(rejected, one); });
  const auto binds = [&](const HistoryOperation& one) {
    const bool overwritten =
        source != nullptr && !source->is("append") && one.returned < source->invoked;
    return succeeded(one) && one.returned <= rejected.invoked && !overwritten;
  };
  const HistoryOperation* found = last([&](const HistoryOperation& one) {
    return binds(one) && writes(one) && !shows_write(rejected, one);
  });
  if (found != nullptr) return found;
  found = last([&](const HistoryOperation& one) {
    return binds(one) && one.is("get") && one.found != rejected.found;
  });
  return found != nullptr ? found : source;
}

Moment moment_of(const HistoryOperation& one, bool inferred) {
  const std::string words = named(one);
  if (one.outcome == HistoryOperation::Outcome::unknown)
    return {one.invoked, one.client, words + " begins, and gets no answer", inferred};
  if (!succeeded(one)) return {one.returned, one.client, words + " fails", inferred};
  const bool has_result = one.is("get") || one.is("cas");
  return {one.returned, one.client, has_result ? words : words + " is acknowledged", inferred};
}

// Keeps the first and the last ones.
void add_some(std::vector<Moment>& moments, const std::vector<Moment>& more) {
  for (std::size_t i = 0; i < more.size(); ++i) {
    if (i < most_moments_of_a_kind / 2 || i + most_moments_of_a_kind / 2 >= more.size())
      moments.push_back(more[i]);
  }
}

// Includes the two latest earlier ones, which may be in force or may have caused a failover.
std::vector<Moment> faults_between(Instant from, Instant to, const std::vector<TraceLine>& lines) {
  std::vector<Moment> found;
  for (const TraceLine& line : lines) {
    const auto* fault = std::get_if<TracedFault>(&line);
    if (fault == nullptr || fault->at > to || fault->kind == "skipped") continue;
    if (fault->at < from && found.size() == 2) found.erase(found.begin());
    found.push_back({fault->at, fault->nodes.empty() ? nobody : fault->nodes.front(), fault->text});
  }
  return found;
}

std::string loss_text(const ProgramEvent& lost, bool during_sync) {
  std::string words = fmt::format("{} loses {}", display_name(lost.node), lost.text);
  if (lost.since != Instant() && lost.since < lost.at)
    words += ", unsynced for " + rounded(lost.at - lost.since);
  return during_sync ? words + "; a sync had begun but not ended" : words;
}

std::vector<Moment> mishaps_between(Instant from, Instant to,
                                    const std::vector<ProgramEvent>& events) {
  std::vector<Moment> found;
  std::map<std::pair<NodeId, std::uint64_t>, const ProgramEvent*> syncs;  // in progress
  std::map<NodeId, bool> told_disk_error;
  for (const ProgramEvent& event : events) {
    if (event.at > to) break;
    if (event.kind == EventKind::sync_began) syncs[{event.node, event.id}] = &event;
    if (event.kind == EventKind::sync_ended) syncs.erase({event.node, event.id});
    if (event.kind == EventKind::started)
      std::erase_if(syncs, [&](const auto& sync) { return sync.first.first == event.node; });
    if (event.at < from) continue;
    if (event.kind == EventKind::lost) {
      const bool during_sync = std::ranges::any_of(syncs, [&](const auto& sync) {
        return sync.first.first == event.node && event.text.starts_with(sync.second->text + ":");
      });
      found.push_back({event.at, event.node, loss_text(event, during_sync)});
    } else if (event.kind == EventKind::exited ||
               (event.kind == EventKind::disk_error &&
                !std::exchange(told_disk_error[event.node], true))) {
      found.push_back({event.at, event.node, display_name(event.node) + " " + event.text});
    }
  }
  return found;
}

// A server that gives up usually says why.
void add_last_words(std::vector<Moment>& moments, const Violation& violation,
                    const std::vector<ProgramEvent>& events) {
  const auto exit = std::find_if(events.rbegin(), events.rend(), [&](const ProgramEvent& event) {
    return event.at <= violation.at && event.kind == EventKind::exited;
  });
  const NodeId node =
      violation.node == nobody && exit != events.rend() ? exit->node : violation.node;
  std::vector<Moment> words;
  for (auto event = events.rbegin(); event != events.rend() && words.size() < last_log_lines;
       ++event) {
    if (event->node == node && event->at <= violation.at && event->kind == EventKind::log &&
        !event->text.empty())
      words.push_back({event->at, node, display_name(node) + " logs: " + event->text});
  }
  moments.insert(moments.end(), words.rbegin(), words.rend());
}

}  // namespace

std::vector<Moment> moments_before(const Violation& violation, const std::vector<TraceLine>& lines,
                                   const std::vector<ProgramEvent>& events,
                                   const std::vector<HistoryOperation>& history) {
  std::vector<Moment> operations;
  const auto blamed = operations_named_by(violation, history);
  Instant from = blamed.empty() ? Instant() : violation.at;
  Instant to = blamed.empty() ? violation.at : Instant();
  const auto add = [&](const HistoryOperation& one, bool inferred) {
    operations.push_back(moment_of(one, inferred));
    from = std::min(from, one.invoked);
    to = std::max(to, operations.back().at);
  };
  if (blamed.size() == 1 && succeeded(*blamed.front())) {
    if (const auto* other = contradicted_by(*blamed.front(), history)) add(*other, true);
  }
  for (const HistoryOperation* one : blamed) add(*one, false);

  std::vector<Moment> moments;
  add_some(moments, faults_between(from, to, lines));
  if (blamed.empty()) add_last_words(moments, violation, events);
  add_some(moments, mishaps_between(from, to, events));
  moments.insert(moments.end(), operations.begin(), operations.end());
  if (blamed.empty())
    moments.push_back({violation.at, violation.node, "violated: " + violation.rule, false});
  std::ranges::stable_sort(moments, {}, &Moment::at);
  for (Moment& moment : moments) {
    const std::string whole = text::one_line(moment.text);
    moment.text = text::beginning_of(whole, most_moment_bytes);
    if (moment.text.size() < whole.size()) moment.text += "…";
  }
  return moments;
}

std::string moments_text(const Violation& violation, const std::vector<TraceLine>& lines,
                         const std::vector<HistoryOperation>& history) {
  const std::vector<ProgramEvent> events = read_program_events(lines);
  if (events.empty()) return {};
  std::string told;
  char letter = 'A';
  for (const Moment& moment : moments_before(violation, lines, events, history)) {
    told += fmt::format("  {} {:>10.6f} s  {}\n", letter++, moment.at.since_start().seconds(),
                        moment.text);
  }
  return fmt::format("events before the violation of {}:\n{}{}", text::one_line(violation.rule),
                     told, stacks_at(events, violation.node, violation.at));
}

}  // namespace lockstep::sim::diagnosis
