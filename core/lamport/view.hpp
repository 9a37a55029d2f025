// Terms and views, with which members in replicated mode agree on the entries of the log.
//
// Every entry is copied to every member, whoever stamped it. A view says which of them count. The
// others are orphans: a leader stamped them too late, and they are never shown.
#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

#include "core/lamport/stamp.hpp"

namespace lockstep::lamport {

// A round, and in the low bits the stream of the leader that claimed it. 0: no term.
using LeaderTerm = Strong<struct LeaderTermTag>;

[[nodiscard]] NodeId stream_of(LeaderTerm term);
[[nodiscard]] LeaderTerm term_after(LeaderTerm term, NodeId stream);

struct EntryRange {
  NodeId stream;
  Number first, last;
  static constexpr std::string_view name = "range";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("stream", self.stream);
    visit("first", self.first);
    visit("last", self.last);
  }
  friend auto operator<=>(const EntryRange&, const EntryRange&) = default;
};

// Orders the views. Those of one term differ only in the length of its leader's stream.
struct ViewPosition {
  LeaderTerm term;
  Number number;
  static constexpr std::string_view name = "position";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("term", self.term);
    visit("number", self.number);
  }
  friend auto operator<=>(const ViewPosition&, const ViewPosition&) = default;
};

// The entries up to `upto`, without the excluded ones.
struct View {
  LeaderTerm term;
  Counts upto;
  std::vector<EntryRange> excluded;  // sorted and disjoint

  [[nodiscard]] ViewPosition position() const { return {term, count_of(upto, stream_of(term))}; }
  // The first number after this one that is not excluded.
  [[nodiscard]] Number next_after(NodeId stream, Number number) const;
  [[nodiscard]] bool excludes(NodeId stream, Number number) const {
    return next_after(stream, number.previous()) != number;
  }
  void exclude(EntryRange range);
  // Removes the entries that are not among `held`.
  void limit_to(const Counts& held);

  static constexpr std::string_view name = "view";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("term", self.term);
    visit("upto", self.upto);
    visit("excluded", self.excluded);
  }
  friend bool operator==(const View&, const View&) = default;
};

// What a member stores about the terms. Multicast mode uses only `committed.excluded`.
struct Agreement {
  LeaderTerm promised;  // the member's copies count for no earlier term
  View accepted;        // as its leader proposed it; all of its entries are durable here
  View committed;       // every later view extends it; its entries may still be missing here
  // Since `accepted`, posts may have been acknowledged without a term, as earlier versions do.
  bool interrupted = false;
  static constexpr std::string_view name = "agreement";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("promised", self.promised);
    visit("accepted", self.accepted);
    visit("committed", self.committed);
    visit("interrupted", self.interrupted);
  }
  friend bool operator==(const Agreement&, const Agreement&) = default;
};

// Whether `these` lack at most `but_for` entries of each stream of `those`.
[[nodiscard]] bool includes(const Counts& these, const Counts& those, std::uint64_t but_for = 0);

}  // namespace lockstep::lamport
