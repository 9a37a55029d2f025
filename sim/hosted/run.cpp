#include "sim/hosted/run.hpp"

#include <algorithm>

#include "sim/hosted/cluster_layout.hpp"
#include "sim/hosted/failure_text.hpp"
#include "sim/world/connections.hpp"

namespace lockstep::hosted {

constexpr sim::RemarkKind doubtful_declaration{"doubtful_declaration"};
constexpr sim::RemarkKind doubtful_behaviour{"doubtful_behaviour"};
constexpr sim::RemarkKind misdirected_request{"misdirected_request"};

void Run::fail_step(NodeId node, const Event& event, const MachineFailed& failed) {
  MachineFailed of_node =
      failure_of(display_name(node), failed, fmt::format("step {}: {}", steps, to_text(event)));
  if (!in_world) throw std::runtime_error(of_node.what() + ("\n" + failed.details));
  if (failed.rule == library_failure && definition.description().library.empty())
    of_node.rule = machine_failure;
  failure = std::move(of_node);
}

static void remember_position(Run& run, const Payload& message, byzantine::Position position) {
  auto& latest = run.located[++run.last_located % run.located.size()];
  latest.first = message;
  latest.second = std::move(position);
}

byzantine::Position Run::position_of(const Payload& message) {
  const auto& locate = definition.description().byzantine->position;
  if (!locate) return {};
  for (std::size_t age = 0; age < located.size() && !failure; ++age) {
    const auto& [known, position] = located[(last_located - age) % located.size()];
    if (known == message) return position;
  }
  guarded([&] { remember_position(*this, message, locate(message)); });
  return located[last_located % located.size()].second;
}

void Run::locate_sent(const Machine& machine, const Effects& effects) {
  if (!typed_position->of_typed) return;
  for (std::size_t i = 0; i < effects.size(); ++i) {
    const auto* const send = std::get_if<Send<Payload>>(&effects[i]);
    if (send == nullptr || send->message == located[last_located % located.size()].first) continue;
    if (const void* const typed = machine.typed_message(i))
      guarded([&] { remember_position(*this, send->message, typed_position->of_typed(typed)); });
  }
}

void Run::add_remarks(sim::Remarks& remarks) const {
  // Only its text identifies a warning that the protocol's own program has worded.
  for (const std::string& text : definition.description().warnings)
    remarks.add(doubtful_declaration, text, text);
  for (const Session* one : {opened.get(), opened_clients.get()}) {
    if (one == nullptr) continue;
    std::vector<std::string> warnings;
    one->add_warnings(warnings);
    for (const std::string& text : warnings) remarks.add(doubtful_behaviour, text, text);
    one->add_remarks(remarks);
  }
  remarks += misdirected;
}

std::vector<double> Run::samples_of(const std::string& distribution) {
  for (const auto& [name, samples] : session().distributions) {
    if (name == distribution) return samples;
  }
  return {};
}

bool Run::refuses(NodeId node, const Event& event, Effects& effects) {
  const sim::NodeKind* const kind = sim::kind_of_node(options.scenario->kinds, node);
  const auto* const asked = std::get_if<Requested<Payload>>(&event);
  if (kind == nullptr || asked == nullptr) return false;
  const Description& description = definition.description();
  const std::string& type = asked->request.type;
  if ((description.connections && sim::is_connection_event(asked->request)) ||
      takes_request(description, *kind, type))
    return false;
  const std::string reason =
      fmt::format("a node of the kind '{}' does not take the request '{}'; send it to another kind",
                  kind->name, type);
  misdirected.add(misdirected_request, reason, kind->name + " " + type);
  Payload reply{"invalid_request", R"({"reason":)" + json_string(reason) + "}"};
  if (service && !service->open_clients && service->find(type) != nullptr) {
    const NodeId server = sim::serving_nodes(*options.scenario).front();
    reply = {"redirect", fmt::format(R"({{"to":{}}})", server.value())};
  }
  effects.emplace_back(Answer<Payload>{asked->id, std::move(reply)});
  return true;
}

}  // namespace lockstep::hosted
