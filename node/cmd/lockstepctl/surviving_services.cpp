#include "node/cmd/lockstepctl/surviving_services.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <stdexcept>
#include <utility>

#include "core/advanced_bully/records.hpp"
#include "net/storage/inspect.hpp"
#include "node/cmd/lockstepctl/cluster.hpp"
#include "node/cmd/lockstepctl/exit_codes.hpp"
#include "node/services/kinds.hpp"
#include "node/services/records.hpp"

namespace lockstep::ctl {
namespace {

// Oldest first, and perhaps with released ones. The service's log may begin in a folder of its own.
template <class Record>
std::vector<Record> service_records(const std::string& folder, node::ServiceId service) try {
  namespace storage = net::storage;
  std::map<std::uint64_t, std::string> numbered;
  if (const std::string own = fmt::format("{}/{}", folder, name_of(service));
      storage::has_segments(own)) {
    for (std::string& bytes : storage::contents(own).records)
      numbered.emplace(numbered.size() + 1, std::move(bytes));
  }
  const auto keep = [&](const storage::Tagged& record, std::uint32_t /*format*/) {
    if (record.machine == machine_id(service)) numbered[record.number] = record.bytes;
    return std::optional<std::string>();
  };
  const storage::Verdict verdict = storage::dump_shared(folder, keep, [](std::string_view) {});
  if (verdict.kind != storage::Verdict::Kind::ok &&
      verdict.kind != storage::Verdict::Kind::torn_tail)
    throw std::runtime_error(verdict.text);
  std::vector<Record> records;
  for (auto& [number, bytes] : numbered)
    records.push_back(node::decode_record<Record>(std::exchange(bytes, {}), number));
  return records;
} catch (const std::runtime_error& error) {
  throw Stop(exit_no_input, fmt::format("{}: {}", folder, error.what()));
}

// A member that was cut off has voted in epochs that nobody led.
std::optional<Epoch> highest_epoch(const std::vector<std::string>& folders) {
  std::optional<Epoch> highest;
  for (const std::string& folder : folders) {
    for (const advanced_bully::Record& record :
         service_records<advanced_bully::Record>(folder, node::ServiceId::election)) {
      Epoch epoch;
      if (const auto* ruled = std::get_if<advanced_bully::Ruled>(&record)) epoch = ruled->epoch;
      if (const auto* voted = std::get_if<advanced_bully::Voted>(&record))
        epoch = voted->vote.ballot.epoch;
      highest = std::max(highest.value_or(Epoch()), epoch);
    }
  }
  return highest;
}

std::optional<MergedMessages> merge_messages(const std::string& chosen,
                                             const std::vector<std::string>& folders) {
  bool has_records = false;
  const auto records_in = [&has_records](const std::string& folder) {
    auto records = service_records<lamport::Record>(folder, node::ServiceId::messages);
    has_records = has_records || !records.empty();
    return records;
  };
  MergedMessages merged(records_in(chosen));
  for (const std::string& folder : folders) {
    if (folder != chosen) merged.add(records_in(folder));
  }
  return has_records ? std::optional(std::move(merged)) : std::nullopt;
}

}  // namespace

SurvivingServices read_services(const std::string& chosen,
                                const std::vector<std::string>& folders) {
  SurvivingServices found;
  for (std::size_t place = 0; place < enumerator_count(node::ServiceId{}); ++place) {
    // There is no default, so a new service does not compile until it has a case.
    switch (static_cast<node::ServiceId>(place)) {
      case node::ServiceId::election: found.epoch = highest_epoch(folders); break;
      case node::ServiceId::messages: found.messages = merge_messages(chosen, folders); break;
      case node::ServiceId::files:          // stay in their directories
      case node::ServiceId::groups: break;  // SurvivingGroups merges their keys into the store
    }
  }
  return found;
}

}  // namespace lockstep::ctl
