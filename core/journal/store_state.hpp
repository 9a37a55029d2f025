// The store's settings and checkpoints, as a journal holds them.
//
// A Raft snapshot has only the applied data. A checkpoint has the whole replica, including its
// timers, random generator and pending requests. The encoding follows the members of the classes,
// so only the build that wrote a checkpoint is sure to read it.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "core/kv/replica.hpp"

namespace lockstep::journal {

struct StoreSetup {
  raft::FolderId folder;
  kv::Config config;
};

[[nodiscard]] std::string encode_store_setup(const StoreSetup& setup);
// Returns nothing unless a replica can be constructed with the result.
[[nodiscard]] std::optional<StoreSetup> decode_store_setup(std::string_view bytes);

// Passes the encoding to `write` in pieces.
void save_replica(const kv::Replica& replica, const std::function<void(std::string_view)>& write);
// After a result of false, the replica must not be used.
[[nodiscard]] bool restore_replica(std::string_view bytes, kv::Replica& replica);

}  // namespace lockstep::journal
