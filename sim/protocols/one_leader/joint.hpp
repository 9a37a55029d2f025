// The words of what joins the three machines of a member (member.hpp).
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <variant>

#include "core/kv/protocol.hpp"
#include "core/kv/read_barrier.hpp"
#include "core/leadership/one_leader.hpp"

namespace lockstep::sim::one_leader {

// A request to another member's store, and its reply. With a raft::Consent, PassedOn is instead the
// question or the answer of a ConsentPoll.
struct PassedOn {
  kv::Ticket ticket;  // echoed; 0: no reply is wanted
  kv::Request request;
  static constexpr std::string_view name = "passed_on";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("ticket", self.ticket);
    visit("request", self.request);
  }
  friend bool operator==(const PassedOn&, const PassedOn&) = default;
};
struct PassedBack {
  kv::Ticket ticket;
  kv::Reply reply;
  static constexpr std::string_view name = "passed_back";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("ticket", self.ticket);
    visit("reply", self.reply);
  }
  friend bool operator==(const PassedBack&, const PassedBack&) = default;
};

using leadership::LeadsLog;

// act_late: a write with the last token that the node had, as by a client that was paused with it.
// act_audited: as lockstepd acts, only once the beginning of the action is in its audit trail.
enum class Deed : std::uint8_t { act, act_late, post, act_audited, post_large };
constexpr std::string_view name_of(Deed deed) {
  constexpr std::string_view names[] = {"act", "act_late", "post", "act_audited", "post_large"};
  return names[static_cast<std::size_t>(deed)];
}
constexpr std::size_t enumerator_count(Deed) { return 5; }
inline constexpr std::size_t large_post_bytes = std::size_t{8} * 1024;
struct Order {
  Deed deed{};
  static constexpr std::string_view name = "order";
  static constexpr void fields(auto& self, auto&& visit) { visit("deed", self.deed); }
  friend bool operator==(const Order&, const Order&) = default;
};

struct ActionBegun {
  RequestId id;
  std::string key;
  fencing::Token token;
  bool guarded = false;  // or a plain key
  static constexpr std::string_view name = "action_begun";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("id", self.id);
    visit("key", self.key);
    visit("token", self.token);
    visit("guarded", self.guarded);
  }
  friend bool operator==(const ActionBegun&, const ActionBegun&) = default;
};
struct ActionDone {
  RequestId id;
  fencing::Token token;  // that the value has
  static constexpr std::string_view name = "action_done";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("id", self.id);
    visit("token", self.token);
  }
  friend bool operator==(const ActionDone&, const ActionDone&) = default;
};
struct ActionFenced {
  RequestId id;
  static constexpr std::string_view name = "action_fenced";
  static constexpr void fields(auto& self, auto&& visit) { visit("id", self.id); }
  friend bool operator==(const ActionFenced&, const ActionFenced&) = default;
};
struct ReadAtFollower {
  kv::Ticket ticket;
  bool answered = false;  // or it begins
  static constexpr std::string_view name = "read_at_follower";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("ticket", self.ticket);
    visit("answered", self.answered);
  }
  friend bool operator==(const ReadAtFollower&, const ReadAtFollower&) = default;
};

enum class JointTimer : std::uint8_t { order, client };
constexpr std::string_view name_of(JointTimer timer) {
  return timer == JointTimer::order ? "order" : "client";
}
constexpr std::size_t enumerator_count(JointTimer) { return 2; }

struct JointAlphabet {
  using Message = std::variant<PassedOn, PassedBack, LeadsLog>;
  using Request = Order;
  using Reply = Nothing;
  using Record = Nothing;
  using Timer = JointTimer;
  using Notice = std::variant<ActionBegun, ActionDone, ActionFenced, ReadAtFollower>;
};

}  // namespace lockstep::sim::one_leader
