#include "core/flood/case_folding.hpp"

#include <algorithm>
#include <iterator>

#include "core/flood/case_table.hpp"

namespace lockstep::flood {
namespace {

constexpr std::size_t bytes_of_letter(std::int32_t letter) {
  return letter < 0x80 ? 1 : letter < 0x800 ? 2 : letter < 0x10000 ? 3 : 4;
}

// Below 0 where the text begins with no UTF-8. REQUIRES: it is not empty.
std::int32_t first_letter(std::string_view text) {
  const auto lead = static_cast<unsigned char>(text.front());
  if (lead < 0x80) return lead;
  const std::size_t size = lead < 0xE0 ? 2 : lead < 0xF0 ? 3 : 4;
  if (lead < 0xC2 || lead > 0xF4 || text.size() < size) return -1;
  std::int32_t letter = lead & (0x7F >> size);
  for (const char byte : text.substr(1, size - 1)) {
    if ((byte & 0xC0) != 0x80) return -1;
    letter = (letter << 6) | (byte & 0x3F);
  }
  return bytes_of_letter(letter) == size ? letter : -1;
}

void append_letter(std::int32_t letter, std::string& text) {
  std::size_t rest = bytes_of_letter(letter) - 1;
  const int lead = rest == 0 ? 0 : 0xFF80 >> rest;
  text += static_cast<char>(lead | (letter >> (6 * rest)));
  while (rest-- > 0) text += static_cast<char>(0x80 | ((letter >> (6 * rest)) & 0x3F));
}

void append_folded(std::int32_t letter, std::string& text) {
  const auto* const several =
      std::partition_point(std::begin(case_expansions), std::end(case_expansions),
                           [&](const CaseExpansion& each) { return each.letter < letter; });
  if (several != std::end(case_expansions) && several->letter == letter) {
    for (const std::int32_t each : several->folded) {
      if (each != 0) append_letter(each, text);
    }
    return;
  }
  const auto* const run =
      std::partition_point(std::begin(case_runs), std::end(case_runs),
                           [&](const CaseRun& each) { return each.last < letter; });
  const bool folds =
      run != std::end(case_runs) && letter >= run->first && (letter - run->first) % run->step == 0;
  append_letter(folds ? letter + run->shift : letter, text);
}

}  // namespace

std::string case_folded(std::string_view text) {
  std::string folded;
  while (!text.empty()) {
    const std::int32_t letter = first_letter(text);
    if (letter < 0) {
      folded += text.front();
    } else {
      append_folded(letter, folded);
    }
    text.remove_prefix(bytes_of_letter(letter));
  }
  return folded;
}

}  // namespace lockstep::flood
