#include "sim/check/consistency/visibility.hpp"

#include <algorithm>
#include <deque>
#include <set>
#include <tuple>
#include <unordered_map>

namespace lockstep::sim::consistency {

namespace {

struct Conflict {
  const char* reason = "";
  std::set<Index> steps = {};
  std::set<Index> reads = {};  // the conflict remains while these keep their writers
};

// Judges one choice of writers. Each step has two vertices: one for what its session has read so
// far, and one for its writes. Edges are followed backwards, towards what comes earlier.
class VisibilityCheck {
 public:
  VisibilityCheck(const Accesses& accesses, const Sources& sources, Guarantees guarantees,
                  bool with_ambiguous)
      : all_(accesses),
        steps_(sources.steps),
        reads_(sources.reads),
        rules_(guarantees),
        with_ambiguous_(with_ambiguous),
        vertices_(2 * steps_.size()),
        writers_(accesses.keys.size()) {}

  std::optional<Conflict> run() {
    add_edges();
    ++search_;
    for (Index vertex = 0; vertex < vertices_.size(); ++vertex) {
      if (const Index on_cycle = find_cycle(vertex, true); on_cycle != no_index)
        return explain_cycle(on_cycle, "operations depend on each other in a cycle");
    }
    list_writers();
    // A client that moves can tell nothing about the order of writes, unless its reads are
    // monotonic. So its reads at each node are judged apart.
    const bool by_node = !rules_.own_writes && !rules_.monotonic_reads;
    std::map<std::pair<Index, NodeId>, std::vector<Index>> observers;
    for (Index step = 0; step < steps_.size(); ++step) {
      const NodeId node = by_node ? all_.history[steps_[step].place].server : nobody;
      if (steps_[step].acknowledged) observers[{steps_[step].session, node}].push_back(step);
    }
    for (const auto& [name, steps] : observers) {
      if (auto conflict = check_observer(steps)) return conflict;
    }
    return std::nullopt;
  }

  [[nodiscard]] std::uint64_t work() const { return work_ + 20 * vertices_.size(); }

 private:
  // `needs`: whoever sees `to` sees `from`. `overwrites`: `read` sees `from` but returns `to`.
  enum class Kind : std::uint8_t { needs, precedes, overwrites };
  struct Edge {
    Index from = 0, to = no_index;
    Index read = no_index;  // that gives rise to the edge
    Kind kind = Kind::needs;
    Index next = no_index;  // of the same `to`
  };
  struct Vertex {
    Index first_edge = no_index;
    Index rank = 0;  // in an order that agrees with all edges but those of an observer
    Index seen_by = 0, search = 0;  // the latest observer and search that reached it
    bool on_path = false;
  };
  struct KeyView {
    std::vector<Index> visible;   // for a register, without some that are known to be overwritten
    std::map<Index, Index> read;  // by the rank of a write: a read that returned it
  };

  static Index reads_of(Index step) { return 2 * step; }
  static Index writes_of(Index step) { return 2 * step + 1; }
  [[nodiscard]] Index rank_of(Index step) const { return vertices_[writes_of(step)].rank; }
  [[nodiscard]] bool is_judged(Index read) const {
    return with_ambiguous_ || !reads_[read].ambiguous;
  }
  [[nodiscard]] bool orders_lists() const {
    return all_.type == DataType::lists && (rules_.ordered_writes || rules_.follows_reads);
  }

  void add(Edge edge) {
    edge.next = std::exchange(vertices_[edge.to].first_edge, static_cast<Index>(edges_.size()));
    edges_.push_back(edge);
  }

  void add_edges() {
    std::map<std::pair<Index, Index>, Index> latest;  // by session and key
    for (Index step = 0; step < steps_.size(); ++step) {
      const Sources::Step& one = steps_[step];
      if (rules_.follows_reads) add_read_edges(step);
      if (rules_.ordered_writes && one.previous != no_index)
        add({writes_of(one.previous), writes_of(step)});
      if (rules_.ordered_writes || all_.has_elements()) continue;
      for (const Index key : one.written_keys) {
        if (const auto earlier = latest.find({one.session, key}); earlier != latest.end())
          add({writes_of(earlier->second), writes_of(step), no_index, Kind::precedes});
        if (one.acknowledged) latest[{one.session, key}] = step;
      }
    }
  }

  void add_read_edges(Index step) {
    add({reads_of(step), writes_of(step)});
    if (steps_[step].previous != no_index) add({reads_of(steps_[step].previous), reads_of(step)});
    for (const Index read : steps_[step].reads) {
      if (!is_judged(read)) continue;
      for (const Index writer : reads_[read].writers)
        add({writes_of(writer), reads_of(step), read});
    }
  }

  // Leaves out the writes of unknown outcome that nobody has read.
  void list_writers() {
    std::vector<bool> is_read(steps_.size());
    for (const Sources::Read& read : reads_) {
      for (const Index writer : read.writers) is_read[writer] = true;
    }
    for (Index step = 0; step < steps_.size(); ++step) {
      if (!steps_[step].acknowledged && !is_read[step]) continue;
      for (const Index key : steps_[step].written_keys) writers_[key].push_back(rank_of(step));
    }
    for (std::vector<Index>& ranks : writers_) std::ranges::sort(ranks);
  }

  // A depth-first search that returns a vertex on a cycle. The first one also assigns the ranks.
  Index find_cycle(Index root, bool assigns_ranks) {
    std::vector<std::pair<Index, Index>> path;  // with the next edge
    const auto enter = [&](Index vertex) {
      Vertex& it = vertices_[vertex];
      if (it.rank < floor_ || std::exchange(it.search, search_) == search_) return;
      it.on_path = true;
      path.emplace_back(vertex, it.first_edge);
    };
    for (enter(root); !path.empty(); ++work_) {
      const auto [vertex, edge] = path.back();
      if (edge == no_index) {
        vertices_[vertex].on_path = false;
        if (assigns_ranks) vertices_[vertex].rank = next_rank_++;
        path.pop_back();
        continue;
      }
      path.back().second = edges_[edge].next;
      if (vertices_[edges_[edge].from].on_path) return edges_[edge].from;
      enter(edges_[edge].from);
    }
    return no_index;
  }

  // The lowest rank that can matter to an observer. A session that is short and not far behind
  // therefore costs little, however long the history is.
  [[nodiscard]] Index floor_for(const std::vector<Index>& steps) const {
    Index floor = no_index, top = 0;
    for (const Index step : steps) {
      if (steps_[step].previous != no_index) top = std::max(top, rank_of(steps_[step].previous));
      for (const Index read : steps_[step].reads) {
        for (const Index writer : reads_[read].writers) top = std::max(top, rank_of(writer));
      }
      for (const Index read : steps_[step].reads) floor = std::min(floor, floor_for(read, top));
    }
    return floor;
  }

  // `top` is the highest rank that the read may have to see.
  [[nodiscard]] Index floor_for(Index read, Index top) const {
    if (!is_judged(read)) return no_index;
    const std::vector<Index>& ranks = writers_[reads_[read].access->key];
    std::vector<Index> shown;
    for (const Index writer : reads_[read].writers) shown.push_back(rank_of(writer));
    if (!all_.has_elements() && !shown.empty()) {
      const auto later = std::ranges::upper_bound(ranks, shown[0]);
      return later != ranks.end() && *later <= top ? shown[0] : no_index;
    }
    if (!orders_lists()) std::ranges::sort(shown);
    const auto first = std::ranges::mismatch(ranks, shown).in1;
    return first != ranks.end() && *first <= top ? *first : no_index;
  }

  std::optional<Conflict> check_observer(const std::vector<Index>& steps) {
    ++observer_;
    observed_ = &steps;
    floor_ = floor_for(steps);
    if (floor_ == no_index) return std::nullopt;
    views_.clear();
    const std::size_t common = edges_.size();
    for (const Index step : steps) {
      for (const Edge& seed : seeds_of(step))
        see(seed.from, seed.read == no_index || rules_.monotonic_reads);
      for (const Index read : steps_[step].reads) {
        if (!is_judged(read)) continue;
        if (auto conflict = all_.has_elements() ? check_elements(read) : check_register(read))
          return conflict;
      }
    }
    ++search_;
    for (const Edge& edge : std::span(edges_).subspan(common)) {
      if (vertices_[edge.from].rank < vertices_[edge.to].rank) continue;
      if (const Index on_cycle = find_cycle(edge.to, false); on_cycle != no_index) {
        return explain_cycle(on_cycle, all_.has_elements()
                                           ? "a client sees appends in the wrong order"
                                           : "a client reads a value that is overwritten for it");
      }
    }
    for (; edges_.size() > common; edges_.pop_back())
      vertices_[edges_.back().to].first_edge = edges_.back().next;
    return std::nullopt;
  }

  // Where the writes begin that a step sees, apart from those of the steps before it.
  [[nodiscard]] std::vector<Edge> seeds_of(Index step) const {
    std::vector<Edge> seeds;
    if (rules_.own_writes && steps_[step].previous != no_index)
      seeds.push_back({writes_of(steps_[step].previous)});
    for (const Index read : steps_[step].reads) {
      if (!is_judged(read)) continue;
      for (const Index writer : reads_[read].writers)
        seeds.push_back({writes_of(writer), no_index, read});
    }
    return seeds;
  }

  // From now on, the observer sees everything that the vertex needs.
  void see(Index start, bool itself) {
    const auto reach = [&](Index vertex) {
      Vertex& it = vertices_[vertex];
      if (it.rank < floor_ || std::exchange(it.seen_by, observer_) == observer_) return;
      stack_.push_back(vertex);
      if (vertex != writes_of(vertex / 2)) return;
      for (const Index key : steps_[vertex / 2].written_keys)
        views_[key].visible.push_back(vertex / 2);
    };
    if (itself) reach(start);
    if (!itself) stack_.push_back(start);
    while (!stack_.empty()) {
      Index edge = vertices_[stack_.back()].first_edge;
      stack_.pop_back();
      for (; edge != no_index; edge = edges_[edge].next, ++work_) {
        if (edges_[edge].kind == Kind::needs) reach(edges_[edge].from);
      }
    }
  }

  std::optional<Conflict> check_elements(Index read) {
    const std::vector<Index>& writers = reads_[read].writers;
    ++search_;
    for (const Index writer : writers) vertices_[writes_of(writer)].search = search_;
    for (const Index writer : views_[reads_[read].access->key].visible) {
      if (vertices_[writes_of(writer)].search != search_) return missed(writer, read);
    }
    for (std::size_t next = 1; next < writers.size() && orders_lists(); ++next) {
      if (rank_of(writers[next - 1]) >= floor_)
        add({writes_of(writers[next - 1]), writes_of(writers[next]), read, Kind::precedes});
    }
    return std::nullopt;
  }

  std::optional<Conflict> check_register(Index read) {
    KeyView& view = views_[reads_[read].access->key];
    std::vector<Index>& visible = view.visible;
    if (reads_[read].writers.empty())
      return visible.empty() ? std::nullopt : std::optional(missed(visible.front(), read));
    const Index source = reads_[read].writers.front();
    // A session's later write to the key stands for its earlier ones.
    std::ranges::sort(visible, {}, [&](Index at) { return std::pair(steps_[at].session, ~at); });
    visible.erase(std::unique(visible.begin(), visible.end(),
                              [&](Index later, Index earlier) {
                                return steps_[later].session == steps_[earlier].session &&
                                       steps_[earlier].acknowledged;
                              }),
                  visible.end());
    work_ += visible.size();
    for (const Index writer : visible) {
      if (writer != source) add({writes_of(writer), writes_of(source), read, Kind::overwrites});
    }
    const bool is_visible = vertices_[writes_of(source)].seen_by == observer_;
    if (is_visible) visible = {source};
    if (rules_.monotonic_reads || rules_.own_writes) return std::nullopt;
    view.read[rank_of(source)] = read;
    return is_visible ? find_reversal(view, source, read) : std::nullopt;
  }

  // Whether the observer has read a value of the key that depends on the one that it reads now.
  std::optional<Conflict> find_reversal(const KeyView& view, Index source, Index read) {
    std::vector<Edge> starts;
    for (auto at = view.read.upper_bound(rank_of(source)); at != view.read.end(); ++at)
      starts.push_back({writes_of(reads_[at->second].writers.front()), no_index, at->second});
    const std::vector<Edge> path = find_path(starts, writes_of(source), true);
    if (path.empty()) return std::nullopt;
    Conflict conflict{"a client sees two writes in the wrong order"};
    blame({writes_of(source), no_index, read}, conflict);
    for (const Edge& edge : path) blame(edge, conflict);
    return conflict;
  }

  // The path with the fewest reads from one of the edges to the goal. Empty if there is none.
  std::vector<Edge> find_path(const std::vector<Edge>& starts, Index goal, bool only_needs) {
    std::deque<Edge> queue;
    const auto push = [&](const Edge& edge) {
      if (only_needs &&
          (edge.kind != Kind::needs || vertices_[edge.from].rank < vertices_[goal].rank))
        return;
      edge.read == no_index ? queue.push_front(edge) : queue.push_back(edge);
    };
    std::ranges::for_each(starts, push);
    std::unordered_map<Index, Edge> reached_by;
    for (; !queue.empty() && !reached_by.contains(goal); ++work_) {
      const Edge edge = queue.front();
      queue.pop_front();
      if (!reached_by.try_emplace(edge.from, edge).second) continue;
      for (Index at = vertices_[edge.from].first_edge; at != no_index; at = edges_[at].next)
        push(edges_[at]);
    }
    std::vector<Edge> path;
    if (reached_by.contains(goal)) path.push_back(reached_by.at(goal));
    while (!path.empty() && path.back().to != no_index && path.back().to != goal)
      path.push_back(reached_by.at(path.back().to));
    return path;
  }

  void blame(const Edge& edge, Conflict& conflict) const {
    if (edge.read == no_index) return;
    conflict.reads.insert(edge.read);
    conflict.steps.insert({reads_[edge.read].step, edge.from / 2});
    if (edge.to != no_index) conflict.steps.insert(edge.to / 2);
  }

  // Adds the reason why the read must see the write.
  void blame_visibility(Index writer, Index read, Conflict& conflict) {
    std::vector<Edge> starts;
    for (const Index step : *observed_) {
      if (step > reads_[read].step) break;
      for (const Edge& seed : seeds_of(step)) {
        if (seed.from != writes_of(writer) || seed.read == no_index || rules_.monotonic_reads)
          starts.push_back(seed);
      }
    }
    std::ranges::reverse(starts);  // the latest reads are the most telling
    blame({writes_of(writer), no_index, read}, conflict);
    for (const Edge& edge : find_path(starts, writes_of(writer), true)) blame(edge, conflict);
  }

  Conflict missed(Index writer, Index read) {
    Conflict conflict{steps_[writer].session == steps_[reads_[read].step].session
                          ? "a client misses its own write"
                          : "a read misses a write that its client has seen, or that a write "
                            "which it has seen depends on"};
    blame_visibility(writer, read, conflict);
    return conflict;
  }

  Conflict explain_cycle(Index vertex, const char* reason) {
    std::vector<Edge> starts;
    for (Index at = vertices_[vertex].first_edge; at != no_index; at = edges_[at].next)
      starts.push_back(edges_[at]);
    Conflict conflict{reason};
    for (const Edge& edge : find_path(starts, vertex, false)) {
      blame(edge, conflict);
      if (edge.kind == Kind::overwrites) blame_visibility(edge.from / 2, edge.read, conflict);
    }
    return conflict;
  }

  const Accesses& all_;
  const std::vector<Sources::Step>& steps_;
  const std::vector<Sources::Read>& reads_;
  Guarantees rules_;
  bool with_ambiguous_;
  std::vector<Vertex> vertices_;
  std::vector<Edge> edges_;                  // those of the current observer come last
  std::vector<std::vector<Index>> writers_;  // by key: the ranks of its writes, ascending
  Index next_rank_ = 0, search_ = 0, observer_ = 0, floor_ = 0;
  const std::vector<Index>* observed_ = nullptr;  // the steps of the current observer
  std::map<Index, KeyView> views_;                // of the current observer
  std::vector<Index> stack_;
  std::uint64_t work_ = 0;
};

// Changes the writer of the latest ambiguous read in a conflict, and starts the reads after it
// afresh (conflict-directed backjumping; Prosser, 1993).
class WriterSearch {
 public:
  explicit WriterSearch(Sources& sources) : sources_(sources) {}

  // Returns false if the conflict cannot be avoided. It has then grown into a proof of that.
  bool avoid(Conflict& conflict) {
    std::erase_if(conflict.reads, [&](Index read) { return !sources_.reads[read].ambiguous; });
    while (!conflict.reads.empty()) {
      const Index latest = conflict.reads.extract(*conflict.reads.rbegin()).value();
      for (auto later = tried_.upper_bound(latest); later != tried_.end();
           later = tried_.erase(later))
        sources_.choose(sources_.reads[later->first], 0);
      Tried& tried = tried_[latest];
      tried.causes.reads.merge(conflict.reads);
      tried.causes.steps.merge(conflict.steps);
      Sources::Read& read = sources_.reads[latest];
      tried.choice = sources_.choose(read, sources_.choose(read, tried.choice) + 1);
      if (tried.choice != no_index) return true;
      conflict = tried.causes;
    }
    return false;
  }

 private:
  struct Tried {
    Index choice = 0;
    Conflict causes{"no choice among the writes of equal values explains the reads"};
  };
  Sources& sources_;
  std::map<Index, Tried> tried_;  // by read
};

}  // namespace

Result check_visibility(const Accesses& accesses, Sources& sources, Guarantees guarantees,
                        std::uint64_t steps) {
  auto conflict = VisibilityCheck(accesses, sources, guarantees, false).run();
  if (!conflict && std::ranges::any_of(sources.reads, &Sources::Read::ambiguous)) {
    WriterSearch search(sources);
    std::uint64_t work = 0;
    do {
      if (work > steps) return out_of_steps("the search for the writers of repeated values");
      VisibilityCheck attempt(accesses, sources, guarantees, true);
      conflict = attempt.run();
      work += attempt.work();
    } while (conflict && search.avoid(*conflict));
  }
  if (!conflict) return sources.gap;
  std::vector<Index> places;
  for (const Index step : conflict->steps) places.push_back(sources.steps[step].place);
  return violated(conflict->reason, places);
}

}  // namespace lockstep::sim::consistency
