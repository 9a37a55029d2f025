#include "sim/real/ssh_options.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <sstream>

#include "sim/base/process/programs.hpp"
#include "sim/real/piped_process.hpp"

namespace lockstep::real {
namespace {

using SshSettings = std::map<std::string, std::string>;

// Empty if the command does not know -G. Any other fault will be reported by the login.
SshSettings ssh_settings(const std::string& ssh, const HostEntry& host, const char* options) {
  constexpr std::size_t longest_answer = 1U << 20;
  PipedProcess query({"sh", "-c",
                      fmt::format("exec {} -G -o RemoteCommand=none {} {} true </dev/null", ssh,
                                  options, shell_word(host.destination))},
                     "/dev/null", std::min(host.timeout, seconds(5)));
  while (query.received.size() < longest_answer && query.read()) continue;
  SshSettings settings;
  std::istringstream lines(query.received);
  for (std::string line; std::getline(lines, line);) {
    const std::size_t space = line.find(' ');
    if (space != std::string::npos) settings.emplace(line.substr(0, space), line.substr(space + 1));
  }
  return settings;
}

// `ssh -G` prints an unset interval as 0. Debian's ssh has another default in batch mode, which
// shows whether a 0 is the user's.
bool turns_keepalive_off(const std::string& ssh, const HostEntry& host) {
  return ssh_settings(ssh, host, "-o BatchMode=yes")["serveraliveinterval"] !=
         ssh_settings(ssh, host, "-o BatchMode=yes -F /dev/null")["serveraliveinterval"];
}

}  // namespace

std::string ssh_options_for(const std::string& ssh, const HostEntry& host) {
  const SshSettings settings = ssh_settings(ssh, host, "");
  const auto differs = [&](const char* key, const char* standard) {
    return settings.contains(key) && settings.at(key) != standard;
  };
  std::string options = "-T -o BatchMode=yes -o RemoteCommand=none";
  if (differs("sessiontype", "default")) options += " -o SessionType=default";
  if (differs("stdinnull", "no")) options += " -o StdinNull=no";
  if (differs("forkafterauthentication", "no")) options += " -o ForkAfterAuthentication=no";
  if (!differs("connecttimeout", "none"))
    options += fmt::format(" -o ConnectTimeout={}", host.timeout.ns() / seconds(1).ns());
  const bool has_interval =
      differs("serveraliveinterval", "0") ||
      (settings.contains("serveraliveinterval") && turns_keepalive_off(ssh, host));
  return has_interval ? options : options + " -o ServerAliveInterval=10";
}

}  // namespace lockstep::real
