#include "sim/hosted/author/wire_layout.hpp"

#include <doctest/doctest.h>

#include <string>
#include <variant>

#include "sim/hosted/author/lockstep.hpp"

namespace lockstep::author {
namespace {

struct FixedRecord {
  static constexpr int wire_size = 10'000;
  LOCKSTEP_FIELDS(FixedRecord);
};
struct BinaryRecord {
  Bytes data;
  LOCKSTEP_FIELDS(BinaryRecord, data);
};
struct JournalAlphabet : DefaultAlphabet {
  using Record = std::variant<FixedRecord, BinaryRecord>;
};

TEST_CASE("records count their bytes once, and may declare a size") {
  const auto layouts = LayoutWriter::layouts_of<JournalAlphabet>();
  REQUIRE(layouts != nullptr);
  const auto size_of = [&](const auto& record) {
    const hosted::Payload payload{std::string(record.name), json_of(record)};
    return layouts->size_of(payload, payload.body.size());
  };
  CHECK(size_of(FixedRecord()) == 10'000);
  CHECK(size_of(BinaryRecord{Bytes(std::string(10'000, '\xFF'))}) ==
        10'000 + size_of(BinaryRecord()));
}

}  // namespace
}  // namespace lockstep::author
