// Connects the socket calls of one host's programs to the host's transport.
//
// A program's socket is a local socket whose far end the relay holds, so the kernel still does
// poll, epoll, dup and fork. That socket only signals readiness: the relay answers every call that
// moves bytes or addresses. No call reaches a real network, or a socket of the real host.
//
// In each step of the host:
//   relay.advance(now);  relay.deliver(from, packet);
//   if (relay.is_woken() || the program's own time is due) process.step(now, input);
//   send relay.take_packets();  trace relay.take_events();  set a timer for relay.deadline().
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "sim/hosted/programs/network/transport.hpp"
#include "sim/hosted/supervisor/extension.hpp"

namespace lockstep::sim::programs {

// Pass it as VirtualHost::network, and destroy the process first. For a power failure, destroy the
// relay too, which sends nothing, and make a new one with another seed.
class Relay : public supervisor::Extension {
 public:
  // `hosts` must outlive the relay. Throws std::system_error if the host has no descriptors left.
  [[nodiscard]] static std::unique_ptr<Relay> make(Hosts& hosts, NodeId self, std::uint64_t seed);

  // `now` is the time that the process gets.
  virtual void advance(Instant now) = 0;
  virtual void deliver(NodeId from, const Packet& packet) = 0;
  [[nodiscard]] virtual std::vector<OutgoingPacket> take_packets() = 0;
  [[nodiscard]] virtual std::vector<ConnectionEvent> take_events() = 0;
  [[nodiscard]] virtual std::set<std::string> take_unknown_names() = 0;
  [[nodiscard]] virtual std::optional<Instant> deadline() const = 0;
  [[nodiscard]] virtual std::set<std::uint16_t> open_ports() const = 0;  // see Transport

  // Call this after destroying a process that has exited or is killed. Its sockets close, as in a
  // kernel. Keep the steps going: they send FINs and resets, and refuse new connections. The same
  // relay then serves the next process.
  virtual void program_ended() = 0;
};

}  // namespace lockstep::sim::programs
