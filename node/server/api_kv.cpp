// Api, keys and values: HTTP to operations of the store, results to HTTP.
#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <utility>

#include "core/base/overloaded.hpp"
#include "core/wire/codec.hpp"
#include "net/http/target.hpp"
#include "node/config/described_json.hpp"
#include "node/config/json_bytes.hpp"
#include "node/server/api.hpp"
#include "node/server/fencing_header.hpp"

namespace lockstep::node {
namespace {

constexpr std::size_t longest_key = 1024;

bool is_key(std::string_view key) { return !key.empty() && key.size() <= longest_key; }

std::string key_rule() { return fmt::format("a key has 1 to {} bytes", longest_key); }

Json result_json(const kv::Result& result) {
  return std::visit(
      Overloaded{[](const kv::Done&) {
                   return Json{{"outcome", "done"}};
                 },
                 [](const kv::Found& e) {
                   Json json{{"outcome", "found"}};
                   put_bytes(json, "value", e.value);
                   return json;
                 },
                 [](const kv::Missing&) {
                   return Json{{"outcome", "missing"}};
                 },
                 [](const kv::Swapped&) {
                   return Json{{"outcome", "swapped"}};
                 },
                 [](const kv::Issued& e) {
                   return Json{{"outcome", "done"}, {"token", described_json(e.token)}};
                 },
                 [](const kv::FencedOut& e) {
                   return Json{{"outcome", "fenced"},
                               {"reason",
                                "the token is older than the latest grant, or was never given out; "
                                "nothing was changed. Ask its issuer again"},
                               {"newest", e.newest.none() ? Json() : described_json(e.newest)}};
                 },
                 // No call asks for an action, whose results these are.
                 [](const auto&) { return Json{{"outcome", "refused"}}; },
                 [](const kv::NotSwapped& e) {
                   Json json{{"outcome", "not_swapped"}};
                   e.found ? put_bytes(json, "found", *e.found) : void(json["found"] = nullptr);
                   return json;
                 }},
      result);
}

net::HttpResponse response_of(const kv::Result& result) {
  if (const auto* found = std::get_if<kv::Found>(&result))
    return {200, "application/octet-stream", found->value, {{"X-Content-Type-Options", "nosniff"}}};
  // The commonest answer, without a JSON library between.
  if (std::holds_alternative<kv::Done>(result))
    return {200, "application/json", R"({"outcome":"done"})", {}};
  const unsigned status = std::holds_alternative<kv::Missing>(result)      ? 404
                          : std::holds_alternative<kv::NotSwapped>(result) ? 412
                          : std::holds_alternative<kv::FencedOut>(result)  ? 409
                                                                           : 200;
  return {status, "application/json", dumped(result_json(result)), {}};
}

net::HttpResponse failed(const std::string& reason) {
  return {503,
          "application/json",
          dumped({{"outcome", "failed"}, {"reason", reason}}),
          {{"Retry-After", "1"}}};
}
net::HttpResponse no_room() {
  return refused(507,
                 "the disk of this member is full, and no other one can lead; free some space");
}
net::HttpResponse unknown(const std::string& reason) {
  return {504, "application/json", dumped({{"outcome", "unknown"}, {"reason", reason}}), {}};
}

net::HttpResponse too_large() {
  return refused(413, "a value has at most 31 MiB; nothing was changed");
}

const char* why_no_change(raft::NoChange reason) {
  switch (reason) {
    case raft::NoChange::nobody_left: return "no voter would be left";
    case raft::NoChange::unnamed:
      return "the members of this cluster are those of its configuration; with all of them "
             "running, say lockstepctl upgrade --finish first";
    case raft::NoChange::another_pending:
      return "another change is under way, or the leader is new; ask again in a moment";
    case raft::NoChange::no_majority:
      return "of those who would vote too few are there; start them first";
    case raft::NoChange::named: return "the log names its members already";
    case raft::NoChange::older_member:
      return "a member runs a version that cannot read what the log would say; upgrade it first";
    case raft::NoChange::no_list: return "that is no list of members with this one in it";
  }
  return "?";
}

}  // namespace

net::HttpResponse response_of(const kv::ClientReply& reply) {
  return std::visit(
      Overloaded{[](const kv::Finished& e) { return response_of(e.result); },
                 [](const kv::Unknown& e) { return unknown(std::string(name_of(e.reason))); },
                 [](const kv::Failed& e) {
                   return e.reason == kv::Reason::rejected ? too_large()
                                                           : failed(std::string(name_of(e.reason)));
                 }},
      reply);
}

net::HttpResponse response_of(const kv::Reply& reply) {
  return std::visit(
      Overloaded{
          [](const kv::Completed& e) { return response_of(e.result); },
          [](const kv::SessionOpened& e) {
            return net::HttpResponse{
                200, "application/json", fmt::format(R"({{"session":{}}})", e.session.value()), {}};
          },
          [](const kv::NotLeader&) { return failed("no_leader"); },
          [](const kv::Busy&) { return failed("busy"); },
          [](const kv::Stale&) {
            return refused(409, "this serial was acknowledged, its answer is forgotten");
          },
          [](const kv::SessionExpired&) {
            return refused(410,
                           "the session is not there any more; open one with POST /v1/sessions");
          },
          [](const kv::LeadershipLost&) { return unknown("leadership_lost"); },
          [](const kv::CampaignStarted&) {
            return net::HttpResponse{202, "application/json", R"({"outcome":"started"})", {}};
          },
          [](const kv::TransferStarted& e) {
            return net::HttpResponse{
                202,
                "application/json",
                fmt::format(R"({{"outcome":"started","to":{}}})", e.to.value()),
                {}};
          },
          [](const kv::NobodyToLead&) {
            return refused(409,
                           "no other member to lead: none was heard lately, or the one named "
                           "leads or is no member");
          },
          [](const kv::TooLarge&) { return too_large(); },
          [](const kv::ReadReady& e) {
            return net::HttpResponse{
                200, "application/json", fmt::format(R"({{"index":{}}})", e.index.value()), {}};
          },
          [](const kv::BackupPart& e) {
            net::HttpResponse response{200, "application/octet-stream", {}, {}};
            wire::encode(e, response.body);
            return response;
          },
          [](const kv::ChangeBegun& e) {
            return net::HttpResponse{
                202,
                "application/json",
                fmt::format(R"({{"outcome":"begun","index":{}}})", e.index.value()),
                {}};
          },
          [](const kv::ChangeRefused& e) {
            // It passes by itself.
            const bool is_short = e.reason == raft::NoChange::another_pending;
            return refused(is_short ? 503 : 409, why_no_change(e.reason));
          }},
      reply);
}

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

std::optional<kv::Operation> operation_of(const Json& json) {
  if (!json.is_object()) return std::nullopt;
  const auto value = bytes_in(json, "value");
  if (auto key = bytes_in(json, "get")) return kv::Get{*key};
  if (auto key = bytes_in(json, "delete")) return kv::Delete{*key};
  if (auto key = bytes_in(json, "put"); key && value) return kv::Put{*key, *value};
  if (auto key = bytes_in(json, "append"); key && value) return kv::Append{*key, *value};
  const auto expected = bytes_in(json, "expected");
  const bool absent = json.contains("expected") && json["expected"].is_null();
  if (auto key = bytes_in(json, "cas"); key && value && (expected || absent))
    return kv::CompareAndSet{*key, expected, *value};
  return std::nullopt;
}

}  // namespace

bool Api::go_elsewhere(const Exchange& exchange) const {
  const net::HttpRequest& request = exchange.request;
  const NodeId leader = host_.raft().leader();
  // One address before all members may lead back here, so the leader is asked for the client.
  const bool one_for_all = !config_.advertise.all.empty();
  if (host_.leads() || leader == nobody || one_for_all || request.parameter("forward") != nullptr)
    return false;
  for (const Member& member : host_.members()) {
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
  if (!host_.is_shut_out()) return false;
  exchange.answer(refused(503, "this member leaves its cluster, or has left it; ask another one"));
  return true;
}

// A full member passes writes on; the leader hands its office to one with room, if there is any.
bool Api::lacks_room() const { return host_.leads() && host_.is_full(); }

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
  if (is_removed(exchange)) return;
  const net::HttpRequest& request = exchange.request;
  const net::HttpAnswer& answer = exchange.answer;
  if (!is_key(key_in(operation))) return answer(refused(400, key_rule()));
  const auto* consistency = request.parameter("consistency");
  if (consistency != nullptr && *consistency != "linearizable" && *consistency != "stale")
    return answer(refused(400, "consistency is linearizable or stale"));
  if (consistency != nullptr && *consistency == "stale" && kv::is_read(operation)) {
    auto response = response_of(host_.replica().store().read(std::get<kv::Get>(operation).key));
    response.headers.emplace_back("Lockstep-Applied",
                                  std::to_string(host_.replica().applied().value()));
    return answer(std::move(response));
  }
  const bool here = config_.follower_reads || request.parameter("follower") != nullptr;
  if (here && kv::is_read(operation) && !host_.leads() &&
      host_.raft().level() >= raft::naming_level)
    return read_here(answer, [this, key = key_in(operation)] {
      return response_of(host_.replica().store().read(key));
    });
  if (!kv::is_read(operation) && lacks_room()) return answer(no_room());
  if (go_elsewhere(exchange)) return;
  std::optional<kv::Fence> fence;
  if (!kv::is_read(operation) && !takes_fence(exchange, fence)) return;
  if (fence) operation = fenced(std::move(operation), *fence);
  const auto* once = request.header("idempotency-key");
  if (once == nullptr || kv::is_read(operation)) return run(std::move(operation), answer);
  const auto parsed = parse_idempotency_key(*once);
  if (!parsed)
    return answer(refused(400, "Idempotency-Key is SESSION.SERIAL; POST /v1/sessions opens one"));
  run_once({parsed->first, parsed->second, kv::Serial(0), std::move(operation)}, answer);
}

bool Api::takes_fence(const Exchange& exchange, std::optional<kv::Fence>& fence) const {
  const auto* header = exchange.request.header("fencing-token");
  if (header == nullptr) return true;
  fence = fence_in(*header);
  if (!fence)
    exchange.answer(
        refused(400, "Fencing-Token is EPOCH.NUMBER or ISSUER:EPOCH.NUMBER, such as 9.2"));
  return fence && !lacks_level(exchange);
}

void Api::submit(kv::Operation operation, Gateway::Done done) {
  if (!kv::needs_fencing(operation)) return gateway_.run(std::move(operation), std::move(done));
  const auto attempt = [this, done](kv::Operation write, const CriticalActions::Ended& ended) {
    gateway_.run(std::move(write), [done, ended](const kv::ClientReply& reply) {
      ended(reply);
      done(reply);
    });
  };
  if (!critical_.begin(std::move(operation), attempt)) done(kv::Failed{kv::Reason::never_sent});
}

void Api::read_here(const net::HttpAnswer& answer, std::function<net::HttpResponse()> show) {
  reads_.wait([this, answer, shown = std::move(show), begun = net::now()](bool is_current) {
    if (is_current) record(true, begun);
    answer(is_current ? shown() : failed("timed_out"));
  });
}

void Api::record(bool read, Instant begun) {
  (read ? host_.timings().get : host_.timings().put).add(net::now() - begun);
}

void Api::run(kv::Operation operation, const net::HttpAnswer& answer) {
  const Instant begun = net::now();
  const bool read = kv::is_read(operation);
  submit(std::move(operation), [this, answer, begun, read](const kv::ClientReply& reply) {
    if (std::holds_alternative<kv::Finished>(reply)) record(read, begun);
    answer(response_of(reply));
  });
}

void Api::run_once(kv::ClientRequest request, const net::HttpAnswer& answer) {
  const NodeId leader = host_.raft().leader();
  if (leader == nobody) return answer(failed("no_leader"));
  kv::Operation operation = std::exchange(request.operation, {});
  auto attempt = [this, leader, request, answer](kv::Operation write,
                                                 const CriticalActions::Ended& ended) mutable {
    request.operation = std::move(write);
    gateway_.ask_once(
        leader, std::move(request), [answer, ended](std::optional<kv::Reply>&& reply) {
          const auto* completed = reply ? std::get_if<kv::Completed>(&*reply) : nullptr;
          if (ended)
            ended(completed != nullptr ? kv::ClientReply(kv::Finished{completed->result})
                                       : kv::Unknown{});
          answer(reply ? response_of(*reply) : unknown("timed_out"));
        });
  };
  if (!kv::needs_fencing(operation)) return attempt(std::move(operation), nullptr);
  if (!critical_.begin(std::move(operation), attempt)) answer(failed("never_sent"));
}

void Api::open_session(Exchange& exchange) {
  if (is_removed(exchange)) return;
  const net::HttpAnswer& answer = exchange.answer;
  if (go_elsewhere(exchange)) return;
  const NodeId leader = host_.raft().leader();
  if (leader == nobody) return answer(failed("no_leader"));
  gateway_.ask_once(leader, kv::OpenSession{}, [answer](std::optional<kv::Reply>&& reply) {
    answer(reply ? response_of(*reply) : unknown("timed_out"));
  });
}

void Api::run_encoded(Exchange& exchange) {
  if (is_removed(exchange)) return;
  const net::HttpAnswer& answer = exchange.answer;
  auto asked = wire::decode<kv::Request>(exchange.request.body);
  if (!asked || (!std::holds_alternative<kv::ClientRequest>(*asked) &&
                 !std::holds_alternative<kv::OpenSession>(*asked)))
    return answer(refused(400, "the body is no encoded kv::Request of this version"));
  const auto* wish = std::get_if<kv::ClientRequest>(&*asked);
  // Or any client could grant itself a token.
  if (wish != nullptr && kv::needs_fencing(wish->operation))
    return answer(
        refused(400, "tokens are not taken here; send Fencing-Token with a write to /v1/kv"));
  if (wish != nullptr && !is_key(key_in(wish->operation))) return answer(refused(400, key_rule()));
  gateway_.ask_once(config_.id, std::move(*asked), [answer](std::optional<kv::Reply>&& reply) {
    if (!reply) return answer(unknown("timed_out"));
    // Clients of older versions know no such reply, but what a refusal means.
    if (std::holds_alternative<kv::TooLarge>(*reply)) return answer(too_large());
    net::HttpResponse response{200, "application/octet-stream", {}, {}};
    wire::encode(*reply, response.body);
    answer(std::move(response));
  });
}

void Api::run_batch(Exchange& exchange) {
  if (is_removed(exchange)) return;
  const net::HttpAnswer& answer = exchange.answer;
  const Json json = Json::parse(exchange.request.body, nullptr, false);
  if (!json.is_object() || !json.contains("operations") || !json["operations"].is_array())
    return answer(refused(400, R"(a batch is {"operations":[…]})"));
  std::optional<kv::Fence> fence;
  if (!takes_fence(exchange, fence)) return;
  auto operations = std::make_shared<std::vector<kv::Operation>>();
  for (const Json& one : json["operations"]) {
    auto operation = operation_of(one);
    if (!operation || !is_key(key_in(*operation)))
      return answer(refused(
          400, fmt::format("operations[{}] {}; nothing of the batch was done", operations->size(),
                           operation ? "has none: " + key_rule() : "is none")));
    operations->push_back(fence ? fenced(std::move(*operation), *fence) : std::move(*operation));
  }
  if (lacks_room()) return answer(no_room());
  if (go_elsewhere(exchange)) return;
  std::reverse(operations->begin(), operations->end());
  run_all(std::move(operations), std::make_shared<std::string>(), answer);
}

// One after another, the last one of `operations` first.
void Api::run_all(std::shared_ptr<std::vector<kv::Operation>> operations,
                  std::shared_ptr<std::string> results, const net::HttpAnswer& answer) {
  if (operations->empty())
    return answer({200, "application/json", R"({"results":[)" + *results + "]}", {}});
  kv::Operation next = std::move(operations->back());
  operations->pop_back();
  submit(std::move(next), [=, this](const kv::ClientReply& reply) {
    if (!results->empty()) *results += ',';
    if (const auto* finished = std::get_if<kv::Finished>(&reply)) {
      *results += dumped(result_json(finished->result));
    } else {
      *results += response_of(reply).body;
    }
    run_all(operations, results, answer);
  });
}

}  // namespace lockstep::node
