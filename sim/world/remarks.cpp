#include "sim/world/remarks.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <nlohmann/json.hpp>

namespace lockstep::sim {

// Keeps the memory of a campaign from growing with its runs.
constexpr std::size_t most_subjects_of_kind = 100;

static const char* severity_name(Severity severity) {
  return severity == Severity::note ? "note" : "warning";
}

Remarks Remarks::from_entries(std::map<Key, Entry> entries) {
  Remarks remarks;
  remarks.entries_ = std::move(entries);
  return remarks;
}

void Remarks::add(const RemarkKind& kind, std::string text, std::string subject) {
  entries_.try_emplace({std::string(kind.name), std::move(subject)},
                       Entry{kind.severity, std::move(text)});
}

Remarks& Remarks::operator+=(const Remarks& more) {
  if (more.empty()) return *this;
  const std::size_t known = entries_.size();
  for (const auto& [key, added] : more.entries_) {
    const auto [place, is_new] = entries_.try_emplace(key, added);
    if (is_new) continue;
    Entry& entry = place->second;
    entry.runs += added.runs;
    if (added.text < entry.text) entry.text = added.text;
  }
  if (entries_.size() == known && known <= most_subjects_of_kind) return *this;
  // The subjects that remain, and their counts, do not depend on the order either.
  std::string kind;
  std::size_t subjects = 0;
  for (auto entry = entries_.begin(); entry != entries_.end();) {
    if (entry->first.first != kind) subjects = 0;
    kind = entry->first.first;
    entry = ++subjects > most_subjects_of_kind ? entries_.erase(entry) : std::next(entry);
  }
  return *this;
}

bool Remarks::contains(const RemarkKind& kind) const {
  const auto first = entries_.lower_bound({std::string(kind.name), ""});
  return first != entries_.end() && first->first.first == kind.name;
}

std::vector<std::string> Remarks::lines(std::uint64_t runs) const {
  std::vector<std::string> lines;
  for (const Severity severity : {Severity::warning, Severity::note}) {
    for (const auto& [key, entry] : entries_) {
      if (entry.severity != severity) continue;
      // The results of earlier releases have no counts.
      const std::string share =
          runs > 1 && entry.runs > 0 ? fmt::format("in {} of {} runs, ", entry.runs, runs) : "";
      lines.push_back(fmt::format("{}: {}{}", severity_name(severity), share, entry.text));
    }
  }
  return lines;
}

nlohmann::ordered_json Remarks::json() const {
  auto list = nlohmann::ordered_json::array();
  for (const auto& [key, entry] : entries_) {
    auto& item = list.emplace_back();
    item["kind"] = key.first;
    item["subject"] = key.second;
    item["severity"] = severity_name(entry.severity);
    item["text"] = entry.text;
    item["runs"] = entry.runs;
  }
  return list;
}

Remarks Remarks::from_json(const nlohmann::ordered_json& json) {
  Remarks remarks;
  for (const auto& item : json) {
    const bool is_note = item.at("severity") == severity_name(Severity::note);
    remarks.entries_[{item.at("kind").get<std::string>(), item.at("subject").get<std::string>()}] =
        {is_note ? Severity::note : Severity::warning, item.at("text").get<std::string>(),
         item.at("runs").get<std::uint64_t>()};
  }
  return remarks;
}

}  // namespace lockstep::sim
