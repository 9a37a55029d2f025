// Api, guarded values: what only the elected leader writes (docs/protocols/fencing.md).
#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <utility>

#include "node/api/api.hpp"
#include "node/api/fencing_header.hpp"
#include "node/api/responses.hpp"
#include "node/config/described_json.hpp"
#include "node/config/json_bytes.hpp"
#include "node/services/answers.hpp"
#include "node/services/election/service.hpp"

namespace lockstep::node {
namespace {

// A leader's grant takes a round of the store after its lease has come.
constexpr Duration grant_patience = seconds(1);
constexpr std::size_t most_listed = 1000, most_listed_bytes = std::size_t{1024} * 1024;

// Until its values are taken over, this member's own resource may have the newer one.
net::HttpResponse guarded_value(const std::string& key, const kv::GuardedValues& values,
                                const fencing::Resource& own) {
  kv::GuardedValue kept = values.read(key);
  if (const auto* old = own.kept().find(key); old != nullptr && values.lacks({old->token, key, {}}))
    kept = {old->token, old->value};
  if (!kept.value) return answers::json(404, {{"outcome", "missing"}});
  return {200,
          "application/octet-stream",
          *std::move(kept.value),
          {{"X-Fencing-Token", token_text(kept.token)}}};
}

Json guarded_list(const kv::Replica& store, const std::string& prefix, const std::string& from,
                  std::size_t limit) {
  const kv::GuardedValues& values = store.store().guarded();
  Json listed = Json::array();
  std::size_t bytes = 0;
  auto next = values.first_from(std::max(prefix, from));
  const auto has_more = [&] { return next && next->key.starts_with(prefix); };
  for (; has_more() && listed.size() < limit && bytes < most_listed_bytes;
       next = values.first_from(next->key + '\0')) {
    Json& one = listed.emplace_back(Json::object());
    put_bytes(one, "key", next->key);
    put_bytes(one, "value", *next->kept.value);
    one["token"] = described_json(next->kept.token);
    bytes += escaped_size(next->key) + escaped_size(*next->kept.value);
  }
  Json awaited = Json::array();
  const kv::TakenOver& taken = values.taken_over();
  for (const Seat& voter : store.raft().configuration().voters) {
    if (!taken.ended && !std::binary_search(taken.from.begin(), taken.from.end(), voter.node))
      awaited.push_back(voter.node.value());
  }
  return {
      {"values", std::move(listed)}, {"more", has_more()}, {"not_taken_over", std::move(awaited)}};
}

// A client that reads here next expects its write, so a success waits until it is applied here. The
// write is done even if this member does not get that far.
class AppliedAnswer final : public net::HttpAnswer::Sink {
 public:
  AppliedAnswer(const StoreDriver& driver, FollowerReads& reads, net::HttpAnswer answer)
      : driver_(driver), reads_(reads), answer_(std::move(answer)) {}
  void send(net::HttpResponse&& response) override {
    if (driver_.leads() || response.status != 200) return answer_(std::move(response));
    reads_.wait([answer = answer_, done = std::move(response)](bool) { answer(done); });
  }

 private:
  const StoreDriver& driver_;
  FollowerReads& reads_;
  net::HttpAnswer answer_;
};

}  // namespace

bool Api::lacks_level(const Exchange& exchange) const {
  if (leadership::store_guards(driver_.raft())) return false;
  exchange.answer(refused(409,
                          "this needs a cluster at level 3; with all members running, run "
                          "lockstepctl upgrade --finish"));
  return true;
}

bool Api::may_guard(const Exchange& exchange, const std::string& key, bool writes) const {
  const kv::Roles* const roles = driver_.replica().store().tokens().roles_of(exchange.by);
  const std::string name = "guarded/" + key;
  if (roles != nullptr && (writes ? roles->may_write(name) : roles->may_read(name))) return true;
  exchange.answer(response_of(kv::Refused{kv::Why::forbidden}));
  return false;
}

ElectionService* Api::election_for(const Exchange& exchange) const {
  auto* const part = services_.find<ElectionService>();
  if (part == nullptr)
    exchange.answer(refused(404, std::string(kind_of(ServiceId::election).missing)));
  return part;
}

void Api::show_guarded(const Exchange& exchange, std::function<net::HttpResponse()> show) {
  const auto* consistency = exchange.request.parameter("consistency");
  if (consistency != nullptr && *consistency != "stale") {
    if (*consistency != "linearizable")
      return exchange.answer(refused(400, "consistency must be linearizable or stale"));
    if (!lacks_level(exchange)) read_here(exchange.answer, std::move(show));
    return;
  }
  // After a start it would show older values than before.
  const bool replays =
      driver_.replica().applied().value() <
      std::min(driver_.timings().committed_at_start, driver_.raft().log().last_index().value());
  if (replays && leadership::store_guards(driver_.raft()))
    return read_here(exchange.answer, std::move(show));
  exchange.answer(show());
}

void Api::read_guarded(Exchange& exchange) {
  ElectionService* const part = election_for(exchange);
  if (part == nullptr || !may_guard(exchange, exchange.name, false)) return;
  show_guarded(exchange, [this, part, key = std::move(exchange.name)] {
    return guarded_value(key, driver_.replica().store().guarded(),
                         part->election().machine().resource());
  });
}

void Api::list_guarded(Exchange& exchange) {
  if (election_for(exchange) == nullptr || lacks_level(exchange)) return;
  std::size_t limit = 100;
  if (const auto* text = exchange.request.parameter("limit")) {
    const char* const end = text->data() + text->size();
    const auto read = std::from_chars(text->data(), end, limit);
    if (read.ec != std::errc() || read.ptr != end || limit == 0 || limit > most_listed)
      return exchange.answer(
          refused(400, fmt::format("limit must be a number from 1 to {}", most_listed)));
  }
  const auto* prefix = exchange.request.parameter("prefix");
  if (!may_guard(exchange, prefix != nullptr ? *prefix : "", false)) return;
  const auto* after = exchange.request.parameter("after");
  show_guarded(exchange, [this, limit, begin = prefix != nullptr ? *prefix : "",
                          from = after != nullptr ? *after + '\0' : ""] {
    return answers::json(200, guarded_list(driver_.replica(), begin, from, limit));
  });
}

void Api::write_guarded(Exchange& exchange) {
  ElectionService* const part = election_for(exchange);
  if (part == nullptr || !may_guard(exchange, exchange.name, true)) return;
  net::HttpRequest& request = exchange.request;
  const net::HttpAnswer answer = forwarder_.wrap(request, exchange.answer);
  const std::size_t most = part->election().machine_config().resource.bytes;
  if (exchange.name.empty() || exchange.name.size() + request.body.size() > most)
    return answer(answers::refused(
        400, fmt::format(
                 "the key must not be empty, and key and value together must have at most {} bytes",
                 most)));
  std::optional<kv::Fence> brought;
  const bool deletes = request.method == "DELETE";
  std::optional<std::string> once;
  if (const std::string* const key = request.header("idempotency-key")) once = *key;
  if (!takes_fence(exchange, brought) || ((deletes || once) && lacks_level(exchange))) return;
  if (!leadership::store_guards(driver_.raft()))
    return part->api().act(exchange.name, request, answer);
  // Any other member with a full disk names the leader.
  const NodeId elected = part->election().machine().leader();
  if (driver_.is_full() && (elected == config_.id || elected == nobody))
    return answer(answers::disk_full());

  kv::Guard guard{{},
                  std::move(exchange.name),
                  deletes ? std::nullopt : std::optional(std::move(request.body))};
  ungranted_.emplace_back(
      [=, this, target = request.target, until = net::now() + grant_patience]() mutable {
        const auto& election = part->election().machine();
        if (const auto own = leadership_->fence()) {
          guard.fence = brought.value_or(*own);
          const std::string full = memory_.admit(guard);
          full.empty() ? run_guarded(std::move(guard), once, answer) : answer(refused(507, full));
        } else if (election.role() != advanced_bully::RoleName::coordinator) {
          answer(part->api().elsewhere(election.leader(), target));
        } else if (!election.may_act(part->election().now())) {
          answer(answers::failed("no_lease"));
        } else if (net::now() >= until) {
          answer(answers::failed("no_grant"));
        } else {
          return false;
        }
        return true;
      });
}

void Api::hand_over(Exchange& exchange) {
  if (ElectionService* const part = election_for(exchange))
    part->api().hand_over(forwarder_.wrap(exchange.request, exchange.answer));
}

void Api::run_guarded(kv::Guard guard, const std::optional<std::string>& once,
                      const net::HttpAnswer& answer) {
  const net::HttpAnswer when_applied(std::make_shared<AppliedAnswer>(driver_, reads_, answer));
  if (once)
    return run_write(std::move(guard), &*once, when_applied,
                     [](kv::Result result) { return response_of(std::move(result)); });
  submit(std::move(guard),
         [when_applied](const kv::ClientReply& reply) { when_applied(response_of(reply)); });
}

}  // namespace lockstep::node
