// The same cases for a traitor with typed messages, a traitor with JSON messages and a coalition.
#include <doctest/doctest.h>

#include <algorithm>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "core/base/fields.hpp"
#include "sim/world/byzantine/coalition.hpp"
#include "sim/world/byzantine/payload_fields.hpp"
#include "sim/world/faults/adversary.hpp"

namespace lockstep::sim::traitors_test {

using Kind = Treason::Kind;
using Strategies = std::vector<Treason>;
const NodeId n1(1), n2(2), n3(3), n4(4);

struct Vote {
  std::int64_t term = 0;
  LOCKSTEP_FIELDS(Vote, term);
};
struct Append {
  std::int64_t term = 0;
  std::vector<Vote> log;
  bool ok = false;
  std::string note;
  LOCKSTEP_FIELDS(Append, term, log, ok, note);
};
using TypedMessage = std::variant<Vote, Append>;

// A hosted protocol looks up the other type in its run; this message knows only `vote`.
struct JsonMessage {
  hosted::Payload payload;
  friend std::string_view alternative_name(const JsonMessage& self) { return self.payload.type; }
  friend bool rewrite(JsonMessage& self, std::string_view path, const Change& change) {
    return hosted::rewrite(self.payload, path, change);
  }
  friend bool turn_into(JsonMessage& self, std::string_view) {
    hosted::convert(self.payload, {"vote", {{"term", hosted::Field::Kind::integer}}});
    return true;
  }
};

TypedMessage typed(std::int64_t term) { return Append{term, {{1}, {2}}, true, "a"}; }
JsonMessage json(std::int64_t term) {
  return {{"append", R"({"term":)" + std::to_string(term) +
                         R"(,"log":[{"term":1},{"term":2}],"ok":true,"note":"a"})"}};
}
TypedMessage decoded(const TypedMessage& message) { return message; }
TypedMessage decoded(const JsonMessage& message) {
  const auto term_of = [](const auto& object) { return object.find("term")->integer().value(); };
  const hosted::JsonTree body = byzantine::body_of(message.payload);
  REQUIRE(body.items.size() == (message.payload.type == "vote" ? 1 : 4));
  if (message.payload.type == "vote") return Vote{term_of(body)};
  Append append{term_of(body), {}, body.find("ok")->scalar == "true", body.find("note")->scalar};
  for (const auto& entry : body.find("log")->items) append.log.push_back({term_of(entry)});
  return append;
}

using Sent = std::vector<std::pair<NodeId, TypedMessage>>;
Sent only(const TypedMessage& message, NodeId from = n1) { return {{from, message}}; }

template <auto make>
struct SingleTraitor {
  using Subject = Adversary<decltype(make(0))>;
  SingleTraitor(std::initializer_list<Treason> list) : strategies(list) {}
  Sent send(NodeId to = n2, std::int64_t term = 5) {
    std::vector<typename Subject::Outgoing> out;
    adversary.turn(to, make(term), random, out, done);
    Sent sent;
    for (const auto& one : out) sent.emplace_back(one.from, decoded(one.message));
    return sent;
  }
  bool did(Kind kind) const { return done[static_cast<std::size_t>(kind)]; }

  Strategies strategies;
  Subject adversary{n1, strategies};
  Random random{1};
  typename Subject::Done done{};
};

struct CoalitionMember {
  CoalitionMember(std::initializer_list<Treason> list) : strategies(list) {
    declaration.messages = messages_of<TypedMessage>();
    for (const Treason& one : strategies) coalition.prepare(*pointers.emplace_back(&one));
  }
  Sent send(NodeId to = n2, std::int64_t term = 5) {
    Sent sent;
    for (const auto& one : coalition.alter({{n1}, to, "append"}, json(term).payload, pointers)) {
      if (one.kind != byzantine::Outgoing::Kind::omitted)
        sent.emplace_back(one.sender, decoded(JsonMessage{one.message}));
    }
    return sent;
  }
  bool did(Kind kind) const { return coalition.done().contains(kind); }

  Strategies strategies;
  std::vector<const Treason*> pointers;
  byzantine::Declaration declaration;
  byzantine::Coalition coalition{declaration, 1};
};

Treason strategy(Kind kind, const std::string& field = "", std::int64_t amount = 0) {
  Treason made;
  made.kind = kind;
  made.field = field;
  made.amount = amount;
  return made;
}
Treason add(const std::string& field, std::int64_t amount) {
  return strategy(Kind::lie, field, amount);
}
Treason set(const std::string& field, std::int64_t amount) {
  Treason lie = add(field, amount);
  lie.set = true;
  return lie;
}

TEST_CASE_TEMPLATE("a traitor follows its strategies", T, SingleTraitor<typed>, SingleTraitor<json>,
                   CoalitionMember) {
  constexpr bool is_coalition = std::is_same_v<T, CoalitionMember>;
  const Sent honest = only(typed(5));
  Treason silent = strategy(Kind::silent);

  SUBCASE("a strategy selects messages by receiver and name") {
    silent.to = {n3};
    T traitor{silent};
    CHECK(traitor.send(n2) == honest);
    CHECK_FALSE(traitor.did(Kind::silent));
    CHECK(traitor.send(n3).empty());
    CHECK(traitor.did(Kind::silent));
    silent.message = "vote";
    CHECK(T{silent}.send(n3) == honest);
  }
  SUBCASE("only messages that were affected count towards the limit") {
    Treason lie = set("term", 5);
    lie.times = 2;
    T traitor{lie};
    for (const int term : {5, 6, 5, 7}) CHECK(traitor.send(n2, term) == honest);
    CHECK(traitor.send(n2, 8) == only(typed(8)));
  }
  SUBCASE("a strategy sees the result of the previous one") {
    Treason lie = strategy(Kind::lie);
    lie.as = silent.message = "vote";
    CHECK(T{lie, silent}.send().empty());
    CHECK(T{silent, lie}.send() == only(Vote{5}));
  }
  SUBCASE("a lie changes numbers, lists, booleans and texts") {
    T traitor{set("term", 9), add("log.term", -3), set("ok", 0), add("note", 3)};
    CHECK(traitor.send() == only(Append{9, {{-2}, {-1}}, false, "a3"}));
    CHECK(traitor.did(Kind::lie));
  }
  SUBCASE("a lie that changes nothing does not count") {
    T traitor{add("missing", 1), add("term.inner", 1), add("", 1), add("term", 0), set("term", 5)};
    CHECK(traitor.send() == honest);
    CHECK_FALSE(traitor.did(Kind::lie));
  }
  SUBCASE("a single traitor saturates, while a coalition inverts a boolean and skips an overflow") {
    CHECK((T{add("ok", 1)}.send() != honest) == is_coalition);
    CHECK(T{add("term", INT64_MAX)}.send() == only(typed(is_coalition ? 5 : INT64_MAX)));
  }
  SUBCASE("an equivocation differs for each receiver") {
    T traitor{strategy(Kind::equivocate, "term", 10)};
    CHECK(traitor.send(n2) == only(typed(25)));
    CHECK(traitor.send(n3) == only(typed(35)));
  }
  SUBCASE("a forgery names another sender, which only a coalition replaces again") {
    Treason first = strategy(Kind::forge), second = first;
    first.sender = n3;
    second.sender = n4;
    CHECK(T{first, second}.send() == only(typed(5), is_coalition ? n4 : n3));
  }
  SUBCASE("a replay adds one of the last 64 original messages") {
    T traitor{set("term", 1000), strategy(Kind::replay)};
    std::int64_t greatest_age = 0;
    for (std::int64_t term = 1; term <= 500; ++term) {
      const Sent sent = traitor.send(term % 2 == 0 ? n2 : n3, term);
      REQUIRE(sent.size() == 2);
      CHECK(sent[0].second == typed(1000));
      const std::int64_t age = term - std::get<Append>(sent[1].second).term;
      CHECK(age >= 0);
      greatest_age = std::max(greatest_age, age);
    }
    CHECK(greatest_age == 63);
    CHECK(T{strategy(Kind::replay), silent}.send() == honest);
    CHECK(T{silent, strategy(Kind::replay)}.send().empty());
  }
  SUBCASE("ratios consume random numbers in the order that recorded runs rely on") {
    Treason lie = add("term", 1);
    lie.times = 0U;
    lie.ratio = silent.ratio = {1, 4};
    T traitor{lie, silent};
    Random expected(1);
    for (int i = 0; i < 100; ++i) {
      if (is_coalition) expected.chance(lie.ratio);
      CHECK(traitor.send().empty() == expected.chance(silent.ratio));
    }
  }
}

}  // namespace lockstep::sim::traitors_test
