#include "core/groups/calls.hpp"

#include <utility>

#include "core/base/overloaded.hpp"
#include "core/groups/patch.hpp"
#include "core/wire/codec.hpp"

namespace lockstep::groups {
namespace {

bool is_worth_packing(const Call& call) {
  if (const auto* request = std::get_if<kv::ClientRequest>(&call))
    return is_procedure(request->operation);
  return std::holds_alternative<Prepare>(call) || std::holds_alternative<Decide>(call) ||
         std::holds_alternative<Commit>(call);
}

std::optional<LoggedCall> decode_unpacked(std::string_view command) {
  std::optional<LoggedCall> entry(std::in_place);
  wire::Reader reader(command);
  reader.get(entry->call);
  if (!reader.complete()) reader.get(entry->floor);
  if (!reader.complete()) entry.reset();
  return entry;
}

}  // namespace

std::optional<LoggedCall> decode_entry(std::string_view command) {
  if (!command.starts_with(char{PackedEntry::marker})) return decode_unpacked(command);
  const auto patch = wire::decode<std::string>(command.substr(1));
  const auto unpacked = patch ? apply_patch({}, *patch) : std::nullopt;
  return unpacked ? decode_unpacked(*unpacked) : std::nullopt;
}

std::optional<PackedEntry> pack_entry(const Call& call, kv::Revision floor) {
  constexpr std::size_t longest_header = 4;  // the marker and the size of the patch
  if (!is_worth_packing(call)) return std::nullopt;
  std::string bytes;
  wire::encode(call, bytes);
  if (floor != kv::Revision{}) wire::encode(floor, bytes);
  auto patch = make_patch({}, bytes);
  if (!patch || patch->size() + longest_header >= bytes.size()) return std::nullopt;
  return PackedEntry{*std::move(patch)};
}

Destination destination_of(const Call& call) {
  const auto first_of = [](const auto& all, const auto& key_of) {
    return all.empty() ? Destination(map_group) : Destination(key_of(all.front()));
  };
  const auto itself = [](const std::string& key) { return key; };
  const auto its_key = [](const Intent& intent) { return intent.key; };
  return std::visit(Overloaded{[&](const kv::ClientRequest& one) {
                                 return first_of(keys_of(one.operation), itself);
                               },
                               [&](const Prepare& one) { return first_of(one.keys, itself); },
                               [&](const Commit& one) { return first_of(one.intents, its_key); },
                               [](const Release& one) { return Destination(one.key); },
                               [](const Raise& one) { return Destination(one.key); },
                               [](const CheckLock& one) { return Destination(one.key); },
                               [](const Placed& /*one*/) { return Destination(map_group); },
                               [](const CheckFence& /*one*/) { return Destination(system_group); },
                               [](const Take& one) { return Destination(one.move.to); },
                               [](const Install& one) { return Destination(one.move.to); },
                               []<class Other>(const Other& one) {
                                 if constexpr (requires { one.group; })
                                   return Destination(one.group);
                                 else if constexpr (requires { one.range; })
                                   return Destination(one.range.from);
                                 else if constexpr (requires { one.id.home; })
                                   return Destination(one.id.home);
                                 else if constexpr (requires { one.move.from; })
                                   return Destination(one.move.from);
                                 else
                                   return Destination(map_group);
                               }},
                    call);
}

}  // namespace lockstep::groups
