// ro-crate-metadata.json: what results are and what made them, for repositories and tools that know
// nothing of Lockstep. It follows RO-Crate 1.1 (https://w3id.org/ro/crate/1.1). It names no author,
// and no licence but one that it is given.
#pragma once

#include <filesystem>
#include <nlohmann/json.hpp>
#include <string>
#include <vector>

namespace lockstep::sim {

inline constexpr const char* crate_name = "ro-crate-metadata.json";

struct Crate {
  struct Result {
    std::string place;  // of its folder below the root, with a slash; "" is the root itself
    nlohmann::ordered_json manifest;
    std::string date;  // ISO 8601
  };
  std::string name, description;
  std::string license;             // an address or words; "": none was named
  std::vector<Result> results;     // the latest of them dates the crate
  std::vector<std::string> files;  // below the root
};

// A text of a manifest, by a JSON pointer as "/effective_scenario/title"; "" where there is none.
[[nodiscard]] std::string text_in(const nlohmann::ordered_json& manifest, const char* pointer);
// "0.1.0 (commit 6954d812a0b1)", of the build that wrote a manifest.
[[nodiscard]] std::string build_in(const nlohmann::ordered_json& manifest);

// The same bytes for the same crate. REQUIRES: its files are there. Throws OutputError.
void write_crate(const std::filesystem::path& root, const Crate& crate);

// Of a run or a sweep that has just written all its other files. Throws OutputError.
void describe_results(const std::filesystem::path& folder, const nlohmann::ordered_json& manifest);

// When results were made, ISO 8601: as their crate or their manifest says, else by its file's age.
[[nodiscard]] std::string date_of_results(const std::filesystem::path& folder,
                                          const nlohmann::ordered_json& manifest);

}  // namespace lockstep::sim
