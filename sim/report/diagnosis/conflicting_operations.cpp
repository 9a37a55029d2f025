#include "sim/report/diagnosis/conflicting_operations.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <functional>
#include <string>
#include <utility>

#include "core/text/to_text.hpp"
#include "sim/base/member_name.hpp"
#include "sim/check/operation_label.hpp"
#include "sim/report/diagnosis/trace_text.hpp"

namespace lockstep::sim::diagnosis {
namespace {

using Exchanges = std::vector<const Exchange*>;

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

// The operations that match the message best. A retry may begin later, and at another node.
Exchanges named_operations(const Exchanges& operations, std::string_view message) {
  const std::string_view named = text_after(message, "#");
  const auto words = split_words(named.substr(0, named.find("cannot be linearized")));
  if (words.size() < 3) return {};
  Exchanges best;
  std::pair<bool, bool> best_rank;
  for (const Exchange* one : operations) {
    if (!one->has_result()) continue;
    const TracedStep& begun = one->requested->traced;
    const std::string end = " to " + to_text(one->answered->traced.at) + ")";
    if (!includes(named, end) || !includes(named, words[1] + " " + begun.name)) continue;
    const bool same_caller = display_name(begun.node) == words[1];
    if (is_client(begun.node) && !same_caller) continue;
    const std::string_view found = plain_value(one->reply);
    const std::pair rank(same_caller && includes(named, to_text(begun.at) + end),
                         text_after(named, " found ")
                             .starts_with(found.empty() ? "absent" : fmt::format("\"{}\"", found)));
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
std::vector<MarkedStep> step_at_return(const TraceIndex& trace, std::string_view message) {
  for (auto step = trace.steps.rbegin(); step != trace.steps.rend(); ++step) {
    if (includes(message, " to " + to_text(step->traced.at) + ")"))
      return {{&*step, "The rejected operation returns at the time of this step."}};
  }
  return {};
}

// `text` starts with a label and a caller. A client counts its operations from 0, a history from 1.
const Exchange* labelled_operation(const Exchanges& operations, std::string_view text) {
  const auto words = split_words(text.substr(0, 60));
  if (words.size() < 2 || !parse_endpoint_name(words[1])) return nullptr;
  for (const Exchange* one : operations) {
    const TracedStep& begun = one->requested->traced;
    const std::uint64_t id = leading_number(text_after(begun.text, "#")).value_or(0);
    if (is_client(begun.node)
            ? display_name(begun.node) == words[1] && std::to_string(id + 1) == words[0]
            : id > scenario_request_base && operation_label(id) == "#" + words[0])
      return one;
  }
  const Exchanges by_time = named_operations(operations, text);
  return by_time.empty() ? nullptr : by_time.back();
}

std::vector<MarkedStep> all_named_operations(const Exchanges& operations,
                                             std::string_view message) {
  std::vector<MarkedStep> marks;
  for (std::size_t at = message.find('#'); at != std::string_view::npos;) {
    const std::size_t start = std::exchange(at, message.find('#', at + 1));
    const std::string_view text = message.substr(start, at - start);
    const Exchange* one = labelled_operation(operations, text);
    if (one == nullptr) continue;
    const std::string remark = fmt::format("This is {}, one of the operations that conflict.",
                                           text.substr(0, text.find(' ')));
    marks.push_back(mark_operation(*one, *one, remark));
    marks.back().inferred = false;
  }
  return marks;
}

}  // namespace

std::vector<MarkedStep> conflicting_operations(const TraceIndex& trace, std::string_view message) {
  Exchanges operations;
  for (const Exchange& one : trace.exchanges) {
    if (one.requested->trigger == nullptr) operations.push_back(&one);  // not a client's attempt
  }
  if (!includes(message, "cannot be linearized")) return all_named_operations(operations, message);
  const Exchanges named = named_operations(operations, message);
  if (named.empty()) return step_at_return(trace, message);
  const Exchange& rejected = *named.back();
  std::vector marks{mark_operation(rejected, rejected, "The check rejects this result.")};
  marks.front().inferred = named.size() > 1;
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
