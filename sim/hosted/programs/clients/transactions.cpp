#include "sim/hosted/programs/clients/transactions.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>
#include <sstream>

#include "core/base/random.hpp"
#include "sim/world/purpose.hpp"
#include "sim/world/workload/key_choice.hpp"

namespace lockstep::sim::programs {

bool is_transaction(const ClientSettings& client, std::string_view verb) {
  return verb == transaction_verb && !client.is_own(verb);
}

const char* write_step_of(const ClientSettings& client) {
  return client.transacts_on_lists ? "append" : "put";
}

// Lists would grow without bound, and only the first transactions would meet an absent key. So the
// keys are replaced now and then: k1 is followed by k1.1, k1.2 and so on.
static std::string suffix_of_keys(const ClientSettings& client, const Workload& load,
                                  std::uint64_t id) {
  if (!client.transacts_on_lists) return {};
  // Four transactions have five appends on average.
  const std::uint64_t generation = 5 * (id - 1) / (4 * client.appends_per_key * load.keys);
  return generation == 0 ? "" : fmt::format(".{}", generation);
}

std::optional<std::vector<HistoryOperation::Part>> parse_steps(const ClientSettings& client,
                                                               std::string_view text) {
  std::vector<HistoryOperation::Part> parts;
  std::istringstream steps(std::string(text) + ",");
  for (std::string step; std::getline(steps, step, ',');) {
    std::string verb, key, value, rest;
    std::istringstream(step) >> verb >> key >> value >> rest;
    if (verb != (value.empty() ? "get" : write_step_of(client)) || key.empty() || !rest.empty())
      return std::nullopt;
    parts.push_back({!value.empty(), key, value.empty() ? std::nullopt : std::optional(value)});
  }
  return parts;
}

void add_steps(const ClientSettings& client, const Scenario& scenario,
               HistoryOperation& transaction) {
  if (!parse_steps(client, transaction.value)) {
    const Workload& load = scenario.workload;
    Random random(
        mix_seed(scenario.seed, static_cast<std::uint64_t>(Purpose::workload), transaction.id));
    std::vector<std::string> steps(1 + random.below(4));
    for (std::size_t i = 0; i < steps.size(); ++i) {
      std::string key = i == 0 || load.conflict_rate ? transaction.key
                                                     : fmt::format("k{}", choose_key(load, random));
      key += suffix_of_keys(client, load, transaction.id);
      steps[i] = random.below(2) == 0 ? "get " + key
                                      : fmt::format("{} {} v{}.{}", write_step_of(client), key,
                                                    transaction.id, i + 1);
    }
    transaction.value = fmt::format("{}", fmt::join(steps, ", "));
  }
  transaction.parts = parse_steps(client, transaction.value).value();
}

std::vector<HistoryOperation> with_single_writes(const ClientSettings& client,
                                                 const std::vector<HistoryOperation>& history) {
  std::vector<HistoryOperation> singles;
  for (const HistoryOperation& one : history) {
    if (one.parts.empty()) singles.push_back(one);
    std::multimap<std::string, std::string> lasting_values;
    for (const HistoryOperation::Part& part : one.parts) {
      if (!part.writes) continue;
      if (!client.transacts_on_lists) lasting_values.erase(part.key);
      lasting_values.emplace(part.key, part.value.value());
    }
    for (const auto& [key, value] : lasting_values) {
      HistoryOperation& write = singles.emplace_back(one);
      write.verb = write_step_of(client);
      write.key = key;
      write.value = value;
      write.parts.clear();
    }
  }
  return singles;
}

}  // namespace lockstep::sim::programs
