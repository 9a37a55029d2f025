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
#include "sim/check/history.hpp"
#include "sim/maelstrom/settings.hpp"

namespace lockstep::sim::maelstrom {

// A request of a client, and what became of it.
struct Rpc {
  using Result = HistoryOperation::Outcome;
  std::uint32_t client = 0, node = 0;
  Body request;
  std::string reply;  // the body's text; empty if there was no reply
  Result result = Result::unknown;
  Instant invoked, returned;
  bool is_final = false;   // made after the recovery period
  bool met_fault = false;  // the node was down, or did not run, while the client waited
  std::string dest = node_name(node);

  [[nodiscard]] bool ok() const { return result == Result::ok; }
  [[nodiscard]] const std::string& type() const;
  [[nodiscard]] Body replied(std::string_view key) const;
  [[nodiscard]] std::string origin() const;  // "n1 at 2.5000 s"
};
// The requests of each node are in the order in which they were made.
using History = std::vector<Rpc>;

// The request and the reply are kept as JSON, in `value` and `found`.
[[nodiscard]] HistoryOperation history_operation(const Rpc& rpc, std::uint64_t id);

struct Findings {
  std::vector<Violation> violations;
  std::vector<std::string> doubts;  // reasons why a run without violations is undecided
  std::vector<std::pair<std::string, double>> metrics;
  std::vector<std::string> notes = {};  // parts of a check that were not completed

  // Keeps only the first violation of each rule.
  void report(std::string rule, Instant at, std::string text);
};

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

// Go encodes an empty list as null, and Maelstrom accepts that.
[[nodiscard]] inline bool is_list(const Body& value) { return value.is_array() || value.is_null(); }
[[nodiscard]] inline bool is_int64(const Body& value) {
  return value.is_number_unsigned() ? value.get<std::uint64_t>() < INT64_MAX
                                    : value.is_number_integer();
}

}  // namespace lockstep::sim::maelstrom
