// Scan: a store as it was at one moment, in parts, while it goes on changing.
//
// Whoever changes a value hands the old one over first; it is kept until its turn comes. Memory
// thus grows with what is written meanwhile, not with what there is.
#pragma once

#include <cstddef>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/checkpoint_access.hpp"
#include "core/kv/saved.hpp"
#include "core/kv/versions.hpp"

namespace lockstep::kv {

class Scan {
 public:
  // `others`: what is no value, as it is.
  explicit Scan(std::vector<Saved> others) : others_(std::move(others)) {}

  // The value of `key` is about to change; null: there is none.
  void leave(std::string_view key, const std::string* value);
  // About so many bytes, one piece at least; nothing when all was told.
  [[nodiscard]] std::vector<Saved> next(const Data& data, std::size_t bytes);

  friend bool operator==(const Scan&, const Scan&) = default;

 private:
  friend CheckpointAccess;

  std::vector<Saved> others_;  // from the back
  std::string from_;           // keys before this one were told
  std::map<std::string, std::optional<std::string>, std::less<>> left_;  // none: was not there
};

}  // namespace lockstep::kv
