// The scenario keys of PBFT (docs/protocols/pbft.md).
#pragma once

#include <string_view>

#include "core/pbft/alphabet.hpp"
#include "sim/check/history.hpp"
#include "sim/scenario/formats.hpp"

namespace lockstep::sim {
inline namespace built_in {

[[nodiscard]] ProtocolFormat pbft_format();
[[nodiscard]] RuleTable pbft_rule_table();
[[nodiscard]] pbft::Config pbft_settings(const Scenario& scenario);
// The number of requests that each client may have open.
[[nodiscard]] std::uint32_t pbft_pipeline(const Workload& load);
[[nodiscard]] bool pbft_clients_back_off(const Scenario& scenario);
[[nodiscard]] pbft::Operation pbft_operation(const HistoryOperation& wish);
// REQUIRES: the text is "submit", a space, and the result of the format's read_arguments.
[[nodiscard]] pbft::Submit pbft_submit(std::string_view verb);

}  // namespace built_in
}  // namespace lockstep::sim
