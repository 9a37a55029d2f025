// One start of a Maelstrom program, as a state machine for the simulator.
//
// Only messages between nodes cross the simulated network. Messages to and from clients and
// services appear as notices, so that they are part of the trace and the digest.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <string>

#include "sim/hosted/machine.hpp"
#include "sim/hosted/maelstrom/testbed.hpp"

namespace lockstep::sim::maelstrom {

class ProgramNode final : public hosted::Machine {
 public:
  ProgramNode(Testbed& testbed, NodeId id, std::uint64_t seed);
  ~ProgramNode() override { testbed_.starting.erase(node_); }

  // `clock` is the node's own time.
  void step(Instant clock, const hosted::Event& event, hosted::Effects& effects) override;
  // What the program wrote to stderr in the latest step, as a JSON string.
  [[nodiscard]] std::string state_text() const override;

 private:
  // Ends the run. The text is a predicate about this node.
  struct Failure {
    const char* rule;
    std::string text;
  };

  void advance(Instant clock);
  void send_handshake();
  void receive_handshake(const Message& reply);
  void collect_input();
  void run_program(Instant clock);
  void handle_line(std::string_view line);
  void count_repetition(const Message& message);
  void route(Message message);
  void deliver(const Message& message);
  void note(const Message& message);
  void set_timer(Instant clock);

  Testbed& testbed_;
  std::uint32_t node_;
  std::string name_;
  Random random_;
  bool is_restart_;
  Instant start_at_;

  std::unique_ptr<supervisor::Process> program_;
  std::optional<Instant> program_wakes_;  // by the node's clock
  std::string input_, partial_line_, errors_, recent_errors_;

  std::deque<Body> handshake_;  // `init` and `topology`, until they are answered
  std::uint64_t handshake_id_ = 0;
  bool handshake_due_ = true;  // the next step sends the next of these requests
  Duration handshake_waited_;
  Instant last_step_;
  bool serving_ = false;

  std::deque<Message> from_nodes_;
  std::multimap<Instant, Message> service_traffic_;  // requests and replies, by their arrival
  Instant counting_since_;
  std::uint64_t lines_counted_ = 0;
  std::map<std::size_t, std::uint64_t> repetitions_;  // in the same second, by hash
  std::optional<Instant> timer_;
  hosted::Effects effects_;
};

}  // namespace lockstep::sim::maelstrom
