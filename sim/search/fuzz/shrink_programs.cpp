#include "sim/search/fuzz/shrink_programs.hpp"

#include <algorithm>
#include <cstdlib>
#include <functional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "sim/scenario/parse.hpp"
#include "sim/search/fuzz/shrink_edits.hpp"

namespace lockstep::sim {
namespace {

constexpr Duration tenth = milliseconds(100);

Duration time_under(const Json& object, const char* key, Duration otherwise = {}) {
  if (!object.contains(key)) return otherwise;
  return parse_duration(object[key].get<std::string>()).value_or(otherwise);
}
Duration length_of_run(const Json& scenario) {
  return time_under(scenario, "duration", seconds(10));
}
Duration next_tenth(Duration time) { return tenth * (time.ns() / tenth.ns() + 1); }

// A fault, with the faults that follow it by `after` alone.
struct Episode {
  Json faults = Json::array();
  Duration start, end;  // the earliest start, and about the latest end
};
using Episodes = std::vector<Episode>;

Episodes episodes_of(const Json& scenario) {
  Episodes episodes;
  for (const Json& fault : scenario.value("faults", Json::array())) {
    const Duration lasts = time_under(fault, "after") + time_under(fault, "for");
    if (fault.contains("after") && !fault.contains("when")) {
      episodes.back().end = std::max(episodes.back().end, episodes.back().start + lasts);
    } else {
      const Json window = fault.value("random", fault);
      const Duration start = time_under(window, "at", time_under(window, "from"));
      episodes.push_back({Json::array(), start, start + lasts});
    }
    episodes.back().faults.push_back(fault);
  }
  return episodes;
}

Json with_episodes(Json scenario, const Episodes& episodes) {
  Json& faults = scenario["faults"] = Json::array();
  for (const Episode& one : episodes)
    faults.insert(faults.end(), one.faults.begin(), one.faults.end());
  return scenario;
}

// Replaces every instant in the scenario.
Json retimed(Json scenario, const std::function<Duration(Duration)>& moved) {
  const auto move = [&](Json& object) {
    for (const char* key : {"at", "from", "until", "start", "stop"}) {
      if (object.contains(key) && object[key].is_string())
        object[key] = to_text(moved(time_under(object, key)));
    }
  };
  scenario["duration"] = to_text(moved(length_of_run(scenario)));
  for (Json& fault : scenario["faults"]) move(fault.contains("random") ? fault["random"] : fault);
  if (!scenario.contains("workload")) return scenario;
  move(scenario["workload"]);
  if (!scenario["workload"].contains("script")) return scenario;
  for (Json& line : scenario["workload"]["script"]) move(line);
  return scenario;
}

Json ended_at(Json scenario, Duration end) {
  Episodes episodes = episodes_of(scenario);
  std::erase_if(episodes, [&](const Episode& one) { return one.start >= end; });
  if (scenario.contains(script_place(scenario))) {
    std::erase_if(scenario[script_place(scenario)].get_ref<Json::array_t&>(),
                  [&](const Json& line) { return time_under(line, "at") >= end; });
  }
  return retimed(with_episodes(std::move(scenario), episodes),
                 [&](Duration time) { return std::min(time, end); });
}

// Everything after the interval happens that much earlier.
Json without_interval(const Json& scenario, Duration from, Duration length) {
  return retimed(
      scenario, [&](Duration time) { return time <= from ? time : std::max(from, time - length); });
}

// The operations that the violation's text names, as in "#12".
std::vector<HistoryOperation> named_operations(const Look& look) {
  std::set<std::uint64_t> ids;
  for (auto at = look.text.find('#'); at != std::string::npos; at = look.text.find('#', at + 1))
    ids.insert(std::strtoull(look.text.c_str() + at + 1, nullptr, 10));
  std::vector<HistoryOperation> named = look.history;
  std::erase_if(named, [&](const HistoryOperation& one) { return !ids.contains(one.id); });
  return named;
}

// One node in place of all, and a list without one of its members.
void add_fewer_victims(const Json& scenario, const Json::json_pointer& place, Candidates& out) {
  const Json& victims = scenario[place];
  if (victims.is_object() && victims.contains("who"))
    return add_fewer_victims(scenario, place / "who", out);
  if (victims == "all") {
    for (const char* one : {"leader", "n1"}) out.emplace_back(scenario)[place] = one;
  }
  for (std::size_t i = 0; victims.is_array() && victims.size() > 1 && i < victims.size(); ++i)
    out.emplace_back(scenario)[place].erase(i);
}

class ProgramShrinker {
 public:
  ProgramShrinker(Json scenario, const Trial& trial, bool liveness)
      : scenario_(std::move(scenario)), trial_(trial), liveness_(liveness) {
    if (!scenario_.contains("faults")) scenario_["faults"] = Json::array();
    tried_.insert(scenario_.dump());
  }

  // The steps that make later runs cheaper come first.
  Json run() {
    cut_short();
    drop_faults();
    while (accept(milder_faults())) {
    }
    skip_idle_time();
    shorten_faults();
    cut_short();
    drop_clients();
    drop_operations();
    drop_faults();
    cut_short();
    while (accept(plainer_triggers())) {
    }
    return std::move(scenario_);
  }

 private:
  bool accept(Candidates candidates) {
    std::erase_if(candidates, [&](const Json& one) {
      return one == scenario_ || !is_valid(one) || !tried_.insert(one.dump()).second;
    });
    if (candidates.empty() || trial_.expired()) return false;
    const auto same = trial_.first_same(candidates);
    if (same) scenario_ = std::move(candidates[*same]);
    return same.has_value();
  }

  [[nodiscard]] bool is_valid(const Json& candidate) const {
    const auto is_cut_off = [&](const Episode& one) {
      return one.faults.size() > 1 && one.end >= length_of_run(candidate);
    };
    if (liveness_ && std::ranges::any_of(episodes_of(candidate), is_cut_off)) return false;
    try {
      (void)parse_scenario("candidate", candidate.dump());
      return true;
    } catch (const ScenarioError&) {
      return false;  // for example, the workload would start after the end
    }
  }

  [[nodiscard]] Look look() const { return trial_.look(scenario_).value_or(Look()); }

  // Ends the run after a fault that may have caused the failure, or else after the failure.
  void cut_short() {
    const Look seen = look();
    const auto named = named_operations(seen);
    Duration first = named.empty() ? Duration(0) : length_of_run(scenario_), last;
    for (const HistoryOperation& one : named) {
      first = std::min(first, one.invoked.since_start());
      last = std::max(last, std::max(one.invoked, one.returned).since_start());
    }
    if (named.empty()) last = seen.broke ? seen.broke->since_start() : length_of_run(scenario_);
    std::set<Duration> ends;
    for (const Episode& one : episodes_of(scenario_)) {
      const Duration end = one.end + tenth * 2;  // a trigger fires some time after its `from`
      if (end > first && end < last) ends.insert(next_tenth(end));
    }
    while (ends.size() > 3) ends.erase(std::prev(ends.end()));
    ends.insert(next_tenth(last));
    if (last >= length_of_run(scenario_) && !named.empty()) ends.insert(next_tenth(first + tenth));
    Candidates out;
    for (const Duration end : ends) {
      if (end < length_of_run(scenario_)) out.push_back(ended_at(scenario_, end));
    }
    accept(std::move(out));
  }

  // Most failures need only one fault, which is usually the last one that is left. Dropping a fault
  // changes the timing of all that follows, so that one gets other seeds too.
  void drop_faults() {
    Episodes episodes = episodes_of(scenario_);
    Candidates out;
    for (auto one = episodes.rbegin(); one != episodes.rend(); ++one)
      out.push_back(with_episodes(scenario_, {*one}));
    for (std::uint64_t seed = 1; seed <= 2 && episodes.size() > 1; ++seed)
      out.emplace_back(Json(out.front()))["seed"] = seed;
    if (!accept(std::move(out))) {
      for (std::size_t i = episodes.size(); i-- > 0;) {
        Episodes fewer = episodes;
        fewer.erase(fewer.begin() + static_cast<std::ptrdiff_t>(i));
        if (accept({with_episodes(scenario_, fewer)})) episodes = std::move(fewer);
      }
    } else {
      accept({with_episodes(scenario_, {})});
    }
  }

  void skip_idle_time() {
    const Look seen = look();
    const auto served =
        std::ranges::find(seen.history, HistoryOperation::Outcome::ok, &HistoryOperation::outcome);
    if (served == seen.history.end()) return;
    for (std::size_t i = 0; i < episodes_of(scenario_).size(); ++i) {
      const Episodes episodes = episodes_of(scenario_);
      Duration from = next_tenth(served->returned.since_start() + tenth);
      for (std::size_t before = 0; before < i; ++before)
        from = std::max(from, episodes[before].end + tenth);
      const Duration idle = tenth * ((episodes[i].start - from).ns() / tenth.ns());
      if (idle < tenth * 3) continue;
      // Whether the last operation before the fault is a write is a matter of chance.
      accept({without_interval(scenario_, from, idle),
              without_interval(scenario_, from, idle - tenth),
              without_interval(scenario_, from, tenth * (idle.ns() / tenth.ns() / 2))});
    }
  }

  void shorten_faults() {
    for (std::size_t i = 0; i < episodes_of(scenario_).size(); ++i) {
      Episodes episodes = episodes_of(scenario_);
      Episode& one = episodes[i];
      const Duration lasts = time_under(one.faults[0], "for");
      if (one.faults.size() > 1) continue;
      Candidates out;
      for (const Duration length : {tenth, seconds(1), seconds(lasts.ns() / 2'000'000'000 + 1)}) {
        if (length * 5 > lasts * 4) continue;
        one.faults[0]["for"] = to_text(length);
        const Duration from = one.start + length + tenth;
        out.push_back(without_interval(with_episodes(scenario_, episodes), from,
                                       tenth * ((lasts - length).ns() / tenth.ns())));
      }
      accept(std::move(out));
    }
  }

  void drop_clients() {
    const Json::json_pointer place("/workload/clients");
    const auto clients = scenario_.value(place, 0U);
    Json one = scenario_;
    for (std::uint32_t c = clients; c > 1; --c) one = without_client(one, c);
    if (clients < 2 || accept({one})) return;
    for (std::uint32_t c = std::min(clients, 4U); c > 0 && scenario_[place] > 1; --c)
      accept({without_client(scenario_, c)});
  }

  // The operations that the violation names, then all of their keys, then all.
  void drop_operations() {
    if (liveness_ || !scenario_.contains("workload")) return;
    Look seen = look();
    const Instant end(length_of_run(scenario_).ns());
    const auto named = named_operations(seen);
    const auto as_script = [&](const auto& keeps) {
      std::vector<HistoryOperation> kept;
      for (const HistoryOperation& one : seen.history) {
        if (one.invoked < end && keeps(one)) kept.push_back(one);  // the final reads are automatic
      }
      return scripted(scenario_, kept).value_or(scenario_);
    };
    const auto shares = [&](auto member) {
      return [&named, member](const HistoryOperation& one) {
        return std::ranges::find(named, one.*member, member) != named.end();
      };
    };
    accept({as_script(shares(&HistoryOperation::id)), as_script(shares(&HistoryOperation::key)),
            as_script([](const HistoryOperation&) { return true; })});
    reduce_script();
  }

  void reduce_script() {
    const Json::json_pointer place = script_place(scenario_);
    if (!scenario_.contains(place)) return;
    int failures_left = 12;
    for (std::size_t chunk = scenario_[place].size() / 2; chunk > 0; chunk /= 2) {
      for (std::size_t at = 0; at < scenario_[place].size() && failures_left > 0;) {
        Json fewer = scenario_;
        auto& lines = fewer[place].get_ref<Json::array_t&>();
        const auto first = lines.begin() + static_cast<std::ptrdiff_t>(at);
        lines.erase(first, first + static_cast<std::ptrdiff_t>(std::min(chunk, lines.size() - at)));
        if (!lines.empty() && accept({std::move(fewer)})) continue;
        at += chunk;
        --failures_left;
      }
    }
  }

  // What a torn write keeps is random, which would make every later step a gamble.
  [[nodiscard]] Candidates milder_faults() const {
    Candidates out;
    for (std::size_t i = 0; i < scenario_["faults"].size(); ++i) {
      const Json& fault = scenario_["faults"][i];
      const Json::json_pointer place = Json::json_pointer("/faults") / i;
      if (fault.contains(Json::json_pointer("/crash/torn")))
        out.emplace_back(scenario_)[place / "crash"] = fault["crash"]["who"];
      for (const char* action : {"crash", "kill", "pause", "stall_disk", "slow_disk"}) {
        if (fault.contains(action)) add_fewer_victims(scenario_, place / action, out);
      }
    }
    return out;
  }

  // A trigger that remains is part of the explanation: the failure needs that moment.
  [[nodiscard]] Candidates plainer_triggers() const {
    Candidates out;
    for (std::size_t i = 0; i < scenario_["faults"].size(); ++i) {
      const Json& fault = scenario_["faults"][i];
      const Json::json_pointer place = Json::json_pointer("/faults") / i;
      if (!fault.contains("when")) continue;
      const std::string when = fault["when"].get<std::string>();
      const std::string subject = when.substr(0, when.find(' '));
      Json timed = {{"at", to_text(next_tenth(time_under(fault, "from")))}};
      for (const auto& [key, value] : fault.items()) {
        if (key == "when" || key == "from" || key == "until" || key == "after") continue;
        std::string text = value.dump();
        if (const auto it = text.find("\"it\""); it != std::string::npos)
          text.replace(it + 1, 2, subject);
        timed[key] = Json::parse(text);
      }
      out.emplace_back(scenario_)[place] = std::move(timed);
      if (fault.contains("after")) out.emplace_back(scenario_)[place].erase("after");
    }
    return out;
  }

  Json scenario_;
  const Trial& trial_;
  const bool liveness_;
  std::set<std::string> tried_;
};

}  // namespace

Json shrink_programs(Json scenario, const Trial& trial, bool liveness) {
  return ProgramShrinker(std::move(scenario), trial, liveness).run();
}

}  // namespace lockstep::sim
