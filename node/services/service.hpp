// Service: a machine beside the store with all that a node needs of it: its log, what travels to
// it, and what it tells of itself. What is asked of it over HTTP stands in node/api/routes.cpp.
// The commands that work on stopped members use node/cmd/lockstepctl/offline_service.hpp.
//
// Used by one thread at a time: that of `io`.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "core/base/roster.hpp"
#include "core/base/time.hpp"
#include "net/http/server.hpp"
#include "net/storage/shared_log.hpp"
#include "net/transport/transport.hpp"
#include "node/config/config.hpp"
#include "node/config/json.hpp"
#include "node/services/contents.hpp"
#include "node/services/reconfiguration_vote.hpp"
#include "node/services/service_health.hpp"
#include "node/telemetry/exposition.hpp"

namespace lockstep::node {

// Everybody who follows GET /v1/events/stream.
class Streams {
 public:
  virtual ~Streams() = default;
  [[nodiscard]] virtual bool watched() const = 0;  // there is somebody
  virtual void send(const std::string& text) = 0;
  // Among those of GET /v1/events, whether or not somebody watches.
  virtual void add_event(std::string kind, std::string text, Json fields) = 0;
};

// What a service's data counts for in the memory budget (node/store/memory_budget.hpp).
struct MemoryUse {
  std::uint64_t bytes = 0;
  std::uint64_t pending = 0;   // of writes that were admitted, and are not among `bytes` yet
  std::uint64_t retained = 0;  // `bytes`, as the service's retention limit counts them
};

class Service {
 public:
  using Carry = std::function<void(NodeId to, net::Channel channel, std::string_view message)>;

  // What a node gives each. All of it outlives the part.
  struct Setting {
    net::asio::io_context& io;
    const Config& config;
    const std::vector<Member>& members;  // as they are at any time
    net::SharedLog& disk;
    net::Log& log;
    [[nodiscard]] FolderId folder() const { return FolderId(disk.segments().salt()); }
  };

  virtual ~Service() = default;
  [[nodiscard]] virtual ServiceId service() const = 0;

  virtual void start() = 0;
  // False: that is no message of this machine.
  virtual bool deliver(NodeId from, std::string_view message) = 0;
  // After the log was written, if there was anything; the latest sync took so long.
  virtual void end_of_burst(Duration sync) = 0;
  virtual void follow(const Roster& roster) = 0;
  // The cluster is at this level (core/raft/configuration.hpp). Said before each roster that names
  // folders.
  virtual void reach(std::uint32_t /*level*/) {}
  // On leaving that roster for these voters. Nothing: it has no quorums, and goes along with any.
  [[nodiscard]] virtual std::optional<ReconfigurationVote> opinion(RosterNumber /*roster*/,
                                                                   const Seats& /*next*/) {
    return std::nullopt;
  }
  // The node ends: an office is handed over.
  virtual void lay_down() {}

  // These two are called for every health poll, so they must not wait for a disk.
  [[nodiscard]] virtual ServiceHealth health() const = 0;
  [[nodiscard]] virtual ServiceFacts facts() const = 0;
  // What members compare in the background. Null: no two members must hold the same.
  [[nodiscard]] virtual const ReplicatedContents* contents() const = 0;
  // A BackupPage of ServiceKind::backup. The cursor is that of the previous page, or empty.
  [[nodiscard]] virtual net::HttpResponse read_backup(std::string_view cursor) const = 0;
  // Called for every write, so it must be cheap. The figure may be too high while it is no more
  // than `harmless`.
  [[nodiscard]] virtual MemoryUse memory_use(std::uint64_t harmless) = 0;
  virtual void add_metrics(Exposition& out) const = 0;
  // What the streams hear twice a second: {"NAME":{…}}, or nothing.
  [[nodiscard]] virtual std::string stream_text() = 0;
  // Who hears of what happens here. Outlives this.
  virtual void tell(Streams& streams) = 0;
};

}  // namespace lockstep::node
