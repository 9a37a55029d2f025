// Envelope: what travels between members: a message of Raft, a client's request that a member
// passes on to the leader, and its reply, or a message of a machine that runs beside the store.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <type_traits>
#include <variant>
#include <vector>

#include "core/kv/protocol.hpp"
#include "core/leadership/one_leader.hpp"
#include "core/raft/messages.hpp"
#include "core/wire/codec.hpp"
#include "core/wire/source.hpp"
#include "node/services/reconfiguration_vote.hpp"
#include "node/telemetry/trace_context.hpp"

namespace lockstep::node {

struct Asked {
  std::uint64_t number = 0;  // the asker's, echoed
  kv::Request request;
  static constexpr std::string_view name = "asked";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("number", self.number);
    visit("request", self.request);
  }
  friend bool operator==(const Asked&, const Asked&) = default;
};

struct Replied {
  std::uint64_t number = 0;
  kv::Reply reply;
  static constexpr std::string_view name = "replied";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("number", self.number);
    visit("reply", self.reply);
  }
  friend bool operator==(const Replied&, const Replied&) = default;
};

struct Parcel {
  ServiceId service{};
  std::string message;  // encoded
  static constexpr std::string_view name = "parcel";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("guest", self.service);
    visit("message", self.message);
  }
  friend bool operator==(const Parcel&, const Parcel&) = default;
};

// A leader asks what the machines beside the store say to a step, and is told.
struct Poll {
  raft::Consent step;
  std::optional<std::vector<ReconfigurationVote>> opinions;  // none: the question
  static constexpr std::string_view name = "poll";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("step", self.step);
    visit("opinions", self.opinions);
  }
  friend bool operator==(const Poll&, const Poll&) = default;
};

// Sent back at once with `echo` set (round_trips.hpp). From level 3 on.
struct Ping {
  // Set in the number of a mark of the transport, whose echo is a receipt (net::Receipts).
  static constexpr std::uint64_t mark_bit = std::uint64_t{1} << 63;
  static constexpr std::uint32_t level = 3;  // an older member closes the connection at a ping
  std::uint64_t number = 0;
  bool echo = false;
  static constexpr std::string_view name = "ping";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("number", self.number);
    visit("echo", self.echo);
  }
  friend bool operator==(const Ping&, const Ping&) = default;
};

using leadership::LeadsLog;  // from level 3 on

// The entry at this index is the write of that span (tracing.hpp). From level 4 on.
struct Traced {
  TraceContext parent;
  std::uint64_t index = 0;
  static constexpr std::string_view name = "traced";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("parent", self.parent);
    visit("index", self.index);
  }
  friend bool operator==(const Traced&, const Traced&) = default;
};

// Asks for a member's health report, or carries it (health_monitor.hpp). Sent only to members that
// support level 6.
struct HealthPoll {
  std::uint64_t round = 0;
  std::optional<std::string> report;  // encoded as the round asks for; none: the question
  static constexpr std::string_view name = "health_poll";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("round", self.round);
    visit("report", self.report);
  }
  friend bool operator==(const HealthPoll&, const HealthPoll&) = default;
};

// On the wire an alternative is its place here: add at the end only.
using Envelope =
    std::variant<raft::Message, Asked, Replied, Parcel, Poll, Ping, LeadsLog, Traced, HealthPoll>;

// A parcel without a copy of its message, which may be large.
struct ParcelView {
  ServiceId service{};
  std::string_view message;
};
// As wire::encode(Envelope(Parcel{…}), out).
inline void append_parcel(ServiceId service, std::string_view message, std::string& out) {
  wire::encode(Envelope(Parcel{service, {}}), out);
  out.pop_back();  // of no bytes
  wire::encode(static_cast<std::uint64_t>(message.size()), out);
  out.append(message);
}
// As wire::decode<Envelope>, of parcels only.
[[nodiscard]] inline std::optional<ParcelView> read_parcel(std::string_view bytes) {
  wire::Source source(bytes);
  static_assert(std::is_same_v<std::variant_alternative_t<3, Envelope>, Parcel>);
  if (source.varint() != 3) return std::nullopt;
  ParcelView parcel;
  parcel.service = static_cast<ServiceId>(source.varint(enumerator_count(ServiceId{}) - 1));
  parcel.message = source.take(source.count());
  if (!source.complete()) return std::nullopt;
  return parcel;
}

}  // namespace lockstep::node
