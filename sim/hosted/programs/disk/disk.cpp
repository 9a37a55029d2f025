#include "sim/hosted/programs/disk/disk.hpp"

#include <algorithm>

#include "sim/hosted/programs/disk/async_io.hpp"
#include "sim/hosted/programs/disk/calls.hpp"
#include "sim/hosted/programs/disk/captured_file.hpp"
#include "sim/hosted/programs/disk/scratch.hpp"

namespace lockstep::sim::programs {
namespace {

class FolderDisk final : public ProgramDisk {
 public:
  explicit FolderDisk(DiskSettings settings) : state_{std::move(settings)} {}

#ifdef __x86_64__
  std::vector<long> calls() const override {
    std::vector<long> all = FileCalls::numbers();
    for (const long number : AsyncIo::numbers()) all.push_back(number);
    return all;
  }
  bool handle(supervisor::Call& call) override {
    advance(call.now());
    if (take_closing()) notice_closes(call.now());
    const bool is_handled = captured_.handle(call) || async_io_.handle(call) || calls_.handle(call);
    if (std::exchange(state_.ends_step, false)) end_step();
    return is_handled;
  }
  ino_t seen_inode(dev_t device, ino_t real) override {
    return calls_.transient_inode(device, real);
  }
#else
  std::vector<long> calls() const override { return {}; }
  bool handle(supervisor::Call&) override { return false; }
#endif
  void settle(Instant now) override {
    advance(now);
    if (take_closing()) notice_closes(now);
#ifdef __x86_64__
    calls_.forget_ended_readers();
#endif
  }

  std::string real_folder() const override { return tree_.root() + node_folder; }

  void set_stalled(Instant now, bool stalled) override {
    if (syncs_.set_stalled(now, stalled)) wake();
  }
  void set_full(bool full) override { state_.full = full; }
  void set_failing(bool failing) override { state_.failing = failing; }

  std::vector<DiskEvent> take_events(Instant now) override {
    advance(now);
    return std::exchange(state_.events, {});
  }
  std::optional<Instant> next_sync_end() const override { return syncs_.next_end(); }
  bool is_syncing() const override { return syncs_.is_busy(); }

  void notice_closes(Instant now) override { tree_.notice_closes(now); }
  void write_back(Instant now) override {
    advance(now);
    if (!syncs_.is_stalled()) tree_.write_back(now);
  }
  void make_durable() override { tree_.end_sync(tree_.begin_sync(tree_.everything())); }
  std::vector<LostChanges> power_failure(Instant now, Random* torn) override {
    write_back(now);
    syncs_.abandon();
    state_.failing = false;
    return tree_.power_failure(torn);
  }
  void wipe() override {
    syncs_.abandon();
    state_.failing = false;
    state_.tree.emplace(folder_, state_.settings);
  }
  DiskImage image() override { return tree_.image(); }
  void load(const DiskImage& image) override {
    state_.tree.emplace(folder_, DiskSettings{.strict_names = state_.settings.strict_names})
        .load(image);
#ifdef __x86_64__
    if (std::ranges::any_of(image, [](const ImagedFile& one) { return S_ISFIFO(one.mode); }))
      calls_.examine_opens();
#endif
  }

 private:
  void advance(Instant now) {
    syncs_.advance(now);
#ifdef __x86_64__
    if (async_io_.complete_due(now)) wake();
#endif
  }

  std::shared_ptr<DiskScratch> scratch_ = DiskScratch::shared();
  std::string folder_ = scratch_->new_path();
  DiskState state_;
  FileTree& tree_ = state_.tree.emplace(folder_, state_.settings);
  SyncQueue syncs_{state_.settings, tree_, state_.events};
#ifdef __x86_64__
  FileCalls calls_{state_, syncs_};
  CapturedFile captured_{state_.settings};
  AsyncIo async_io_{calls_, syncs_};
#endif
};

}  // namespace

std::unique_ptr<ProgramDisk> make_disk(DiskSettings settings) {
  return std::make_unique<FolderDisk>(std::move(settings));
}

}  // namespace lockstep::sim::programs
