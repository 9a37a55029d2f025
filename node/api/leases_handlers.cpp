// Api, leases, and the locks that are keys of them (docs/reference/keys_api.md).
#include <algorithm>
#include <utility>

#include "node/api/api.hpp"
#include "node/api/fencing_header.hpp"
#include "node/api/responses.hpp"
#include "node/config/json_bytes.hpp"
#include "node/services/answers.hpp"

namespace lockstep::node {
namespace {

constexpr std::size_t most_keys_shown = groups::most_leased;
constexpr Duration longest_wait = seconds(60);

net::HttpResponse plainly(const kv::Result& result) { return response_of(result); }

kv::LeaseId holder_in(const net::HttpRequest& request, const ETags& etags) {
  const auto* lease = request.parameter("lease");
  if (lease == nullptr)
    throw BadRequest("a lock needs a lease: pass ?lease=ID; POST /v1/leases?ttl=30 grants one");
  return lease_in(*lease, etags);
}

net::HttpResponse lease_response(const kv::Store& store, kv::LeaseId id, kv::TokenId by,
                                 const ETags& etags, std::vector<std::string> all) {
  const kv::Roles* const roles = store.tokens().roles_of(by);
  const kv::Lease* const lease = store.leases().find(id);
  if (roles == nullptr) return response_of(kv::Refused{kv::Why::unknown_token});
  if (lease == nullptr) return response_of(kv::Refused{kv::Why::no_lease});
  if (!roles->admin && lease->owner != by && lease->owner != kv::anybody)
    return response_of(kv::Refused{kv::Why::forbidden});
  const bool more = all.size() > most_keys_shown;
  if (more) all.pop_back();
  Json keys = Json::array();
  for (const std::string& key : all) {
    if (roles->may_read(key)) put_bytes(keys.emplace_back(Json::object()), "key", key);
  }
  const Duration left = lease->ends ? *lease->ends - store.time() : lease->ttl;
  return answers::json(200, {{"lease", etags.text(id)},
                             {"ttl_seconds", lease->ttl.seconds()},
                             {"left_seconds", left.seconds()},
                             {"keys", std::move(keys)},
                             {"more", more}});
}

}  // namespace

void Api::grant_lease(Exchange& exchange) {
  if (lacks_actions(exchange)) return;
  const auto* text = exchange.request.parameter("ttl");
  const Duration ttl = ttl_in(text == nullptr ? "" : *text);
  perform(authorized(exchange.by, kv::GrantLease{ttl}), exchange,
          [this, ttl](const kv::Result& result) {
            const auto* const committed = std::get_if<kv::Committed>(&result);
            if (committed == nullptr) return response_of(result);
            return answers::json(200, {{"outcome", "done"},
                                       {"lease", etags().text(lease_granted(*committed, 0))},
                                       {"ttl_seconds", ttl.seconds()}});
          });
}

void Api::keep_alive(Exchange& exchange) {
  if (lacks_actions(exchange)) return;
  perform(authorized(exchange.by, kv::KeepAlive{lease_in(exchange.name, etags())}), exchange,
          plainly);
}

void Api::revoke_lease(Exchange& exchange) {
  if (lacks_actions(exchange)) return;
  perform(authorized(exchange.by, kv::RevokeLease{lease_in(exchange.name, etags())}), exchange,
          plainly);
}

void Api::show_lease(Exchange& exchange) {
  if (is_removed(exchange) || lacks_actions(exchange)) return;
  const kv::LeaseId id = lease_in(exchange.name, etags());
  const auto show = [this, id, by = exchange.by,
                     answer = exchange.answer](std::optional<std::vector<std::string>>&& keys) {
    if (!keys) return answer(answers::failed("timed_out"));
    answer(lease_response(driver_.replica().store(), id, by, etags(), std::move(*keys)));
  };
  reads_.wait([this, id, show](bool is_current) {
    is_current ? service().keys_of(id, show) : show(std::nullopt);
  });
}

void Api::lock(Exchange& exchange) {
  if (is_removed(exchange) || lacks_actions(exchange)) return;
  net::HttpRequest& request = exchange.request;
  const std::string key = lock_key(exchange.name);
  const auto* wait = request.parameter("wait");
  const Duration patience = wait == nullptr ? Duration{} : time_in(*wait, "wait", {}, longest_wait);
  const kv::Authorized wish = authorized(
      exchange.by,
      kv::Transaction{{{key}},
                      {{kv::Verb::put, key, std::move(request.body), holder_in(request, etags())}},
                      {{kv::Verb::get, key}}});
  if (const auto no = driver_.replica().store().tokens().refusal(wish.by, wish.action))
    return exchange.answer(response_of(*no));
  if (lacks_room()) return exchange.answer(no_room());
  try_lock(wish, net::now() + patience, exchange.answer);
}

// Each change of the lock's key is worth another try, and so is the end of the wait.
void Api::try_lock(const kv::Authorized& wish, Instant until, const net::HttpAnswer& answer) {
  submit(wish, [this, wish, until, answer](const kv::ClientReply& reply) {
    const auto* const finished = std::get_if<kv::Finished>(&reply);
    const auto* const tried =
        finished == nullptr ? nullptr : std::get_if<kv::Committed>(&finished->result);
    if (tried == nullptr) return answer(response_of(reply));
    const kv::Step& put = std::get<kv::Transaction>(wish.action).then.front();
    if (tried->succeeded || tried->found.front().lease == put.lease) {
      const kv::Fence fence = kv::fence_of_lock(
          put.key, tried->succeeded ? tried->revision : tried->found.front().revision);
      return answer(answers::json(
          200, {{"outcome", "locked"}, {"token", fence.issuer + ":" + token_text(fence.token)}}));
    }
    if (net::now() >= until) return answer(answers::json(409, {{"outcome", "held"}}));
    if (retired_ || !watchers_.has_room(wish.by))
      return answer(
          answers::failed("the lock is held, and this member cannot queue any more waiters"));
    watchers_.await(wish.by, {put.key}, tried->revision, until, [this, wish, until, answer] {
      // A client that has hung up would hold the lock without knowing.
      if (answer.is_abandoned()) return answer(answers::json(409, {{"outcome", "held"}}));
      try_lock(wish, until, answer);
    });
  });
}

void Api::unlock(Exchange& exchange) {
  if (lacks_actions(exchange)) return;
  const std::string key = lock_key(exchange.name);
  kv::Transaction wish{{{key, kv::Test::lease_is, holder_in(exchange.request, etags()).value()}},
                       {{kv::Verb::erase, key}}};
  perform(authorized(exchange.by, std::move(wish)), exchange, [](const kv::Result& result) {
    const auto* const committed = std::get_if<kv::Committed>(&result);
    if (committed == nullptr || committed->succeeded) return response_of(result);
    return refused(
        412, "that lease does not hold this lock; the lock was released, or the lease expired");
  });
}

}  // namespace lockstep::node
