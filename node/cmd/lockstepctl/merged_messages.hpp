// MergedMessages: completes the message log of one data directory from those of other members.
#pragma once

#include <cstdint>
#include <map>
#include <vector>

#include "core/lamport/extensions.hpp"

namespace lockstep::ctl {

class MergedMessages {
 public:
  // Both take all records of one directory, oldest first.
  explicit MergedMessages(const std::vector<lamport::Record>& own);
  void add(std::vector<lamport::Record>&& other);

  // No log has announced a later time, and no record of take_records() has one.
  [[nodiscard]] lamport::LamportTime bound() const { return summary_.bound.next(); }
  [[nodiscard]] std::uint64_t added_entries() const;
  // What to append to the own log. The log is valid after each of these records.
  [[nodiscard]] std::vector<lamport::Record> take_records();

 private:
  void merge(const lamport::Agreement& other);
  [[nodiscard]] lamport::Summary summary_with(const lamport::Agreement& agreement) const;
  // Returns whether some stream has a gap, which retention has left in the other logs.
  bool skip_gaps();

  lamport::Summary summary_;  // of the own log, without its extension
  lamport::SummaryExtension own_;
  lamport::Counts held_;
  lamport::Agreement agreement_;                                         // of all logs
  lamport::Stamp horizon_;                                               // likewise
  std::map<NodeId, std::map<lamport::Number, lamport::Entry>> missing_;  // by stream
};

}  // namespace lockstep::ctl
