#include "core/lamport/records.hpp"

#include <algorithm>
#include <map>

namespace lockstep::lamport {

Summary summary_in(const std::vector<Record>& records) {
  for (auto record = records.rbegin(); record != records.rend(); ++record) {
    if (const auto* summary = std::get_if<Summary>(&*record)) return *summary;
  }
  return {};
}

std::string flaw_in(const std::vector<Record>& records) {
  const Summary summary = summary_in(records);
  LamportTime bound;
  std::map<NodeId, const Entry*> last;
  for (const Record& record : records) {
    if (const auto* next = std::get_if<ClockBound>(&record)) {
      if (next->bound <= bound) return "its clock goes back";
      bound = next->bound;
      continue;
    }
    if (std::holds_alternative<Summary>(record)) continue;
    const Entry& entry = std::get<Entry>(record);
    if (entry.stamp.node == nobody) return "a message was stamped by nobody";
    if (entry.stamp.time > std::max(bound, summary.bound))
      return "a message is stamped later than its clock";
    const Number dropped = count_of(summary.dropped, entry.stamp.node);
    if (Number() < entry.number && entry.number <= dropped) continue;
    const Entry*& before = last[entry.stamp.node];
    const Number expected = before == nullptr ? dropped.next() : before->number.next();
    if (entry.number != expected) return "a message is missing before one of the same node";
    if (before != nullptr && entry.stamp <= before->stamp) return "the stamps of a node go back";
    before = &entry;
  }
  return "";
}

}  // namespace lockstep::lamport
