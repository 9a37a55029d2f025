#include "sim/search/walk/live_run.hpp"

#include <algorithm>
#include <variant>

#include "core/base/digest.hpp"
#include "core/base/random.hpp"
#include "sim/base/process/heartbeat.hpp"
#include "sim/scenario/parse_parts.hpp"
#include "sim/scenario/read_draft.hpp"
#include "sim/search/guided/fault_writer.hpp"
#include "sim/world/registry.hpp"

namespace lockstep::sim::walk {
namespace {

std::uint64_t hash_of(std::string_view type) {
  Digest digest;
  digest.bytes(type);
  return digest.value();
}

}  // namespace

LiveRun::LiveRun(Scenario& scenario, std::function<void()> on_new_faults)
    : scenario_(scenario), on_new_faults_(std::move(on_new_faults)) {}

Outcome LiveRun::execute(RunOptions options, std::function<void()> script) {
  script_ = std::move(script);
  scenario_.faults.reserve(scenario_.faults.size() + max_faults);  // the run refers to its faults
  scenario_.edits = std::make_shared<const Edits>(Edits{{}, this});
  options.observers.push_back(this);
  Outcome outcome = runner_of(scenario_.protocol)(scenario_, *this, options);
  scenario_.edits.reset();
  conclude_checks(scenario_, outcome);
  return outcome;
}

void LiveRun::start_flow(Instant now, std::uint32_t from, std::uint32_t to, std::uint64_t bytes,
                         Duration late, Slot slot) {
  const Route way = route(from, to);
  run_->agenda.add(now + way.latency + transmission_time(bytes, way.bandwidth) + late, slot);
}

void LiveRun::run(Stepper& stepper) {
  stepper_ = &stepper;
  script_();
  run_->stopped = true;
}

bool LiveRun::stops(RunState& run, EditableWorld& world) {
  run_ = &run;
  world_ = &world;
  return false;
}

bool LiveRun::is_over() const {
  constexpr std::size_t most_at_once = 64;
  return run_->stopped || !run_->violations.empty() ||
         scenario_.faults.size() + most_at_once > scenario_.faults.capacity();
}

bool LiveRun::instant_goes_on() const {
  return !run_->agenda.empty() && run_->agenda.next().at == run_->now;
}

bool LiveRun::perform(Duration until) {
  if (is_over() || stepper_->finished() || run_->agenda.next().at.since_start() > until)
    return false;
  if (Heartbeat::current != nullptr) Heartbeat::current->beat();
  const std::uint64_t last_message = run_->last_message, steps = run_->steps;
  stepper_->perform();
  if (!scenario_.format->definition && run_->steps != steps) find_outputs(last_message);
  return true;
}

Duration LiveRun::free_instant(Duration time) const {
  const std::vector<Agenda::Due> pending = run_->agenda.pending();
  Duration at = guided::instant * (std::max(time, now()).ns() / guided::instant.ns() + 1);
  while (std::ranges::count(pending, Instant() + at, &Agenda::Due::at) > 0)
    at = at + guided::instant;
  return at;
}

void LiveRun::add_faults(std::span<const DraftFault> faults) {
  ParseContext context{*scenario_.format, scenario_.nodes, scenario_.workload.clients,
                       scenario_.duration, &scenario_.network};
  context.kinds = &scenario_.kinds;
  for (Fault& read : read_draft_faults(scenario_.file, faults, context)) {
    check(scenario_.faults.size() < scenario_.faults.capacity(), "a walk has room for its faults");
    const Fault& fault = scenario_.faults.emplace_back(std::move(read));
    run_->faults.at(fault.from, [this, &fault] { run_->faults.strike(fault); });
  }
  on_new_faults_();
}

std::vector<std::pair<std::string, Duration>> LiveRun::timers(std::uint32_t node) const {
  std::vector<std::pair<std::string, Duration>> pending;
  for (PendingTimer& timer : world_->timers(node))
    pending.emplace_back(std::move(timer.name), timer.deadline - world_->clock(node));
  return pending;
}

void LiveRun::stepped(Instant, NodeId id, const hosted::Machine& machine,
                      const hosted::Event& event, const hosted::Effects& effects) {
  using hosted::Payload;
  using Kind = Output::Kind;
  const std::uint32_t node = id.value() - 1;
  state_.stepped(node, machine, effects, scenario_.format->has_records);
  const std::size_t first = outputs_.size();
  for (const hosted::Effect& effect : effects) {
    if (const auto* send = std::get_if<Send<Payload>>(&effect)) {
      const std::uint64_t type = hash_of(send->message.type);
      const auto copy = std::find_if(
          outputs_.begin() + static_cast<std::ptrdiff_t>(first), outputs_.end(),
          [&](const Output& one) { return one.type == type && one.kind <= Kind::broadcast; });
      if (copy == outputs_.end()) {
        outputs_.push_back({node, send->to == id ? Kind::local_message : Kind::message, type});
      } else if (send->to != id) {
        copy->kind = copy->kind == Kind::local_message ? Kind::message : Kind::broadcast;
      }
    } else if (const auto* persist = std::get_if<Persist<Payload>>(&effect)) {
      const bool follows = std::holds_alternative<Persisted>(event);
      std::uint64_t type = hash_of(persist->records.front().type);
      if (const auto* cause = std::get_if<Received<Payload>>(&event))
        type = mix_seed(type, hash_of(cause->message.type));
      outputs_.push_back({node, follows ? Kind::next_write : Kind::write, type});
    } else if (std::holds_alternative<Notify<Payload>>(effect)) {
      outputs_.push_back({node, Kind::notice});
    }
  }
}

// A built-in protocol shows its steps to no observer, so this looks at the network and the disks.
void LiveRun::find_outputs(std::uint64_t last_message) {
  const std::vector<NodeView> nodes = views();
  for (std::uint32_t node = 0; node < nodes.size(); ++node) {
    if (!nodes[node].writes) {
      writing_.erase(node);
    } else if (writing_.insert(node).second) {
      outputs_.push_back({node, Output::Kind::write, hash_of(nodes[node].role)});
    }
  }
  if (run_->last_message == last_message) return;
  std::vector<PendingMessage> sent = world_->messages();
  std::erase_if(sent, [&](const PendingMessage& one) {
    return one.number <= last_message || one.from >= nodes.size() || one.to >= nodes.size();
  });
  if (sent.empty()) return;
  const bool is_broadcast = run_->last_message > last_message + 1;
  outputs_.push_back({sent[0].from, is_broadcast ? Output::Kind::broadcast : Output::Kind::message,
                      hash_of(world_->describe(sent[0].slot).name)});
}

}  // namespace lockstep::sim::walk
