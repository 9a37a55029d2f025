// What an operator does to the processes of a server, between two steps.
//
// REQUIRES, for each function: the program comes from start_in_virtual_time(), and is running.
#pragma once

#include <sys/types.h>

#include <optional>
#include <string>
#include <vector>

#include "sim/hosted/supervisor/process.hpp"

namespace lockstep::sim::supervisor {

struct ServerProcess {
  pid_t id = 0;  // on the host, so it must not reach the run
  std::string command_line;
  // Set if the process has no parent on its machine: the command that has led to it.
  std::optional<std::vector<std::string>> main_of;
};

// In the order of their creation, without guests.
[[nodiscard]] std::vector<ServerProcess> processes_of(Process& program);
// Sends SIGTERM to every process. The program then ends with its last process, or with a crash.
void terminate_processes(Process& program);
// Kills the process, and with a main process all others of its command. If that would leave no
// process, it kills none and returns false.
[[nodiscard]] bool kill_process(Process& program, const ServerProcess& victim);
// Starts one more of the program's commands.
void start_companion(Process& program, const std::vector<std::string>& arguments);

}  // namespace lockstep::sim::supervisor
