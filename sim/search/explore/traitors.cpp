#include "sim/search/explore/traitors.hpp"

#include "sim/check/state_key.hpp"
#include "sim/scenario/formats.hpp"
#include "sim/world/byzantine/decisions.hpp"
#include "sim/world/byzantine/keys.hpp"
#include "sim/world/byzantine/payload_fields.hpp"
#include "sim/world/encoded_events.hpp"

namespace lockstep::sim::explore {
namespace {

using byzantine::Decisions;
using byzantine::Declaration;

// The other kinds of progress concern time or clients.
bool has_final_progress(const Declaration& declaration) {
  return declaration.progress == byzantine::Progress::once ||
         declaration.progress == byzantine::Progress::broadcast;
}

std::vector<bool> running_nodes(const Scenario& scenario, DirectedWorld& world) {
  std::vector<bool> running;
  for (std::uint32_t n = 0; n < scenario.nodes; ++n) running.push_back(world.faults().is_up(n));
  return running;
}

std::optional<Violation> missing_progress(const Declaration& declaration,
                                          const Decisions& decisions,
                                          const std::vector<bool>& running, Instant now,
                                          const char* remark = ", and nothing is left to do") {
  if (!has_final_progress(declaration)) return std::nullopt;
  std::vector<NodeId> honest;
  for (std::uint32_t n = 0; n < running.size(); ++n) {
    if (running[n] && !decisions.is_faulty(NodeId(n + 1))) honest.emplace_back(n + 1);
  }
  const std::string missing = decisions.missing(honest, {});
  if (missing.empty()) return std::nullopt;
  return Violation{"progress", missing + remark, nobody, now};
}

class DecisionChecker final : public Checker {
 public:
  DecisionChecker(std::unique_ptr<Checker> inner, const Scenario& scenario, DirectedWorld& world)
      : inner_(std::move(inner)),
        declaration_(*scenario.format->byzantine),
        engine_(*world.engine()),
        decisions_(world.engine()->decisions()),
        running_(running_nodes(scenario, world)) {}

  CheckedRules rules() const override {
    CheckedRules rules = inner_->rules();
    if (rules.inputs == CheckedRules::Inputs::cluster)
      rules.inputs = CheckedRules::Inputs::cluster_and_step;
    for (const char* rule : {"agreement", "integrity", "validity", "progress"})
      std::erase(rules.partly, rule);
    rules.always.insert(rules.always.end(), {"agreement", "integrity"});
    if (!declaration_.proposal.empty()) rules.always.emplace_back("validity");
    if (has_final_progress(declaration_)) rules.at_end.emplace_back("progress");
    return rules;
  }
  std::unique_ptr<Checker> copy() const override {
    auto copy = std::make_unique<DecisionChecker>(*this);
    copy->inner_ = inner_->copy();
    return copy;
  }
  std::string history() const override {
    return state_key(inner_->history(), decisions_.history(), running_);
  }

  void stepped(Instant now, NodeId node, const FrozenMachine& machine) override {
    inner_->stepped(now, node, machine);
    if (!running_[node.value() - 1]) decisions_.started(node);
    running_[node.value() - 1] = true;
    std::vector<hosted::Payload> notices;
    machine.add_notices(engine_, notices);
    for (const hosted::Payload& notice : notices) {
      if (notice.type == declaration_.proposal) {
        decisions_.proposed(node, notice);
      } else {
        for (Violation& one : decisions_.decided(now, node, notice))
          violations().push_back(std::move(one));
      }
    }
  }
  void crashed(Instant now, NodeId node, const FrozenMachine& machine) override {
    inner_->crashed(now, node, machine);
    running_[node.value() - 1] = false;
  }
  void finished(Instant now, const std::vector<const FrozenMachine*>& machines,
                const std::vector<EndpointSet>& groups) override {
    inner_->finished(now, machines, groups);
    if (const auto missing = missing_progress(declaration_, decisions_, running_, now))
      violations().push_back(*missing);
  }
  void judge_liveness(Instant now, const std::vector<const FrozenMachine*>& machines,
                      const std::vector<EndpointSet>& groups) override {
    inner_->judge_liveness(now, machines, groups);
    if (const auto missing = missing_progress(declaration_, decisions_, running_, now, ""))
      violations().push_back(*missing);
  }

  std::vector<Violation>& violations() override { return inner_->violations(); }
  void add_witnesses(std::set<std::string>& seen) const override { inner_->add_witnesses(seen); }
  void add_signs(PremiseSigns& signs) const override { inner_->add_signs(signs); }
  RemoteChecks* remote_checks() override { return inner_->remote_checks(); }

 private:
  std::shared_ptr<Checker> inner_;
  const Declaration& declaration_;
  const byzantine::Engine& engine_;
  Decisions decisions_;
  std::vector<bool> running_;
};

}  // namespace

void corrupt_traitors(const Scenario& scenario, DirectedWorld& world) {
  for (std::uint32_t n = 0; n < scenario.nodes; ++n) {
    if (!plan_of(scenario).is_traitor(NodeId(n + 1))) continue;
    world.faults().corrupt(n);
    if (world.engine() != nullptr) world.engine()->decisions().message_altered();
  }
}

std::string forged_event(const Scenario& scenario, const Exploration::Forgery& forgery) {
  hosted::Payload message{forgery.type, forgery.body};
  const auto& types = scenario.format->definition->description().messages;
  const hosted::PayloadType* const type = hosted::find_type(types, message.type);
  bool valid = type != nullptr && hosted::conforms(message, *type);
  if (const auto& declaration = scenario.format->byzantine; declaration && declaration->resign) {
    byzantine::CorruptedKeys keys;
    for (const auto& any : plan_of(scenario).forged)
      keys.add(byzantine::keyring_of(scenario, any.from));
    valid = valid && declaration->resign(message, keys);
  }
  if (!valid)
    refuse(scenario, "explore.traitors",
           in_quotes(forgery.body) + " is not a well-formed " + forgery.type +
               " message; give every field, with nodes as numbers and \"\" for a signature");
  std::string bytes;
  wire::encode(message, bytes);
  return received_event(forgery.from, bytes);
}

std::unique_ptr<Checker> with_decisions(std::unique_ptr<Checker> checker, const Scenario& scenario,
                                        DirectedWorld& world) {
  if (world.engine() == nullptr || scenario.format->byzantine->decision.empty()) return checker;
  return std::make_unique<DecisionChecker>(std::move(checker), scenario, world);
}

void check_progress(const Scenario& scenario, DirectedWorld& world) {
  if (world.engine() == nullptr) return;
  if (const auto missing =
          missing_progress(*scenario.format->byzantine, world.engine()->decisions(),
                           running_nodes(scenario, world), world.faults().now()))
    world.report(*missing);
}

bool saw_decision(const Scenario& scenario, DirectedWorld& world, const NodeGraph& nodes) {
  if (world.engine() == nullptr) return false;
  for (NodeId node(1); node <= NodeId(scenario.nodes); ++node) {
    if (world.engine()->decisions().latest(node)) return true;
  }
  for (Id id = 0; id < nodes.step_count(); ++id) {
    const Step& step = nodes.step(id);
    std::vector<hosted::Payload> notices;
    if (step.taken) step.machine->add_notices(*world.engine(), notices);
    for (const hosted::Payload& notice : notices) {
      if (notice.type != scenario.format->byzantine->proposal) return true;
    }
  }
  return false;
}

}  // namespace lockstep::sim::explore
