#include "sim/protocols/advanced_bully/resources.hpp"

#include "core/text/to_text.hpp"
#include "sim/base/member_name.hpp"

namespace lockstep::sim {
namespace {

constexpr Duration time_for_a_kib = milliseconds(4);

std::int64_t kib_of_values(const advanced_bully::Message& message) {
  std::size_t bytes = 0;
  if (const auto* act = std::get_if<advanced_bully::Act>(&message))
    bytes = act->action.value.size();
  if (const auto* values = std::get_if<advanced_bully::Values>(&message)) {
    for (const fencing::Action& action : values->piece) bytes += action.value.size();
  }
  return static_cast<std::int64_t>(bytes / 1024);
}

}  // namespace

void ResourceRules::stepped(Instant now, Instant told, NodeId node, const Event<Alphabet>& event,
                            const Effects<Alphabet>& effects, std::vector<Violation>& found) {
  if (const auto* sampled = std::get_if<Sampled>(&event))
    nodes_[node].is_full = sampled->vitals.disk_full;
  if (exempt_.contains(node)) return;
  for (const auto& effect : effects) {
    const auto* notify = std::get_if<Notify<audit::What>>(&effect);
    if (notify != nullptr && std::holds_alternative<audit::ElectionStarted>(notify->notice) &&
        is_full(node) && !std::exchange(has_stood_, true))
      found.push_back({"stands with full disk",
                       member_name(node) + " starts an election although its disk is full", node,
                       now});
    const auto* send = std::get_if<Send<advanced_bully::Message>>(&effect);
    if (send == nullptr || !is_bulk(send->message)) continue;
    auto& [before, at] = nodes_[node].sent[send->to];
    const std::int64_t kib = kib_of_values(send->message);
    if (kib > 0 && told < at + time_for_a_kib * kib && before == send->message &&
        !std::exchange(has_repeated_, true))
      found.push_back({"sends too much",
                       member_name(node) + " sends the same " + std::to_string(kib) + " KiB to " +
                           member_name(send->to) + " again after " + to_text(told - at),
                       node, now});
    before = send->message;
    at = told;
  }
}

bool ResourceRules::is_full(NodeId node) const {
  const auto found = nodes_.find(node);
  return found != nodes_.end() && found->second.is_full;
}

}  // namespace lockstep::sim
