#include "sim/protocols/groups/limited_writers.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace lockstep::sim::sharded {

void LimitedWriters::begin() {
  if (plan_.setup.limits == kv::Amount{}) return;
  const Duration beat = plan_.node.raft.heartbeat;
  console_.at(console_.now() + random_.between(beat * 2, beat * 10), [this] {
    const kv::TokenId token(kv::the_members.value() + 1 + random_.below(2));
    for (std::uint64_t left = 1 + random_.below(4); left > 0; --left) write(token);
    begin();
  });
}

kv::Step LimitedWriters::draw_step() {
  const std::uint64_t shard = 1 + random_.below(std::max(scenario_.workload.keys, 1U));
  std::string key = fmt::format("k{}/limited{}", shard, random_.below(3));
  if (random_.below(4) == 0) return {kv::Verb::erase, std::move(key)};
  const kv::Amount limits = plan_.setup.limits;
  const std::uint64_t largest = (limits.token != 0 ? limits.token : limits.store) / 2;
  return {random_.below(4) == 0 ? kv::Verb::append : kv::Verb::put, std::move(key),
          std::string(random_.below(largest + 1), 'v')};
}

void LimitedWriters::write(kv::TokenId token) {
  const std::uint32_t node =
      plan_.coordinators[random_.below(plan_.coordinators.size())].value() - 1;
  const groups::Node* const machine = console_.machine(node);
  if (machine == nullptr || machine->level() < groups::one_store_level) return;
  kv::Transaction transaction{.then = {draw_step()}};
  if (random_.below(3) == 0) {
    // The Ledger cannot see a key that one transaction both creates and deletes.
    kv::Step second = draw_step();
    if (second.key != transaction.then.front().key) transaction.then.push_back(std::move(second));
  }
  const kv::Amount limits = plan_.setup.limits;
  constexpr std::uint64_t window = 16;
  ++serial_;
  console_.request(
      node, kv::ClientRequest{kv::SessionId(1), serial_, kv::Serial(serial_.value() - window),
                              kv::Authorized{token, true, limits.store, std::move(transaction),
                                             kv::Budget{limits.token}}});
}

void LimitedWriters::hears(const groups::Reply& reply) {
  const auto* const completed = std::get_if<kv::Completed>(std::get_if<kv::Reply>(&reply));
  const auto* const refused =
      completed != nullptr ? std::get_if<kv::Refused>(&completed->result) : nullptr;
  if (refused == nullptr || !refusals_.insert(refused->why).second) return;
  if (refused->why == kv::Why::store_full) console_.narrate("store_full", "the store is full");
  if (refused->why == kv::Why::over_quota)
    console_.narrate("over_quota", "a token has reached its quota");
}

}  // namespace lockstep::sim::sharded
