// Versions: what refused compare-and-sets found, for whoever asks again.
//
// Promises the text as it was, and keeps no copy of it while the store has it: a value that is only
// appended to keeps its beginning, so what was seen is a version and a length. Whoever replaces or
// removes a value leaves here what somebody saw of it. Memory thus grows with what was written, not
// with how often it was looked at.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/checkpoint_access.hpp"
#include "core/kv/saved.hpp"

namespace lockstep::kv {

using Data = std::map<std::string, std::string, std::less<>>;

class Versions {
 public:
  // The value of `key`, which has `size` bytes. REQUIRES: forget() is called for each sight, once.
  [[nodiscard]] Sight see(std::string_view key, std::size_t size);
  void forget(const Sight& sight);
  // Valid until the next change of either.
  [[nodiscard]] std::string_view text(const Sight& sight, const Data& data) const;

  // The value of `key` is about to be replaced or removed; its text may be gone afterwards.
  void leave(std::string_view key, std::string& value) {
    if (!present_.empty()) take(key, value);
  }

  [[nodiscard]] std::size_t kept_bytes() const { return kept_; }  // beside those in the store

  // All of it, for restore() to take one after another.
  [[nodiscard]] std::vector<Saved> saved() const;
  void restore(SavedVersion&& version);

  friend bool operator==(const Versions&, const Versions&) = default;

 private:
  friend CheckpointAccess;

  struct Version {
    std::string key;
    std::optional<std::string> text;  // none: it begins the value in the store
    std::uint64_t longest = 0;        // of its sights
    std::uint64_t sights = 0;
    friend bool operator==(const Version&, const Version&) = default;
  };

  void take(std::string_view key, std::string& value);

  std::map<std::uint64_t, Version> versions_;
  std::map<std::string, std::uint64_t, std::less<>>
      present_;  // of those whose text is in the store
  std::uint64_t last_ = 0;
  std::size_t kept_ = 0;  // bytes of all texts
};

}  // namespace lockstep::kv
