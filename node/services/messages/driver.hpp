// MessagesDriver: the Lamport log of this member, on its disk and its peers.
//
// The machine's time is the wall clock as it was at the start, and from there on this process's
// time: messages are dated by it, and nothing of it is told to others.
#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "core/lamport/lamport.hpp"
#include "net/log/log.hpp"
#include "node/config/config.hpp"
#include "node/config/json.hpp"
#include "node/services/driver.hpp"
#include "node/services/messages/rate.hpp"
#include "node/services/messages/recovery.hpp"
#include "node/telemetry/timeline.hpp"

namespace lockstep::node {

class MessagesDriver final : public ServiceDriver<lamport::Lamport> {
 public:
  using Watcher = std::function<void(lamport::Stamp)>;
  using Reporter = std::function<void(std::string kind, std::string text, Json fields)>;
  struct Counts {                // since the start
    std::uint64_t sent = 0;      // messages to other members, forwarded ones among them
    std::uint64_t received = 0;  // messages of other members, durable here
    std::uint64_t shown = 0;
    std::uint64_t gaps = 0;       // asked for
    std::uint64_t elections = 0;  // this member stood in
  };

  // REQUIRES: config.messages.on; `config` outlives this. Throws net::LogDamaged, net::LogForeign.
  MessagesDriver(net::asio::io_context& io, const Config& config, FolderId folder,
                 net::MachineLog& store, net::Log& log, Carry carry);

  void start();
  // False: that is no message of this machine. What has to be written waits for the next segment.
  bool deliver(NodeId from, std::string_view bytes);
  void end_of_burst(Duration sync);

  // Of each message that is shown.
  void watch(Watcher watcher) { watcher_ = std::move(watcher); }
  // Of elections and leaders.
  void report_to(Reporter reporter) { reporter_ = std::move(reporter); }
  [[nodiscard]] const Counts& counts() const { return counts_; }
  [[nodiscard]] double shown_per_second() { return shown_rate_.per_second(now()); }
  // When it was first shown here, to the millisecond. Nothing: before this process began.
  [[nodiscard]] std::optional<Instant> shown_at(lamport::Stamp stamp) const;
  // See lamport::CausalityViolation.
  [[nodiscard]] bool is_violation(lamport::Stamp stamp) const { return late_.contains(stamp); }
  [[nodiscard]] std::uint64_t bytes_on_disk() const { return store_.bytes_on_disk(); }

  // Outside.
  void send(NodeId to, lamport::Message&& message) override;
  void notify(lamport::Notice&& notice) override;

 private:
  void written(const lamport::Record& record) override;
  void deliver_deferred();
  void log_obstacle();
  void log_loss();
  void hear(const bully::Notice& notice);
  void note_shown(lamport::Stamp stamp);

  const Config& config_;
  net::Log& log_;
  RecoveredMessages recovered_;
  struct Deferred {
    NodeId from;
    lamport::Message message;
    std::size_t bytes = 0;
  };
  std::deque<Deferred> deferred_;
  std::size_t deferred_bytes_ = 0;
  bool reported_full_ = false;
  lamport::Obstacle obstacle_ = lamport::Obstacle::none;  // as last logged
  bool lacks_own_ = false;                                // the same
  std::set<lamport::Stamp> late_;
  std::map<NodeId, Timeline> shown_;  // by stream, of Lamport times
  Counts counts_;
  Rate shown_rate_;
  bool started_ = false;
  Watcher watcher_;
  Reporter reporter_;
};

}  // namespace lockstep::node
