// The result of a campaign as text, as JSON and as a JUnit report.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "sim/program/fuzz/campaign.hpp"

namespace lockstep::sim {

struct FindingsByKind {
  struct First {
    Finding finding;
    std::string file;   // empty if it was not saved
    std::string again;  // the command that repeats it
  };
  std::vector<First> firsts;
  std::map<std::string, std::uint64_t> times;  // by fingerprint
  std::optional<std::uint64_t> lowest_seed;
};

// Why a campaign that ended without findings is not a pass; otherwise empty.
[[nodiscard]] std::string why_undecided(const CampaignPlan& plan, const CampaignResult& result);

// "900 runs/s, 7000 simulated seconds/s".
[[nodiscard]] std::string speed_text(const CampaignPlan& plan, const CampaignResult& result);

struct CampaignSummary {
  const CampaignPlan& plan;
  const CampaignResult& result;
  const FindingsByKind& findings;
  const std::vector<std::string>& settings;  // as given to --set

  // Only the verbose text lists what the campaign did. Both say what it left unchecked.
  [[nodiscard]] std::string text(bool verbose) const;
  [[nodiscard]] Json json() const;
  void write_junit_report(const std::string& path) const;
};

// Call this first, so that a campaign that is refused or killed leaves no earlier pass in place.
void write_unfinished_junit(const std::string& path, const std::string& protocol);

}  // namespace lockstep::sim
