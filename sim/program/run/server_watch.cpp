#include "sim/program/run/server_watch.hpp"

#include <fmt/format.h>
#include <signal.h>
#include <unistd.h>

#include <cstdio>

#include "core/text/to_text.hpp"
#include "sim/program/common/interrupts.hpp"
#include "sim/program/results/node_files.hpp"

namespace lockstep::sim {
namespace {

constexpr unsigned seconds_to_abandon_run = 5;
constexpr Duration long_simulated_start = seconds(10);

volatile sig_atomic_t servers_interrupted = 0;
void (*give_up_on_servers)(int) = nullptr;

// The checker of a history does not look for interrupts, so the alarm sets a limit. A second signal
// changes nothing, because timeout(1) sends two.
extern "C" void note_interrupt_of_servers(int) {
  if (servers_interrupted != 0) return;
  servers_interrupted = 1;
  signal(SIGALRM, give_up_on_servers);
  alarm(seconds_to_abandon_run);
}

}  // namespace

void ServerWatch::catch_interrupts(void (*give_up)(int)) {
  give_up_on_servers = give_up;
  for (const int number : {SIGINT, SIGTERM}) signal(number, note_interrupt_of_servers);
}

bool ServerWatch::release_interrupts() {
  if (give_up_on_servers == nullptr) return false;
  const HoldsInterrupts held;
  alarm(0);
  if (servers_interrupted != 0) return true;
  for (const int number : {SIGINT, SIGTERM}) signal(number, give_up_on_servers);
  return false;
}

bool ServerWatch::is_interrupted() const { return servers_interrupted != 0; }
void ServerWatch::abandon_run() { throw Interrupted(); }

bool ServerWatch::wants_news_of_start(Duration simulated) const {
  return reports_start_ && ((!has_reported_ && simulated >= long_simulated_start) ||
                            Clock::now() - began_ >= next_report_);
}

void ServerWatch::still_starting(Duration simulated, const std::vector<std::string>& awaited) {
  has_reported_ = true;
  while (Clock::now() - began_ >= next_report_) next_report_ *= 3;
  const Duration shown = milliseconds(simulated.ns() / milliseconds(1).ns());
  for (const std::string& sentence : awaited)
    fmt::print(stderr, "still starting after {} of simulated time: {}\n", to_text(shown), sentence);
}

void ServerWatch::take_files(const hosted::ServerMachine& machine,
                             const std::shared_ptr<void>& owner) {
  machines_[machine.node] = {machine, owner};
}

std::vector<std::string> ServerWatch::keep_files(const std::filesystem::path& results) {
  std::vector<hosted::ServerMachine> machines;
  for (const auto& [node, owned] : machines_) machines.push_back(owned.first);
  return keep_node_files(machines, results, limits_of_kept_files);
}

}  // namespace lockstep::sim
