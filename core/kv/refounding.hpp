// The log of a new cluster of one member, with the values of an old one: for restore and recover.
//
// It has no sessions, grants or leases, so old clients are refused. Its records are one snapshot:
// behind another log they count with the last of them, and not before.
#pragma once

#include <cstdint>
#include <set>
#include <string>
#include <variant>
#include <vector>

#include "core/kv/store.hpp"
#include "core/raft/recovery.hpp"

namespace lockstep::kv {

// With every entry of that log, committed or not: any of them may have been acknowledged. Or what
// of it this version cannot read.
[[nodiscard]] std::variant<Store, std::string> store_of(const raft::Recovered& survivor);

// Each call gives the next record.
class Refounding {
 public:
  // REQUIRES: both are above any that the old cluster can have reached.
  Refounding(raft::LogIndex index, raft::Term term) : index_(index), term_(term) {}

  // For an empty log: no server starts on it until finish() is there.
  [[nodiscard]] raft::Record bar() const { return record_of(raft::SnapshotPart{}); }
  [[nodiscard]] raft::Record begin(raft::Member member, raft::ClusterId cluster,
                                   std::uint32_t level = raft::naming_level) const;
  // All leases end, except those in `kept`.
  [[nodiscard]] raft::Record add(std::vector<Saved>&& part, const std::set<LeaseId>& kept = {});
  [[nodiscard]] raft::Record finish() const;

 private:
  [[nodiscard]] raft::Record record_of(const raft::SnapshotPiece& piece) const;

  raft::LogIndex index_;
  raft::Term term_;
  std::uint64_t print_ = 0;
};

}  // namespace lockstep::kv
