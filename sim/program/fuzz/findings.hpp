// Prints the first finding of each kind, and saves the first ten as scenario files.
#pragma once

#include <cstdint>
#include <string>

#include "sim/program/fuzz/campaign.hpp"
#include "sim/program/fuzz/flags.hpp"
#include "sim/program/fuzz/summary.hpp"

namespace lockstep::sim {

inline constexpr std::uint64_t saved_findings_per_kind = 10;

class Findings {
 public:
  Findings(const CampaignPlan& plan, const FuzzFlags& flags) : plan_(plan), flags_(flags) {}

  void add(const Finding& finding);
  [[nodiscard]] bool differs_only() const { return differs_only_; }
  [[nodiscard]] const FindingsByKind& found() const { return found_; }

 private:
  [[nodiscard]] std::string command_for(const Finding& finding, const std::string& file) const;
  // Returns the path, or an empty string if there is no file.
  [[nodiscard]] std::string save(const Finding& finding) const;

  const CampaignPlan& plan_;
  const FuzzFlags& flags_;
  FindingsByKind found_;
  bool differs_only_ = true;
};

}  // namespace lockstep::sim
