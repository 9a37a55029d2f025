#include "sim/program/sweep/checks.hpp"

#include "sim/world/run_remarks.hpp"
#include "sim/world/trace/json_text.hpp"

namespace lockstep::sim {

// Earlier releases kept texts and printed lines, without the number of runs.
static Remarks uncounted_remarks(const Json& json) {
  Remarks remarks;
  for (const Json& text : json.value("warnings", Json::array()))
    add_by_text(untyped_warning, text.get<std::string>(), remarks);
  for (const char* key : {"notes", "remarks"}) {
    for (const Json& line : json.value(key, Json::array())) {
      if (!add_by_line(line.get<std::string>(), remarks))
        add_by_text(untyped_note, line.get<std::string>(), remarks);
    }
  }
  return in_runs(remarks, 0);
}

SweepChecks& SweepChecks::operator+=(const SweepChecks& more) {
  list += more.list;
  samples.insert(more.samples.begin(), more.samples.end());
  of_runs += more.of_runs;
  return *this;
}

Json SweepChecks::json() const { return {{"checks", list.json()}, {"remarks", of_runs.json()}}; }

SweepChecks SweepChecks::from_json(const Json& json) {
  const bool has_counts = json.contains("remarks") && json["remarks"].is_array();
  return {.list = CheckList::from_json(json.value("checks", Json::array())),
          .samples = json.value("samples", std::map<std::uint64_t, std::string>()),
          .of_runs = has_counts ? Remarks::from_json(json["remarks"]) : uncounted_remarks(json)};
}

std::string SweepChecks::line() const {
  Json all = json();
  if (!samples.empty()) all["samples"] = samples;
  return json_text(all);
}

SweepChecks take_checks(std::string& answer) {
  const std::size_t table_size = answer.rfind('\n') + 1;
  SweepChecks checks = SweepChecks::from_json(Json::parse(answer.substr(table_size)));
  answer.resize(table_size);
  return checks;
}

}  // namespace lockstep::sim
