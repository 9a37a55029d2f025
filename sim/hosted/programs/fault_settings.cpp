#include "sim/hosted/programs/fault_settings.hpp"

#include <algorithm>

#include "sim/scenario/fault_traits.hpp"
#include "sim/scenario/reader.hpp"
#include "sim/scenario/scenario.hpp"
#include "sim/scenario/server_faults.hpp"
#include "sim/scenario/suggest.hpp"
#include "sim/world/faults/server_specs.hpp"

namespace lockstep::sim::programs {

void refuse_unsupported(Reader& top, const Scenario& scenario) {
  const auto refuse = [](const Value& place, const std::string& why) {
    place.fail_at_key("does not apply to servers, " + why +
                      "; leave it out, and use 'run' or 'fuzz'");
  };
  const std::pair<const char*, const char*> keys[] = {
      {"until", "whose run ends after the final reads"},
      {"processors", "whose computing takes no simulated time"},
      {"explore", "whose state cannot be copied"},
      {"schedule", "whose steps cannot be chosen"},
      {"edits", "whose packets and timers cannot be edited"}};
  for (const auto& [key, why] : keys) {
    if (const auto value = top.take(key)) refuse(*value, why);
  }
  if (!scenario.network.checksum)
    refuse(top.object("network").need("checksum"), "whose TCP and UDP have checksums");
  const auto faults = top.take("faults");
  for (const Value& fault : faults ? faults->items() : std::vector<Value>()) {
    for (const FaultTraits& kind : fault_table()) {
      const char* const why =
          kind.family == FaultTraits::Family::byzantine ? "whose messages are opaque"
          : kind.family == FaultTraits::Family::damage  ? "whose disks hold files, not records"
                                                        : nullptr;
      if (why == nullptr || find_server_spec(kind.key) != nullptr) continue;
      if (const auto value = fault.object().take(std::string(kind.key))) refuse(*value, why);
    }
  }
}

void check_server_faults(const Value& top, const Scenario& scenario, const Settings& settings) {
  std::vector<std::string> tasks;
  bool has_upgrade = false;
  for (const NodeSettings& node : settings.nodes) {
    has_upgrade = has_upgrade || !node.upgrades.empty();
    for (const auto& [name, line] : node.program.tasks) {
      if (std::ranges::count(tasks, name) == 0) tasks.push_back(name);
    }
  }
  const auto check_task = [&](const Value& place, const std::string& name) {
    if (std::ranges::count(tasks, name) > 0) return;
    place.fail(in_quotes(name) + " is not in config.tasks; " +
               (tasks.empty() ? "add its command there" : suggestion(name, tasks)));
  };
  Reader reader = top.object();
  const auto list = reader.take("faults");
  const std::vector<Value> written = list ? list->items() : std::vector<Value>();
  for (std::size_t index = 0; index < scenario.faults.size(); ++index) {
    const auto* const tell = std::get_if<Tell>(&scenario.faults[index].action);
    const auto order = tell != nullptr ? ServerOrder::of_verb(tell->verb) : std::nullopt;
    if (!order) continue;
    // The faults of a generated scenario may have been read apart from its document.
    const Value place = index < written.size() ? written[index].object().need(order->key) : top;
    if (order->key == "run") check_task(place, order->option);
    if (order->key == "upgrade" && !has_upgrade)
      place.fail("there is no version to upgrade to; add 'upgrade' to 'config'");
  }
  Reader fuzz = reader.object("fuzz");
  for (const std::string& name : read_server_fuzzing(fuzz).tasks)
    check_task(fuzz.need("tasks"), name);
}

}  // namespace lockstep::sim::programs
