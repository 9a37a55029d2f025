// A history as the checks of weak models see it: what each operation reads and writes, with
// numbers for keys and values, and the order within each session.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "sim/check/consistency/consistency.hpp"

namespace lockstep::sim::consistency {

using Index = std::uint32_t;
inline constexpr Index no_index = UINT32_MAX;
inline constexpr std::size_t most_named = 12;  // operations in the text of a violation
using Operations = std::span<const HistoryOperation>;

using Moment = std::pair<Instant, std::uint64_t>;
[[nodiscard]] Moment start_of(const HistoryOperation& operation);
// An operation of unknown outcome never ends.
[[nodiscard]] Moment end_of(const HistoryOperation& operation);
[[nodiscard]] bool is_acknowledged(const HistoryOperation& operation);
[[nodiscard]] bool has_failed(const HistoryOperation& operation);

struct Access {
  // `read_other` is a cas that found anything but `value`. `extend` appends to a register's text.
  enum class Kind : std::uint8_t { write, remove, extend, read, read_other };
  Kind kind = Kind::write;
  Index key = 0;
  Index value = 0;                   // 0: absent
  std::vector<Index> elements = {};  // what a read of a list or set found
  std::int64_t number = 0;           // of a counter

  [[nodiscard]] bool reads() const { return kind >= Kind::read; }
};

// An operation without a result keeps its writes. A cas of unknown outcome also keeps its read.
struct Accesses {
  // Throws HistoryRefused.
  Accesses(Operations operations, DataType data_type);

  [[nodiscard]] bool has_elements() const {
    return type != DataType::registers && type != DataType::counter;
  }

  Operations history;
  DataType type;
  std::vector<std::vector<Access>> of;  // by operation
  std::vector<std::string> keys, values;
  std::vector<Index> initial;  // the value of each key
};

// An operation that begins while another of its client is running goes into a separate session.
struct Sessions {
  // `places` are the operations to consider.
  Sessions(Operations history, std::vector<Index> places);

  std::vector<Index> order;     // the places by their start
  std::vector<Index> session;   // by place
  std::vector<Index> previous;  // by place: the session's latest acknowledged operation
  Index count = 0;
  bool overlap = false;  // some client has several sessions, so a pass proves nothing
  bool timed = true;     // each operation starts strictly after `previous` has ended
};
// All operations that did not fail, without the initial writes.
[[nodiscard]] std::vector<Index> client_operations(Operations history);

[[nodiscard]] Result violated(std::string reason, std::vector<Index> conflict);
[[nodiscard]] Result undecided(std::string reason, std::string remedy = {});
[[nodiscard]] Result out_of_steps(const std::string& search);
// Turns a pass into `undecided` if the sessions overlap.
[[nodiscard]] Result unless_overlapping(const Sessions& sessions, Result result);
// Keeps a few conflicting operations, and writes the result's text.
[[nodiscard]] Result with_text(Operations history, const Options& options, Result result);

}  // namespace lockstep::sim::consistency
