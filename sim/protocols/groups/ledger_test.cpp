#include "sim/protocols/groups/ledger.hpp"

#include <doctest/doctest.h>

namespace lockstep::sim::sharded {
namespace {

// "a" is written at 2 and 6, "b" at 3 under lease 9.
std::string broken_by(const kv::Action& asked, const kv::Result& told, std::uint64_t later = 6,
                      bool is_exact = false) {
  store::Findings findings;
  Ledger ledger(findings);
  ledger.wrote({}, "a", {kv::Revision(2)});
  ledger.wrote({}, "b", {kv::Revision(3), true, kv::LeaseId(9)});
  ledger.expect_exact_pages(is_exact);
  ledger.asked(kv::Serial(1), asked);
  ledger.answered({}, {kv::Serial(1), told});
  ledger.wrote({}, "a", {kv::Revision(later)});
  ledger.judge();
  return findings.violations.empty() ? "" : findings.violations.front().rule;
}

TEST_CASE("a page is held to its position, also by what is written afterwards") {
  const kv::Range all{{"", true}};
  const kv::Item a{"a", "", kv::Revision(2), {}}, b{"b", "", kv::Revision(3), {}};
  CHECK(broken_by(all, kv::Page{kv::Revision(5), {a, b}}).empty());
  CHECK(broken_by(all, kv::Page{kv::Revision(5), {a}, 1, "a"}).empty());
  CHECK(broken_by(all, kv::Page{kv::Revision(5), {a}}) == "wrong page");
  CHECK(broken_by(all, kv::Page{kv::Revision(5), {a, b, b}}) == "wrong page");
  CHECK(broken_by(all, kv::Page{kv::Revision(6), {a, b}}) == "wrong page");
  CHECK(broken_by(all, kv::Page{kv::Revision(2), {a, b}}) == "wrong page");
}

TEST_CASE("an exact page holds no write after its position") {
  const kv::Range all{{"", true}};
  const kv::Item a{"a", "", kv::Revision(6), {}}, b{"b", "", kv::Revision(3), {}};
  CHECK(broken_by(all, kv::Page{kv::Revision(5), {a, b}}).empty());
  CHECK(broken_by(all, kv::Page{kv::Revision(5), {a, b}}, 6, true) == "wrong page");
  CHECK(broken_by(all, kv::Page{kv::Revision(6), {a, b}}, 6, true).empty());
}

TEST_CASE("changes are all between two positions, and a revoked lease has no keys") {
  const kv::Follow all{{"", true}, kv::Revision(1)};
  const kv::Change a{kv::Revision(2), {}, "a"}, b{kv::Revision(3), {}, "b"};
  CHECK(broken_by(all, kv::Followed{kv::Revision(5), {a, b}}).empty());
  CHECK(broken_by(all, kv::Followed{kv::Revision(5), {b, a}}) == "wrong changes");
  CHECK(broken_by(all, kv::Followed{kv::Revision(6), {a, b}}) == "wrong changes");
  CHECK(broken_by(kv::RevokeLease{kv::LeaseId(8)}, kv::Committed{}).empty());
  CHECK(broken_by(kv::RevokeLease{kv::LeaseId(9)}, kv::Committed{}) == "lease outlives");
  CHECK(broken_by(all, kv::Done{}, 2) == "revision falls");
}

}  // namespace
}  // namespace lockstep::sim::sharded
