// GuardedValues: keys of their own, each with the token that wrote it. No plain write reaches them.
//
// At lower levels each member kept such values by itself. They are taken over member by member; of
// a key the highest token counts. Until that has ended a deleted key is remembered, so that a
// member that comes late does not bring it back; afterwards nothing more is taken.
#pragma once

#include <array>
#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/checkpoint_access.hpp"
#include "core/kv/saved.hpp"
#include "core/kv/scan.hpp"

namespace lockstep::kv {

class GuardedValues {
 public:
  void write(const std::string& key, const GuardedValue& kept);
  void take_over(const TakeOver& brought);
  // Whether take_over() would keep it.
  [[nodiscard]] bool lacks(const fencing::Action& action) const;
  [[nodiscard]] const TakenOver& taken_over() const { return taken_over_; }

  // Without a value where there is none.
  [[nodiscard]] GuardedValue read(std::string_view key) const;
  // The first key from this one on that has a value.
  [[nodiscard]] std::optional<SavedGuarded> first_from(std::string_view key) const;
  // With those that are remembered as deleted.
  [[nodiscard]] std::size_t size() const { return encoded_.size(); }

  // As those of Store.
  void begin_scan(std::size_t purpose);
  [[nodiscard]] std::vector<Saved> next_part(std::size_t bytes, std::size_t purpose);
  void end_scan(std::size_t purpose) { scans_.at(purpose).reset(); }
  void restore(TakenOver saved) { taken_over_ = std::move(saved); }

  friend bool operator==(const GuardedValues&, const GuardedValues&) = default;

 private:
  friend CheckpointAccess;

  Data encoded_;  // each a GuardedValue, in the form that a Scan works on
  TakenOver taken_over_;
  std::array<std::optional<Scan>, 2> scans_;
};

}  // namespace lockstep::kv
