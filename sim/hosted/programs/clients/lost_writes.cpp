#include "sim/hosted/programs/clients/lost_writes.hpp"

#include <algorithm>
#include <set>
#include <string_view>

#include "sim/hosted/programs/clients/settings.hpp"

namespace lockstep::sim::programs {
namespace {

using WriteList = std::vector<const HistoryOperation*>;
using ValueSet = std::set<std::string, std::less<>>;

bool is_acknowledged_before(const HistoryOperation& first, const HistoryOperation& second) {
  return first.outcome == HistoryOperation::Outcome::ok &&
         first.returned_order < second.invoked_order;
}

bool extends_value(const HistoryOperation& write) { return write.is("append") || write.is("add"); }

// The ways in which the value may have come about.
struct ValueOrigins {
  WriteList overwrites;  // that may have been the last one
  ValueSet pieces;       // that may have been added or appended afterwards
  std::optional<std::string> unwritten;
};

ValueOrigins origins_of_set(const WriteList& writes, const ValueSet& added,
                            const HistoryOperation& read) {
  ValueOrigins origins;
  for (const HistoryOperation* write : writes) {
    if (write->is("delete")) origins.overwrites.push_back(write);
  }
  for (const Json& item : Json::parse(read.found.value_or("[]"))) {
    const auto element = item.get<std::string>();
    origins.pieces.insert(element);
    if (!added.contains(element)) origins.unwritten = element;
  }
  return origins;
}

// A string is an overwritten value followed by appended ones. One value may be a part of another,
// so this considers every way to cut the string.
ValueOrigins origins_of_string(const WriteList& writes, const ValueSet& appended,
                               const HistoryOperation& read) {
  const std::string_view text = read.found ? std::string_view(*read.found) : std::string_view();
  std::set<std::size_t> lengths;
  for (const std::string& piece : appended) lengths.insert(piece.size());
  std::vector<bool> ends_well(text.size() + 1), begins_well(text.size() + 1);
  const auto fits = [&](std::size_t at, std::size_t length) {
    return at + length <= text.size() && ends_well[at + length] &&
           appended.contains(text.substr(at, length));
  };
  ends_well.back() = true;
  for (std::size_t at = text.size(); at-- > 0;)
    ends_well[at] = std::ranges::any_of(lengths, [&](std::size_t size) { return fits(at, size); });

  ValueOrigins origins;
  const bool began_absent = !read.found || (text.empty() ? fits(0, 0) : ends_well.front());
  begins_well.front() = began_absent;
  for (const HistoryOperation* write : writes) {
    if (extends_value(*write)) continue;
    const std::size_t size = write->is("delete") ? 0 : write->value.size();
    if (write->is("delete") ? began_absent
                            : read.found && text.starts_with(write->value) && ends_well[size]) {
      origins.overwrites.push_back(write);
      begins_well[size] = true;
    }
  }
  if (!began_absent && origins.overwrites.empty()) origins.unwritten = text;
  for (std::size_t at = 0; read.found && at <= text.size(); ++at) {
    for (const std::size_t length : lengths) {
      if (!begins_well[at] || !fits(at, length)) continue;
      begins_well[at + length] = true;
      origins.pieces.emplace(text.substr(at, length));
    }
  }
  return origins;
}

}  // namespace

// A queued operation that was sent just before the read returned has the same order as that return.
bool may_have_written(const HistoryOperation& operation, const HistoryOperation& read) {
  using enum HistoryOperation::Outcome;
  return is_standard_write(operation.verb) && operation.outcome != failed &&
         !(operation.outcome == ok && operation.is("cas") && !operation.swapped) &&
         operation.invoked_order <= read.returned_order;
}

FinalReadFindings check_final_read(std::span<const HistoryOperation* const> operations,
                                   const HistoryOperation& read, bool is_set) {
  WriteList writes;
  ValueSet pieces;
  for (const HistoryOperation* operation : operations) {
    if (!may_have_written(*operation, read)) continue;
    writes.push_back(operation);
    if (extends_value(*operation)) pieces.insert(operation->value);
  }
  const ValueOrigins origins =
      is_set ? origins_of_set(writes, pieces, read) : origins_of_string(writes, pieces, read);
  FinalReadFindings findings{{}, origins.unwritten};
  if (origins.unwritten && !is_set) return findings;
  for (const HistoryOperation* write : writes) {
    if (!is_acknowledged_before(*write, read)) continue;
    if (extends_value(*write) && origins.pieces.contains(write->value)) continue;
    const auto is_older = [&](const HistoryOperation* overwrite) {
      return is_acknowledged_before(*overwrite, *write);
    };
    if (std::ranges::all_of(origins.overwrites, is_older)) findings.lost.push_back(write);
  }
  return findings;
}

}  // namespace lockstep::sim::programs
