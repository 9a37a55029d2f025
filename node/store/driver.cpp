#include "node/store/driver.hpp"

#include <algorithm>
#include <chrono>
#include <filesystem>
#include <thread>
#include <utility>

#include "core/base/overloaded.hpp"
#include "core/raft/recovery.hpp"
#include "core/wire/codec.hpp"
#include "net/true_random.hpp"
#include "node/store/disk_room.hpp"
#include "node/store/driver_memory.hpp"
#include "node/store/memory_limits.hpp"
#include "node/store/raft_records.hpp"
#include "node/store/store_journal.hpp"
#include "node/system/free_memory.hpp"

namespace lockstep::node {
namespace {

constexpr std::uint64_t number_bits = 48;
constexpr std::uint64_t number_mask = (std::uint64_t{1} << number_bits) - 1;
// Numbers of the gateway stay far below it.
constexpr std::uint64_t no_reply_wanted = number_mask;
// Set in the number of what is asked of another member: the asker knows kv::TooLarge. A member that
// does not echoes it like the rest.
constexpr std::uint64_t knows_too_large = std::uint64_t{1} << (number_bits - 1);
// An answer that is not there after this long is not timed any more.
constexpr Duration lost_after = seconds(1);
constexpr auto between_looks = std::chrono::milliseconds(50);
constexpr auto at_one_address = std::chrono::seconds(3);

std::vector<raft::Record> records_of(net::MachineLog& store) {
  auto records = load_store_records(store, free_memory());
  const raft::Recovered found = raft::recover(records);
  if (!found.flaw.empty()) throw net::LogDamaged("the log is not a valid Raft log: " + found.flaw);
  if (store.begins_late() && found.snapshot.index == raft::LogIndex())
    throw net::LogDamaged(
        "the first segments of the log are missing, and no snapshot replaces them: put them back, "
        "or start this node with an empty data directory, so that it copies the data from the "
        "other members");
  return records;
}

// In words that a member knows whose version has no folders.
raft::Message without_folder(const raft::MemberAnswer& message) {
  return std::visit([](const auto& answer) { return raft::Message(answer); }, message.answer);
}

net::TransportOptions transport_options(const Config& config, net::Introductions introductions,
                                        std::optional<net::Receipts> receipts) {
  net::TransportOptions options;
  options.cluster = config.cluster;
  const Address at = config.listen_peer.value_or(config.self().peer);
  options.self = {config.id, at.host, at.port};
  for (const auto& member : config.members) {
    if (member.id != config.id)
      options.peers.push_back({member.id, member.peer.host, member.peer.port});
  }
  // Grows from start to start as long as the wall clock does; only a tie-break among connections.
  options.incarnation = static_cast<std::uint64_t>(
      std::chrono::system_clock::now().time_since_epoch() / std::chrono::milliseconds(1));
  options.tls = config.tls;
  options.datagrams = config.datagrams;
  options.probes = config.datagram_probes;
  options.datagram_key = config.datagram_key;
  options.introductions = std::move(introductions);
  options.receipts = std::move(receipts);
  return options;
}

Duration silence_of(const kv::Config& config) {
  return config.reads == kv::Reads::lease ? config.raft.election_timeout_low : Duration();
}

kv::Config replica_config(kv::Config config, const Identity& identity) {
  config.raft.asks_consent = config.acknowledges_first = true;
  // A full disk may not have taken the promise.
  if (identity.silence() < silence_of(config)) config.reads = kv::Reads::read_index;
  return config;
}

kv::Serial serial_of(const kv::Request& request) {
  const auto* asked = std::get_if<kv::ClientRequest>(&request);
  return asked == nullptr ? kv::Serial{} : asked->serial;
}

// Of a value that a reply brings along; such a reply says that nothing was changed.
std::size_t value_size(const kv::Reply& reply) {
  const auto* completed = std::get_if<kv::Completed>(&reply);
  if (completed == nullptr) return 0;
  if (const auto* found = std::get_if<kv::Found>(&completed->result)) return found->value.size();
  if (const auto* page = std::get_if<kv::Page>(&completed->result))
    return page->items.empty() ? 0 : page->items.front().value.size();
  const auto* refused = std::get_if<kv::NotSwapped>(&completed->result);
  return refused != nullptr && refused->found ? refused->found->size() : 0;
}

// What can travel to an asker, in words that it knows.
kv::Reply for_asker(kv::Reply&& reply, std::uint64_t number) {
  if (value_size(reply) > kv::largest_value)
    reply = kv::TooLarge{std::get<kv::Completed>(reply).serial};
  const auto* too_large = std::get_if<kv::TooLarge>(&reply);
  if (too_large != nullptr && (number & knows_too_large) == 0) return kv::Stale{too_large->serial};
  return std::move(reply);
}

bool writes(const kv::Request& request) {
  const auto* asked = std::get_if<kv::ClientRequest>(&request);
  return asked != nullptr ? !kv::is_read(asked->operation)
                          : std::holds_alternative<kv::OpenSession>(request) ||
                                std::holds_alternative<kv::HandoverStep>(request);
}

}  // namespace

StoreDriver::StoreDriver(net::asio::io_context& io, const Config& config, net::SharedLog& disk,
                         Events& events, net::Log& log, OnReply on_reply)
    : ServiceDriver(io, disk.open()),
      config_(config),
      disk_(disk),
      events_(events),
      log_(log),
      on_reply_(std::move(on_reply)),
      recovered_(records_of(store_)),
      identity_(net::real_files(), config.data, disk.segments().salt(), !recovered_.empty(), log,
                silence_of(config.kv)),
      membership_(config_, identity_, log),
      services_(io, net::now, [this](NodeId from) { transport_.reject(from); }),
      transport_(
          io, transport_options(config, introductions(), receipts()),
          [this](NodeId from, std::string_view bytes) { return deliver(from, bytes); }, log),
      look_again_(io),
      dial_again_(io),
      idle_guard_(config.keep_awake),
      pings_(net::true_random() / 4,
             [this](NodeId to, Ping ping) { send(to, ping, net::Channel::express); }) {
  const kv::Config settings = replica_config(fitted_to_memory(config), identity_);
  const std::uint64_t seed = net::true_random();
  load({raft::Member{config.id, identity_.start().folder}, settings, seed});
  journal_ = open_store_journal(config, machine(), settings, seed, log);
  driver_.value().observe(journal_.get());
  keep_memory_for(config);
  transport_.on_part([this](NodeId from) { hear_part(from); });
}

net::Introductions StoreDriver::introductions() {
  return {[this] { return membership_.own_peer_info(raft()); },
          [this](NodeId from, const std::optional<std::string>& peer_info) {
            auto reason = membership_.judge(raft(), from, peer_info);
            transport_.set_peers(membership_.peers());
            return reason;
          }};
}

// The store alone has nobody to yield to.
std::optional<net::Receipts> StoreDriver::receipts() {
  if (!config_.election.mode && !config_.messages.on && !config_.files.on) return std::nullopt;
  return net::Receipts{[this](NodeId peer) { return membership_.level_of(peer) >= Ping::level; },
                       [](std::uint64_t number) {
                         std::string mark;
                         wire::encode(Envelope(Ping{.number = number | Ping::mark_bit}), mark);
                         return mark;
                       }};
}

void StoreDriver::start() {
  begin(std::move(recovered_));
  use_members();
  if (identity_.goes_by_list()) go_by_list();
  look_for_peers();
  look_for_cluster();
  timings_.committed = timings_.committed_at_start = raft().log().last_index().value();
}

void StoreDriver::use_members() {
  membership_.configured(raft());
  transport_.set_peers(membership_.peers());
  if (members_changed_) members_changed_();
}

void StoreDriver::go_by_list() {
  kv::ListMembers list;
  for (const Member& member : config_.members) list.members.push_back(member.id);
  ask(config_.id, no_reply_wanted, std::move(list));
}

// Until the log names the members, or this one goes by its list.
void StoreDriver::look_for_cluster() {
  if (raft().configured_at() != raft::LogIndex() || identity_.goes_by_list()) return;
  if (membership_.begins(raft(), net::now())) {
    log_.info("bootstrapping a cluster with the configured members");
    return go_by_list();
  }
  const std::string reason = membership_.waits_for(raft());
  if (!reason.empty() && reason != told_ && membership_.is_patient(net::now()))
    log_.warning("waiting to bootstrap or join a cluster", {{"reason", told_ = reason}});
  look_again_.expires_after(between_looks);
  look_again_.async_wait([this](const net::ErrorCode& error) {
    if (!error) look_for_cluster();
  });
}

void StoreDriver::look_for_peers() {
  dial_again_.expires_after(at_one_address);
  dial_again_.async_wait([this](const net::ErrorCode& error) {
    if (error) return;
    for (const net::PeerStatus& peer : transport_.status()) {
      if (!peer.connected) membership_.try_other_address(peer.id);
    }
    transport_.set_peers(membership_.peers());
    look_for_peers();
  });
}

// In a new cluster, as soon as all have been heard.
void StoreDriver::name_members(Instant now) {
  if (!leads() || !membership_.names_by_itself(raft()) ||
      (named_last_ && now < *named_last_ + config_.kv.raft.heartbeat))
    return;
  named_last_ = now;
  kv::RaiseLevel first = naming();
  first.level = std::min(first.level, config_.initial_level);
  ask(config_.id, no_reply_wanted, std::move(first));
}

kv::RaiseLevel StoreDriver::naming() const {
  return {membership_.common_level(), {membership_.new_id(raft()), membership_.contacts()}};
}

void StoreDriver::end_of_burst(net::EventLoop& loop) {
  if (burst_requests_ > 0) latest_requests_ = std::exchange(burst_requests_, 0);
  transport_.flush();
  replication_.look_at(raft(), net::now());
  if (!loop.is_away() && disk_.has_work()) write_log(loop);
  look_at_disk();
}

void StoreDriver::write_log(net::EventLoop& loop) {
  auto batch = disk_.take();
  const Instant begun = net::now();
  const bool has_own = waiting_ > 0;
  if (has_own) {
    timings_.queue.add(begun - waiting_since_);
    latest_batch_ = std::exchange(waiting_, 0);
    timings_.batch.add(microseconds(static_cast<std::int64_t>(latest_batch_)));
    idle_guard_.touch();
  }
  disk_monitor_.begin_write(begun, batch);
  loop.away([&, delay = disk_delay_] {
    if (delay != Duration()) std::this_thread::sleep_for(std::chrono::nanoseconds(delay.ns()));
    disk_.write(batch);
  });
  disk_monitor_.end_write();
  latest_sync_ = net::now() - begun;
  disk_.written(batch);
  if (!has_own) return;
  timings_.sync.add(latest_sync_);
  synced(latest_sync_);
  transport_.flush();  // a leader waits for it
  if (replica().applied() < raft().commit()) driver_->persisted(RecordSeq(store_.durable()));
  release(replica().released());
}

void StoreDriver::ask(NodeId at, std::uint64_t number, kv::Request&& asked) {
  if (at == config_.id) {
    request(RequestId((std::uint64_t{at.value()} << number_bits) | number), std::move(asked));
    return;
  }
  // The gateway still knows those who were removed, and would wait out an attempt at each.
  const auto is_it = [at](const Member& member) { return member.id == at; };
  if (at != raft().leader() && std::none_of(members().begin(), members().end(), is_it))
    return on_reply_(at, number, kv::NotLeader{serial_of(asked), raft().leader()});
  send(at, Asked{number | knows_too_large, std::move(asked)});
}

// The entry that removes a member is not sent to it: the joint one is the last that it sees.
bool StoreDriver::is_shut_out() const {
  if (membership_.is_removed(raft())) return true;
  const raft::Configuration& is = raft().configuration();
  const auto has_self = [this](const std::vector<raft::Member>& list) {
    return std::any_of(list.begin(), list.end(),
                       [this](const raft::Member& one) { return one.node == config_.id; });
  };
  if (leads() || !has_self(is.outgoing) || has_self(is.voters)) return false;
  const auto peers = transport_.status();
  return std::none_of(peers.begin(), peers.end(), [this](const net::PeerStatus& peer) {
    return peer.id == raft().leader() && peer.connected;
  });
}

// A file system that does not tell is found full when a segment cannot be made.
void StoreDriver::measure_disk() {
  std::error_code untold;
  const auto space = std::filesystem::space(config_.data, untold);
  capacity_ = untold || space.capacity == 0 ? UINT64_MAX
                                            : space.available + disk_.segments().bytes_on_disk();
}

void StoreDriver::look_at_disk() {
  DiskRoom disk;
  if (raft().level() >= 2 && config_.kv.raft.snapshot_bytes > 0) {
    disk = {disk_.usable_bytes(capacity_), raft().bytes_for_snapshot(),
            raft().log().bytes_between(raft().snapshot_index(), raft().commit())};
  }
  const Room is = disk_.segments().is_full() ? Room::none
                  : disk.takes_writes()      ? Room::ample
                                             : Room::for_snapshot;
  disk_.set_eager(is != Room::ample || disk_.segments().usable_bytes(capacity_) <
                                           disk.snapshot + 3 * config_.segment_bytes);
  if (const Room was = std::exchange(room_, is); was != is) {
    if (is == Room::ample) {
      log_.info("the disk has free space again", {{"folder", config_.data}});
    } else if (was == Room::ample) {
      log_.warning("the disk is full and writes are rejected; free some space",
                   {{"folder", config_.data}, {"bytes_kept_for_a_snapshot", disk.snapshot}});
    }
    disk_.set_short_of_room(is != Room::ample);
    report_disk(is != Room::ample);
  }
  if (is != Room::none && disk.calls_for_snapshot()) take_snapshot();
}

void StoreDriver::take_snapshot() {
  driver_->request(RequestId((std::uint64_t{config_.id.value()} << number_bits) | no_reply_wanted),
                   kv::TakeSnapshot{});
}

void StoreDriver::lay_down() {
  if (leads()) ask(config_.id, no_reply_wanted, kv::TransferLeadership{});
}

void StoreDriver::request(RequestId id, kv::Request&& request) {
  idle_guard_.touch();
  if (leads() && !has_room() && writes(request)) {
    answer(id, kv::Busy{serial_of(request)});
    return;
  }
  const raft::LogIndex before = raft().log().last_index();
  driver_->request(id, std::move(request));
  const raft::LogIndex after = raft().log().last_index();
  if (leads() && before < after) {
    timings_.proposals += after.value() - before.value();
    proposed_.emplace_back(after, net::now());
  }
  // In a long burst the followers work on its beginning while the rest is read; and while requests
  // come one by one, no other is waited for.
  constexpr std::uint32_t between_flushes = 32;
  if (++burst_requests_ % between_flushes == 0 || (burst_requests_ == 1 && latest_requests_ == 1))
    transport_.flush();
}

bool StoreDriver::deliver(NodeId from, std::string_view bytes) {
  if (const auto parcel = read_parcel(bytes)) {
    links_[from].heard = net::now();
    return services_.deliver(parcel->service, from, parcel->message);
  }
  auto envelope = wire::decode<Envelope>(bytes);
  if (!envelope) return false;
  links_[from].heard = net::now();
  std::visit(Overloaded{[&](raft::Message& message) { hear(from, std::move(message)); },
                        [&](Asked& asked) {
                          // Nobody else knows whether this member has forgotten a cluster.
                          if (std::holds_alternative<kv::ListMembers>(asked.request)) return;
                          const auto number = asked.number & number_mask;
                          request(RequestId((std::uint64_t{from.value()} << number_bits) | number),
                                  std::move(asked.request));
                        },
                        [&](Replied& replied) {
                          on_reply_(from, replied.number & ~knows_too_large,
                                    std::move(replied.reply));
                        },
                        [&](LeadsLog) { on_leads_log_(from); },
                        [&](const Traced& write) { on_traced_(write); },
                        [&](const HealthPoll& poll) { on_health_(from, poll); },
                        [&](Ping ping) { hear_ping(from, ping); },
                        [&](Poll& poll) { on_poll_(from, std::move(poll)); }, [](const Parcel&) {}},
             *envelope);
  return true;
}

void StoreDriver::hear_ping(NodeId from, Ping ping) {
  const bool is_mark = (ping.number & Ping::mark_bit) != 0;
  if (is_mark && ping.echo) return transport_.confirm(from, ping.number & ~Ping::mark_bit);
  pings_.hear(net::now(), from, ping);
  if (is_mark) transport_.flush();  // the sender would take the rest of the burst for queueing
}

void StoreDriver::carry(ServiceId service, NodeId to, net::Channel channel,
                        std::string_view message) {
  if (overfills_queue(config_, transport_, to, message.size())) return;
  buffer_.clear();
  append_parcel(service, message, buffer_);
  static_assert(enumerator_count(ServiceId{}) < net::lane_count);  // lane 0 is the store's
  transport_.send(to, channel, buffer_, static_cast<net::Lane>(static_cast<int>(service) + 1));
}

void StoreDriver::send(NodeId to, const Envelope& envelope, net::Channel channel) {
  const std::string_view bytes = encoded(envelope);
  if (!overfills_queue(config_, transport_, to, bytes.size())) transport_.send(to, channel, bytes);
}

void StoreDriver::announce(const Envelope& word) {
  for (const Member& member : members()) {
    if (member.id != config_.id) send(member.id, word);
  }
}

void StoreDriver::consent(raft::Consent step) { ask(config_.id, no_reply_wanted, std::move(step)); }

void StoreDriver::hear(NodeId from, raft::Message&& message) {
  const auto* answer = std::get_if<raft::MemberAnswer>(&message);
  if (answer != nullptr && !membership_.counts(raft(), {from, answer->folder})) return;
  time_answer(from, message);
  const auto* append = std::get_if<raft::AppendEntries>(&message);
  // Without room it is as if they were lost; heartbeats and votes still count.
  const bool needs_room = std::holds_alternative<raft::InstallSnapshot>(message) ||
                          (append != nullptr && !append->entries.empty());
  if (needs_room && !has_room()) return;
  const bool is_heartbeat = append != nullptr && append->entries.empty();
  if (is_heartbeat || raft::answer_in<raft::AppendAccepted>(message) != nullptr)
    links_[from].sign_of_life = message;
  const Instant begun = net::now();
  replication_.heard(from, message, begun);
  driver_->receive(from, std::move(message));
  timings_.step.add(net::now() - begun);
  ++timings_.steps;
  if (is_heartbeat) transport_.flush();  // reads wait for the answer
  if (raft().configured_at() == raft::LogIndex()) name_members(begun);
}

// A long message keeps those behind it waiting: the peer's latest sign of life counts once more, or
// a leader would be deposed by its own large entry. To Raft it is a message that came twice.
void StoreDriver::hear_part(NodeId from) {
  Link& link = links_[from];
  const Instant now = net::now();
  if (!link.sign_of_life || now < link.heard + config_.kv.raft.heartbeat) return;
  link.heard = now;
  driver_->receive(from, *link.sign_of_life);
}

void StoreDriver::time_append(NodeId to, const raft::Message& message) {
  const auto* append = std::get_if<raft::AppendEntries>(&message);
  if (append == nullptr) return;
  Link& link = links_[to];
  const Instant now = net::now();
  if (link.asked && now - *link.asked < lost_after) return;
  link.asked = now;
  link.expected = raft::LogIndex(append->prev_index.value() + append->entries.size());
}

void StoreDriver::time_answer(NodeId from, const raft::Message& message) {
  Link& link = links_[from];
  if (!link.asked) return;
  const auto* accepted = raft::answer_in<raft::AppendAccepted>(message);
  if (accepted != nullptr && link.expected <= accepted->match) {
    link.round_trip.add(net::now() - *link.asked);
    link.asked.reset();
  } else if (raft::answer_in<raft::AppendRejected>(message) != nullptr) {
    link.asked.reset();
  }
}

void StoreDriver::send(NodeId to, raft::Message&& message) {
  time_append(to, message);
  replication_.sent(to, message);
  const auto* answer = std::get_if<raft::MemberAnswer>(&message);
  if (answer != nullptr && raft().configured_at() == raft::LogIndex() &&
      transport_.protocol_of(to) <= net::protocol_without_cards)
    message = without_folder(*answer);
  const auto channel = config_.datagrams && raft::is_worthless_later(message)
                           ? net::Channel::datagram
                           : net::Channel::reliable;
  send(to, Envelope(std::move(message)), channel);
}

void StoreDriver::persist(std::vector<raft::Record>&& records) {
  // While writes come one by one, no other is waited for: the followers' disks are the longest way.
  if (waiting_ == 0 && latest_batch_ == 1 && leads()) transport_.flush();
  if (waiting_ == 0) waiting_since_ = net::now();
  waiting_ += records.size();
  ServiceDriver::persist(std::move(records));
}

void StoreDriver::answer(RequestId id, kv::Reply&& reply) {
  const NodeId asker(static_cast<std::uint32_t>(id.value() >> number_bits));
  const std::uint64_t number = id.value() & number_mask;
  if (asker == config_.id) {
    on_reply_(config_.id, number, std::move(reply));
    return;
  }
  send(asker, Replied{number, for_asker(std::move(reply), number)});
}

}  // namespace lockstep::node
