#include "sim/hosted/programs/clients/log_check.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "core/text/to_text.hpp"
#include "sim/hosted/maelstrom/kafka_check.hpp"
#include "sim/hosted/programs/clients/message_verbs.hpp"

namespace lockstep::sim::programs {
namespace {

maelstrom::Rpc request_for(const HistoryOperation& one) {
  using maelstrom::Body;
  maelstrom::Rpc rpc;
  rpc.client = one.client.value();
  rpc.result = one.outcome;
  rpc.invoked = one.invoked;
  rpc.returned = one.returned;
  if (one.is(send_verb)) {
    rpc.request = {{"type", "send"}, {"key", one.key}, {"msg", one.value}};
    if (rpc.ok()) rpc.reply = Body::object({{"offset", Body::parse(one.found.value())}}).dump();
    return rpc;
  }
  const Body pairs = Body::parse(one.found.value_or("[]"));
  rpc.request = {{"type", "poll"},
                 {"offsets", Body::object({{one.key, first_offset_of(one).value()}})}};
  rpc.reply = Body::object({{"msgs", Body::object({{one.key, pairs}})}}).dump();
  return rpc;
}

}  // namespace

std::vector<std::string> rules_of_logs() {
  return {"offset conflict", "offset order", "skipped offset"};
}

std::int64_t offset_after(const HistoryOperation& poll) {
  const std::int64_t first = first_offset_of(poll).value();
  if (!poll.found) return first;
  return std::max(first, Json::parse(*poll.found).back()[0].get<std::int64_t>() + 1);
}

std::map<std::string, std::int64_t> last_offsets(std::span<const HistoryOperation> history,
                                                 std::size_t first_final) {
  std::map<std::string, std::int64_t> offsets;
  for (std::size_t place = 0; place < history.size(); ++place) {
    const HistoryOperation& one = history[place];
    if (!one.found || !(one.is(poll_verb) || (one.is(send_verb) && place < first_final))) continue;
    const Json found = Json::parse(*one.found);
    std::int64_t& last = offsets[one.key];
    last = std::max(last, (one.is(send_verb) ? found : found.back()[0]).get<std::int64_t>());
  }
  return offsets;
}

LogFindings check_log(const ClientContext& context, std::span<const HistoryOperation> history,
                      std::size_t first_final) {
  maelstrom::History requests;
  for (std::size_t place = 0; place < history.size(); ++place) {
    const HistoryOperation& one = history[place];
    const auto asked = context.asked.find(one.id);
    const bool is_final = place >= first_final;
    const bool tells_something =
        one.is(send_verb) ? !is_final
                          : one.is(poll_verb) && one.outcome == HistoryOperation::Outcome::ok;
    if (asked == context.asked.end() || !tells_something) continue;
    maelstrom::Rpc& rpc = requests.emplace_back(request_for(one));
    rpc.is_final = is_final;
    // If any node may answer, the final polls of all nodes are one pass over the log.
    rpc.node = context.settings.reads_each_node ? asked->second.value() : 0;
    rpc.dest = fmt::format("the {}{} #{} through {}", is_final ? "final " : "", one.verb, one.id,
                           display_name(asked->second));
  }
  maelstrom::Findings found;
  maelstrom::check_logs(requests, found);
  static const std::map<std::string, std::string> names_for_servers{
      {"lost value", "lost write"}, {"aborted read", "unwritten value"}};
  for (Violation& violation : found.violations) {
    if (const auto name = names_for_servers.find(violation.rule); name != names_for_servers.end())
      violation.rule = name->second;
  }
  return {std::move(found.violations), found.doubts.empty()};
}

}  // namespace lockstep::sim::programs
