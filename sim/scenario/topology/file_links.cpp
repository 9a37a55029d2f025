#include "sim/scenario/topology/file_links.hpp"

#include <algorithm>
#include <cmath>

#include "core/text/parse_number.hpp"
#include "sim/scenario/document.hpp"

namespace lockstep::sim {
namespace {

constexpr double most_exact = 9007199254740992;  // 2^53: whole numbers beyond are not exact

// Places by rank; nothing where there are not as many ids as places.
std::vector<std::int64_t> ids_of(const std::vector<std::pair<std::int64_t, std::int64_t>>& links) {
  std::vector<std::int64_t> ids;
  ids.reserve(links.size() * 2);
  for (const auto& [a, b] : links) {
    ids.push_back(a);
    ids.push_back(b);
  }
  std::sort(ids.begin(), ids.end());
  ids.erase(std::unique(ids.begin(), ids.end()), ids.end());
  return ids;
}

}  // namespace

std::optional<std::int64_t> FileLinks::number_in(std::string_view text) {
  if (const auto whole = text::parse_number<std::int64_t>(text)) return whole;
  if (text.find_first_not_of("0123456789.eE+-") != std::string_view::npos) return std::nullopt;
  const auto value = text::parse_number<double>(text);
  const bool exact = value && std::abs(*value) < most_exact && std::trunc(*value) == *value;
  return exact ? std::optional(static_cast<std::int64_t>(*value)) : std::nullopt;
}

std::int64_t FileLinks::id_of(std::string_view text, std::size_t line) {
  const auto number = kind_ == Kind::names ? std::nullopt : number_in(text);
  if (kind_ == Kind::unknown) kind_ = number ? Kind::numbers : Kind::names;
  if (number) return *number;
  if (kind_ == Kind::numbers) {
    throw GraphError(line, in_quotes(text) +
                               " is not a whole number, unlike the ids before it; correct it, or "
                               "begin the line with '#' if it is not a link");
  }
  const auto found = names_.find(text);
  if (found != names_.end()) return found->second;
  return names_.emplace(text, static_cast<std::int64_t>(names_.size())).first->second;
}

void FileLinks::node(std::string_view id, std::size_t line) {
  const std::int64_t alone = id_of(id, line);
  links_.emplace_back(alone, alone);
}

void FileLinks::link(std::string_view from, std::string_view to, std::size_t line) {
  const std::int64_t first = id_of(from, line);
  links_.emplace_back(first, id_of(to, line));
}

Graph FileLinks::graph(std::uint32_t nodes) const {
  const auto require = [&](std::size_t count) {
    if (count == nodes) return;
    throw GraphError("has " + std::to_string(count) + " nodes, but the scenario has " +
                     std::to_string(nodes) + "; write \"nodes\": " + std::to_string(count));
  };
  if (links_.empty()) throw GraphError("has no links");
  if (expected_) require(*expected_);
  std::int64_t least = links_.front().first, most = least;
  for (const auto& [a, b] : links_) {
    least = std::min({least, a, b});
    most = std::max({most, a, b});
  }
  std::vector<std::int64_t> ids;  // by place; none where numbers are places, counted from `least`
  const bool from_0 = least >= 0 && most < nodes, from_1 = least >= 1 && most <= nodes;
  if (kind_ == Kind::names || !(from_0 || from_1)) {
    ids = ids_of(links_);
    require(ids.size());
  }
  const auto place = [&](std::int64_t id) {
    if (ids.empty()) return static_cast<std::uint32_t>(from_0 ? id : id - 1);
    return static_cast<std::uint32_t>(std::lower_bound(ids.begin(), ids.end(), id) - ids.begin());
  };
  std::vector<Link> placed;
  placed.reserve(links_.size());
  for (const auto& [a, b] : links_) placed.emplace_back(place(a), place(b));
  return Graph(nodes, placed);
}

}  // namespace lockstep::sim
