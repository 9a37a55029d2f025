// Instantiates the simulator for whole programs. The machines only forward to the RunLogic.
#include "sim/hosted/programs/simulation.hpp"

#include <utility>
#include <vector>

#include "sim/world/drivers/environment.hpp"
#include "sim/world/drivers/simulated_driver.hpp"
#include "sim/world/hooks.hpp"
#include "sim/world/processor/trace_buffer.hpp"
#include "sim/world/unused_settings.hpp"

namespace lockstep::sim::programs {
namespace {

struct NodeShell {
  using Alphabet = NodeAlphabet;
  void step(Instant clock, const Event<Alphabet>& event, Effects<Alphabet>& effects) const {
    logic->step_node(node, clock, event, effects);
  }
  friend bool operator==(const NodeShell&, const NodeShell&) = default;

  RunLogic* logic;
  std::uint32_t node;
};

struct ClientShell {
  using Alphabet = ClientAlphabet;
  void step(Instant, const Event<Alphabet>& event, Effects<Alphabet>& effects) const {
    logic->step_client(id, event, effects);
  }
  friend bool operator==(const ClientShell&, const ClientShell&) = default;

  RunLogic* logic;
  NodeId id;
};

class ShellWatch : public PlainWatch {
 public:
  ShellWatch(const Scenario&, RunLogic* logic) : logic_(logic) {}
  void stepped(Instant, NodeId, const auto&, const auto&, const auto&) {}
  [[nodiscard]] bool settled(const auto&) const { return true; }
  void judge_clients(Instant, Instant, const std::vector<HistoryOperation>&, const RunOptions&,
                     Outcome& outcome) {
    logic_->judge(outcome);
  }

 private:
  RunLogic* logic_;
};

struct ShellProtocol {
  using Machine = NodeShell;
  using Client = ClientShell;
  using Watch = ShellWatch;
  using Config = RunLogic*;
  static constexpr bool has_clients = true;
  static constexpr bool has_registers = true;  // the logic checks the history
  static constexpr HookSet hooks = {Hook::has_registers, Hook::judge_clients};

  [[nodiscard]] Config config(const Scenario&) const { return logic; }
  [[nodiscard]] Machine make(NodeId id, const Scenario&, const Config&, std::uint64_t) const {
    return {logic, id.value() - 1};
  }
  [[nodiscard]] Client make_client(NodeId id, const std::vector<NodeId>&, const Scenario&,
                                   std::uint64_t) const {
    return {logic, id};
  }
  static std::vector<std::vector<Nothing>> initial_records(const Scenario&) { return {}; }
  static RoleView role(const Machine& machine) { return {machine.logic->role(machine.node)}; }
  static std::string state_text(const Machine&) { return {}; }
  static std::optional<Message> tell(std::string_view verb) { return Order{std::string(verb)}; }
  static Message as_request(Message&& message) { return std::move(message); }
  static Nothing operation(const HistoryOperation&) { return {}; }
  static void close(HistoryOperation&, Nothing) {}

  RunLogic* logic;
};
static_assert(is_simulated<ShellProtocol>() && hooks_match<ShellProtocol>());

// The usual driver, except that the clients start late and that the disks are the logic's.
class ShellWorld final : public Simulator,
                         private Stepper,
                         private NodeDriver<std::vector<Nothing>>,
                         private FaultListener {
  using Queue = EventQueue<ShellProtocol>;

 public:
  ShellWorld(const Scenario& scenario, Fabric& fabric, const RunOptions& options, RunLogic& logic)
      : protocol_{&logic},
        trace_(scenario, options),
        env_(scenario, fabric, trace_.options(), protocol_) {
    env_.set_driver(*this);
    env_.set_fault_listener(*this);
  }

  Outcome simulate() {
    env_.begin();
    protocol_.logic->begin(*this);
    env_.run.fabric.run(*this);
    trace_.flush();
    Outcome outcome = env_.checks.finish(driver_.account_for_messages());
    warn_of_unused_settings(env_.run.scenario, outcome);
    return outcome;
  }

  RunState& run() override { return env_.run; }
  DiskFaults& disk_faults(std::uint32_t node) override { return env_.step.nodes[node].disk.faults; }
  [[nodiscard]] bool is_paused(std::uint32_t node) const override {
    return env_.step.nodes[node].pause.is_on();
  }
  [[nodiscard]] Instant clock(std::uint32_t node) const override { return env_.clock(node); }
  void release_clients() override {
    holds_clients_ = holds_workload_ = false;
    for (const Slot slot : std::exchange(held_, {})) agenda().add(env_.run.now, slot);
  }
  void hold_workload() override { holds_workload_ = true; }
  void begin_scripted(std::size_t line) override {
    env_.events.add(env_.run.now, Queue::Scripted{line});
  }

 private:
  [[nodiscard]] bool finished() const override { return driver_.finished(); }
  [[nodiscard]] std::optional<Instant> awaits_flows_until() const override {
    return driver_.awaits_flows_until();
  }
  Agenda& agenda() override { return env_.run.agenda; }
  void perform() override {
    if ((holds_clients_ || holds_workload_) && is_held(env_.events.items[agenda().next().slot]))
      return held_.push_back(agenda().pop().slot);
    driver_.perform();
  }
  [[nodiscard]] bool is_held(const Queue::Item& item) const {
    if (const auto* event = std::get_if<Queue::ForClient>(&item))
      return holds_clients_ && event->message == 0;
    if (const auto* scripted = std::get_if<Queue::Scripted>(&item))
      return holds_clients_ || scripted->line < written_lines_;
    return std::holds_alternative<Queue::Arrival>(item) ||
           std::holds_alternative<Queue::ThinkTimeEnds>(item);
  }

  bool start(std::uint32_t node, std::uint64_t seed, std::vector<Nothing> records) override {
    env_.step.create(node, seed, records);
    driver_.handle(Queue::ForNode(node, node, 0, Started<Nothing>()));
    return true;
  }
  bool crash(std::uint32_t node, bool torn) override {
    const bool lost = protocol_.logic->power_failure(node, torn);
    env_.take_down(node, false);
    return lost;
  }

  void wipe(std::uint32_t node) override { protocol_.logic->wipe(node); }
  void stall_disk(std::uint32_t node, bool stalls) override {
    protocol_.logic->stall_disk(node, stalls);
  }
  void change_clock(std::uint32_t node, Duration jump, std::optional<std::int32_t>) override {
    if (jump == Duration()) return;
    env_.step.nodes[node].clock.jump(env_.run.now, Duration() - jump);
    protocol_.logic->jump_wall_clock(node, jump);
  }

  ShellProtocol protocol_;
  TraceBuffer trace_;
  Environment<ShellProtocol> env_;
  SimulatedDriver<ShellProtocol> driver_{env_, trace_};
  const std::size_t written_lines_ = env_.run.scenario.workload.script.size();
  bool holds_clients_ = true, holds_workload_ = false;
  std::vector<Slot> held_;
};

}  // namespace

Outcome simulate(const Scenario& scenario, Fabric& fabric, const RunOptions& options,
                 RunLogic& logic) {
  return ShellWorld(scenario, fabric, options, logic).simulate();
}

}  // namespace lockstep::sim::programs
