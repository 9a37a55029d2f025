// Looking at a log without touching it, for `lockstepctl wal dump|verify`. Takes no lock, opens
// files for reading only, and works while a node has the folder open.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "net/storage/format_2.hpp"
#include "net/storage/segment.hpp"

namespace lockstep::net::storage {

struct Verdict {
  enum class Kind : std::uint8_t { ok, torn_tail, damaged, unreadable };
  Kind kind = Kind::ok;
  std::uint64_t records = 0;
  std::uint64_t bytes = 0;  // of all segments
  std::string text;         // a sentence; names file and offset unless ok
};

// `unreadable`: no folder, no segment in it, no permission, or another format. A log that a node is
// writing may look torn: its last write is under way.
[[nodiscard]] Verdict verify(const std::string& folder);

// What one machine needs of it. Throws what opening the log would, and nothing is changed.
struct Contents {
  Header log;
  std::vector<std::string> records;
};
[[nodiscard]] Contents contents(const std::string& folder, MachineId machine = first_machine);

using Describe = std::function<std::string(std::string_view record)>;
using Line = std::function<void(std::string_view line)>;
// Tells `line` one line a record, oldest first:
//   segment-00000001 offset 75 record 1 size 12 DESCRIPTION
// size: of the record itself, in bytes. The verdict holds what verify() says.
Verdict dump(const std::string& folder, const Describe& describe, const Line& line);
// The same of a log that several machines share. Nothing: that record gets no line.
using DescribeTagged =
    std::function<std::optional<std::string>(const Tagged& record, std::uint32_t format)>;
Verdict dump_shared(const std::string& folder, const DescribeTagged& describe, const Line& line);
[[nodiscard]] bool has_segments(const std::string& folder);

}  // namespace lockstep::net::storage
