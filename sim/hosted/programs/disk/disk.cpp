#include "sim/hosted/programs/disk/disk.hpp"

#include "sim/hosted/programs/disk/calls.hpp"
#include "sim/hosted/programs/disk/scratch.hpp"

namespace lockstep::sim::programs {
namespace {

class FolderDisk final : public ProgramDisk {
 public:
  explicit FolderDisk(DiskSettings settings) : state_{std::move(settings)} {}

#ifdef __x86_64__
  std::vector<long> calls() const override { return FileCalls::numbers(); }
  bool handle(supervisor::Call& call) override { return calls_.handle(call); }
#else
  std::vector<long> calls() const override { return {}; }
  bool handle(supervisor::Call&) override { return false; }
#endif
  void settle(Instant now) override { syncs_.advance(now); }

  std::string real_folder() const override { return tree_.root() + node_folder; }

  void set_stalled(Instant now, bool stalled) override {
    if (syncs_.set_stalled(now, stalled)) wake();
  }
  void set_full(bool full) override { state_.full = full; }
  void set_failing(bool failing) override { state_.failing = failing; }

  std::vector<DiskEvent> take_events(Instant now) override {
    syncs_.advance(now);
    return std::exchange(state_.events, {});
  }
  std::optional<Instant> next_sync_end() const override { return syncs_.next_end(); }
  bool is_syncing() const override { return syncs_.is_busy(); }

  void make_durable() override {
    const std::vector<FileTree::Id> files = tree_.all_files();
    std::uint64_t bytes = 0;
    tree_.end_sync(files, tree_.begin_sync(files, bytes));
  }
  std::vector<LostChanges> power_failure(Instant now, Random* torn) override {
    syncs_.advance(now);
    syncs_.abandon();
    state_.failing = false;
    return tree_.power_failure(torn);
  }
  void wipe() override {
    syncs_.abandon();
    state_.failing = false;
    state_.tree.emplace(folder_, state_.settings);
  }

 private:
  std::shared_ptr<DiskScratch> scratch_ = DiskScratch::shared();
  std::string folder_ = scratch_->new_path();
  DiskState state_;
  FileTree& tree_ = state_.tree.emplace(folder_, state_.settings);
  SyncQueue syncs_{state_.settings, tree_, state_.events};
#ifdef __x86_64__
  FileCalls calls_{state_, syncs_};
#endif
};

}  // namespace

std::unique_ptr<ProgramDisk> make_disk(DiskSettings settings) {
  return std::make_unique<FolderDisk>(std::move(settings));
}

}  // namespace lockstep::sim::programs
