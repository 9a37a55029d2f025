#include "sim/report/diagnosis/conflicting_operations.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <string>
#include <utility>

#include "core/text/to_text.hpp"
#include "sim/report/diagnosis/trace_text.hpp"

namespace lockstep::sim::diagnosis {
namespace {

using Exchanges = std::vector<const Exchange*>;

bool includes(std::string_view text, std::string_view part) {
  return !part.empty() && text.find(part) != std::string_view::npos;
}

const std::string& verb_of(const Exchange& one) { return one.requested->traced.name; }

// The first string that is named `value`, with its quotes; empty if there is none.
std::string_view quoted_value(std::string_view text) {
  const std::string_view rest = text_after(text, "value=");
  return rest.starts_with('"') ? rest.substr(0, rest.find('"', 1) + 1) : std::string_view();
}

// Whether the text quotes a value that the operation wrote, or helped to build.
bool shows_write(std::string_view text, const Exchange& write) {
  if (verb_of(write) == "delete") return includes(text, "absent");
  const std::string_view value = quoted_value(write.request);
  if (value.empty() || verb_of(write) != "append") return includes(text, value);
  return includes(text_after(text, "\""), value.substr(1, value.size() - 2));
}

// Whether the reply is a result, as opposed to a refusal, a redirection or a timeout.
bool has_result(const Exchange& one) {
  const std::string_view type = one.reply.substr(0, one.reply.find('{'));
  if (is_client(one.requested->traced.node))
    return !type.empty() && type != "unknown" && type != "failed";
  return !type.empty() && type != "redirect" && type != "not_leader";
}

bool precedes(const Exchange& first, const Exchange& second) {
  return has_result(first) && first.answered->line < second.requested->line;
}

// The operations that match the message best. A retry may begin later, and at another node.
Exchanges named_operations(const Exchanges& operations, std::string_view message) {
  const std::string_view named = text_after(message, "#");
  const auto words = split_words(named.substr(0, named.find("cannot be linearized")));
  if (words.size() < 3) return {};
  Exchanges best;
  std::pair<bool, bool> best_rank;
  for (const Exchange* one : operations) {
    if (!has_result(*one)) continue;
    const TracedStep& begun = one->requested->traced;
    const std::string end = " to " + to_text(one->answered->traced.at) + ")";
    if (!includes(named, end) || !includes(named, words[1] + " " + begun.name)) continue;
    const bool same_caller = display_name(begun.node) == words[1];
    if (is_client(begun.node) && !same_caller) continue;
    const std::string_view found = quoted_value(one->reply);
    const std::pair rank(
        same_caller && includes(named, to_text(begun.at) + end),
        text_after(named, " found ").starts_with(found.empty() ? "absent" : found));
    if (rank > best_rank) best.clear();
    best_rank = std::max(rank, best_rank);
    if (rank == best_rank) best.push_back(one);
  }
  return best;
}

MarkedStep mark_operation(const Exchange& one, const Exchange& rejected, std::string_view remark) {
  if (has_result(one) && one.answered->line <= rejected.answered->line)
    return {one.answered, fmt::format("{} returns {}. {}", one.request, one.reply, remark)};
  return {one.requested, fmt::format("{} begins. {}", one.request, remark)};
}

// `others` use the same key, and began before the rejected operation returned.
void mark_contradicted(const Exchanges& others, const Exchange& rejected, std::string_view message,
                       std::vector<MarkedStep>& marks) {
  const std::string_view allowed = text_after(message, " is then ");
  const Exchange *write = nullptr, *read = nullptr, *source = nullptr, *last_other = nullptr;
  for (const Exchange* one : others) {
    const bool earlier = precedes(*one, rejected);
    if (shows_write(allowed, *one) && !shows_write(quoted_value(rejected.reply), *one) &&
        (earlier || write == nullptr || !precedes(*write, rejected)))
      write = one;
    if (shows_write(quoted_value(rejected.reply), *one)) source = one;
    if (earlier && verb_of(*one) == "get" && one->reply != rejected.reply) read = one;
    if (earlier && (last_other == nullptr || verb_of(*one) != verb_of(rejected) ||
                    verb_of(*last_other) == verb_of(rejected)))
      last_other = one;
  }
  const auto add = [&](const Exchange* one, std::string_view remark) {
    if (one != nullptr) marks.push_back(mark_operation(*one, rejected, remark));
  };
  // A write may be ignored until it has finished or a read has seen it.
  const bool finished = write != nullptr && precedes(*write, rejected);
  add(write, finished ? "The rejected operation begins later."
                      : "It has no result when the rejected operation begins.");
  if (read != nullptr && (!finished || (source != nullptr && !precedes(*source, *write))))
    add(read, "The rejected operation begins later, and has another result.");
  add(source, "This value appears in the rejected result.");
  if (marks.size() == 1) add(last_other, "The rejected operation begins later.");
}

// For clients that take no steps of their own.
std::vector<MarkedStep> step_at_return(const TraceIndex& trace, std::string_view message) {
  for (auto step = trace.steps.rbegin(); step != trace.steps.rend(); ++step) {
    if (includes(message, " to " + to_text(step->traced.at) + ")"))
      return {{&*step, "The rejected operation returns at the time of this step."}};
  }
  return {};
}

}  // namespace

std::vector<MarkedStep> conflicting_operations(const TraceIndex& trace, std::string_view message) {
  if (!includes(message, "cannot be linearized")) return {};
  Exchanges operations;
  for (const Exchange& one : trace.exchanges) {
    if (one.requested->trigger == nullptr) operations.push_back(&one);  // not a client's attempt
  }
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
  mark_contradicted(operations, rejected, message, marks);
  return marks;
}

}  // namespace lockstep::sim::diagnosis
