// Api, several keys: lists, watches and transactions (docs/reference/keys_api.md).
#include <utility>

#include "node/api/api.hpp"
#include "node/api/responses.hpp"
#include "node/services/answers.hpp"

namespace lockstep::node {

void Api::list(Exchange& exchange) {
  if (exchange.request.parameter("watch") != nullptr) {
    const auto* prefix = exchange.request.parameter("prefix");
    return watch(kv::Span{prefix == nullptr ? "" : *prefix, true}, exchange);
  }
  if (lacks_actions(exchange)) return;
  pages_.add(net::now(), exchange.answer,
             [this, range = range_in(exchange.request), request = exchange.request,
              by = exchange.by](const net::HttpAnswer& answer) mutable {
               Exchange later{request, {}, answer, by};
               perform(authorized(by, range), later,
                       [this, detail = range.detail](kv::Result result) {
                         auto* const page = std::get_if<kv::Page>(&result);
                         return page == nullptr ? response_of(result)
                                                : page_response(std::move(*page), detail, etags());
                       });
             });
}

void Api::transact(Exchange& exchange) {
  if (lacks_actions(exchange)) return;
  kv::Transaction wish = transaction_in(exchange.request.body, etags());
  Show show = [this, outline = Outline(wish)](kv::Result result) {
    auto* const committed = std::get_if<kv::Committed>(&result);
    return committed == nullptr ? response_of(result)
                                : transaction_response(std::move(*committed), outline, etags());
  };
  perform(authorized(exchange.by, std::move(wish)), exchange, std::move(show));
}

void Api::watch(std::optional<kv::Span> span, Exchange& exchange) {
  if (is_removed(exchange) || lacks_actions(exchange)) return;
  const net::HttpRequest& request = exchange.request;
  if (!span && !request.websocket)
    return exchange.answer(refused(426, "this is a WebSocket; connect with one"));
  WatchRequest first{.span = std::move(span)};
  const auto* after = request.header("last-event-id");
  if (after == nullptr) after = request.parameter("after");
  if (after != nullptr) first.after = position_in(*after, etags());
  // The present is not before anything that was acknowledged, and the token is still good.
  reads_.confirm([this, first, by = exchange.by, is_websocket = request.websocket,
                  answer = exchange.answer](bool is_current) mutable {
    const kv::Replica& replica = driver_.replica();
    if (!is_current || !replica.store().has_revisions())
      return answer(answers::failed("no_leader"));
    if (!first.span) return open_watch(first, by, is_websocket, answer);
    if (const auto no = replica.store().tokens().refusal(by, kv::Follow{*first.span, {}}))
      return answer(response_of(*no));
    watchers_.source().find_start(
        *first.span, first.after,
        [this, first, by, is_websocket, answer](std::optional<kv::Revision> start) mutable {
          first.after = start;
          start ? open_watch(first, by, is_websocket, answer)
                : answer(answers::failed("no_leader"));
        });
  });
}

void Api::open_watch(const WatchRequest& first, kv::TokenId by, bool is_websocket,
                     const net::HttpAnswer& answer) {
  if (first.span && first.after) {
    if (first.after == Changes::too_old) return answer(response_of(kv::Refused{kv::Why::too_old}));
    if (!watchers_.has_room(by))
      return answer(
          answers::failed("too many watches: this member has reached limits.watches, or this token "
                          "has reached half of that limit"));
  }
  net::HttpResponse response{101};
  if (!is_websocket)  // the second header keeps nginx from gathering events
    response = {
        200, "text/event-stream", "", {{"Cache-Control", "no-store"}, {"X-Accel-Buffering", "no"}}};
  response.stream = [this, first, by, is_websocket](std::shared_ptr<net::HttpStream> stream) {
    watchers_.open(std::move(stream), is_websocket, by, first);
  };
  answer(std::move(response));
}

}  // namespace lockstep::node
