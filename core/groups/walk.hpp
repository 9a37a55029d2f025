// Walk: a list, the changes of a span, or the keys of a lease, over all groups that have a part of
// it, one part after another (scans.hpp).
//
// Where one group has it all, that is one read. Otherwise a first walk finds the highest revision,
// and a second one raises each group to it as it reads. So the position of a page is one after
// which nothing is missed, though a change above it may be in the page already; and what is
// followed is whole up to its position, in the order of revisions, and no transaction by halves.
// From one_store_level on, a PageReader reads lists instead, and a page has no such later change.
#pragma once

#include <optional>
#include <variant>

#include "core/groups/calls.hpp"
#include "core/groups/page_reader.hpp"

namespace lockstep::groups {

class Walk {
 public:
  // Nothing where the operation is none for a walk. That of a kv::RevokeLease deletes its keys.
  [[nodiscard]] static std::optional<Walk> of(const kv::Operation& operation);
  // Likewise, with the calls that a cluster at this level understands.
  [[nodiscard]] static std::optional<Walk> of(const kv::Operation& operation, std::uint32_t level);
  explicit Walk(KeysOf wish) : question_(wish), stage_(Stage::last) {}

  [[nodiscard]] Call first() const;
  // After the outcome of the latest call. Nothing: that was no answer, and it is given up.
  [[nodiscard]] std::optional<std::variant<Call, kv::Result>> next(Outcome outcome);

  friend bool operator==(const Walk&, const Walk&) = default;

 private:
  enum class Stage : std::uint8_t { first_part, revisions, last };

  Walk(KeyRange range, Question question);
  [[nodiscard]] std::variant<Call, kv::Result> go_on(Scanned scanned);
  void add(kv::Page page);
  void add(kv::Followed followed);
  [[nodiscard]] kv::Result result();

  KeyRange range_;
  Question question_;
  Stage stage_ = Stage::first_part;
  bool deletes_ = false, awaits_scan_ = true;
  std::string from_;
  kv::Revision floor_;

  kv::Page page_;  // of a count, with the last key alone
  std::size_t bytes_ = 0;
  std::optional<kv::Followed> followed_;
  std::optional<PageReader> page_reader_;
};

}  // namespace lockstep::groups
