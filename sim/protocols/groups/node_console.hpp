// NodeConsole: a reference to the console of a simulation whose machines are either Members or
// plain groups::Nodes. The simulated users take this class, so that they are compiled once for
// both.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <utility>

#include "sim/protocols/groups/member.hpp"
#include "sim/world/console.hpp"

namespace lockstep::sim::sharded {

class NodeConsole {
 public:
  explicit NodeConsole(Console<Member>& console) : members_(&console) {}
  explicit NodeConsole(Console<groups::Node>& console) : nodes_(&console) {}

  // See Console.
  [[nodiscard]] Instant now() const { return nodes_ != nullptr ? nodes_->now() : members_->now(); }
  void at(Instant when, std::function<void()> what) {
    nodes_ != nullptr ? nodes_->at(when, std::move(what)) : members_->at(when, std::move(what));
  }
  [[nodiscard]] const groups::Node* machine(std::uint32_t node) const {
    return nodes_ != nullptr ? nodes_->machine(node) : members_->machine(node);
  }
  void request(std::uint32_t node, groups::Request asked) {
    nodes_ != nullptr ? nodes_->request(node, std::move(asked))
                      : members_->request(node, std::move(asked));
  }
  void narrate(const char* witness, const std::string& text) {
    nodes_ != nullptr ? nodes_->narrate(witness, text) : members_->narrate(witness, text);
  }
  void broke(const Violation& violation) {
    nodes_ != nullptr ? nodes_->broke(violation) : members_->broke(violation);
  }

  // Null if the node is down or has no replica of the system group.
  [[nodiscard]] const kv::Replica* system(std::uint32_t node) const {
    const Member* const member = members_ != nullptr ? members_->machine(node) : nullptr;
    return member != nullptr ? member->system() : nullptr;
  }
  // Null if the machines are plain groups::Nodes.
  [[nodiscard]] Console<Member>* members() const { return members_; }

 private:
  Console<Member>* members_ = nullptr;
  Console<groups::Node>* nodes_ = nullptr;
};

}  // namespace lockstep::sim::sharded
