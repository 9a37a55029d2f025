// Compares power failures after random calls with a twin that tries every state that is allowed.
#include <doctest/doctest.h>

#include <algorithm>
#include <optional>
#include <set>

#include "sim/hosted/programs/disk/calls_for_tests.hpp"

namespace lockstep::sim::programs::testing {
namespace {

using CallKind = FileCall::Kind;

// Keeps all calls, and never undoes anything. It knows only what each sync guarantees.
class DiskTwin {
 public:
  void add(const FileCall& call) {
    Step step{call, steps_.back().names};
    if (call.kind == CallKind::create) step.names[call.name] = static_cast<int>(steps_.size());
    step.file = step.names.at(call.name);
    const bool has_other = step.names.contains(call.other);
    if (call.kind == CallKind::rename && has_other && step.names[call.other] == step.file) return;
    if (call.kind == CallKind::resize && call.offset == latest(step.file).size()) return;
    if (call.kind == CallKind::write && call.offset + call.bytes.size() > latest(step.file).size())
      extended_.insert(step.file);
    step.replaces = call.kind == CallKind::rename && has_other && extended_.erase(step.file) > 0;
    if (!call.other.empty()) step.names[call.other] = step.file;
    if (call.kind == CallKind::remove || call.kind == CallKind::rename) step.names.erase(call.name);
    steps_.push_back(step);
  }

  // The result ends the sync.
  [[nodiscard]] std::function<void()> begin_sync(const FileCall& call) {
    const int file = call.name.empty() ? 0 : steps_.back().names.at(call.name);
    extended_.erase(file);
    Synced synced{file, steps_.size(), latest(file).size(), {}};
    if (call.kind == CallKind::msync) synced.page = call.offset;
    std::size_t commit = 1;
    for (std::size_t index = 1; index < steps_.size(); ++index) {
      const CallKind kind = steps_[index].call.kind;
      const bool is_needed = call.kind == CallKind::fsync
                                 ? kind != CallKind::write
                                 : kind == CallKind::create || kind == CallKind::resize;
      if (file == 0 ? kind < CallKind::resize : steps_[index].file == file && is_needed)
        commit = index + 1;
    }
    return [this, synced, commit] {
      syncs_.push_back(synced);
      committed_ = std::max(committed_, commit);
    };
  }

  [[nodiscard]] bool allows(const Listing& found) const {
    for (std::size_t commit = committed_; commit <= steps_.size(); ++commit) {
      const auto& names = steps_[commit - 1].names;
      const auto agrees = [&](const auto& name, const auto& file) {
        return name.first == file.first && allows(name.second, commit, file.second);
      };
      if (std::equal(names.begin(), names.end(), found.begin(), found.end(), agrees)) return true;
    }
    return false;
  }

  // The files after each call.
  [[nodiscard]] std::vector<Listing> history() const {
    std::vector<Listing> all(steps_.size());
    for (std::size_t count = 1; count <= steps_.size(); ++count) {
      for (const auto& [name, file] : steps_[count - 1].names)
        all[count - 1][name] = contents(file, count, count);
    }
    return all;
  }

 private:
  struct Step {
    FileCall call;
    std::map<std::string, int> names;  // afterwards, to the numbers of files
    int file = 0;
    bool replaces = false;
  };
  struct Synced {
    int file;
    std::size_t steps, size;
    std::optional<std::size_t> page;
  };

  // The file after the writes among the first `written` steps and the resizes among `sized`.
  [[nodiscard]] std::string contents(int file, std::size_t written, std::size_t sized) const {
    std::string bytes;
    for (std::size_t index = 0; index < std::max(written, sized); ++index) {
      const FileCall& call = steps_[index].call;
      if (steps_[index].file != file) continue;
      if (call.kind == CallKind::resize && index < sized) bytes.resize(call.offset);
      if (call.kind != CallKind::write || index >= written) continue;
      bytes.resize(std::max(bytes.size(), call.offset + call.bytes.size()));
      bytes.replace(call.offset, call.bytes.size(), call.bytes);
    }
    return bytes;
  }
  [[nodiscard]] std::string latest(int file) const {
    return contents(file, steps_.size(), steps_.size());
  }

  // The steps whose writes the page must have once the first `commit` steps are committed.
  [[nodiscard]] std::size_t forced(int file, std::optional<std::size_t> page,
                                   std::size_t commit) const {
    std::size_t count = 0;
    for (const Synced& synced : syncs_) {
      if (synced.file == file && (!synced.page || synced.page == page))
        count = std::max(count, synced.steps);
    }
    for (std::size_t index = count; index < commit; ++index) {
      if (steps_[index].file == file && steps_[index].replaces) count = index;
    }
    return count;
  }

  [[nodiscard]] bool allows_size(int file, std::size_t commit, std::size_t size) const {
    std::size_t least = contents(file, forced(file, {}, commit), commit).size();
    bool is_an_end = size % disk_page == 0;
    for (std::size_t count = 0; count <= steps_.size(); ++count)
      is_an_end = is_an_end || size == contents(file, count, commit).size();
    for (std::size_t page = 0; page < contents(file, commit, commit).size(); page += disk_page) {
      const std::string synced = contents(file, forced(file, page, commit), commit);
      if (page >= synced.size()) continue;
      const std::size_t last = synced.substr(page, disk_page).find_last_not_of('\0');
      if (last != std::string::npos) least = std::max(least, page + last + 1);
    }
    return is_an_end && size >= least && size <= contents(file, commit, commit).size();
  }

  // Each sector holds one of its versions since its last sync.
  [[nodiscard]] bool allows(int file, std::size_t commit, const std::string& found) const {
    if (!allows_size(file, commit, found.size())) return false;
    std::vector<std::string> versions;
    for (std::size_t count = 0; count <= steps_.size(); ++count) {
      versions.push_back(contents(file, count, std::max(count, commit)));
      versions.back().resize(found.size());
    }
    for (std::size_t from = 0; from < found.size(); from += disk_sector) {
      const auto matches = [&](const std::string& version) {
        return version.compare(from, disk_sector, found, from, disk_sector) == 0;
      };
      const auto first =
          static_cast<std::ptrdiff_t>(forced(file, from / disk_page * disk_page, commit));
      if (std::none_of(versions.begin() + first, versions.end(), matches)) return false;
    }
    return true;
  }

  std::vector<Step> steps_{{}};
  std::vector<Synced> syncs_;
  std::set<int> extended_;  // the files with appended data that nothing has begun to write back
  std::size_t committed_ = 1;
};

struct TwinnedDisk {
  void make(const FileCall& call) {
    calls.push_back(call);
    if (call.is_sync()) return begin_sync(call)();
    disk.make(call);
    twin.add(call);
  }
  [[nodiscard]] std::function<void()> begin_sync(const FileCall& call) {
    return [this, sync = disk.begin_sync(call), end = twin.begin_sync(call)] {
      disk.tree.end_sync(sync);
      end();
    };
  }
  // Other calls overtake a third of the syncs.
  void make_random_calls(Random& random) {
    std::function<void()> end_sync;
    for (char fill = 'A', last = static_cast<char>('A' + random.below(40)); fill < last; ++fill) {
      if (end_sync && random.chance({1, 3})) std::exchange(end_sync, {})();
      const FileCall call = disk.random_call(random, {"a", "b", "c"}, fill);
      if (call.is_sync() && random.chance({1, 3})) {
        end_sync = begin_sync(call);
      } else {
        make(call);
      }
    }
  }

  CalledTree disk;
  DiskTwin twin;
  std::vector<FileCall> calls;
};

TEST_CASE("a power failure keeps what was synced, and leaves a version of each other sector") {
  const auto scratch = DiskScratch::shared();
  int older = 0, never_seen = 0, without_loss = 0;
  for (std::uint64_t seed = 1; seed <= 600; ++seed) {
    Random random(seed);
    TwinnedDisk both;
    both.make_random_calls(random);
    const std::vector<Listing> history = both.twin.history();
    REQUIRE((both.disk.listing() == history.back()));

    const auto lost = both.disk.tree.power_failure(seed % 4 != 0 ? &random : nullptr);
    const Listing found = both.disk.listing();
    INFO("seed ", seed, "\n", text_of(both.calls), text_of(found));
    CHECK(both.twin.allows(found));
    if (lost.empty()) REQUIRE((found == history.back()));
    const bool was_seen = std::find(history.begin(), history.end(), found) != history.end();
    older += was_seen && found != history.back() ? 1 : 0;
    never_seen += was_seen ? 0 : 1;
    without_loss += lost.empty() ? 1 : 0;

    CHECK(both.disk.tree.power_failure(&random).empty());
    REQUIRE((both.disk.listing() == found));
  }
  CHECK(older > 50);
  CHECK(never_seen > 100);
  CHECK(without_loss > 10);
}

TEST_CASE("the twin of power failures refuses what ext4 does not do") {
  TwinnedDisk both;
  for (const FileCall& call : std::vector<FileCall>{{CallKind::create, "a"},
                                                    {CallKind::write, "a", {}, 0, "old"},
                                                    {CallKind::fsync, "a"},
                                                    {CallKind::create, "b"},
                                                    {CallKind::write, "b", {}, 0, "new"},
                                                    {CallKind::rename, "b", "a"},
                                                    {CallKind::write, "a", {}, 3, "er"}})
    both.make(call);
  CHECK(both.twin.allows({{"a", "old"}, {"b", ""}}));
  CHECK(both.twin.allows({{"a", "new"}}));
  CHECK(!both.twin.allows({}));
  for (const char* bytes : {"", "newe", "ol", "nld"}) CHECK(!both.twin.allows({{"a", bytes}}));
}

std::string after_power_failure(const std::vector<FileCall>& calls) {
  CalledTree disk;
  for (const FileCall& call : calls) disk.make(call);
  disk.tree.power_failure(nullptr);
  return text_of(disk.listing());
}

TEST_CASE("a sync makes durable only what it guarantees") {
  const std::vector<FileCall> start{{CallKind::create, "a"},
                                    {CallKind::write, "a", {}, 0, std::string(8192, 'A')},
                                    {CallKind::fsync, "a"}};
  const auto after = [&](std::initializer_list<FileCall> more) {
    std::vector<FileCall> calls = start;
    calls.insert(calls.end(), more);
    return after_power_failure(calls);
  };
  const FileCall overwrite{CallKind::write, "a", {}, 0, std::string(8192, 'B')};
  const FileCall rename{CallKind::rename, "a", "b"};
  CHECK(after({overwrite, {CallKind::msync, "a", {}, 4096}}) == "a: 4096*A 4096*B; ");
  CHECK(after({rename, {CallKind::write, "b", {}, 0, "B"}, {CallKind::fdatasync, "b"}}) ==
        "a: 1*B 8191*A; ");
  CHECK(after({rename, {CallKind::fsync, "b"}}) == "b: 8192*A; ");
  CHECK(after({{CallKind::create, "b"}, {CallKind::fsync, "a"}}) == "a: 8192*A; ");
  CHECK(
      after(
          {{CallKind::resize, "a"}, overwrite, {CallKind::create, "b"}, {CallKind::fsync, "b"}}) ==
      "a:; b:; ");
}

TEST_CASE("a failed sync drops its pages, although reads show them and the next sync succeeds") {
  CalledTree disk;
  disk.make({CallKind::create, "a"});
  disk.make({CallKind::write, "a", {}, 0, std::string(8192, 'A')});
  disk.make({CallKind::fsync, "a"});
  disk.make({CallKind::write, "a", {}, 0, std::string(8200, 'B')});
  disk.tree.fail_sync(disk.begin_sync({CallKind::fsync, "a"}));
  disk.make({CallKind::write, "a", {}, 4096, "C"});
  disk.make({CallKind::fsync, "a"});
  CHECK(text_of(disk.listing()) == "a: 4096*B 1*C 4103*B; ");
  CHECK(disk.tree.power_failure(nullptr).size() == 1);
  CHECK(text_of(disk.listing()) == "a: 4096*A 1*C 4095*B 8*0; ");
}

TEST_CASE("names are written back within 10 s, and data within 35 s") {
  for (const auto& [age, expected] :
       std::map<int, std::string>{{4, ""}, {10, "a:; "}, {29, "a:; "}, {35, "a: 1*A; "}}) {
    CalledTree disk;
    disk.tree.set_time(Instant() + seconds(1), {});
    disk.make({CallKind::create, "a"});
    disk.make({CallKind::write, "a", {}, 0, "A"});
    disk.tree.write_back(Instant() + seconds(1 + age));
    disk.tree.power_failure(nullptr);
    CHECK(text_of(disk.listing()) == expected);
  }
}

TEST_CASE("a commit writes the data of a file that has replaced another, or was rewritten") {
  for (const auto& [calls, kept] : replacements()) {
    CalledTree disk;
    for (const FileCall& call : calls) disk.make(call);
    disk.tree.write_back(Instant() + seconds(10));
    disk.tree.power_failure(nullptr);
    INFO(text_of(calls));
    CHECK(text_of(disk.listing()) == kept);
  }
}

TEST_CASE("a rewritten file is not protected while it is open, or with strict names") {
  for (const bool strict_names : {false, true}) {
    CalledTree disk(strict_names);
    disk.make({CallKind::create, "a"});
    disk.make({CallKind::fsync, ""});
    std::optional<FileContents> writer;
    if (!strict_names) writer.emplace(disk.tree.open(*disk.tree.find("/node/a")));
    disk.make({CallKind::rewrite, "a", {}, 0, "N"});
    disk.tree.write_back(Instant() + seconds(10));
    disk.tree.power_failure(nullptr);
    CHECK(text_of(disk.listing()) == "a:; ");
  }
}

TEST_CASE("with strict names, only a folder's sync makes its names durable") {
  for (const std::string synced : {"d/a", "d", ""}) {
    CAPTURE(synced);
    CalledTree disk(true);
    for (const FileCall& call : std::vector<FileCall>{{CallKind::create_folder, "d"},
                                                      {CallKind::fsync, ""},
                                                      {CallKind::create, "d/a"},
                                                      {CallKind::write, "d/a", {}, 0, "x"},
                                                      {CallKind::fsync, "d/a"},
                                                      {CallKind::create, "b"},
                                                      {CallKind::fsync, synced}})
      disk.make(call);
    const auto lost = disk.tree.power_failure(nullptr);
    Listing expected{{"d", ""}};
    if (synced == "d") expected["d/a"] = "x";
    if (synced.empty()) expected["b"] = "";
    CHECK((disk.listing() == expected));
    CHECK(lost.size() == 3 - expected.size());
  }
}

}  // namespace
}  // namespace lockstep::sim::programs::testing
