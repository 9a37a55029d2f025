#include "sim/search/fuzz/shrink_episodes.hpp"

#include <algorithm>
#include <functional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "sim/check/first_contents.hpp"
#include "sim/scenario/draft.hpp"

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
  DraftFaults faults;
  Duration start, end;  // the earliest start, and about the latest end
};
using Episodes = std::vector<Episode>;

Episodes episodes_of(const Json& scenario) {
  Episodes episodes;
  for (DraftFault& fault : faults_in(scenario)) {
    const Duration lasts = fault.time_or(FaultKey::after) + fault.time_or(FaultKey::length);
    if (fault.is_sequel() && !episodes.empty()) {
      episodes.back().end = std::max(episodes.back().end, episodes.back().start + lasts);
    } else {
      episodes.push_back({{}, fault.start(), fault.start() + lasts});
    }
    episodes.back().faults.push_back(std::move(fault));
  }
  return episodes;
}

Json with_episodes(const Json& scenario, const Episodes& episodes) {
  DraftFaults faults;
  for (const Episode& one : episodes)
    faults.insert(faults.end(), one.faults.begin(), one.faults.end());
  return with_faults(scenario, std::move(faults));
}

const Json::json_pointer breaks_at("/config/breaks");

// Replaces every instant in the scenario.
Json retimed(Json scenario, const std::function<Duration(Duration)>& moved) {
  const auto move = [&](Json& object) {
    for (const char* key : {"at", "from", "until", "start", "stop"}) {
      if (object.contains(key) && object[key].is_string())
        object[key] = to_text(moved(time_under(object, key)));
    }
  };
  scenario["duration"] = to_text(moved(length_of_run(scenario)));
  DraftFaults faults = faults_in(scenario);
  for (DraftFault& fault : faults) {
    for (const FaultKey key : {FaultKey::at, FaultKey::from, FaultKey::until}) {
      if (fault.has(key)) fault.set(key, moved(fault.time_or(key)));
    }
  }
  scenario = with_faults(scenario, std::move(faults));
  if (scenario.contains(breaks_at) && scenario[breaks_at].is_array()) {
    for (Json& one : scenario[breaks_at]) move(one);
    std::erase_if(scenario[breaks_at].get_ref<Json::array_t&>(), [&](const Json& one) {
      return time_under(one, "from") >= time_under(one, "until") ||
             time_under(one, "from") == Duration() ||
             time_under(one, "until") >= length_of_run(scenario);
    });
    if (scenario[breaks_at].empty()) scenario["config"].erase("breaks");
  }
  if (!scenario.contains("workload")) return scenario;
  move(scenario["workload"]);
  if (!scenario["workload"].contains("script")) return scenario;
  for (Json& line : scenario["workload"]["script"]) move(line);
  return scenario;
}

Json ended_at(Json scenario, Duration end) {
  Episodes episodes = episodes_of(scenario);
  std::erase_if(episodes, [&](const Episode& one) { return one.start >= end; });
  for (const Json& one : scenario.value(breaks_at, Json::array())) {
    if (one.is_object() && time_under(one, "from") < end && end <= time_under(one, "until"))
      return ended_at(scenario, time_under(one, "from"));
  }
  if (scenario.contains(script_place(scenario))) {
    std::erase_if(scenario[script_place(scenario)].get_ref<Json::array_t&>(),
                  [&](const Json& line) { return time_under(line, "at") >= end; });
  }
  return retimed(with_episodes(scenario, episodes),
                 [&](Duration time) { return std::min(time, end); });
}

// Everything after the interval happens that much earlier.
Json without_interval(const Json& scenario, Duration from, Duration length) {
  return retimed(
      scenario, [&](Duration time) { return time <= from ? time : std::max(from, time - length); });
}

std::vector<HistoryOperation> suspects_in(const Look& look) {
  std::vector<HistoryOperation> named = look.history;
  std::erase_if(named, [&](const HistoryOperation& one) {
    return std::ranges::count(look.suspects, one.id) == 0;
  });
  return named;
}

// One node in place of all, and a list without one of its members.
std::vector<Json> fewer_victims(const Json& victims) {
  if (victims == "all") return {Json("leader"), Json("n1")};
  std::vector<Json> fewer;
  for (std::size_t i = 0; victims.is_array() && victims.size() > 1 && i < victims.size(); ++i)
    fewer.emplace_back(victims).erase(i);
  return fewer;
}

// Replaces the first target "it".
bool name_subject(Json& value, const std::string& subject) {
  if (value.is_structured())
    return std::any_of(value.begin(), value.end(),
                       [&](Json& one) { return name_subject(one, subject); });
  if (value != "it") return false;
  value = subject;
  return true;
}

}  // namespace

std::size_t count_episodes(const Json& scenario) { return episodes_of(scenario).size(); }

bool cuts_off_episode(const Json& scenario) {
  return std::ranges::any_of(episodes_of(scenario), [&](const Episode& one) {
    return one.faults.size() > 1 && one.end >= length_of_run(scenario);
  });
}

Candidates ended_early(const Json& scenario, const Look& seen) {
  const auto named = suspects_in(seen);
  Duration first = named.empty() ? Duration(0) : length_of_run(scenario), last;
  for (const HistoryOperation& one : named) {
    first = std::min(first, one.invoked.since_start());
    last = std::max(last, std::max(one.invoked, one.returned).since_start());
  }
  if (named.empty()) last = seen.broke ? seen.broke->since_start() : length_of_run(scenario);
  std::set<Duration> ends;
  for (const Episode& one : episodes_of(scenario)) {
    const Duration end = one.end + tenth * 2;  // a trigger fires some time after its `from`
    if (end > first && end < last) ends.insert(next_tenth(end));
  }
  while (ends.size() > 3) ends.erase(std::prev(ends.end()));
  ends.insert(next_tenth(last));
  if (last >= length_of_run(scenario) && !named.empty()) ends.insert(next_tenth(first + tenth));
  Candidates out;
  for (const Duration end : ends) {
    if (end < length_of_run(scenario)) out.push_back(ended_at(scenario, end));
  }
  return out;
}

// The workload of a round is different when the round comes first, so it gets other seeds too.
Candidates last_round_alone(const Json& scenario) {
  const Json breaks = scenario.value(breaks_at, Json::array());
  if (!breaks.is_array() || breaks.empty()) return {};
  const Duration start = time_under(breaks.back(), "until");
  Episodes episodes = episodes_of(scenario);
  std::erase_if(episodes, [&](const Episode& one) { return one.start < start; });
  Candidates out(4, without_interval(with_episodes(scenario, episodes), Duration(), start));
  for (std::size_t seed = 1; seed < out.size(); ++seed) out[seed]["seed"] = seed;
  // The same workload, with the faults of only the last round.
  out.push_back(with_episodes(scenario, episodes));
  return out;
}

Candidates without_breaks(const Json& scenario) {
  if (!scenario.contains(breaks_at)) return {};
  Candidates out(1, scenario);
  out.front()["config"].erase("breaks");
  return out;
}

// Most failures need only one fault, which is usually the last one that is left. Dropping a fault
// changes the timing of all that follows, so that one gets other seeds too.
Candidates single_episodes(const Json& scenario) {
  const Episodes episodes = episodes_of(scenario);
  Candidates out;
  for (auto one = episodes.rbegin(); one != episodes.rend(); ++one)
    out.push_back(with_episodes(scenario, {*one}));
  for (std::uint64_t seed = 1; seed <= 2 && episodes.size() > 1; ++seed)
    out.emplace_back(Json(out.front()))["seed"] = seed;
  return out;
}

Json without_episode(const Json& scenario, std::size_t index) {
  Episodes episodes = episodes_of(scenario);
  episodes.erase(episodes.begin() + static_cast<std::ptrdiff_t>(index));
  return with_episodes(scenario, episodes);
}

Candidates earlier_episode(const Json& scenario, std::size_t index, const Look& seen) {
  const auto served = std::ranges::find_if(seen.history, [](const HistoryOperation& one) {
    return one.outcome == HistoryOperation::Outcome::ok && !is_first_contents(one);
  });
  if (served == seen.history.end()) return {};
  const Episodes episodes = episodes_of(scenario);
  Duration from = next_tenth(served->returned.since_start() + tenth);
  for (std::size_t before = 0; before < index; ++before)
    from = std::max(from, episodes[before].end + tenth);
  const Duration idle = tenth * ((episodes[index].start - from).ns() / tenth.ns());
  if (idle < tenth * 3) return {};
  // Whether the last operation before the fault is a write is a matter of chance.
  return {without_interval(scenario, from, idle), without_interval(scenario, from, idle - tenth),
          without_interval(scenario, from, tenth * (idle.ns() / tenth.ns() / 2))};
}

Candidates shorter_episode(const Json& scenario, std::size_t index) {
  Episodes episodes = episodes_of(scenario);
  Episode& one = episodes[index];
  const Duration lasts = one.faults[0].time_or(FaultKey::length);
  if (one.faults.size() > 1) return {};
  Candidates out;
  for (const Duration length : {tenth, seconds(1), seconds(lasts.ns() / 2'000'000'000 + 1)}) {
    if (length * 5 > lasts * 4) continue;
    one.faults[0].set(FaultKey::length, length);
    const Duration from = one.start + length + tenth;
    out.push_back(without_interval(with_episodes(scenario, episodes), from,
                                   tenth * ((lasts - length).ns() / tenth.ns())));
  }
  return out;
}

// What a torn write keeps is random, which would make every later step a gamble.
Candidates milder_faults(const Json& scenario) {
  Candidates out;
  const DraftFaults faults = faults_in(scenario);
  for (std::size_t i = 0; i < faults.size(); ++i) {
    const FaultType type = faults[i].type();
    const Json& parameters = faults[i].parameters();
    const bool has_options = parameters.contains("who");
    const auto add = [&](Json victims, bool keeps_options) {
      DraftFault milder = faults[i];
      (keeps_options ? milder.edit_parameters()["who"] : milder.edit_parameters()) =
          std::move(victims);
      out.push_back(with_fault(scenario, i, std::move(milder)));
    };
    if (type == FaultType::crash && has_options && parameters.contains("torn"))
      add(parameters["who"], false);
    if (!type->disturbs() || type->family == FaultTraits::Family::network) continue;
    for (Json& victims : fewer_victims(has_options ? parameters["who"] : parameters))
      add(std::move(victims), has_options);
  }
  return out;
}

// A trigger that remains is part of the explanation: the failure needs that moment.
Candidates plainer_triggers(const Json& scenario) {
  Candidates out;
  DraftFaults faults = faults_in(scenario);
  for (std::size_t i = 0; i < faults.size(); ++i) {
    DraftFault& fault = faults[i];
    if (!fault.has(FaultKey::when)) continue;
    DraftFault timed = fault;
    for (const FaultKey key : {FaultKey::when, FaultKey::from, FaultKey::until, FaultKey::after})
      timed.erase(key);
    timed.set(FaultKey::at, next_tenth(fault.start()));
    timed.put_first(FaultKey::at);
    (void)name_subject(timed.edit_parameters(), fault.trigger().subject);
    out.push_back(with_fault(scenario, i, std::move(timed)));
    if (!fault.has(FaultKey::after)) continue;
    fault.erase(FaultKey::after);
    out.push_back(with_fault(scenario, i, fault));
  }
  return out;
}

Candidates suspect_scripts(const Json& scenario, const Look& seen) {
  const Instant end(length_of_run(scenario).ns());
  const auto named = suspects_in(seen);
  const auto as_script = [&](const auto& keeps) {
    std::vector<HistoryOperation> kept;
    for (const HistoryOperation& one : seen.history) {
      if (one.invoked < end && !is_first_contents(one) && keeps(one))
        kept.push_back(one);  // the final reads are automatic
    }
    return scripted(scenario, kept).value_or(scenario);
  };
  const auto shares = [&](auto member) {
    return [&named, member](const HistoryOperation& one) {
      return std::ranges::find(named, one.*member, member) != named.end();
    };
  };
  return {as_script(shares(&HistoryOperation::id)), as_script(shares(&HistoryOperation::key)),
          as_script([](const HistoryOperation&) { return true; })};
}

}  // namespace lockstep::sim
