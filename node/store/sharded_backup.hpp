// ShardedBackup: one backup of a sharded cluster, as the parts of a single store. The state of the
// system group comes first, and then the keys of a consistent cut (core/groups/cut.hpp).
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "core/groups/cut_reader.hpp"

namespace lockstep::node {

class ShardedBackup : public std::enable_shared_from_this<ShardedBackup> {
 public:
  using Done = std::function<void(std::optional<kv::Reply>&&)>;
  using AskGroups = std::function<void(groups::Request&&, std::function<void(groups::Reply&&)>)>;
  // For part 0, the member first applies all that the system group has committed.
  using ReadSystem = std::function<void(std::uint64_t part, Done)>;

  ShardedBackup(std::uint64_t name, std::uint64_t cut, AskGroups ask_groups, ReadSystem read_system)
      : name_(name),
        reader_(cut),
        ask_groups_(std::move(ask_groups)),
        read_system_(std::move(read_system)) {}

  [[nodiscard]] bool is_active(Instant now) const;
  // Replies as a kv::Replica does: BackupPart, Busy if the cut failed, or Stale.
  void read(Instant now, const kv::ReadBackup& asked, Done done);

 private:
  void advance();
  void send_requests();
  void fetch_system_part();
  void reply_with_system_part(const kv::BackupPart& part);
  void reply_with(const std::vector<kv::Saved>& part, bool is_last);

  std::uint64_t name_;
  groups::CutReader reader_;
  AskGroups ask_groups_;
  ReadSystem read_system_;
  Done done_;  // of the request in progress
  std::uint64_t parts_ = 0, system_parts_ = 0;
  Instant asked_at_, kept_at_;
  std::optional<kv::BackupPart> system_part_;  // fetched, and not passed on yet
  bool is_fetching_ = false, is_system_read_ = false;
  raft::LogIndex index_;
  raft::Term term_;
};

}  // namespace lockstep::node
