#include "node/cmd/lockstepctl/words.hpp"

#include <algorithm>
#include <cstdio>
#include <utility>

#include "core/base/time.hpp"
#include "core/kv/actions.hpp"
#include "node/cmd/lockstepctl/cluster.hpp"
#include "node/cmd/lockstepctl/exit_codes.hpp"

namespace lockstep::ctl {
namespace {

void check_login(const node::Login& login) {
  const auto breaks_line = [](unsigned char c) { return c < ' ' && c != '\t'; };
  if (std::any_of(login.token.begin(), login.token.end(), breaks_line))
    throw Stop(exit_usage, "the token contains a line break; remove it");
  if (login.trust == net::ClientTrust{}) return;
  try {
    net::check_trust(login.trust);
  } catch (const std::runtime_error& error) {
    throw Stop(exit_no_input, error.what());
  }
}

}  // namespace

void asks_servers(Word& word, const Common& common, std::function<int()> action) {
  word.runs([&common, act = std::move(action)] {
    if (common.servers.empty())
      throw Stop(exit_usage,
                 "no servers given; pass --servers HOST:PORT,… or set LOCKSTEP_SERVERS");
    check_login(common.login);
    return act();
  });
}

Duration parse_time(const std::string& text) {
  const auto time = parse_duration(text);
  if (!time || *time <= Duration(0) || *time > seconds(86400))
    throw command_line::BadValue(
        "expected a time above 0, at most a day, with its unit, as 500ms or 5s, not '" + text +
        "'");
  return *time;
}

command_line::Value ttl_into(Duration& to) {
  return command_line::read_by([&to](const std::string& text) {
    // As in ?ttl=, which also knows 30, 10m and 7d.
    const bool days = text.ends_with('d');
    auto ttl = parse_duration(days ? text.substr(0, text.size() - 1) + "h" : text);
    if (!ttl) ttl = parse_duration(text + (text.ends_with('m') ? "in" : "s"));
    if (ttl && days && *ttl <= kv::longest_ttl) ttl = *ttl * 24;
    if (!ttl || *ttl < seconds(1) || *ttl > kv::longest_ttl)
      throw command_line::BadValue(
          "expected a time from a second to a year, as 30s, 10m or 7d, not '" + text + "'");
    to = *ttl;
  });
}

std::string value_of(const std::string& word) {
  if (word != "-") return word;
  std::string bytes;
  char part[65536];
  for (std::size_t got = 0; (got = std::fread(part, 1, sizeof part, stdin)) > 0;)
    bytes.append(part, got);
  if (std::ferror(stdin) != 0) throw Stop(exit_usage, "the value cannot be read from stdin");
  return bytes;
}

}  // namespace lockstep::ctl
