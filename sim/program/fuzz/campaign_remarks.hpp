// The remarks of a campaign: those of its runs, and those on what no run did.
#pragma once

#include <string>
#include <vector>

#include "sim/program/fuzz/campaign.hpp"

namespace lockstep::sim {

// With this argument of --ignore, a Byzantine protocol need not meet a faulty node.
inline constexpr const char* faulty_nodes_name = "traitors";

[[nodiscard]] Remarks remarks_of(const CampaignPlan& plan, const CampaignResult& result);
// Without the remarks on the faults and keys that the fuzzer has generated itself.
[[nodiscard]] Remarks remarks_for_user(const CampaignPlan& plan, const CampaignResult& result);

// Unless `verbose` is set, one line stands for the generated faults that had no effect, and for the
// checks that only some runs judged.
[[nodiscard]] std::vector<std::string> remark_lines(const CampaignPlan& plan,
                                                    const CampaignResult& result, bool verbose);

// Why strict mode does not accept a campaign that tested so little; empty if it does.
[[nodiscard]] std::string objection_to_idle_campaign(const CampaignPlan& plan,
                                                     const CampaignResult& result);

}  // namespace lockstep::sim
