// Compares the isolation check with the definitions of the models. The definitions use no
// dependency graph: they try every commit order and every set of transactions that a transaction
// could see.
#include <doctest/doctest.h>

#include <algorithm>
#include <map>

#include "sim/check/isolation/isolation.hpp"
#include "sim/check/isolation/isolation_models.hpp"
#include "sim/check/maelstrom/brute_force_for_tests.hpp"

namespace lockstep::sim::maelstrom {

namespace {

using Contents = std::vector<std::size_t>;  // of a list; a register has at most one value
struct MicroOp {
  bool writes = false;
  std::size_t key = 0, value = 0;  // no two writes have the same value
  Contents read = {};
};
struct PlainTxn {
  std::vector<MicroOp> ops;
  Rpc::Result result = Rpc::Result::ok;
  std::int64_t invoked = 0, returned = 0;
  std::uint32_t client = 0;

  [[nodiscard]] bool ok() const { return result == Rpc::Result::ok; }
  [[nodiscard]] bool writes(std::size_t key) const {
    return std::any_of(ops.begin(), ops.end(),
                       [&](auto& op) { return op.writes && op.key == key; });
  }
  // Applies the writes among the first `count` operations.
  void apply(std::size_t key, bool lists, Contents& contents, std::size_t count = SIZE_MAX) const {
    for (std::size_t index = 0; index < std::min(count, ops.size()); ++index) {
      if (!ops[index].writes || ops[index].key != key) continue;
      if (!lists) contents.clear();
      contents.push_back(ops[index].value);
    }
  }
};

bool is_prefix_of(const Contents& part, const Contents& whole) {
  return part.size() <= whole.size() && std::equal(part.begin(), part.end(), whole.begin());
}

class IsolationDefinition {
 public:
  IsolationDefinition(const std::vector<PlainTxn>& txns, bool lists, const IsolationModel& model)
      : txns_(txns), lists_(lists), level_(model.level), recency_(model.recency) {
    for (std::size_t txn = 0; txn < txns.size(); ++txn) {
      for (std::size_t index = 0; index < txns[txn].ops.size(); ++index) {
        const MicroOp& op = txns[txn].ops[index];
        if (op.writes) writers_[{op.key, op.value}] = txn;
        if (!op.writes && txns[txn].ok()) reads_.push_back({txn, index, op.key, op.read});
      }
    }
  }

  bool holds() {
    for (const Read& read : reads_) {
      for (const std::size_t value : read.contents) {
        const auto writer = writers_.find({read.key, value});
        if (writer == writers_.end()) return false;
        if (recency_ == Recency::real_time &&
            txns_[writer->second].invoked > txns_[read.txn].returned)
          return false;
      }
    }
    return extend_order();
  }

 private:
  using Level = IsolationLevel;
  using View = std::uint64_t;  // a set of positions in the commit order
  struct Read {
    std::size_t txn, index, key;
    Contents contents;
  };

  // The position in the commit order, or its length if the transaction has not committed.
  [[nodiscard]] std::size_t position(std::size_t txn) const {
    return static_cast<std::size_t>(std::find(order_.begin(), order_.end(), txn) - order_.begin());
  }
  [[nodiscard]] View everything() const { return (View{1} << order_.size()) - 1; }

  [[nodiscard]] bool must_precede(std::size_t a, std::size_t b) const {
    if (!txns_[a].ok() || recency_ == Recency::none) return false;
    return (txns_[a].client == txns_[b].client && a < b) ||
           (recency_ == Recency::real_time && txns_[a].returned < txns_[b].invoked);
  }

  // Acknowledged transactions must commit, failed ones must not, and the others may.
  bool extend_order() {
    std::vector<std::size_t> rest;
    for (std::size_t txn = 0; txn < txns_.size(); ++txn) {
      if (position(txn) == order_.size() && txns_[txn].result != Rpc::Result::failed)
        rest.push_back(txn);
    }
    if (std::none_of(rest.begin(), rest.end(), [&](auto txn) { return txns_[txn].ok(); }) &&
        (level_ != Level::read_uncommitted ||
         std::all_of(reads_.begin(), reads_.end(),
                     [&](auto& read) { return is_dirty_read(read); })))
      return true;
    for (const std::size_t txn : rest) {
      if (std::any_of(rest.begin(), rest.end(),
                      [&](auto other) { return must_precede(other, txn); }))
        continue;
      for (const View view : views_of(txn)) {
        order_.push_back(txn);
        views_.push_back(view);
        if (extend_order()) return true;
        order_.pop_back();
        views_.pop_back();
      }
    }
    return false;
  }

  [[nodiscard]] bool is_transitive() const {
    return level_ == Level::causal || level_ == Level::parallel_snapshot;
  }

  // The smallest views with which the transaction can commit next. A larger view only adds to what
  // others must see, and one view is enough if nobody inherits it.
  [[nodiscard]] std::vector<View> views_of(std::size_t txn) const {
    if (level_ == Level::read_uncommitted) return {0};
    std::vector<View> views;
    for (View view = 0; view <= everything(); ++view) {
      if (std::any_of(views.begin(), views.end(), [&](View part) { return (part & ~view) == 0; }))
        continue;
      if (is_allowed(txn, view) && explains_reads(txn, 0, view)) views.push_back(view);
      if (level_ < Level::read_atomic || (!views.empty() && !is_transitive())) break;
    }
    return views;
  }

  [[nodiscard]] bool is_allowed(std::size_t txn, View view) const {
    if (level_ == Level::serializable) return view == everything();
    const bool is_snapshot = level_ == Level::snapshot;
    if ((is_snapshot || level_ == Level::prefix) && (view & (view + 1)) != 0) return false;
    for (std::size_t place = 0; place < order_.size(); ++place) {
      if (has_bit(view, place)) {
        if (is_transitive() && (views_[place] & ~view) != 0) return false;
        continue;
      }
      if (is_snapshot && must_precede(order_[place], txn)) return false;
      if (!is_snapshot && level_ != Level::update_atomic && level_ != Level::parallel_snapshot)
        continue;
      for (const MicroOp& op : txns_[txn].ops) {
        if (op.writes && txns_[order_[place]].writes(op.key)) return false;
      }
    }
    return true;
  }

  [[nodiscard]] Contents contents_in(View view, std::size_t key) const {
    Contents contents;
    for (std::size_t place = 0; place < order_.size(); ++place) {
      if (has_bit(view, place)) txns_[order_[place]].apply(key, lists_, contents);
    }
    return contents;
  }

  // Below read atomic, the view may change from read to read. An atomic view only grows.
  [[nodiscard]] bool explains_reads(std::size_t txn, std::size_t index, View view) const {
    const PlainTxn& reader = txns_[txn];
    if (!reader.ok() || index == reader.ops.size()) return true;
    const MicroOp& op = reader.ops[index];
    if (op.writes) return explains_reads(txn, index + 1, view);
    const auto result_in = [&](View seen) {
      Contents contents = contents_in(seen, op.key);
      reader.apply(op.key, lists_, contents, index);
      return contents;
    };
    if (lists_ && !is_prefix_of(op.read, result_in(everything()))) return false;
    if (level_ >= Level::read_atomic)
      return result_in(view) == op.read && explains_reads(txn, index + 1, view);
    for (View next = 0; next <= everything(); ++next) {
      if (level_ == Level::atomic_view && (view & ~next) != 0) continue;
      if (level_ == Level::cursor_stability && reader.writes(op.key) && next != everything())
        continue;
      if (result_in(next) != op.read) continue;
      if (explains_reads(txn, index + 1, next)) return true;
      if (level_ != Level::atomic_view) break;
    }
    return false;
  }

  [[nodiscard]] Contents without_failed(const Read& read) const {
    Contents contents = read.contents;
    std::erase_if(contents, [&](std::size_t value) {
      return txns_[writers_.at({read.key, value})].result == Rpc::Result::failed;
    });
    return contents;
  }

  [[nodiscard]] bool reads_agree(std::size_t key) const {
    for (const Read& a : reads_) {
      for (const Read& b : reads_) {
        if (a.key != key || b.key != key) continue;
        const Contents first = without_failed(a), second = without_failed(b);
        if (!is_prefix_of(first, second) && !is_prefix_of(second, first)) return false;
      }
    }
    return true;
  }

  // Under read uncommitted, a read may see failed, unfinished and later transactions. It still ends
  // with its own writes, and its transaction's writes to the key follow what it saw.
  [[nodiscard]] bool is_dirty_read(const Read& read) const {
    const Contents& all = read.contents;
    Contents own;
    txns_[read.txn].apply(read.key, lists_, own, read.index);
    if (!is_prefix_of({own.rbegin(), own.rend()}, {all.rbegin(), all.rend()})) return false;
    for (const std::size_t value : all) {
      if (std::count(all.begin(), all.end(), value) > 1) return false;
    }
    const Contents kept = without_failed(read);
    const std::size_t end = txns_[read.txn].writes(read.key) ? position(read.txn) : order_.size();
    View view = 0;
    for (std::size_t index = 0; index < kept.size(); ++index) {
      const std::size_t place = position(writers_.at({read.key, kept[index]}));
      if (index + own.size() < kept.size() && place >= end) return false;
      view |= View{1} << place;
    }
    return !lists_ ||
           is_prefix_of(kept, contents_in(reads_agree(read.key) ? everything() : view, read.key));
  }

  const std::vector<PlainTxn>& txns_;
  bool lists_;
  Level level_;
  Recency recency_;
  std::map<std::pair<std::size_t, std::size_t>, std::size_t> writers_;  // by key and value
  std::vector<Read> reads_;
  std::vector<std::size_t> order_;
  std::vector<View> views_;  // of the transactions in `order_`
};

// A store whose reads miss some of the latest commits.
struct SloppyStore {
  enum class Reads : std::uint8_t { latest, stale_if_read_only, snapshot, any_subset, per_read };
  bool lists = false;
  Reads reads = Reads::latest;
  std::size_t keys = 2;
  std::int64_t latency = 1;  // one transaction commits at each instant
  bool aborts_conflicts = false;
  std::vector<PlainTxn> committed = {};
  std::size_t writes = 0;
  std::int64_t now = 0;

  // Bit 0 stands for the latest commit.
  std::uint64_t missed_commits(Random& random, bool read_only) const {
    if (reads == Reads::latest || (reads == Reads::stale_if_read_only && !read_only)) return 0;
    return reads == Reads::any_subset ? random.below(32) : (1U << random.below(4)) - 1;
  }

  PlainTxn run_one(Random& random) {
    PlainTxn txn{{}, random_result(random)};
    txn.invoked = ++now + latency - random.between(0, latency);
    txn.returned = now + latency + random.between(0, latency);
    const std::uint64_t write_share = random.below(4);
    for (auto count = random.between(1, 4); count > 0; --count) {
      const bool is_write = random.below(3) < write_share;
      txn.ops.push_back({is_write, writes / 50 + random.below(keys), is_write ? ++writes : 0});
    }
    std::uint64_t missed = missed_commits(random, write_share == 0);
    for (std::size_t index = 0; index < txn.ops.size(); ++index) {
      MicroOp& op = txn.ops[index];
      if (reads == Reads::per_read) missed = missed_commits(random, false);
      for (std::size_t age = committed.size(); const PlainTxn& earlier : committed) {
        if (--age > 5 || !has_bit(missed, age))
          earlier.apply(op.key, lists, op.read);
        else if (aborts_conflicts && op.writes && earlier.writes(op.key))
          txn.result = Rpc::Result::failed;
      }
      txn.apply(op.key, lists, op.read, index);
    }
    if (txn.ok() || (txn.result == Rpc::Result::unknown && random.below(3) > 0))
      committed.push_back(txn);
    return txn;
  }

  std::vector<PlainTxn> run(Random& random, std::size_t count) {
    std::multimap<std::int64_t, PlainTxn> by_start;
    while (by_start.size() < count) {
      const PlainTxn txn = run_one(random);
      by_start.emplace(txn.invoked, txn);
    }
    std::vector<PlainTxn> txns;
    std::map<std::uint32_t, std::int64_t> idle_from;
    for (auto& [start, txn] : by_start) {
      txn.client = static_cast<std::uint32_t>(random.below(2));
      while (idle_from[txn.client] > start) ++txn.client;
      idle_from[txn.client] = txn.returned;
      txns.push_back(txn);
    }
    return txns;
  }
};

void corrupt_a_read(Random& random, bool lists, std::vector<PlainTxn>& txns) {
  auto& ops = txns[random.below(txns.size())].ops;
  MicroOp& op = ops[random.below(ops.size())];
  Contents written;
  for (const PlainTxn& txn : txns) txn.apply(op.key, true, written);
  if (written.empty() || random.below(20) == 0) written = {999};
  if (!lists) op.read.clear();
  switch (random.below(4)) {
    case 0: random.shuffle(op.read); break;
    case 1: std::erase(op.read, random.pick(written)); break;
    default: op.read.push_back(random.pick(written));
  }
}

std::vector<PlainTxn> small_random_txns(Random& random, bool lists) {
  SloppyStore store{lists, static_cast<SloppyStore::Reads>(random.below(5)), 1 + random.below(3),
                    random.between(0, 6)};
  std::vector<PlainTxn> txns = store.run(random, random.below(16) == 0 ? 6 : 3 + random.below(3));
  while (random.below(3) == 0) corrupt_a_read(random, lists, txns);
  return txns;
}

// The stronger models differ only on histories that are read atomic but not serializable.
std::vector<PlainTxn> borderline_txns(Random& random, bool lists) {
  for (;;) {
    SloppyStore store{lists, SloppyStore::Reads::any_subset, 2 + random.below(2), 6};
    if (random.below(2) == 0) store.reads = SloppyStore::Reads::snapshot;
    std::vector<PlainTxn> txns = store.run(random, 4 + random.below(2));
    if (!IsolationDefinition(txns, lists, {"", IsolationLevel::serializable}).holds() &&
        IsolationDefinition(txns, lists, {"", IsolationLevel::read_atomic}).holds())
      return txns;
  }
}

History history_of_txns(const std::vector<PlainTxn>& txns, bool lists) {
  History history;
  for (const PlainTxn& txn : txns) {
    Body request, reply;
    for (const MicroOp& op : txn.ops) {
      Body operation{!op.writes ? "r" : lists ? "append" : "w", op.key, nullptr};
      if (op.writes) operation[2] = op.value;
      request["txn"].push_back(operation);
      if (!op.writes && !op.read.empty()) operation[2] = lists ? Body(op.read) : Body(op.read[0]);
      reply["txn"].push_back(std::move(operation));
    }
    history.push_back({txn.client, 0, std::move(request), txn.ok() ? reply.dump() : "", txn.result,
                       Instant(txn.invoked), Instant(txn.returned)});
  }
  return history;
}

// The models take turns.
void compare_with_isolation_definitions(bool lists) {
  const auto models = distinct_models();
  const std::uint64_t count = history_count(10'000);
  std::map<std::pair<std::string_view, bool>, std::uint64_t> verdicts;
  std::uint64_t found_by_search = 0;
  for (std::uint64_t seed = 0; seed < count; ++seed) {
    Random random(seed);
    const IsolationModel& model = models[seed % models.size()];
    const bool borderline = model.level > IsolationLevel::read_atomic && random.below(3) == 0;
    const auto txns =
        borderline ? borderline_txns(random, lists) : small_random_txns(random, lists);
    const History history = history_of_txns(txns, lists);
    const bool valid = IsolationDefinition(txns, lists, model).holds();
    const Findings findings = check_isolation(history, {lists, std::string(model.name)});
    if (findings.violations.empty() != valid || !findings.notes.empty())
      FAIL(fmt::format("seed {}: {} is {} for{}", seed, model.name, valid, history_text(history)));
    ++verdicts[{model.name, valid}];
    if (!valid && findings.violations[0].text.starts_with("every order")) ++found_by_search;
  }
  CHECK(found_by_search >= count / 1000);
  for (const IsolationModel& model : models) {
    for (const bool valid : {false, true})
      CHECK(verdicts[{model.name, valid}] >= count / models.size() / 50);
  }
}

TEST_CASE("maelstrom: brute force agrees with the isolation check for lists") {
  compare_with_isolation_definitions(true);
}

TEST_CASE("maelstrom: brute force agrees with the isolation check for registers") {
  compare_with_isolation_definitions(false);
}

TEST_CASE("maelstrom: long histories of correct stores are proven valid") {
  using Reads = SloppyStore::Reads;
  for (const bool lists : {false, true}) {
    for (const Reads reads : {Reads::latest, Reads::stale_if_read_only, Reads::snapshot}) {
      Random random(1);
      const History history =
          history_of_txns(SloppyStore{lists, reads, 6, 5, true}.run(random, 400), lists);
      for (const IsolationModel& model : distinct_models()) {
        if (reads != Reads::latest && model.recency != Recency::none) continue;
        if (reads == Reads::snapshot && model.level == IsolationLevel::serializable) continue;
        INFO(std::string(model.name), ", lists: ", lists, ", reads: ", static_cast<int>(reads));
        const Findings findings = check_isolation(history, {lists, std::string(model.name)});
        CHECK(findings.violations.empty());
        CHECK(findings.notes.empty());
      }
    }
  }
}

}  // namespace

}  // namespace lockstep::sim::maelstrom
