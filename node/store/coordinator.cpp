// Coordinator: clients' operations.
#include "node/store/coordinator.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include "core/kv/plain.hpp"
#include "net/true_random.hpp"
#include "node/auth/authenticator.hpp"
#include "node/store/group_changes.hpp"

namespace lockstep::node {
namespace {

// Passes on the reply, or none once the timeout is over.
Gateway::DoneOnce with_timeout(net::asio::io_context& io, Duration timeout,
                               Gateway::DoneOnce done) {
  const auto finish = [waiting = std::make_shared<Gateway::DoneOnce>(std::move(done))](
                          std::optional<kv::Reply>&& reply) {
    if (*waiting) std::exchange(*waiting, nullptr)(std::move(reply));
  };
  const auto timer =
      std::make_shared<net::asio::steady_timer>(io, std::chrono::nanoseconds(timeout.ns()));
  timer->async_wait([finish](const net::ErrorCode& error) {
    if (!error) finish(std::nullopt);
  });
  return [timer, finish](std::optional<kv::Reply>&& reply) { finish(std::move(reply)); };
}

}  // namespace

Coordinator::Coordinator(net::asio::io_context& io, const Config& config, StoreDriver& host,
                         Gateway& gateway, FollowerReads& reads, GroupsService& part, net::Log& log)
    : KeyValueService(host, gateway),
      io_(io),
      config_(config),
      reads_(reads),
      part_(part),
      log_(log),
      unheld_(config.groups.hold.begin(), config.groups.hold.end()),
      leases_(host, gateway, part),
      upkeep_(longest_silence_of_groups / 6, config.kv.raft.heartbeat) {
  part_.record_with(host.observer());
  part_.on_system_message([this](NodeId from, groups::Message&& message) {
    serve_system_group(from, std::move(message));
  });
}

std::string_view Coordinator::unsupported(Feature feature) const {
  if (feature == Feature::groups || has_one_store_level()) return {};
  return "a sharded cluster needs feature level 5 for this; with all members running, run "
         "lockstepctl upgrade --finish";
}

bool Coordinator::is_in_system_group(const kv::Operation& operation) const {
  const auto* const asked = std::get_if<kv::Authorized>(&operation);
  return !kv::touches_keys(operation) &&
         (asked == nullptr || !std::holds_alternative<kv::RevokeLease>(asked->action));
}

void Coordinator::run(kv::Operation&& operation, Gateway::Done&& done) {
  const auto perform = [this](At at, kv::Operation&& one, Gateway::Done then) {
    (at == At::store ? gateway_ : lane_for(one)).run(std::move(one), std::move(then));
  };
  if (is_grant(operation)) return grant_lease(std::get<kv::Authorized>(operation), perform, done);
  if (is_in_system_group(operation)) return gateway_.run(std::move(operation), std::move(done));
  carry_out(std::move(operation), perform, std::move(done));
}

Gateway& Coordinator::lane_for(const kv::Operation& operation) {
  Gateway& common = lane_of(groups::map_group);
  if (!part_.runs() || common.window() < kv::widest_window / 2) return common;
  return lane_of(part_.machine().router().owner_of(kv::key_in(operation)).group);
}

Gateway& Coordinator::lane_of(groups::GroupId group) {
  std::unique_ptr<Gateway>& lane = lanes_[group];
  if (lane) return *lane;
  // The router retries by itself and always answers, so a retry of the lane joins the open call.
  // A second call would enter the log again, and slow down a busy group even more.
  using LatestServers = std::map<std::pair<kv::SessionId, kv::Serial>, NodeId>;
  const auto open = std::make_shared<LatestServers>();
  const auto ask = [this, &lane, open](NodeId at, std::uint64_t number, kv::Request&& request) {
    const auto* const asked = std::get_if<kv::ClientRequest>(&request);
    if (asked == nullptr)
      return send(At::store, std::move(request),
                  [&lane, at, number](std::optional<kv::Reply>&& reply) {
                    if (reply) lane->heard(at, number, *std::move(reply));
                  });
    const auto [call, is_new] = open->insert_or_assign({asked->session, asked->serial}, at);
    if (!is_new) return;
    send(At::groups, std::move(request),
         [&lane, open, entry = call, number](std::optional<kv::Reply>&& reply) {
           const NodeId latest = open->extract(entry).mapped();
           if (reply) lane->heard(latest, number, *std::move(reply));
         });
  };
  lane = std::make_unique<Gateway>(io_, config_, net::true_random(), ask);
  return *lane;
}

void Coordinator::send(At at, kv::Request&& request, Gateway::DoneOnce done) {
  auto* const asked = std::get_if<kv::ClientRequest>(&request);
  const NodeId leader = driver_.raft().leader();
  if (at == At::store ? leader == nobody : !part_.runs())
    return done(kv::Busy{asked != nullptr ? asked->serial : kv::Serial{}});
  if (at == At::store) return gateway_.ask_once(leader, std::move(request), std::move(done));
  limit_write(std::get<kv::ClientRequest>(request).operation);
  part_.ask(std::get<kv::ClientRequest>(std::move(request)),
            [then = std::move(done)](groups::Reply&& reply) {
              then(std::get<kv::Reply>(std::move(reply)));
            });
}

// Groups take any id for a session, and end those with lower ones first: a made-up high one would
// end all that are yet to come.
void Coordinator::ask_once(NodeId at, kv::Request&& any, Gateway::DoneOnce done) {
  const NodeId leader = driver_.raft().leader();
  const auto* const given = std::get_if<kv::ClientRequest>(&any);
  if (given != nullptr) done = with_timeout(io_, config_.request_timeout, std::move(done));
  if (given != nullptr && is_grant(given->operation))
    return limit_grant(
        std::get<kv::Authorized>(given->operation),
        [this, limited = *given, done](std::optional<kv::Authorized>&& grant) mutable {
          if (!grant) return done(kv::Busy{limited.serial});
          limited.operation = *std::move(grant);
          send(At::store, std::move(limited), done);
        });
  if (given == nullptr || is_in_system_group(given->operation))
    return gateway_.ask_once(leader != nobody ? leader : at, std::move(any), std::move(done));
  auto& request = std::get<kv::ClientRequest>(any);
  if (auto known = driver_.replica().store().answer_before_freeze(request))
    return done(std::move(known));
  const auto was_opened = [this, id = request.session] {
    return id.value() <= driver_.replica().applied().value();
  };
  if (kv::is_read(request.operation) || was_opened())
    return ask_in_session(std::move(request), std::move(done));
  reads_.confirm(
      [this, was_opened, asked = std::move(request), then = std::move(done)](bool is_current) {
        if (was_opened()) return ask_in_session(asked, then);
        then(is_current ? kv::Reply(kv::SessionExpired{asked.serial, asked.session})
                        : kv::Busy{asked.serial});
      });
}

// The store and the groups each keep the answer to their part under the client's serial.
void Coordinator::ask_in_session(kv::ClientRequest request, Gateway::DoneOnce done) {
  kv::Operation operation = std::exchange(request.operation, {});
  const auto other = std::make_shared<std::optional<kv::Reply>>(kv::Busy{request.serial});
  const auto perform = [this, request, other](At at, kv::Operation&& one, Gateway::Done then) {
    kv::ClientRequest part = request;
    part.operation = std::move(one);
    send(at, std::move(part), [other, next = std::move(then)](std::optional<kv::Reply>&& reply) {
      if (auto* const completed = reply ? std::get_if<kv::Completed>(&*reply) : nullptr)
        return next(kv::Finished{std::move(completed->result)});
      *other = std::move(reply);
      next(kv::Unknown{});
    });
  };
  carry_out(std::move(operation), perform,
            [other, serial = request.serial, then = std::move(done)](kv::ClientReply&& reply) {
              auto* const finished = std::get_if<kv::Finished>(&reply);
              then(finished != nullptr ? kv::Completed{serial, std::move(finished->result)}
                                       : std::move(*other));
            });
}

void Coordinator::carry_out(kv::Operation&& operation, const Perform& perform, Gateway::Done done) {
  auto* const asked = std::get_if<kv::Authorized>(&operation);
  if (asked == nullptr) return done(kv::Failed{kv::Reason::never_sent});  // it is not founded yet
  if (!Authenticator::is_revocable(asked->by) && leases_named(asked->action).empty())
    return carry_out_now(std::move(*asked), perform, std::move(done));
  reads_.confirm(
      [this, perform, later = std::move(*asked), then = std::move(done)](bool is_current) mutable {
        if (!is_current) return then(kv::Failed{kv::Reason::never_sent});
        carry_out_now(std::move(later), perform, std::move(then));
      });
}

void Coordinator::carry_out_now(kv::Authorized asked, const Perform& perform, Gateway::Done done) {
  if (const auto refused = driver_.replica().store().tokens().refusal(asked.by, asked.action))
    return done(kv::Finished{*refused});
  if (std::holds_alternative<kv::RevokeLease>(asked.action))
    return revoke(asked, perform, std::move(done));
  const std::vector<kv::LeaseId> leases = leases_named(asked.action);
  if (leases.empty()) return transact(std::move(asked), perform, std::move(done));
  for (const kv::LeaseId lease : leases) {
    if (driver_.replica().store().leases().is_bound(lease) && !lease_refusal(asked.by, lease))
      return unbind(lease, std::move(asked), perform, std::move(done));
  }
  const Perform checked = refusing_bad_leases(asked, perform);
  transact(std::move(asked), checked, std::move(done));
}

const groups::Shards* Coordinator::shards_with(const std::string& key) const {
  if (!part_.runs()) return nullptr;
  const groups::Node& machine = part_.machine();
  const groups::Replica* const replica = machine.replica(machine.router().owner_of(key).group);
  return replica != nullptr && replica->state().shards().serves(key) ? &replica->state().shards()
                                                                     : nullptr;
}

const kv::Store* Coordinator::local_store(const std::string& key) const {
  const groups::Shards* const shards = shards_with(key);
  return shards != nullptr ? &shards->store() : nullptr;
}

std::optional<kv::Result> Coordinator::look(const kv::Operation& read) const {
  const auto* const asked = std::get_if<kv::Authorized>(&read);
  const auto* const range = asked != nullptr ? std::get_if<kv::Range>(&asked->action) : nullptr;
  const auto* const shards =
      range != nullptr && !range->span.is_prefix ? shards_with(range->span.key) : nullptr;
  if (shards == nullptr ||
      !part_.has_caught_up(part_.machine().router().owner_of(range->span.key).group))
    return std::nullopt;
  return shards->store().page(*range, shards->tables().revision);
}

void Coordinator::ask_groups(groups::Request&& request, GroupsService::Then then) {
  if (part_.runs()) return part_.ask(std::move(request), std::move(then));
  if (then) then(groups::Unanswered{});
}

void Coordinator::keys_of(kv::LeaseId lease, Then<std::vector<std::string>> then) {
  read(groups::KeysOf{lease}, [then](std::optional<kv::Result>&& result) {
    if (!result) return then(std::nullopt);
    std::vector<std::string> keys;
    for (kv::Item& item : std::get<kv::Page>(*result).items) keys.push_back(std::move(item.key));
    then(std::move(keys));
  });
}

void Coordinator::add_status(Json& status) const {
  const GroupsService::Sums sums = part_.sums();
  status["groups"] = true;
  status["kv"]["keys"] = sums.keys;
  status["replicas"] = {
      {"count", sums.replicas}, {"led", sums.led}, {"bytes", sums.bytes}, {"locks", sums.locks}};
}

void Coordinator::read(groups::Request&& request, Then<kv::Result> then) {
  if (!part_.runs()) return then(std::nullopt);
  part_.ask(std::move(request), [next = std::move(then)](groups::Reply&& reply) {
    auto* const completed = std::get_if<kv::Completed>(&std::get<kv::Reply>(reply));
    next(completed != nullptr ? std::optional(std::move(completed->result)) : std::nullopt);
  });
}

std::unique_ptr<Changes> Coordinator::changes() {
  const auto ask = [this](groups::Request&& request, Then<kv::Result> then) {
    read(std::move(request), std::move(then));
  };
  return std::make_unique<GroupChanges>(io_, ask, [this] { return reaches_groups() == true; });
}

std::optional<bool> Coordinator::reaches_groups() const { return net::now() < connected_until_; }

// Heartbeats do not show that this member can send, so it asks the leader of the map group.
void Coordinator::probe_groups() {
  groups::Request probe = groups::ReadMap{groups::MapNumber(~std::uint64_t{0}), true};
  if (part_.machine().level() >= groups::one_store_level) probe = groups::Tick{};
  ask_groups(std::move(probe), [this](groups::Reply&& reply) {
    if (!std::holds_alternative<groups::Unanswered>(reply))
      connected_until_ = net::now() + longest_silence_of_groups;
  });
}

void Coordinator::read_map(bool is_fresh, Then<groups::ShardMap> then) {
  ask_groups(groups::ReadMap{{}, is_fresh}, [next = std::move(then)](groups::Reply&& reply) {
    auto* const map = std::get_if<groups::ShardMap>(&reply);
    next(map != nullptr ? std::optional(std::move(*map)) : std::nullopt);
  });
}

}  // namespace lockstep::node
