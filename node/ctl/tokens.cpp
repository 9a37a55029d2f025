// `lockstepctl tokens`: who may ask the cluster (docs/how-to/secure.md).
#include <fmt/format.h>

#include <nlohmann/json.hpp>
#include <string>
#include <vector>

#include "core/kv/token.hpp"
#include "node/config/value.hpp"
#include "node/ctl/everybody.hpp"
#include "node/ctl/exit_codes.hpp"
#include "node/ctl/order.hpp"
#include "node/ctl/words.hpp"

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
               fmt::format("{}: {}; it may have taken effect: see `lockstepctl tokens`, and revoke "
                           "one whose secret nobody was told",
                           order.place.text(), answer.status ? reason_in(answer) : answer.error));
  }
  expect_done(order, answer);
  try {
    const TokensJson said = TokensJson::parse(answer.body);
    common.json ? fmt::print("{}\n", said.dump()) : print(said);
  } catch (const TokensJson::exception&) {
    throw Stop(exit_unknown, order.place.text() + " gives no answer of a member");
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
    return fmt::print("none: the cluster is open to whoever reaches it\n");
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
    throw Stop(exit_usage, "the name and the prefixes of a token are texts in UTF-8");
  }
}

int add_token(const Common& common, const kv::Token& token) {
  const Order order{.place = {}, .target = "/v1/admin/tokens", .body = wish_for(token)};
  return ask_of_tokens(common, order, [](const TokensJson& said) {
    fmt::print("{}\n", said.at("token").get<std::string>());
    fmt::print(stderr, "lockstepctl: keep this secret; it is told only once\n");
  });
}

int revoke_token(const Common& common, const std::string& name) {
  const Order order{
      .place = {}, .target = "/v1/admin/tokens/" + percent_encoded(name), .method = "DELETE"};
  return ask_of_tokens(common, order, [](const TokensJson&) { fmt::print("revoked\n"); });
}

Word add_token_word(const Common& common) {
  using command_line::within;
  Word word("add", "Make a token, and print its secret; the first closes the cluster for good");
  auto& token = word.keep<kv::Token>();
  word.argument("NAME", token.label, "up to 64 letters, digits and ._-@");
  word.flag("--admin", token.roles.admin, "it may do everything");
  word.flag("--read PREFIX", token.roles.read, "get, list and watch keys that begin so; '' is all");
  word.flag("--write PREFIX", token.roles.write, "that, and write them; locks/NAME is a lock");
  word.flag("--messages", token.roles.messages, "the log of messages");
  word.flag("--files", token.roles.files, "shared files");
  word.flag("--metrics", token.roles.metrics, "/metrics, the election's status and figures");
  word.flag("--rate N", within(token.rate, 1, 1'000'000'000), "requests a second at each member");
  word.flag("--connections N", within(token.connections, 1, 1'000'000), "at each member");
  word.flag("--bytes N", within(token.bytes, 1, std::uint64_t{1} << 53),
            "of the keys that it wrote last, and its leases");
  asks_servers(word, common, [&] { return add_token(common, token); });
  return word;
}

}  // namespace

Word tokens_word(const Common& common) {
  Word tokens("tokens", "Who may ask the cluster, and changes of that");
  tokens.stands_alone = true;
  asks_servers(tokens, common, [&] { return show_tokens(common); });
  Word list("list", "Their names, roles and limits");
  asks_servers(list, common, [&] { return show_tokens(common); });
  Word revoke("revoke", "End a token, at every member");
  auto& name = revoke.keep<std::string>();
  revoke.argument("NAME", name, "of the token");
  asks_servers(revoke, common, [&] { return revoke_token(common, name); });
  tokens.words = {std::move(list), add_token_word(common), std::move(revoke)};
  return tokens;
}

}  // namespace lockstep::ctl
