#include "sim/protocols/store/check/dependencies.hpp"

#include <algorithm>
#include <array>
#include <deque>

namespace lockstep::sim::store {

Dependencies::Dependencies(std::span<const Call* const> calls) : calls_(calls) {
  std::vector<std::size_t> answered;
  for (std::size_t i = 0; i < calls.size(); ++i) {
    if (calls[i]->got<kv::Committed>() != nullptr) answered.push_back(i);
  }
  std::sort(answered.begin(), answered.end(),
            [&](std::size_t a, std::size_t b) { return calls[a]->ended < calls[b]->ended; });
  edges_.resize(calls.size() + answered.size());
  for (std::size_t k = 0; k < answered.size(); ++k) {
    const std::size_t answer = calls.size() + k;
    edges_[answered[k]].push_back({answer, Dependency::real_time});
    if (k > 0) edges_[answer - 1].push_back({answer, Dependency::real_time});
  }
  for (std::size_t i = 0; i < calls.size(); ++i) {
    const auto next = std::partition_point(answered.begin(), answered.end(), [&](std::size_t one) {
      return calls[one]->ended < calls[i]->sent;
    });
    const auto before = static_cast<std::size_t>(next - answered.begin());
    if (before > 0) edges_[calls.size() + before - 1].push_back({i, Dependency::real_time});
  }
}

void Dependencies::add(std::size_t earlier, std::size_t later, Dependency why) {
  if (earlier == later) return;
  edges_[earlier].push_back({later, why});
  ++added_;
}

// Depth first, with a path of its own: that of a long run is too deep for the stack.
std::optional<std::size_t> Dependencies::call_on_a_cycle() const {
  enum class Mark : std::uint8_t { unseen, on_path, done };
  std::vector<Mark> marks(edges_.size(), Mark::unseen);
  std::vector<std::pair<std::size_t, std::size_t>> path;  // a node, and its next edge
  for (std::size_t root = 0; root < calls_.size(); ++root) {
    if (marks[root] == Mark::unseen) path.emplace_back(root, 0);
    while (!path.empty()) {
      auto& [node, next] = path.back();
      marks[node] = next < edges_[node].size() ? Mark::on_path : Mark::done;
      if (marks[node] == Mark::done) {
        path.pop_back();
        continue;
      }
      const std::size_t to = edges_[node][next++].to;
      if (marks[to] == Mark::unseen) path.emplace_back(to, 0);
      if (marks[to] != Mark::on_path) continue;
      // Answers alone make no cycle, so the last call of the path is on this one.
      while (path.back().first >= calls_.size()) path.pop_back();
      return path.back().first;
    }
  }
  return std::nullopt;
}

// Breadth first from there, so that it is short enough to read.
std::optional<Dependencies::Cycle> Dependencies::cycle() const {
  const auto start = call_on_a_cycle();
  if (!start) return std::nullopt;
  std::vector<std::optional<Edge>> back(edges_.size());
  for (std::deque<std::size_t> reached{*start}; !back[*start]; reached.pop_front()) {
    for (const Edge& edge : edges_[reached.front()]) {
      if (back[edge.to]) continue;
      back[edge.to] = Edge{reached.front(), edge.why};
      reached.push_back(edge.to);
    }
  }
  constexpr std::array arrows{" -ww-> ", " -wr-> ", " -rw-> ", " -real time-> "};
  Cycle cycle{"the first", calls_[*start]->sent.at};
  std::size_t node = *start;
  do {
    const Edge edge = *back[node];
    node = edge.to;
    if (node >= calls_.size()) continue;
    cycle.text = named(*calls_[node]) + arrows.at(static_cast<std::size_t>(edge.why)) + cycle.text;
    cycle.at = std::max(cycle.at, calls_[node]->sent.at);
  } while (node != *start);
  return cycle;
}

}  // namespace lockstep::sim::store
