#include "core/lamport/extensions.hpp"

#include <algorithm>
#include <string>

#include "core/base/check.hpp"

namespace lockstep::lamport {
namespace {

constexpr std::uint64_t status_mark = std::uint64_t{1} << 63U;  // no stream is that long
constexpr std::uint64_t accepted_flag = 1, follows_flag = 2, disk_flag = 4, version_flag = 8;
constexpr std::uint32_t flag_bits = 4;

constexpr Instant extension_date{std::int64_t{1} << 62U};
constexpr std::size_t bytes_in_a_count = 7;

// Each count holds some bytes, below a leading 1.
Counts as_counts(const std::string& bytes) {
  Counts counts;
  for (std::size_t first = 0; first < bytes.size(); first += bytes_in_a_count) {
    std::uint64_t value = 1;
    for (std::size_t i = std::min(first + bytes_in_a_count, bytes.size()); i > first; --i)
      value = value << 8U | static_cast<unsigned char>(bytes[i - 1]);
    counts.insert(NodeId(static_cast<std::uint32_t>(counts.size())), Number(value));
  }
  return counts;
}

std::string as_bytes(const Counts& counts) {
  std::string bytes;
  for (const auto& [place, number] : counts) {
    for (std::uint64_t value = number.value(); value > 1; value >>= 8U)
      bytes.push_back(static_cast<char>(value & 0xffU));
  }
  return bytes;
}

bool earlier_version_started(const std::vector<Record>& records, std::uint32_t block) {
  bool has_started = false;
  LamportTime last;
  for (const Record& record : records) {
    if (const auto* summary = std::get_if<Summary>(&record)) {
      has_started = false;
      last = summary->bound;
    } else if (const auto* next = std::get_if<ClockBound>(&record)) {
      has_started = has_started || next->bound == bound_of_earlier_start(last, block);
      last = next->bound;
    }
  }
  return has_started;
}

}  // namespace

Number packed(const MemberStatus& status) {
  return Number(status_mark | status.promised.value() << flag_bits |
                (status.has_accepted ? accepted_flag : 0) | (status.follows ? follows_flag : 0) |
                (status.has_bad_disk ? disk_flag : 0) |
                (status.hears_earlier_version ? version_flag : 0));
}

std::optional<MemberStatus> status_in(Number stamped) {
  const std::uint64_t bits = stamped.value();
  if (bits < status_mark) return std::nullopt;
  return MemberStatus{.promised = LeaderTerm((bits - status_mark) >> flag_bits),
                      .has_accepted = (bits & accepted_flag) != 0,
                      .follows = (bits & follows_flag) != 0,
                      .has_bad_disk = (bits & disk_flag) != 0,
                      .hears_earlier_version = (bits & version_flag) != 0};
}

std::vector<Entry> packed(const Note& note) {
  std::vector<Entry> entries(1);
  wire::encode(note, entries.front().text);
  return entries;
}

std::optional<Note> note_in(const std::vector<Entry>& entries) {
  return is_note(entries) ? wire::decode<Note>(entries.front().text) : std::nullopt;
}

void extend(Summary& summary, const Agreement& agreement, Stamp horizon) {
  std::string bytes;
  wire::encode(SummaryExtension{agreement, horizon, summary.bound}, bytes);
  summary.dates.push_back({extension_date, as_counts(bytes)});
}

SummaryExtension take_extension(Summary& summary, const std::vector<Record>& records,
                                std::uint32_t block) {
  SummaryExtension extension;
  bool is_current = summary == Summary();  // nothing has been agreed yet
  if (!summary.dates.empty() && summary.dates.back().at == extension_date) {
    check(wire::decode_into(as_bytes(summary.dates.back().held), extension),
          "a summary with a valid checksum has a valid extension");
    summary.dates.pop_back();
    // The summary of a backup has no roster, and a restore advances its bound.
    is_current = extension.bound == summary.bound || summary.roster.voters.empty();
  }
  if (!is_current || earlier_version_started(records, block))
    extension.agreement.interrupted = true;
  return extension;
}

}  // namespace lockstep::lamport
