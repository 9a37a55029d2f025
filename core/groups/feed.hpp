// Groups use the store's change feed.
#pragma once

#include <cstdint>
#include <utility>

#include "core/groups/keys.hpp"
#include "core/kv/feed.hpp"

namespace lockstep::groups {

using kv::History;
using kv::shorten;
using kv::size_of;

// Adds the two members that released programs may call. New code writes to the feed directly.
class Feed : public kv::Feed {
 public:
  explicit Feed(std::uint64_t bytes) : kv::Feed(bytes) {}

  // Collects changes until take_in() adds them, with each deletion marked as `deletion`.
  [[nodiscard]] kv::Feed* inlet() { return &inlet_; }
  void take_in(kv::Happened deletion = kv::Happened::erase) {
    inlet_.drain([&](kv::Change&& change) {
      if (change.what == kv::Happened::erase) change.what = deletion;
      add(std::move(change));
    });
  }

  friend bool operator==(const Feed&, const Feed&) = default;

 private:
  kv::Feed inlet_{~std::uint64_t{0}};
};

}  // namespace lockstep::groups
