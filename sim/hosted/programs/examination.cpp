// What a cluster shows to the observer of its servers.
#include <fmt/format.h>

#include <algorithm>

#include "core/text/to_text.hpp"
#include "sim/hosted/programs/cluster.hpp"
#include "sim/hosted/server_observer.hpp"
#include "sim/world/step/run_state.hpp"

namespace lockstep::sim::programs {
namespace {

std::vector<std::string> awaited_in_start(const Cluster& cluster) {
  std::vector<std::string> awaited;
  for (std::uint32_t number = 0; const Server& server : cluster.servers) {
    ++number;
    if (const std::string sign = server.awaited_in_first_start(); !sign.empty())
      awaited.push_back(display_name(NodeId(number)) + " " + sign);
  }
  if (cluster.site->phase == Phase::start_up &&
      std::ranges::all_of(cluster.servers, &Server::is_ready)) {
    awaited.emplace_back(cluster.servers.front().has_run_once()
                             ? "the client has not finished its first reads"
                             : "n1 has not finished 'once'");
  }
  return awaited;
}

}  // namespace

Cluster::~Cluster() {
  hosted::ServerObserver* const observer = recorder.server_observer();
  if (observer == nullptr) return;
  for (std::uint32_t number = 0; Server & server : servers) {
    const std::shared_ptr<ProgramDisk> disk = server.computer().give_up_disk();
    observer->take_files({NodeId(++number), disk->real_folder()}, disk);
  }
}

void Cluster::report_progress() {
  hosted::ServerObserver* const observer = recorder.server_observer();
  if (observer == nullptr) return;
  const Duration simulated = site->machine_time().since_start();
  const bool is_interrupted = observer->is_interrupted();
  if (is_interrupted || observer->wants_news_of_start(simulated)) {
    if (const auto awaited = awaited_in_start(*this); !awaited.empty())
      observer->still_starting(simulated, awaited);
  }
  if (!is_interrupted) return;
  for (Server& server : servers) server.computer().finish_log();
  observer->abandon_run();
}

void Cluster::show_machines(std::uint64_t steps_so_far, bool is_end) {
  hosted::ServerObserver* const observer = recorder.server_observer();
  if (observer == nullptr || site->phase != Phase::test ||
      !observer->wants_machines(site->run.now, steps_so_far, is_end))
    return;
  std::vector<hosted::ServerMachine> machines;
  for (std::uint32_t number = 0; Server & server : servers) {
    Computer& computer = server.computer();
    machines.push_back({NodeId(++number), computer.disk().real_folder(), computer.processes()});
  }
  observer->look_at(machines);
}

}  // namespace lockstep::sim::programs
