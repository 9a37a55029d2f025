#include "sim/world/check_list.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <nlohmann/json.hpp>
#include <string_view>
#include <tuple>
#include <utility>

#include "core/text/one_line.hpp"
#include "sim/scenario/rule_table.hpp"

namespace lockstep::sim {
namespace {

struct StoredGap {
  CheckList::Gap gap;
  std::string_view name;
  std::string_view old_remedy = {};  // by which the files of earlier versions show the gap
};
constexpr std::array<StoredGap, 7> stored_gaps{{
    {CheckList::Gap::undecided, "undecided"},
    {CheckList::Gap::no_liveness_promise, "no_liveness_promise",
     "set recovers_within in its fuzzer settings, or pass --ignore recovery"},
    {CheckList::Gap::unanswered_writes, "unanswered_writes",
     "check that the nodes reply to writes, or make the faults milder"},
    {CheckList::Gap::unanswered_reads, "unanswered_reads",
     "check that the nodes reply to reads, or make the faults milder"},
    {CheckList::Gap::no_write, "no_write",
     "add a workload with writes, and check that the nodes reply to them"},
    {CheckList::Gap::no_read, "no_read",
     "add a workload with reads, and check that the nodes reply to them"},
    {CheckList::Gap::no_success, "no_success",
     "add a workload, check that the nodes reply, or make the run longer or its faults milder"},
}};

CheckList::Gap stored_gap(const nlohmann::ordered_json& item) {
  const std::string name = item.value("gap", ""), remedy = item.value("remedy", "");
  for (const StoredGap& one : stored_gaps) {
    if (name.empty() ? !remedy.empty() && remedy == one.old_remedy : name == one.name)
      return one.gap;
  }
  return CheckList::Gap::other;
}

// A sum keeps the gap of the run that came closest to a check. That no operation succeeded in one
// run says nothing about the others.
CheckList::Gap distance_from_check(const CheckList::Entry& entry) {
  return std::max(entry.gap, CheckList::Gap::undecided);
}

std::string share_of_runs(const CheckList::Entry& entry) {
  if (entry.judged == 0) return {};
  return fmt::format("in {} of {} runs, ", entry.not_judged, entry.judged + entry.not_judged);
}

// The share counts all runs that did not judge the check, and the reason is that of one of them.
std::string remedy_for_share(const CheckList::Entry& entry) {
  if (entry.judged == 0 || !entry.has_other_reasons) return entry.remedy;
  return entry.remedy + " (some of these runs had other reasons)";
}

}  // namespace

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

void CheckList::skipped(const std::string& name, std::string reason, std::string remedy, Gap gap) {
  Entry& entry = entries_[name];
  entry = {0,
           std::max<std::uint64_t>(entry.judged + entry.not_judged, 1),
           std::move(reason),
           std::move(remedy),
           false,
           gap};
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
  const bool has_other_reasons =
      entry.has_other_reasons || added.has_other_reasons ||
      (entry.not_judged > 0 && added.not_judged > 0 && entry.reason != added.reason);
  if (added.not_judged > 0 && (entry.not_judged == 0 || rank(added) < rank(entry))) entry = added;
  entry.judged = judged_runs;
  entry.not_judged = other_runs;
  entry.has_other_reasons = has_other_reasons;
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
    const std::string share = share_of_runs(entry);
    if (entry.waived) {
      lines.push_back(fmt::format("not checked: {}{} ({})", share, name, entry.reason));
    } else {
      groups[{share, entry.reason, remedy_for_share(entry)}].push_back(name);
    }
  }
  for (const auto& [key, names] : groups) {
    const auto& [share, reason, remedy] = key;
    lines.push_back("warning: " + share + not_checked_text(names, reason, remedy));
  }
  for (std::string& line : lines) line = text::one_line(line);
  return lines;
}

std::string CheckList::warning_about(const std::string& name) const {
  const auto found = entries_.find(name);
  if (found == entries_.end() || found->second.not_judged == 0) return {};
  const auto group = [](const Entry& one) {
    return std::make_tuple(share_of_runs(one), one.reason, remedy_for_share(one), one.waived);
  };
  CheckList alike;
  for (const auto& [other, entry] : entries_) {
    if (other == name || (!entry.waived && group(entry) == group(found->second)))
      alike.entries_[other] = entry;
  }
  return alike.warnings().front();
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
    if (entry.has_other_reasons) item["other_reasons"] = true;
    const auto stored = std::ranges::find(stored_gaps, entry.gap, &StoredGap::gap);
    if (stored != stored_gaps.end()) item["gap"] = std::string(stored->name);
  }
  return list;
}

CheckList CheckList::from_json(const nlohmann::ordered_json& json) {
  CheckList list;
  for (const auto& item : json) {
    const std::uint64_t once = item.at("judged").get<bool>() ? 1 : 0;
    list.entries_[item.at("name").get<std::string>()] = {
        .judged = item.value("runs_judged", once),
        .not_judged = item.value("runs_not_judged", 1 - once),
        .reason = item.value("reason", ""),
        .remedy = item.value("remedy", ""),
        .waived = item.value("waived", false),
        .gap = stored_gap(item),
        .has_other_reasons = item.value("other_reasons", false)};
  }
  return list;
}

}  // namespace lockstep::sim
