// Records of a machine's log on disk, as the machine wants them back.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "core/wire/codec.hpp"
#include "net/storage/log_store.hpp"

namespace lockstep::node {

// Throws net::LogDamaged.
template <class Record>
[[nodiscard]] std::vector<Record> decode_records(std::vector<std::string> recovered) {
  std::vector<Record> records;
  records.reserve(recovered.size());
  for (std::string& bytes : recovered) {
    auto record = wire::decode<Record>(std::exchange(bytes, {}));  // its memory serves the next
    if (!record) {
      throw net::LogDamaged("record " + std::to_string(records.size() + 1) +
                            " of the log cannot be read by this version; start the version that "
                            "wrote it, or inspect it with lockstepctl wal dump");
    }
    records.push_back(std::move(*record));
  }
  return records;
}

}  // namespace lockstep::node
