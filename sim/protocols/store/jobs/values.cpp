#include "sim/protocols/store/jobs/values.hpp"

namespace lockstep::sim::store {
namespace {

// The first entry of a log grants none.
constexpr kv::LeaseId no_such_lease{1};

std::string register_of(const Wish& wish) { return std::string(folder::registers) + wish.key; }

Move swap_from(Hands hands, const kv::Item& item) {
  const bool is_there = item.revision != kv::Revision();
  if (hands.wish.expected != (is_there ? std::optional(item.value) : std::nullopt))
    return finished(kv::NotSwapped{});
  const std::string key = register_of(hands.wish);
  return hands.ask(
      kv::Transaction{.conditions = {{key, kv::Test::revision_is, item.revision.value()}},
                      .then = {{kv::Verb::put, key, hands.wish.value}},
                      .otherwise = {{kv::Verb::get, key}}});
}

std::vector<kv::Step> draw_list_steps(Hands hands, const std::string& lists) {
  std::vector<kv::Step> steps;
  for (std::uint64_t left = 1 + hands.random.below(4); left > 0; --left) {
    kv::Step& step = steps.emplace_back();
    step.key = lists + (steps.size() == 1 ? hands.wish.key : hands.some_key());
    if (hands.one_in(2)) continue;
    step.verb = kv::Verb::append;
    step.value = hands.tag() + " ";
  }
  return steps;
}

}  // namespace

Move RegisterJob::begin(Hands hands) {
  const Wish& wish = hands.wish;
  const std::string key = register_of(wish);
  if (wish.verb == "put")
    return hands.ask(kv::Transaction{.then = {{kv::Verb::put, key, wish.value}}});
  if (wish.verb == "delete")
    return hands.ask(kv::Transaction{.then = {{kv::Verb::get, key}, {kv::Verb::erase, key}}});
  return hands.ask(kv::Range{{key}});
}

Move RegisterJob::hear(Hands hands, const kv::Result& result) {
  if (const auto* page = std::get_if<kv::Page>(&result)) {
    if (hands.wish.verb == "cas")
      return swap_from(hands, page->items.empty() ? kv::Item() : page->items.front());
    return page->items.empty() ? finished(kv::Missing{})
                               : finished(kv::Found{page->items.front().value});
  }
  const auto* const committed = std::get_if<kv::Committed>(&result);
  if (committed == nullptr) return turned_down();
  if (hands.wish.verb != "cas") return finished();
  if (committed->succeeded) return finished(kv::Swapped{});
  // Another revision may have the same value.
  return committed->found.empty() ? turned_down() : swap_from(hands, committed->found.front());
}

Move SetJob::begin(Hands hands) {
  const std::string set = std::string(folder::sets) + hands.wish.key + "/";
  if (hands.wish.verb == "add")
    return hands.ask(
        kv::Transaction{.then = {{kv::Verb::put, set + hands.tag(), hands.wish.value}}});
  range.span = {set, true};
  range.detail = static_cast<kv::Detail>(hands.random.below(enumerator_count(kv::Detail())));
  range.limit = static_cast<std::uint32_t>(1 + hands.random.below(8));
  return hands.ask(range);
}

Move SetJob::hear(Hands hands, const kv::Result& result) {
  if (std::holds_alternative<kv::Refused>(result)) return turned_down();
  const auto* const page = std::get_if<kv::Page>(&result);
  if (page == nullptr || !page->more_after) return finished();
  range.after = *page->more_after;
  range.limit = std::min(4 * range.limit, kv::most_listed);
  return hands.ask(range);
}

Move AppendJob::begin(Hands hands) {
  const std::string lists =
      std::string(folder::lists) + std::to_string(hands.wish.id / wishes_a_folder) + "/";
  kv::Transaction wish{.then = draw_list_steps(hands, lists)};
  if (hands.one_in(4)) {
    for (std::uint64_t left = 1 + hands.random.below(2); left > 0; --left) {
      const kv::Test test = hands.one_in(2) ? kv::Test::revision_is : kv::Test::revision_is_not;
      wish.conditions.push_back({lists + hands.some_key(), test, 0});
    }
    wish.otherwise = draw_list_steps(hands, lists);
  } else if (hands.one_in(10)) {
    wish.then.push_back({kv::Verb::put, lists + "never", "", no_such_lease});
  }
  return hands.ask(std::move(wish));
}

}  // namespace lockstep::sim::store
