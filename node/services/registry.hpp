// Guests: the machines beside the store. They are told the store's members, and its leader asks
// them, on all members, before the voters change (core/base/roster.hpp).
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "core/quorum/signature.hpp"
#include "node/services/service.hpp"
#include "node/membership/consent.hpp"
#include "node/store/driver.hpp"

namespace lockstep::node {

class Guests {
 public:
  using Parts = std::vector<std::unique_ptr<GuestPart>>;

  // The keyring is there where the configuration has an election. Throws net::StorageFailed.
  Guests(const GuestPart::Setting& node, std::optional<quorum::Keyring> keyring, Host& host);

  [[nodiscard]] const Parts& parts() const { return parts_; }
  // Null: this node runs none.
  [[nodiscard]] GuestPart* find(Guest guest) const;
  template <class Part>
  [[nodiscard]] Part* find() const {
    return static_cast<Part*>(find(Part::kind));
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
  [[nodiscard]] std::vector<Opinion> opinions(const raft::Consent& step);

  const GuestPart::Setting node_;
  Host& host_;
  Parts parts_;
  std::optional<RosterNumber> told_;
  Instant started_;
  std::optional<Instant> founded_;     // when it was first seen to go by a list
  std::optional<raft::Consent> step_;  // that is asked about
  Instant asked_first_, asked_last_;
  Opinions opinions_;
  std::string obstacle_, logged_;
};

}  // namespace lockstep::node
