// The checks and remarks of a table that has no manifest: a shard that was run by hand, or the
// result of `merge`. They are in a file beside the table.
#pragma once

#include <filesystem>
#include <optional>
#include <string>

#include "sim/program/sweep/checks.hpp"

namespace lockstep::sim {

// Writes NAME.remarks.json beside NAME.csv, whose content is `table`. Throws OutputError.
void write_remarks_of_table(const std::filesystem::path& table_file, const std::string& table,
                            const SweepChecks& checks);

// Also reads the manifest of a whole sweep. None if the file is missing, is damaged, or belongs to
// another table.
[[nodiscard]] std::optional<SweepChecks> read_remarks_of_table(
    const std::filesystem::path& table_file, const std::string& table);

}  // namespace lockstep::sim
