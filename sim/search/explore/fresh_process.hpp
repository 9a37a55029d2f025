// Finds state outside the machines that is written only once, such as "the first sender". Repeating
// a step cannot reveal such state, because it no longer changes. A process that has not taken part
// in the search therefore follows some paths, and must see what the searching process sees on them.
#pragma once

#include "sim/base/process/child.hpp"
#include "sim/search/explore/model.hpp"

namespace lockstep::sim::explore {

class FreshProcess {
 public:
  // Forks a process that waits for compare(). Call this before any machine takes a step. Each
  // `variant` follows other paths, with `moves` moves in all.
  FreshProcess(const Scenario& scenario, std::uint32_t variant, std::uint32_t moves);

  // Throws NotDeterministic if the paths have other results in this process. Returns early once
  // `stopped()` is true. REQUIRES: the world started with the choices of start_choices().
  void compare(DirectedWorld& world, const std::function<bool()>& stopped);

 private:
  struct SocketPair {
    SocketPair();
    ~SocketPair();
    SocketPair(const SocketPair&) = delete;
    SocketPair& operator=(const SocketPair&) = delete;
    int ours, theirs;
  };

  void serve() const;
  [[nodiscard]] std::string receive(const std::function<bool()>& stopped) const;

  const Scenario& scenario_;
  std::uint32_t variant_, moves_;
  SocketPair sockets_;
  Child process_;
};

}  // namespace lockstep::sim::explore
