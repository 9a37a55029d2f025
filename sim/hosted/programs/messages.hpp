// The alphabets of nodes and clients that are whole programs.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <variant>

#include "core/base/machine.hpp"
#include "sim/hosted/programs/network/packet.hpp"

namespace lockstep::sim::programs {

// What faults, triggers and the trace call a packet. Requests and replies are a client's data.
enum class Traffic : std::uint8_t { connect, data, close, reset, ack, datagram, request, reply };
inline constexpr std::string_view traffic_names[] = {"connect", "data",     "close",   "reset",
                                                     "ack",     "datagram", "request", "reply"};

template <Traffic traffic>
struct Carried {
  Packet packet;

  static constexpr std::string_view name = traffic_names[static_cast<std::size_t>(traffic)];
  static constexpr void fields(auto& self, auto&& visit) { visit("packet", self.packet); }
  // The recorder describes packets in the trace, so the usual text would be wasted work.
  friend void say(auto& line, const Carried&) { line.sentence(name); }
  friend bool operator==(const Carried&, const Carried&) = default;
};

// From a fault to a node. The verb is `kill_verb`, "start" or "wake".
struct Order {
  std::string verb;

  static constexpr std::string_view name = "order";
  static constexpr void fields(auto& self, auto&& visit) { visit("verb", self.verb); }
  friend bool operator==(const Order&, const Order&) = default;
};

using Message =
    std::variant<Carried<Traffic::connect>, Carried<Traffic::data>, Carried<Traffic::close>,
                 Carried<Traffic::reset>, Carried<Traffic::ack>, Carried<Traffic::datagram>,
                 Carried<Traffic::request>, Carried<Traffic::reply>, Order>;

enum class MachineTimer : std::uint8_t { wake };
constexpr std::string_view name_of(MachineTimer) { return "wake"; }
constexpr std::size_t enumerator_count(MachineTimer) { return 1; }

// The simulator carries a packet from a client as a request, and a packet to a client as a reply.
struct NodeAlphabet {
  using Message = programs::Message;
  using Request = programs::Message;
  using Reply = programs::Message;
  using Record = Nothing;
  using Timer = MachineTimer;
  using Notice = Nothing;
};

// An operation and its result are in the run's history, at the place that the request's id gives.
struct ClientAlphabet {
  using Message = programs::Message;
  using Request = Nothing;
  using Reply = Nothing;
  using Record = Nothing;
  using Timer = MachineTimer;
  using Notice = Nothing;
};

}  // namespace lockstep::sim::programs
