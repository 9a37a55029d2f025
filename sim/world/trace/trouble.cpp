#include "sim/world/trace/trouble.hpp"

#include <map>
#include <set>
#include <utility>

#include "sim/scenario/fault_spec.hpp"

namespace lockstep::sim {

namespace {

class TroubleReader {
 public:
  // A node counts as down from the start until it takes a step.
  explicit TroubleReader(std::uint32_t nodes) {
    for (std::uint32_t n = 1; n <= nodes; ++n)
      begin(Trouble::Kind::down, NodeId{n}, Instant(), Trouble::no_line);
  }

  // The machine of a killed server still takes steps.
  void step(const TracedStep& step) {
    if (!killed_.contains(step.node)) end(Trouble::Kind::down, step.node, step.at);
  }

  void fault(const TracedFault& fault, std::size_t line) {
    if (fault.cut_links != cut_) {
      end(Trouble::Kind::cut, nobody, fault.at);
      cut_ = fault.cut_links;
      if (!cut_.empty()) begin(Trouble::Kind::cut, nobody, fault.at, line);
    }
    for (const NodeId node : fault.nodes) {
      if (fault.kind == "crash" || fault.kind == "kill" || fault.kind == "refused") {
        end(Trouble::Kind::paused, node, fault.at);
        begin(Trouble::Kind::down, node, fault.at, line);
      }
      if (fault.kind == "kill") killed_.insert(node);
      if (fault.kind == "restart") killed_.erase(node);
      if (fault.kind == "restart") end(Trouble::Kind::down, node, fault.at);
      if (fault.kind == "pause") begin(Trouble::Kind::paused, node, fault.at, line);
      if (fault.kind == "resume") end(Trouble::Kind::paused, node, fault.at);
    }
    const FaultSpec* spec = find_fault_spec(fault.kind);
    if (spec != nullptr && spec->story.looks == Looks::slow)
      begin(Trouble::Kind::slow, nobody, fault.at, line);
    if (fault.kind == "heal") end(Trouble::Kind::slow, nobody, fault.at);
  }

  std::vector<Trouble> take() {
    std::erase_if(found_, [](const Trouble& trouble) { return trouble.until == trouble.from; });
    return std::move(found_);
  }

 private:
  using Key = std::pair<Trouble::Kind, NodeId>;

  void begin(Trouble::Kind kind, NodeId node, Instant at, std::size_t line) {
    if (!open_.try_emplace(Key(kind, node), found_.size()).second) return;
    found_.push_back({kind, node, at, std::nullopt, line});
  }
  void end(Trouble::Kind kind, NodeId node, Instant at) {
    const auto it = open_.find(Key(kind, node));
    if (it == open_.end()) return;
    found_[it->second].until = at;
    open_.erase(it);
  }

  std::vector<Trouble> found_;
  std::set<NodeId> killed_;
  std::map<Key, std::size_t> open_;
  std::vector<std::pair<NodeId, NodeId>> cut_;
};

}  // namespace

std::vector<Trouble> read_troubles(const std::vector<TraceLine>& lines, std::uint32_t nodes) {
  TroubleReader reader(nodes);
  for (std::size_t i = 0; i < lines.size(); ++i) {
    if (const auto* step = std::get_if<TracedStep>(&lines[i])) reader.step(*step);
    if (const auto* fault = std::get_if<TracedFault>(&lines[i])) reader.fault(*fault, i);
  }
  return reader.take();
}

}  // namespace lockstep::sim
