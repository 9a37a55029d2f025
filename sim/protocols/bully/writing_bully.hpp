// The plain Bully election with guarded writes, for scenarios that have clients.
//
// The coordinator sends a write to all nodes, and a node confirms it only if it follows the sender.
// The write is acknowledged when a majority has confirmed it, so a coordinator that the others have
// replaced acknowledges nothing. There are no leases, tokens or disks, and no node keeps a value.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string_view>
#include <variant>

#include "core/advanced_bully/alphabet.hpp"
#include "core/bully/bully.hpp"

namespace lockstep::sim {

class WritingBully {
 public:
  struct Write {
    std::uint64_t number = 0;
    advanced_bully::Guard guard;
    static constexpr std::string_view name = "write";
    static constexpr void fields(auto& self, auto&& visit) {
      visit("number", self.number);
      visit("guard", self.guard);
    }
    friend bool operator==(const Write&, const Write&) = default;
  };
  struct Confirm {
    std::uint64_t number = 0;
    static constexpr std::string_view name = "confirm";
    static constexpr void fields(auto& self, auto&& visit) { visit("number", self.number); }
    friend bool operator==(Confirm, Confirm) = default;
  };
  struct Alphabet {
    using Message = std::variant<bully::Election, bully::Answer, bully::Coordinator,
                                 bully::Heartbeat, Write, Confirm>;
    using Request = std::variant<bully::StartElection, advanced_bully::Guard>;
    using Reply = advanced_bully::Reply;  // Done, NotLeader or Doubtful
    using Record = Nothing;
    using Timer = bully::Timer;
    using Notice = bully::Notice;
  };
  using Out = Effects<Alphabet>;

  // REQUIRES: as for bully::Bully. The seed differs for each start of the node.
  WritingBully(NodeId self, std::uint32_t count, bully::Config config, std::uint64_t seed);

  void step(Instant now, const Event<Alphabet>& event, Out& out);

  [[nodiscard]] bully::RoleName role() const { return election_.role(); }
  [[nodiscard]] NodeId coordinator() const { return election_.coordinator(); }

  static constexpr std::string_view name = "writing_bully";
  static constexpr void fields(auto& self, auto&& visit) {
    bully::Bully::fields(self.election_, visit);
    visit("pending", self.pending_.size());
  }
  friend bool operator==(const WritingBully&, const WritingBully&) = default;

 private:
  struct Pending {
    RequestId request;
    std::set<NodeId> confirmed = {};
    friend bool operator==(const Pending&, const Pending&) = default;
  };

  void step_election(Instant now, const Event<bully::Alphabet>& event, Out& out);
  void receive(Instant now, NodeId from, const Alphabet::Message& message, Out& out);
  void write(RequestId request, const advanced_bully::Guard& guard, Out& out);
  void confirm(std::uint64_t number, NodeId node, Out& out);
  void abandon_oldest(Out& out);

  bully::Bully election_;
  std::uint32_t count_;
  std::uint64_t last_number_;  // starts at random, so that no earlier incarnation has used the next
  std::map<std::uint64_t, Pending> pending_;  // empty unless this node is the coordinator
};

}  // namespace lockstep::sim
