// A workload generates the clients' requests and checks the replies.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "core/base/random.hpp"
#include "sim/check/maelstrom/rpc.hpp"
#include "sim/hosted/maelstrom/settings.hpp"

namespace lockstep::sim::maelstrom {

// Makes the run undecided unless every node has answered a final request.
void require_final_reads(const History& history, std::uint32_t nodes, Findings& findings);

class Workload {
 public:
  virtual ~Workload() = default;

  [[nodiscard]] virtual Body generate(Random& random) = 0;
  // Fills in what depends on the client's earlier replies. Returns false to skip the request.
  virtual bool complete(std::uint32_t /*client*/, Body& /*request*/) { return true; }
  // Whether a script may contain this request after the requests admitted so far.
  [[nodiscard]] virtual bool admit(const Body& request) = 0;
  // Sent to each node after `init`.
  [[nodiscard]] virtual std::optional<Body> setup_request() const { return std::nullopt; }

  // What a reply of the right type lacks, such as "an integer in 'value'"; null if it is complete.
  [[nodiscard]] virtual const char* missing(const Rpc& rpc, const Body& reply) const = 0;
  // Whether this error is a regular result, such as that of a comparison that does not match.
  [[nodiscard]] virtual bool is_result(const Rpc&, const Body& /*code*/) const { return false; }
  virtual void succeeded(const Rpc&) {}

  [[nodiscard]] virtual bool has_final_requests() const { return false; }
  // The node's next request after the recovery period. `previous` is null for the first one.
  [[nodiscard]] virtual std::optional<Body> final_request(std::uint32_t node, const Rpc* previous);

  virtual void check(const History& history, Findings& findings) const = 0;

 protected:
  // Counts a node's final request. False after too many failures in a row.
  [[nodiscard]] bool may_continue_after(const Rpc& final_rpc);

 private:
  struct Failures {
    int errors = 0, timeouts = 0;
  };
  std::map<std::uint32_t, Failures> final_failures_;  // by node
};

[[nodiscard]] const std::vector<std::string>& workload_names();
// The settings must outlive the workload.
[[nodiscard]] std::unique_ptr<Workload> make_workload(const Settings& settings);

[[nodiscard]] std::unique_ptr<Workload> echo_workload(const Settings& settings);
[[nodiscard]] std::unique_ptr<Workload> unique_ids_workload(const Settings& settings);
[[nodiscard]] std::unique_ptr<Workload> set_workload(const Settings& settings);
[[nodiscard]] std::unique_ptr<Workload> counter_workload(const Settings& settings);
[[nodiscard]] std::unique_ptr<Workload> lin_kv_workload(const Settings& settings);
[[nodiscard]] std::unique_ptr<Workload> kafka_workload(const Settings& settings);
[[nodiscard]] std::unique_ptr<Workload> txn_workload(const Settings& settings);

// The keys in use. A key is replaced by a new one after a number of writes.
class KeyPool {
 public:
  KeyPool(std::uint64_t count, std::uint64_t writes_per_key);
  [[nodiscard]] std::uint64_t for_read(Random& random) { return pick(random).key; }
  // A key, and a value that has not been written to that key before.
  [[nodiscard]] std::pair<std::uint64_t, std::uint64_t> for_write(Random& random);

 private:
  struct Entry {
    std::uint64_t key = 0, writes = 0;
  };
  Entry& pick(Random& random);

  std::vector<Entry> entries_;
  std::uint64_t writes_per_key_, next_key_ = 0;
};

}  // namespace lockstep::sim::maelstrom
