// The operation `transact`. Its value lists its steps, as in "get k1, put k2 a", or on lists
// "get k1, append k2 a".
#pragma once

#include <optional>
#include <string_view>
#include <vector>

#include "sim/check/history.hpp"
#include "sim/hosted/programs/clients/settings.hpp"

namespace lockstep::sim::programs {

inline constexpr const char* transaction_verb = "transact";

// False if the client has an operation of its own with that name.
[[nodiscard]] bool is_transaction(const ClientSettings& client, std::string_view verb);

// "put" or "append".
[[nodiscard]] const char* write_step_of(const ClientSettings& client);

// Nothing if the text is malformed.
[[nodiscard]] std::optional<std::vector<HistoryOperation::Part>> parse_steps(
    const ClientSettings& client, std::string_view text);

// Fills in `parts`. The value of a generated transaction is first replaced with one to four steps.
void add_steps(const ClientSettings& client, const Scenario& scenario,
               HistoryOperation& transaction);

// Replaces each transaction with a put of its last value for each key, or with its appends.
[[nodiscard]] std::vector<HistoryOperation> with_single_writes(
    const ClientSettings& client, const std::vector<HistoryOperation>& history);

}  // namespace lockstep::sim::programs
