// What clients ask for, as a script, and plainer.
#include <algorithm>
#include <map>
#include <string>

#include "core/base/time.hpp"
#include "sim/search/fuzz/shrink_edits.hpp"
#include "sim/world/subject.hpp"

namespace lockstep::sim {
namespace {

// What changes a key as a put, where few operations are left: one alone, and all of them.
void add_plain_puts(const Json& scenario, Candidates& out) {
  const Json& script = scenario["workload"]["script"];
  if (script.size() > 20) return;
  Json all = scenario;
  for (std::size_t i = 0; i < script.size(); ++i) {
    for (const char* verb : {"append", "cas"}) {
      if (!script[i].contains(verb)) continue;
      const auto changed = script[i][verb].begin();
      Json line = script[i];
      line.erase(verb);
      line["put"] = {{changed.key(), changed->is_array() ? changed->at(1) : *changed}};
      all["workload"]["script"][i] = line;
      out.push_back(scenario);
      out.back()["workload"]["script"][i] = std::move(line);
    }
  }
  out.push_back(std::move(all));
}

// The operations of a custom service may have any arguments.
bool has_key_value_form(const Json& line) {
  for (const auto& [verb, argument] : line.items()) {
    if (!argument.is_object()) continue;
    if (argument.size() != 1) return false;
    const Json& value = argument.front();
    const bool writes = (verb == "put" || verb == "append") && value.is_string();
    if (!writes && !(verb == "cas" && value.is_array() && value.size() == 2)) return false;
  }
  return true;
}

// The history holds each request as JSON. Requests after `duration` are made in any case.
Json with_scripted_requests(Json scenario, const std::vector<HistoryOperation>& history) {
  const auto duration = parse_duration(scenario.value("duration", "10 s"));
  Json script = Json::array();
  for (const HistoryOperation& operation : history) {
    if (operation.invoked.since_start() >= duration) continue;
    script.push_back({{"at", to_text(operation.invoked)},
                      {"client", operation.client.value() - client_base},
                      {"request", Json::parse(operation.value)}});
  }
  scenario["config"].erase("rate");
  scenario["config"]["script"] = std::move(script);
  return scenario;
}

}  // namespace

bool tests_program(const Json& scenario) { return subject_of(scenario).has_load_in_config; }

Json::json_pointer script_place(const Json& scenario) {
  return Json::json_pointer(subject_of(scenario).has_load_in_config ? "/config/script"
                                                                    : "/workload/script");
}

bool makes_load(const Json& scenario) {
  if (subject_of(scenario).has_load_in_config) return scenario["config"].contains("rate");
  if (!scenario.contains("workload") || scenario["workload"].empty()) return false;
  const Json& load = scenario["workload"];
  return load.contains("rate") || load.contains("think") || load.contains("operations") ||
         load.contains("preset") || !load.contains("script") || load["script"].empty();
}

std::optional<Json> scripted(const Json& scenario, const std::vector<HistoryOperation>& history) {
  if (!makes_load(scenario) || history.empty() || history.size() > 3000) return std::nullopt;
  if (subject_of(scenario).has_load_in_config) return with_scripted_requests(scenario, history);
  Json script = Json::array();
  for (const HistoryOperation& operation : history) {
    if (!operation.was_sent()) continue;
    Json line = Json::object();
    line["at"] = to_text(operation.invoked);
    line["client"] = "c" + std::to_string(operation.client.value() - client_base);
    if (operation.key.empty() && operation.verb != "post" && operation.value.starts_with('{')) {
      line[operation.verb] = Json::parse(operation.value, nullptr, false);  // of a custom service
    } else if (operation.verb == "get" || operation.verb == "delete") {
      line[operation.verb] = operation.key;
    } else if (operation.verb == "post") {
      line["post"] = operation.value;
    } else if (operation.verb == "cas") {
      const Json expected = operation.expected ? Json(*operation.expected) : Json();
      line["cas"] = {{operation.key, Json::array({expected, operation.value})}};
    } else {
      line[operation.verb] = {{operation.key, operation.value}};
    }
    script.push_back(std::move(line));
  }
  Json out = scenario;
  for (const char* key :
       {"rate", "think", "operations", "keys", "value_bytes", "mix", "start", "stop", "warm_up",
        "window", "zipf", "preset", "preload", "conflict_rate"})
    out["workload"].erase(key);
  out["workload"]["script"] = std::move(script);
  return out;
}

Candidates plainer_script(const Json& scenario) {
  Candidates out;
  if (!scenario.value("workload", Json::object()).contains("script")) return out;
  const Json& script = scenario["workload"]["script"];
  if (!std::all_of(script.begin(), script.end(), has_key_value_form)) return out;
  Json plain = scenario;
  std::map<std::string, std::string> keys, values;
  const auto key_of = [&](const std::string& key) {
    static constexpr const char* names[] = {"x", "y", "z"};
    const std::size_t count = keys.size();
    return keys.try_emplace(key, count < 3 ? names[count] : "k" + std::to_string(count + 1))
        .first->second;
  };
  const auto value_of = [&](const std::string& value) {
    return values.try_emplace(value, std::to_string(values.size() + 1)).first->second;
  };
  for (Json& line : plain["workload"]["script"]) {
    for (auto& [verb, argument] : line.items()) {
      if (verb == "get" || verb == "delete") {
        argument = key_of(argument.get<std::string>());
      } else if (argument.is_object()) {
        const std::string key = argument.begin().key();
        Json value = argument.begin().value();
        if (value.is_array()) {
          for (Json& one : value) {
            if (one.is_string()) one = value_of(one.get<std::string>());
          }
        } else {
          value = value_of(value.get<std::string>());
        }
        argument = {{key_of(key), value}};
      }
    }
  }
  out.push_back(std::move(plain));
  add_plain_puts(scenario, out);
  return out;
}

}  // namespace lockstep::sim
