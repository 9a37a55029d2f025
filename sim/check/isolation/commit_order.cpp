#include "sim/check/isolation/commit_order.hpp"

#include <algorithm>

#include "sim/check/isolation/order_solver.hpp"

namespace lockstep::sim::maelstrom {

namespace {

// The solver's vertices are the states of the dependency graph. Under snapshot isolation and prefix
// consistency, a transaction's two states stand for its snapshot and its commit. Under the other
// models, the first state stands for both.
class CommitOrderSearch {
 public:
  CommitOrderSearch(const History& history, const Versions& versions, const DependencyGraph& known,
                    const IsolationModel& model, std::uint64_t most_steps)
      : versions_(versions),
        model_(model),
        cycles_(forbidden_cycles(model)),
        most_steps_(most_steps),
        solver_(first_graph(history, known), [this](WriteOrder order) { return edges_of(order); }) {
    for (const Versions::Key& key : versions.keys) {
      std::vector<Txn>& writers = writers_.emplace_back();
      for (const auto& [writer, version] : key) {
        if (writer != initial_state) writers.push_back(writer);
      }
    }
  }

  CommitOrderResult run() {
    while (!must_stop()) {
      if (model_.reads_prefixes() ? check_prefixes() : check_visibility()) return {};
    }
    if (!solver_.contradiction()) return {CommitOrderResult::Verdict::undecided, {}};
    CommitOrderResult result{CommitOrderResult::Verdict::impossible, {}};
    for (const std::size_t vertex : *solver_.contradiction()) {
      if (vertex / 2 < versions_.transactions.size()) result.involved.insert(vertex / 2);
    }
    return result;
  }

 private:
  static constexpr std::uint64_t steps_per_check = 10;  // relative to following one edge

  [[nodiscard]] static std::size_t snapshot(Txn txn) { return 2 * txn; }
  [[nodiscard]] std::size_t commit(Txn txn) const {
    return cycles_.adjacent_rw ? 2 * txn : 2 * txn + 1;
  }
  [[nodiscard]] bool must_stop() const {
    return solver_.contradiction() || steps_ + solver_.steps() >= most_steps_;
  }

  [[nodiscard]] AcyclicGraph first_graph(const History& history,
                                         const DependencyGraph& known) const {
    std::vector<std::int64_t> times(known.states(), INT64_MIN);
    std::vector<AcyclicGraph::Edge> edges;
    for (Txn txn = 0; txn < history.size(); ++txn) {
      const Rpc& rpc = history[txn];
      times[2 * txn] = times[2 * txn + 1] = (rpc.ok() ? rpc.returned : rpc.invoked).ns();
      if (snapshot(txn) != commit(txn)) edges.push_back({snapshot(txn), commit(txn)});
    }
    for (std::size_t state = 0; state < known.states(); state += cycles_.adjacent_rw ? 2U : 1U) {
      for (const std::size_t next : known.successors(state, cycles_))
        edges.push_back({state, next});
    }
    return {times, edges};
  }

  [[nodiscard]] std::vector<AcyclicGraph::Edge> edges_of(WriteOrder order) const {
    std::vector<AcyclicGraph::Edge> edges{
        {commit(order.first), cycles_.rw_after_ww ? snapshot(order.second) : commit(order.second)}};
    if (!model_.reads_prefixes()) return edges;
    for (const Txn reader : versions_.keys[order.key].at(order.first).readers) {
      if (reader != order.second) edges.push_back({snapshot(reader), commit(order.second)});
    }
    return edges;
  }

  void sort_writers(std::vector<Txn>& writers) {
    steps_ += steps_per_check * writers.size();
    std::sort(writers.begin(), writers.end(), [&](Txn a, Txn b) {
      return solver_.graph().position(commit(a)) < solver_.graph().position(commit(b));
    });
  }

  // Whether each version is read only before the next one commits. Repairs the order if not.
  bool check_prefixes() {
    bool valid = true;
    for (std::size_t key = 0; key < writers_.size(); ++key) {
      while (!check_key(key)) {
        if (must_stop()) return false;
        valid = false;
      }
    }
    return valid;
  }

  bool check_key(std::size_t key) {
    std::vector<Txn>& writers = writers_[key];
    sort_writers(writers);
    bool valid = true;
    for (std::size_t next = 1; next < writers.size(); ++next) {
      const WriteOrder order{writers[next - 1], writers[next], key};
      if (solver_.holds(order) || solver_.holds(order.reversed())) continue;
      solver_.guess(order);
      valid = false;
      if (must_stop()) break;
    }
    return valid;
  }

  // Whether no transaction misses a write that it must see. Repairs the order if not.
  bool check_visibility() {
    for (std::vector<Txn>& writers : writers_) sort_writers(writers);
    ranks_.clear();
    for (Txn txn = 0; txn < versions_.transactions.size(); ++txn)
      ranks_.push_back(solver_.graph().position(commit(txn)));
    bool valid = true;
    for (Txn txn = 0; txn < versions_.transactions.size(); ++txn) {
      if (!check_reader(txn)) valid = false;
      if (must_stop()) return false;
    }
    return valid;
  }

  // The first writer of the key that has at least this rank.
  [[nodiscard]] std::vector<Txn>::const_iterator writer_from(std::size_t key,
                                                             std::size_t rank) const {
    return std::partition_point(writers_[key].begin(), writers_[key].end(),
                                [&](Txn writer) { return ranks_[writer] < rank; });
  }
  [[nodiscard]] std::size_t rank_after(Txn txn) const {
    return txn == initial_state ? 0 : ranks_[txn] + 1;
  }

  // Why a transaction is visible: `to` reads from it or overwrites it.
  struct Visibility {
    Txn to = 0;
    bool overwrites = false;
  };
  using Visible = std::map<Txn, Visibility>;

  // Leaves out transactions below the given rank.
  Visible visible_to(Txn reader, std::size_t lowest_rank) {
    const bool transitive = model_.level >= IsolationLevel::causal;
    Visible visible;
    std::vector<Txn> queue{reader};
    for (std::size_t index = 0; index < queue.size(); ++index) {
      const Txn txn = queue[index];
      const auto add = [&](Txn earlier, bool overwrites) {
        steps_ += 2;
        if (ranks_[earlier] < lowest_rank) return;
        if (visible.try_emplace(earlier, Visibility{txn, overwrites}).second && transitive)
          queue.push_back(earlier);
      };
      for (const Versions::Read& read : versions_.transactions[txn].reads) {
        if (!transitive) break;  // these writers are covered by the rule on fractured reads
        for (const Txn writer : read.seen) add(writer, false);
      }
      if (!model_.forbids_lost_updates()) continue;
      for (const std::size_t key : versions_.transactions[txn].written_keys) {
        for (auto writer = writer_from(key, lowest_rank); *writer != txn; ++writer)
          add(*writer, true);
      }
    }
    return visible;
  }

  bool check_reader(Txn reader) {
    const Versions::Transaction& transaction = versions_.transactions[reader];
    bool valid = true;
    for (const Versions::Read& read : transaction.reads) {
      steps_ += steps_per_check;
      if (model_.level == IsolationLevel::cursor_stability &&
          !transaction.written_keys.contains(read.key))
        continue;
      // The writers that commit before the reader, but after the version that it read.
      const auto first = writer_from(read.key, rank_after(read.writer()));
      const auto last = writer_from(read.key, ranks_[reader]);
      if (first == last) continue;
      const Visible visible = visible_to(reader, ranks_[*first]);
      for (auto missed = first; missed != last && !solver_.contradiction(); ++missed) {
        if (!visible.contains(*missed)) continue;
        solver_.forbid(orders_behind(read, *missed, visible), snapshot(reader));
        valid = false;
      }
    }
    return valid;
  }

  // The orders that together make the read stale. Their edges do not depend on a key.
  static std::vector<WriteOrder> orders_behind(const Versions::Read& read, Txn missed,
                                               const Visible& visible) {
    std::vector<WriteOrder> orders;
    for (Txn txn = missed; visible.contains(txn); txn = visible.at(txn).to) {
      if (visible.at(txn).overwrites) orders.push_back({txn, visible.at(txn).to});
    }
    if (read.writer() != initial_state) orders.push_back({read.writer(), missed});
    return orders;
  }

  const Versions& versions_;
  const IsolationModel& model_;
  DependencyGraph::Search cycles_;
  std::uint64_t most_steps_, steps_ = 0;
  OrderSolver solver_;
  std::vector<std::vector<Txn>> writers_;  // by key, in the order of their commits
  std::vector<std::size_t> ranks_;         // the commit order when check_visibility() began
};

}  // namespace

DependencyGraph::Search forbidden_cycles(const IsolationModel& model) {
  using Kind = DependencyGraph::Kind;
  return {.up_to = model.recency == Recency::real_time ? Kind::real_time
                   : model.recency == Recency::session ? Kind::session
                                                       : Kind::rw,
          .adjacent_rw = !model.reads_prefixes() || model.level == IsolationLevel::serializable,
          .rw_after_ww = model.level != IsolationLevel::prefix};
}

CommitOrderResult search_commit_order(const History& history, const Versions& versions,
                                      const DependencyGraph& known, const IsolationModel& model,
                                      std::uint64_t most_steps) {
  // The weakest models allow every order that agrees with the known dependencies.
  if (model.level <= IsolationLevel::read_atomic && !model.forbids_lost_updates()) return {};
  return CommitOrderSearch(history, versions, known, model, most_steps).run();
}

}  // namespace lockstep::sim::maelstrom
