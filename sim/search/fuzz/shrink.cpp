#include "sim/search/fuzz/shrink.hpp"

#include <algorithm>
#include <array>
#include <iterator>
#include <set>
#include <string>
#include <utility>

#include "sim/scenario/draft.hpp"
#include "sim/scenario/generated.hpp"
#include "sim/scenario/write_json.hpp"
#include "sim/search/fuzz/shrink_care.hpp"
#include "sim/search/fuzz/shrink_edits.hpp"
#include "sim/search/fuzz/shrink_episodes.hpp"
#include "sim/search/fuzz/shrink_limits.hpp"
#include "sim/search/fuzz/shrink_rounds.hpp"
#include "sim/world/registry.hpp"
#include "sim/world/run_check.hpp"
#include "sim/world/subject.hpp"

namespace lockstep::sim {
namespace {

constexpr std::size_t most_paired = 10;   // faults or operations
constexpr std::uint64_t other_seeds = 5;  // 1 and up, tried where nothing helps any more
constexpr int slow_script_failures = 12;  // slow runs that one reduction of a script may waste

std::size_t list_size(const Json& scenario, const Json::json_pointer& place) {
  return scenario.contains(place) ? scenario.at(place).size() : 0;
}
const Json::json_pointer faults_at("/faults");

std::uint64_t count_values(const Json& json) {
  if (!json.is_structured()) return 1;
  std::uint64_t count = 1;
  for (const Json& item : json) count += count_values(item);
  return count;
}

// Smaller is simpler, the first difference decides.
using Size = std::array<std::uint64_t, 7>;
Size size_of(const Json& scenario) {
  static const Json::json_pointer clients_at("/workload/clients");
  const auto duration = parse_duration(scenario.value("duration", "10 s"));
  std::uint64_t values = 0, characters = 0, figures = 0;
  for (const auto& [key, value] : scenario.get_ref<const Json::object_t&>()) {
    if (key == "title" || key == "why" || key == "seed" || key == "duration") continue;
    const std::string text = write_json(value);
    values += count_values(value);
    characters += key.size() + text.size();
    figures += count_figures(text);
  }
  return {makes_load(scenario) ? 1u : 0u,
          list_size(scenario, faults_at) + list_size(scenario, script_place(scenario)) +
              scenario.value("nodes", 3u) +
              (scenario.contains(clients_at) ? scenario.value(clients_at, 0u) : 0u),
          values,
          static_cast<std::uint64_t>(duration.value_or(Duration(0)).ns()),
          characters,
          figures,
          count_rounds(scenario)};
}

Json without_items(Json scenario, const Json::json_pointer& place, std::size_t begin,
                   std::size_t end) {
  Json& list = scenario[place];
  list.erase(list.begin() + static_cast<std::ptrdiff_t>(begin),
             list.begin() + static_cast<std::ptrdiff_t>(end));
  return scenario;
}

// A list without its halves, quarters, … or single items; what comes last matters least.
Candidates without_chunks(const Json& scenario, const Json::json_pointer& place,
                          std::size_t chunk) {
  Candidates out;
  const std::size_t size = list_size(scenario, place);
  for (std::size_t end = size; end > 0; end -= std::min(end, chunk))
    out.push_back(without_items(scenario, place, end - std::min(end, chunk), end));
  return out;
}

// A short list without any two: one may be there only for the other.
Candidates without_pairs(const Json& scenario, const Json::json_pointer& place) {
  Candidates out;
  const std::size_t size = list_size(scenario, place);
  if (size > most_paired) return out;
  for (std::size_t later = size; later > 1; --later) {
    for (std::size_t earlier = later - 1; earlier > 0; --earlier) {
      out.push_back(scenario);
      out.back()[place].erase(later - 1);
      out.back()[place].erase(earlier - 1);
    }
  }
  return out;
}

void keep_allowed(Candidates& candidates, const Json& original, Care care) {
  std::erase_if(candidates, [&](const Json& one) { return !bears(one, care); });
  keep_declared(candidates, original);
  keep_fair(candidates, original);
}

void keep_simpler(Candidates& candidates, const Size& than, Care care) {
  for (Json& one : candidates) claim(one, care);
  std::erase_if(candidates, [&](const Json& one) { return size_of(one) >= than; });
}

std::size_t hash_of_candidate(const Json& scenario) {
  return std::hash<std::string>()(write_json(scenario));
}

class Shrinker {
 public:
  Shrinker(Json scenario, const Trial& trial, bool recovery)
      : scenario_(std::move(scenario)),
        trial_(trial),
        has_few_runs_(subject_of(scenario_).run_cost == RunCost::high),
        recovery_(recovery),
        care_(has_few_runs_ ? Care::none : care_for(scenario_, recovery)) {}

  Json run() {
    if (has_few_runs_) {
      scenario_.emplace("faults", Json::array());
      run_passes();
      return std::move(scenario_);
    }
    Json claimed = scenario_;
    claim(claimed, care_);
    accept_any({claimed});
    do {
      seeds_ = 0;
      while (run_passes()) {
      }
      seeds_ = other_seeds;
    } while (run_passes());
    return std::move(scenario_);
  }

 private:
  enum class PassCost : std::uint8_t {
    many_runs,
    few_runs  // a coarser pass, for a subject that cannot afford the others
  };
  struct Pass {
    void (Shrinker::*run)();
    PassCost cost;
    bool is_detail = false;  // so it is not worth other seeds
  };

  // Returns whether another round may help. The passes that need few runs, or that make later runs
  // cheaper, come first.
  bool run_passes() {
    using enum PassCost;
    static constexpr Pass passes[] = {
        {&Shrinker::cut_short, many_runs},
        {&Shrinker::end_early, few_runs},
        {&Shrinker::apply<last_round_alone>, few_runs},
        {&Shrinker::drop_composed_messages, many_runs, true},
        {&Shrinker::drop_faults, many_runs},
        {&Shrinker::drop_episodes, few_runs},
        {&Shrinker::apply<without_breaks>, few_runs},
        {&Shrinker::repeat<milder_faults>, few_runs},
        {&Shrinker::compress_time, few_runs},
        {&Shrinker::end_early, few_runs},
        {&Shrinker::repeat<fewer_clients>, few_runs},
        {&Shrinker::drop_strategies, many_runs},
        {&Shrinker::repeat<plainer_rounds>, many_runs},
        {&Shrinker::repeat<plainer_adversary>, many_runs},
        {&Shrinker::drop_operations, many_runs},
        {&Shrinker::keep_suspect_operations, few_runs},
        {&Shrinker::repeat<fewer_nodes>, many_runs},
        {&Shrinker::repeat<fewer_clients>, many_runs},
        {&Shrinker::repeat<fewer_keys>, many_runs},
        {&Shrinker::drop_faults, many_runs},
        {&Shrinker::drop_episodes, few_runs},
        {&Shrinker::end_early, few_runs},
        {&Shrinker::repeat<plainer_triggers>, few_runs},
        {&Shrinker::apply<joined_faults>, many_runs, true},
        {&Shrinker::apply<plainer_faults>, many_runs, true},
        {&Shrinker::apply<plainer_script>, many_runs, true},
        {&Shrinker::repeat<rounder>, many_runs, true},
    };
    const std::uint64_t before = accepted_;
    for (const Pass& pass : passes) {
      if (trial_.expired()) return false;
      const bool suits = pass.cost == (has_few_runs_ ? few_runs : many_runs);
      if (suits && (seeds_ == 0 || !pass.is_detail)) (this->*pass.run)();
    }
    return accepted_ > before;
  }

  // Takes the first candidate that is simpler and fails in the same way. Slow runs get only one
  // round, which ends without a measure of size.
  bool accept(Candidates candidates) {
    if (has_few_runs_ || candidates.empty()) return accept_any(std::move(candidates));
    const Size size = size_of(scenario_);
    // Examining a candidate can cost as much as running it, and often an early one is taken.
    std::ptrdiff_t count = 8;
    for (auto next = candidates.begin(); next != candidates.end() && !trial_.expired();
         count *= 2) {
      const auto end = next + std::min(count, candidates.end() - next);
      Candidates batch(std::make_move_iterator(next), std::make_move_iterator(end));
      next = end;
      keep_simpler(batch, size, care_);
      if (accept_any(std::move(batch))) return true;
    }
    return false;
  }

  // Every candidate of every pass comes through here.
  bool accept_any(Candidates candidates) {
    if (trial_.expired()) return false;
    const auto is_known = [&](const Json& one) {
      return one == scenario_ || rejected_.contains(hash_of_candidate(one));
    };
    if (seeds_ == 0) std::erase_if(candidates, is_known);
    if (has_few_runs_)
      std::erase_if(candidates, [&](const Json& one) { return !is_sensible(one); });
    keep_allowed(candidates, scenario_, care_);
    if (seeds_ > 0) {
      candidates = with_other_seeds(candidates);
      std::erase_if(candidates, is_known);
    }
    if (candidates.empty()) return false;
    const auto same = trial_.first_same(candidates);
    for (std::size_t i = 0; i < same.value_or(candidates.size()); ++i)
      rejected_.insert(hash_of_candidate(candidates[i]));
    if (!same) return false;
    scenario_ = std::move(candidates[*same]);
    ++accepted_;
    return true;
  }

  [[nodiscard]] bool is_sensible(const Json& candidate) const {
    if (recovery_ && cuts_off_episode(candidate)) return false;
    try {
      (void)read_generated("candidate", candidate);
      return true;
    } catch (const ScenarioError&) {
      return false;  // for example, the workload would start after the end
    }
  }

  [[nodiscard]] Candidates with_other_seeds(const Candidates& candidates) const {
    Candidates out;
    for (const Json& candidate : candidates) {
      for (std::uint64_t seed = 1; seed <= seeds_; ++seed)
        out.emplace_back(candidate)["seed"] = seed;
    }
    return out;
  }

  [[nodiscard]] Look look() const { return trial_.look(scenario_).value_or(Look()); }

  template <Candidates (*edit)(const Json&)>
  void apply() {
    accept(edit(scenario_));
  }
  template <Candidates (*edit)(const Json&)>
  void repeat() {
    while (accept(edit(scenario_))) {
    }
  }

  void reduce(const Json::json_pointer& place) {
    for (std::size_t chunk = std::max<std::size_t>(1, list_size(scenario_, place) / 2); chunk > 0;
         chunk /= 2) {
      while (accept(without_chunks(scenario_, place, chunk))) {
      }
    }
    while (accept(without_pairs(scenario_, place))) {
    }
  }

  // Tries each chunk only once, and gives up early.
  void reduce_briefly(const Json::json_pointer& place) {
    int failures_left = slow_script_failures;
    for (std::size_t chunk = list_size(scenario_, place) / 2; chunk > 0; chunk /= 2) {
      for (std::size_t at = 0; at < list_size(scenario_, place) && failures_left > 0;) {
        Json fewer =
            without_items(scenario_, place, at, std::min(at + chunk, list_size(scenario_, place)));
        if (!fewer[place].empty() && accept({std::move(fewer)})) continue;
        at += chunk;
        --failures_left;
      }
    }
  }

  void cut_short() {
    if (!recovery_) accept(shorter(scenario_, look().broke));
  }

  void end_early() { accept(ended_early(scenario_, look())); }

  void drop_faults() { reduce(faults_at); }

  void drop_episodes() {
    accept(single_episodes(scenario_));
    for (std::size_t i = count_episodes(scenario_); i-- > 0;)
      accept({without_episode(scenario_, i)});
  }

  void compress_time() {
    const Look seen = look();
    const std::size_t episodes = count_episodes(scenario_);
    for (std::size_t i = 0; i < episodes; ++i) accept(earlier_episode(scenario_, i, seen));
    for (std::size_t i = 0; i < episodes; ++i) accept(shorter_episode(scenario_, i));
  }

  // Tries other seeds at once, because a long list of strategies slows down all later steps.
  void drop_strategies() {
    repeat<fewer_strategies>();
    const std::uint64_t seeds = std::exchange(seeds_, other_seeds);
    if (seeds == 0) repeat<fewer_strategies>();
    seeds_ = seeds;
  }

  // Any change would make the traitors compose other messages, so these are written down first.
  void drop_composed_messages() {
    if (!scenario_.contains("adversary")) return;
    if (scenario_["adversary"].contains("compose"))
      accept_any(with_scripted_messages(scenario_, look().composed));
    reduce(Json::json_pointer("/adversary/sends"));
  }

  void drop_operations() {
    const auto script = makes_load(scenario_) ? scripted(scenario_, look().history) : std::nullopt;
    if (script) accept({*script});
    reduce(script_place(scenario_));
  }

  void keep_suspect_operations() {
    if (recovery_) return;  // only a generated workload shows that servers make no progress
    accept(suspect_scripts(scenario_, look()));
    reduce_briefly(script_place(scenario_));
  }

  Json scenario_;
  const Trial& trial_;
  const bool has_few_runs_;  // to spend, because each is expensive
  const bool recovery_;
  const Care care_;
  std::uint64_t seeds_ = 0, accepted_ = 0;
  std::set<std::size_t> rejected_;  // hashes of the candidates that did not fail in the same way
};

}  // namespace

Json shrink(Json scenario, const Trial& trial, bool recovery) {
  return Shrinker(std::move(scenario), trial, recovery).run();
}

std::vector<std::vector<Json>> simpler(const Json& scenario, const std::optional<Look>& seen,
                                       bool recovery) {
  std::vector<Candidates> steps;
  const Care care = care_for(scenario, recovery);
  const auto add = [&](Candidates some) {
    keep_simpler(some, size_of(scenario), care);
    keep_allowed(some, scenario, care);
    steps.push_back(std::move(some));
  };
  const auto add_without = [&](const Json::json_pointer& place) {
    Candidates all;
    for (std::size_t chunk = (list_size(scenario, place) + 1) / 2; chunk > 0; chunk /= 2) {
      for (Json& one : without_chunks(scenario, place, chunk)) all.push_back(std::move(one));
    }
    for (Json& one : without_pairs(scenario, place)) all.push_back(std::move(one));
    add(std::move(all));
  };
  add(recovery ? Candidates() : shorter(scenario, seen ? seen->broke : std::nullopt));
  add_without(faults_at);
  const auto script = seen ? scripted(scenario, seen->history) : std::nullopt;
  add(script ? Candidates{*script} : Candidates());
  add_without(script_place(scenario));
  for (const auto& edit :
       {fewer_nodes, fewer_clients, fewer_keys, joined_faults, plainer_faults, plainer_script,
        plainer_rounds, fewer_strategies, rounder, plainer_adversary})
    add(edit(scenario));
  return steps;
}

static bool has_registers(const Json& scenario) {
  return std::any_of(protocols().begin(), protocols().end(), [&](const Protocol& protocol) {
    const auto& rules = protocol.format.rules;
    return protocol.format.name == scenario.value("protocol", "") &&
           std::count(rules.begin(), rules.end(), "linearizability") > 0;
  });
}

Json stripped(Json scenario, const RunEnd& end) {
  for (const char* key : {"sweep", "until"}) scenario.erase(key);
  if (scenario.contains("calm") && end.rule != "progress")
    scenario["calm"].erase("progress_within");
  // A longer or shorter run is not a longer or shorter phase of faults.
  Draft draft = draft_of(std::move(scenario));
  for (DraftFault& fault : draft.faults) {
    if ((fault.has(FaultKey::every) || fault.has(FaultKey::random)) && !fault.has(FaultKey::until))
      fault.set_written(FaultKey::until, draft.settings.value("duration", "10 s"));
  }
  scenario = written_scenario(std::move(draft));
  Json expect = Json::object();
  const Json before = scenario.value("expect", Json::object());
  if (end.rule == "linearizability") expect["linearizable"] = true;
  // Nobody asks whether the history is linearizable where something else broke; asking takes time.
  if (end.kind == RunEnd::Kind::violated && end.rule != "linearizability" &&
      scenario.contains("workload") && has_registers(scenario))
    expect["linearizable"] = false;
  const bool steady = end.rule == "steady leader" || end.rule == "follower left behind";
  if ((rests_on_recovery(scenario, end.rule) || steady) && before.contains("recovers_within"))
    expect["recovers_within"] = before["recovers_within"];
  if (steady) expect["steady"] = true;
  for (const char* key : {"ignore", "consistency", "converges_within"}) {
    if (before.contains(key)) expect[key] = before[key];
  }
  if (is_of_claim(end.rule) && before.contains("may_violate"))
    expect["may_violate"] = before["may_violate"];
  if (is_of_claim(end.rule)) {
    expect.update(end.assertion.empty() ? claim_told_of(before, end.rule, end.text)
                                        : only_assertion(before, end.assertion));
  }
  scenario.erase("expect");
  if (!expect.empty()) scenario["expect"] = expect;
  return scenario;
}

Json told(Json scenario, const RunEnd& end) {
  Json out = Json::object();
  out["format"] = 1;
  const bool rule = end.kind == RunEnd::Kind::violated;
  out["title"] = rule ? "Found by fuzzing: the rule \"" + end.rule + "\" breaks"
                      : "Found by fuzzing: a run that " + std::string(name_of(end.kind));
  out["why"] = end.text;
  for (const auto& [key, value] : scenario.items()) {
    const bool nothing = key == "faults" && value.empty();
    if (key != "format" && key != "title" && key != "why" && key != "expect" && !nothing)
      out[key] = value;
  }
  Json expect = scenario.value("expect", Json::object());
  if (expect.value("linearizable", true) == false) expect.erase("linearizable");
  if (rule && !is_of_claim(end.rule)) expect["violates"] = end.rule;
  if (!expect.empty()) out["expect"] = expect;
  return out;
}

}  // namespace lockstep::sim
