// Leadership: joins this member's election to its store and its message log, by the rules of
// core/leadership, and tells who leads what (docs/protocols/fencing.md).
#pragma once

#include <optional>
#include <string>

#include "core/leadership/one_leader.hpp"
#include "core/leadership/store_contact.hpp"
#include "core/leadership/token_agent.hpp"
#include "node/config/json.hpp"
#include "node/services/registry.hpp"
#include "node/store/gateway.hpp"
#include "node/telemetry/events.hpp"

namespace lockstep::node {

class Election;
class ElectionService;
class MessagesService;

class Leadership {
 public:
  // REQUIRES: the election is among the services.
  Leadership(const Config& config, StoreDriver& host, Gateway& gateway, ServiceRegistry& services,
             Events& events);

  void end_of_burst();
  // The node ends, and asks for nothing more.
  void retire() { retired_ = true; }

  // Under which this member may act now.
  [[nodiscard]] std::optional<kv::Fence> fence() const;
  // "leaders" of /v1/status.
  [[nodiscard]] Json json() const;

 private:
  struct Who {
    NodeId elected, store;
    std::optional<NodeId> messages;  // none: no log here has a leader
    [[nodiscard]] bool is_one() const {
      return elected != nobody && store == elected && messages.value_or(store) == store;
    }
  };

  [[nodiscard]] fencing::Token token() const;
  [[nodiscard]] Who who() const;
  [[nodiscard]] std::string why_apart(const Who& leads) const;
  void tend_contact(Instant now);
  void tell(Instant now);

  const Config& config_;
  StoreDriver& driver_;
  Gateway& gateway_;
  Events& events_;
  ElectionService& part_;
  const Election& election_;
  MessagesService* const messages_;  // null: none with a leader
  leadership::TokenAgent agent_;
  leadership::OneLeader one_leader_;
  leadership::StoreContact contact_;
  std::optional<NodeId> appointed_;
  std::optional<NodeId> told_;  // the one leader, as the events have it; nobody: they are apart
  Instant one_at_;              // last
  bool retired_ = false;
};

}  // namespace lockstep::node
