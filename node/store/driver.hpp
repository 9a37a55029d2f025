// StoreDriver: one replica of the store, on its transport and its disk.
//
// Turns what arrives into events and performs the effects; the machine decides. What the disk must
// hold before an answer may leave is written at the end of a burst, all of it with one sync.
#pragma once

#include <atomic>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "core/kv/replica.hpp"
#include "net/driver/event_loop.hpp"
#include "net/driver/idle_guard.hpp"
#include "net/storage/shared_log.hpp"
#include "net/transport/transport.hpp"
#include "node/config/config.hpp"
#include "node/membership/membership.hpp"
#include "node/services/driver.hpp"
#include "node/store/disk_monitor.hpp"
#include "node/store/envelope.hpp"
#include "node/store/round_trips.hpp"
#include "node/store/service_turns.hpp"
#include "node/store/store_journal.hpp"
#include "node/telemetry/events.hpp"
#include "node/telemetry/replication_watch.hpp"
#include "node/telemetry/timings.hpp"

namespace lockstep::node {

class StoreDriver final : public ServiceDriver<kv::Replica> {
 public:
  // The reply to what this member asked, of itself or of another one.
  using OnReply = std::function<void(NodeId from, std::uint64_t number, kv::Reply&&)>;

  // Throws net::LogDamaged, and what Transport throws.
  StoreDriver(net::asio::io_context& io, const Config& config, net::SharedLog& disk, Events& events,
              net::Log& log, OnReply on_reply);

  void start();
  // Sends what waits and writes what must be durable, of all machines, away from work.
  void end_of_burst(net::EventLoop& loop);
  [[nodiscard]] Duration latest_sync() const { return latest_sync_; }
  // A cluster is founded with the members of the configuration: at once, or as soon as all are
  // there. A sentence where it cannot be.
  [[nodiscard]] std::string found() { return membership_.found(raft()); }
  void found_when_all_are_there() { membership_.found_when_all_are_there(); }
  // With which the leader's log names the members, at the newest level that they know.
  [[nodiscard]] kv::RaiseLevel naming() const;
  // What was learnt of others goes to the disk. Any thread may call it. Throws net::StorageFailed.
  void save() { identity_.save(); }
  // Asks the file system how much the log may take. Any thread may call it.
  void measure_disk();
  // Of the file system with the data folder, for the log and beside it; nothing until it is known.
  [[nodiscard]] std::optional<std::uint64_t> free_bytes() const {
    const std::uint64_t all = capacity_, own = disk_.segments().bytes_on_disk();
    return all == UINT64_MAX ? std::nullopt : std::optional(all - std::min(all, own));
  }
  // Its log was empty at this start.
  [[nodiscard]] bool began_empty() const { return began_empty_; }
  [[nodiscard]] const Membership& membership() const { return membership_; }
  // Who there is, and where; `changed` is told when that is another.
  [[nodiscard]] const std::vector<Member>& members() const { return membership_.members(); }
  void on_members(std::function<void()> changed) { members_changed_ = std::move(changed); }

  // The reply comes with this number, below 2^48, or never.
  void ask(NodeId at, std::uint64_t number, kv::Request&& request);

  // A machine beside the store: what comes for it goes to `deliver`, which answers false to what
  // is no message. What comes for a service that is not there is dropped.
  using Deliver = ServiceTurns::Deliver;
  void take_in(ServiceId service, Deliver deliver) { services_.add(service, std::move(deliver)); }
  void carry(ServiceId service, NodeId to, net::Channel channel, std::string_view message);
  // The voters change only when those machines were asked.
  void on_poll(std::function<void(NodeId from, Poll&&)> hear) { on_poll_ = std::move(hear); }
  void consent(raft::Consent step);
  // To all others, and from them.
  void announce(const Envelope& word);
  void send(NodeId to, const Envelope& envelope, net::Channel channel = net::Channel::reliable);
  void on_traced(std::function<void(const Traced&)> hear) { on_traced_ = std::move(hear); }
  void on_health(std::function<void(NodeId from, const HealthPoll&)> hear) {
    on_health_ = std::move(hear);
  }
  void on_leads_log(std::function<void(NodeId from)> hear) { on_leads_log_ = std::move(hear); }

  [[nodiscard]] const kv::Replica& replica() const { return machine(); }
  [[nodiscard]] const raft::Raft& raft() const { return replica().raft(); }
  [[nodiscard]] bool leads() const { return replica().leads(); }
  // Removed, or about to be and without a way to a leader: what clients ask here gets no answer.
  [[nodiscard]] bool is_shut_out() const;
  // Hands the leadership over, if this member leads and another one can.
  void lay_down();
  void take_snapshot();
  // A fault: every write takes this much longer.
  void delay_disk(Duration by) {
    disk_delay_ = by;
    disk_monitor_.delay(by);
  }
  [[nodiscard]] const DiskMonitor& disk_monitor() const { return disk_monitor_; }
  [[nodiscard]] Duration disk_delay() const { return disk_delay_; }
  [[nodiscard]] const net::IdleGuard& idle_guard() const { return idle_guard_; }
  void keep_awake() { idle_guard_.touch(); }
  [[nodiscard]] net::Transport& transport() { return transport_; }
  [[nodiscard]] const ReplicationWatch& replication() const { return replication_; }
  [[nodiscard]] const Timings& timings() const { return timings_; }
  [[nodiscard]] Timings& timings() { return timings_; }
  [[nodiscard]] const Histogram& round_trip(NodeId peer) { return links_[peer].round_trip; }
  [[nodiscard]] StoreObserver* observer() { return journal_.get(); }
  [[nodiscard]] RoundTrips& pings() { return pings_; }
  [[nodiscard]] Instant heard_from(NodeId peer) { return links_[peer].heard; }

  // Outside.
  void send(NodeId to, raft::Message&& message) override;
  void persist(std::vector<raft::Record>&& records) override;
  void answer(RequestId id, kv::Reply&& reply) override;
  void notify(raft::Notice&& notice) override;

 private:
  // What is known of the way to a peer: one append is timed at a time.
  struct Link {
    Histogram round_trip;
    Instant heard;  // its latest message; 0: none yet
    std::optional<Instant> asked;
    raft::LogIndex expected;                    // an acceptance up to here answers it
    std::optional<raft::Message> sign_of_life;  // its latest heartbeat or acceptance
  };

  bool deliver(NodeId from, std::string_view bytes);
  void hear_ping(NodeId from, Ping ping);
  void hear(NodeId from, raft::Message&& message);
  void hear_part(NodeId from);
  void write_log(net::EventLoop& loop);
  void look_at_disk();
  [[nodiscard]] net::Introductions introductions();
  [[nodiscard]] std::optional<net::Receipts> receipts();
  void use_members();
  void go_by_list();
  void look_for_cluster();
  void look_for_peers();
  void name_members(Instant now);
  void time_append(NodeId to, const raft::Message& message);
  void time_answer(NodeId from, const raft::Message& message);
  void request(RequestId id, kv::Request&& request);
  void watch_election(const raft::Notice& notice);

  Config config_;
  net::SharedLog& disk_;
  Events& events_;
  net::Log& log_;
  OnReply on_reply_;
  std::vector<raft::Record> recovered_;
  const bool began_empty_ = recovered_.empty();
  Identity identity_;
  Membership membership_;
  std::map<NodeId, Link> links_;
  ServiceTurns services_;
  std::function<void(NodeId from, Poll&&)> on_poll_;
  std::function<void(NodeId from)> on_leads_log_ = [](NodeId) {};
  std::function<void(const Traced&)> on_traced_ = [](const Traced&) {};
  std::function<void(NodeId from, const HealthPoll&)> on_health_ = [](NodeId, const HealthPoll&) {};
  net::Transport transport_;
  net::asio::steady_timer look_again_;  // whether there is a cluster, while it knows none
  net::asio::steady_timer dial_again_;  // elsewhere, whoever does not answer
  std::function<void()> members_changed_;
  std::string told_;                   // what it waits for, as the log has it
  std::optional<Instant> named_last_;  // when it last began to name the members in the log
  net::IdleGuard idle_guard_;
  RoundTrips pings_;
  Timings timings_;
  ReplicationWatch replication_;
  DiskMonitor disk_monitor_{config_.data, config_.kv.raft};
  Instant waiting_since_;  // of the first record that waits
  std::uint64_t waiting_ = 0;
  std::uint64_t latest_batch_ = 0;                          // so many went down together
  std::uint32_t burst_requests_ = 0, latest_requests_ = 0;  // of the latest burst that had any
  Duration disk_delay_, latest_sync_;
  std::atomic<std::uint64_t> capacity_ = UINT64_MAX;  // for all segments; unknown: no end
  enum class Room : std::uint8_t { ample, for_snapshot, none };
  Room room_ = Room::ample;                                  // as the machine was told
  std::deque<std::pair<raft::LogIndex, Instant>> proposed_;  // not committed yet; while it leads
  std::optional<Instant> standing_since_;
  std::unique_ptr<StoreObserver> journal_;  // null: none is recorded
};

}  // namespace lockstep::node
