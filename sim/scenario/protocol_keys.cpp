#include "sim/scenario/protocol_keys.hpp"

#include <algorithm>
#include <utility>

#include "sim/scenario/formats.hpp"
#include "sim/scenario/key.hpp"

namespace lockstep::sim {
namespace {

constexpr std::pair<std::string_view, const char*> meanings_of_operations[] = {
    {"put", "Writes a value. Example: `{ \"x\": \"1\" }`."},
    {"get", "Reads this key."},
    {"delete", "Deletes this key."},
    {"append", "Appends to a value. Example: `{ \"x\": \"1\" }`."},
    {"cas",
     "Compares and swaps. Example: `{ \"x\": [\"old\", \"new\"] }`, with `null` for an absent "
     "key."},
    {"post", "Posts this text to the message log."},
    {"add", "Adds an element to a [set](protocols/store.md#workloads)."},
    {"list", "Reads a [set](protocols/store.md#workloads) page by page."},
    {"transact", "Runs a [transaction](protocols/store.md#workloads) of appends and reads."},
    {"write", "Changes [watched keys](protocols/store.md#workloads) in one transaction."},
    {"watch", "Asks for the [changes](protocols/store.md#workloads) since the last response."},
    {"lock", "Tries to acquire a [lock](protocols/store.md#workloads), and writes under it."},
    {"revoke", "Replaces and revokes the newest [access token](protocols/store.md#workloads)."},
    {"use", "Sends a request with or without an [access token](protocols/store.md#workloads)."},
    {"meet", "Books a [meeting](protocols/sharded_raft_scenarios.md#workloads) in the calendar."}};

}  // namespace

void declare_script_operations(const Reader& workload, const ProtocolFormat& format) {
  for (const auto& [verb, meaning] : meanings_of_operations) {
    if (std::ranges::count(format.operations, verb) > 0)
      key::declare(workload, "script[]." + std::string(verb), "operation", meaning);
  }
}

}  // namespace lockstep::sim
