// The JSON files of this folder, and the names that the product itself lists.
#pragma once

#include <nlohmann/json.hpp>
#include <set>
#include <string>

namespace lockstep::properties::testbed {

using Json = nlohmann::ordered_json;

// Relative to the root of the repository, which is the working directory.
inline constexpr const char* testbed_folder = "property_tests/testbed";

// Allows comments.
[[nodiscard]] Json read_json(const std::string& path);
// The file NAME.json of this folder.
[[nodiscard, gnu::no_dangling]] const Json& table(const std::string& name);
// The member, or null, which counts as an empty list.
[[nodiscard, gnu::no_dangling]] const Json& member(const Json& object, const std::string& key);
[[nodiscard]] bool lists(const Json& list, const std::string& item);

// The absolute path of LOCKSTEP_PROGRAM, by default of build/lockstep.
[[nodiscard]] std::string program_path();
// From the program's own table of flags.
[[nodiscard]] std::set<std::string> flags_of(const std::string& subcommand);
// Such as "nodes", "workload.keys" and "faults.crash".
[[nodiscard]] std::set<std::string> schema_keys();

}  // namespace lockstep::properties::testbed
