#include "core/wire/log_scan.hpp"

#include <bit>
#include <cstring>

#include "core/wire/crc32c.hpp"
#include "core/wire/frame.hpp"
#include "core/wire/little_endian.hpp"

namespace lockstep::wire {
namespace {

// The next place from `at` on that has the salt where a record frame has it.
std::size_t next_record(std::string_view bytes, std::size_t at, std::uint32_t salt) {
  std::string text;
  append_little_endian(salt, text);
  const std::size_t found = bytes.find(text, at + frame_overhead);
  return found == std::string_view::npos ? found : found - frame_overhead;
}

// Whether a sector between the two places never reached the disk. It reads as zeros then, as all of
// the file did before.
bool lacks_sector(std::string_view bytes, std::size_t from, std::size_t to) {
  while (from < to) {
    const std::size_t end = (from / sector_bytes + 1) * sector_bytes;
    if (end <= to && all_zero(bytes.substr(from, end - from))) return true;
    from = end;
  }
  return false;
}

// Whether the byte can be one that an interrupted write has left zero. Such zeros reach to the end
// of their sector.
bool may_be_unwritten(std::string_view bytes, std::size_t at) {
  return all_zero(bytes.substr(at, sector_bytes - at % sector_bytes));
}

// Whether all of a frame of this log has been written at `offset`. A zero at its start may be from
// an interrupted repair of a torn frame. The damaged bit may be one of the salt.
bool is_complete(std::string_view bytes, std::size_t offset, std::uint32_t salt) {
  const std::string_view frame = bytes.substr(offset);
  if (frame.size() < frame_overhead + log_record_head ||
      std::popcount(little_endian<std::uint32_t>(frame, frame_overhead) ^ salt) > 1)
    return false;
  const std::size_t size = frame_overhead - 1 + little_endian<std::uint32_t>(frame, 0);
  return size <= frame.size() && frame.front() != '\0' &&
         !may_be_unwritten(bytes, offset + size - 1) &&
         !lacks_sector(bytes, offset, offset + size);
}

// The place of the one bit that keeps a frame from having the right checksum, if there is one.
std::optional<std::size_t> flipped_bit(std::string_view frame) {
  constexpr std::size_t body_at = frame_overhead - 1;
  // In a longer frame, the checksum of a torn write would too often resemble that of a flipped bit.
  constexpr std::size_t longest_searched = 4096;
  if (frame.size() < frame_overhead) return std::nullopt;
  const auto syndrome_with = [frame](std::uint32_t length) -> std::optional<std::uint32_t> {
    if (length <= log_record_head || length > frame.size() - body_at) return std::nullopt;
    std::string head;
    append_little_endian(length, head);
    return crc32c(frame.substr(body_at, length), crc32c(head)) ^
           little_endian<std::uint32_t>(frame, frame_crc_at);
  };
  const auto length = little_endian<std::uint32_t>(frame, 0);
  for (std::size_t bit = 0; bit < 32; ++bit) {
    if (syndrome_with(length ^ (1U << bit)) == 0U) return bit;
  }
  const std::optional<std::uint32_t> syndrome = syndrome_with(length);
  if (!syndrome) return std::nullopt;
  if (std::has_single_bit(*syndrome))
    return 8 * frame_crc_at + static_cast<std::size_t>(std::countr_zero(*syndrome));
  if (length > longest_searched) return std::nullopt;
  std::uint32_t effect = 1;  // of one bit on the checksum, from the last bit backwards
  for (std::size_t bit = 8 * (body_at + length); bit-- > 8 * body_at;) {
    effect = (effect >> 1) ^ ((effect & 1) != 0 ? crc32c_polynomial : 0);
    if (effect == *syndrome) return bit;
  }
  return std::nullopt;
}

// Whether an invalid last frame has an error that no interrupted write can have caused. The second
// test is for a wrong length, and for frames whose own zeros look like unwritten bytes.
bool is_altered(std::string_view bytes, std::size_t offset, std::uint32_t salt) {
  if (is_complete(bytes, offset, salt)) return true;
  const std::optional<std::size_t> bit = flipped_bit(bytes.substr(offset));
  return bit && !may_be_unwritten(bytes, offset + *bit / 8);
}

// What is wrong with a record whose checksum is right; empty where it is the next one.
std::string misfit(const LogRecord& record, const LogEnd& end, std::uint32_t salt) {
  if (record.salt != salt) return "a record of another log";
  if (record.number != end.number) {
    return "record " + std::to_string(record.number) + " instead of record " +
           std::to_string(end.number);
  }
  if (record.chain != end.chain) return "a record that does not follow the one before it";
  return {};
}

}  // namespace

bool all_zero(std::string_view bytes) {
  return bytes.empty() ||
         (bytes[0] == '\0' && std::memcmp(bytes.data(), bytes.data() + 1, bytes.size() - 1) == 0);
}

bool was_whole(std::string_view bytes, std::size_t offset, std::uint32_t salt,
               std::uint64_t number) {
  std::optional<std::size_t> same_batch;
  for (std::size_t at = offset; (at = next_record(bytes, at, salt)) != std::string_view::npos;
       ++at) {
    const auto read = read_log_record(bytes.substr(at));
    const auto* found = std::get_if<LogFrame>(&read);
    if (found == nullptr || found->record.number < number) continue;
    if (found->record.batch() > number) return true;
    if (!same_batch) same_batch = at;
  }
  return same_batch && !lacks_sector(bytes, offset, *same_batch);
}

LogEnd scan_log(std::string_view bytes, const LogStart& start, const LogSink& sink) {
  LogEnd end{start.offset, start.number, start.chain, {}, false};
  const auto stop = [&](std::string reason, bool whole) {
    end.reason = std::move(reason);
    end.damaged = whole || was_whole(bytes, end.offset, start.salt, end.number) ||
                  is_altered(bytes, end.offset, start.salt);
    return end;
  };
  while (!all_zero(bytes.substr(end.offset, sizeof(std::uint32_t)))) {
    const auto read = read_log_record(bytes.substr(end.offset));
    if (const auto* bad = std::get_if<NoLogRecord>(&read)) return stop(bad->reason, bad->whole);
    const auto& [record, size, crc] = std::get<LogFrame>(read);
    if (std::string reason = misfit(record, end, start.salt); !reason.empty())
      return stop(std::move(reason), true);
    sink(end.offset, record);
    end.chain = crc;
    ++end.number;
    end.offset += size;
  }
  if (!all_zero(bytes.substr(end.offset))) return stop("a length of 0", false);
  return end;
}

}  // namespace lockstep::wire
