// Compares the checkers of the workloads without transactions with their definitions. A definition
// tries everything that may have happened to the requests whose outcome is unknown.
#include <doctest/doctest.h>

#include <algorithm>
#include <functional>
#include <map>
#include <set>

#include "sim/check/maelstrom/brute_force_for_tests.hpp"
#include "sim/hosted/maelstrom/kafka_check.hpp"
#include "sim/hosted/maelstrom/workload.hpp"

namespace lockstep::sim::maelstrom {

namespace {

constexpr std::uint32_t sample_nodes = 2;
constexpr std::int64_t sample_end = 20;  // the final requests start here

// A random history, and its verdict by the definition.
struct JudgedSample {
  Random random;
  History history = {};
  bool valid = true, conclusive = true;

  bool one_in(std::uint64_t chances) { return random.below(chances) == 0; }

  // Returns a copy, because the history grows.
  Rpc add(Body request, const std::string& reply, std::optional<std::uint32_t> final_node = {}) {
    Rpc& rpc = history.emplace_back();
    rpc.client = rpc.node = final_node.value_or(random.below(sample_nodes));
    rpc.request = std::move(request);
    rpc.is_final = final_node.has_value();
    rpc.result = rpc.is_final && !one_in(4) ? Rpc::Result::ok : random_result(random);
    if (rpc.ok()) rpc.reply = reply;
    rpc.invoked = Instant((rpc.is_final ? sample_end : std::ssize(history)) + random.between(0, 3));
    rpc.returned = rpc.invoked + nanoseconds(random.between(0, 2));
    return rpc;
  }
};

bool may_have(const Rpc& rpc, bool effect) {
  return rpc.result == Rpc::Result::unknown || rpc.ok() == effect;
}

template <class Items, class Predicate>
bool holds_for_all(const Items& items, Predicate predicate) {
  return std::all_of(items.begin(), items.end(), predicate);
}

void compare_with_definition(const std::string& name,
                             const std::function<void(JudgedSample&)>& fill) {
  Settings settings;
  settings.workload = name;
  settings.nodes = sample_nodes;
  const auto verdict_of = [](bool valid, bool conclusive) -> std::string {
    return !valid ? "violated" : conclusive ? "pass" : "undecided";
  };
  const std::uint64_t count = history_count(3000);
  std::map<std::string, std::uint64_t> verdicts;
  for (std::uint64_t seed = 0; seed < count; ++seed) {
    JudgedSample sample{Random(seed)};
    fill(sample);
    Findings findings;
    make_workload(settings)->check(sample.history, findings);
    const std::string expected = verdict_of(sample.valid, sample.conclusive);
    if (verdict_of(findings.violations.empty(), findings.doubts.empty()) != expected)
      FAIL(fmt::format("seed {}: expected {} for{}", seed, expected, history_text(sample.history)));
    ++verdicts[expected];
  }
  CHECK(verdicts["pass"] >= count / 10);
  CHECK(verdicts["violated"] >= count / 10);
}

// Texts of JSON values. The texts in one row are equal values.
using Spellings = std::vector<std::vector<std::string>>;
const Spellings plain_spellings{{"1"},
                                {R"("1")"},
                                {"[1]"},
                                {"null"},
                                {"0.5", "0.50", "5e-1"},
                                {R"("a\"")", R"("\u0061\"")"},
                                {R"({"a":1.5,"b":2})", R"({"b":2,"a":1.5})"}};

TEST_CASE("maelstrom: brute force agrees with the checker of echo") {
  compare_with_definition("echo", [](JudgedSample& sample) {
    for (auto count = sample.random.between(1, 3); count > 0; --count) {
      const auto& sent = sample.random.pick(plain_spellings);
      const auto& echoed = sample.one_in(4) ? sample.random.pick(plain_spellings) : sent;
      const Rpc rpc = sample.add({{"type", "echo"}, {"echo", Body::parse(sent[0])}},
                                 R"({"echo":)" + sample.random.pick(echoed) + "}");
      const bool excused = sample.history.back().met_fault = sample.one_in(2);
      sample.valid &= rpc.ok() ? sent == echoed : excused;
    }
  });
}

TEST_CASE("maelstrom: brute force agrees with the checker of unique ids") {
  Spellings ids = plain_spellings;
  const std::string large = "1000000000000000000000";
  ids.push_back({large + "1"});
  ids.push_back({large + "2"});
  ids.push_back({'"' + large + "2\""});
  ids.push_back({R"({"a":1,"b":)" + large + "}", R"({"b":)" + large + R"(,"a":1})"});
  compare_with_definition("unique-ids", [&](JudgedSample& sample) {
    std::vector<std::size_t> returned;
    for (auto count = sample.random.between(2, 5); count > 0; --count) {
      const std::size_t id = sample.random.below(ids.size());
      if (!sample.add({{"type", "generate"}}, R"({"id":)" + sample.random.pick(ids[id]) + "}").ok())
        continue;
      for (const std::size_t earlier : returned) sample.valid &= earlier != id;
      returned.push_back(id);
    }
  });
}

TEST_CASE("maelstrom: brute force agrees with the checker of counters") {
  compare_with_definition("pn-counter", [](JudgedSample& sample) {
    std::vector<std::int64_t> deltas(sample.random.below(7));
    std::int64_t actual = 0;
    for (std::int64_t& delta : deltas) {
      delta = sample.random.between(-5, 5);
      if (may_have(sample.add({{"type", "add"}, {"delta", delta}}, "{}"), true)) actual += delta;
    }
    sample.add({{"type", "read"}}, R"({"value":0})");  // earlier reads may be stale
    std::set<std::int64_t> sums;
    for (std::uint64_t applied = 0; applied < 1U << deltas.size(); ++applied) {
      std::int64_t sum = 0;
      bool possible = true;
      for (std::size_t add = 0; add < deltas.size(); ++add) {
        possible &= may_have(sample.history[add], has_bit(applied, add));
        sum += has_bit(applied, add) ? deltas[add] : 0;
      }
      if (possible) sums.insert(sum);
    }
    for (std::uint32_t node = 0; node < sample_nodes; ++node) {
      const std::int64_t value = actual + (sample.one_in(2) ? sample.random.between(-5, 5) : 0);
      const Rpc read =
          sample.add({{"type", "read"}}, fmt::format(R"({{"value":{}}})", value), node);
      sample.valid &= !read.ok() || sums.contains(value);
      sample.conclusive &= read.ok();
    }
  });
}

// An element enters the set at one instant, or never. No read shows the element before that
// instant, and every final read that starts later shows it.
bool has_instant_of_effect(const History& adds, std::size_t element,
                           const std::vector<std::pair<Rpc, std::set<std::size_t>>>& reads) {
  const Instant never(sample_end + 10);
  for (Instant effect; effect <= never; effect = effect + nanoseconds(1)) {
    const auto is_cause = [&](const Rpc& add) {
      return may_have(add, true) && add.invoked <= effect;
    };
    const auto is_earlier = [&](const Rpc& add) { return add.ok() && add.returned < effect; };
    if (std::ranges::any_of(adds, is_earlier) ||
        (effect != never && std::ranges::none_of(adds, is_cause)))
      continue;
    const auto fits = [&](const auto& read) {
      const auto& [rpc, shown] = read;
      return shown.contains(element) ? effect <= rpc.returned
                                     : !rpc.is_final || rpc.invoked <= effect;
    };
    if (holds_for_all(reads, fits)) return true;
  }
  return false;
}

void fill_set_sample(JudgedSample& sample, const char* add, const char* element_key,
                     const char* list_key) {
  const std::size_t elements = 1 + sample.random.below(3);
  bool any_known = false;
  for (std::size_t element = 0; element < elements; ++element)
    any_known |= sample.add({{"type", add}, {element_key, element}}, "{}").ok();
  for (auto count = sample.random.below(3); count > 0; --count)
    any_known |=
        sample.add({{"type", add}, {element_key, sample.random.below(elements)}}, "{}").ok();
  const History adds = sample.history;
  std::vector<std::pair<Rpc, std::set<std::size_t>>> reads;
  for (std::uint32_t turn = 0; turn < 2 + sample_nodes; ++turn) {
    std::set<std::size_t> shown;
    for (std::size_t element = 0; element < elements; ++element) {
      if (turn >= 2 && sample.history[element].ok() ? !sample.one_in(12) : sample.one_in(3))
        shown.insert(element);
    }
    if (sample.one_in(50)) shown.insert(elements);
    const Rpc read = sample.add({{"type", "read"}}, Body::object({{list_key, shown}}).dump(),
                                turn < 2 ? std::nullopt : std::optional(turn - 2));
    sample.conclusive &= read.ok() || !read.is_final;
    if (!read.ok()) continue;
    reads.emplace_back(read, shown);
    any_known |= !shown.empty();
    sample.valid &= !shown.contains(elements);
  }
  sample.conclusive &= any_known;
  for (std::size_t element = 0; element < elements; ++element) {
    History own = adds;
    std::erase_if(own, [&](const Rpc& rpc) { return rpc.request[element_key] != element; });
    sample.valid &= has_instant_of_effect(own, element, reads);
  }
}

TEST_CASE("maelstrom: brute force agrees with the checker of sets") {
  compare_with_definition("g-set",
                          [](JudgedSample& it) { fill_set_sample(it, "add", "element", "value"); });
  compare_with_definition("broadcast", [](JudgedSample& it) {
    fill_set_sample(it, "broadcast", "message", "messages");
  });
}

// A history of one log. It is valid if some assignment of messages to offsets explains all replies.
class LogSample {
 public:
  explicit LogSample(JudgedSample& sample) : sample_(sample) {}

  void fill() {
    Log log;
    for (std::size_t offset = 0; offset < offsets; ++offset) {
      if (!sample_.one_in(3)) send(sample_.one_in(12) ? any_offset() : offset, log);
    }
    for (auto count = sample_.random.below(3); count > 0; --count) poll(log, any_offset(), {});
    for (auto count = sample_.random.below(4); count > 0; --count) {
      const std::size_t offset = any_offset();
      commits_.push_back(
          {sample_.add({{"type", "commit_offsets"}, {"offsets", of_log(offset)}}, "{}"), offset});
    }
    if (sample_.one_in(2)) list({});
    for (std::uint32_t node = 0; node < sample_nodes; ++node) {
      const bool polled = poll(log, sample_.one_in(8) ? any_offset() : 0, node);
      const bool listed = list(node);
      sample_.conclusive &= polled || listed;
    }
    sample_.valid &= has_log({}, 0);
  }

 private:
  static constexpr std::size_t offsets = 4;
  using Log = std::map<std::size_t, std::size_t>;  // a message is the number of its send
  using Pairs = std::vector<std::pair<std::size_t, std::size_t>>;
  struct Call {
    Rpc rpc;
    std::size_t offset = 0;
    Pairs pairs = {};
    bool insists = false;  // the node gave this answer to all attempts
  };

  static Body of_log(const Body& value) { return Body::object({{"k", value}}); }
  std::size_t any_offset() { return sample_.random.below(offsets); }

  // Sometimes repeats a final request. Returns whether that used up all attempts.
  bool repeat(const Rpc& rpc) {
    if (!rpc.is_final || !rpc.ok() || !sample_.one_in(3)) return false;
    const bool all = !sample_.one_in(4);
    sample_.history.insert(sample_.history.end(), final_poll_attempts - (all ? 1U : 2U), rpc);
    return all;
  }

  void send(std::size_t offset, Log& log) {
    const Rpc rpc = sample_.add({{"type", "send"}, {"key", "k"}, {"msg", sends_.size()}},
                                fmt::format(R"({{"offset":{}}})", offset));
    if (rpc.ok() || sample_.one_in(2)) log[offset] = sends_.size();
    if (rpc.ok()) reported_.insert(offset);
    sends_.push_back({rpc, offset});
  }

  bool poll(Log log, std::size_t from, std::optional<std::uint32_t> node) {
    if (sample_.one_in(10)) log.erase(any_offset());
    if (sample_.one_in(20)) log[any_offset()] = any_offset();
    Pairs pairs(log.lower_bound(sample_.one_in(20) ? 0 : from), log.end());
    if (sample_.one_in(6)) pairs.resize(sample_.random.below(pairs.size() + 1));
    if (sample_.one_in(30)) sample_.random.shuffle(pairs);
    const Rpc rpc = sample_.add({{"type", "poll"}, {"offsets", of_log(from)}},
                                R"({"msgs":)" + of_log(pairs).dump() + "}", node);
    if (rpc.ok()) polls_.push_back({rpc, from, pairs, pairs.empty() && repeat(rpc)});
    const Log shown = rpc.ok() ? Log(pairs.begin(), pairs.end()) : Log();
    if (node) {
      for (const std::size_t offset : reported_) sample_.conclusive &= shown.contains(offset);
    } else {
      for (const auto& entry : shown) reported_.insert(entry.first);
    }
    return rpc.ok();
  }

  bool list(std::optional<std::uint32_t> node) {
    std::size_t offset = commits_.empty() ? 0 : sample_.random.pick(commits_).offset;
    if (sample_.one_in(8)) offset = any_offset();
    const Rpc rpc = sample_.add(
        {{"type", "list_committed_offsets"}, {"keys", Body::array({"k"})}},
        offset == 0 ? R"({"offsets":{}})" : R"({"offsets":)" + of_log(offset).dump() + "}", node);
    if (!rpc.ok()) offset = 0;
    sample_.valid &= offset <= 1 || !holds_for_all(commits_, [&](const Call& commit) {
                       return commit.rpc.invoked > rpc.returned || commit.offset + 1 < offset;
                     });
    if (!node) return rpc.ok();
    const bool recent = reaches_a_last_commit(*node, offset);
    sample_.conclusive &= recent;
    if ((!recent || sample_.one_in(10)) && repeat(rpc)) sample_.valid &= recent;
    return rpc.ok();
  }

  // Tries each commit as the last one to take effect. Each node keeps the order of its own commits.
  [[nodiscard]] bool reaches_a_last_commit(std::uint32_t node, std::size_t offset) const {
    for (const Call& last : commits_) {
      const auto may_come_before = [&](const Call& other) {
        return last.rpc.result == Rpc::Result::unknown || !other.rpc.ok() ||
               other.rpc.node != last.rpc.node || other.rpc.invoked <= last.rpc.returned;
      };
      if (offset >= last.offset && holds_for_all(commits_, may_come_before)) return true;
    }
    return holds_for_all(commits_,
                         [&](auto& one) { return !one.rpc.ok() || one.rpc.node != node; });
  }

  // Tries every place for this message and the later ones.
  [[nodiscard]] bool has_log(Log log, std::size_t message) const {
    if (message == sends_.size())
      return holds_for_all(polls_, [&](const Call& one) { return explains(log, one); });
    const Call& sent = sends_[message];
    for (const auto& [offset, earlier] : log) {
      const Rpc& other = sends_[earlier].rpc;
      if (sent.rpc.ok() && other.ok() && other.client == sent.rpc.client && offset > sent.offset)
        return false;
    }
    for (std::size_t offset = 0; offset < offsets && may_have(sent.rpc, true); ++offset) {
      if ((sent.rpc.ok() && offset != sent.offset) || !log.emplace(offset, message).second)
        continue;
      if (has_log(log, message + 1)) return true;
      log.erase(offset);
    }
    return may_have(sent.rpc, false) && has_log(log, message + 1);
  }

  [[nodiscard]] bool explains(const Log& log, const Call& polled) const {
    Pairs rest(log.lower_bound(polled.offset), log.end());
    if (!polled.insists) rest.resize(std::min(rest.size(), polled.pairs.size()));
    return rest == polled.pairs && holds_for_all(rest, [&](const auto& entry) {
             return sends_[entry.second].rpc.invoked <= polled.rpc.returned;
           });
  }

  JudgedSample& sample_;
  std::vector<Call> sends_, polls_, commits_;
  std::set<std::size_t> reported_;  // the offsets known before the final requests
};

TEST_CASE("maelstrom: brute force agrees with the checker of kafka") {
  compare_with_definition("kafka", [](JudgedSample& sample) { LogSample(sample).fill(); });
}

}  // namespace

}  // namespace lockstep::sim::maelstrom
