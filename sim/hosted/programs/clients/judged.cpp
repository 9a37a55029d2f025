#include "sim/hosted/programs/clients/judged.hpp"

#include <algorithm>
#include <set>

#include "sim/check/first_contents.hpp"
#include "sim/check/judging/judge.hpp"
#include "sim/hosted/programs/clients/transactions.hpp"
#include "sim/scenario/promised_models.hpp"

namespace lockstep::sim::programs {

static judging::DataType data_type_of(const ClientSettings& client, const Workload& workload) {
  const KeyType type = key_type_of(client, workload);
  if (type == KeyType::transactional_list) return judging::DataType::lists;
  return type == KeyType::set ? judging::DataType::set : judging::DataType::registers;
}

std::vector<std::string> applicable_models(const ClientSettings& client, const Workload& workload) {
  const judging::DataType type = data_type_of(client, workload);
  if (type == judging::DataType::lists) return judging::applicable_models(type, {"txn"});
  std::vector<std::string> verbs;
  for (const std::string& verb : verbs_of_workload(workload)) {
    if (is_standard_operation(verb)) verbs.push_back(verb);
    if (is_transaction(client, verb)) verbs.emplace_back("txn");
  }
  return judging::applicable_models(type, verbs);
}

std::vector<std::string> models_of_servers(const ClientSettings& client, const Scenario& scenario) {
  if (has_messages(key_type_of(client, scenario.workload))) return {};
  const judging::DataType type = data_type_of(client, scenario.workload);
  const std::vector<std::string> applicable = applicable_models(client, scenario.workload);
  std::vector<std::string> models = models_in(scenario.expect.consistency);
  for (const std::string& model : models) {
    if (const std::string why = judging::why_not_applicable(model, applicable); !why.empty())
      throw ScenarioError(scenario.file, {}, "expect.consistency", why);
  }
  if (scenario.expect.linearizable == false) {
    std::erase(models, "linearizable");
  } else if (models.empty() && type != judging::DataType::set) {
    models = {applicable.front()};
  }
  return models;
}

judging::JudgedHistory judged_history(const ClientContext& context, const ClientHistory& history) {
  const Scenario& scenario = context.scenario;
  judging::JudgedHistory judged{.type = data_type_of(context.settings, scenario.workload),
                                .models = models_of_servers(context.settings, scenario)};
  std::set<std::size_t> last_reads;
  for (const auto& [key, by_server] : history.endings.back().reads()) {
    for (const auto& [server, place] : by_server) last_reads.insert(place);
  }
  NodeId unused(client_base + scenario.workload.clients);
  for (std::size_t place = 0; place < history.operations.size(); ++place) {
    HistoryOperation one = history.operations[place];
    if (place == history.first_final) judged.settled = one.invoked;
    if (is_transaction(context.settings, one.verb)) {
      if (one.parts.empty()) add_steps(context.settings, scenario, one);  // it is under way
    } else if (!is_standard_operation(one.verb)) {
      continue;
    } else if (judged.type == judging::DataType::lists) {  // each is a transaction of one step
      const bool writes = !one.is("get");
      one.parts = {{writes, one.key, writes ? one.value : std::exchange(one.found, {})}};
    }
    if (!one.parts.empty()) {
      one.verb = "txn";
      one.key = one.value = "";
    }
    if (const auto asked = context.asked.find(one.id); asked != context.asked.end())
      one.server = asked->second;
    // The final operations go to every node, which a client with a session might never do.
    if (context.final_places.contains(place) || is_first_contents(one)) {
      judged.facts[judged.operations.size()] = {
          .session = ++unused,
          .is_unsettled = place >= history.first_final && !last_reads.contains(place)};
    }
    judged.operations.push_back(std::move(one));
  }
  if (!history.endings.back().has_all_reads()) {
    judged.set_final_read_gap("the final reads are incomplete", "see the other reasons");
    judged.may_have_settled_late = true;
  }
  return judged;
}

}  // namespace lockstep::sim::programs
