// PageReader reads one page of a list from several groups, as it was at a single revision.
//
// It reads the parts one after another, each at its group's current revision. The highest of these
// revisions is the page's position. It then brings every older part up to that position with the
// changes from the group's feed. Writers never wait for a list, and groups keep no old values.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "core/groups/calls.hpp"

namespace lockstep::groups {

class PageReader {
 public:
  using Step = std::optional<std::variant<Call, kv::Result>>;  // nothing: the read is given up

  // REQUIRES: the cluster has reached one_store_level, and limit > 0.
  PageReader(KeyRange range, kv::Detail detail, std::uint32_t limit);

  [[nodiscard]] Call call() const;
  // Takes the outcome of the latest call.
  [[nodiscard]] Step next(Outcome outcome);

  friend bool operator==(const PageReader&, const PageReader&) = default;

 private:
  // The groups after the end of the page are surveyed for their revisions, and finally raised to
  // the position, so that a watch from there misses nothing on later pages.
  enum class Phase : std::uint8_t { read, survey_rest, catch_up, raise_rest };
  struct Part {
    KeyRange range;
    kv::Revision revision;  // as of which its items are known
    friend bool operator==(const Part&, const Part&) = default;
  };

  [[nodiscard]] Step read(Scanned scanned);
  [[nodiscard]] Step visit_rest(Phase phase);
  [[nodiscard]] Step pass_rest(Scanned scanned);
  [[nodiscard]] Step catch_up();
  [[nodiscard]] Step follow(Scanned scanned);
  [[nodiscard]] Step restart();
  [[nodiscard]] Step read_again();
  void apply(kv::Change change);
  void merge_changes();
  [[nodiscard]] kv::Result result();

  KeyRange range_;
  kv::Detail detail_;
  std::uint32_t limit_;
  kv::Detail fetched_;    // a count needs the keys if any of them change
  std::uint32_t wanted_;  // above the limit once deletions have left the page short
  std::uint32_t repeats_ = 0;

  Phase phase_ = Phase::read;
  kv::Revision position_;
  std::optional<std::string> unread_;  // where the rest of the range begins, if there is any
  std::string cursor_;                 // in that rest
  kv::Revision lowest_in_rest_;
  std::vector<Part> parts_;
  std::size_t caught_up_ = 0;  // parts

  std::vector<kv::Item> items_;  // while it only counts: the last key of each part
  std::uint64_t count_ = 0, bytes_ = 0;
  bool is_cut_ = false;                      // reading ended at kv::page_bytes
  std::map<std::string, kv::Item> changed_;  // replace items; revision 0: the key is deleted
};

}  // namespace lockstep::groups
