#include "net/storage/format_2.hpp"

#include <algorithm>

#include "core/wire/codec.hpp"
#include "core/wire/source.hpp"
#include "net/storage/log_store.hpp"
#include "net/storage/segment.hpp"

namespace lockstep::net::storage {

void append_tagged(const Tagged& record, std::string& out) {
  wire::encode(record.machine, out);
  wire::encode(record.number, out);
  out += record.bytes;
}

std::optional<Tagged> read_tagged(std::uint32_t format, std::uint64_t number,
                                  std::string_view bytes) {
  if (format == 1) return Tagged{first_machine, number, bytes};
  if (bytes == format_2_begins) return Tagged{};
  wire::Source source(bytes);
  Tagged record;
  record.machine = static_cast<MachineId>(source.varint(UINT32_MAX));
  record.number = source.varint();
  record.bytes = source.take(source.left());
  if (!source.good() || (record.number == 0) != (record.machine == log_itself)) return std::nullopt;
  return record;
}

void RecordIndex::add(std::uint32_t format, std::uint64_t number, std::string_view bytes) {
  const auto read = read_tagged(format, number, bytes);
  if (!read) untagged_ = number;
  const Tagged record = read.value_or(Tagged{});
  found_.push_back(
      {record.number, static_cast<std::uint32_t>(record_size(bytes.size())), record.machine});
  if (record.machine != log_itself || record.bytes.empty()) return;
  needed_number_ = number;
  needed_bytes_ = record.bytes;
}

Needed RecordIndex::finish(std::uint64_t end, std::uint64_t format_2_from) {
  if (untagged_ != 0) damaged("record " + std::to_string(untagged_) + " has no state machine ID");
  std::uint64_t first = end - found_.size();
  // Of format 1 only the machine can tell whether its first records may be gone.
  needed_.tail = needed_.first[first_machine] = format_2_from == first ? 1 : first;
  if (needed_number_ != 0 && !wire::decode_into(needed_bytes_, needed_))
    damaged("record " + std::to_string(needed_number_) + " cannot be decoded by this version");
  if (needed_.tail < first) damaged("the first segments of the log are missing");
  for (; first < needed_.tail && !found_.empty(); ++first, found_.pop_front())
    skipped_ += found_.front().bytes;
  return needed_;
}

void RecordIndex::find_runs(const std::function<void(const Frame&)>& each) {
  constexpr std::uint64_t longest_run = std::uint64_t{256} * 1024;
  std::uint64_t end = skipped_;
  for (std::uint64_t number = needed_.tail; !found_.empty(); ++number, found_.pop_front()) {
    const auto [own, bytes, machine] = found_.front();
    const std::uint64_t position = std::exchange(end, end + bytes);
    each({number, bytes, machine, own});
    if (own < first_of(machine)) continue;
    std::vector<Run>& runs = runs_[machine];
    if (runs.empty() || runs.back().own_end != own || end - runs.back().position > longest_run)
      runs.push_back({.own_first = own, .first = number, .position = position});
    Run& run = runs.back();
    run.own_end = own + 1;
    run.end = number + 1;
    run.bytes = end - run.position;
    run.own_bytes += bytes;
  }
}

std::uint64_t RecordIndex::first_of(MachineId machine) const {
  const std::uint64_t* const first = needed_.first.find(machine);
  return first == nullptr ? 1 : *first;
}

std::vector<RecordIndex::Run> RecordIndex::take(MachineId machine, std::uint64_t next) {
  std::vector<Run> found = std::exchange(runs_[machine], {});
  std::sort(found.begin(), found.end(),
            [](const Run& a, const Run& b) { return a.own_first < b.own_first; });
  std::vector<Run> runs;
  for (Run& run : found) {
    // Runs overlap if a crash came while records were copied.
    if (runs.empty() ? run.own_first != next : run.own_first > next)
      damaged("machine " + std::to_string(machine) + " has its record " +
              std::to_string(run.own_first) + " where " + std::to_string(next) +
              " was expected, so segments in this directory or a subdirectory are missing or "
              "belong to another node");
    if (run.own_end <= next) continue;
    run.own_first = std::exchange(next, run.own_end);
    runs.push_back(run);
  }
  return runs;
}

void RecordIndex::damaged(const std::string& what) const {
  throw LogDamaged(folder_ + ": " + what +
                   ": start this node with an empty data directory, so that it copies the data "
                   "from the other members");
}

}  // namespace lockstep::net::storage
