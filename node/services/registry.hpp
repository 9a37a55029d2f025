// ServiceRegistry: the machines beside the store. They are told the store's members, and its leader
// asks them, on all members, before the voters change (core/base/roster.hpp).
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "core/quorum/signature.hpp"
#include "node/membership/consent.hpp"
#include "node/services/service.hpp"
#include "node/store/driver.hpp"

namespace lockstep::node {

class ServiceRegistry {
 public:
  using List = std::vector<std::unique_ptr<Service>>;

  // The keyring is there where the configuration has an election. Throws net::StorageFailed.
  ServiceRegistry(const Service::Setting& node, std::optional<quorum::Keyring> keyring,
                  StoreDriver& host);

  [[nodiscard]] const List& services() const { return services_; }
  // Null: this node runs none.
  [[nodiscard]] Service* find(ServiceId service) const;
  template <class Hosted>
  [[nodiscard]] Hosted* find() const {
    return static_cast<Hosted*>(find(Hosted::kind));
  }

  void start();         // after the host's
  void end_of_burst();  // likewise
  // What a change of members waits for here, at its leader; empty: none does.
  [[nodiscard]] const std::string& obstacle() const { return obstacle_; }

 private:
  void follow();
  void follow_list();
  void poll(Instant now);
  void hear(NodeId from, Poll&& poll);
  [[nodiscard]] std::vector<ReconfigurationVote> opinions(const raft::Consent& step);

  const Service::Setting node_;
  StoreDriver& driver_;
  List services_;
  std::optional<RosterNumber> told_;
  Instant started_;
  std::optional<Instant> founded_;     // when it was first seen to go by a list
  std::optional<raft::Consent> step_;  // that is asked about
  Instant asked_first_, asked_last_;
  ReconfigurationVotes opinions_;
  std::string obstacle_, logged_;
};

}  // namespace lockstep::node
