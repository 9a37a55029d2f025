#include "sim/hosted/author/json.hpp"

#include <doctest/doctest.h>

#include "sim/hosted/author/lockstep.hpp"

namespace lockstep::author {
namespace {

LOCKSTEP_ENUM(Colour, red, green);
struct ACK {
  LOCKSTEP_FIELDS(ACK);
};
struct RPCTree {
  std::int8_t weight = 0;
  std::vector<RPCTree> children;
  LOCKSTEP_FIELDS(RPCTree, weight, children);
};
struct EveryType {
  std::pair<std::int64_t, std::uint64_t> limits;
  std::string bytes;
  std::optional<Colour> colour;
  std::map<NodeId, Duration> leases;
  FlatMap<RecordSeq, Bytes> records;
  std::array<Ratio, 1> chances;
  std::vector<bool> flags_;
  std::variant<ACK, RPCTree> inner;
  LOCKSTEP_FIELDS(EveryType, limits, bytes, colour, leases, records, chances, flags_, inner);
};
static_assert(ACK::name == "ack" && RPCTree::name == "rpc_tree" && EveryType::name == "every_type");

EveryType read_every_type(const char* json) { return value_of<EveryType>({"every_type", json}); }

TEST_CASE("every kind of field arrives as it was sent") {
  EveryType sent{{INT64_MIN, UINT64_MAX},
                 std::string("\xff\0", 2),
                 Colour::green,
                 {{NodeId(2), nanoseconds(-5)}},
                 {},
                 {Ratio{2, 4}},
                 {true, false},
                 RPCTree{-128, {{}}}};
  sent.records[RecordSeq(3)] = "\"é";
  const hosted::Payload payload = payload_of(sent);
  CHECK(payload.body ==
        R"({"limits":[-9223372036854775808,18446744073709551615],"bytes":[255,0],"colour":"green",)"
        R"("leases":[[2,-5]],"records":[[3,"\"é"]],"chances":["2/4"],"flags":[true,false],)"
        R"("inner":{"rpc_tree":{"weight":-128,"children":[{"weight":0,"children":[]}]}}})");
  CHECK((value_of<EveryType>(payload) == sent));
  CHECK((value_of<EveryType>(payload_of(EveryType{})) == EveryType{}));
}

TEST_CASE("nested values may use the notation of scenarios") {
  CHECK((read_every_type(R"({"leases":[["n2","3 s"]]})").leases.at(NodeId(2)) == seconds(3)));
}

TEST_CASE("a value that does not fit its type is refused") {
  for (const char* json : {R"({"limits":[0,-1]})", R"({"limits":[0]})", R"({"limits":[0.5,1]})",
                           R"({"colour":"blue"})", R"({"color":"red"})", R"({"chances":["3/2"]})",
                           R"({"inner":{"nak":{}}})", R"({"inner":{"rpc_tree":{"weight":128}}})"}) {
    CAPTURE(json);
    CHECK_THROWS_AS((void)read_every_type(json), Mismatch);
  }
}

struct CommonTypes {
  std::optional<RPCTree> tree;
  std::vector<std::string> texts;
  Hash hash;
  NodeId node;
  bool flag = false;
  std::map<std::int64_t, Colour> colours = {{INT64_MIN, Colour::red}, {-1, Colour::green}};
  std::set<std::uint64_t> numbers = {0, UINT64_MAX};
  std::variant<ACK, std::variant<RPCTree>> inner = RPCTree{-128, {}};
  LOCKSTEP_FIELDS(CommonTypes, tree, texts, hash, node, flag, colours, numbers, inner);
};

TEST_CASE("whatever the cursor accepts, the tree reads as the same value") {
  const CommonTypes original{RPCTree{127, {{}, {}}}, {"a", ""}, Hash{{0xab}}, NodeId(10), true};
  const std::string written = json_of(original);
  const auto accepted = [&](const std::string& json) {
    CommonTypes quick, general;
    JsonCursor cursor(json);
    cursor.read(quick);
    if (!cursor.complete()) return false;
    read_json(parse_json(json), general);
    CHECK((quick == general));
    CHECK(same_json(quick, original) == (json_of(quick) == written));
    return true;
  };
  REQUIRE(accepted(written));
  for (std::size_t at = 0; at < written.size(); ++at) {
    CHECK_FALSE(accepted(written.substr(0, at)));
    for (const char* other : {"", "0", "9", "-", ",", "]", "}", "\"", "\\", "g", "\n"}) {
      accepted(std::string(written).replace(at, 1, other));
      accepted(std::string(written).insert(at, other));
    }
  }
}

TEST_CASE("the end of the writer's buffer may fall anywhere in a value") {
  const std::string rest = json_of(CommonTypes{});
  for (std::size_t size = 0; size < 600; ++size) {
    const std::string text(size, ',');
    CHECK(json_of(std::pair(text, CommonTypes{})) == "[\"" + text + "\"," + rest + "]");
  }
}

struct AlwaysEqual {
  std::string note;
  bool operator==(const AlwaysEqual&) const { return true; }
};
struct NotedMessage : AlwaysEqual {
  LOCKSTEP_FIELDS(NotedMessage, note);
};

TEST_CASE("messages that compare equal but differ are not taken for copies") {
  CHECK(same_json(NotedMessage{{"a"}}, NotedMessage{{"a"}}));
  CHECK_FALSE(same_json(NotedMessage{{"a"}}, NotedMessage{{"b"}}));
  CHECK_FALSE(same_json(Ratio{1, 2}, Ratio{2, 4}));
  CHECK(same_json(EveryType{}, EveryType{}));
}

TEST_CASE("the paths of a type that contains itself end") {
  std::vector<hosted::Field> fields;
  add_paths<RPCTree>("", 0, fields);
  REQUIRE(fields.size() == 3);
  CHECK(fields[2].name == "children.children.weight");
}

}  // namespace
}  // namespace lockstep::author
