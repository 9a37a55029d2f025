#include "core/flood/names.hpp"

#include <algorithm>

#include "core/flood/case_folding.hpp"
#include "core/flood/types.hpp"

namespace lockstep::flood {
namespace {

constexpr bool in_word(unsigned char c) {
  return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c >= 0x80;
}

}  // namespace

std::string_view refusal_of_name(std::string_view name) {
  if (name.empty()) return "a file has a name";
  if (name.size() > longest_text) return "the name is longer than 128 bytes";
  if (name.front() == '.') return "a name does not begin with a dot";
  if (name.find("/.") != std::string_view::npos) return "no part of a name begins with a dot";
  if (name.front() == '/' || name.back() == '/' || name.find("//") != std::string_view::npos)
    return "a name is a path below the shared folder, as in films/a.mp4";
  for (const char c : name) {
    if (c == '\\') return "a name has no backslash; a slash follows a folder";
    if (static_cast<unsigned char>(c) < 0x20 || c == 0x7F)
      return "a name has no control characters";
  }
  return {};
}

bool answers_to(std::string_view name, std::string_view asked) {
  return case_folded(is_in_subfolder(asked) ? name : without_folders(name)) == case_folded(asked);
}

std::vector<std::string> words_of(std::string_view text) {
  std::vector<std::string> words;
  bool inside = false;
  for (const char c : case_folded(text)) {
    const bool belongs = in_word(static_cast<unsigned char>(c));
    if (belongs && !inside) words.emplace_back();
    if (belongs) words.back() += c;
    inside = belongs;
  }
  std::sort(words.begin(), words.end());
  words.erase(std::unique(words.begin(), words.end()), words.end());
  return words;
}

}  // namespace lockstep::flood
