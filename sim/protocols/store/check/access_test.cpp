#include "sim/protocols/store/check/access.hpp"

#include <doctest/doctest.h>

#include "sim/protocols/store/check/calls_for_tests.hpp"

namespace lockstep::sim::store {
namespace {

constexpr kv::TokenId guest{5};
constexpr kv::Refused unknown{kv::Why::unknown_token}, forbidden{kv::Why::forbidden};

// The guest's token is added from 10 to 20 ms and revoked from 50 to 60 ms.
std::string broken_by_asking(std::int64_t at, kv::TokenId by, const kv::Action& action,
                             const kv::Result& result) {
  const kv::Token token{"guest", {}, {.read = {"shown/"}, .write = {"own/"}}};
  Findings findings;
  check_access(Calls()
                   .told(10, 20, kv::AddToken{token}, done_at(5), kv::the_operator)
                   .told(50, 60, kv::RevokeToken{"guest"}, done_at(8), kv::the_operator)
                   .told(at, at + 2, action, result, by)
                   .journal(),
               findings);
  return rules_in(findings);
}

TEST_CASE("a token is let in until its revocation is sent, and not after that is acknowledged") {
  const kv::Transaction write = does({puts("own/a", "1")});
  CHECK(broken_by_asking(30, guest, write, unknown) == "token misjudged");
  CHECK(broken_by_asking(55, guest, write, unknown).empty());
  CHECK(broken_by_asking(59, guest, write, done_at(7)).empty());
  CHECK(broken_by_asking(61, guest, write, unknown).empty());
  CHECK(broken_by_asking(61, guest, write, done_at(9)) == "revoked token accepted");
  CHECK(broken_by_asking(61, guest, kv::Range{{"own/a"}}, page_at(9, {})) ==
        "revoked token accepted");
}

TEST_CASE("the first token closes the store for good") {
  const kv::Range read{{"x"}};
  CHECK(broken_by_asking(1, kv::anybody, read, page_at(3, {})).empty());
  CHECK(broken_by_asking(1, kv::anybody, read, unknown) == "token misjudged");
  CHECK(broken_by_asking(70, kv::anybody, read, page_at(9, {})) == "revoked token accepted");
}

TEST_CASE("roles hold for conditions and for the branch that is not taken") {
  const kv::Transaction within = does({gets("shown/a"), puts("own/a", "1")});
  CHECK(broken_by_asking(30, guest, within, done_at(6)).empty());
  CHECK(broken_by_asking(30, guest, within, forbidden) == "token misjudged");
  for (const kv::Action& beyond : std::vector<kv::Action>{
           kv::Transaction{.otherwise = {puts("shown/a", "1")}},
           kv::Transaction{.conditions = {{"secret"}}}, kv::Range{{"own", true}}}) {
    CHECK(broken_by_asking(30, guest, beyond, forbidden).empty());
    CHECK(broken_by_asking(30, guest, beyond, done_at(6)) == "token misjudged");
  }
}

}  // namespace
}  // namespace lockstep::sim::store
