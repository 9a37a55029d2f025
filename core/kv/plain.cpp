#include "core/kv/plain.hpp"

#include <utility>

#include "core/base/in_place.hpp"

namespace lockstep::kv {
namespace {

// Of an Operation or of a Write.
template <class Some>
Transaction transaction_of(Some& write) {
  Transaction wish;
  if (auto* put = std::get_if<Put>(&write)) {
    wish.then.push_back({Verb::put, std::move(put->key), std::move(put->value)});
  } else if (auto* append = std::get_if<Append>(&write)) {
    wish.then.push_back({Verb::append, std::move(append->key), std::move(append->value)});
  } else if (auto* gone = std::get_if<Delete>(&write)) {
    wish.then.push_back({Verb::erase, std::move(gone->key)});
  } else {
    auto& cas = std::get<CompareAndSet>(write);
    wish.conditions.push_back(cas.expected
                                  ? Condition{cas.key, Test::value_is, 0, std::move(*cas.expected)}
                                  : Condition{cas.key, Test::revision_is});
    wish.otherwise.push_back({Verb::get, cas.key});
    wish.then.push_back({Verb::put, std::move(cas.key), std::move(cas.value)});
  }
  return wish;
}

// The only one that could be it.
Write guess_at(const Transaction& wish) {
  const Step& step = wish.then.front();
  if (step.verb == Verb::erase) return Delete{step.key};
  if (step.verb == Verb::append) return Append{step.key, step.value};
  if (wish.conditions.empty()) return Put{step.key, step.value};
  const Condition& expects = wish.conditions.front();
  return CompareAndSet{step.key,
                       expects.test == Test::value_is ? std::optional(expects.value) : std::nullopt,
                       step.value};
}

}  // namespace

Plain plain_kind(const Operation& operation) {
  if (const auto* fenced = std::get_if<Fenced>(&operation))
    return std::holds_alternative<CompareAndSet>(fenced->write) ? Plain::compare_and_set
                                                                : Plain::write;
  if (needs_fencing(operation) || std::holds_alternative<Authorized>(operation)) return Plain::none;
  if (std::holds_alternative<Get>(operation)) return Plain::get;
  return std::holds_alternative<CompareAndSet>(operation) ? Plain::compare_and_set : Plain::write;
}

Plain make_action(Operation& operation, const Authorized& as) {
  const Plain kind = plain_kind(operation);
  if (kind == Plain::none) return kind;
  const auto become = [&](auto&& action) {
    operation.emplace<Authorized>(InPlace([&] {
      return Authorized{as.by, as.own_session, as.capacity, std::forward<decltype(action)>(action)};
    }));
  };
  if (auto* get = std::get_if<Get>(&operation)) {
    become(Range{{std::move(get->key)}});
  } else if (auto* fenced = std::get_if<Fenced>(&operation)) {
    Transaction wish = transaction_of(fenced->write);
    wish.fence = std::move(fenced->fence);
    become(std::move(wish));
  } else {
    become(transaction_of(operation));
  }
  return kind;
}

Operation plain_form(const Operation& operation) {
  const auto* const asked = std::get_if<Authorized>(&operation);
  const auto* const wish = asked == nullptr ? nullptr : std::get_if<Transaction>(&asked->action);
  if (wish == nullptr || wish->then.size() != 1) return operation;
  const Write write = guess_at(*wish);
  Operation plain = wish->fence ? Fenced{*wish->fence, write}
                                : std::visit([](const auto& one) { return Operation(one); }, write);
  Operation made = plain;
  make_action(made, *asked);
  return std::get<Authorized>(made).action == asked->action ? plain : operation;
}

Result plain_result(Plain kind, Result result) {
  if (kind == Plain::none) return result;
  if (auto* page = std::get_if<Page>(&result)) {
    if (page->items.empty()) return Missing{};
    return Found{std::move(page->items.front().value)};
  }
  auto* const committed = std::get_if<Committed>(&result);
  if (committed == nullptr) return result;
  if (kind != Plain::compare_and_set) return Done{};
  if (committed->succeeded) return Swapped{};
  // A serial that is used for two things is answered as the first was.
  if (committed->found.empty() || committed->found.front().revision == Revision{})
    return NotSwapped{};
  return NotSwapped{std::move(committed->found.front().value)};
}

}  // namespace lockstep::kv
