// The size of a payload on simulated links and disks. Payloads are JSON, which inflates binary
// data, so a protocol describes where its messages and records hold bytes or declare a size. The
// layouts are defined in docs/reference/message_sizes.md.
#pragma once

#include <cstdint>
#include <memory>

#include "sim/base/json_tree.hpp"
#include "sim/base/payload.hpp"

namespace lockstep::hosted {

class WireLayouts {
 public:
  // Keeps transmission times from overflowing, also if a traitor changes a declared size.
  static constexpr std::int64_t max_size = std::int64_t{1} << 30;

  // Reads an object with a layout for each type. Returns null if no layout affects a size.
  // Throws std::invalid_argument if a layout is malformed.
  [[nodiscard]] static std::shared_ptr<const WireLayouts> read(const JsonTree& layouts);

  // `encoded` is the size of the payload's wire encoding.
  [[nodiscard]] std::uint64_t size_of(const Payload& payload, std::uint64_t encoded) const;

 private:
  void validate(const JsonTree& layout, const JsonTree& type);

  JsonTree layouts_;
  bool has_text_ = false, has_others_ = false;
};

}  // namespace lockstep::hosted
