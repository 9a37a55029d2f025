#include "core/groups/procedures.hpp"

#include <utility>

#include "core/agenda/procedure.hpp"
#include "core/groups/transactions.hpp"
#include "core/kv/sought.hpp"

namespace lockstep::groups {

kv::Result apply_procedure(kv::Store& store, kv::Revision revision, const kv::Authorized& asked,
                           kv::Feed* feed) {
  const auto& procedure = std::get<kv::Procedure>(asked.action);
  agenda::Values values;
  for (const std::string& key : procedure.keys) {
    auto& value = values.try_emplace(values.end(), key)->second;
    if (const auto found = store.data().find(kv::Sought{key}); found != store.data().end())
      value = found->second;
  }
  auto [outcome, writes] = agenda::run(procedure.command, values);
  std::erase_if(writes, [&](const auto& write) { return write.second == values.at(write.first); });
  std::uint64_t added = 0, freed = 0;
  for (const auto& [key, value] : writes) {
    if (value && value->size() > kv::largest_value) return kv::Refused{kv::Why::too_large};
    if (value) added += kv::weight_of(key, value->size());
    if (const auto old = values.at(key)) freed += kv::weight_of(key, old->size());
  }
  const std::uint64_t weight = store.stamps().weight();
  const bool is_full =
      asked.budget && asked.budget->growth
          ? added > freed + asked.budget->growth->store
          : asked.capacity != 0 && added > freed && weight + added - freed > asked.capacity;
  if (is_full) return kv::Refused{kv::Why::store_full};
  // One by one: they may be more than a transaction has steps.
  for (auto& [key, value] : writes) {
    const kv::Verb verb = value ? kv::Verb::put : kv::Verb::erase;
    write_unjudged(store, revision, {verb, key, std::move(value).value_or("")}, feed);
  }
  return kv::Committed{revision, true, {kv::Item{{}, std::move(outcome), revision, {}}}};
}

}  // namespace lockstep::groups
