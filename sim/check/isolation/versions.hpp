// Finds out which transactions committed, and which version of a key each read saw. Reports the
// reads that are wrong whatever the order of the transactions was.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "sim/check/isolation/isolation.hpp"
#include "sim/check/isolation/isolation_models.hpp"
#include "sim/check/maelstrom/rpc.hpp"

namespace lockstep::sim::maelstrom {

using Txn = std::size_t;                        // a position in the history
inline constexpr Txn initial_state = SIZE_MAX;  // the writer of each key's first version

struct Versions {
  // The state of a key after one committed transaction.
  struct Version {
    std::set<Txn> readers;
    std::set<Txn> overwriters;  // known to write the key later, though perhaps not next
  };
  using Key = std::map<Txn, Version>;  // by writer

  // A read of what other transactions wrote.
  struct Read {
    std::size_t key = 0;
    std::vector<Txn> seen;  // the writer of a register's value, or those of a list's elements
    [[nodiscard]] Txn writer() const { return seen.empty() ? initial_state : seen.back(); }
  };
  struct Transaction {
    bool committed = false;  // it was acknowledged, or it did not fail and a read saw it
    std::vector<Read> reads;
    std::set<std::size_t> written_keys;
  };

  std::vector<Key> keys;
  std::vector<Transaction> transactions;
};

// Describes transactions in violations.
struct TxnReporter {
  const History& history;
  Findings& findings;
  std::function<std::string(const Rpc&)> origin;

  [[nodiscard]] std::string text(Txn txn) const;  // the operations and the origin
  [[nodiscard]] std::string quoted(Txn txn) const;
  void report(const char* rule, Txn txn, const std::string& predicate) const;
};

// The result is incomplete if a violation was reported.
[[nodiscard]] Versions find_versions(const History& history, const IsolationOptions& options,
                                     const IsolationModel& model, const TxnReporter& reporter);

}  // namespace lockstep::sim::maelstrom
