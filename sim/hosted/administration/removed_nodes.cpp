#include "sim/hosted/administration/removed_nodes.hpp"

#include <variant>
#include <vector>

#include "sim/hosted/checks/monitor.hpp"
#include "sim/world/byzantine/payload_fields.hpp"

namespace lockstep::hosted {

bool RemovedNodes::stepped(NodeId node, std::uint32_t nodes, const Effects& effects) {
  static const std::set<NodeId> no_faulty_nodes;
  bool has_changed = false;
  for (const Effect& effect : effects) {
    const auto* notify = std::get_if<Notify<Payload>>(&effect);
    if (notify == nullptr) continue;
    const std::string& type = notify->notice.type;
    if (type != "members_changed" && type != "committed") continue;
    const SeenNotice notice{{},    node,           type, byzantine::body_of(notify->notice),
                            nodes, no_faulty_nodes};
    Member& member = members_[node];
    if (type == "committed") {
      member.commit = notice.integer("index");
    } else {
      member.used = {notice.integer("index"), voters_in(notice)};
      has_changed = true;
    }
    const Configuration& used = member.used;
    if (used.voters.empty() || used.index > member.commit || used.index <= committed_.index)
      continue;
    committed_ = used;
    has_changed = true;
  }
  return has_changed;
}

std::set<NodeId> RemovedNodes::needed() const {
  std::set<NodeId> found = committed_.voters;
  std::vector<NodeId> unvisited(found.begin(), found.end());
  while (!unvisited.empty()) {
    const auto member = members_.find(unvisited.back());
    unvisited.pop_back();
    if (member == members_.end()) continue;
    for (const NodeId voter : member->second.used.voters) {
      if (found.insert(voter).second) unvisited.push_back(voter);
    }
  }
  return found;
}

}  // namespace lockstep::hosted
