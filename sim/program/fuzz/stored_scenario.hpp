// A generated scenario as a corpus stores it, and the same scenario for a later campaign, whose
// protocol may have moved or changed.
//
// A protocol declares its assumptions, such as the faults that it tolerates. If it narrows them, a
// stored scenario may fail although the protocol is correct. The scenario's `source` therefore
// lists the assumptions that it exceeded when it was stored, and it may exceed no others later.
#pragma once

#include <cstdint>
#include <filesystem>
#include <string>

#include "sim/program/fuzz/campaign.hpp"

namespace lockstep::sim {

// The result names files by paths that are relative to `folder`.
[[nodiscard]] Json stored_scenario(Json scenario, const CampaignPlan& plan,
                                   const std::filesystem::path& folder);

// Subjects whose files have the same name share a folder of the corpus, so the `source` also has
// the subject's path. The subject is unknown if that path is missing or leads nowhere.
enum class StoredFor : std::uint8_t { this_subject, another_subject, unknown };
[[nodiscard]] StoredFor stored_for(const Json& scenario, const CampaignPlan& plan,
                                   const std::filesystem::path& folder);

// Whether the scenario was stored for a file that is gone, or, if the campaign's protocol is
// compiled into the simulator, for a protocol that this simulator lacks.
[[nodiscard]] bool has_lost_subject(const Json& scenario, const CampaignPlan& plan,
                                    const std::filesystem::path& folder);

// Gives the scenario the campaign's protocol and ignored rules, and the deadlines that the protocol
// promises now. Throws ScenarioError if the scenario is invalid or no longer fits the protocol.
[[nodiscard]] Json restored_scenario(Json scenario, const CampaignPlan& plan,
                                     const std::string& file);

}  // namespace lockstep::sim
