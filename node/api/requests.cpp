#include "node/api/requests.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <initializer_list>
#include <utility>
#include <vector>

#include "core/text/one_line.hpp"
#include "node/config/json_bytes.hpp"

namespace lockstep::node {
namespace {

constexpr std::size_t longest_lock_name = 200, longest_label = 64, most_prefixes = 64;
constexpr std::uint32_t usual_page = 1000;

bool is_name(std::string_view text, std::size_t longest, std::string_view signs) {
  return !text.empty() && text.size() <= longest &&
         std::all_of(text.begin(), text.end(), [&](char c) {
           return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') ||
                  signs.find(c) != std::string_view::npos;
         });
}

// One object of a body, which says where it stands when it is wrong.
class Fields {
 public:
  // A name with "*" behind it may also have "_base64" there.
  Fields(const Json& json, std::string place, std::initializer_list<std::string_view> names)
      : json_(json), place_(std::move(place)) {
    if (!json.is_object()) refuse("is not a JSON object");
    for (const auto& field : json.items()) {
      const std::string& key = field.key();
      const auto fits = [&](std::string_view name) {
        if (!name.ends_with('*')) return key == name;
        name.remove_suffix(1);
        return key == name || (key == std::string(name) + "_base64" && !json.contains(name));
      };
      if (std::none_of(names.begin(), names.end(), fits))
        refuse(fmt::format("has an unexpected field \"{}\"",
                           text::one_line(text::beginning_of(key, longest_label))));
    }
  }

  [[noreturn]] void refuse(std::string_view what) const {
    throw BadRequest(fmt::format("{} {}; nothing was done", place_, what));
  }
  [[nodiscard]] std::size_t size() const { return json_.size(); }
  [[nodiscard]] bool has(const std::string& name) const {
    return json_.contains(name) || json_.contains(name + "_base64");
  }
  [[nodiscard]] std::string bytes(const std::string& name) const {
    auto found = bytes_in(json_, name);
    if (!found) refuse(fmt::format("needs a text in \"{0}\", or base64 in \"{0}_base64\"", name));
    return *std::move(found);
  }
  [[nodiscard]] std::string key(const std::string& name) const {
    std::string found = bytes(name);
    if (found.empty() || found.size() > kv::longest_key)
      refuse(fmt::format("has no key: a key has 1 to {} bytes", kv::longest_key));
    return found;
  }
  [[nodiscard]] bool flag(const std::string& name) const {
    if (has(name) && !json_[name].is_boolean())
      refuse(fmt::format("needs true or false in \"{}\"", name));
    return has(name) && json_[name].get<bool>();
  }
  [[nodiscard]] std::uint64_t number(const std::string& name, std::uint64_t most) const {
    if (!has(name)) return 0;
    if (!json_[name].is_number_unsigned() || json_[name].get<std::uint64_t>() > most)
      refuse(fmt::format("needs a whole number from 0 to {} in \"{}\"", most, name));
    return json_[name].get<std::uint64_t>();
  }
  [[nodiscard]] const Json& list(const std::string& name, std::size_t most) const {
    static const Json none = Json::array();
    if (!has(name)) return none;
    if (!json_[name].is_array() || json_[name].size() > most)
      refuse(fmt::format("needs a list of {} at most in \"{}\"", most, name));
    return json_[name];
  }

 private:
  const Json& json_;
  std::string place_;
};

kv::Condition condition_in(const Json& json, std::size_t place, const ETags& etags) {
  const Fields fields(json, fmt::format("if[{}]", place),
                      {"key*", "etag", "absent", "value*", "lease"});
  std::string key = fields.key("key");
  if (fields.size() != 2) fields.refuse("needs one of etag, absent, value and lease");
  if (fields.has("value")) return {std::move(key), kv::Test::value_is, 0, fields.bytes("value")};
  if (fields.has("absent"))
    return {std::move(key),
            fields.flag("absent") ? kv::Test::revision_is : kv::Test::revision_is_not};
  if (fields.has("lease"))
    return {std::move(key), kv::Test::lease_is, lease_in(fields.bytes("lease"), etags).value()};
  return {std::move(key), kv::Test::revision_is,
          etags.index_in(fields.bytes("etag")).value_or(ETags::foreign)};
}

kv::Step step_in(const Json& json, std::string place, const ETags& etags) {
  const auto says = [&](const std::string& verb) {
    return json.contains(verb) || json.contains(verb + "_base64");
  };
  if (says("put")) {
    const Fields put(json, std::move(place), {"put*", "value*", "lease"});
    return {kv::Verb::put, put.key("put"), put.bytes("value"),
            put.has("lease") ? lease_in(put.bytes("lease"), etags) : kv::LeaseId{}};
  }
  if (says("append")) {
    const Fields append(json, std::move(place), {"append*", "value*"});
    return {kv::Verb::append, append.key("append"), append.bytes("value")};
  }
  if (says("delete"))
    return {kv::Verb::erase, Fields(json, std::move(place), {"delete*"}).key("delete")};
  if (says("get")) return {kv::Verb::get, Fields(json, std::move(place), {"get*"}).key("get")};
  throw BadRequest(place + " is not one of get, put, append and delete; nothing was done");
}

std::vector<kv::Step> steps_in(const Fields& body, const std::string& branch, const ETags& etags) {
  std::vector<kv::Step> steps;
  for (const Json& one : body.list(branch, kv::most_steps))
    steps.push_back(step_in(one, fmt::format("{}[{}]", branch, steps.size()), etags));
  return steps;
}

std::vector<std::string> prefixes_in(const Fields& body, const std::string& role) {
  std::vector<std::string> prefixes;
  for (const Json& one : body.list(role, most_prefixes)) {
    if (!one.is_string() || one.get_ref<const std::string&>().size() > kv::longest_key)
      body.refuse(fmt::format("needs prefixes of keys in \"{}\"", role));
    prefixes.push_back(one.get<std::string>());
  }
  return prefixes;
}

// `matches`: of If-Match, and not of If-None-Match (RFC 9110, section 13.1).
kv::Condition condition_of_header(const std::string& key, std::string_view header, bool matches,
                                  const ETags& etags) {
  if (header.find(',') != std::string::npos)
    throw BadRequest("If-Match and If-None-Match of a write take one ETag, or *");
  if (header == "*") return {key, matches ? kv::Test::revision_is_not : kv::Test::revision_is};
  if (!matches && header.starts_with("W/")) header.remove_prefix(2);  // the weak comparison
  return {key, matches ? kv::Test::revision_is : kv::Test::revision_is_not,
          etags.index_in(header).value_or(ETags::foreign)};
}

}  // namespace

Duration time_in(std::string_view text, std::string_view what, Duration least, Duration most) {
  constexpr std::pair<std::string_view, double> units[] = {{"", 1},   {"s", 1},    {"ms", 0.001},
                                                           {"m", 60}, {"h", 3600}, {"d", 86400}};
  double number = 0;
  const auto read = std::from_chars(text.data(), text.data() + text.size(), number);
  std::string_view unit = text.substr(static_cast<std::size_t>(read.ptr - text.data()));
  if (unit.starts_with(' ')) unit.remove_prefix(1);
  for (const auto& [name, factor] : units) {
    const double time = number * factor;
    if (read.ec == std::errc() && unit == name && time >= least.seconds() && time <= most.seconds())
      return microseconds(static_cast<std::int64_t>(time * 1e6));
  }
  throw BadRequest(fmt::format("{} is {} to {} seconds, or has a unit: 1500ms, 10m, 2h, 7d", what,
                               least.seconds(), most.seconds()));
}

Duration ttl_in(std::string_view text) { return time_in(text, "ttl", seconds(1), kv::longest_ttl); }

kv::LeaseId lease_in(std::string_view text, const ETags& etags) {
  const auto index = etags.index_in(text);
  if (!index) throw BadRequest("invalid lease ID; POST /v1/leases?ttl=SECONDS returns one");
  return kv::LeaseId(*index);
}

kv::Revision position_in(std::string_view text, const ETags& etags) {
  const auto index = etags.index_in(text);
  if (!index) throw BadRequest("after must be a position from a list, an event or an ETag");
  return kv::Revision(*index);
}

std::string lock_key(std::string_view name) {
  if (!is_name(name, longest_lock_name, "._-/"))
    throw BadRequest("the name of a lock has 1 to 200 letters, digits and ._-/");
  return std::string(kv::lock_prefix).append(name);
}

bool has_terms(const net::HttpRequest& request) {
  return request.header("if-match") != nullptr || request.header("if-none-match") != nullptr ||
         request.parameter("lease") != nullptr || request.parameter("ttl") != nullptr;
}

void add_terms(const net::HttpRequest& request, const ETags& etags, kv::Transaction& write) {
  kv::Step& step = write.then.front();
  if (const auto* header = request.header("if-match"))
    write.conditions.push_back(condition_of_header(step.key, *header, true, etags));
  if (const auto* header = request.header("if-none-match"))
    write.conditions.push_back(condition_of_header(step.key, *header, false, etags));
  const auto* lease = request.parameter("lease");
  const auto* ttl = request.parameter("ttl");
  if (lease == nullptr && ttl == nullptr) return;
  if (step.verb != kv::Verb::put || (lease != nullptr && ttl != nullptr))
    throw BadRequest("a put takes lease or ttl; an append or a delete takes neither");
  if (lease != nullptr) step.lease = lease_in(*lease, etags);
  if (ttl != nullptr) write.ttl = ttl_in(*ttl);
}

kv::Range range_in(const net::HttpRequest& request) {
  const auto text = [&](const char* name) {
    const auto* given = request.parameter(name);
    return given == nullptr ? std::string() : *given;
  };
  const auto is_set = [&](const char* name) {
    return request.parameter(name) != nullptr && text(name) != "0" && text(name) != "false";
  };
  kv::Range range{{text("prefix"), true}, kv::Detail::keys, text("after"), usual_page};
  if (is_set("values")) range.detail = kv::Detail::values;
  if (is_set("count")) range = {range.span, kv::Detail::count, range.after};
  if (const auto* limit = request.parameter("limit")) {
    const char* const end = limit->data() + limit->size();
    const auto read = std::from_chars(limit->data(), end, range.limit);
    if (read.ec != std::errc() || read.ptr != end || range.limit == 0 ||
        range.limit > kv::most_listed)
      throw BadRequest(fmt::format("limit is a number from 1 to {}", kv::most_listed));
  }
  return range;
}

kv::Transaction transaction_in(std::string_view body, const ETags& etags) {
  std::string repeated;
  const Json json = json_of_client(body, &repeated);
  const Fields fields(json, "a transaction", {"if", "then", "else", "ttl"});
  // Only the last value would count, so a condition or a step would be dropped.
  if (!repeated.empty())
    throw BadRequest("a transaction repeats a field within one object; write each field once");
  kv::Transaction wish{.then = steps_in(fields, "then", etags),
                       .otherwise = steps_in(fields, "else", etags)};
  for (const Json& one : fields.list("if", kv::most_steps))
    wish.conditions.push_back(condition_in(one, wish.conditions.size(), etags));
  if (fields.has("ttl"))
    wish.ttl = ttl_in(json["ttl"].is_string() ? fields.bytes("ttl") : dumped(json["ttl"]));
  return wish;
}

kv::Token token_in(std::string_view body) {
  constexpr std::uint64_t most = 1'000'000'000;
  const Json json = json_of_client(body);
  const Fields fields(json, "a token",
                      {"name", "admin", "read", "write", "messages", "files", "metrics", "rate",
                       "connections", "bytes"});
  kv::Token token{
      fields.has("name") ? fields.bytes("name") : "",
      {},
      {fields.flag("admin"), fields.flag("messages"), fields.flag("files"), fields.flag("metrics"),
       prefixes_in(fields, "read"), prefixes_in(fields, "write")},
      static_cast<std::uint32_t>(fields.number("rate", most)),
      static_cast<std::uint32_t>(fields.number("connections", most)),
      fields.number("bytes", most * most)};
  if (!is_name(token.label, longest_label, "._-@"))
    fields.refuse("needs a name of 1 to 64 letters, digits and ._-@");
  return token;
}

void read_watch(std::string_view message, const ETags& etags, WatchRequest& wish) {
  const Json json = json_of_client(message);
  if (json.contains("cancel")) {
    wish.name = Fields(json, "a message", {"cancel"}).bytes("cancel");
    return;
  }
  wish.name = bytes_in(json, "watch").value_or("");
  const Fields fields(json, "a message", {"watch", "key*", "prefix*", "after"});
  if (fields.bytes("watch").size() > longest_label || fields.has("key") == fields.has("prefix"))
    fields.refuse("needs a name of up to 64 bytes in \"watch\", and a key or a prefix");
  if (fields.has("after")) wish.after = position_in(fields.bytes("after"), etags);
  wish.span =
      fields.has("key") ? kv::Span{fields.key("key")} : kv::Span{fields.bytes("prefix"), true};
}

}  // namespace lockstep::node
