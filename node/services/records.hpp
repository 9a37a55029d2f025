// Records of a machine's log on disk, as the machine wants them back.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/wire/codec.hpp"
#include "net/storage/shared_log.hpp"

namespace lockstep::node {

// `number` counts from 1. Throws net::LogDamaged.
template <class Record>
[[nodiscard]] Record decode_record(std::string_view bytes, std::uint64_t number) {
  if (auto record = wire::decode<Record>(bytes)) return *std::move(record);
  throw net::LogDamaged("record " + std::to_string(number) +
                        " of the log cannot be read by this version; start the version that "
                        "wrote it, or inspect it with lockstepctl wal dump");
}

// Throws net::LogDamaged.
template <class Record>
[[nodiscard]] std::vector<Record> decode_records(std::vector<std::string> recovered) {
  std::vector<Record> records;
  records.reserve(recovered.size());
  for (std::string& bytes : recovered)  // the memory of each serves the next
    records.push_back(decode_record<Record>(std::exchange(bytes, {}), records.size() + 1));
  return records;
}

// Calls `each(place, record)` for the recovered records, with one in memory at a time. Places count
// from 0. Throws net::StorageFailed.
template <class Record>
void for_each_record(const net::MachineLog& log, const auto& each) {
  std::uint64_t place = 0;
  log.read_recovered([&](std::string_view bytes) {
    Record record = decode_record<Record>(bytes, place + 1);
    each(place++, record);
  });
}

}  // namespace lockstep::node
