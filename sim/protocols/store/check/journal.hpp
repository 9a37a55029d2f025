// Journal: every call that clients made of the store, and what they were told. An operation of a
// workload is one call or several; the checks beside this file judge calls, in both worlds.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "core/kv/client_types.hpp"

namespace lockstep::sim::store {

struct Moment {
  Instant at;
  std::uint64_t order = 0;  // among all of a journal: it decides within an instant
  friend bool operator<(Moment a, Moment b) { return a.order < b.order; }
};

struct Call {
  NodeId client;
  std::uint64_t number = 0;  // among that client's
  kv::Authorized asked;
  Moment sent;
  Moment ended = {};                          // meaningless without a reply
  std::optional<kv::ClientReply> reply = {};  // none: the run ended first

  template <class Action>
  [[nodiscard]] const Action* asks() const {
    return std::get_if<Action>(&asked.action);
  }
  // Null where the store's answer never came.
  [[nodiscard]] const kv::Result* result() const {
    const auto* const finished = reply ? std::get_if<kv::Finished>(&*reply) : nullptr;
    return finished == nullptr ? nullptr : &finished->result;
  }
  template <class Result>
  [[nodiscard]] const Result* got() const {
    return std::get_if<Result>(result());
  }
  [[nodiscard]] bool is_refused_as(kv::Why why) const;
  // It may take effect at any time after it was sent, or never.
  [[nodiscard]] bool is_open() const;
  // The branch that a committed transaction took; null for all other calls.
  [[nodiscard]] const std::vector<kv::Step>* steps_taken() const;
};

// "call 7 of c2 (1.2 s to 1.3 s)"
[[nodiscard]] std::string named(const Call& call);

// What the simulator saw in a server's store, where no client can look.
struct LeaseSighting {
  kv::LeaseId lease;
  bool is_alive = false;
  Moment when;
};

class Journal {
 public:
  // REQUIRES, of all three: `now` does not go back.
  void sent(Instant now, NodeId client, std::uint64_t number, kv::Authorized asked);
  // REQUIRES: it was sent, and has no reply yet.
  void ended(Instant now, NodeId client, std::uint64_t number, kv::ClientReply reply);
  void sighted(Instant now, kv::LeaseId lease, bool is_alive);

  // In the order in which they were sent.
  [[nodiscard]] const std::vector<Call>& calls() const { return calls_; }
  [[nodiscard]] const std::vector<LeaseSighting>& sightings() const { return sightings_; }

 private:
  std::vector<Call> calls_;
  std::vector<LeaseSighting> sightings_;
  std::map<std::pair<NodeId, std::uint64_t>, std::size_t> waiting_;  // places in calls_
  std::uint64_t order_ = 0;
};

}  // namespace lockstep::sim::store
