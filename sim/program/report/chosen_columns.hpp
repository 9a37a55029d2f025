// ChosenColumns: which figures of results stand in the tables of a report.
#pragma once

#include <nlohmann/json.hpp>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "sim/program/results/tables/grouped.hpp"

namespace lockstep::sim {

class ChosenColumns {
 public:
  // These, in this order; without any, all but those that are an older name of another one.
  explicit ChosenColumns(std::vector<std::string> named) : named_(std::move(named)) {}

  // What is chosen of a result with this manifest; that may be no column at all.
  [[nodiscard]] Grouped of(Grouped all, const nlohmann::ordered_json& manifest);
  // Throws BrokenRun where no result so far had a column that was named.
  void require_found() const;

 private:
  std::vector<std::string> named_;
  std::set<std::string> seen_;
};

}  // namespace lockstep::sim
