#include "sim/base/stats/decomposed.hpp"

#include <algorithm>
#include <array>
#include <bit>
#include <charconv>
#include <cstdint>
#include <utility>
#include <vector>

#include "core/text/saved_text.hpp"
#include "sim/base/stats/decomposition_table.hpp"

namespace lockstep::sim {
namespace {

using CodeEntry = std::array<std::uint32_t, 3>;

std::vector<CodeEntry> code_entries(std::string_view table) {
  std::vector<CodeEntry> entries;
  const char* const end = table.data() + table.size();
  for (const char* next = table.data(); next != end;) {
    for (std::uint32_t& number : entries.emplace_back())
      next = std::from_chars(next, end, number, 16).ptr + 1;
  }
  return entries;
}

// The last entry that begins at or before the code, or null.
const CodeEntry* entry_up_to(const std::vector<CodeEntry>& entries, std::uint32_t code) {
  const auto after = std::upper_bound(entries.begin(), entries.end(), CodeEntry{code + 1, 0, 0});
  return after == entries.begin() ? nullptr : &*std::prev(after);
}

std::uint32_t combining_class(std::uint32_t code) {
  static const std::vector<CodeEntry> runs = code_entries(combining_classes);
  const CodeEntry* const run = entry_up_to(runs, code);
  return run != nullptr && code <= (*run)[1] ? (*run)[2] : 0;
}

void append_decomposed(std::uint32_t code, std::vector<std::uint32_t>& out) {
  static const std::vector<CodeEntry> entries = code_entries(canonical_decompositions);
  // Hangul syllables are computed (The Unicode Standard, section 3.12).
  constexpr std::uint32_t first_syllable = 0xAC00, leads = 19, vowels = 21, tails = 28;
  const CodeEntry* const entry = entry_up_to(entries, code);
  if (const std::uint32_t index = code - first_syllable; index < leads * vowels * tails) {
    out.insert(out.end(), {0x1100 + index / tails / vowels, 0x1161 + index / tails % vowels});
    if (index % tails != 0) out.push_back(0x11A7 + index % tails);
  } else if (entry != nullptr && (*entry)[0] == code) {
    append_decomposed((*entry)[1], out);
    if ((*entry)[2] != 0) append_decomposed((*entry)[2], out);
  } else {
    out.push_back(code);
  }
}

// REQUIRES: the text is UTF-8 and not empty.
std::uint32_t take_character(std::string_view& text) {
  const auto lead = static_cast<unsigned char>(text.front());
  const auto ones = static_cast<std::size_t>(std::countl_one(lead));
  const std::string_view bytes = text.substr(0, std::max<std::size_t>(ones, 1));
  text.remove_prefix(bytes.size());
  std::uint32_t code = lead & (0x7FU >> ones);
  for (const char byte : bytes.substr(1))
    code = code << 6U | (static_cast<unsigned char>(byte) & 0x3FU);
  return code;
}

}  // namespace

std::string decomposed(std::string_view text) {
  const auto is_ascii = [](unsigned char byte) { return byte < 0x80; };
  if (std::ranges::all_of(text, is_ascii) || !text::is_utf8(text)) return std::string(text);
  std::vector<std::uint32_t> codes;
  while (!text.empty()) append_decomposed(take_character(text), codes);
  const auto is_base = [](std::uint32_t code) { return combining_class(code) == 0; };
  for (auto next = codes.begin(); next != codes.end();) {
    const auto marks = std::find_if_not(next, codes.end(), is_base);
    next = std::find_if(marks, codes.end(), is_base);
    std::ranges::stable_sort(marks, next, {}, combining_class);
  }
  std::string out;
  for (const std::uint32_t code : codes) text::append_character(code, out);
  return out;
}

}  // namespace lockstep::sim
