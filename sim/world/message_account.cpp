#include "sim/world/message_account.hpp"

#include <fmt/core.h>

namespace lockstep::sim {

std::string MessageAccount::discrepancy() const {
  const std::uint64_t arrived = delivered + refused;
  const std::uint64_t dropped =
      lost.loss + lost.cut + lost.corrupt + lost.receiver_down + lost.disk_full;
  const std::uint64_t waiting =
      pending.not_due + pending.clogged + pending.receiver_paused + pending.fifo;
  if (overdue == 0 && sent + duplicated == arrived + dropped + waiting) return {};
  return fmt::format(
      "the simulator cannot account for every message: {} sent, {} delivered, {} lost, {} pending, "
      "{} overdue; this is a bug in Lockstep, so report it and try another --fabric",
      sent + duplicated, arrived, dropped, waiting, overdue);
}

}  // namespace lockstep::sim
