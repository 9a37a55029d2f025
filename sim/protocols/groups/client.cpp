#include "sim/protocols/groups/client.hpp"

#include <sstream>
#include <string>
#include <vector>

#include "core/base/digest.hpp"
#include "core/base/overloaded.hpp"
#include "sim/protocols/raft/clients.hpp"

namespace lockstep::sim::sharded {
namespace {

// Lists are left for fresh ones, so that reads stay small.
constexpr std::uint64_t wishes_a_list = 256;

}  // namespace

kv::Transaction transaction_of(const store::Wish& wish, std::uint32_t keys) {
  const std::string list = "/" + std::to_string(wish.id / wishes_a_list);
  kv::Transaction made;
  const auto add = [&](const std::string& key, bool appends) {
    const std::string element =
        std::to_string(wish.id) + "." + std::to_string(made.then.size()) + " ";
    made.then.push_back(
        {appends ? kv::Verb::append : kv::Verb::get, key + list, appends ? element : ""});
  };
  if (wish.key.find(' ') != std::string::npos) {
    for (const bool appends : {true, false}) {
      std::istringstream named(wish.key);
      for (std::string key; named >> key;) add(key, appends);
    }
    return made;
  }
  // By its value, so that it does the same when a shrunk script has lost the lines around it.
  Digest value;
  value.bytes(wish.value);
  Random random(value.value());
  for (std::uint64_t left = 1 + random.below(4); left > 0; --left) {
    const std::string other = "k" + std::to_string(1 + random.below(keys));
    add(made.then.empty() ? wish.key : other, random.below(2) == 0);
  }
  return made;
}

void Client::step(Instant now, const Event<Alphabet>& event, Out& out) {
  kv::Client::Out effects;
  std::visit(
      Overloaded{
          [&](const Requested<store::Wish>& asked) {
            kv::Operation operation = begin(asked.id, asked.request, out);
            caller_.step(now, Requested<kv::Operation>{asked.id, std::move(operation)}, effects);
          },
          [&](const auto& other) { caller_.step(now, other, effects); }},
      event);
  for (std::size_t place = 0; place < effects.size(); ++place) {
    auto effect = std::move(effects[place]);  // more may come
    if (const auto* answer = std::get_if<Answer<kv::ClientReply>>(&effect)) {
      if (auto next = go_on(*answer, out)) {
        caller_.step(now, Requested<kv::Operation>{answer->id, *std::move(next)}, effects);
        continue;
      }
      end(*answer, out);
    }
    std::visit(Overloaded{[](Notify<Nothing>& /*none*/) {},
                          [&](auto& same) { out.emplace_back(std::move(same)); }},
               effect);
  }
}

kv::Operation Client::meet(RequestId id, std::uint64_t wish, Meetings::Call call, Out& out) {
  meeting_[id] = {wish, call.number};
  out.emplace_back(Notify<Alphabet::Notice>{store::Called{call.number, call.asked}});
  return std::move(call.asked);
}

std::optional<kv::Operation> Client::go_on(const Answer<kv::ClientReply>& answer, Out& out) {
  const auto open = meeting_.extract(answer.id);
  if (!open) return std::nullopt;
  const auto [wish, number] = open.mapped();
  out.emplace_back(Notify<Alphabet::Notice>{store::Replied{number, answer.reply}});
  auto next = meetings_.next(wish, answer.reply);
  return next ? std::optional(meet(answer.id, wish, *std::move(next), out)) : std::nullopt;
}

kv::Operation Client::begin(RequestId id, const store::Wish& wish, Out& out) {
  if (wish.verb == "meet") return meet(id, wish.id, meetings_.begin(wish), out);
  if (wish.verb != "transact") {
    HistoryOperation plain;
    plain.verb = wish.verb;
    plain.key = wish.key;
    plain.value = wish.value;
    plain.expected = wish.expected;
    return operation_of(plain);
  }
  const kv::Transaction made = transaction_of(wish, keys_);
  const kv::Authorized call{.action = made};
  out.emplace_back(Notify<Alphabet::Notice>{store::Called{id.value(), call}});
  // Reads take another way, which has to respect locks too.
  const bool is_get = made.then.size() == 1 && made.then.front().verb == kv::Verb::get;
  on_lists_[id] = is_get;
  return is_get ? kv::Operation(kv::Get{made.then.front().key}) : call;
}

void Client::end(const Answer<kv::ClientReply>& answer, Out& out) {
  const auto open = on_lists_.extract(answer.id);
  if (!open) return;
  kv::ClientReply reply = answer.reply;
  if (auto* finished = std::get_if<kv::Finished>(&reply); finished != nullptr && open.mapped()) {
    const auto* const found = std::get_if<kv::Found>(&finished->result);
    const kv::Item item =
        found != nullptr ? kv::Item{{}, found->value, kv::Revision(1), {}} : kv::Item{};
    finished->result = kv::Committed{{}, true, {item}};
  }
  out.emplace_back(Notify<Alphabet::Notice>{store::Replied{answer.id.value(), std::move(reply)}});
}

}  // namespace lockstep::sim::sharded
