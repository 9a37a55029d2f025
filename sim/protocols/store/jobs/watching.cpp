#include "sim/protocols/store/jobs/watching.hpp"

#include <algorithm>
#include <utility>

namespace lockstep::sim::store {
namespace {

constexpr std::uint32_t keys_loaded = 16;

}  // namespace

Move WriteJob::begin(Hands hands) {
  kv::Transaction wish;
  for (std::uint64_t left = 1 + hands.random.below(3); left > 0; --left) {
    const std::string key =
        std::string(folder::watched) + (wish.then.empty() ? hands.wish.key : hands.some_key());
    if (hands.one_in(5)) {
      wish.then.push_back({kv::Verb::get, key});
      wish.then.push_back({kv::Verb::erase, key});
    } else {
      const kv::Verb verb = hands.one_in(4) ? kv::Verb::append : kv::Verb::put;
      wish.then.push_back({verb, key, hands.tag() + " "});
    }
  }
  return hands.ask(std::move(wish));
}

Move WriteJob::hear(Hands /*hands*/, const kv::Result& result) {
  return std::holds_alternative<kv::Committed>(result) ? finished() : turned_down();
}

Move WatchJob::begin(Hands hands) {
  span = {std::string(folder::watched), true};
  if (hands.one_in(3))
    span.key.clear();
  else if (hands.one_in(4))
    span = {span.key + hands.wish.key, false};
  const auto known = hands.desk.followed.find(span.key);
  if (known == hands.desk.followed.end())
    return hands.ask(kv::Range{.span = span, .limit = keys_loaded});
  has_followed = true;
  return hands.ask(kv::Follow{span, known->second});
}

Move WatchJob::hear(Hands hands, const kv::Result& result) {
  if (const auto* refused = std::get_if<kv::Refused>(&result)) {
    if (refused->why != kv::Why::too_old) return turned_down();
    return hands.ask(kv::Range{.span = span, .limit = keys_loaded});
  }
  kv::Revision& upto = hands.desk.followed[span.key];
  if (const auto* followed = std::get_if<kv::Followed>(&result))
    upto = std::max(upto, followed->upto);
  if (const auto* page = std::get_if<kv::Page>(&result)) upto = std::max(upto, page->revision);
  if (std::exchange(has_followed, true)) return finished();
  return hands.ask(kv::Follow{span, upto});
}

}  // namespace lockstep::sim::store
