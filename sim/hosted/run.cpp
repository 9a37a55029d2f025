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
