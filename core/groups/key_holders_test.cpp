#include "core/groups/key_holders.hpp"

#include "core/groups/cluster_for_tests.hpp"
#include "core/groups/cut_reader.hpp"

namespace lockstep::groups {
namespace {

// Group N is on node N. Group 2 has the keys from "m" on, and group 3 has none.
struct WithSpare : TestCluster {
  static constexpr kv::TokenId token{9};

  WithSpare() : TestCluster(3, layout({{1}, {1}, {2}, {3}}, {{"", 1}, {"m", 2}})) {}

  RequestId limited_put(const std::string& key, std::size_t size) {
    const kv::Transaction put{.then = {{kv::Verb::put, key, std::string(size, 'v')}}};
    return begin(1, kv::Authorized{token, false, 0, put, kv::Budget{100'000}});
  }
  void move_upper_keys(std::uint32_t to) {
    begin(1, ChangeMap{MoveShard{"m", GroupId(to)}});
    run(seconds(1));
  }
  // Whether the cut can be read. `before` sees each request.
  bool takes_cut(const auto& before) {
    CutReader reader(1);
    while (reader.status() <= CutReader::Status::paused) {
      if (reader.status() == CutReader::Status::paused) reader.resume();
      for (const Request& request : reader.take_requests()) {
        before(request);
        const Reply reply = await(begin(1, request));
        if (std::holds_alternative<Unanswered>(reply)) return false;
        reader.hear(reply);
      }
    }
    return reader.status() == CutReader::Status::ready;
  }
};

TEST_CASE_FIXTURE(WithSpare, "backups and quotas need only the groups with shards") {
  isolated = {3};
  CHECK(result<kv::Committed>(limited_put("a", 60'000)) != nullptr);
  CHECK(result<kv::Refused>(limited_put("x", 60'000)) != nullptr);
  CHECK(takes_cut([](const Request& /*any*/) {}));
}

TEST_CASE_FIXTURE(WithSpare, "a quota needs only the groups with keys that its token can name") {
  isolated = {2};
  SUBCASE("any key") { CHECK(result<kv::Committed>(limited_put("app/a", 1)) == nullptr); }
  SUBCASE("one prefix") {
    TokenScopes scopes;
    scopes.ranges[token] = scope_of({.write = {"app/"}});
    begin(1, scopes);
    CHECK(result<kv::Committed>(limited_put("app/a", 1)) != nullptr);
  }
}

TEST_CASE_FIXTURE(WithSpare, "a group that gets a shard back cannot spend its old credit") {
  revision_of(limited_put("x", 1));
  move_upper_keys(3);
  revision_of(limited_put("a", 99'000));
  move_upper_keys(2);
  CHECK(result<kv::Refused>(limited_put("y", 2000)) != nullptr);
}

TEST_CASE_FIXTURE(WithSpare, "a cut fails if a shard was in another group during the pause") {
  bool is_away = false;
  CHECK_FALSE(takes_cut([&](const Request& request) {
    const bool reads_map = std::holds_alternative<ReadMap>(request);
    if (std::exchange(is_away, !reads_map) == reads_map) move_upper_keys(reads_map ? 2 : 3);
  }));
}

}  // namespace
}  // namespace lockstep::groups
