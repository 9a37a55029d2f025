// Gives the programs of one host their own space of abstract AF_UNIX names. The simulated disk does
// the same for the names that are paths.
#pragma once
#ifdef __x86_64__

#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "sim/hosted/supervisor/extension.hpp"

namespace lockstep::sim::programs {

class LocalNames {
 public:
  // `prefix` is an abstract name with which no other name on this machine begins.
  explicit LocalNames(std::string prefix) : prefix_(std::move(prefix)) {}

  // As Extension::handle(), for calls on descriptors that are no simulated sockets.
  bool handle(supervisor::Call& call);

 private:
  [[nodiscard]] std::string real_address(const std::string& name, bool binds);
  bool use_name(supervisor::Call& call);
  bool send_message(supervisor::Call& call);
  bool give_name(supervisor::Call& call, supervisor::Address to, supervisor::Address size_at);

  std::string prefix_;
  std::vector<std::string> names_;  // the real name is the prefix and the index
};

}  // namespace lockstep::sim::programs

#endif
