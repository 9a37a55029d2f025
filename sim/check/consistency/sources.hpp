// Finds the writes from which each read may have its result.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "sim/check/consistency/accesses.hpp"

namespace lockstep::sim::consistency {

class Sources {
 public:
  // What becomes visible at once: an operation, or one part of a transaction that is not atomic.
  struct Step {
    Index place = 0, session = 0;
    Index previous = no_index;  // the session's latest acknowledged step
    bool acknowledged = false;
    std::span<const Access> accesses;
    std::vector<Index> written_keys = {}, reads = {};
  };
  // A read of what other steps wrote.
  struct Read {
    Index step = 0;
    const Access* access = nullptr;
    std::vector<Index> writers = {};  // of a list's elements, or of a register's value
    bool ambiguous = false;           // `writers` is one of several choices
  };

  Sources(const Accesses& accesses, const Sessions& sessions, bool atomic);

  // Sets the writer of a register's read to the first possible choice from `choice` on, and returns
  // that choice. The likeliest come first. Returns no_index if there is none.
  Index choose(Read& read, Index choice) const;

  std::vector<Step> steps;  // by their start
  std::vector<Read> reads;
  std::optional<Result> violation;  // of a read that is wrong in every order
  Result gap;                       // undecided if some accesses are left out

 private:
  using KeyAndValue = std::pair<Index, Index>;
  struct Write {
    Index step = no_index;  // no_index: the initial value
    Index value = 0;
    Index position = 0, count = 1;  // among the step's writes to the key
  };

  void add_steps(const Sessions& sessions, bool atomic);
  void add_writes(Index step);
  void add_reads(Index step);
  void find_elements(Read& read, const std::vector<Index>& own);
  void require_writers();
  [[nodiscard]] bool may_read_from(Index reader, Index writer) const;
  void reject(const Read& read, const std::string& reason, Index value);

  const Accesses& all_;
  std::vector<std::vector<Write>> by_key_;
  std::map<KeyAndValue, std::vector<Write>> by_value_;
  std::vector<bool> left_out_;    // by key
  std::vector<bool> impossible_;  // by step: a cas of unknown outcome that cannot have swapped
};

}  // namespace lockstep::sim::consistency
