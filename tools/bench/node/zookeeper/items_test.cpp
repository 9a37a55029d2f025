#include "tools/bench/node/zookeeper/items.hpp"

#include <doctest/doctest.h>

#include <map>
#include <string>
#include <vector>

#include "tools/bench/node/zookeeper/stand_in_for_tests.hpp"

namespace lockstep::processes::zookeeper {
namespace {

using namespace stand_in;

// Stands in for the items, with their versions.
struct Shelf {
  std::vector<std::string> names{"00003", "00000", "00004", "00002", "00001"};
  std::size_t value_bytes = 8;
  std::size_t left_out = 0;  // parts of each answer
  std::map<std::string, std::size_t> versions;
  std::size_t refused = 0;

  static constexpr std::size_t path_bytes = 11;

  std::string answer(const Asked& asked) {
    std::vector<std::string> paths;
    for (std::size_t at = 0; (at = asked.rest.find("/item/", at)) != std::string::npos; ++at)
      paths.push_back(asked.rest.substr(at, path_bytes));
    if (!paths.empty()) paths.resize(paths.size() - left_out);
    std::string rest;
    if (asked.type == get_children) {
      rest = int_of(names.size());
      for (const std::string& name : names) rest += framed(name);
    } else if (asked.type == multi_read) {
      for (const std::string& path : paths)
        rest +=
            part_head(get_data) + framed(std::string(value_bytes, 'x')) + stat_with(versions[path]);
      rest += parts_end();
    } else if (asked.type == multi) {
      rest = transact(paths, asked.rest.substr(9 + 4 + path_bytes, 4)) + parts_end();
    }
    return answer_with(asked, rest);
  }

  std::string transact(const std::vector<std::string>& paths, const std::string& version) {
    if (version != int_of(versions[paths.at(0)])) {
      ++refused;
      return failed_part(-103) + failed_part(-2) + failed_part(-2);
    }
    std::string rest = part_head(13);
    for (std::size_t i = 1; i < paths.size(); ++i)
      rest += part_head(set_data) + stat_with(++versions[paths[i]]);
    return rest;
  }
};

ItemTraffic in_twos(unsigned connections, unsigned items) {
  return {.connections = connections,
          .length = seconds(1),
          .items = items,
          .at_once = 2,
          .value_bytes = 8};
}

TEST_CASE("lists: pages count, and the names are fetched once for all pages") {
  Shelf shelf;
  StandIn server(1, [&](const Asked& asked) { return shelf.answer(asked); });
  const LoadResult result = run_lists(server.port(), in_twos(1, 5));
  server.wait();
  CHECK(result.errors == 0);
  CHECK(server.asked(multi_read) >= counted(result));
  CHECK(server.asked(multi_read) <= counted(result) + 1);
  CHECK(server.asked(get_children) == counted(result) / 3 + 1);
  CHECK(server.asked(stand_in::sync) == server.asked(get_children));
  CHECK(shelf.versions.size() == 5);
  CHECK(server.asked(close_session) == 1);
}

TEST_CASE("lists: wrong names, sizes and counts are errors") {
  Shelf shelf;
  SUBCASE("a name too few") { shelf.names.pop_back(); }
  SUBCASE("another name") { shelf.names.back() = "00009"; }
  SUBCASE("another size") { shelf.value_bytes = 7; }
  SUBCASE("a value too few") { shelf.left_out = 1; }
  StandIn server(1, [&](const Asked& asked) { return shelf.answer(asked); });
  const LoadResult result = run_lists(server.port(), in_twos(1, 5));
  CHECK(result.errors == counted(result));
}

TEST_CASE("transactions: every check holds, whatever versions there were, and all items are set") {
  Shelf shelf;
  shelf.versions["/item/00002"] = 41;
  StandIn server(2, [&](const Asked& asked) { return shelf.answer(asked); });
  const LoadResult result = run_transactions(server.port(), in_twos(2, 6));
  server.wait();
  CHECK(result.errors == 0);
  CHECK(shelf.refused == 0);
  CHECK(server.asked(multi_read) == 2);
  CHECK(server.asked(multi) >= counted(result));
  CHECK(server.asked(multi) <= counted(result) + 2);
  CHECK(shelf.versions.size() == 6);
  CHECK(shelf.versions["/item/00002"] == 41 + shelf.versions["/item/00003"]);
  CHECK(server.asked(close_session) == 2);
}

TEST_CASE("transactions: a check that fails is one error, and the versions are read again") {
  Shelf shelf;
  int transactions = 0;
  StandIn server(1, [&](const Asked& asked) {
    if (asked.type == multi && ++transactions == 2) ++shelf.versions["/item/00000"];
    return shelf.answer(asked);
  });
  const LoadResult result = run_transactions(server.port(), in_twos(1, 2));
  server.wait();
  CHECK(result.errors == 1);
  CHECK(shelf.refused == 1);
  CHECK(server.asked(multi_read) == 2);
}

TEST_CASE("transactions: an answer that lacks a write is an error") {
  Shelf shelf;
  StandIn server(1, [&](const Asked& asked) {
    shelf.left_out = asked.type == multi ? 1 : 0;
    return shelf.answer(asked);
  });
  const LoadResult result = run_transactions(server.port(), in_twos(1, 2));
  CHECK(result.errors == counted(result));
}

}  // namespace
}  // namespace lockstep::processes::zookeeper
