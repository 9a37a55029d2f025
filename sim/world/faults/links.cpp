#include "sim/world/faults/links.hpp"

#include <algorithm>

#include "core/base/check.hpp"

namespace lockstep::sim {

std::vector<std::uint8_t> Links::labels(const EndpointSet& first, const EndpointSet& second) const {
  std::vector<std::uint8_t> label(endpoints_.size(), 0);
  for (const auto endpoint : first) label[endpoint] |= 1;
  for (const auto endpoint : second) label[endpoint] |= 2;
  return label;
}

Links::RuleId Links::add(Kind kind, std::vector<std::uint8_t> label, Duration by) {
  rules_.push_back({++last_, kind, std::move(label), by});
  return last_;
}

Links::RuleId Links::partition(const std::vector<EndpointSet>& groups) {
  check(groups.size() < 256, "a partition has fewer than 256 groups");
  std::vector<std::uint8_t> label(endpoints_.size(), 0);
  for (std::size_t group = 0; group < groups.size(); ++group) {
    for (const auto endpoint : groups[group])
      label[endpoint] = static_cast<std::uint8_t>(group + 1);
  }
  return add(Kind::partition, std::move(label));
}

Links::RuleId Links::cut(const EndpointSet& from, const EndpointSet& to) {
  return add(Kind::cut, labels(from, to));
}

Links::RuleId Links::isolate(const EndpointSet& who, Isolate::Way way) {
  const Kind kind = way == Isolate::Way::both ? Kind::isolate_both
                    : way == Isolate::Way::in ? Kind::isolate_in
                                              : Kind::isolate_out;
  return add(kind, labels(who));
}

Links::RuleId Links::clog(const EndpointSet& from, const EndpointSet& to) {
  return add(Kind::clog, labels(from, to));
}

Links::RuleId Links::slow(const EndpointSet& a, const EndpointSet& b, Duration by) {
  return add(Kind::slow, labels(a, b), by);
}

bool Links::undo(RuleId rule) {
  return std::erase_if(rules_, [rule](const Rule& r) { return r.id == rule; }) > 0;
}

[[gnu::always_inline]] inline bool Links::separates(Kind kind, std::uint8_t a, std::uint8_t b) {
  switch (kind) {
    case Kind::partition: return a != 0 && b != 0 && a != b;
    case Kind::cut: return (a & 1) != 0 && (b & 2) != 0;
    case Kind::isolate_both: return a != 0 || b != 0;
    case Kind::isolate_in: return b != 0;
    case Kind::isolate_out: return a != 0;
    case Kind::clog:
    case Kind::slow: return false;
  }
  return false;
}

bool Links::is_cut(std::uint32_t from, std::uint32_t to) const {
  return std::any_of(rules_.begin(), rules_.end(), [&](const Rule& rule) {
    return separates(rule.kind, rule.label[from], rule.label[to]);
  });
}

bool Links::is_clogged(std::uint32_t from, std::uint32_t to) const {
  return std::any_of(rules_.begin(), rules_.end(), [&](const Rule& rule) {
    return rule.kind == Kind::clog && (rule.label[from] & 1) != 0 && (rule.label[to] & 2) != 0;
  });
}

Duration Links::extra(std::uint32_t from, std::uint32_t to) const {
  Duration sum;
  for (const Rule& rule : rules_) {
    if (rule.kind != Kind::slow) continue;
    const auto a = rule.label[from];
    const auto b = rule.label[to];
    if (((a & 1) != 0 && (b & 2) != 0) || ((a & 2) != 0 && (b & 1) != 0)) sum = sum + rule.by;
  }
  return sum;
}

std::vector<std::pair<NodeId, NodeId>> Links::cut_links() const {
  std::vector<std::pair<NodeId, NodeId>> cut;
  if (rules_.empty() || endpoints_.size() > 64) return cut;
  for (std::uint32_t from = 0; from < endpoints_.size(); ++from) {
    for (std::uint32_t to = 0; to < endpoints_.size(); ++to) {
      if (from != to && is_cut(from, to)) cut.emplace_back(endpoints_.id(from), endpoints_.id(to));
    }
  }
  return cut;
}

std::vector<std::pair<std::string, std::string>> Links::blocked_ranges() const {
  std::vector<std::pair<std::string, std::string>> blocked;
  for (const Rule& rule : rules_) {
    const auto ranges = [&](const auto& matches) {
      std::string text;
      for (std::uint32_t n = 0; n < endpoints_.nodes; ++n) {
        if (!matches(rule.label[n])) continue;
        const std::uint32_t first = n;
        while (n + 1 < endpoints_.nodes && matches(rule.label[n + 1])) ++n;
        text += (text.empty() ? "" : " ") + std::to_string(first + 1);
        if (n > first) text += "-" + std::to_string(n + 1);
      }
      return text;
    };
    const auto block = [&](const auto& is_sender, const auto& is_receiver) {
      blocked.emplace_back(ranges(is_sender), ranges(is_receiver));
      if (blocked.back().first.empty() || blocked.back().second.empty()) blocked.pop_back();
    };
    const auto any = [](int) { return true; };
    const auto named = [](int label) { return label != 0; };
    if (rule.kind == Kind::cut || rule.kind == Kind::clog)
      block([](int label) { return (label & 1) != 0; }, [](int label) { return (label & 2) != 0; });
    if (rule.kind == Kind::isolate_both || rule.kind == Kind::isolate_out) block(named, any);
    if (rule.kind == Kind::isolate_both || rule.kind == Kind::isolate_in) block(any, named);
    if (rule.kind != Kind::partition) continue;
    const int sides = *std::max_element(rule.label.begin(), rule.label.end());
    for (int side = 1; side <= sides; ++side) {
      block([&](int label) { return label == side; },
            [&](int label) { return label != 0 && label != side; });
    }
  }
  return blocked;
}

std::vector<EndpointSet> Links::groups_of(const EndpointSet& nodes) const {
  if (rules_.empty())
    return nodes.empty() ? std::vector<EndpointSet>{} : std::vector<EndpointSet>{nodes};
  const auto are_apart = [&](std::uint32_t a, std::uint32_t b) {
    for (const Rule& rule : rules_) {
      const Kind kind = rule.kind == Kind::clog ? Kind::cut : rule.kind;
      const std::uint8_t one = rule.label[a], other = rule.label[b];
      if (separates(kind, one, other) || separates(kind, other, one)) return true;
    }
    return false;
  };
  // The nodes of each group are moved together. The others keep their order.
  EndpointSet order = nodes;
  std::vector<EndpointSet> groups;
  groups.reserve(4);
  for (auto first = order.begin(); first != order.end();) {
    auto end = first + 1;
    for (auto reached = first; reached != end; ++reached) {
      for (auto other = end; other != order.end(); ++other) {
        if (are_apart(*reached, *other)) continue;
        if (other != end) std::rotate(end, other, other + 1);
        ++end;
      }
    }
    if (!std::is_sorted(first, end)) std::sort(first, end);
    groups.emplace_back(first, end);
    first = end;
  }
  return groups;
}

bool Links::clear_cut(const std::vector<EndpointSet>& groups) const {
  if (rules_.empty()) return true;
  for (std::size_t g = 0; g < groups.size(); ++g) {
    for (std::size_t h = 0; h < groups.size(); ++h) {
      for (const auto from : groups[g]) {
        for (const auto to : groups[h]) {
          if (from == to) continue;
          if (is_cut(from, to) != (g != h)) return false;
          if (g == h && (is_clogged(from, to) || extra(from, to) != Duration(0))) return false;
        }
      }
    }
  }
  return true;
}

}  // namespace lockstep::sim
