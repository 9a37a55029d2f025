// The interface between a run of whole programs and its clients.
//
// The run generates the operations, keeps the history, carries the packets and sets the timers. A
// client turns operations into traffic, through its own transport or through a supervised program.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/check/history.hpp"
#include "sim/hosted/programs/settings.hpp"
#include "sim/hosted/supervisor/process.hpp"
#include "sim/world/outcome.hpp"

namespace lockstep::sim::programs {

class Hosts;
class Transport;

// The machine on which one client runs.
class ClientHost {
 public:
  // A client that uses the transport starts no program.
  [[nodiscard]] virtual Transport& transport() = 0;

  // Starts the program, or starts it again. Throws ScenarioError.
  virtual void start(const Program& program) = 0;
  virtual void stop() = 0;  // kills the program, which closes its connections
  // Runs the program if there is input, traffic or a timer for it. The host logs `errors`, and
  // keeps `wake`. Call this in every advance(). REQUIRES: the program is running.
  virtual supervisor::Step run(std::string_view input) = 0;
  // The line of the log that most likely explains an exit, or nothing.
  [[nodiscard]] virtual std::string telling_line() const = 0;

 protected:
  ~ClientHost() = default;
};

class Client {
 public:
  virtual ~Client() = default;

  // The operation's `id` is its place in the history, from 1. advance() follows at once.
  virtual void invoke(Instant now, const HistoryOperation& operation) = 0;
  // Follows every event, first when the servers are ready. Appends the operations that have ended,
  // with `outcome`, `found`, `swapped`, `reason` and `parts` filled in. Every operation must end,
  // if only by a timeout. Returns the time of the next call if nothing happens before.
  virtual std::optional<Instant> advance(Instant now, std::vector<HistoryOperation>& ended) = 0;

  // Precedes advance() if a server has sent data, or has closed a connection.
  virtual void note_answer(bool has_data) = 0;
  // Follows advance() if the machine has sent data to servers, on that many connections.
  virtual void note_requests(std::size_t connections) = 0;
};

// The clients of one run.
class Clients {
 public:
  virtual ~Clients() = default;

  // The host outlives the client.
  [[nodiscard]] virtual std::unique_ptr<Client> make(NodeId id, ClientHost& host,
                                                     std::uint64_t seed) = 0;
  // The keys that the workload may use. Empty unless it has standard operations and the client
  // reads.
  [[nodiscard]] virtual std::vector<std::string> keys() const = 0;
  // The writes that explain what a read found before the workload.
  [[nodiscard]] virtual std::vector<Operation> writes_behind(
      const HistoryOperation& read) const = 0;

  // The next operation after the end of the faults, to be begun at once. This is called whenever
  // no operation is open. There is none at the end, which is also when an operation has kept
  // failing for `recovery_timeout`. Operation::at is ignored.
  [[nodiscard]] virtual std::optional<Operation> final_operation(
      const std::vector<HistoryOperation>& history) = 0;
  // After the last final operation. Another round can follow only if this is true.
  [[nodiscard]] virtual bool has_recovered(const std::vector<HistoryOperation>& history) const = 0;
  virtual void begin_round() = 0;
  // Checks the history. Lists in `outcome.checks` those of client_rules() and own_rules() that
  // apply, and may make the verdict undecided. No fault was in effect from `healthy_since` on.
  virtual void judge(const std::vector<HistoryOperation>& history, Instant healthy_since,
                     Instant now, const RunOptions& options, std::vector<Violation>& violations,
                     Outcome& outcome) = 0;
  // What judge() would have found if the run had ended just before that instant.
  [[nodiscard]] virtual std::vector<Violation> violations_before(
      Instant end, const std::vector<HistoryOperation>& history,
      const RunOptions& options) const = 0;
};

// For ProtocolFormat::operations and ProtocolFormat::rules.
[[nodiscard]] std::vector<std::string> client_operations();
[[nodiscard]] std::vector<std::string> client_rules();

// Reads and finishes `config.client`. Throws ScenarioError.
[[nodiscard]] std::shared_ptr<const ClientSettings> read_client_settings(Reader& client,
                                                                         std::uint32_t nodes);
[[nodiscard]] bool reads_first_contents(const ClientSettings& client);
[[nodiscard]] const std::vector<std::string>& own_rules(const ClientSettings& client);
// Null for a built-in client.
[[nodiscard]] const Program* program_of(const ClientSettings& client);
// Refuses a workload that the client cannot serve, or adjusts its defaults. Throws ScenarioError.
void fit_workload(const ClientSettings& client, Scenario& scenario);
// The arguments outlive the result. REQUIRES: settings.client is set.
[[nodiscard]] std::unique_ptr<Clients> make_clients(const Scenario& scenario,
                                                    const Settings& settings, const Hosts& hosts);

}  // namespace lockstep::sim::programs
