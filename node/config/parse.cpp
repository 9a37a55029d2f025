#include "node/config/parse.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <charconv>

#include "net/address.hpp"

namespace lockstep::node {
namespace {

using Kind = Value::Kind;

bool is_digit(char c) { return c >= '0' && c <= '9'; }

std::string found(const Value& value) {
  switch (value.kind) {
    case Kind::object: return "found an object { … }";
    case Kind::list: return "found a list [ … ]";
    case Kind::null: return "found null; leave the key out for its default";
    case Kind::word:
    case Kind::text: return "found " + in_quotes(value.text);
    case Kind::boolean:
    case Kind::number: return "found " + value.text.substr(0, 40);
  }
  return "";
}

template <class T>
Result<T> refused(const Value& value, const std::string& expected) {
  return {std::nullopt, "expected " + expected + ", " + found(value)};
}

bool is_text(const Value& value) { return value.kind == Kind::text || value.kind == Kind::word; }

constexpr std::string_view blanks = " \t\r\n";

std::string_view trimmed(std::string_view text) {
  text.remove_prefix(std::min(text.find_first_not_of(blanks), text.size()));
  return text.substr(0, text.find_last_not_of(blanks) + 1);
}

std::string lower(std::string_view text) {
  std::string word(text);
  for (char& c : word) c = c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c;
  return word;
}
std::string word_in(const Value& value) { return lower(trimmed(value.text)); }

std::optional<std::uint64_t> whole(std::string_view text) {
  std::uint64_t number = 0;
  const auto result = std::from_chars(text.data(), text.data() + text.size(), number);
  if (result.ec != std::errc() || result.ptr != text.data() + text.size()) return std::nullopt;
  return number;
}

// "5", and "5.0" as spreadsheets and scripts write it.
std::optional<std::uint64_t> whole_in(std::string_view text) {
  text = trimmed(text);
  const std::size_t point = text.find('.');
  if (point != std::string_view::npos && point + 1 < text.size() &&
      text.find_first_not_of('0', point + 1) == std::string_view::npos)
    text = text.substr(0, point);
  return whole(text);
}

std::optional<Address> address_in(std::string_view text) {
  const auto address = net::host_and_port(text);
  return address ? std::optional(Address{address->first, address->second}) : std::nullopt;
}

// "HTTPS://kv.example:443/" is "https://kv.example", as browsers write the origin of a page.
std::optional<std::string> url_in(std::string_view text) {
  std::string url = lower(trimmed(text));
  if (url.ends_with('/')) url.pop_back();
  const bool secure = url.starts_with("https://");
  if (!secure && !url.starts_with("http://")) return std::nullopt;
  const std::string usual_port = secure ? ":443" : ":80";
  if (url.ends_with(usual_port)) url.resize(url.size() - usual_port.size());
  const std::string authority = url.substr(url.find("://") + 3);
  const bool has_port = !authority.ends_with(']') && authority.find(':') != std::string::npos;
  if (!address_in(has_port ? authority : authority + usual_port)) return std::nullopt;
  return url;
}

// The parts between commas, without blanks around them.
std::vector<std::string_view> parts_of(std::string_view text) {
  std::vector<std::string_view> parts;
  for (std::size_t from = 0; from <= text.size();) {
    const std::size_t comma = std::min(text.find(',', from), text.size());
    parts.push_back(trimmed(text.substr(from, comma - from)));
    from = comma + 1;
  }
  return parts;
}

}  // namespace

std::string_view without_line_end(std::string_view text) {
  return text.substr(0, text.find_last_not_of("\r\n") + 1);
}

Result<bool> parse_bool(const Value& value) {
  const bool may_be = value.kind == Kind::boolean || is_text(value);
  const std::string word = may_be ? word_in(value) : "";
  if (word == "true") return {true, ""};
  if (word == "false") return {false, ""};
  return refused<bool>(value, "true or false");
}

Result<std::uint64_t> parse_whole(const Value& value, std::uint64_t low, std::uint64_t high) {
  const bool may_be = value.kind == Kind::number || is_text(value);
  const auto number = may_be ? whole_in(value.text) : std::nullopt;
  if (number && *number >= low && *number <= high) return {number, ""};
  return refused<std::uint64_t>(value, fmt::format("a whole number from {} to {}", low, high));
}

Result<NodeId> parse_id(const Value& value) {
  const auto id = parse_whole(value, 1, 1000);
  if (!id.value) return {std::nullopt, id.refusal};
  return {NodeId(static_cast<NodeId::rep>(*id.value)), ""};
}

Result<std::string> parse_text(const Value& value) {
  std::string text(without_line_end(value.text));
  const bool good = is_text(value) && !text.empty() && is_utf8(text) && one_line(text) == text;
  if (good) return {std::move(text), ""};
  return refused<std::string>(value, "a non-empty text without control characters");
}

Result<std::string> parse_choice(const Value& value, const std::vector<std::string>& words) {
  std::string word = word_in(value);
  const bool known = std::find(words.begin(), words.end(), word) != words.end();
  if (is_text(value) && known) return {std::move(word), ""};
  auto result = refused<std::string>(value, fmt::format("one of {}", fmt::join(words, ", ")));
  const auto hint = is_text(value) ? did_you_mean(word, words) : std::nullopt;
  if (hint) result.refusal += "; " + *hint;
  return result;
}

Result<Duration> parse_time(const Value& value) {
  const auto time = is_text(value) ? parse_duration(trimmed(value.text)) : std::nullopt;
  if (time && *time > Duration(0) && *time <= longest_time) return {time, ""};
  return refused<Duration>(value, "a time above 0 and up to 1 h, like \"50 ms\" or \"5 s\"");
}

Result<Duration> parse_moment(const Value& value) {
  if (whole_in(value.text) == 0) return {Duration(), ""};
  const auto time = is_text(value) ? parse_duration(trimmed(value.text)) : std::nullopt;
  if (time && *time >= Duration() && *time <= milliseconds(100)) return {time, ""};
  return refused<Duration>(value, "a time up to 100 ms, like \"500 us\", or 0");
}

Result<Range> parse_range(const Value& value) {
  const std::string text = is_text(value) ? value.text : "";
  const std::size_t dots = text.find("..");
  std::string low(trimmed(std::string_view(text).substr(0, dots)));
  std::string high = low;
  if (dots != std::string::npos) high = trimmed(std::string_view(text).substr(dots + 2));
  if (low.find_first_not_of("0123456789.") == std::string::npos)
    low += high.substr(std::min(high.find_first_not_of("0123456789."), high.size()));
  const auto from = parse_duration(low);
  const auto to = parse_duration(high);
  if (from && to && Duration(0) < *from && *from <= *to && *to <= longest_time)
    return {Range{*from, *to}, ""};
  return refused<Range>(
      value, "a range above 0 and up to 1 h, the smaller end first, like \"150..300 ms\"");
}

Result<Address> parse_address(const Value& value) {
  const auto address = is_text(value) ? address_in(value.text) : std::nullopt;
  if (address) return {address, ""};
  return refused<Address>(value,
                          "host:port with a port from 1 to 65535, like \"10.0.0.1:7000\" or "
                          "\"[fd00::1]:7000\"");
}

Result<std::vector<std::string>> parse_names(const Value& value) {
  std::vector<std::string> names;
  const auto take_names = [&](std::string_view text) {
    for (const std::string_view part : parts_of(text)) names.push_back(lower(part));
  };
  if (is_text(value)) take_names(value.text);
  for (const Value& child : value.children) take_names(child.text);
  const bool good = std::all_of(names.begin(), names.end(), [](const std::string& name) {
    return name == "*" || net::is_host(name, false);
  });
  if (good && (is_text(value) || value.kind == Kind::list)) return {std::move(names), ""};
  return refused<std::vector<std::string>>(
      value, "names without ports, like \"kv.example, lab\", or \"*\" for any");
}

Result<std::vector<std::string>> parse_origins(const Value& value) {
  std::vector<std::string> origins;
  bool good = is_text(value) || value.kind == Kind::list;
  const auto take_origins = [&](const Value& some) {
    good = good && is_text(some);
    for (const std::string_view part : parts_of(some.text)) {
      const auto url = url_in(part);
      good = good && url;
      if (url) origins.push_back(*url);
    }
  };
  if (is_text(value)) take_origins(value);
  for (const Value& child : value.children) take_origins(child);
  if (good) return {std::move(origins), ""};
  return refused<std::vector<std::string>>(
      value, "origins without a path or a *, like \"http://localhost:8080, https://app.example\"");
}

Result<Advertised> parse_advertised(const Value& value) {
  const auto no = [&] {
    return refused<Advertised>(value,
                               "an address like \"https://kv.example\", or one for each member, "
                               "like \"1=https://kv-1.example, 2=https://kv-2.example\"");
  };
  if (!is_text(value)) return no();
  if (auto all = url_in(value.text)) return {Advertised{std::move(*all), {}}, ""};
  Advertised advertised;
  for (const std::string_view part : parts_of(value.text)) {
    const std::size_t equals = std::min(part.find('='), part.size());
    const auto id = whole(trimmed(part.substr(0, equals)));
    auto url = url_in(part.substr(std::min(equals + 1, part.size())));
    if (!id || *id == 0 || *id > 1000 || !url) return no();
    if (!advertised.each.emplace(NodeId(static_cast<NodeId::rep>(*id)), std::move(*url)).second)
      return no();
  }
  return {std::move(advertised), ""};
}

Result<std::vector<quorum::Weight>> parse_weights(const Value& value) {
  const auto no = [&] {
    return refused<std::vector<quorum::Weight>>(
        value, "a weight of 0.1 to 2.0 for each member, like \"1.0, 0.5, 2.0\"");
  };
  if (!is_text(value)) return no();
  std::vector<quorum::Weight> weights;
  std::string_view rest = value.text;
  while (!rest.empty()) {
    const std::size_t comma = std::min(rest.find(','), rest.size());
    const std::string_view one = trimmed(rest.substr(0, comma));
    rest.remove_prefix(std::min(comma + 1, rest.size()));
    if (one.size() != 3 || !is_digit(one[0]) || one[1] != '.' || !is_digit(one[2])) return no();
    const quorum::Weight weight(static_cast<std::uint32_t>((one[0] - '0') * 10 + one[2] - '0'));
    if (weight < quorum::lightest || quorum::heaviest < weight) return no();
    weights.push_back(weight);
  }
  if (weights.empty()) return no();
  return {std::move(weights), ""};
}

std::string to_text(const Address& address) {
  return net::address_text(address.host, address.port);
}

std::string to_text(const Range& range) {
  const std::string low = lockstep::to_text(range.low);
  const std::string high = lockstep::to_text(range.high);
  if (low == high) return low;
  const std::size_t space = low.find(' ');
  const bool same_unit = low.substr(space) == high.substr(std::min(high.find(' '), high.size()));
  return (same_unit ? low.substr(0, space) : low) + ".." + high;
}

}  // namespace lockstep::node
