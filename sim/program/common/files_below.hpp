// What a folder holds.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

namespace lockstep::sim {

// All below a folder that is no folder itself, by its name from there, sorted; links are not
// followed. Throws NoRun where a folder cannot be listed.
[[nodiscard]] std::vector<std::string> files_below(const std::filesystem::path& folder);

}  // namespace lockstep::sim
