#include "sim/world/byzantine/engine.hpp"

#include <algorithm>
#include <cmath>

#include "core/text/one_line.hpp"
#include "core/text/to_text.hpp"
#include "sim/scenario/formats.hpp"
#include "sim/world/byzantine/active_adversary.hpp"
#include "sim/world/byzantine/coalition.hpp"
#include "sim/world/byzantine/decision_costs.hpp"
#include "sim/world/byzantine/keys.hpp"
#include "sim/world/byzantine/payload_fields.hpp"
#include "sim/world/byzantine/progress.hpp"
#include "sim/world/channels.hpp"
#include "sim/world/faults/copies.hpp"
#include "sim/world/idle_remarks.hpp"
#include "sim/world/purpose.hpp"

namespace lockstep::byzantine {
namespace {

using sim::Treason;

constexpr sim::RemarkKind exceeded_synchrony{"exceeded_synchrony"};

// By Treason::Kind.
constexpr const char* coverage_names[] = {"kept_silent", "lied",   "equivocated",
                                          "replayed",    "forged", "forged"};

Choices message_choices(const sim::Scenario& scenario) {
  Choices choices;
  if (const hosted::Definition* definition = scenario.format->definition.get()) {
    for (const hosted::PayloadType& message : definition->description().messages) {
      for (const hosted::Field& field : message.fields) {
        if (!field.examples.empty()) choices.push_back(field.examples);
      }
    }
  }
  return choices;
}

// The request of a twin's second copy, with a conflicting argument `value`.
std::string conflicting_request(const sim::Scenario& scenario, const std::string& verb) {
  const hosted::Definition* definition = scenario.format->definition.get();
  if (definition == nullptr) return verb;
  const Payload request = hosted::request_of(verb);
  for (const auto& field : find_type(definition->description().requests, request.type)->fields) {
    if (field.name != "value") continue;
    Choices choices = message_choices(scenario);
    choices.insert(choices.begin(), field.examples);
    JsonTree arguments = body_of(request);
    for (JsonTree* value : fields_at(arguments, field.name)) {
      add_amount(*value, 1, choices);
      if (field.kind == hosted::Field::Kind::node && value->integer() > scenario.nodes)
        set_amount(*value, 1);
    }
    return request.type + " " + arguments.dump();
  }
  return verb;
}

class RunEngine final : public Engine {
 public:
  explicit RunEngine(Host host) : host_(std::move(host)) {
    for (const Round& round : schedule_.rounds) {
      for (const Change& change : round.changes) coalition_.prepare(change.does);
    }
    for (const sim::Fault& fault : scenario_.faults) {
      if (const auto* traitor = std::get_if<sim::Traitor>(&fault.action)) {
        for (const Treason& treason : traitor->does) coalition_.prepare(treason);
      } else if (std::holds_alternative<sim::Tell>(fault.action)) {
        for (const NodeId node : sim::copies_named(fault.action)) own_requests_.insert(node);
      }
    }
  }

  void begin() override {
    const AdversaryPlan* const plan = schedule_.adversary.get();
    Schedule at_start = schedule_;
    if (plan != nullptr && plan->from > Instant()) {
      at_start.adversary.reset();
      host_.faults.world().at(plan->from, [this, plan] { turn_into_traitors(plan->traitors); });
    }
    sim::EndpointSet twins;
    std::vector<NodeId> traitors;
    for (const NodeId node : at_start.faulty())
      is_twin(node) ? twins.push_back(node.value() - 1) : traitors.push_back(node);
    sim::Twins::spec.strike({}, host_.faults, {twins, {}});
    turn_into_traitors(traitors);
    if (plan != nullptr) adversary_.emplace(host_, *plan, coalition_);
    if (schedule_.calm.progress_within)
      progress_.emplace(host_, rounds_, decisions_, coalition_.members());
  }

  void corrupt(NodeId node) override {
    coalition_.join(keyring_of(scenario_, node));
    decisions_.corrupted(node);
  }

  bool betray(NodeId node, const std::vector<Treason>* does) override {
    traitors_.erase(node);
    if (does == nullptr) return true;
    if (!declaration_.signs_lies &&
        std::none_of(does->begin(), does->end(), std::mem_fn(&Treason::needs_declaration)))
      return false;
    for (const Treason& treason : *does) coalition_.renew(node, treason);
    traitors_.emplace(node, does);
    return true;
  }

  void requested(NodeId node, const std::string& verb) override {
    if (is_twin(node) && !own_requests_.contains(node))
      sim::request_of_copy(host_.faults, node, conflicting_request(scenario_, verb));
  }

  [[nodiscard]] bool intercepts() const override {
    return !schedule_.rounds.empty() || !schedule_.twins.empty() || !traitors_.empty() ||
           adversary_;
  }
  void sends(const Envelope& envelope) override { rounds_.sends(envelope); }
  Passage route(const Envelope& envelope, bool to_second_copy) override {
    Passage passage = rounds_.route(envelope, {envelope.to, to_second_copy});
    if (adversary_ && !passage.cut && passage.ticket == 0) adversary_->delay(envelope, passage);
    return passage;
  }

  [[nodiscard]] bool may_alter(const Envelope& envelope) const override {
    return (adversary_ && adversary_->watches(envelope)) || has_strategy_for(envelope);
  }
  std::vector<Outgoing> alter(const Envelope& envelope, const Payload& message) override {
    const bool is_dropped =
        adversary_ && adversary_->watches(envelope) && !adversary_->see(envelope, message);
    // An honest node has not omitted anything: route() loses its message.
    if (is_dropped && coalition_.members().contains(envelope.from.node))
      return {{Outgoing::Kind::omitted, envelope.from.node}};
    if (!has_strategy_for(envelope)) return {{Outgoing::Kind::untouched, envelope.from.node}};
    std::vector<Outgoing> out;
    try {
      out = coalition_.alter(envelope, message, behaviours(envelope));
    } catch (const std::exception& error) {  // from the protocol's function `repair`
      note({"internal check",
            "cannot repair and sign a changed " + message.type + ": " + error.what(),
            envelope.from.node, host_.faults.world().now()});
    }
    const auto& done = coalition_.done();
    if (done.contains(Treason::Kind::lie) || done.contains(Treason::Kind::equivocate))
      decisions_.message_altered();
    return out;
  }

  [[nodiscard]] bool eavesdrops(NodeId node) const override {
    return (coalition_.remembers() || (adversary_ && adversary_->listens())) &&
           coalition_.members().contains(node);
  }
  void overhear(const Payload& payload, bool is_request) override {
    is_request ? coalition_.hear_request(payload) : coalition_.hear_message(payload);
    if (adversary_ && is_request) adversary_->overhear(payload);
  }

  Decisions& decisions() override { return decisions_; }
  void started(Instance instance) override { decisions_.started(instance.node); }
  [[nodiscard]] bool checks_notice(std::string_view name) const override {
    return name == declaration_.decision || name == declaration_.proposal;
  }
  void noticed(Instance instance, const Payload& notice, std::string& news) override {
    if (notice.type == declaration_.proposal) return decisions_.proposed(instance.node, notice);
    if (adversary_ && adversary_->has_spoken()) decisions_.message_altered();
    const std::uint64_t slots = decisions_.count(instance.node);
    for (auto& violation : decisions_.decided(host_.faults.world().now(), instance.node, notice))
      note(std::move(violation));
    if (decisions_.count(instance.node) > slots) costs_.decided(instance.node);
    if (!decisions_.is_faulty(instance.node)) ++honest_decisions_;
    if (progress_) progress_->decided(instance.node);
    // The decisions of a log would crowd everything else out of the timeline.
    const bool few =
        declaration_.progress == Progress::once || declaration_.progress == Progress::broadcast;
    if (few && host_.options.listener && news.empty() &&
        !coalition_.members().contains(instance.node))
      news = name_of(instance) + " " + to_text(notice);
  }
  void stepped(const StepSummary& step) override {
    costs_.stepped(step);
    if (adversary_) adversary_->stepped(step);
  }
  void step_ends() override {
    costs_.step_ends();
    for (sim::Violation& violation : std::exchange(pending_, {}))
      host_.report(std::move(violation));
  }

  void finish(bool aborted, sim::Outcome& outcome) override {
    if (progress_ && !aborted) progress_->finish(outcome);
    if (!aborted && !host_.options.director) rounds_.finish(outcome);
    if (!declaration_.decision.empty()) outcome.decisions = honest_decisions_;
    for (const Treason::Kind kind : coalition_.done())
      host_.faults.saw(coverage_names[static_cast<std::size_t>(kind)]);
    for (const std::string& field : coalition_.misfits())
      outcome.remarks.add(sim::unfit_lie,
                          field + " was not changed: the new value does not fit its type", field);
    if (adversary_) adversary_->finish(outcome);
    if (!reported_.empty() && exceeds_synchrony()) {
      outcome.remarks.add(exceeded_synchrony,
                          "the protocol is synchronous, but the scenario may delay "
                          "or lose its messages; set limits.max_delay to " +
                              to_text(declaration_.max_delay) + " to stay within its model");
    }
  }

  // Without clients, the nodes have recovered when they have made the declared progress.
  [[nodiscard]] double recovery_ms(double agreed_ms) const override {
    const Progress kind = declaration_.progress;
    if (scenario_.workload.clients > 0 || kind == Progress::none || kind == Progress::clients)
      return agreed_ms;
    const Instant since = host_.recovery.calm_since;
    const std::vector<NodeId> nodes = running_honest_nodes(host_, coalition_.members());
    if (std::isnan(agreed_ms) || !decisions_.missing(nodes, since).empty()) return NAN;
    Instant last = since;
    for (const NodeId node : nodes) last = std::max(last, decisions_.latest(node).value_or(since));
    if (kind == Progress::continuous) last = costs_.resumed_at(nodes, since).value_or(last);
    return std::max(agreed_ms, (last - since).milliseconds());
  }
  void add_figures(sim::Outcome& outcome) const override { costs_.add_figures(outcome); }

 private:
  [[nodiscard]] bool exceeds_synchrony() const {
    const auto bound = host_.channels->deadline(Instant());
    return declaration_.timing == Timing::synchronous &&
           (!bound || bound->since_start() >= declaration_.max_delay);
  }

  void turn_into_traitors(const std::vector<NodeId>& nodes) {
    sim::FaultInjector& faults = host_.faults;
    sim::EndpointSet traitors;
    for (const NodeId node : nodes)
      faults.simulation().corrupt(traitors.emplace_back(node.value() - 1));
    if (!traitors.empty())
      faults.tell("traitor", faults.names({traitors}) + " in an adversary's hands", traitors);
  }

  [[nodiscard]] bool has_strategy_for(const Envelope& envelope) const {
    if (!coalition_.members().contains(envelope.from.node)) return false;
    const auto all = behaviours(envelope);
    return coalition_.remembers() || std::any_of(all.begin(), all.end(), [&](const Treason* one) {
             return selects(*one, envelope);
           });
  }

  void note(sim::Violation violation) {
    violation.text = text::one_line(violation.text);
    if (reported_.insert(violation.rule).second) pending_.push_back(std::move(violation));
  }

  [[nodiscard]] bool is_twin(NodeId node) const {
    return std::count(schedule_.twins.begin(), schedule_.twins.end(), node) != 0;
  }

  // Those of the message's round, then those of the sender's `traitor` fault.
  [[nodiscard]] std::vector<const Treason*> behaviours(const Envelope& envelope) const {
    std::vector<const Treason*> all;
    if (const Round* round = schedule_.find(rounds_.round_of(envelope))) {
      for (const auto& [from, does] : round->changes) {
        if (std::count(from.begin(), from.end(), envelope.from.node) != 0) all.push_back(&does);
      }
    }
    const auto traitor = traitors_.find(envelope.from.node);
    if (traitor != traitors_.end() && !envelope.from.second) {
      for (const Treason& treason : *traitor->second) all.push_back(&treason);
    }
    return all;
  }

  const Host host_;
  const sim::Scenario& scenario_ = host_.scenario;
  const Declaration& declaration_ = *scenario_.format->byzantine;
  const Schedule no_schedule_;
  const Schedule& schedule_ = scenario_.byzantine ? *scenario_.byzantine : no_schedule_;
  Coalition coalition_{declaration_,
                       mix_seed(scenario_.seed, static_cast<std::uint64_t>(sim::Purpose::treason)),
                       message_choices(scenario_)};
  RoundFaults rounds_{host_, declaration_, schedule_, coalition_.members()};
  Decisions decisions_{declaration_};
  DecisionCosts costs_{host_, decisions_};
  std::optional<ActiveAdversary> adversary_;
  std::uint64_t honest_decisions_ = 0;
  std::optional<ProgressCheck> progress_;
  std::map<NodeId, const std::vector<Treason>*> traitors_;
  std::set<NodeId> own_requests_;  // twins whose second copy a request of the scenario names
  std::set<std::string> reported_;
  std::vector<sim::Violation> pending_;
};

}  // namespace

std::unique_ptr<Engine> make_engine(Host host) {
  const sim::ProtocolFormat* format = host.scenario.format;
  if (format == nullptr || format->byzantine == nullptr) return nullptr;
  return std::make_unique<RunEngine>(std::move(host));
}

}  // namespace lockstep::byzantine
