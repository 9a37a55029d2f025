#include "sim/program/fuzz/fault_effects.hpp"

#include <algorithm>

#include "sim/program/fuzz/generation.hpp"
#include "sim/program/fuzz/subject.hpp"
#include "sim/scenario/fault_traits.hpp"
#include "sim/scenario/server_faults.hpp"

namespace lockstep::sim {
namespace {

constexpr const char* sign_of_cut = "message_cut";

bool had_effect(const std::string& kind, const Json& coverage, const Subject& subject) {
  const Json& seen = coverage.at("witnesses");
  const FaultTraits& traits =
      subject.shows_system_calls ? traits_for_servers(kind) : fault_traits(kind);
  if (!traits.sign.empty()) return seen.contains(traits.sign);
  // Unlike the connections of a library, the links of a program lose what crosses a cut.
  if (traits.is_cut && subject.needs_scenario_file) return seen.contains(sign_of_cut);
  if (kind == "traitor" && seen.contains("lied")) return true;  // in rounds, where nothing strikes
  const Json& struck = coverage.at("struck");
  return std::any_of(struck.begin(), struck.end(), [&](const Json& one) {
    const auto& action = one.at("kind").get_ref<const std::string&>();
    return action == kind || (subject.needs_scenario_file && action == traits.variant_of);
  });
}

}  // namespace

std::vector<std::string> signs_in(const Outcome& outcome) {
  std::vector<std::string> signs = outcome.witnesses;
  if (outcome.messages && outcome.messages->lost.cut > 0) signs.emplace_back(sign_of_cut);
  return signs;
}

std::vector<std::string> faults_without_effect(const CampaignPlan& plan,
                                               const CampaignResult& result) {
  if (plan.byzzfuzz) return {};  // it generates no timed faults
  const Json coverage = result.coverage.json();
  std::vector<std::string> kinds = fault_model_of(plan).kinds();
  std::erase_if(
      kinds, [&](const std::string& kind) { return had_effect(kind, coverage, subject_of(plan)); });
  return kinds;
}

void list_tolerance(const CampaignPlan& plan, CampaignResult& result) {
  const FaultModel model = fault_model_of(plan);
  if ((!model.is_narrowed() && plan.programs.empty()) || result.runs == 0 ||
      faults_without_effect(plan, result) != model.kinds())
    return;
  result.checks.skipped("the tolerance of faults", "no fault had an effect",
                        "allow more in the keys 'fuzz' and 'limits', or try more seeds");
}

}  // namespace lockstep::sim
