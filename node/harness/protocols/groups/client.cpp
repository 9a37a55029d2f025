#include "node/harness/protocols/groups/client.hpp"

#include <utility>

#include "sim/protocols/groups/client.hpp"
#include "sim/protocols/store/format.hpp"

namespace lockstep::processes {

void GroupsClient::meet(std::uint64_t wish, const sim::sharded::Meetings::Call& call,
                        Answered answered) {
  calls_.journal.sent(clock_.now(), self_, call.number, call.asked);
  caller_.call(call.asked, [this, wish, number = call.number,
                            tell = std::move(answered)](const kv::ClientReply& reply) {
    if (calls_.over) return;
    calls_.journal.ended(clock_.now(), self_, number, reply);
    if (const auto next = meetings_.next(wish, reply)) return meet(wish, *next, tell);
    tell([&](sim::HistoryOperation& asked) { sim::close_operation(asked, reply); });
  });
}

void GroupsClient::start(const sim::HistoryOperation& operation, Answered answered) {
  if (operation.verb == "meet")
    return meet(operation.id, meetings_.begin(sim::store::wish_of(operation)), std::move(answered));
  if (operation.verb != "transact") return caller_.start(operation, std::move(answered));
  const kv::Authorized call{
      .action = sim::sharded::transaction_of(sim::store::wish_of(operation), keys_)};
  calls_.journal.sent(clock_.now(), self_, operation.id, call);
  caller_.call(call, [this, number = operation.id,
                      tell = std::move(answered)](const kv::ClientReply& reply) {
    if (calls_.over) return;
    calls_.journal.ended(clock_.now(), self_, number, reply);
    tell([&](sim::HistoryOperation& asked) { sim::close_operation(asked, reply); });
  });
}

}  // namespace lockstep::processes
