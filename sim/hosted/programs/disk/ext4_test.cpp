// Makes random calls on a mounted image of ext4, and copies the image in place of a power failure.
// The model must be able to leave the same files. tests/programs/ext4_test.py starts this test.
#include <doctest/doctest.h>
#include <fcntl.h>
#include <sys/mman.h>

#include <cstdlib>

#include "sim/hosted/programs/disk/calls_for_tests.hpp"

namespace lockstep::sim::programs::testing {
namespace {

// The working directory has the image `disk`, which is mounted at `mounted`.
class Ext4 {
 public:
  explicit Ext4(std::uint64_t seed) : name_(std::to_string(seed)) {
    std::filesystem::create_directory(path(""));
    check_scratch(syncfs(open("").get()));
  }

  void make(const FileCall& call) const {
    using Kind = FileCall::Kind;
    const std::string name = path(call.name), other = path(call.other);
    const auto offset = static_cast<off_t>(call.offset);
    switch (call.kind) {
      case Kind::create: return check_scratch(mknod(name.c_str(), 0600, 0));
      case Kind::create_folder: return check_scratch(mkdir(name.c_str(), 0700));
      case Kind::remove: return check_scratch(unlink(name.c_str()));
      case Kind::rename: return check_scratch(rename(name.c_str(), other.c_str()));
      case Kind::link: return check_scratch(link(name.c_str(), other.c_str()));
      case Kind::resize: return check_scratch(truncate(name.c_str(), offset));
      case Kind::fsync: return check_scratch(fsync(open(call.name).get()));
      case Kind::fdatasync: return check_scratch(fdatasync(open(call.name).get()));
      case Kind::msync: return sync_page(open(call.name).get(), offset);
      case Kind::exchange:
        return check_scratch(
            renameat2(AT_FDCWD, name.c_str(), AT_FDCWD, other.c_str(), RENAME_EXCHANGE));
      case Kind::rewrite:
      case Kind::write:
        REQUIRE(pwrite(open(call.name, call.kind == Kind::rewrite ? O_TRUNC : 0).get(),
                       call.bytes.data(), call.bytes.size(), offset) == std::ssize(call.bytes));
    }
  }

  void commit() const {
    const auto other = open("../other", O_CREAT);
    check_scratch(futimens(other.get(), nullptr));
    check_scratch(fsync(other.get()));
  }
  // Waits for the writes that the kernel has begun, and begins none.
  void await_writes() const {
    for (const auto& [name, bytes] : listing_of(path("")))
      check_scratch(sync_file_range(open(name).get(), 0, 0, SYNC_FILE_RANGE_WAIT_BEFORE));
  }

  // Does what the kernel may do at any time: it writes back a page, or commits the journal.
  void act_unasked(Random& random) const {
    if (random.chance({1, 3})) return commit();
    for (const auto& [name, bytes] : listing_of(path(""))) {
      if (random.chance({1, 2})) continue;
      check_scratch(sync_file_range(open(name).get(),
                                    page_start(static_cast<off_t>(random.below(bytes.size() + 1))),
                                    disk_page, SYNC_FILE_RANGE_WRITE | SYNC_FILE_RANGE_WAIT_AFTER));
    }
  }

  [[nodiscard]] Listing after_power_failure() const {
    // NOLINTBEGIN(cert-env33-c,concurrency-mt-unsafe): the commands are constant
    REQUIRE(std::system("until cp disk copy && cmp -s disk copy; do :; done && "
                        "mount -o loop copy recovered") == 0);
    Listing found = listing_of("recovered/" + name_);
    REQUIRE(std::system("umount recovered") == 0);
    // NOLINTEND(cert-env33-c,concurrency-mt-unsafe)
    std::filesystem::remove_all(path(""));
    return found;
  }

 private:
  [[nodiscard]] std::string path(const std::string& name) const {
    return "mounted/" + name_ + "/" + name;
  }
  [[nodiscard]] supervisor::Descriptor open(const std::string& name, int flags = 0) const {
    const int file = ::open(path(name).c_str(), (name.empty() ? O_RDONLY : O_RDWR) | flags, 0600);
    check_scratch(file);
    return supervisor::Descriptor(file);
  }
  static void sync_page(int file, off_t offset) {
    void* const page = mmap(nullptr, disk_page, PROT_READ | PROT_WRITE, MAP_SHARED, file, offset);
    check_scratch(msync(page, disk_page, MS_SYNC));
    check_scratch(munmap(page, disk_page));
  }

  std::string name_;
};

// Files are compared one by one, among the power failures that leave the same names.
bool model_can_leave(const std::vector<FileCall>& calls, const Listing& wanted) {
  Listing missing = wanted;
  const auto has_same_name = [](const auto& one, const auto& other) {
    return one.first == other.first;
  };
  for (std::uint64_t seed = 0; seed < 30000; ++seed) {
    CalledTree disk;
    for (const FileCall& call : calls) disk.make(call);
    Random random(seed);
    disk.tree.power_failure(seed == 0 ? nullptr : &random);
    const Listing found = disk.listing();
    if (!std::equal(found.begin(), found.end(), wanted.begin(), wanted.end(), has_same_name))
      continue;
    std::erase_if(missing, [&](const auto& file) { return found.at(file.first) == file.second; });
    if (missing.empty()) return true;
  }
  return false;
}

TEST_CASE("the model can leave every state that ext4 leaves" * doctest::skip()) {
  const auto scratch = DiskScratch::shared();
  int with_loss = 0;
  for (std::uint64_t seed = 1; seed <= 300; ++seed) {
    Random random(seed);
    const Ext4 ext4(seed);
    CalledTree disk;
    std::vector<FileCall> calls;
    for (char fill = 'A', last = static_cast<char>('D' + random.below(8)); fill < last; ++fill) {
      calls.push_back(disk.random_call(random, {"a", "a", "b"}, fill));
      disk.make(calls.back());
      ext4.make(calls.back());
      while (seed % 3 != 0 && random.chance({2, 5})) ext4.act_unasked(random);
    }
    const Listing found = ext4.after_power_failure();
    INFO("seed ", seed, "\n", text_of(calls), text_of(found));
    CHECK(model_can_leave(calls, found));
    with_loss += found != disk.listing() ? 1 : 0;
  }
  CHECK(with_loss > 150);
}

TEST_CASE("ext4 keeps of a replaced file what the model keeps" * doctest::skip()) {
  for (std::uint64_t folder = 1000; const auto& [calls, kept] : replacements()) {
    const Ext4 ext4(++folder);
    for (const FileCall& call : calls) {
      ext4.make(call);
      ext4.await_writes();
    }
    ext4.commit();
    INFO(text_of(calls));
    CHECK(text_of(ext4.after_power_failure()) == kept);
  }
}

}  // namespace
}  // namespace lockstep::sim::programs::testing
