// Api, for client machines (core/kv/client.hpp): their requests and the replies, as they are
// encoded.
#include <fmt/format.h>

#include <utility>

#include "core/wire/codec.hpp"
#include "node/api/api.hpp"
#include "node/api/responses.hpp"
#include "node/services/answers.hpp"

namespace lockstep::node {
namespace {

// Well within what a client machine waits for one attempt.
constexpr Duration follow_patience = milliseconds(250);

// Anybody could grant itself a token, or write under one without a trace in the audit trail; and
// an access token is made where its fields are looked at.
void refuse_what_has_a_call(const kv::Operation& operation) {
  const auto* const asked = std::get_if<kv::Authorized>(&operation);
  if (is_critical(operation))
    throw BadRequest(
        "fencing tokens are not accepted here; send Fencing-Token with a write to /v1/kv");
  if (asked != nullptr && std::holds_alternative<kv::AddToken>(asked->action))
    throw BadRequest("tokens are added by POST /v1/admin/tokens");
  if (asked != nullptr && (std::holds_alternative<kv::GrantBoundLease>(asked->action) ||
                           std::holds_alternative<kv::UnbindLease>(asked->action)))
    throw BadRequest("only members manage bound leases; send a transaction with a ttl instead");
  const std::string& key = key_in(operation);
  if (asked == nullptr && (key.empty() || key.size() > kv::longest_key))
    throw BadRequest(fmt::format("a key has 1 to {} bytes", kv::longest_key));
}

}  // namespace

void Api::run_encoded(Exchange& exchange) {
  if (is_removed(exchange)) return;
  const net::HttpAnswer& answer = exchange.answer;
  // A request that is meant for the leader is relayed: its client may have no other way there.
  const NodeId leader = driver_.raft().leader();
  const std::string* const meant = exchange.request.parameter("member");
  const bool relays =
      meant != nullptr && leader != nobody && *meant == std::to_string(leader.value());
  const NodeId at = relays ? leader : config_.id;
  auto request = wire::decode<kv::Request>(exchange.request.body);
  auto* const wish = request ? std::get_if<kv::ClientRequest>(&*request) : nullptr;
  if (wish == nullptr && !(request && std::holds_alternative<kv::OpenSession>(*request)))
    throw BadRequest("the body is not a kv::Request that this version can decode");
  if (!service().needs_leader() && lacks_actions(exchange)) return;
  if (wish == nullptr) return ask_encoded(at, *std::move(request), kv::Plain::none, answer);
  refuse_what_has_a_call(wish->operation);
  if (const auto* given = std::get_if<kv::Authorized>(&wish->operation);
      given != nullptr && std::holds_alternative<kv::Procedure>(given->action) &&
      !service().unsupported(Feature::groups).empty())
    throw BadRequest("procedures require a sharded cluster");
  if (std::holds_alternative<kv::Authorized>(wish->operation) && lacks_actions(exchange)) return;
  if (!has_actions()) return ask_encoded(at, *std::move(request), kv::Plain::none, answer);

  const kv::Plain plain = make_action(wish->operation, {});
  auto& asked = std::get<kv::Authorized>(wish->operation);
  asked = authorized(exchange.by, std::move(asked.action));
  asked.own_session = true;
  const auto no = driver_.replica().store().tokens().refusal(asked.by, asked.action);
  if (no) return answer(response_of(*no));
  if (const std::size_t bytes = large_bytes_read(wish->operation); bytes != 0) {
    const auto ask = [this, at, plain, later = *request](const net::HttpAnswer& in_turn) {
      ask_encoded(at, later, plain, in_turn);
    };
    return large_reads_.add(net::now(), answer, ask, bytes);
  }
  const auto ask_in_turn = [this, at](const kv::Request& read, const net::HttpAnswer& to) {
    pages_.add(net::now(), to, [this, at, read](const net::HttpAnswer& in_turn) {
      ask_encoded(at, read, kv::Plain::none, in_turn);
    });
  };
  const auto* const range = std::get_if<kv::Range>(&asked.action);
  const auto* const follow = std::get_if<kv::Follow>(&asked.action);
  if (follow == nullptr && (range == nullptr || !range->span.is_prefix))
    return ask_encoded(at, *std::move(request), plain, answer);
  if (follow == nullptr || (!driver_.leads() && service().needs_leader()) || retired_ ||
      !watchers_.has_room(asked.by))
    return ask_in_turn(*request, answer);
  watchers_.await(asked.by, follow->span, follow->after, net::now() + follow_patience,
                  [ask_in_turn, later = *request, answer] { ask_in_turn(later, answer); });
}

void Api::ask_encoded(NodeId at, kv::Request request, kv::Plain plain,
                      const net::HttpAnswer& answer) {
  const auto* const wish = std::get_if<kv::ClientRequest>(&request);
  const bool knows_actions = wish != nullptr && plain == kv::Plain::none &&
                             std::holds_alternative<kv::Authorized>(wish->operation);
  service().ask_once(
      at, std::move(request), [answer, plain, knows_actions](std::optional<kv::Reply>&& reply) {
        if (!reply) return answer(answers::unknown("timed_out"));
        // Clients of older versions know no such replies, but what a refusal means.
        if (std::holds_alternative<kv::TooLarge>(*reply)) return answer(response_of(*reply));
        if (auto* completed = std::get_if<kv::Completed>(&*reply)) {
          if (!knows_actions && std::holds_alternative<kv::Refused>(completed->result))
            return answer(response_of(completed->result));
          completed->result = kv::plain_result(plain, std::move(completed->result));
        }
        net::HttpResponse response{200, "application/octet-stream", {}, {}};
        wire::encode(*reply, response.body);
        answer(std::move(response));
      });
}

}  // namespace lockstep::node
