#include "sim/search/fuzz/shrink_suspects.hpp"

#include "sim/check/linearizable.hpp"

namespace lockstep::sim {
namespace {

bool overwrites_key(const HistoryOperation& one) {
  return one.is("put") || one.is("delete") || (one.is("cas") && one.swapped);
}

bool shows_write(const HistoryOperation& read, const HistoryOperation& write) {
  if (write.is("delete") || !read.found) return write.is("delete") && !read.found;
  const std::string piece = write.is("add") ? '"' + write.value + '"' : write.value;
  return read.found->find(piece) != std::string::npos;
}

// The earliest acknowledged write that nothing has replaced and that `read` lacks. May be null.
const HistoryOperation* write_missing_from(const std::vector<HistoryOperation>& history,
                                           const HistoryOperation& read) {
  const HistoryOperation* missing = nullptr;
  for (auto one = history.rbegin(); one != history.rend(); ++one) {
    if (one->key != read.key || one->outcome != HistoryOperation::Outcome::ok ||
        one->returned > read.invoked)
      continue;
    const bool writes = overwrites_key(*one) || one->is("append") || one->is("add");
    if (writes && !shows_write(read, *one)) missing = &*one;
    if (overwrites_key(*one)) break;
  }
  return missing;
}

}  // namespace

std::vector<std::uint64_t> suspect_operations(const std::vector<HistoryOperation>& history,
                                              const Violation& violation,
                                              std::uint64_t search_steps) {
  std::vector<std::uint64_t> suspects;
  if (violation.rule == "linearizability") {
    std::vector<HistoryOperation> registers = history;
    std::erase_if(registers, [](const HistoryOperation& one) {
      return !overwrites_key(one) && !one.is("get") && !one.is("append") && !one.is("cas");
    });
    if (const auto stuck = check_linearizable(registers, SearchLimit().with(search_steps)).stuck)
      suspects.push_back(*stuck);
    return suspects;
  }
  if (violation.rule != "lost write" && violation.rule != "unwritten value" &&
      violation.rule != "recovery")
    return suspects;
  // These rules are violated at the instant at which an operation returns.
  for (const HistoryOperation& one : history) {
    if (one.returned != violation.at) continue;
    const bool has_read = one.is("get") && one.outcome == HistoryOperation::Outcome::ok;
    if (const auto* const write = has_read ? write_missing_from(history, one) : nullptr)
      return {write->id, one.id};
    suspects.push_back(one.id);
  }
  return suspects;
}

}  // namespace lockstep::sim
