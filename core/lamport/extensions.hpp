// What members exchange and store about terms and retention, inside the released formats.
//
// Each extension occupies a place that versions without terms ignore. Such a version can therefore
// be a member of the same cluster, and can open the same data directory.
#pragma once

#include <optional>
#include <string_view>
#include <vector>

#include "core/lamport/alphabet.hpp"
#include "core/lamport/view.hpp"

namespace lockstep::lamport {

// Part of every report in replicated mode, in the field `stamped`, which only multicast reads.
struct MemberStatus {
  LeaderTerm promised;
  bool has_accepted = false;  // the view of that term, durably
  bool follows = false;       // the receiver is the sender's leader
  bool has_bad_disk = false;
  bool hears_earlier_version = false;
  friend bool operator==(const MemberStatus&, const MemberStatus&) = default;
};
[[nodiscard]] Number packed(const MemberStatus& status);
// Nothing: the sender uses no terms.
[[nodiscard]] std::optional<MemberStatus> status_in(Number stamped);

// A member's answer to the claim of a term.
struct TermPromise {
  LeaderTerm term;
  RosterNumber roster;
  FolderId folder;
  View view;  // the accepted one, with the further entries that may have been acknowledged
  bool interrupted = false;
  static constexpr std::string_view name = "promise";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("term", self.term);
    visit("roster", self.roster);
    visit("folder", self.folder);
    visit("view", self.view);
    visit("interrupted", self.interrupted);
  }
  friend bool operator==(const TermPromise&, const TermPromise&) = default;
};

// Travels among copies, as the only entry, which has the number 0.
struct Note {
  ViewPosition position;                 // of the sender's committed view
  std::optional<ViewPosition> expected;  // of the receiver's, as far as the sender knows
  std::optional<View> committed;         // if the receiver may not know that term
  std::optional<TermPromise> promise;
  std::optional<View> proposal;
  Stamp horizon;  // of the sender's log, if the message names dropped entries
  static constexpr std::string_view name = "note";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("position", self.position);
    visit("expected", self.expected);
    visit("committed", self.committed);
    visit("promise", self.promise);
    visit("proposal", self.proposal);
    visit("horizon", self.horizon);
  }
  friend bool operator==(const Note&, const Note&) = default;
};
[[nodiscard]] std::vector<Entry> packed(const Note& note);
[[nodiscard]] std::optional<Note> note_in(const std::vector<Entry>& entries);

// Stored in a Summary, as a last date that never comes.
struct SummaryExtension {
  Agreement agreement;
  Stamp horizon;
  LamportTime bound;  // of the Summary, unless an earlier version has copied the extension
  static constexpr std::string_view name = "extension";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("agreement", self.agreement);
    visit("horizon", self.horizon);
    visit("bound", self.bound);
  }
  friend bool operator==(const SummaryExtension&, const SummaryExtension&) = default;
};
void extend(Summary& summary, const Agreement& agreement, Stamp horizon);
// Removes the extension from the newest Summary of these records. The agreement is interrupted if
// an earlier version has run on the records since.
[[nodiscard]] SummaryExtension take_extension(Summary& summary, const std::vector<Record>& records,
                                              std::uint32_t block);

// An earlier version writes this clock bound when it starts. This version never does.
[[nodiscard]] constexpr LamportTime bound_of_earlier_start(LamportTime last, std::uint32_t block) {
  return LamportTime(last.value() + 1 + block);
}

}  // namespace lockstep::lamport
