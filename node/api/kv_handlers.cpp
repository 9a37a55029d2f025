// Api, keys and values: where an operation of the store goes, and the calls on one key.
#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <utility>

#include "core/kv/sought.hpp"
#include "net/http/target.hpp"
#include "node/api/api.hpp"
#include "node/api/fencing_header.hpp"
#include "node/api/responses.hpp"
#include "node/services/answers.hpp"

namespace lockstep::node {
namespace {

std::optional<std::uint64_t> number_of(std::string_view text) {
  std::uint64_t number = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  if (error != std::errc() || end != text.data() + text.size()) return std::nullopt;
  return number;
}

// "SESSION.SERIAL"; serials count from 1.
std::optional<std::pair<kv::SessionId, kv::Serial>> parse_idempotency_key(std::string_view text) {
  const auto dot = text.find('.');
  if (dot == std::string_view::npos) return std::nullopt;
  const auto session = number_of(text.substr(0, dot));
  const auto serial = number_of(text.substr(dot + 1));
  if (!session || !serial || *session == 0 || *serial == 0) return std::nullopt;
  return std::pair(kv::SessionId(*session), kv::Serial(*serial));
}

// Of a put, an append or a delete.
net::HttpResponse write_response(kv::Plain plain, kv::Result&& result, bool leaves_value,
                                 bool grants, const ETags& etags) {
  const auto* const committed = std::get_if<kv::Committed>(&result);
  if (committed == nullptr) return response_of(result);
  if (!committed->succeeded && plain == kv::Plain::write)
    return {412, "application/json", R"({"outcome":"not_swapped"})"};
  if (!committed->succeeded) return response_of(kv::plain_result(plain, std::move(result)));
  net::HttpResponse response =
      response_of(plain == kv::Plain::write ? kv::Done{} : kv::plain_result(plain, result));
  if (!leaves_value) return response;
  response.headers.emplace_back("ETag", etags.etag(committed->revision.value()));
  if (grants)
    response.headers.emplace_back("Lockstep-Lease", etags.text(lease_granted(*committed, 0)));
  return response;
}

// Until a leader reports what is committed, the store is that of the last snapshot, or empty.
bool has_applied_own_log(const StoreDriver& driver) {
  const std::uint64_t applied = driver.replica().applied().value();
  return applied > 0 && applied >= std::min(driver.timings().committed_at_start,
                                            driver.raft().log().last_index().value());
}

}  // namespace

bool Api::go_elsewhere(const Exchange& exchange) const {
  const net::HttpRequest& request = exchange.request;
  const NodeId leader = driver_.raft().leader();
  if (driver_.leads() || leader == nobody || needs_forwarding(config_, request)) return false;
  if (!service().needs_leader() && !request.path.starts_with("/v1/admin/")) return false;
  for (const Member& member : driver_.members()) {
    if (member.id != leader) continue;
    net::HttpResponse response{
        307,
        "application/json",
        fmt::format(R"({{"outcome":"elsewhere","leader":{}}})", leader.value()),
        {}};
    response.headers.emplace_back("Location",
                                  api_url(config_, member) + net::origin_form(request.target));
    exchange.answer(std::move(response));
    return true;
  }
  return false;
}

// The others do not hear it, and its clients would wait for nothing.
bool Api::is_removed(const Exchange& exchange) const {
  if (!driver_.is_shut_out()) return false;
  exchange.answer(
      refused(503, "this member is leaving or has left its cluster; use another member"));
  return true;
}

// A full member passes writes on; the leader hands its office to one with room, if there is any.
bool Api::lacks_room() const { return driver_.leads() && driver_.is_full(); }

bool Api::has_actions() const {
  return driver_.raft().configuration().level >= raft::revisions_level;
}

bool Api::lacks_actions(const Exchange& exchange) const {
  if (has_actions()) return false;
  const bool is_coming =
      driver_.membership().names_by_itself(driver_.raft()) || authenticator_.is_new();
  exchange.answer(is_coming ? answers::failed("this member does not know its cluster yet")
                            : refused(409,
                                      "this needs a cluster at level 4; with all members running, "
                                      "run lockstepctl upgrade --finish"));
  return true;
}

bool Api::lacks(Feature feature, const Exchange& exchange) const {
  const std::string reason(service().unsupported(feature));
  if (!reason.empty()) exchange.answer(refused(feature == Feature::groups ? 404 : 409, reason));
  return !reason.empty();
}

kv::Authorized Api::authorized(kv::TokenId by, kv::Action action) const {
  return {by, false, memory_.store_capacity(), std::move(action)};
}

void Api::read(Exchange& exchange) {
  if (exchange.request.parameter("watch") != nullptr)
    return watch(kv::Span{std::move(exchange.name)}, exchange);
  operate(kv::Get{std::move(exchange.name)}, exchange);
}

void Api::write(Exchange& exchange) {
  std::string key = std::move(exchange.name);
  net::HttpRequest& request = exchange.request;
  if (request.parameter("append") != nullptr)
    return operate(kv::Append{std::move(key), std::move(request.body)}, exchange);
  const auto* previous = request.parameter("prev");
  const bool absent = request.parameter("absent") != nullptr;
  if (!absent && previous == nullptr)
    return operate(kv::Put{std::move(key), std::move(request.body)}, exchange);
  const auto expected = absent ? std::nullopt : std::optional(*previous);
  operate(kv::CompareAndSet{std::move(key), expected, std::move(request.body)}, exchange);
}

void Api::operate(kv::Operation operation, Exchange& exchange) {
  const net::HttpRequest& request = exchange.request;
  if (const std::string& key = key_in(operation); key.empty() || key.size() > kv::longest_key)
    throw BadRequest(fmt::format("a key has 1 to {} bytes", kv::longest_key));
  const bool reads = kv::is_read(operation);
  const bool is_bound = !reads && has_terms(request);
  if (is_bound && lacks_actions(exchange)) return;
  if (!has_actions())
    return perform(std::move(operation), exchange,
                   [](kv::Result result) { return response_of(std::move(result)); });
  const bool deletes = std::holds_alternative<kv::Delete>(operation);
  const kv::Plain plain = make_action(operation, authorized(exchange.by, {}));
  if (reads) {
    const auto* known = request.header("if-none-match");
    return perform(std::move(operation), exchange,
                   [this, etag = known == nullptr ? std::string() : *known](kv::Result result) {
                     auto* const page = std::get_if<kv::Page>(&result);
                     if (page == nullptr || page->items.empty())
                       return response_of(kv::plain_result(kv::Plain::get, std::move(result)));
                     return value_response(std::move(page->items.front()), etag, etags());
                   });
  }
  auto& wish = std::get<kv::Transaction>(std::get<kv::Authorized>(operation).action);
  if (is_bound) add_terms(request, etags(), wish);
  const bool grants = wish.ttl > Duration{};
  perform(std::move(operation), exchange, [this, plain, deletes, grants](kv::Result&& result) {
    return write_response(plain, std::move(result), !deletes, grants, etags());
  });
}

std::size_t Api::large_bytes_read(const kv::Operation& operation) const {
  // Smaller ones are 64 MiB when each of 4096 connections reads one.
  constexpr std::size_t large = std::size_t{16} * 1024;
  const auto* const asked = std::get_if<kv::Authorized>(&operation);
  if (asked == nullptr) return 0;
  std::size_t bytes = 0;
  const auto add = [this, &bytes](const std::string& key) {
    const kv::Store* const store = service().local_store(key);
    if (store == nullptr) return;
    if (const auto found = store->data().find(kv::Sought{key}); found != store->data().end())
      bytes += found->second.size();
  };
  if (const auto* range = std::get_if<kv::Range>(&asked->action)) {
    if (!range->span.is_prefix) add(range->span.key);
  } else if (const auto* wish = std::get_if<kv::Transaction>(&asked->action)) {
    for (const auto* steps : {&wish->then, &wish->otherwise}) {
      for (const kv::Step& step : *steps) {
        if (step.verb == kv::Verb::get) add(step.key);
      }
    }
  }
  return bytes < large ? 0 : bytes;
}

void Api::perform(kv::Operation&& operation, Exchange& exchange, Show show) {
  const std::size_t bytes = large_bytes_read(operation);
  if (bytes == 0) return route(std::move(operation), exchange, std::move(show));
  auto in_turn = [this, asked = std::move(operation), shown = std::move(show),
                  request = exchange.request, by = exchange.by, is_admin = exchange.is_admin,
                  is_current = exchange.is_current](const net::HttpAnswer& answer) mutable {
    Exchange later{request, {}, answer, by, is_admin, is_current};
    route(std::move(asked), later, std::move(shown));
  };
  large_reads_.add(net::now(), exchange.answer, std::move(in_turn), bytes);
}

void Api::route(kv::Operation&& operation, Exchange& exchange, Show show) {
  if (is_removed(exchange)) return;
  const net::HttpRequest& request = exchange.request;
  const net::HttpAnswer& answer = exchange.answer;
  auto* const asked = std::get_if<kv::Authorized>(&operation);
  // What the leader would refuse as well need not go into its log.
  if (asked != nullptr) {
    if (const auto no = driver_.replica().store().tokens().refusal(asked->by, asked->action))
      return answer(response_of(*no));
  }
  const auto* consistency = request.parameter("consistency");
  if (consistency != nullptr && *consistency != "linearizable" && *consistency != "stale")
    return answer(refused(400, "consistency must be linearizable or stale"));
  const bool is_stale = consistency != nullptr && *consistency == "stale";
  if (kv::is_read(operation) && !service().is_in_system_group(operation)) {
    auto seen = is_stale && !Authenticator::is_revocable(exchange.by) ? service().look(operation)
                                                                      : std::nullopt;
    return seen ? answer(show(*std::move(seen)))
                : run(std::move(operation), answer, std::move(show));
  }
  if (kv::is_read(operation)) {
    const bool here = config_.follower_reads || request.parameter("follower") != nullptr;
    if (is_stale || (here && !driver_.leads() && driver_.raft().level() >= raft::naming_level))
      return read_locally(std::move(operation), exchange, is_stale, std::move(show));
    if (!go_elsewhere(exchange)) run(std::move(operation), answer, std::move(show));
    return;
  }
  if (lacks_room()) return answer(no_room());
  std::optional<kv::Fence> fence;
  if (go_elsewhere(exchange) || !takes_fence(exchange, fence)) return;
  if (fence) operation = fenced(std::move(operation), *fence);
  if (tracing_ != nullptr) tracing_->follow_write(request, show);
  run_write(std::move(operation), request.header("idempotency-key"), answer, std::move(show));
}

void Api::run_write(kv::Operation&& operation, const std::string* once,
                    const net::HttpAnswer& answer, Show show) {
  if (once == nullptr) return run(std::move(operation), answer, std::move(show));
  const auto parsed = parse_idempotency_key(*once);
  if (!parsed)
    return answer(
        refused(400, "Idempotency-Key must be SESSION.SERIAL; POST /v1/sessions opens a session"));
  if (auto* own = std::get_if<kv::Authorized>(&operation)) own->own_session = true;
  run_once({parsed->first, parsed->second, kv::Serial(0), std::move(operation)}, answer,
           std::move(show));
}

// A value may be stale where the client says so; that its token is good may not.
void Api::read_locally(kv::Operation read, const Exchange& exchange, bool may_be_stale, Show show) {
  auto look = [this, may_be_stale, asked = std::move(read), shown = std::move(show),
               answer = exchange.answer] {
    // The cluster may have become sharded while the read was waiting.
    if (!service().is_in_system_group(asked)) return run(kv::Operation(asked), answer, shown);
    net::HttpResponse response = shown(driver_.replica().look(asked));
    if (may_be_stale)
      response.headers.emplace_back("Lockstep-Applied",
                                    std::to_string(driver_.replica().applied().value()));
    answer(std::move(response));
  };
  if (exchange.is_current) return look();
  if (may_be_stale && !Authenticator::is_revocable(exchange.by)) {
    if (has_applied_own_log(driver_) && !authenticator_.is_new()) return look();
    if (driver_.raft().leader() == nobody || driver_.raft().configured_at() == raft::LogIndex())
      return exchange.answer(
          answers::failed("this member has not caught up with a leader since it started, so it "
                          "may lack keys; retry, or use another member"));
  }
  reads_.wait([this, answer = exchange.answer, then = std::move(look),
               begun = net::now()](bool is_current) {
    if (!is_current) return answer(answers::failed("timed_out"));
    record(true, begun);
    then();
  });
}

bool Api::takes_fence(const Exchange& exchange, std::optional<kv::Fence>& fence) const {
  const auto* header = exchange.request.header("fencing-token");
  if (header == nullptr) return true;
  fence = fence_in(*header);
  if (!fence)
    exchange.answer(
        refused(400, "Fencing-Token must be EPOCH.NUMBER or ISSUER:EPOCH.NUMBER, such as 9.2"));
  if (fence && !fence->issuer.starts_with(kv::lock_prefix) &&
      lacks(Feature::election_fences, exchange))
    return false;
  return fence && !lacks_level(exchange);
}

void Api::submit(kv::Operation&& operation, Gateway::Done done) {
  if (!is_critical(operation)) return service().run(std::move(operation), std::move(done));
  const auto attempt = [this, done](kv::Operation write, const CriticalActions::Ended& ended) {
    service().run(std::move(write), [done, ended](kv::ClientReply&& reply) {
      ended(reply);
      done(std::move(reply));
    });
  };
  if (!critical_.begin(std::move(operation), attempt)) done(kv::Failed{kv::Reason::never_sent});
}

void Api::read_here(const net::HttpAnswer& answer, std::function<net::HttpResponse()> show) {
  reads_.wait([this, answer, shown = std::move(show), begun = net::now()](bool is_current) {
    if (is_current) record(true, begun);
    answer(is_current ? shown() : answers::failed("timed_out"));
  });
}

void Api::record(bool read, Instant begun) {
  (read ? driver_.timings().get : driver_.timings().put).add(net::now() - begun);
}

void Api::run(kv::Operation&& operation, const net::HttpAnswer& answer, Show show) {
  const Instant begun = net::now();
  const bool read = kv::is_read(operation);
  submit(std::move(operation),
         [this, answer, begun, read, shown = std::move(show)](kv::ClientReply&& reply) {
           auto* const finished = std::get_if<kv::Finished>(&reply);
           if (finished == nullptr) {
             if (!read) ++driver_.timings().failed_writes;
             return answer(response_of(reply));
           }
           record(read, begun);
           answer(shown(std::move(finished->result)));
         });
}

void Api::run_once(kv::ClientRequest request, const net::HttpAnswer& answer, Show show) {
  const NodeId leader = driver_.raft().leader();
  if (leader == nobody && service().is_in_system_group(request.operation))
    return answer(answers::failed("no_leader"));
  kv::Operation operation = std::exchange(request.operation, {});
  auto attempt = [this, leader, request, answer, shown = std::move(show)](
                     kv::Operation write, const CriticalActions::Ended& ended) mutable {
    request.operation = std::move(write);
    service().ask_once(
        leader, std::move(request), [answer, ended, shown](std::optional<kv::Reply>&& reply) {
          auto* const completed = reply ? std::get_if<kv::Completed>(&*reply) : nullptr;
          if (ended)
            ended(completed != nullptr ? kv::ClientReply(kv::Finished{completed->result})
                                       : kv::Unknown{});
          if (completed != nullptr) return answer(shown(std::move(completed->result)));
          answer(reply ? response_of(*reply) : answers::unknown("timed_out"));
        });
  };
  if (!is_critical(operation)) return attempt(std::move(operation), nullptr);
  if (!critical_.begin(std::move(operation), attempt)) answer(answers::failed("never_sent"));
}

void Api::open_session(Exchange& exchange) {
  if (is_removed(exchange) || (!service().needs_leader() && lacks_actions(exchange))) return;
  const net::HttpAnswer& answer = exchange.answer;
  if (go_elsewhere(exchange)) return;
  const NodeId leader = driver_.raft().leader();
  if (leader == nobody) return answer(answers::failed("no_leader"));
  gateway_.ask_once(leader, kv::OpenSession{}, [answer](std::optional<kv::Reply>&& reply) {
    answer(reply ? response_of(*reply) : answers::unknown("timed_out"));
  });
}

}  // namespace lockstep::node
