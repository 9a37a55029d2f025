#include "sim/world/run_remarks.hpp"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <utility>

#include "sim/world/outcome.hpp"

namespace lockstep::sim {

static std::string without_numbers(const std::string& text) {
  std::string shape;
  for (const char c : text) {
    const bool is_digit = c >= '0' && c <= '9';
    if (!is_digit || !shape.ends_with('#')) shape += is_digit ? '#' : c;
  }
  return shape;
}

void add_by_text(const RemarkKind& kind, const std::string& text, Remarks& remarks) {
  const auto& entries = remarks.entries();
  if (std::ranges::any_of(entries, [&](const auto& one) { return one.second.text == text; }))
    return;
  // Within one run, texts that differ only in their numbers are different remarks.
  const std::string shape = without_numbers(text);
  std::string subject = shape;
  for (int copy = 2; entries.contains({std::string(kind.name), subject}); ++copy)
    subject = shape + " (" + std::to_string(copy) + ")";
  remarks.add(kind, text, std::move(subject));
}

bool add_by_line(const std::string& line, Remarks& remarks) {
  constexpr std::pair<std::string_view, RemarkKind> prefixes[] = {{"warning: ", untyped_warning},
                                                                  {"note: ", untyped_note}};
  for (const auto& [prefix, kind] : prefixes) {
    if (!line.starts_with(prefix)) continue;
    add_by_text(kind, line.substr(prefix.size()), remarks);
    return true;
  }
  return false;
}

void conclude_remarks(Outcome& outcome) {
  Remarks remarks = std::exchange(outcome.remarks, {});
  for (const std::string& text : outcome.protocol_warnings)
    add_by_text(untyped_warning, text, remarks);
  std::erase_if(outcome.reasons,
                [&](const std::string& line) { return add_by_line(line, remarks); });
  append_remarks(remarks, outcome);
}

void append_remarks(const Remarks& more, Outcome& outcome) {
  for (std::string& line : more.lines()) outcome.reasons.push_back(std::move(line));
  outcome.remarks += more;
  outcome.protocol_warnings = texts_of(outcome.remarks, Severity::warning);
}

Remarks in_runs(const Remarks& remarks, std::uint64_t runs) {
  nlohmann::ordered_json list = remarks.json();
  for (auto& item : list) item["runs"] = runs;
  return Remarks::from_json(list);
}

std::vector<std::string> texts_of(const Remarks& remarks, Severity severity) {
  std::vector<std::string> texts;
  for (const auto& [key, entry] : remarks.entries()) {
    if (entry.severity == severity) texts.push_back(entry.text);
  }
  return texts;
}

std::uint64_t runs_with(const Remarks& remarks, const RemarkKind& kind) {
  std::uint64_t runs = 0;
  for (const auto& [key, entry] : remarks.entries())
    runs += key.first == kind.name ? entry.runs : 0;
  return runs;
}

}  // namespace lockstep::sim
