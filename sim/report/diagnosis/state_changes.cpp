#include "sim/report/diagnosis/state_changes.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <utility>

#include "sim/report/diagnosis/trace_text.hpp"

namespace lockstep::sim::diagnosis {
namespace {

constexpr std::size_t short_value = 24;  // is shown whole, before and after
constexpr std::size_t long_value = 64;   // is shortened

// Compares lists of numbers, such as ballots, by their first difference.
bool has_fallen(const ValueTree& before, const ValueTree& after) {
  if (before.bracket == 0) {
    const auto old = leading_number(before.head), now = leading_number(after.head);
    return old && now && *now < *old && before.head.find(' ') == std::string::npos;
  }
  if (before.items.size() != after.items.size() || before.has_keys()) return false;
  const auto [old, now] = std::ranges::mismatch(before.items, after.items);
  return old != before.items.end() && has_fallen(*old, *now);
}

// A trace has "...", "20 items" or "... 20 items" in place of what it leaves out.
bool is_omission(const ValueTree& item) {
  return item.key.empty() && (item.head == "..." || item.head.ends_with(" items"));
}

// The items of `own` that `other` lacks. Items with a key are compared by their keys.
ValueTree only_in(const ValueTree& own, const ValueTree& other) {
  ValueTree rest{.bracket = own.bracket};
  std::vector<const ValueTree*> unmatched;
  unmatched.reserve(other.items.size());
  for (const ValueTree& item : other.items) unmatched.push_back(&item);
  for (const ValueTree& item : own.items) {
    if (is_omission(item)) continue;
    const auto match = std::ranges::find_if(unmatched, [&](const ValueTree* one) {
      return item.key.empty() ? *one == item : one->key == item.key;
    });
    if (match == unmatched.end()) {
      rest.items.push_back(item);
    } else {
      unmatched.erase(match);
    }
  }
  return rest;
}

bool is_abbreviated(const ValueTree& value) {
  return std::ranges::any_of(value.items, is_omission);
}

bool is_folded(const ValueTree& value) { return value.items.size() == 1 && is_abbreviated(value); }

std::string replacement_text(const ValueTree& before, const ValueTree& after) {
  return fmt::format("={}→{}", before.text(short_value), after.text(long_value));
}

// For a collection that has gained or lost items.
std::string membership_text(const ValueTree& before, const ValueTree& after, const ValueTree& added,
                            const ValueTree& removed) {
  const bool adds = !added.items.empty(), removes = !removed.items.empty();
  if (std::max(before.text().size(), after.text().size()) <= short_value)
    return replacement_text(before, after);
  // A list that is replaced as a whole is usually a newer certificate.
  if (adds && removed.items.size() == before.items.size()) return "=" + after.text(long_value);
  if (adds == removes) return replacement_text(before, after);
  return adds ? "+=" + added.text(long_value) : "-=" + removed.text(long_value);
}

std::string whole_text(const StateChange& change) {
  if (change.parts.empty()) return change.text;
  return fmt::format("{}{{{}}}", change.text, fmt::join(change.parts, " "));
}

// Empty if not even one part fits.
std::string text_within(StateChange change, std::size_t width) {
  while (columns_of(whole_text(change)) > width) {
    if (!change.parts.empty() && change.parts.back() == "…") change.parts.pop_back();
    if (change.parts.size() < 2) return {};
    change.parts.back() = "…";
  }
  return whole_text(change);
}

// Continues `change.text`, which names the changed value.
void describe_change(const ValueTree& before, const ValueTree& after, StateChange& change) {
  change.falls = change.falls || has_fallen(before, after);
  if (before.bracket == 0 || before.bracket != after.bracket || before.head != after.head) {
    change.text += replacement_text(before, after);
    return;
  }
  std::vector<StateChange> inner;
  for (const ValueTree& item : after.items) {
    const ValueTree* old = item.key.empty() ? nullptr : before.find(item.key);
    if (old == nullptr || *old == item || is_folded(*old) != is_folded(item)) continue;
    describe_change(*old, item, inner.emplace_back(StateChange{{}, std::string(item.name())}));
    change.falls = change.falls || inner.back().falls;
    change.removes = change.removes || inner.back().removes;
  }
  ValueTree added = only_in(after, before), removed = only_in(before, after);
  // Items also enter and leave the part of a long collection that a trace shows.
  if (is_abbreviated(after) && !added.items.empty()) removed.items.clear();
  if (is_abbreviated(before) && !removed.items.empty()) added.items.clear();
  change.removes =
      change.removes || (!removed.items.empty() && after.items.size() < before.items.size());
  if (inner.empty()) {
    change.text += membership_text(before, after, added, removed);
  } else if (inner.size() == 1 && added.items.empty() && removed.items.empty()) {
    change.text += "." + inner.front().text;
    change.parts = inner.front().parts;
  } else {
    for (const StateChange& one : inner) change.parts.push_back(whole_text(one));
    for (const ValueTree& item : added.items)
      change.parts.push_back("+" + item.key + item.text(long_value));
    for (const ValueTree& item : removed.items)
      change.parts.push_back("-" + item.key + item.text(short_value));
    std::ranges::stable_sort(change.parts, {}, &std::string::size);
  }
}

std::string words_without_key(const ValueTree& state) {
  std::string words;
  for (const ValueTree& item : state.items) {
    if (item.key.empty()) words.append(words.empty() ? "" : " ").append(item.text(long_value));
  }
  return words;
}

}  // namespace

std::vector<StateChange> state_changes(std::string_view before, std::string_view after) {
  if (before == after) return {};
  const ValueTree old = read_state(before), now = read_state(after), absent{.head = "(absent)"};
  std::vector<StateChange> changes;
  const auto compare = [&](const ValueTree& field, const ValueTree& from, const ValueTree& to) {
    if (from == to) return;
    StateChange change{std::string(field.name()), std::string(field.name())};
    if (&from == &absent) {
      change.text += "=" + to.text(long_value);
    } else {
      describe_change(from, to, change);
    }
    changes.push_back(std::move(change));
  };
  for (const ValueTree& field : now.items) {
    const ValueTree* from = old.find(field.key);
    if (!field.key.empty()) compare(field, from != nullptr ? *from : absent, field);
  }
  for (const ValueTree& field : old.items) {
    if (!field.key.empty() && now.find(field.key) == nullptr) compare(field, field, absent);
  }
  std::ranges::stable_sort(changes, {},
                           [](const StateChange& one) { return whole_text(one).size(); });
  if (const auto from = words_without_key(old), to = words_without_key(now); from != to)
    changes.insert(changes.begin(), {"", from + "→" + to});
  return changes;
}

std::string changes_text(const std::vector<StateChange>& changes, std::size_t width) {
  std::vector<std::string> texts, left_out;
  std::size_t room = width;
  for (const StateChange& change : changes) {
    std::string text = text_within(change, room);
    if (text.empty()) {
      left_out.push_back(change.field + "=…");
      continue;
    }
    room -= std::min(room, columns_of(text) + 1);
    texts.push_back(std::move(text));
  }
  if (texts.empty() && !changes.empty()) {
    texts.push_back(fitted(whole_text(changes.front()), width));
    left_out.erase(left_out.begin());
  }
  constexpr std::size_t most_named = 2;
  if (left_out.size() > most_named) {
    left_out.resize(most_named);
    left_out.back() = "…";
  }
  texts.insert(texts.end(), left_out.begin(), left_out.end());
  return fmt::format("{}", fmt::join(texts, " "));
}

ValueTree differing_parts(const ValueTree& own, const std::vector<const ValueTree*>& all,
                          std::string_view message) {
  if (!own.has_keys()) return own;
  ValueTree kept{own.key, own.head, own.bracket};
  for (const ValueTree& item : own.items) {
    std::vector<const ValueTree*> others;
    for (const ValueTree* one : all) {
      if (const ValueTree* other = one->find(item.key)) others.push_back(other);
    }
    const bool is_mentioned =
        item.name().size() > 2 && message.find(item.name()) != std::string_view::npos;
    if (is_mentioned || item.key.empty() || others.size() < all.size()) {
      kept.items.push_back(item);
    } else if (std::ranges::any_of(others, [&](const ValueTree* one) { return *one != item; })) {
      kept.items.push_back(differing_parts(item, others, {}));
    }
  }
  if (kept.items.size() < own.items.size()) kept.items.push_back({.head = "…"});
  return kept;
}

}  // namespace lockstep::sim::diagnosis
