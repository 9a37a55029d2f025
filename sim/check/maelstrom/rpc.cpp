#include "sim/check/maelstrom/rpc.hpp"

#include <algorithm>

namespace lockstep::sim::maelstrom {

const std::string& Rpc::type() const { return request.at("type").get_ref<const std::string&>(); }
Body Rpc::replied(std::string_view key) const { return Body::parse(member_text(reply, key)); }
std::string Rpc::origin() const { return dest + " at " + time_text(invoked); }

HistoryOperation history_operation(const Rpc& rpc, std::uint64_t id) {
  HistoryOperation operation;
  operation.id = id;
  operation.client = NodeId(client_base + 1 + rpc.client);
  operation.verb = rpc.type();
  operation.value = rpc.request.dump();
  operation.invoked = rpc.invoked;
  operation.returned = rpc.returned;
  operation.outcome = rpc.result;
  operation.swapped = rpc.replied("type") == "cas_ok";
  if (rpc.ok())
    operation.found = rpc.reply;
  else if (!rpc.reply.empty())
    operation.reason = rpc.reply;
  else
    operation.reason = rpc.result == Rpc::Result::failed ? "the node was down" : "no reply";
  return operation;
}

void Findings::report(std::string rule, Instant at, std::string text) {
  report(std::move(rule), at, std::move(text), {});
}

void Findings::report(std::string rule, Instant at, std::string text, NamedOperations operations) {
  const auto same_rule = [&](const Violation& known) { return known.rule == rule; };
  if (std::any_of(violations.begin(), violations.end(), same_rule)) return;
  violations.push_back({std::move(rule), std::move(text), nobody, at});
  violations.back().operations = std::move(operations);
}

}  // namespace lockstep::sim::maelstrom
