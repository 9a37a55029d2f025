#include "sim/program/replay/server_snapshot.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <cctype>
#include <set>
#include <system_error>

#include "core/text/one_line.hpp"
#include "core/text/to_text.hpp"
#include "sim/program/common/own_command.hpp"
#include "sim/program/results/node_files.hpp"

namespace lockstep::sim {
namespace fs = std::filesystem;
namespace {

// Of the processes with one name, only the latest crash is kept.
std::string core_path(NodeId node, const supervisor::StoppedProcess& process, bool has_crashed) {
  std::string name = process.name;
  for (char& c : name) c = std::isalnum(static_cast<unsigned char>(c)) != 0 ? c : '_';
  return fmt::format("cores/{}-{}-{}.core", display_name(node), name,
                     has_crashed ? "crashed" : std::to_string(process.id));
}

}  // namespace

ServerSnapshot::ServerSnapshot(Standstill::Until until, const fs::path& out,
                               const Scenario& scenario)
    : until_(until),
      folder_(out, scenario),
      path_(fs::path(folder_.partial()).replace_extension()) {}

ServerSnapshot::~ServerSnapshot() {
  if (!is_complete_) folder_.abandon();
}

bool ServerSnapshot::wants_machines(Instant now, std::uint64_t steps_so_far, bool is_end) const {
  return !is_taken_ && (is_end || (until_.time && now > *until_.time) ||
                        (until_.step && steps_so_far >= *until_.step));
}

void ServerSnapshot::look_at(const std::vector<hosted::ServerMachine>& machines) {
  is_taken_ = true;
  left_out_ = keep_node_files(machines, folder_.partial(), {});
  for (const hosted::ServerMachine& machine : machines) {
    for (const supervisor::StoppedProcess& process : machine.processes)
      write_core(machine, process, std::nullopt);
  }
}

void ServerSnapshot::crashed(Instant now, const hosted::ServerMachine& machine) {
  if (!is_taken_) write_core(machine, machine.processes.front(), now);
}

void ServerSnapshot::write_core(const hosted::ServerMachine& machine,
                                const supervisor::StoppedProcess& process,
                                std::optional<Instant> crashed) {
  const std::string file = core_path(machine.node, process, crashed.has_value());
  Core& core = cores_[file] = {machine.node, process.name, process.id, process.threads, crashed};
  const auto relocated = [&](const std::string& real) {
    const fs::path kept = kept_path(machine, real);
    return kept.empty() ? real : (path_ / kept).string();
  };
  require_writable((folder_.partial() / file).parent_path());
  try {
    process.write_core(folder_.partial() / file, [&](const std::string& real) {
      return fs::absolute(relocated(real)).string();
    });
  } catch (const std::system_error& error) {
    core.problem = error.what();
    return;
  }
  // The process knows its own libraries by paths such as /node/lib/a.so.
  std::set<std::string> folders;
  for (const std::string& code : process.code_files) {
    if (code != process.program && relocated(code) != code)
      folders.insert(fs::path(relocated(code)).parent_path());
  }
  core.command = {"gdb"};
  if (!folders.empty()) {
    core.command.insert(core.command.end(),
                        {"-iex", fmt::format("set solib-search-path {}", fmt::join(folders, ":"))});
  }
  core.command.insert(core.command.end(), {relocated(process.program), (path_ / file).string()});
}

void ServerSnapshot::complete(const std::string& difference) {
  if (!difference.empty()) {
    warning_ = "warning: this replay did not repeat the recorded run, but differs in its " +
               difference +
               "; the files and cores may show another run, so check that the programs and "
               "Lockstep are the same, and try run --twice\n";
    folder_.write("WARNING.txt", warning_);
  }
  folder_.complete();
  is_complete_ = true;
}

std::string ServerSnapshot::text() const {
  std::string text = node_files_text(path_, left_out_);
  if (cores_.empty()) text += "no core: no process was running, and none had crashed\n";
  for (const auto& [file, core] : cores_) {
    text += fmt::format("{} {}, process {} with {} thread{}{}:\n ", display_name(core.node),
                        text::one_line(core.process), core.id, core.threads,
                        core.threads == 1 ? "" : "s",
                        core.crashed ? ", at its crash at " + to_text(*core.crashed) : "");
    for (const std::string& word : core.command) text += " " + command_argument(word);
    text += core.problem.empty() ? "\n" : " no core: " + core.problem + "\n";
  }
  return text + warning_;
}

nlohmann::ordered_json ServerSnapshot::json() const {
  using Tree = nlohmann::ordered_json;
  Tree cores = Tree::array();
  for (const auto& [file, core] : cores_) {
    const bool exists = core.problem.empty();
    cores.push_back({{"node", display_name(core.node)},
                     {"process", core.process},
                     {"id", core.id},
                     {"threads", core.threads},
                     {"crashed_ns", core.crashed ? Tree(core.crashed->ns()) : Tree()},
                     {"core", exists ? Tree((path_ / file).string()) : Tree()},
                     {"gdb", core.command},
                     {"problem", exists ? Tree() : Tree(core.problem)}});
  }
  return {{"path", path_.string()},
          {"repeated", warning_.empty()},
          {"left_out", left_out_},
          {"cores", cores}};
}

}  // namespace lockstep::sim
