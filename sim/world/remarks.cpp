#include "sim/world/remarks.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>

namespace lockstep::sim {

static const char* severity_name(Severity severity) {
  return severity == Severity::note ? "note" : "warning";
}

void Remarks::add(const RemarkKind& kind, std::string text, std::string subject) {
  entries_.try_emplace({std::string(kind.name), std::move(subject)},
                       Entry{kind.severity, std::move(text)});
}

Remarks& Remarks::operator+=(const Remarks& more) {
  for (const auto& [key, added] : more.entries_) {
    const auto [place, is_new] = entries_.try_emplace(key, added);
    if (is_new) continue;
    Entry& entry = place->second;
    entry.runs += added.runs;
    entry.text = std::min(entry.text, added.text);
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
      const std::string share = runs > 1 ? fmt::format("in {} of {} runs, ", entry.runs, runs) : "";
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
