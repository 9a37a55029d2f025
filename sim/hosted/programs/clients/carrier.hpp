// A carrier takes one operation at a time to a server: by HTTP, or through a client program.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <vector>

#include "sim/check/judging/send_times.hpp"
#include "sim/hosted/programs/client.hpp"
#include "sim/hosted/programs/clients/read_values.hpp"
#include "sim/hosted/programs/clients/result.hpp"
#include "sim/hosted/programs/clients/settings.hpp"
#include "sim/hosted/programs/network/hosts.hpp"

namespace lockstep::sim::programs {

struct ServerPort {
  NodeId node;
  std::uint16_t port = 0;
  friend auto operator<=>(const ServerPort&, const ServerPort&) = default;
};

// What the machine of a client has sent and received for one operation.
struct OperationTraffic {
  // Data that leaves at one instant on one connection counts as one request. Later data counts
  // too, until the client begins its next operation.
  std::size_t requests = 0;
  bool is_answered = false;
};

// What the clients of one run share.
struct ClientContext {
  const Scenario& scenario;
  const ClientSettings& settings;
  const Hosts& hosts;
  std::vector<ServerPort> servers;  // in the order of `settings.nodes`
  KeyType key_type;
  Json memory = Json::object();
  std::vector<Violation> violations = {};      // the first of each of the program's own rules
  std::map<std::uint64_t, NodeId> asked = {};  // by the operation's id
  std::vector<judging::SendTime> send_times = {};
  std::set<std::size_t> final_places = {};                 // in the history, of all rounds
  std::map<std::uint64_t, OperationTraffic> traffic = {};  // by the operation's id
  RepeatedElements repeated = {};
  std::map<std::uint64_t, unsigned> unexplained_statuses = {};  // of ClientResult, by the same id
};

class Carrier {
 public:
  virtual ~Carrier() = default;
  // REQUIRES: no operation is under way. advance() follows at once.
  virtual void begin(const HistoryOperation& operation, ServerPort server) = 0;
  // Follows every event. Returns the result once the operation has ended.
  virtual std::optional<ClientResult> advance(Instant now) = 0;
  // Ends the operation at its timeout, so that no late reply can reach a later operation.
  virtual ClientResult abandon() = 0;
};

// The context and the host outlive the carrier.
[[nodiscard]] std::unique_ptr<Carrier> make_http_carrier(const ClientContext& context,
                                                         ClientHost& host);
[[nodiscard]] std::unique_ptr<Carrier> make_program_carrier(ClientContext& context, NodeId self,
                                                            ClientHost& host);

}  // namespace lockstep::sim::programs
