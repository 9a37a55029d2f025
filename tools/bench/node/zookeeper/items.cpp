#include "tools/bench/node/zookeeper/items.hpp"

#include <algorithm>
#include <memory>
#include <string>
#include <vector>

#include "core/base/check.hpp"
#include "tools/bench/node/zookeeper/closed_loop.hpp"
#include "tools/bench/node/zookeeper/keys.hpp"

namespace lockstep::processes::zookeeper {
namespace {

class Lister final : public Routine {
 public:
  Lister(Paths paths, const ItemTraffic& traffic) : paths_(paths), traffic_(traffic) {}

  void ask(Session& session) override {
    if (left_.empty())
      session.sync_and_list(item_parent);
    else
      session.get_all(page());
  }

  Verdict judge(const Session& session, bool done) override {
    if (left_.empty()) {
      if (!done || !are_the_items(session.children())) return Verdict::wrong;
      left_ = paths_;
      return Verdict::unfinished;
    }
    const std::size_t asked = page().size();
    left_ = left_.subspan(asked);
    const auto is_whole = [&](const Part& part) { return part.data_bytes == traffic_.value_bytes; };
    return done && session.parts().size() == asked && std::ranges::all_of(session.parts(), is_whole)
               ? Verdict::right
               : Verdict::wrong;
  }

 private:
  [[nodiscard]] Paths page() const {
    return left_.first(std::min<std::size_t>(traffic_.at_once, left_.size()));
  }

  [[nodiscard]] bool are_the_items(const std::vector<std::string>& children) const {
    std::vector<std::string_view> names(children.begin(), children.end());
    std::sort(names.begin(), names.end());
    return std::ranges::equal(names, paths_, [](std::string_view name, std::string_view path) {
      return name == path.substr(path.rfind('/') + 1);
    });
  }

  Paths paths_;
  Paths left_;  // whose values this list has still to read; empty between lists
  ItemTraffic traffic_;
};

class Transactor final : public Routine {
 public:
  // Of the groups of `at_once` items, it has the one at `place` and every `connections`-th behind.
  Transactor(Paths paths, unsigned place, const ItemTraffic& traffic)
      : value_(traffic.value_bytes, 'x') {
    for (std::size_t group = place; group < paths.size() / traffic.at_once;
         group += traffic.connections) {
      groups_.push_back(paths.subspan(group * traffic.at_once, traffic.at_once));
      checked_.push_back(groups_.back().front());
    }
  }

  void ask(Session& session) override {
    if (versions_.empty())
      session.get_all(checked_);
    else
      session.check_and_set(groups_[next_], versions_[next_], value_);
  }

  Verdict judge(const Session& session, bool done) override {
    const std::vector<Part>& parts = session.parts();
    if (versions_.empty()) {
      if (!done || parts.size() != checked_.size()) return Verdict::wrong;
      for (const Part& part : parts) versions_.push_back(part.version);
      return Verdict::unfinished;
    }
    // The check comes first, then the write of what was checked.
    if (!done || parts.size() != 1 + groups_[next_].size() ||
        parts[1].version - std::int64_t{1} != versions_[next_]) {
      versions_.clear();
      return Verdict::wrong;
    }
    versions_[next_] = parts[1].version;
    next_ = (next_ + 1) % groups_.size();
    return Verdict::right;
  }

 private:
  std::string value_;
  std::vector<Paths> groups_;
  std::vector<std::string> checked_;    // the first of each group
  std::vector<std::int32_t> versions_;  // of those; empty when they are to be read
  std::size_t next_ = 0;
};

}  // namespace

LoadResult run_lists(std::uint16_t port, const ItemTraffic& traffic) {
  const std::vector<std::string> paths = item_paths(traffic.items);
  Routines routines;
  for (unsigned i = 0; i < traffic.connections; ++i)
    routines.push_back(std::make_unique<Lister>(paths, traffic));
  return run_closed_loop(port, traffic.length, routines);
}

LoadResult run_transactions(std::uint16_t port, const ItemTraffic& traffic) {
  check(traffic.items >= traffic.connections * traffic.at_once, "each session has its own items");
  const std::vector<std::string> paths = item_paths(traffic.items);
  Routines routines;
  for (unsigned i = 0; i < traffic.connections; ++i)
    routines.push_back(std::make_unique<Transactor>(paths, i, traffic));
  return run_closed_loop(port, traffic.length, routines);
}

}  // namespace lockstep::processes::zookeeper
