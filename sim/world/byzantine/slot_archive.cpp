#include "sim/world/byzantine/slot_archive.hpp"

#include <algorithm>

#include "core/base/digest.hpp"
#include "core/text/parse_number.hpp"
#include "sim/check/state_key.hpp"

namespace lockstep::byzantine {
namespace {

std::uint64_t value_digest(std::string_view value) {
  Digest digest;
  digest.bytes(value);
  return digest.value();
}

bool test_and_set(std::vector<bool>& bits, std::size_t position) {
  if (bits.size() <= position) bits.resize(position + 1);
  const bool was_set = bits[position];
  bits[position] = true;
  return was_set;
}

}  // namespace

std::optional<std::uint64_t> slot_number(std::string_view slot) {
  return text::parse_number<std::uint64_t>(slot);
}

bool SlotArchive::add(std::uint64_t slot, std::string_view value) {
  if (!slots_.empty() && slot <= slots_.back().first) return false;
  slots_.emplace_back(slot, value_digest(value));
  return true;
}

void SlotArchive::add_decider(NodeId node, bool since_start) {
  test_and_set(ever_[node], slots_.size() - 1);
  if (since_start) test_and_set(since_start_[node], slots_.size() - 1);
}

std::optional<SlotArchive::Decision> SlotArchive::decide(NodeId node, std::string_view slot,
                                                         std::string_view value) {
  const auto position = find(slot);
  if (!position) return std::nullopt;
  return Decision{.agrees = slots_[*position].second == value_digest(value),
                  .is_new = !test_and_set(ever_[node], *position),
                  .repeated = test_and_set(since_start_[node], *position)};
}

void SlotArchive::append_to(std::string& key) const {
  sim::append_key(key, slots_, ever_, since_start_);
}

std::optional<std::size_t> SlotArchive::find(std::string_view slot) const {
  const auto number = slot_number(slot);
  if (!number) return std::nullopt;
  const auto found =
      std::lower_bound(slots_.begin(), slots_.end(), std::pair(*number, std::uint64_t{0}));
  if (found == slots_.end() || found->first != *number) return std::nullopt;
  return static_cast<std::size_t>(found - slots_.begin());
}

}  // namespace lockstep::byzantine
