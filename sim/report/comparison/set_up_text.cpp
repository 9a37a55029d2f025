#include "sim/report/comparison/set_up_text.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cctype>
#include <nlohmann/json.hpp>

namespace lockstep::sim {
namespace {

using Settings = nlohmann::ordered_json;

constexpr std::size_t most_listed_settings = 10, longest_setting = 260;

std::string key_in_words(std::string key) {
  for (const std::string_view group : {"config.", "values.", "workload.", "network."}) {
    if (key.starts_with(group)) key.erase(0, group.size());
  }
  if (const auto at = key.find("s[0]"); at != key.npos) key.erase(at, 4);
  std::ranges::replace(key, '_', ' ');
  std::ranges::replace(key, '.', ' ');
  return key;
}

std::string text_in_words(std::string text) {
  for (auto at = text.find("..", 1); at != text.npos; at = text.find("..", at + 1)) {
    if (std::isdigit(static_cast<unsigned char>(text[at + 2])) != 0) text.replace(at, 2, "–");
  }
  // A number stays on the line of its unit.
  if (const auto at = text.rfind(' ');
      at != text.npos && at > 0 && std::isdigit(static_cast<unsigned char>(text[at - 1])) != 0)
    text.replace(at, 1, "\u00a0");
  return text;
}

std::string setting_in_words(const Settings& value, bool nested = false) {
  if (value.is_string()) return text_in_words(value.get<std::string>());
  if (value.is_boolean()) return value.get<bool>() ? "on" : "off";
  if (value.is_null() || (value.is_structured() && value.empty())) return "none";
  if (!value.is_structured()) return value.dump();
  std::vector<std::string> items;
  std::size_t letters = 0;
  for (const auto& [key, item] : value.items()) {
    if (letters > longest_setting || (value.is_array() && items.size() == most_listed_settings)) {
      items.push_back(fmt::format("and {} more", value.size() - items.size()));
      break;
    }
    if (value.is_array())
      items.push_back(setting_in_words(item, value.size() > 1));
    else if (item.is_object() && item.empty())
      items.push_back(key_in_words(key));
    else
      items.push_back(key_in_words(key) + " " + setting_in_words(item, true));
    letters += items.back().size();
  }
  const std::string list = fmt::format("{}", fmt::join(items, ", "));
  return nested ? "(" + list + ")" : list;
}

// A swept variable keeps its name, in brackets.
void expand_variables(Settings& value, const Settings& variables, const Settings& sweep) {
  if (value.is_structured()) {
    for (Settings& item : value) expand_variables(item, variables, sweep);
  }
  if (!value.is_string()) return;
  auto& text = value.get_ref<std::string&>();
  for (auto at = text.find("${"); at != text.npos; at = text.find("${", at)) {
    const auto end = text.find('}', at);
    if (end == text.npos) return;
    const std::string name = text.substr(at + 2, end - at - 2);
    const std::string words = variables.contains(name) && !sweep.contains("values." + name)
                                  ? setting_in_words(variables[name])
                                  : "[" + key_in_words(name) + "]";
    text.replace(at, end + 1 - at, words);
    at += words.size();
  }
}

// The value at a path such as faults[0].crash; none if the scenario has no such value.
Settings* setting_at(Settings& scenario, std::string path) {
  std::erase(path, ']');
  std::ranges::replace(path, '[', '.');
  Settings* value = &scenario;
  for (std::size_t from = 0; from <= path.size();) {
    const std::size_t until = std::min(path.find('.', from), path.size());
    Settings* child = nullptr;
    if (value->is_structured()) {
      for (const auto& item : value->items()) {
        if (item.key() == path.substr(from, until - from)) child = &item.value();
      }
    }
    if (child == nullptr) return nullptr;
    value = child;
    from = until + 1;
  }
  return value;
}

struct SplitScenario {
  Settings fixed = Settings::object(), axes = Settings::object();
};

SplitScenario split_scenario(const std::string& json) {
  Settings scenario = Settings::parse(json, nullptr, false);
  if (!scenario.is_object()) return {};
  const Settings variables = scenario.value("values", Settings::object());
  const Settings sweep = scenario.value("sweep", Settings::object());
  expand_variables(scenario, variables, sweep);
  Settings axes = scenario.value("sweep", Settings::object());
  if (!axes.is_object()) axes = Settings::object();
  axes.erase("repeat");
  for (const auto& axis : axes.items()) {
    if (Settings* swept = setting_at(scenario, axis.key())) *swept = "varied";
  }
  for (const char* key :
       {"format", "title", "why", "source", "seed", "values", "sweep", "expect", "$schema"})
    scenario.erase(key);
  return {scenario, axes};
}

// What `own` sets differently. A removed key is null.
Settings changed_settings(const Settings& earlier, const Settings& own) {
  if (!earlier.is_object() || !own.is_object()) return own;
  Settings changes = Settings::object();
  for (const auto& [key, value] : own.items()) {
    if (!earlier.contains(key))
      changes[key] = value;
    else if (earlier[key] != value)
      changes[key] = changed_settings(earlier[key], value);
  }
  for (const auto& item : earlier.items()) {
    if (!own.contains(item.key()))
      changes[item.key()] = item.value().is_structured() ? Settings() : Settings("default");
  }
  return changes;
}

std::string capitalised_setting(std::string text) {
  if (!text.empty()) text[0] = static_cast<char>(std::toupper(static_cast<unsigned char>(text[0])));
  return text;
}

// The plain values form the first sentence, and each group of settings another one.
std::string fixed_in_words(const Settings& fixed) {
  Settings plain = Settings::object();
  std::vector<std::string> sentences;
  for (const auto& [key, value] : fixed.items()) {
    if (value.is_structured() || value.is_null())
      sentences.push_back(
          fmt::format("{}: {}.", capitalised_setting(key_in_words(key)), setting_in_words(value)));
    else
      plain[key] = value;
  }
  if (!plain.empty())
    sentences.insert(sentences.begin(), capitalised_setting(setting_in_words(plain)) + ".");
  return fmt::format("{}", fmt::join(sentences, " "));
}

std::string axes_in_words(const Settings& axes) {
  std::vector<std::string> sentences;
  for (const auto& [key, values] : axes.items()) {
    std::vector<std::string> cases;
    if (values.is_object()) {
      for (const auto& [name, changes] : values.items())
        cases.push_back(changes.empty() ? name : name + " " + setting_in_words(changes, true));
    } else if (key == "paired") {
      for (const Settings& pair : values) {
        std::vector<std::string> names;
        for (const Settings& name : pair) names.push_back(key_in_words(setting_in_words(name)));
        cases.push_back(fmt::format("{}", fmt::join(names, " with ")));
      }
    } else {
      cases.push_back(setting_in_words(values));
    }
    sentences.push_back(
        fmt::format("{}: {}.", capitalised_setting(key_in_words(key)), fmt::join(cases, "; ")));
  }
  return fmt::format("{}", fmt::join(sentences, " "));
}

}  // namespace

std::string name_of_set_up(std::size_t place) { return fmt::format("S{}", place + 1); }

SetUpText text_of_set_up(const std::vector<Overview::SetUp>& all, std::size_t place) {
  const SplitScenario own = split_scenario(all[place].question.set_up);
  SetUpText text{fixed_in_words(own.fixed), axes_in_words(own.axes)};
  // A reference must save enough to be worth looking up.
  std::size_t longest = text.fixed.size() * 2 / 3;
  for (std::size_t other = 0; other < place; ++other) {
    const Settings changes =
        changed_settings(split_scenario(all[other].question.set_up).fixed, own.fixed);
    const std::string shorter =
        fmt::format("As {}{}{}", name_of_set_up(other),
                    changes.empty() ? "." : ", except: ", fixed_in_words(changes));
    if (shorter.size() >= longest) continue;
    longest = shorter.size();
    text.fixed = shorter;
  }
  return text;
}

}  // namespace lockstep::sim
