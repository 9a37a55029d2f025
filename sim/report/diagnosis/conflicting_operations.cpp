#include "sim/report/diagnosis/conflicting_operations.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <functional>
#include <string>
#include <tuple>
#include <utility>

#include "sim/base/member_name.hpp"
#include "sim/check/operation_label.hpp"
#include "sim/report/diagnosis/trace_text.hpp"

namespace lockstep::sim::diagnosis {
namespace {

using Exchanges = std::vector<const Exchange*>;

constexpr std::size_t most_marked_operations = 12;

bool includes(std::string_view text, std::string_view part) {
  return !part.empty() && text.find(part) != std::string_view::npos;
}

const std::string& verb_of(const Exchange& one) { return one.requested->traced.name; }

// The first string that is named `value`; empty if there is none.
std::string_view plain_value(std::string_view text) {
  const std::string_view rest = text_after(text, "value=\"");
  return rest.substr(0, rest.find('"'));
}

// Whether a reply has the value of a write, or contains it if the write appends.
bool returns_write(const Exchange& read, const Exchange& write) {
  const std::string_view found = plain_value(read.reply), written = plain_value(write.request);
  if (includes(write.reply, "swapped=false")) return false;
  return verb_of(write) == "append" ? includes(found, written) : !found.empty() && found == written;
}

bool precedes(const Exchange& first, const Exchange& second) {
  return first.has_result() && first.answered->line < second.requested->line;
}

// The exchanges that match best. A retry may begin later, and at another node.
Exchanges ending_with(const Exchanges& operations, const NamedOperation& named) {
  Exchanges best;
  std::tuple<bool, bool, bool> best_rank;
  for (const Exchange* one : operations) {
    if (!one->has_result() || named.returned != one->answered->traced.at) continue;
    const TracedStep& begun = one->requested->traced;
    const bool same_caller = begun.node == named.client;
    if (is_client(begun.node) && !same_caller) continue;
    const std::tuple rank(begun.name == named.verb, same_caller && begun.at == named.invoked,
                          plain_value(one->reply) == named.found.value_or(""));
    if (rank > best_rank) best.clear();
    best_rank = std::max(rank, best_rank);
    if (rank == best_rank) best.push_back(one);
  }
  return best;
}

MarkedStep mark_operation(const Exchange& one, const Exchange& rejected, std::string_view remark) {
  const std::string request = without_identity(one.request);
  if (one.has_result() && one.answered->line <= rejected.answered->line)
    return {one.answered, fmt::format("{} returns {}. {}", request, one.reply, remark)};
  return {one.requested, fmt::format("{} begins. {}", request, remark)};
}

const Exchange* last_where(const Exchanges& all, const std::function<bool(const Exchange&)>& test) {
  const auto found =
      std::find_if(all.rbegin(), all.rend(), [&](const Exchange* one) { return test(*one); });
  return found == all.rend() ? nullptr : *found;
}

// `others` use the same key, and began before the rejected operation returned.
void mark_contradicted(const Exchanges& others, const Exchange& rejected,
                       std::vector<MarkedStep>& marks) {
  const auto add = [&](const Exchange* one, std::string_view remark) {
    if (one != nullptr) marks.push_back(mark_operation(*one, rejected, remark));
  };
  const auto source_of = [&](const Exchange& read) {
    return last_where(others, [&](const Exchange& one) { return returns_write(read, one); });
  };
  const Exchange* source = source_of(rejected);
  add(source, "This value appears in the rejected result.");
  const auto may_conflict = [&](const Exchange& one) {
    const bool overwritten =
        source != nullptr && verb_of(*source) != "append" && precedes(one, *source);
    return precedes(one, rejected) && !overwritten;
  };
  const Exchange* missed = last_where(others, [&](const Exchange& one) {
    return may_conflict(one) && verb_of(one) != "get" && verb_of(one) != verb_of(rejected) &&
           !includes(one.reply, "swapped=false") && !returns_write(rejected, one) &&
           !(verb_of(one) == "append" && includes(rejected.reply, " bytes)"));  // abbreviated
  });
  add(missed, "The rejected operation begins later.");
  if (missed != nullptr && (source == nullptr || precedes(*source, *missed))) return;
  // A write that is unfinished or concurrent must be respected once a read has seen it.
  const Exchange* earlier = last_where(others, [&](const Exchange& one) {
    return may_conflict(one) &&
           (verb_of(rejected) != "get" || (verb_of(one) == "get" && one.reply != rejected.reply));
  });
  add(earlier, "The rejected operation begins later.");
  if (earlier != nullptr) add(source_of(*earlier), "A marked read returns this value.");
}

// For clients that take no steps of their own.
std::vector<MarkedStep> step_at_return(const TraceIndex& trace, const NamedOperation& rejected) {
  for (auto step = trace.steps.rbegin(); step != trace.steps.rend(); ++step) {
    if (rejected.returned == step->traced.at)
      return {{&*step, "The rejected operation returns at the time of this step."}};
  }
  return {};
}

// A client counts its operations from 0, and a history from 1.
const Exchange* exchange_of(const Exchanges& operations, const NamedOperation& named) {
  for (const Exchange* one : operations) {
    const TracedStep& begun = one->requested->traced;
    const std::uint64_t id = leading_number(text_after(begun.text, "#")).value_or(0);
    if (is_client(begun.node) ? begun.node == named.client && id + 1 == named.id
                              : id > scenario_request_base && id == named.id)
      return one;
  }
  const Exchanges by_time = ending_with(operations, named);
  return by_time.empty() ? nullptr : by_time.back();
}

std::vector<MarkedStep> mark_all(const Exchanges& operations, const NamedOperations& named) {
  std::vector<MarkedStep> marks;
  for (const NamedOperation& operation : named) {
    const Exchange* one = exchange_of(operations, operation);
    if (one == nullptr) continue;
    const std::string remark = fmt::format("This is {}, one of the operations that conflict.",
                                           operation_label(operation.id));
    marks.push_back(mark_operation(*one, *one, remark));
    marks.back().inferred = false;
    if (marks.size() == most_marked_operations) break;
  }
  return marks;
}

}  // namespace

std::vector<MarkedStep> conflicting_operations(const TraceIndex& trace,
                                               const NamedOperations& named) {
  Exchanges operations;
  for (const Exchange& one : trace.exchanges) {
    if (one.requested->trigger == nullptr) operations.push_back(&one);  // not a client's attempt
  }
  if (named.empty() || !named.front().is_rejected) return mark_all(operations, named);
  const Exchanges matches = ending_with(operations, named.front());
  if (matches.empty()) return step_at_return(trace, named.front());
  const Exchange& rejected = *matches.back();
  std::vector marks{mark_operation(rejected, rejected, "The check rejects this result.")};
  marks.front().inferred = matches.size() > 1;
  const std::string_view key = field_value(rejected.request, "key");
  std::erase_if(operations, [&](const Exchange* one) {
    return one == &rejected || one->reply.starts_with("failed{") ||
           one->requested->line > rejected.answered->line ||
           field_value(one->request, "key") != key;
  });
  mark_contradicted(operations, rejected, marks);
  return marks;
}

}  // namespace lockstep::sim::diagnosis
