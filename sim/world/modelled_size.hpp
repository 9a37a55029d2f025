// The one definition of size that links, disks and processors use. See
// docs/reference/message_sizes.md.
#pragma once

#include <cstdint>

namespace lockstep::sim {

// `encoded` is the length of the value's encoding, which a protocol's checker may correct.
template <class Watch, class Content>
[[nodiscard]] std::uint64_t modelled_size([[maybe_unused]] Watch& watch,
                                          [[maybe_unused]] const Content& content,
                                          std::uint64_t encoded) {
  if constexpr (requires { watch.wire_size(content, encoded); })
    return watch.wire_size(content, encoded);
  return encoded;
}

}  // namespace lockstep::sim
