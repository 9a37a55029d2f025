// How to call this program again, for the commands that it prints and records.
#pragma once

#include <string>

namespace lockstep::sim {

// For result files, which others read: "./lockstep" in a checkout, "lockstep" if it is installed,
// and a name such as "build/lockstep" in an author's project.
[[nodiscard]] std::string recorded_command();

// For hints: a shell word that starts this program from the current directory.
[[nodiscard]] std::string own_command();

// Quotes the text only if a shell would change it.
[[nodiscard]] std::string command_argument(const std::string& text);

}  // namespace lockstep::sim
