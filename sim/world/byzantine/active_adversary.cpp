#include "sim/world/byzantine/active_adversary.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "core/base/digest.hpp"
#include "core/text/one_line.hpp"
#include "core/text/to_text.hpp"
#include "sim/scenario/fault_limits.hpp"
#include "sim/scenario/formats.hpp"
#include "sim/world/channels.hpp"
#include "sim/world/idle_remarks.hpp"
#include "sim/world/run_remarks.hpp"

namespace lockstep::byzantine {
namespace {

// Prototypes do not show every alternative of a field, so this is no proof.
std::vector<std::string> mistyped_fields(const ParsedMessage& message, const Prototypes& known) {
  std::vector<std::string> fields;
  for (const JsonTree& field : message.body.items) {
    const auto fits = [&](const ParsedMessage& prototype) {
      const JsonTree* const own = prototype.body.find(field.key);
      return prototype.type == message.type && own != nullptr &&
             (own->kind == field.kind || own->kind == JsonTree::Kind::null);
    };
    if (field.kind != JsonTree::Kind::null && !known.messages().empty() &&
        std::ranges::none_of(known.messages(), fits))
      fields.push_back(field.key);
  }
  return fields;
}

}  // namespace

ActiveAdversary::ActiveAdversary(const Host& host, const AdversaryPlan& plan,
                                 const Coalition& coalition)
    : host_(host),
      plan_(plan),
      coalition_(coalition),
      voice_(host, coalition, !plan.compositions.empty() && plan.code.empty()),
      unsent_(plan.sends.size()) {
  const Composing::Scheduler scheduler = std::bind_front(&ActiveAdversary::schedule, this);
  for (std::size_t i = 0; i < plan.sends.size(); ++i)
    schedule(plan.sends[i].at, [this, i] { send_scripted(i); });
  // Recovery is owed only once the network is stable.
  if (plan.chooses_delays() && host.scenario.limits->stable_from > Instant())
    schedule(host.scenario.limits->stable_from, [this] { host_.faults.world().disturbed(); });
  const Declaration& declaration = *host.scenario.format->byzantine;
  for (const Composition& one : plan.compositions)
    compositions_.emplace_back(host, one, voice_, scheduler);
  for (const NamedAdversary& declared : declaration.adversaries) {
    if (declared.name == plan.code) code_.emplace(host, declared, coalition, voice_, scheduler);
  }
}

void ActiveAdversary::schedule(Instant at, std::function<void()> what) {
  host_.faults.world().at(at, [this, what = std::move(what)] { guarded(what); });
}

// The exceptions come from the adversary's code, or from the protocol's function `repair`.
void ActiveAdversary::guarded(const std::function<void()>& what) {
  try {
    if (!has_failed_) what();
  } catch (const std::exception& error) {
    has_failed_ = true;
    const std::string text =
        fmt::format("the adversary{}{} failed: {}", plan_.code.empty() ? "" : " ", plan_.code,
                    text::one_line(error.what()));
    host_.report({"internal check", text, nobody, now()});
    host_.end_run();
  }
}

void ActiveAdversary::send_scripted(std::size_t index) {
  const auto& [at, from, to, message] = plan_.sends[index];
  const ParsedMessage parsed{message.type, body_of(message)};
  for (const std::string& field : mistyped_fields(parsed, voice_.knowledge().prototypes())) {
    warnings_.push_back(
        fmt::format("the field {} of adversary.sends[{}] seems to have the wrong type, so the "
                    "receivers may drop the message",
                    field, index));
  }
  const Voice::Result result = voice_.say(from, to, parsed);
  --unsent_;
  if (result.first == 0) {
    throw std::invalid_argument(fmt::format(
        "adversary.sends[{}] is not a well-formed {}; give every field, with nodes as numbers",
        index, message.type));
  }
  for (const NodeId honest : result.unheard) {
    warnings_.push_back(fmt::format(
        "adversary.sends[{}] has an invalid signature of {}, because no traitor had received that "
        "statement",
        index, display_name(honest)));
  }
}

bool ActiveAdversary::listens() const {
  return unsent_ > 0 || code_ ||
         std::ranges::any_of(compositions_, [](const Composing& one) { return one.listens(); });
}

bool ActiveAdversary::involves_traitor(const Envelope& envelope) const {
  return coalition_.members().contains(envelope.from.node) ||
         coalition_.members().contains(envelope.to);
}

bool ActiveAdversary::watches(const Envelope& envelope) const {
  return !is_client(envelope.to) && now() >= plan_.from &&
         (code_ || (involves_traitor(envelope) && listens()));
}

bool ActiveAdversary::see(const Envelope& envelope, const Payload& message) {
  const ParsedMessage& heard = voice_.knowledge().hear(message);
  if (involves_traitor(envelope)) {
    for (Composing& one : compositions_) one.hear(envelope, heard);
  }
  bool passes = true;
  if (code_) guarded([&] { passes = code_->see(envelope, message); });
  return passes;
}

void ActiveAdversary::delay(const Envelope& envelope, Passage& passage) {
  if (is_client(envelope.from.node) || is_client(envelope.to) || now() < plan_.from) return;
  if (code_ && code_->has_dropped()) {
    passage.cut = true;
  } else if (code_ && code_->ticket() != 0) {
    passage.ticket = code_->ticket();
  } else if (plan_.slow && is_slow(envelope)) {
    passage.delay = host_.channels->deadline(now()).value() - now();
    host_.faults.saw("message_late");
  }
}

bool ActiveAdversary::is_slow(const Envelope& envelope) {
  const auto& [ratio, by_sender, by_receiver, by_phase, by_round] = plan_.slow.value();
  Digest digest;
  if (by_sender) digest.word(envelope.from.node.value());
  if (by_receiver) digest.word(envelope.to.value());
  if (by_phase) digest.bytes(envelope.name + " " + envelope.position.phase);
  if (by_round) digest.word(envelope.position.round.value_or(0));
  if (!by_sender && !by_receiver && !by_phase && !by_round) digest.word(++messages_);
  return mix_seed(host_.scenario.seed, digest.value()) % ratio.denominator < ratio.numerator;
}

void ActiveAdversary::stepped(const StepSummary& step) {
  for (Composing& one : compositions_) one.stepped(step);
}

void ActiveAdversary::finish(sim::Outcome& outcome) const {
  if (has_spoken()) host_.faults.saw("lied");
  if (has_spoken() && !compositions_.empty() && !code_) outcome.composed = voice_.script();
  for (const std::string& warning : warnings_)
    sim::add_by_text(sim::idle_adversary, warning, outcome.remarks);
  if (!compositions_.empty() && !has_spoken()) {
    outcome.remarks.add(sim::idle_adversary, "adversary.compose had no occasion to send a message",
                        "adversary.compose");
  }
  if (unsent_ > 0 && !has_failed_) {
    outcome.remarks.add(
        sim::idle_adversary,
        fmt::format("the run ended before {} of adversary.sends; make them earlier", unsent_),
        "adversary.sends");
  }
}

}  // namespace lockstep::byzantine
