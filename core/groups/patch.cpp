#include "core/groups/patch.hpp"

#include <algorithm>
#include <bit>
#include <cstdint>
#include <vector>

#include "core/wire/source.hpp"
#include "core/wire/writer.hpp"

namespace lockstep::groups {
namespace {

// Finds earlier occurrences in a text, through chains of the places with the same hash.
class CopyFinder {
 public:
  static constexpr std::size_t shortest_copy = 4;
  struct Copy {
    std::size_t distance = 0, size = 0;
  };

  explicit CopyFinder(std::string_view text)
      : text_(text),
        latest_(std::bit_ceil(std::min<std::size_t>(text.size(), 1 << 14))),
        earlier_(text.size()) {}

  // Offers the bytes from `place` on to later searches.
  void add(std::size_t place) {
    if (place + shortest_copy > text_.size()) return;
    std::uint32_t& latest = latest_[slot_of(place)];
    earlier_[place] = latest;
    latest = static_cast<std::uint32_t>(place + 1);
  }

  // REQUIRES: `shortest_copy` bytes are left at `place`, and only earlier places were added.
  [[nodiscard]] Copy longest_at(std::size_t place) const {
    constexpr int most_candidates = 16;
    const std::string_view rest = text_.substr(place);
    Copy best;
    std::uint32_t link = latest_[slot_of(place)];
    for (int left = most_candidates; left > 0 && link != 0; --left, link = earlier_[link - 1]) {
      const auto end = std::mismatch(rest.begin(), rest.end(), text_.begin() + (link - 1)).first;
      const auto size = static_cast<std::size_t>(end - rest.begin());
      if (size > best.size) best = {place - (link - 1), size};
    }
    return best;
  }

 private:
  [[nodiscard]] std::size_t slot_of(std::size_t place) const {
    std::uint32_t word = 0;
    for (std::size_t i = 0; i < shortest_copy; ++i)
      word = word << 8 | static_cast<unsigned char>(text_[place + i]);
    return (word * 2654435761U >> 16) & (latest_.size() - 1);
  }

  std::string_view text_;
  std::vector<std::uint32_t> latest_, earlier_;  // a place plus 1, or 0 at the end of a chain
};

void add_number(std::string& patch, std::uint64_t number) { wire::Writer(patch).varint(number); }

void add_literal(std::string& patch, std::string_view bytes) {
  if (bytes.empty()) return;
  add_number(patch, 2 * bytes.size());
  patch += bytes;
}

}  // namespace

std::optional<std::string> make_patch(std::string_view base, std::string_view wanted) {
  if (base.size() > largest_patched || wanted.size() > largest_patched) return std::nullopt;
  const std::string joined = std::string(base).append(wanted);
  const std::string_view text = joined;
  CopyFinder finder(text);
  for (std::size_t place = 0; place < base.size(); ++place) finder.add(place);
  std::string patch;
  add_number(patch, base.size());
  std::size_t done = base.size();
  for (std::size_t place = done; place + CopyFinder::shortest_copy <= text.size();) {
    const CopyFinder::Copy copy = finder.longest_at(place);
    if (copy.size < CopyFinder::shortest_copy) {
      finder.add(place);
      place += 1 + (place - done) / 64;  // random bytes are passed ever faster
      continue;
    }
    add_literal(patch, text.substr(done, place - done));
    add_number(patch, 2 * copy.size + 1);
    add_number(patch, copy.distance);
    for (done = place + copy.size; place < done; ++place) finder.add(place);
  }
  add_literal(patch, text.substr(done));
  if (patch.size() >= wanted.size()) return std::nullopt;
  return patch;
}

std::optional<std::string> apply_patch(std::string_view base, std::string_view patch) {
  wire::Source source(patch);
  if (source.varint() != base.size()) return std::nullopt;
  std::string text(base);
  while (source.left() > 0) {
    const std::uint64_t step = source.varint();
    std::uint64_t size = step / 2;
    if (size > largest_patched - (text.size() - base.size())) return std::nullopt;
    if (step % 2 == 0) {
      if (size > source.left()) return std::nullopt;
      text += source.take(size);
      continue;
    }
    const std::uint64_t distance = source.varint(text.size());
    if (distance == 0) return std::nullopt;
    // A copy may reach into its own result.
    for (std::uint64_t part = 0; size > 0; size -= part) {
      part = std::min(size, distance);
      text.append(text, text.size() - distance, part);
    }
  }
  if (!source.complete()) return std::nullopt;
  text.erase(0, base.size());
  return text;
}

}  // namespace lockstep::groups
