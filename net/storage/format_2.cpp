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

SortedRecords::SortedRecords(std::string folder, std::vector<std::string> records,
                             std::uint64_t first, std::uint64_t format_2_from)
    : folder_(std::move(folder)) {
  const auto read = [&](std::size_t place) {
    const std::uint64_t number = first + place;
    const auto record =
        read_tagged(format_2_from != 0 && format_2_from <= number ? 2 : 1, number, records[place]);
    if (!record) damaged("record " + std::to_string(number) + " has no state machine ID");
    return *record;
  };
  // Of format 1 only the machine can tell whether its first records may be gone.
  needed_.tail = needed_.first[first_machine] = format_2_from == first ? 1 : first;
  for (std::size_t place = records.size(); place-- > 0;) {
    const Tagged record = read(place);
    if (record.machine != log_itself || record.bytes.empty()) continue;
    if (!wire::decode_into(record.bytes, needed_))
      damaged("record " + std::to_string(first + place) + " cannot be decoded by this version");
    break;
  }
  if (needed_.tail < first) damaged("the first segments of the log are missing");
  for (std::size_t place = 0; place < records.size(); ++place) {
    std::string& bytes = records[place];
    if (first + place < needed_.tail) {
      skipped_ += record_size(bytes.size());
      continue;
    }
    const Tagged record = read(place);
    frames_.push_back({first + place, record_size(bytes.size()), record.machine, record.number});
    if (record.number < first_of(record.machine)) continue;
    bytes.erase(0, bytes.size() - record.bytes.size());
    records_[record.machine].emplace_back(record.number, std::move(bytes));
  }
}

std::uint64_t SortedRecords::first_of(MachineId machine) const {
  const std::uint64_t* const first = needed_.first.find(machine);
  return first == nullptr ? 1 : *first;
}

std::vector<std::string> SortedRecords::take(MachineId machine, std::vector<std::string> earlier) {
  const std::uint64_t first = first_of(machine);
  std::vector<std::string> all = std::move(earlier);
  all.erase(all.begin(), all.begin() + static_cast<std::ptrdiff_t>(
                                           std::min<std::uint64_t>(first - 1, all.size())));
  auto found = std::exchange(records_[machine], {});
  const auto by_number = [](const auto& a, const auto& b) { return a.first < b.first; };
  if (!std::is_sorted(found.begin(), found.end(), by_number))
    std::sort(found.begin(), found.end(), by_number);
  std::uint64_t previous = 0;
  for (auto& [number, bytes] : found) {
    if (std::exchange(previous, number) == number) continue;  // a crash came while it was copied
    if (number != first + all.size())
      damaged("machine " + std::to_string(machine) + " has its record " + std::to_string(number) +
              " where " + std::to_string(first + all.size()) +
              " was expected, so segments in this directory or a subdirectory are missing or "
              "belong to another node");
    all.push_back(std::move(bytes));
  }
  return all;
}

void SortedRecords::damaged(const std::string& what) const {
  throw LogDamaged(folder_ + ": " + what +
                   ": restore the data directory, or start this node with an empty one so that it "
                   "copies the data from the other members");
}

}  // namespace lockstep::net::storage
