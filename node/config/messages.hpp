// What an operator chooses about the message log of a node (docs/protocols/message_log.md).
#pragma once

#include "core/lamport/config.hpp"

namespace lockstep::node {

struct MessagesConfig {
  bool on = false;
  lamport::Config machine;
  std::uint32_t keep_days = 0;  // in place of its keep_for
};

}  // namespace lockstep::node
