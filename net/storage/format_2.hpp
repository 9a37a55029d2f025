// Log format 2: one log for all machines of a node. Each record names its machine, and its number
// among that machine's, so that it may be copied to a later place (docs/reference/storage.md).
#pragma once

#include <cstdint>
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

// The records of a log, machine by machine. Throws LogDamaged, which names `folder`.
class SortedRecords {
 public:
  // Of each from the tail on, in the order of the log: its number there, and its frame's size.
  struct Frame {
    std::uint64_t number = 0, bytes = 0;
    MachineId machine = log_itself;
    std::uint64_t own_number = 0;
  };

  // `first`: the number of the first of `records`; `format_2_from`: 0 where none is of that.
  SortedRecords(std::string folder, std::vector<std::string> records, std::uint64_t first,
                std::uint64_t format_2_from);

  [[nodiscard]] const Needed& needed() const { return needed_; }
  [[nodiscard]] std::uint64_t bytes_before_tail() const { return skipped_; }
  [[nodiscard]] const std::vector<Frame>& frames() const { return frames_; }
  [[nodiscard]] std::uint64_t first_of(MachineId machine) const;
  // From that one on, each once and in order; once. `earlier`: those from 1 on that lie elsewhere.
  [[nodiscard]] std::vector<std::string> take(MachineId machine,
                                              std::vector<std::string> earlier = {});

 private:
  [[noreturn]] void damaged(const std::string& what) const;

  std::string folder_;
  Needed needed_;
  std::uint64_t skipped_ = 0;
  std::vector<Frame> frames_;
  std::map<MachineId, std::vector<std::pair<std::uint64_t, std::string>>> records_;
};

}  // namespace lockstep::net::storage
