#include "sim/scenario/formats.hpp"

#include <algorithm>

#include "sim/scenario/promised_models.hpp"
#include "sim/scenario/protocol_description.hpp"
#include "sim/scenario/scenario.hpp"

namespace lockstep::hosted {

const Service* service_of(const sim::ProtocolFormat& format) {
  if (!format.definition) return nullptr;
  const auto& service = format.definition->description().service;
  return service ? &*service : nullptr;
}

const ConsistencyModel* model_of(const sim::Scenario& scenario) {
  const auto models = sim::promised_models(scenario);
  return models.empty() ? nullptr : models.front();
}

}  // namespace lockstep::hosted

namespace lockstep::sim {

bool has_role(const ProtocolFormat& format, std::string_view role) {
  const auto is_it = [&](const std::string& own) { return plays(own, role); };
  return std::any_of(format.roles.begin(), format.roles.end(), is_it) ||
         std::any_of(format.other_roles.begin(), format.other_roles.end(), is_it);
}

std::vector<std::string> with_those_of_the_world(std::vector<std::string> own, bool has_records) {
  for (const char* witness :
       {"message_lost", "message_duplicated", "message_corrupted", "message_clogged",
        "message_late", "throttled", "partitioned", "paused", "crashed", "restarted",
        "crashed_in_recovery", "clock_jumped", "clock_drifted", "kept_silent", "lied",
        "equivocated", "replayed", "forged", "twins"})
    own.emplace_back(witness);
  if (!has_records) return own;
  for (const char* witness : {"records_lost", "wiped", "torn_tail", "start_refused", "bit_flipped",
                              "misdirected", "sync_failed", "disk_stalled", "disk_full",
                              "tail_lost"})
    own.emplace_back(witness);
  return own;
}

}  // namespace lockstep::sim
