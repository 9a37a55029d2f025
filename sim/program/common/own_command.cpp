#include "sim/program/common/own_command.hpp"

#include <unistd.h>

#include <cstdlib>
#include <filesystem>
#include <sstream>

#include "sim/base/process/programs.hpp"

namespace lockstep::sim {
namespace {

// The file that users start, which may be a script in front of this program.
struct Launcher {
  std::filesystem::path file;
  std::string usual_name;
};

bool is_executable_file(const std::filesystem::path& file) {
  return access(file.c_str(), X_OK) == 0 && std::filesystem::is_regular_file(file);
}

Launcher find_launcher() {
  const std::filesystem::path program = own_path();
  const auto folder = program.parent_path();
  const auto checkout = folder.parent_path();
  const auto prefix = checkout.parent_path();
  if (folder == prefix / "lib/lockstep") {
    if (is_executable_file(prefix / "bin/lockstep")) return {prefix / "bin/lockstep", "lockstep"};
    // pip puts the command of a wheel elsewhere, so that command names itself.
    const char* const command = std::getenv("_LOCKSTEP_COMMAND");
    return {command != nullptr ? command : program, "lockstep"};
  }
  if (folder == checkout / "build" && is_executable_file(checkout / "lockstep"))
    return {checkout / "lockstep", "./lockstep"};
  return {program, folder.filename() / program.filename()};
}

// Returns an empty path if there is none.
std::filesystem::path lockstep_in_path() {
  const char* path = std::getenv("PATH");
  std::istringstream folders(path != nullptr ? path : "");
  for (std::string folder; std::getline(folders, folder, ':');) {
    auto file = std::filesystem::path(folder) / "lockstep";
    if (is_executable_file(file)) return file;
  }
  return {};
}

}  // namespace

std::string recorded_command() { return command_argument(find_launcher().usual_name); }

std::string own_command() {
  const Launcher launcher = find_launcher();
  const auto is_launcher = [&](const std::filesystem::path& file) {
    std::error_code missing;
    return std::filesystem::equivalent(file, launcher.file, missing);
  };
  if (launcher.usual_name != "lockstep" && is_launcher(launcher.usual_name))
    return command_argument(launcher.usual_name);
  return is_launcher(lockstep_in_path()) ? "lockstep" : command_argument(launcher.file);
}

std::string command_argument(const std::string& text) {
  constexpr const char* plain =
      "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789%+,-./:@_";
  const bool is_plain = !text.empty() && text.find_first_not_of(plain) == std::string::npos;
  return is_plain ? text : shell_word(text);
}

}  // namespace lockstep::sim
