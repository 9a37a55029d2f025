#include "sim/world/edited_run.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <tuple>
#include <utility>

#include "core/text/to_text.hpp"
#include "sim/scenario/document.hpp"
#include "sim/scenario/formats.hpp"
#include "sim/scenario/protocol_description.hpp"
#include "sim/world/step/run_state.hpp"

namespace lockstep::sim {
namespace {

class EditingStepper final : public Stepper {
 public:
  EditingStepper(RunState& run, Stepper& driver, EditableWorld& world)
      : run_(run), driver_(driver), world_(world), edits_(*run.scenario.edits) {}

  std::vector<std::string> run() {
    between_events();
    run_.fabric.run(*this);
    if (next_ < edits_.list.size() && !stopped_by_observer_)
      skip(fmt::format("the run ends after step {}", run_.steps));
    return std::move(skipped_);
  }

 private:
  [[nodiscard]] bool finished() const override { return driver_.finished(); }
  [[nodiscard]] std::optional<Instant> awaits_flows_until() const override {
    return driver_.awaits_flows_until();
  }
  Agenda& agenda() override { return driver_.agenda(); }
  void perform() override {
    driver_.perform();
    between_events();
  }

  void between_events() {
    for (; next_ < edits_.list.size() && !run_.stopped; ++next_) {
      const Edit& edit = edits_.list[next_];
      if (edit.step > run_.steps) break;
      apply(edit);
    }
    if (edits_.observer == nullptr || !edits_.observer->stops(run_, world_)) return;
    run_.stopped = stopped_by_observer_ = true;
  }

  void apply(const Edit& edit) {
    switch (edit.kind) {
      case Edit::Kind::fault: return run_.faults.strike(run_.scenario.faults[edit.index]);
      case Edit::Kind::operation: return put_first(world_.scripted_operation(edit.index));
      case Edit::Kind::fire: return fire(edit);
      default: return edit_message(edit);
    }
  }

  // A state machine may rely on its timers not firing early, so the node's clock jumps ahead.
  void fire(const Edit& edit) {
    const std::uint32_t node = run_.endpoints.index(edit.node);
    const auto timers = world_.timers(node);
    const auto timer = std::find_if(timers.begin(), timers.end(),
                                    [&](const PendingTimer& one) { return one.name == edit.name; });
    if (timer == timers.end())
      return skip(display_name(edit.node) + " has not set the timer " + in_quotes(edit.name));
    const Duration early = std::max(timer->deadline - world_.clock(node), Duration(0));
    run_.faults.simulation().change_clock(node, early, std::nullopt);
    put_first(world_.expire(node, edit.name));
    announce(fmt::format("fired {} at {}, {} early", edit.name, display_name(edit.node),
                         to_text(early)));
  }

  void edit_message(const Edit& edit) {
    const auto pending = pending_messages(run_, world_);
    const auto found = std::find_if(pending.begin(), pending.end(), [&](const PendingMessage& one) {
      return one.number == edit.message;
    });
    if (found == pending.end())
      return skip(fmt::format("message {} is not in flight", edit.message));
    const std::string label = message_label(run_, *found, world_.describe(found->slot).name);
    if (!edit.name.empty() && edit.name != label)
      return skip(fmt::format("message {} is {}", edit.message, label));
    if (const std::string obstacle = edit_obstacle(run_, world_, *found, edit.kind);
        !obstacle.empty())
      return skip(obstacle);
    change(edit, *found, label);
  }

  void change(const Edit& edit, const PendingMessage& message, const std::string& label) {
    const Instant due = std::max(message.due.value_or(run_.now), run_.now);
    if (edit.kind == Edit::Kind::duplicate) {
      ++run_.channels.counts.doubled;
      run_.agenda.add(due, world_.copy(message.slot));
      return announce("duplicated " + label);
    }
    if (edit.kind == Edit::Kind::deliver) {
      put_first(world_.copy(message.slot));
      announce("delivered " + label + " next");
    } else if (edit.kind == Edit::Kind::delay) {
      run_.agenda.add(due + edit.delay, world_.copy(message.slot));
      // Liveness is required only once the message has arrived.
      run_.faults.at(due + edit.delay, [&world = run_.faults.world()] { world.disturbed(); });
      announce("delayed " + label + " by " + to_text(edit.delay));
    } else {
      // On a FIFO link, this lets the next message follow.
      const bool waits = run_.channels.comes_early(run_.now, message.from, message.to,
                                                   message.number, message.slot);
      check(!waits, "only the first message of a FIFO link is dropped");
      run_.lose(message.to, message.number, &LostMessages::loss);
      announce("dropped " + label);
    }
    world_.discard(message.slot);
  }

  // Makes the slot the next event.
  void put_first(Slot slot) {
    std::vector<Slot> due{slot};
    while (!run_.agenda.empty() && run_.agenda.next().at <= run_.now)
      due.push_back(run_.agenda.pop().slot);
    for (const Slot one : due) run_.agenda.add(run_.now, one);
  }

  void announce(std::string text) {
    run_.faults.tell("edit", std::move(text), {});
    run_.faults.world().disturbed();
  }

  void skip(const std::string& reason) {
    skipped_.push_back(fmt::format(
        "edits[{}] was not applied: {}; if the protocol or the scenario has changed, make the edit "
        "again with lockstep debug",
        next_, reason));
  }

  RunState& run_;
  Stepper& driver_;
  EditableWorld& world_;
  const Edits& edits_;
  std::size_t next_ = 0;
  bool stopped_by_observer_ = false;
  std::vector<std::string> skipped_;
};

}  // namespace

std::vector<PendingMessage> pending_messages(RunState& run, EditableWorld& world) {
  std::map<Slot, Agenda::Due> scheduled;
  for (const Agenda::Due& due : run.agenda.pending()) scheduled[due.slot] = due;
  std::vector<PendingMessage> messages = world.messages();
  std::map<std::pair<std::uint32_t, std::uint32_t>, std::uint64_t> first_on_link;
  for (const PendingMessage& message : messages) {
    auto& first =
        first_on_link.try_emplace({message.from, message.to}, message.number).first->second;
    first = std::min(first, message.number);
  }
  for (PendingMessage& message : messages) {
    message.is_first_on_link = message.number == first_on_link[{message.from, message.to}];
    if (scheduled.contains(message.slot)) message.due = scheduled[message.slot].at;
  }
  const auto rank = [&](const PendingMessage& message) {
    return std::tuple(!message.due, message.due.value_or(Instant()),
                      message.due ? scheduled[message.slot].order : message.number);
  };
  std::stable_sort(messages.begin(), messages.end(),
                   [&](const auto& a, const auto& b) { return rank(a) < rank(b); });
  return messages;
}

std::string message_label(const RunState& run, const PendingMessage& message,
                          const std::string& name) {
  return fmt::format("{} from {} to {}", name, display_name(run.id(message.from)),
                     display_name(run.id(message.to)));
}

std::string edit_obstacle(const RunState& run, const EditableWorld& world,
                          const PendingMessage& message, Edit::Kind kind) {
  const Scenario& scenario = run.scenario;
  const bool is_request = message.from >= scenario.nodes;
  const auto* const hosted = scenario.format ? scenario.format->definition.get() : nullptr;
  if (message.from == message.to && hosted != nullptr && hosted->description().local_delivery)
    return "a node's message to itself does not cross the network";
  if (!message.due && run.channels.links().is_clogged(message.from, message.to))
    return "the message waits in a clogged link";
  if (scenario.network.fifo && !message.is_first_on_link)
    return "an earlier message on this FIFO link comes first";
  const bool uses_connection =
      scenario.network.connections && !is_request && message.to < scenario.nodes;
  if (uses_connection && (kind == Edit::Kind::drop || kind == Edit::Kind::duplicate))
    return "a connection neither loses nor duplicates single messages";
  if (kind == Edit::Kind::duplicate && scenario.network.fifo && !message.due)
    return "a copy must not overtake the waiting message on its FIFO link";
  if (kind == Edit::Kind::duplicate && is_request && !world.tolerates_duplicate_requests())
    return "requests to this protocol are never duplicated";
  return {};
}

std::vector<std::string> run_with_edits(RunState& run, Stepper& driver, EditableWorld& world) {
  return EditingStepper(run, driver, world).run();
}

void note_skipped_edits(std::vector<std::string> reasons, Outcome& outcome) {
  if (!reasons.empty() && outcome.verdict == RunVerdict::pass)
    outcome.verdict = RunVerdict::undecided;
  outcome.reasons.insert(outcome.reasons.end(), reasons.begin(), reasons.end());
  outcome.skipped_edits = std::move(reasons);
}

Listener without_edited_arrivals(const Edits& edits, const Listener& listener) {
  std::set<std::uint64_t> edited;
  for (const Edit& edit : edits.list) edited.insert(edit.message);
  return [edited = std::move(edited), &listener](TraceLine&& line) {
    if (auto* step = std::get_if<TracedStep>(&line)) {
      for (TracedSend& send : step->sent) {
        if (edited.contains(send.id)) send.arrives.reset();
      }
    }
    listener(std::move(line));
  };
}

}  // namespace lockstep::sim
