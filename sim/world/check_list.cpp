#include "sim/world/check_list.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <cstddef>
#include <nlohmann/json.hpp>
#include <tuple>
#include <utility>

#include "core/text/one_line.hpp"
#include "sim/check/judging/evidence.hpp"
#include "sim/scenario/rule_table.hpp"

namespace lockstep::sim {

// A sum keeps the gap of the run that came closest to a check. That no operation succeeded in one
// run says nothing about the others.
static std::ptrdiff_t distance_from_check(const CheckList::Entry& entry) {
  using Gap = judging::EvidenceGap;
  static const std::array remedies{
      Gap{Gap::Kind::no_success}.remedy(), Gap{Gap::Kind::no_read}.remedy(),
      Gap{Gap::Kind::no_write}.remedy(), Gap{Gap::Kind::no_read, Instant()}.remedy(),
      Gap{Gap::Kind::no_write, Instant()}.remedy()};
  return remedies.end() - std::ranges::find(remedies, entry.remedy);
}

std::string not_checked_text(const std::vector<std::string>& names, const std::string& reason,
                             const std::string& remedy) {
  std::vector<std::string> shown = names;
  for (std::string& name : shown) {
    if (name.find(' ') != std::string::npos) name = "'" + name + "'";
  }
  return fmt::format("{}, so {} {} not checked; {}", reason, fmt::join(shown, ", "),
                     names.size() == 1 ? "was" : "were", remedy);
}

void CheckList::judged(const std::string& name) { entries_[name] = {.judged = 1}; }

void CheckList::skipped(const std::string& name, std::string reason, std::string remedy) {
  Entry& entry = entries_[name];
  entry = {0, std::max<std::uint64_t>(entry.judged + entry.not_judged, 1), std::move(reason),
           std::move(remedy)};
}

void CheckList::waived(const std::string& name, std::string key) {
  skipped(name, std::move(key), "");
  entries_[name].waived = true;
}

CheckList& CheckList::operator+=(const CheckList& more) {
  for (const auto& [name, added] : more.entries_) add(name, added);
  return *this;
}

void CheckList::add(const std::string& name, const Entry& added) {
  const auto rank = [](const Entry& one) {
    return std::make_tuple(one.waived, distance_from_check(one), std::tie(one.reason, one.remedy));
  };
  Entry& entry = entries_[name];
  const std::uint64_t judged_runs = entry.judged + added.judged;
  const std::uint64_t other_runs = entry.not_judged + added.not_judged;
  if (added.not_judged > 0 && (entry.not_judged == 0 || rank(added) < rank(entry))) entry = added;
  entry.judged = judged_runs;
  entry.not_judged = other_runs;
}

bool CheckList::is_judged(const std::string& name) const {
  const auto found = entries_.find(name);
  return found != entries_.end() && found->second.judged > 0;
}

std::vector<std::string> CheckList::warnings(bool partly) const {
  std::vector<std::string> lines;
  std::map<std::tuple<std::string, std::string, std::string>, std::vector<std::string>> groups;
  for (const auto& [name, entry] : entries_) {
    if (entry.not_judged == 0 || (entry.judged > 0 && !partly)) continue;
    const std::string share =
        entry.judged == 0
            ? ""
            : fmt::format("in {} of {} runs, ", entry.not_judged, entry.judged + entry.not_judged);
    if (entry.waived) {
      lines.push_back(fmt::format("not checked: {}{} ({})", share, name, entry.reason));
    } else {
      groups[{share, entry.reason, entry.remedy}].push_back(name);
    }
  }
  for (const auto& [key, names] : groups) {
    const auto& [share, reason, remedy] = key;
    lines.push_back("warning: " + share + not_checked_text(names, reason, remedy));
  }
  for (std::string& line : lines) line = text::one_line(line);
  return lines;
}

std::string CheckList::judged_line() const {
  std::vector<std::string> names;
  for (const auto& [name, entry] : entries_) {
    if (entry.judged > 0) names.push_back(text::one_line(name));
  }
  return names.empty() ? "" : fmt::format("checked: {}\n", fmt::join(names, ", "));
}

std::string CheckList::text(bool partly) const {
  std::string lines = judged_line();
  for (const std::string& line : warnings(partly)) lines += line + "\n";
  return lines;
}

std::string CheckList::strict_objection() const {
  if (std::string objection = unjudged_objection(); !objection.empty()) return objection;
  for (const auto& [name, entry] : entries_) {
    if (entry.judged > 0 && !has_timing(name, RuleTiming::automatic)) return {};
  }
  return "strict mode requires at least one check, but the protocol and the scenario had none to "
         "judge; declare an invariant, or add a workload or an assertion";
}

std::string CheckList::unjudged_objection() const {
  std::vector<std::string> names;
  for (const auto& [name, entry] : entries_) {
    if (entry.judged == 0 && !entry.waived) names.push_back(text::one_line(name));
  }
  if (names.empty()) return {};
  return fmt::format("strict mode requires every check, but {} {} never judged",
                     fmt::join(names, ", "), names.size() == 1 ? "was" : "were");
}

nlohmann::ordered_json CheckList::json() const {
  auto list = nlohmann::ordered_json::array();
  for (const auto& [name, entry] : entries_) {
    auto& item = list.emplace_back();
    item["name"] = name;
    item["judged"] = entry.judged > 0;
    if (entry.judged + entry.not_judged > 1) {
      item["runs_judged"] = entry.judged;
      item["runs_not_judged"] = entry.not_judged;
    }
    if (entry.not_judged == 0) continue;
    item["reason"] = entry.reason;
    item["remedy"] = entry.remedy;
    item["waived"] = entry.waived;
  }
  return list;
}

CheckList CheckList::from_json(const nlohmann::ordered_json& json) {
  CheckList list;
  for (const auto& item : json) {
    const std::uint64_t once = item.at("judged").get<bool>() ? 1 : 0;
    list.entries_[item.at("name").get<std::string>()] = {
        item.value("runs_judged", once), item.value("runs_not_judged", 1 - once),
        item.value("reason", ""), item.value("remedy", ""), item.value("waived", false)};
  }
  return list;
}

}  // namespace lockstep::sim
