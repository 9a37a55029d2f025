// The syncs that a disk is working on, in virtual time.
#pragma once

#include "sim/hosted/programs/disk/disk.hpp"
#include "sim/hosted/programs/disk/tree.hpp"

namespace lockstep::sim::programs {

class SyncQueue {
 public:
  SyncQueue(const DiskSettings& settings, FileTree& tree, std::vector<DiskEvent>& events)
      : settings_(settings), tree_(tree), events_(events) {}

  // Returns the sync's number.
  std::uint64_t begin(Instant now, FileTree::Sync scope, std::string label, bool fails);
  // Nothing while the sync is stalled, and a past instant once it has ended.
  [[nodiscard]] std::optional<Instant> end_of(std::uint64_t number) const;
  [[nodiscard]] std::optional<Instant> next_end() const;
  [[nodiscard]] bool is_busy() const { return !running_.empty(); }
  [[nodiscard]] bool is_stalled() const { return stalled_; }

  void advance(Instant now);  // ends the syncs that are due
  // Returns whether a sync was waiting for the end of the stall.
  bool set_stalled(Instant now, bool stalled);
  void abandon();

 private:
  struct Sync {
    DiskEvent event;  // its end
    FileTree::Sync scope;
    std::optional<Instant> end = {};
  };
  void schedule(Sync& sync, Instant now);

  const DiskSettings& settings_;
  FileTree& tree_;
  std::vector<DiskEvent>& events_;
  std::vector<Sync> running_;
  std::uint64_t count_ = 0;
  Instant transfers_until_;
  bool stalled_ = false;
};

}  // namespace lockstep::sim::programs
