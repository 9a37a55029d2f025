// A damaged backup is read or refused, and nothing else happens. LOCKSTEP_FUZZ_FRAMES says how many
// are tried.
#include "node/cmd/lockstepctl/backup_file.hpp"

#include <doctest/doctest.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>

#include "core/base/mutated_for_tests.hpp"
#include "core/kv/store.hpp"
#include "core/wire/codec.hpp"
#include "core/wire/frame.hpp"
#include "node/cmd/lockstepctl/cluster.hpp"

namespace lockstep::ctl {
namespace {

struct SmallBackup {
  SmallBackup() {
    const kv::LeaseId lease(3);
    wire::encode(Origin{"cluster", raft::LogIndex(9), raft::Term(2), 1}, payloads[0]);
    wire::encode(std::vector<kv::Saved>{kv::SavedValue{"a", "1"}, kv::SavedValue{"b", ""},
                                        kv::SavedTime{seconds(5)}, kv::SavedGuarded{}},
                 payloads[1]);
    wire::encode(std::vector<kv::Saved>{kv::SavedRevisions{kv::Revision(1)}, kv::SavedToken{},
                                        kv::SavedLease{lease, {seconds(9), {}}},
                                        kv::SavedStamp{"a", {kv::Revision(4), lease, {}}}},
                 payloads[2]);
  }
  ~SmallBackup() { std::filesystem::remove(path); }

  static std::string file_of(const std::vector<std::string>& frames) {
    std::string file = "lockstep backup 1\n", end;
    Digest digest;
    for (const std::string& payload : frames) {
      digest.bytes(payload);
      wire::append_frame(payload, file);
    }
    wire::encode(digest.value(), end);
    wire::append_frame("", file);
    wire::append_frame(end, file);
    return file;
  }

  [[nodiscard]] bool is_restored(const std::string& file) const {
    std::filesystem::remove(path);  // truncating a file makes ext4 write it out
    std::ofstream(path) << file;
    try {
      kv::Store store;
      read_backup(path, [&](std::vector<kv::Saved>&& part) { store.restore(std::move(part)); });
      return true;
    } catch (const Stop& stop) {
      CHECK(std::string_view(stop.what()).starts_with(path));
      return false;
    }
  }

  std::string mutated(const std::string& good) {
    const std::string_view samples[]{good}, words[]{{"\0\0\0\0", 4}, "\xFF\xFF\xFF\xFF", "\x01"};
    return mutation::mutated(random, samples, words);
  }

  const std::string path =
      std::filesystem::temp_directory_path() / ("lockstep-backup-" + std::to_string(getpid()));
  const std::uint64_t rounds = mutation::rounds_wanted(1000);
  std::vector<std::string> payloads{3};
  Random random{1};
};

TEST_CASE_FIXTURE(SmallBackup, "every change to the file of a backup is noticed") {
  const std::string good = file_of(payloads);
  REQUIRE(is_restored(good));
  for (std::uint64_t round = 0; round < rounds; ++round) {
    CAPTURE(round);
    const std::string file = mutated(good);
    REQUIRE(is_restored(file) == (file == good));
  }
}

TEST_CASE_FIXTURE(SmallBackup, "damaged parts of a backup whose checksums match") {
  std::uint64_t accepted = 0;
  for (std::uint64_t round = 0; round < rounds; ++round) {
    CAPTURE(round);
    auto damaged = payloads;
    std::string& one = damaged[round % damaged.size()];
    one = mutated(one);
    REQUIRE_NOTHROW(accepted += is_restored(file_of(damaged)) ? 1 : 0);
  }
  CHECK(accepted > 0);
  CHECK(accepted < rounds);
}

}  // namespace
}  // namespace lockstep::ctl
