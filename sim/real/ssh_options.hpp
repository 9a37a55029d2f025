// The options that Lockstep adds to the user's ssh command.
#pragma once

#include <string>

#include "sim/real/hosts_file.hpp"

namespace lockstep::real {

// Options on a command line override ssh's configuration files. These options therefore turn off
// only what would keep a command from running, and set only the timeouts that `ssh -G` reports as
// unset. `ssh` is a shell command.
[[nodiscard]] std::string ssh_options_for(const std::string& ssh, const HostEntry& host);

}  // namespace lockstep::real
