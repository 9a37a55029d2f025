// What the scenario reader does for the protocol `programs`, whose settings only a higher layer
// understands, and how such a scenario finds the files beside it.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/scenario/formats.hpp"
#include "sim/scenario/read_files.hpp"

namespace lockstep::sim {

inline constexpr const char* programs_protocol_name = "programs";
// The verb of the Tell that stands for the fault `kill`. The arguments of a user's verb are JSON,
// so a protocol can still have a verb "kill" of its own.
inline constexpr std::string_view kill_verb = "kill processes";
// A trigger that waits for a log line waits for a message of this prefix and the text.
inline constexpr std::string_view log_trigger_prefix = "log ";

// Filled in when the protocol is registered. The functions throw ScenarioError.
struct ProgramsTable {
  void (*read_config)(Reader& config, std::uint32_t nodes) = nullptr;  // identifies the format
  void (*check)(const Value& top, const Scenario& scenario) = nullptr;
  std::vector<NamedFile> (*files)(const Scenario& scenario) = nullptr;
};
inline ProgramsTable programs_table;

// False for a user's protocol that has the same name.
[[nodiscard]] bool runs_programs(const ProtocolFormat& format);

// The name under which a result folder keeps the copy of a file or folder.
[[nodiscard]] std::string name_of_copy(const std::string& written);

// Looks for a file or folder beside the scenario `file`, and in the folders of `config.files_from`.
[[nodiscard]] std::optional<std::string> found_beside(const std::string& wanted,
                                                      const std::string& file,
                                                      const std::vector<std::string>& files_from);

// Adds the folder of `file` to `config.files_from`, so that the scenario can be stored elsewhere.
// Scenarios of other protocols stay as they are.
[[nodiscard]] Json with_files_from(Json scenario, const std::string& file);

}  // namespace lockstep::sim
