#include "sim/protocols/store/jobs/tokens.hpp"

#include <charconv>
#include <utility>

#include "core/base/sha256.hpp"

namespace lockstep::sim::store {
namespace {

// Its value is "<id> <label>".
std::string latest_token(const Wish& wish) { return "token/" + wish.key; }

kv::TokenId token_in(const std::string& value) {
  std::uint64_t id = 0;
  std::from_chars(value.data(), value.data() + value.size(), id);
  return kv::TokenId(id);
}

kv::Action draw_deed(Hands hands) {
  const std::string own = "own/" + hands.wish.key, shown = "shown/" + hands.wish.key;
  const kv::Step put{kv::Verb::put, own, hands.tag()};
  switch (hands.random.below(8)) {
    case 0: return kv::Range{{own}};
    case 1: return kv::Range{{"shown/", true}};
    case 2: return kv::Transaction{.then = {put}, .ttl = hands.desk.habits.ttl};
    case 3: return kv::Transaction{.then = {{kv::Verb::get, shown}, put}};
    // Each of these is beyond its roles.
    case 4: return kv::Range{{"own", true}};
    case 5: return kv::Transaction{.then = {put, {kv::Verb::append, shown, put.value}}};
    case 6: return kv::Transaction{.then = {put}, .otherwise = {{kv::Verb::put, shown, put.value}}};
    default: return kv::Transaction{{{latest_token(hands.wish), kv::Test::revision_is_not}}, {put}};
  }
}

}  // namespace

Move RevokeJob::begin(Hands hands) {
  label_ = hands.tag();
  return hands.ask(kv::AddToken{{label_, sha256(label_), {.read = {"shown/"}, .write = {"own/"}}}});
}

Move RevokeJob::hear(Hands hands, const kv::Result& result) {
  const auto* const committed = std::get_if<kv::Committed>(&result);
  if (committed == nullptr || stage_ == Stage::trying) return finished();
  if (stage_ == Stage::adding) {
    stage_ = Stage::replacing;
    const std::string key = latest_token(hands.wish);
    const std::string value = std::to_string(committed->revision.value()) + " " + label_;
    return hands.ask(kv::Transaction{.then = {{kv::Verb::get, key}, {kv::Verb::put, key, value}}});
  }
  if (stage_ == Stage::replacing) {
    if (committed->found.empty() || committed->found.front().value.empty()) return finished();
    stage_ = Stage::revoking;
    const std::string& before = committed->found.front().value;
    replaced_ = token_in(before);
    return hands.ask(kv::RevokeToken{before.substr(before.find(' ') + 1)});
  }
  stage_ = Stage::trying;
  return Ask{{.by = replaced_, .action = draw_deed(hands)}, {}};
}

Move UseJob::begin(Hands hands) { return hands.ask(kv::Range{{latest_token(hands.wish)}}); }

Move UseJob::hear(Hands hands, const kv::Result& result) {
  const auto* const page = std::get_if<kv::Page>(&result);
  if (std::exchange(has_read, true) || page == nullptr || page->items.empty()) return finished();
  const kv::TokenId by = hands.one_in(6) ? kv::anybody : token_in(page->items.front().value);
  return Ask{{.by = by, .action = draw_deed(hands)},
             hands.random.between(Duration(), hands.desk.habits.ttl / 2)};
}

}  // namespace lockstep::sim::store
