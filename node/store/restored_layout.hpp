// RestoredLayout: gives a restored or recovered cluster the groups that its first member's
// configuration asks for, as a bootstrap does for a new cluster.
//
// Such a cluster begins plain, with one member. Once it has enough voters, that member starts the
// conversion, and then splits and moves the configured shards. Each step follows from the cluster's
// state, and `restored_file` stays until the last one has begun, so the member may restart.
#pragma once

#include "node/store/driver.hpp"
#include "node/store/gateway.hpp"
#include "node/store/groups_service.hpp"

namespace lockstep::node {

class RestoredLayout {
 public:
  RestoredLayout(const Config& config, const StoreDriver& driver, Gateway& gateway,
                 GroupsService& groups, net::Log& log);

  [[nodiscard]] bool is_pending() const { return is_pending_; }
  // REQUIRES: is_pending().
  void advance(Instant now);

 private:
  [[nodiscard]] bool has_enough_voters() const;
  void place_shards(const groups::ShardMap& map);
  void finish();

  const Config& config_;
  const StoreDriver& driver_;
  Gateway& gateway_;
  GroupsService& groups_;
  net::Log& log_;
  bool is_pending_, is_asking_ = false;
  Instant next_step_;
};

}  // namespace lockstep::node
