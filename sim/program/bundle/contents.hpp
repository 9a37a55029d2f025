// What a bundle says of itself: bundle.json names its results, SHA256SUMS has the checksum of every
// other file, as sha256sum writes them. They tell of accidents; they are no signature.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "sim/scenario/scenario.hpp"

namespace lockstep::sim {

// Whether somebody who names this means a bundle, packed or not.
[[nodiscard]] bool is_bundle(const std::filesystem::path& place);

// SHA-256, in hexadecimal digits. Throws NoRun.
[[nodiscard]] std::string checksum_of(const std::filesystem::path& file);

// When all else is below `root`; `results` are folders there. Throws NoRun and OutputError.
void write_contents(const std::filesystem::path& root, const std::vector<std::string>& results);

struct BundleContents {
  std::vector<std::string> results;
  std::size_t files = 0;           // that were bundled, and are as they were
  std::vector<std::string> added;  // files that were not
};
// Throws BrokenRun, with a line for each file that is missing or has another checksum, and where
// the bundle is of a later format.
[[nodiscard]] BundleContents checked_contents(const std::filesystem::path& root);

// Throws BrokenRun where the scenario of these results finds a file elsewhere than in their folder.
void require_own_inputs(const std::filesystem::path& folder, const Scenario& scenario);

}  // namespace lockstep::sim
