#include "node/config/value.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <nlohmann/json.hpp>

#include "core/text/suggest.hpp"

namespace lockstep::node {
namespace {

using nlohmann::json;

constexpr std::size_t longest_shown = 60;

}  // namespace

void Errors::add(std::string_view place, std::string_view path, std::string_view message) {
  std::string line;
  for (const auto part : {place, path}) {
    if (!part.empty()) line += one_line(part) + ": ";
  }
  lines_.push_back(line + one_line(message));
}

std::string Errors::text() const {
  constexpr std::size_t most = 50;
  const auto end = lines_.begin() + static_cast<std::ptrdiff_t>(std::min(most, lines_.size()));
  std::string text = fmt::format("{}", fmt::join(lines_.begin(), end, "\n"));
  if (lines_.size() > most) text += fmt::format("\nand {} more", lines_.size() - most);
  return text;
}

std::string in_quotes(std::string_view text) {
  const std::string_view shown = text::beginning_of(text, longest_shown);
  std::string quoted = json(shown).dump(-1, ' ', false, json::error_handler_t::replace);
  if (shown.size() < text.size()) quoted.insert(quoted.size() - 1, "…");
  return one_line(quoted);
}

std::optional<std::string> did_you_mean(std::string_view word,
                                        const std::vector<std::string>& known) {
  word = word.substr(0, longest_shown);
  const std::string* nearest = nullptr;
  for (const std::string& candidate : known) {
    if (word.size() > 2 && candidate.substr(0, word.size()) == word)
      return "did you mean " + candidate + "?";
  }
  std::size_t least = std::max<std::size_t>(2, word.size() / 3) + 1;
  for (const std::string& candidate : known) {
    const std::size_t steps = text::edit_distance(word, candidate);
    if (steps < least && steps < candidate.size()) {
      least = steps;
      nearest = &candidate;
    }
  }
  if (nearest != nullptr) return "did you mean " + *nearest + "?";
  return std::nullopt;
}

std::string suggestion(std::string_view word, const std::vector<std::string>& known) {
  return did_you_mean(word, known).value_or(fmt::format("known: {}", fmt::join(known, ", ")));
}

}  // namespace lockstep::node
