// One node: starts its programs as an init system would, and judges how they end.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "sim/hosted/programs/computer.hpp"

namespace lockstep::sim::programs {

inline constexpr const char *crashed_rule = "server crashed", *exited_rule = "server exited",
                            *stuck_rule = "server stuck", *restart_rule = "restart";

// A server that fails before any fault is a mistake in the scenario, and throws ScenarioError.
class Server {
 public:
  Server(const Site& site, NodeId id);

  void step(Instant clock, const Event<NodeAlphabet>& event, Effects<NodeAlphabet>& effects);
  bool power_failure(bool torn);
  void wipe();
  [[nodiscard]] Computer& computer() { return computer_; }
  [[nodiscard]] const Computer& computer() const { return computer_; }

  // Call this now and then. `calm_since` is set once the faults have ended.
  void check_start(std::optional<Instant> calm_since);

  [[nodiscard]] bool is_ready() const { return is_ready_ || has_finished_; }
  [[nodiscard]] bool has_finished() const { return has_finished_; }  // and stays down
  [[nodiscard]] Instant ready_since() const { return ready_since_; }
  // A line for the verdict about the exits that were no violations; empty if there were none.
  [[nodiscard]] std::string exits_note() const;

 private:
  void obey(const Order& order);
  void start_next();
  void run_programs();
  void judge_end(const supervisor::Step& step);
  void end_programs();
  [[nodiscard]] bool is_prepared() const { return prepared_ == computer_.launch().prepare.size(); }
  [[nodiscard]] bool looks_ready() const;
  [[nodiscard]] std::string awaited_sign() const;
  [[nodiscard]] bool has_met_no_fault() const;
  [[noreturn]] void refuse(const char* key, const std::string& problem,
                           const std::string& remedy) const;
  void violate(const char* rule, const std::string& predicate);

  const Site& site_;
  const NodeId id_;
  const NodeSettings& settings_;
  Computer computer_;
  Instant clock_;

  std::optional<Instant> start_due_;  // by the node's clock
  std::size_t prepared_ = 0;          // how many commands of `prepare` have succeeded
  bool is_ready_ = false, was_ever_ready_ = false, has_finished_ = false, has_given_up_ = false;
  Instant started_at_, ready_since_;
  std::optional<Instant> calm_since_;
  bool had_fair_start_ = false;  // a second without faults
  std::uint32_t orders_to_start_ = 0, exits_ = 0, exits_in_calm_ = 0;
  std::string first_exit_;
};

}  // namespace lockstep::sim::programs
