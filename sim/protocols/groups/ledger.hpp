// Ledger: every version of every key, as the groups' states had them, and against that what the
// visitors were told. Pages and changes are judged in the end: a position is a promise about what
// comes later as well.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "core/groups/shards.hpp"
#include "sim/protocols/store/check/findings.hpp"

namespace lockstep::sim::sharded {

class Ledger {
 public:
  struct Version {
    kv::Revision revision;
    bool is_there = true;
    kv::LeaseId lease = {};
    groups::GroupId group = {};
  };

  explicit Ledger(store::Findings& findings) : findings_(findings) {}

  // The call was applied, and left the group so.
  void applied(Instant now, groups::GroupId group, const groups::Shards& shards,
               const groups::Call& call);
  void wrote(Instant now, const std::string& key, Version version);
  void asked(kv::Serial serial, const kv::Action& action);
  // Applies to the lists that are requested from now on. An exact page holds no change after its
  // position.
  void expect_exact_pages(bool are_exact) { are_pages_exact_ = are_exact; }
  void answered(Instant now, const kv::Completed& reply);
  void judge();

 private:
  struct Visit {
    kv::Action action;
    kv::Revision newest;  // of its span, when it was asked
    std::optional<kv::Result> result = {};
    Instant at = {};
    bool is_exact = false;
  };

  void judge(const Visit& visit, const kv::Range& range, const kv::Page& page);
  void judge(const Visit& visit, const kv::Follow& follow, const kv::Followed& followed);

  store::Findings& findings_;
  std::map<std::string, std::vector<Version>> keys_;  // oldest first
  std::map<kv::Serial, Visit> visits_;
  bool are_pages_exact_ = false;
};

}  // namespace lockstep::sim::sharded
