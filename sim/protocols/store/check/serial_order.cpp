#include "sim/protocols/store/check/serial_order.hpp"

#include <bit>
#include <limits>
#include <string_view>

namespace lockstep::sim::store {
namespace {

struct Version {
  std::string value;
  kv::Revision revision;  // 0: its writer had no answer, and nobody has read it yet
  friend bool operator<(const Version& a, const Version& b) {
    return a.revision != b.revision ? a.revision < b.revision : a.value < b.value;
  }
};
using Model = std::map<std::string, Version>;

bool shows(Version& version, const kv::Item& item, bool with_value) {
  if (version.revision == kv::Revision()) version.revision = item.revision;
  return item.revision != kv::Revision() && item.revision == version.revision &&
         (!with_value || item.value == version.value);
}

bool holds_in(const Model& model, const kv::Condition& condition) {
  const auto found = model.find(condition.key);
  const bool is_there = found != model.end();
  // Who names a revision was told it, so a version that nobody has read has another one.
  const bool is_that = condition.number == 0
                           ? !is_there
                           : is_there && found->second.revision.value() == condition.number;
  switch (condition.test) {
    case kv::Test::revision_is: return is_that;
    case kv::Test::revision_is_not: return !is_that;
    case kv::Test::lease_is: return condition.number == 0;
    case kv::Test::value_is: return is_there && found->second.value == condition.value;
  }
  return false;
}

// `told`: null where there is no answer to explain.
bool explains(Model& model, const kv::Transaction& wish, const kv::Committed* told) {
  const bool succeeds = std::all_of(wish.conditions.begin(), wish.conditions.end(),
                                    [&](const auto& one) { return holds_in(model, one); });
  if (told != nullptr && told->succeeded != succeeds) return false;
  std::size_t reads = 0;
  for (const kv::Step& step : succeeds ? wish.then : wish.otherwise) {
    if (step.verb == kv::Verb::erase) {
      model.erase(step.key);
    } else if (step.verb != kv::Verb::get) {
      Version& version = model[step.key];
      if (step.verb == kv::Verb::put) version.value.clear();
      version.value += step.value;
      version.revision = told != nullptr ? told->revision : kv::Revision();
    } else if (told != nullptr) {
      if (reads == told->found.size()) return false;
      const kv::Item& item = told->found[reads++];
      const auto found = model.find(step.key);
      if (found == model.end() ? item != kv::Item() : !shows(found->second, item, true))
        return false;
    }
  }
  return told == nullptr || reads == told->found.size();
}

bool explains(Model& model, const kv::Range& range, const kv::Page& page) {
  std::size_t count = 0;
  bool has_more = false;
  for (auto& [key, version] : model) {
    if (!range.span.has(key) || key <= range.after) continue;
    has_more = page.more_after && key > *page.more_after;
    if (has_more) break;
    if (++count > page.count) return false;
    if (range.detail == kv::Detail::count) continue;
    if (count > page.items.size()) return false;
    const kv::Item& item = page.items[count - 1];
    if (range.span.is_prefix && item.key != key) return false;
    if (!shows(version, item, range.detail == kv::Detail::values)) return false;
  }
  return count == page.count && has_more == page.more_after.has_value();
}

class OrderSearch {
 public:
  OrderSearch(std::span<const Call* const> calls, std::uint64_t most_steps);

  void judge(Findings& findings);

 private:
  using Set = std::uint64_t;  // a bit an entry
  struct Entry {
    const Call* call;
    bool is_open;
    std::uint64_t rank = 0;  // the lower, the sooner it is tried
    Set behind = 0;          // those that were answered before it was sent
  };
  // A value that nothing but appends have made.
  struct Grown {
    Set reader;
    const std::string* key;
    const std::string* value;
  };

  [[nodiscard]] std::uint64_t rank_of(const Entry& entry) const;
  [[nodiscard]] std::optional<kv::Revision> first_seen(const std::string& value) const;
  void note_what_grows();
  [[nodiscard]] bool can_grow_into_reads(Set placed, const Model& model) const;
  [[nodiscard]] bool completes(Set placed, const Model& model);

  std::vector<Entry> entries_;
  std::vector<Grown> grown_;
  Set answered_ = 0, furthest_ = 0;
  std::set<std::pair<Set, Model>> dead_ends_;
  std::uint64_t steps_left_;
};

OrderSearch::OrderSearch(std::span<const Call* const> calls, std::uint64_t most_steps)
    : steps_left_(most_steps) {
  const Call* const cut = calls.size() > longest_searched ? calls[longest_searched] : nullptr;
  for (const Call* call : calls.first(std::min(calls.size(), longest_searched))) {
    const bool writes = call->asks<kv::Transaction>() != nullptr;
    const bool counts = call->got<kv::Committed>() != nullptr || call->got<kv::Page>() != nullptr;
    const bool is_open = call->is_open() || (counts && cut != nullptr && cut->sent < call->ended);
    if (is_open ? writes : counts) entries_.push_back({call, is_open});
  }
  for (Entry& entry : entries_) entry.rank = rank_of(entry);
  std::stable_sort(entries_.begin(), entries_.end(),
                   [](const Entry& a, const Entry& b) { return a.rank < b.rank; });
  for (std::size_t i = 0; i < entries_.size(); ++i) {
    if (entries_[i].is_open) continue;
    answered_ |= Set{1} << i;
    for (Entry& later : entries_) {
      if (entries_[i].call->ended < later.call->sent) later.behind |= Set{1} << i;
    }
  }
  note_what_grows();
}

std::optional<kv::Revision> OrderSearch::first_seen(const std::string& value) const {
  std::optional<kv::Revision> first;
  const auto look_at = [&](const std::vector<kv::Item>& items) {
    for (const kv::Item& item : items) {
      if (item.value.find(value) != std::string::npos && (!first || item.revision < *first))
        first = item.revision;
    }
  };
  for (const Entry& entry : entries_) {
    if (const auto* committed = entry.call->got<kv::Committed>()) look_at(committed->found);
    if (const auto* page = entry.call->got<kv::Page>()) look_at(page->items);
  }
  return first;
}

// A write that nobody saw comes last, a deletion just before: it may explain an absent key.
std::uint64_t OrderSearch::rank_of(const Entry& entry) const {
  if (const auto* page = entry.call->got<kv::Page>()) return 2 * page->revision.value() + 1;
  if (const auto* told = entry.call->got<kv::Committed>()) return 2 * told->revision.value();
  constexpr std::uint64_t last = std::numeric_limits<std::uint64_t>::max();
  std::uint64_t rank = last;
  const auto& wish = *entry.call->asks<kv::Transaction>();
  for (const auto* branch : {&wish.then, &wish.otherwise}) {
    for (const kv::Step& step : *branch) {
      if (step.verb == kv::Verb::erase) rank = std::min(rank, last - 1);
      if (step.value.empty()) continue;
      if (const auto seen = first_seen(step.value)) rank = std::min(rank, 2 * seen->value());
    }
  }
  return rank;
}

void OrderSearch::note_what_grows() {
  std::set<std::string_view> replaced;
  for (const Entry& entry : entries_) {
    const auto* const wish = entry.call->asks<kv::Transaction>();
    if (wish == nullptr) continue;
    for (const auto* branch : {&wish->then, &wish->otherwise}) {
      for (const kv::Step& step : *branch) {
        if (step.verb == kv::Verb::put || step.verb == kv::Verb::erase) replaced.insert(step.key);
      }
    }
  }
  for (std::size_t i = 0; i < entries_.size(); ++i) {
    const auto* const steps = entries_[i].call->steps_taken();
    if (entries_[i].is_open || steps == nullptr) continue;
    const auto& found = entries_[i].call->got<kv::Committed>()->found;
    auto item = found.begin();
    for (const kv::Step& step : *steps) {
      if (step.verb != kv::Verb::get || item == found.end()) continue;
      if (!replaced.contains(step.key)) grown_.push_back({Set{1} << i, &step.key, &item->value});
      ++item;
    }
  }
}

// Without this, appends that had no answer are tried in all their orders.
bool OrderSearch::can_grow_into_reads(Set placed, const Model& model) const {
  return std::all_of(grown_.begin(), grown_.end(), [&](const Grown& read) {
    if ((placed & read.reader) != 0) return true;
    const auto found = model.find(*read.key);
    return found == model.end() || read.value->starts_with(found->second.value);
  });
}

bool OrderSearch::completes(Set placed, const Model& model) {
  if ((answered_ & ~placed) == 0) return true;
  if (std::popcount(placed & answered_) > std::popcount(furthest_)) furthest_ = placed & answered_;
  if (!dead_ends_.empty() && dead_ends_.contains({placed, model})) return false;
  for (std::size_t i = 0; i < entries_.size() && steps_left_ > 0; ++i) {
    const Entry& entry = entries_[i];
    const Set with_it = placed | Set{1} << i;
    if (with_it == placed || (entry.behind & ~placed) != 0) continue;
    --steps_left_;
    const Call& call = *entry.call;
    Model next = model;
    const auto* const wish = call.asks<kv::Transaction>();
    const bool fits =
        wish != nullptr ? explains(next, *wish, entry.is_open ? nullptr : call.got<kv::Committed>())
                        : explains(next, *call.asks<kv::Range>(), *call.got<kv::Page>());
    if (fits && can_grow_into_reads(with_it, next) && completes(with_it, next)) return true;
  }
  dead_ends_.emplace(placed, model);
  return false;
}

void OrderSearch::judge(Findings& findings) {
  if (completes(0, {})) {
    findings.searched += static_cast<std::uint64_t>(std::popcount(answered_));
    return;
  }
  const Call& stuck =
      *entries_[static_cast<std::size_t>(std::countr_zero(answered_ & ~furthest_))].call;
  const std::string text = "the longest valid order covers " +
                           std::to_string(std::popcount(furthest_)) + " of " +
                           std::to_string(std::popcount(answered_)) + " responses on those keys";
  if (steps_left_ == 0)
    findings.undecided = "the search gave up near " + named(stuck) + "; " + text;
  else
    findings.broke("strict serializability",
                   "no serial order can continue with " + named(stuck) + "; " + text,
                   stuck.ended.at);
}

}  // namespace

void search_serial_order(std::span<const Call* const> calls, std::uint64_t most_steps,
                         Findings& findings) {
  OrderSearch(calls, most_steps).judge(findings);
}

}  // namespace lockstep::sim::store
