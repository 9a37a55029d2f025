// The calls that read a consistent cut: the states of all groups at one instant, for a backup.
//
// Every leader pauses its proposals and starts a copy-on-write scan. Once all have done so, each
// confirms by ReadIndex that its group has committed nothing since. All scans then show the instant
// between the two rounds. Only progress depends on the pause and its timeout, and nothing is
// written to a log.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "core/groups/keys.hpp"
#include "core/raft/types.hpp"

namespace lockstep::groups {

// `probe` comes first, so that an unavailable group does not make the others pause in vain.
enum class CutStep : std::uint8_t { probe, pause, resume, read, keep, end };
constexpr std::string_view name_of(CutStep step) {
  constexpr std::array names{"probe", "pause", "resume", "read", "keep", "end"};
  return names.at(static_cast<std::size_t>(step));
}
constexpr std::size_t enumerator_count(CutStep /*any*/) { return 6; }

struct CutCall {
  GroupId group;
  std::uint64_t cut = 0;  // differs for each attempt
  CutStep step = CutStep::probe;
  // The reply to `pause` fills in these two.
  NodeId holder = {};         // has the scan, even after it has lost the leadership
  raft::LogIndex index = {};  // of the scanned state
  std::uint64_t part = 0;
  static constexpr std::string_view name = "cut_call";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("group", self.group);
    visit("cut", self.cut);
    visit("step", self.step);
    visit("holder", self.holder);
    visit("index", self.index);
    visit("part", self.part);
  }
  friend bool operator==(const CutCall&, const CutCall&) = default;
};

struct CutReply {
  CutCall call;
  bool succeeded = true;  // false: the scan is lost or outdated, or another cut is being read
  // A group's parts are encoded Tables, an empty part, encoded vectors of kv::Saved, and another
  // empty part.
  std::string part = {};
  static constexpr std::string_view name = "cut_reply";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("call", self.call);
    visit("succeeded", self.succeeded);
    visit("part", self.part);
  }
  friend bool operator==(const CutReply&, const CutReply&) = default;
};

}  // namespace lockstep::groups
