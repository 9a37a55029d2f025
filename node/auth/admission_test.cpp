#include "node/auth/admission.hpp"

#include <doctest/doctest.h>

#include "core/base/sha256.hpp"
#include "node/auth/rate_limiter.hpp"

namespace lockstep::node {
namespace {

struct Gate {
  Gate() {
    config.admin_token = "of-the-file";
    configuration.level = raft::revisions_level;
  }
  void add(std::uint64_t id, const std::string& secret, kv::Roles roles) {
    REQUIRE(tokens.add(kv::TokenId(id), {{secret, sha256(secret), std::move(roles)}}));
  }
  // "pass 7", "confirm 0", "401".
  [[nodiscard]] std::string ask(Caller caller, const std::string& secret = "") const {
    net::HttpRequest asked = request;
    if (!secret.empty()) asked.headers.emplace_back("authorization", "Bearer " + secret);
    const Admission admission = admission_of(asked, caller, config, known);
    if (admission.verdict == Admission::Verdict::refuse)
      return std::to_string(admission.refusal.status);
    return (admission.verdict == Admission::Verdict::pass ? "pass " : "confirm ") +
           std::to_string(admission.by.value());
  }

  Config config;
  kv::Tokens tokens;
  raft::Configuration configuration;
  Knowledge known{.tokens = tokens, .configuration = configuration, .can_confirm = true};
  net::HttpRequest request{"GET", "", "", {}, {}, "", "127.0.0.1", true};
};

TEST_CASE("an open cluster asks for a token at admin calls only") {
  Gate gate;
  CHECK(gate.ask(Caller::inspector) == "pass 0");
  CHECK(gate.ask(Caller::keys, "of-a-proxy") == "pass 0");
  CHECK(gate.ask(Caller::keys, "of-the-file") == "pass 0");
  CHECK(gate.ask(Caller::admin) == "401");
  CHECK(gate.ask(Caller::admin, "of-the-file") == "pass 1");
  gate.request.loopback = false;
  CHECK(gate.ask(Caller::admin, "of-the-file") == "403");
}

TEST_CASE("a member that may not know that its cluster is closed finds out first") {
  Gate gate;
  CHECK(gate.ask(Caller::keys, make_secret()) == "confirm 0");
  gate.known.is_new = true;
  CHECK(gate.ask(Caller::messages) == "confirm 0");
  CHECK(gate.ask(Caller::client) == "pass 0");
  gate.known.is_current = true;
  CHECK(gate.ask(Caller::messages) == "pass 0");
  gate.known.expects_tokens = true;
  CHECK(gate.ask(Caller::keys) == "401");
}

TEST_CASE("a token has its roles, and is confirmed where nobody else judges it") {
  Gate gate;
  gate.add(7, "mail", {.messages = true});
  gate.add(8, "ops", {.admin = true});
  CHECK(gate.ask(Caller::monitor) == "pass 0");
  CHECK(gate.ask(Caller::page) == "pass 0");
  CHECK(gate.ask(Caller::client) == "401");
  CHECK(gate.ask(Caller::client, "mail") == "pass 7");
  CHECK(gate.ask(Caller::keys, "mail") == "pass 7");
  CHECK(gate.ask(Caller::messages, "mail") == "confirm 7");
  for (const Caller other :
       {Caller::scraper, Caller::observer, Caller::files, Caller::inspector, Caller::admin})
    CHECK(gate.ask(other, "mail") == "403");
  gate.request.loopback = false;
  CHECK(gate.ask(Caller::admin, "ops") == "confirm 8");
  CHECK(gate.ask(Caller::keys, "of-the-file") == "403");
  gate.known.is_current = true;
  CHECK(gate.ask(Caller::admin, "ops") == "pass 8");
}

TEST_CASE("a token that is not known is refused by who is current, and by nobody else") {
  Gate gate;
  gate.add(7, "mail", {});
  CHECK(gate.ask(Caller::keys, "other") == "confirm 0");
  gate.known.can_confirm = false;
  CHECK(gate.ask(Caller::keys, "other") == "503");
  gate.known.is_current = true;
  CHECK(gate.ask(Caller::keys, "other") == "401");
}

TEST_CASE("the first token of the configuration counts until the log has had one") {
  Gate gate;
  gate.config.first_token = "sixteen-letters-";
  gate.configuration.level = raft::naming_level;
  CHECK(gate.ask(Caller::client) == "401");
  CHECK(gate.ask(Caller::admin, "sixteen-letters-") == "pass 1");
  gate.known.is_new = true;  // with an emptied folder, and it may be revoked
  CHECK(gate.ask(Caller::admin, "sixteen-letters-") == "confirm 0");
  gate.add(7, "other", {});
  gate.known.is_current = true;
  CHECK(gate.ask(Caller::admin, "sixteen-letters-") == "401");
}

TEST_CASE("a join key tells the members, and a token in the address opens a stream") {
  Gate gate;
  gate.add(7, "mail", {});
  gate.known.is_current = true;
  gate.configuration.contacts.push_back({NodeId(4), "", sha256("key").hex()});
  CHECK(gate.ask(Caller::client, "key") == "401");
  gate.request.path = "/v1/members";
  CHECK(gate.ask(Caller::client, "key") == "pass 0");
  gate.request.query = {{"access_token", "mail"}};
  CHECK(gate.ask(Caller::keys) == "401");
  gate.request.query.emplace_back("watch", "");
  CHECK(gate.ask(Caller::keys) == "pass 7");
  gate.request.method = "PUT";
  CHECK(gate.ask(Caller::keys) == "401");
}

TEST_CASE("a token has a second's requests at once, and then its rate") {
  RateLimiter rate_limiter(2);
  const kv::TokenId id(7);
  const Instant now = Instant() + seconds(100);
  for (int i = 0; i < 4; ++i) CHECK(rate_limiter.spend(id, 4, now));
  CHECK_FALSE(rate_limiter.spend(id, 4, now + milliseconds(249)));
  CHECK(rate_limiter.spend(kv::TokenId(8), 4, now));
  CHECK(rate_limiter.spend(id, 4, now + milliseconds(250)));
  rate_limiter.owe(id, 4, 8);
  CHECK_FALSE(rate_limiter.spend(id, 4, now + milliseconds(2499)));
  CHECK(rate_limiter.spend(id, 4, now + milliseconds(2500)));
}

TEST_CASE("a connection counts once, and until it ends or shows another token") {
  RateLimiter rate_limiter(2);
  const kv::TokenId id(7);
  std::shared_ptr<void> a, b, c;
  CHECK(rate_limiter.seat(id, 0, a));
  CHECK(rate_limiter.seat(id, 0, b));
  CHECK(rate_limiter.seat(id, 0, a));
  CHECK_FALSE(rate_limiter.seat(id, 0, c));
  CHECK(c == nullptr);
  CHECK(rate_limiter.seat(kv::TokenId(8), 1, a));
  CHECK(rate_limiter.seat(id, 0, c));
  b.reset();
  CHECK(rate_limiter.seat(id, 0, a));
}

}  // namespace
}  // namespace lockstep::node
