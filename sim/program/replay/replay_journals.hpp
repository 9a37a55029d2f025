// `lockstep replay DIR...` for the journals of real nodes.
#pragma once

#include <cstdint>
#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include "sim/program/replay/state_at.hpp"

namespace lockstep::sim {

struct JournalFlags {
  std::optional<std::string> scenario;
  std::optional<std::uint64_t> trace_steps;
  bool allow_torn = false, no_write = false;
  std::optional<std::uint64_t> break_at = {};  // also for a simulated run
};

// Returns the journal directories that the arguments name, or nothing if none is one. The folder
// of a run on real nodes stands for the journals in it.
[[nodiscard]] std::vector<std::filesystem::path> journals_named(
    const std::vector<std::string>& places);

// Returns the exit code.
[[nodiscard]] int replay_journals_command(const std::vector<std::filesystem::path>& directories,
                                          const JournalFlags& flags, Standstill::Until until,
                                          const std::string& out, bool json);

}  // namespace lockstep::sim
