// ReplicatedContents: the data that several members must have alike, read a slice at a time for
// node/store/content_comparer.hpp.
//
// The contents consist of parts, such as the Raft groups. A part is a sequence of items, which
// their cursors order. Cursors are strings that only the service understands.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/roster.hpp"

namespace lockstep::node {

// The cursors from `from` up to, and without, `to`.
struct ContentRange {
  std::string from, to;
  [[nodiscard]] bool empty() const { return from >= to; }
  static constexpr std::string_view name = "content_range";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("from", self.from);
    visit("to", self.to);
  }
  friend bool operator==(const ContentRange&, const ContentRange&) = default;
};

struct ContentSample {
  ContentRange range;
  // Never falls. Members that are at the same position have the same items in the range.
  std::uint64_t position = 0;
  // Between two samples of one era, no item has gone and come back with the same digest.
  std::uint64_t era = 0;
  std::vector<std::uint64_t> items = {};  // a digest of each
  static constexpr std::string_view name = "content_sample";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("range", self.range);
    visit("position", self.position);
    visit("era", self.era);
    visit("items", self.items);
  }
};

// A sample ends with the item that reaches either limit.
struct SampleLimit {
  std::size_t items = 0, bytes = 0;
};

struct ContentPart {
  std::uint64_t number = 0;
  std::vector<NodeId> voters = {}, learners = {};  // that should have a copy
};

class ReplicatedContents {
 public:
  virtual ~ReplicatedContents() = default;
  [[nodiscard]] virtual std::vector<ContentPart> parts() const = 0;
  // The range of all present items. Nothing: this member has no copy that can be compared.
  [[nodiscard]] virtual std::optional<ContentRange> extent(std::uint64_t part) const = 0;
  // The sample's range is within `range`. It begins later if this member has dropped items, and
  // ends earlier at the limit. Nothing: this member has not reached the position or the range yet.
  // REQUIRES: extent(part) has a value.
  [[nodiscard]] virtual std::optional<ContentSample> sample(std::uint64_t part,
                                                            const ContentRange& range,
                                                            std::uint64_t least_position,
                                                            SampleLimit limit) const = 0;
};

// Cursors are ordered like the numbers that they end with.
inline void append_to_cursor(std::uint64_t number, std::string& cursor) {
  for (int shift = 56; shift >= 0; shift -= 8) cursor.push_back(static_cast<char>(number >> shift));
}

}  // namespace lockstep::node
