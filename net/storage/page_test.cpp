// docs/reference/storage.md tells the offsets of the format. Here what was written is read by them.
#include <doctest/doctest.h>

#include <cstdint>
#include <fstream>
#include <regex>
#include <string>
#include <vector>

#include "core/wire/little_endian.hpp"
#include "net/storage/segment.hpp"

namespace lockstep::net::storage {
namespace {

using Numbers = std::vector<std::uint64_t>;

// What stands in `bytes` where the table that begins with `head` has a number, in its order.
Numbers numbers_at(const std::string& head, std::string_view bytes) {
  std::ifstream page("docs/reference/storage.md");
  Numbers numbers;
  bool inside = false;
  static const std::regex row(R"(^\| (\d+) \| u(32|64) \|.*)");
  std::smatch match;
  for (std::string line; std::getline(page, line);) {
    inside = line.starts_with("| " + head) || (inside && line.starts_with("|"));
    if (!inside || !std::regex_match(line, match, row)) continue;
    const std::size_t offset = std::stoul(match[1]);
    REQUIRE(offset + 8 <= bytes.size());
    numbers.push_back(match[2] == "64" ? wire::little_endian<std::uint64_t>(bytes, offset)
                                       : wire::little_endian<std::uint32_t>(bytes, offset));
  }
  return numbers;
}

TEST_CASE("the page has the offsets of a segment's header and of a record") {
  std::string header, record, scratch;
  append_header({segment_version, 11, 12, 13, 14, 15, 16, "cluster"}, header);
  CHECK(numbers_at("header:", header) == Numbers{segment_version, 11, 12, 13, 14, 15, 16});
  wire::append_log_record({21, 22, 23, 24, "record"}, scratch, record);
  CHECK(numbers_at("record:", record) == Numbers{21, 22, 23, 24});
}

}  // namespace
}  // namespace lockstep::net::storage
