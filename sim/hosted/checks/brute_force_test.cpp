// Compares the incremental checks with their definitions, evaluated on the whole of a random trace.
#include <doctest/doctest.h>
#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <map>

#include "core/base/random.hpp"
#include "sim/hosted/checks/standard_checks.hpp"

namespace lockstep::hosted::brute_force {
namespace {

enum Kind { output, input, other, crash, corruption };
struct Fact {
  Kind kind;
  int node, key, value, who;
  int start = 0;  // how often the node has crashed
};
using Rules = std::set<std::string>;
using Filter = std::function<bool(const Fact&)>;

struct Trace {
  std::vector<Fact> facts;  // without the notices of faulty nodes
  std::vector<Fact> all(Kind kind, const Filter& filter) const {
    std::vector<Fact> found;
    for (const Fact& x : facts) {
      if (x.kind == kind && filter(x)) found.push_back(x);
    }
    return found;
  }
  bool any(Kind kind, const Filter& filter) const { return !all(kind, filter).empty(); }
  // Node 0 stands for any node.
  bool faulty(int node = 0) const {
    return any(corruption, [&](auto& x) { return node == 0 || x.node == node; });
  }
  int start(int node) const {
    return static_cast<int>(all(crash, [&](auto& x) { return x.node == node; }).size());
  }
  // The node's latest notice since its start, apart from inputs.
  const Fact* latest(int node) const {
    const Fact* found = nullptr;
    for (const Fact& x : facts) {
      if (x.node == node && x.kind != input) found = x.kind >= crash ? nullptr : &x;
    }
    return found;
  }
  int highest(int node) const {
    int key = -1;
    for (const Fact& x : facts) {
      if (x.node == node && (x.kind == output || x.kind == other)) key = std::max(key, x.key);
    }
    return key;
  }
};

struct Twin {
  std::string declaration;
  std::function<Rules(const Trace&, const Fact&)> violated;
  std::function<bool(const Trace&)> is_live;  // for the group of the honest nodes 1 and 2
};

// Every notice that is a source must have a matching output at both nodes of the group.
bool has_spread(const Trace& t, bool uniform, const auto& matches) {
  for (const Fact& x : t.facts) {
    const bool is_source = x.kind <= input && x.node <= 2 && x.start == t.start(x.node);
    if (!is_source && !(uniform && x.kind == output)) continue;
    for (const int node : {1, 2}) {
      if (!t.any(output, [&](auto& y) { return y.node == node && matches(x, y); })) return false;
    }
  }
  return true;
}

Rules consensus_rules(const Trace& t, const Fact& f) {
  Rules rules;
  if (f.kind != output) return rules;
  if (t.any(output, [&](auto& x) { return x.key == f.key && x.value != f.value; }))
    rules.insert("agreement");
  if (!t.faulty() && !t.any(input, [&](auto& x) { return x.key == f.key && x.value == f.value; }))
    rules.insert("validity");
  if (t.any(output,
            [&](auto& x) { return x.key == f.key && x.node == f.node && x.start == f.start; }))
    rules.insert("integrity");
  return rules;
}

Rules log_rules(const Trace& t, const Fact& f) {
  Rules rules;
  const Fact* last = t.latest(f.node);
  const bool exists = t.faulty() || t.any(output, [&](auto& x) { return x.key == f.key; });
  if (f.kind == other && (!exists || (last && last->key > f.key))) rules.insert("order");
  if (f.kind != output) return rules;
  if (last ? f.key != last->key + 1 : f.key > t.highest(f.node) + 1) rules.insert("order");
  if (t.any(output, [&](auto& x) { return x.key == f.key && x.value != f.value; }))
    rules.insert("agreement");
  if (f.value == 0) return rules;
  if (!t.faulty() && !t.any(input, [&](auto& x) { return x.value == f.value; }))
    rules.insert("validity");
  if (t.any(output, [&](auto& x) { return x.key != f.key && x.value == f.value; }))
    rules.insert("uniqueness");
  return rules;
}

bool log_is_live(const Trace& t) {
  const auto at = [&](int node) { return t.latest(node) ? t.latest(node)->key : t.highest(node); };
  return !t.any(output, [&](auto& x) {
    return x.key > std::min(at(1), at(2)) && x.key <= std::max(t.highest(1), t.highest(2));
  });
}

Twin election_twin(bool terms, bool named) {
  const auto leader = [=](const Fact* x) {
    return !x || x->kind != output ? 0 : named ? x->who : x->node;
  };
  const auto violated = [=](const Trace& t, const Fact& f) {
    const bool has_rival = t.any(output, [&](auto& x) {
      if (terms) return x.key == f.key && leader(&x) != leader(&f);
      return x.node != f.node && leader(&f) == f.node && leader(t.latest(x.node)) == x.node;
    });
    return f.kind == output && has_rival ? Rules{"safety"} : Rules{};
  };
  const auto is_live = [=](const Trace& t) {
    const int a = leader(t.latest(1)), b = leader(t.latest(2));
    return named ? a == b && (a == 1 || a == 2) : (a == 0) != (b == 0);
  };
  return {fmt::format(R"("election","elected":"out","resigned":"other","term":{},"leader":{})",
                      terms ? R"("key")" : "null", named ? R"("who")" : "null"),
          violated, is_live};
}

struct BroadcastRules {
  bool ids, origins, redelivers;
  std::string order;

  std::pair<int, int> name(const Fact& x) const {
    return {!origins ? 0 : x.kind == input ? x.node : x.who, ids ? x.key : x.value};
  }
  std::vector<std::pair<int, int>> sequence(const Trace& t, int node) const {
    std::vector<std::pair<int, int>> names;
    for (const Fact& x : t.all(output, [&](auto& y) { return y.node == node; })) {
      if (!redelivers || std::count(names.begin(), names.end(), name(x)) == 0)
        names.push_back(name(x));
    }
    return names;
  }
  bool forks(Trace t, const Fact& f) const {
    t.facts.push_back(f);
    return t.any(output, [&](auto& x) {
      const auto a = sequence(t, f.node), b = sequence(t, x.node);
      return !std::equal(a.begin(), a.begin() + std::min(std::ssize(a), std::ssize(b)), b.begin());
    });
  }
  bool skips(const Trace& t, const Fact& f) const {
    const auto got = sequence(t, f.node);
    const auto is_broadcast = [&](const Fact& x) {  // with ids, a repeated notice is none
      return x.kind == input &&
             !(ids && t.any(input, [&](auto& y) { return &y < &x && name(y) == name(x); }));
    };
    bool skipped = false;
    for (const Fact& sent : t.facts) {
      if (!is_broadcast(sent) || name(sent) != name(f)) continue;
      skipped = std::any_of(t.facts.data(), &sent, [&](const Fact& x) {
        const bool precedes = is_broadcast(x) || (x.kind == output && order == "causal");
        return precedes && x.node == sent.node && std::count(got.begin(), got.end(), name(x)) == 0;
      });
      if (!skipped) break;
    }
    return skipped;
  }
  Rules operator()(const Trace& t, const Fact& f) const {
    Rules rules;
    const auto same = [&](const Fact& x) { return name(x) == name(f); };
    const auto conflicts = [&](const Fact& x) { return same(x) && x.value != f.value; };
    if (f.kind == input && t.any(input, conflicts)) rules.insert("integrity");
    if (f.kind != output) return rules;
    const bool honest = !t.faulty(name(f).first);
    if (honest && !t.any(input, [&](auto& x) { return same(x) && x.value == f.value; }))
      rules.insert("validity");
    if (t.any(output, conflicts)) rules.insert("agreement");
    const auto earlier = t.all(output, [&](auto& x) {
      return same(x) && x.node == f.node && (!redelivers || x.start == f.start);
    });
    if (!earlier.empty() && (ids || (honest && earlier.size() >= t.all(input, same).size())))
      rules.insert("integrity");
    if (order == "total" ? forks(t, f) : honest && skips(t, f)) rules.insert("order");
    return rules;
  }
};

Rules show(NoticeChecker& checker, const Fact& f) {
  const NodeId node(static_cast<std::uint32_t>(f.node));
  std::vector<sim::Violation> found;
  if (f.kind >= crash) {
    f.kind == crash ? checker.crashed(node) : checker.corrupted(node);
    return {};
  }
  const Payload notice{f.kind == output  ? "out"
                       : f.kind == input ? "in"
                                         : "other",
                       fmt::format(R"({{"key":{},"value":{},"who":{}}})", f.key, f.value, f.who)};
  checker.stepped({}, node, {Notify<Payload>{notice}}, found);
  Rules rules;
  for (const sim::Violation& one : found) rules.insert(one.rule.substr(one.rule.find(' ') + 1));
  return rules;
}

// A fact that violates a rule is tried on a copy and then dropped, so that the traces get long.
void compare_with(const Twin& twin) {
  CAPTURE(twin.declaration);
  const std::vector<Field> fields{{"key"}, {"value"}, {"who"}};
  Description description{"test"};
  add_standard_check(description,
                     *JsonTree::parse(R"({"liveness":true,"check":)" + twin.declaration + "}"),
                     {{"out", fields}, {"in", fields}, {"other", fields}});
  Rules seen;
  std::set<bool> liveness;
  std::map<std::string, NoticeChecker> by_history;
  for (std::uint64_t seed = 0; seed < 60; ++seed) {
    CAPTURE(seed);
    Random random(seed);
    const auto below = [&](std::uint32_t bound) { return static_cast<int>(random.below(bound)); };
    NoticeChecker checker(description, 3);
    Trace trace;
    for (int step = 0; step < 80; ++step) {
      const int roll = below(100);
      const Kind kind = roll < 65   ? output
                        : roll < 82 ? input
                        : roll < 90 ? other
                        : roll < 99 ? crash
                                    : corruption;
      Fact fact{kind, kind == corruption ? 3 : 1 + below(3), below(3), below(3), 1 + below(3)};
      fact.start = trace.start(fact.node);
      // As a search does, continue from the first checker that had this history.
      NoticeChecker next = by_history.try_emplace(checker.history(), checker).first->second;
      const Rules rules = show(next, fact);
      REQUIRE(rules == (trace.faulty(fact.node) ? Rules() : twin.violated(trace, fact)));
      seen.insert(rules.begin(), rules.end());
      if (!rules.empty()) continue;
      checker = next;
      if (!trace.faulty(fact.node)) trace.facts.push_back(fact);
      const bool is_live = *liveness.insert(twin.is_live(trace)).first;
      REQUIRE(checker.overdue({}, {{0, 1}, {2}}).empty() == is_live);
    }
  }
  CHECK(seen.size() == description.checks->all[0].safety.size());
  CHECK(liveness.size() == 2);
}

TEST_CASE("ready-made checks: consensus agrees with its definition") {
  compare_with({R"("consensus","decided":"out","proposed":"in","slot":"key","once":true)",
                consensus_rules, [](const Trace& t) {
                  return has_spread(t, false, [](auto& x, auto& y) { return x.key == y.key; });
                }});
}

TEST_CASE("ready-made checks: the log agrees with its definition") {
  compare_with({R"("log","applied":"out","submitted":"in","restored":"other","index":"key",)"
                R"("first_index":0,"noop":0,"unique":true)",
                log_rules, log_is_live});
}

TEST_CASE("ready-made checks: elections agree with their definition") {
  for (int bits = 0; bits < 4; ++bits)
    compare_with(election_twin((bits & 1) != 0, (bits & 2) != 0));
}

TEST_CASE("ready-made checks: broadcast agrees with its definition") {
  for (const char* order : {"fifo", "causal", "total"}) {
    for (int bits = 0; bits < 8; ++bits) {
      const BroadcastRules rules{(bits & 1) != 0, (bits & 2) != 0, (bits & 4) != 0, order};
      const bool uniform = rules.order == "causal";
      const auto same = [&](auto& x, auto& y) { return rules.name(x) == rules.name(y); };
      compare_with(
          {fmt::format(R"("broadcast","delivered":"out","sent":"in","id":{},"origin":{},)"
                       R"("redelivers":{},"order":"{}","uniform":{})",
                       rules.ids ? R"("key")" : "null", rules.origins ? R"("who")" : "null",
                       rules.redelivers, order, uniform),
           rules, [&](const Trace& t) { return has_spread(t, uniform, same); }});
    }
  }
}

}  // namespace
}  // namespace lockstep::hosted::brute_force
