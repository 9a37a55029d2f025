// Watches a run of unmodified servers for `run`. It says what a slow start waits for, lets an
// interrupted run pass on its logs, and holds the nodes' files until the verdict is known.
#pragma once

#include <chrono>
#include <filesystem>
#include <map>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "sim/hosted/server_observer.hpp"

namespace lockstep::sim {

class ServerWatch final : public hosted::ServerObserver {
 public:
  explicit ServerWatch(bool reports_start) : reports_start_(reports_start) {}

  // From now on, SIGINT and SIGTERM make the run throw Interrupted. If the run does not end
  // within a few seconds, `give_up` is called as a signal handler.
  static void catch_interrupts(void (*give_up)(int));
  // Returns whether a signal has come. If not, later ones go to that handler.
  static bool release_interrupts();

  // After the run. Returns what was left out, as keep_node_files() does.
  std::vector<std::string> keep_files(const std::filesystem::path& results);
  [[nodiscard]] bool has_files() const { return !machines_.empty(); }

  [[nodiscard]] bool is_interrupted() const override;
  void abandon_run() override;
  [[nodiscard]] bool wants_news_of_start(Duration simulated) const override;
  void still_starting(Duration simulated, const std::vector<std::string>& awaited) override;
  void take_files(const hosted::ServerMachine& machine,
                  const std::shared_ptr<void>& owner) override;

 private:
  using Clock = std::chrono::steady_clock;

  const bool reports_start_;
  const Clock::time_point began_ = Clock::now();
  Clock::duration next_report_ = std::chrono::seconds(3);
  bool has_reported_ = false;
  std::map<NodeId, std::pair<hosted::ServerMachine, std::shared_ptr<void>>> machines_;
};

}  // namespace lockstep::sim
