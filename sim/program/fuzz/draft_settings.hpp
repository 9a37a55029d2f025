// The functions of settings.hpp for drafts. The installed ones are adapters around these.
#pragma once

#include <cstdint>
#include <functional>

#include "sim/program/fuzz/settings.hpp"
#include "sim/scenario/draft.hpp"

namespace lockstep::sim {

[[nodiscard]] Draft draw_with_settings(const CampaignSettings& settings, std::uint64_t seed,
                                       const std::function<Draft(std::uint64_t)>& generate);
void adapt_deadlines(Draft& changed, const Draft& original);

}  // namespace lockstep::sim
