// What a leader knows about one member's log, and what it may send it next.
//
//   probe      one append at a time, until one is accepted: next is a guess
//   replicate  appends are pipelined: next runs ahead of match, within the limits in flight
//   snapshot   it lacks entries that are gone, and gets the next snapshot, a piece at a time
//
// A member may come back with less than it acknowledged: its folder was restored from an older
// copy, or its disk had lied. Then it rejects what it had accepted. So does, now and then, a member
// that lost nothing, when its rejection is late: it was said before the entries came. Rounds tell
// the two apart, since every append carries the newest one and its answer echoes it. An answer to a
// round that began after the leader had learnt `match` is to an append that left after that, so it
// was said after the member held everything up to `match`. Within a term only this leader changes
// that part of its log, and never does; so a rejection of it says that the member lost something.
// Nothing is known of it then but what it answers to rounds that begin after that: what it accepted
// before may be what it lost, and counting that would commit what no majority holds.
#pragma once

#include <cstdint>
#include <string_view>

#include "core/base/time.hpp"
#include "core/raft/configuration.hpp"
#include "core/raft/types.hpp"

namespace lockstep::raft {

enum class Sending : std::uint8_t { probe, replicate, snapshot };
constexpr std::string_view name_of(Sending sending) {
  return sending == Sending::probe       ? "probe"
         : sending == Sending::replicate ? "replicate"
                                         : "snapshot";
}
constexpr std::size_t enumerator_count(Sending) { return 3; }

// How far a member is with the snapshot that its leader writes.
struct Receipt {
  bool takes = false;        // that one; otherwise it waits for the next
  std::uint32_t pieces = 0;  // are durable there
  std::uint32_t sent = 0;    // >= pieces
  bool resent = false;       // since the last heartbeat, from the first piece that it lacks
  Instant able;              // when it last showed that it can take pieces
  static constexpr std::string_view name = "receipt";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("takes", self.takes);
    visit("pieces", self.pieces);
    visit("sent", self.sent);
    visit("resent", self.resent);
    visit("able", self.able);
  }
  friend bool operator==(const Receipt&, const Receipt&) = default;
};

struct Progress {
  Sending sending = Sending::probe;
  bool waiting = false;      // probe: an append is out; if it is lost, a heartbeat's answer tells
  LogIndex match;            // everything up to it is durable there and equals the leader's log
  LogIndex next;             // the next entry to send; > match
  Instant heard;             // the latest answer of this term
  ReadRound round;           // the newest round this member answered
  ReadRound learnt;          // the newest round there was when match last grew
  ReadRound since;           // answers to earlier rounds are from before a loss; 0: it lost nothing
  Receipt receipt;           // while sending is snapshot
  FolderId folder;           // whose progress this is: the member's latest answer said so
  Instant silent_until = {};  // by the leader's clock, less the margin

  [[nodiscard]] std::uint64_t entries_in_flight() const { return next.value() - match.value() - 1; }

  // The member has everything up to `index`. Late and repeated answers change nothing.
  void accepted(LogIndex index);
  // The member lacks what is before `next`; `agree` is the last place where the logs may agree.
  void rejected(LogIndex agree);
  // Whether a rejection of an append after `prev` still says something: the append is not known to
  // have arrived, and was the latest guess.
  [[nodiscard]] bool is_news(LogIndex prev) const;
  // Whether the same, in answer to an append of round `answered`, says that the member lost what it
  // had.
  [[nodiscard]] bool is_loss(LogIndex prev, ReadRound answered) const;
  // The member lost something; `fresh` is a round that no message carried yet.
  void lost(ReadRound fresh);

  static constexpr std::string_view name = "progress";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("sending", self.sending);
    visit("waiting", self.waiting);
    visit("match", self.match);
    visit("next", self.next);
    visit("heard", self.heard);
    visit("round", self.round);
    visit("learnt", self.learnt);
    visit("since", self.since);
    visit("receipt", self.receipt);
    visit("folder", self.folder);
    visit("silent_until", self.silent_until);
  }
  friend bool operator==(const Progress&, const Progress&) = default;
};

}  // namespace lockstep::raft
