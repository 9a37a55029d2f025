// replay --until for unmodified servers: writes each node's files and a core of each process as
// they are at that point, and the cores of the processes that have crashed before it.
#pragma once

#include <filesystem>
#include <map>
#include <nlohmann/json.hpp>
#include <optional>
#include <string>
#include <vector>

#include "sim/hosted/server_observer.hpp"
#include "sim/program/replay/state_at.hpp"
#include "sim/program/results/results.hpp"

namespace lockstep::sim {

class ServerSnapshot final : public hosted::ServerObserver {
 public:
  // Creates a folder below `out`. Throws OutputError.
  ServerSnapshot(Standstill::Until until, const std::filesystem::path& out,
                 const Scenario& scenario);
  ServerSnapshot(const ServerSnapshot&) = delete;
  ServerSnapshot& operator=(const ServerSnapshot&) = delete;
  ~ServerSnapshot();  // removes the folder unless it is complete

  // After the run. `difference` says in what the replay differs from the recorded run, if it does.
  void complete(const std::string& difference);
  [[nodiscard]] std::string text() const;
  [[nodiscard]] nlohmann::ordered_json json() const;

  [[nodiscard]] bool wants_machines(Instant now, std::uint64_t steps_so_far,
                                    bool is_end) const override;
  void look_at(const std::vector<hosted::ServerMachine>& machines) override;
  void crashed(Instant now, const hosted::ServerMachine& machine) override;

 private:
  struct Core {
    NodeId node;
    std::string process;  // its name
    int id = 0;
    std::size_t threads = 0;
    std::optional<Instant> crashed;
    std::vector<std::string> command = {};  // of gdb
    std::string problem = {};               // why the core is missing
  };
  void write_core(const hosted::ServerMachine& machine, const supervisor::StoppedProcess& process,
                  std::optional<Instant> crashed);

  const Standstill::Until until_;
  RunFolder folder_;
  const std::filesystem::path path_;  // once it is complete
  bool is_taken_ = false, is_complete_ = false;
  std::map<std::string, Core> cores_;  // by their paths in the folder
  std::vector<std::string> left_out_;
  std::string warning_;
};

}  // namespace lockstep::sim
