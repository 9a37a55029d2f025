// What a node believes of its files after a start.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "core/flood/records.hpp"
#include "net/storage/shared_log.hpp"
#include "node/services/files/chunk_writer.hpp"

namespace lockstep::node {

struct RecoveredFiles {
  std::vector<flood::Record> records;
  std::map<std::string, std::shared_ptr<Download>> downloads;  // by name
  std::uint64_t kept = 0, lost = 0;                            // chunks of these
};

// Throws net::LogDamaged.
[[nodiscard]] std::vector<flood::Record> read_files_log(net::MachineLog& store);
// Whether a download was begun and neither finished nor given up.
[[nodiscard]] bool has_downloads(const std::vector<flood::Record>& records);
// Hashes every chunk of these downloads again, and leaves out the record of a chunk that is not on
// the disk as the log says. By any thread.
[[nodiscard]] RecoveredFiles recover_files(std::vector<flood::Record> records,
                                           const FileStore& file_store,
                                           const KeepGoing& keep_going);

}  // namespace lockstep::node
