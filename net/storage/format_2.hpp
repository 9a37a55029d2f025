// Log format 2: one log for all machines of a node. Each record names its machine, and its number
// among that machine's, so that it may be copied to a later place (docs/reference/storage.md).
#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/base/flat_map.hpp"

namespace lockstep::net::storage {

using MachineId = std::uint32_t;
inline constexpr MachineId log_itself = 0;
// The only one in a log of format 1, whose records have the numbers of the log.
inline constexpr MachineId first_machine = 1;

struct Tagged {
  MachineId machine = log_itself;
  std::uint64_t number = 0;  // from 1 over the life of the folder; 0 of the log itself
  std::string_view bytes;
};
void append_tagged(const Tagged& record, std::string& out);
// `number`: in the log. Nothing where it is no record of that format.
[[nodiscard]] std::optional<Tagged> read_tagged(std::uint32_t format, std::uint64_t number,
                                                std::string_view bytes);

// A record of the log itself. The newest counts; no segment is deleted before it is durable.
struct Needed {
  std::uint64_t tail = 0;  // number in the log: what lies before was released or copied
  FlatMap<MachineId, std::uint64_t> first;  // that each machine has not released
  static constexpr std::string_view name = "needed";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("tail", self.tail);
    visit("first", self.first);
  }
};

// Where the records of each machine lie in a log. It holds none of their contents, so a log may be
// larger than the memory. Throws LogDamaged, which names `folder`.
class RecordIndex {
 public:
  // A record's number in the log, and the size of its frame.
  struct Frame {
    std::uint64_t number = 0, bytes = 0;
    MachineId machine = log_itself;
    std::uint64_t own_number = 0;
  };
  // A part of the log in which one machine's records are consecutive. Others may lie between them.
  struct Run {
    std::uint64_t own_first = 0, own_end = 0;
    std::uint64_t first = 0, end = 0;       // numbers in the log
    std::uint64_t position = 0, bytes = 0;  // as LogStore::read() takes them
    std::uint64_t own_bytes = 0;            // of the machine's frames
  };

  explicit RecordIndex(std::string folder) : folder_(std::move(folder)) {}

  // Call these in this order: add() for each record of the log, then the other two once.
  void add(std::uint32_t format, std::uint64_t number, std::string_view bytes);
  // `end`: the number of the next record. `format_2_from`: 0 in a log of format 1.
  Needed finish(std::uint64_t end, std::uint64_t format_2_from);
  // Passes on each frame from the tail on.
  void find_runs(const std::function<void(const Frame&)>& each);

  [[nodiscard]] std::uint64_t bytes_before_tail() const { return skipped_; }
  [[nodiscard]] std::uint64_t first_of(MachineId machine) const;
  // The runs with each of the machine's records from `next` on, once and in order; moved out. A run
  // may begin with copies of records before its `own_first`.
  [[nodiscard]] std::vector<Run> take(MachineId machine, std::uint64_t next);

 private:
  struct Found {
    std::uint64_t own_number = 0;
    std::uint32_t bytes = 0;
    MachineId machine = log_itself;
  };

  [[noreturn]] void damaged(const std::string& what) const;

  std::string folder_;
  std::deque<Found> found_;
  std::uint64_t untagged_ = 0;  // the number of a record that names no machine
  std::uint64_t needed_number_ = 0;
  std::string needed_bytes_;
  Needed needed_;
  std::uint64_t skipped_ = 0;
  std::map<MachineId, std::vector<Run>> runs_;
};

}  // namespace lockstep::net::storage
