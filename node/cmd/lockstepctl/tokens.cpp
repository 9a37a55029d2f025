// `lockstepctl tokens`: who may ask the cluster (docs/how-to/secure.md).
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <nlohmann/json.hpp>
#include <string>
#include <vector>

#include "core/kv/token.hpp"
#include "node/cmd/lockstepctl/everybody.hpp"
#include "node/cmd/lockstepctl/exit_codes.hpp"
#include "node/cmd/lockstepctl/order.hpp"
#include "node/cmd/lockstepctl/words.hpp"
#include "node/config/value.hpp"

namespace lockstep::ctl {
namespace {

using TokensJson = nlohmann::ordered_json;

// Prints the answer: as it is, or through `print`.
int ask_of_tokens(const Common& common, Order order, void (*print)(const TokensJson&)) {
  require_token(common);
  const std::vector<Known> all = discover(common);
  order.place = anybody(all);
  const Answer answer = give_patiently(common, all, order);
  if (order.method != "GET" && (answer.status == 0 || answer.status == 504)) {
    throw Stop(exit_unknown,
               fmt::format("{}: {}; it may have taken effect: check `lockstepctl tokens`, and "
                           "revoke any token whose secret you did not receive",
                           order.place.text(), answer.status ? reason_in(answer) : answer.error));
  }
  expect_done(order, answer);
  try {
    const TokensJson said = TokensJson::parse(answer.body);
    common.json ? fmt::print("{}\n", said.dump()) : print(said);
  } catch (const TokensJson::exception&) {
    throw Stop(exit_unknown, order.place.text() + " did not respond like a cluster member");
  }
  return exit_ok;
}

// admin, or: read "config/", write "shop/", files
std::string roles_text(const TokensJson& token) {
  std::vector<std::string> roles;
  for (const char* role : {"admin", "messages", "files", "metrics"}) {
    if (token.value(role, false)) roles.emplace_back(role);
  }
  for (const char* role : {"read", "write"}) {
    for (const TokensJson& prefix : token.value(role, TokensJson::array()))
      roles.push_back(fmt::format("{} {}", role, prefix.dump()));
  }
  return roles.empty() ? "none" : fmt::format("{}", fmt::join(roles, ", "));
}

void print_tokens(const TokensJson& said) {
  if (!said.at("closed").get<bool>())
    return fmt::print("none: the cluster is open to anyone who can reach it\n");
  std::vector<std::vector<std::string>> rows{
      {"NAME", "RATE", "CONNECTIONS", "BYTES", "USED", "ROLES"}};
  for (const TokensJson& token : said.at("tokens")) {
    const auto limit = [&](const char* name) {
      const TokensJson most = token.value(name, TokensJson());
      return most.is_null() || most == 0 ? "-" : most.dump();
    };
    rows.push_back({node::one_line(token.at("name").get<std::string>()), limit("rate"),
                    limit("connections"), limit("bytes"), token.at("bytes_used").dump(),
                    roles_text(token)});
  }
  print_columns(rows);
  if (said.contains("incomplete"))
    fmt::print(stderr, "warning: USED omits groups that did not answer; see lockstepctl groups\n");
}

int show_tokens(const Common& common) {
  return ask_of_tokens(common, {.place = {}, .target = "/v1/admin/tokens", .method = "GET"},
                       print_tokens);
}

std::string wish_for(const kv::Token& token) {
  const kv::Roles& roles = token.roles;
  TokensJson wish{{"name", token.label},  {"admin", roles.admin},     {"messages", roles.messages},
                  {"files", roles.files}, {"metrics", roles.metrics}, {"read", roles.read},
                  {"write", roles.write}};
  if (token.rate != 0) wish["rate"] = token.rate;
  if (token.connections != 0) wish["connections"] = token.connections;
  if (token.bytes != 0) wish["bytes"] = token.bytes;
  try {
    return wish.dump();
  } catch (const TokensJson::type_error&) {
    throw Stop(exit_usage, "a token's name and prefixes must be valid UTF-8");
  }
}

int add_token(const Common& common, const kv::Token& token) {
  const Order order{.place = {}, .target = "/v1/admin/tokens", .body = wish_for(token)};
  return ask_of_tokens(common, order, [](const TokensJson& said) {
    fmt::print("{}\n", said.at("token").get<std::string>());
    fmt::print(stderr, "lockstepctl: save this secret; it is shown only once\n");
  });
}

int revoke_token(const Common& common, const std::string& name) {
  const Order order{
      .place = {}, .target = "/v1/admin/tokens/" + percent_encoded(name), .method = "DELETE"};
  return ask_of_tokens(common, order, [](const TokensJson&) { fmt::print("revoked\n"); });
}

Word add_token_word(const Common& common) {
  using command_line::within;
  Word word("add",
            "Create a token and print its secret; the first token permanently turns on "
            "authentication for the cluster");
  auto& token = word.keep<kv::Token>();
  word.argument("NAME", token.label, "Token name: up to 64 letters, digits and ._-@");
  word.flag("--admin", token.roles.admin, "Allow every operation");
  word.flag("--read PREFIX", token.roles.read,
            "Allow get, list and watch on keys with this prefix; '' means all keys");
  word.flag(
      "--write PREFIX", token.roles.write,
      "Allow reads and writes on keys with this prefix; the lock NAME uses the key locks/NAME");
  word.flag("--messages", token.roles.messages, "Allow access to the message log");
  word.flag("--files", token.roles.files, "Allow access to shared files");
  word.flag("--metrics", token.roles.metrics,
            "Allow access to /metrics and to the election's status and metrics");
  word.flag("--rate N", within(token.rate, 1, 1'000'000'000),
            "Maximum requests per second on each member");
  word.flag("--connections N", within(token.connections, 1, 1'000'000),
            "Maximum connections on each member");
  word.flag("--bytes N", within(token.bytes, 1, std::uint64_t{1} << 53),
            "Storage quota in bytes, counting the token's leases and the keys that it was the last "
            "to write");
  asks_servers(word, common, [&] { return add_token(common, token); });
  return word;
}

}  // namespace

Word tokens_word(const Common& common) {
  Word tokens("tokens", "List, create and revoke access tokens");
  tokens.stands_alone = true;
  asks_servers(tokens, common, [&] { return show_tokens(common); });
  Word list("list", "List the tokens with their roles and limits");
  asks_servers(list, common, [&] { return show_tokens(common); });
  Word revoke("revoke", "Revoke a token on every member");
  auto& name = revoke.keep<std::string>();
  revoke.argument("NAME", name, "Name of the token");
  asks_servers(revoke, common, [&] { return revoke_token(common, name); });
  tokens.words = {std::move(list), add_token_word(common), std::move(revoke)};
  return tokens;
}

}  // namespace lockstep::ctl
