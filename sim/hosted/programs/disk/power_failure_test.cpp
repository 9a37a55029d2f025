// Compares power failures after random calls with a model that tries every state that is allowed.
#include <doctest/doctest.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <sstream>

#include "sim/hosted/programs/disk/scratch.hpp"
#include "sim/hosted/programs/disk/tree.hpp"

namespace lockstep::sim::programs {
namespace {

using FileNames = std::map<std::string, int>;  // to the model's numbers of files
using Listing = std::map<std::string, std::string>;

// One call. The model keeps all of them, and never undoes anything.
struct FileStep {
  FileNames names;  // afterwards
  int file = 0;     // the one that it writes, resizes or renames over another
  enum class Kind : std::uint8_t { other, write, resize, replace } kind = Kind::other;
  std::size_t offset = 0;  // of a write, or the new size
  std::string bytes = {};
};

struct DiskModel {
  using Kind = FileStep::Kind;
  std::vector<FileStep> steps{{}};
  std::map<int, std::size_t> synced;  // by file: how many steps its syncs cover
  std::size_t committed = 1;

  // The file after the writes among the first `written` steps and the resizes among `sized`.
  [[nodiscard]] std::string contents(int file, std::size_t written, std::size_t sized) const {
    std::string bytes;
    for (std::size_t index = 0; index < sized; ++index) {
      const FileStep& step = steps[index];
      if (step.file == file && step.kind == Kind::resize) bytes.resize(step.offset);
      if (step.file != file || step.kind != Kind::write || index >= written) continue;
      bytes.resize(std::max(bytes.size(), step.offset + step.bytes.size()));
      bytes.replace(step.offset, step.bytes.size(), step.bytes);
    }
    return bytes;
  }

  // The steps whose writes must be there once the first `commit` steps are committed.
  [[nodiscard]] std::size_t forced(int file, std::size_t commit) {
    std::size_t count = synced[file];
    for (std::size_t index = count; index < commit; ++index) {
      const FileStep& step = steps[index];
      if (step.file == file && step.kind == Kind::replace) count = index;
      if (step.file == file && step.kind == Kind::resize && step.offset == 0) return commit;
    }
    return count;
  }

  [[nodiscard]] bool allows(int file, std::size_t commit, const std::string& found) {
    std::vector<std::string> versions;
    for (std::size_t count = forced(file, commit); count <= commit; ++count)
      versions.push_back(contents(file, count, commit));
    const auto matches = [&](std::size_t version, std::size_t from) {
      std::string padded = versions[version];
      padded.resize(found.size());
      return padded.compare(from, disk_sector, found, from, disk_sector) == 0;
    };
    // Writes up to `grown` have extended the file, the last of them perhaps only to a page's end.
    for (std::size_t grown = 0; grown < versions.size(); ++grown) {
      const std::size_t before = versions[grown == 0 ? 0 : grown - 1].size();
      const std::size_t size = found.size(), after = versions[grown].size();
      if (size != after && (size % disk_page != 0 || size < before || size > after)) continue;
      bool all = true;
      for (std::size_t from = 0; from < size && all; from += disk_sector) {
        // A page that extends the file is written before the size is.
        std::size_t least = 0;
        for (std::size_t version = 1; version <= grown; ++version) {
          const std::size_t end = std::min(versions[version].size(), size);
          if (versions[version - 1].size() < end && from < end && versions[version][end - 1] != 0 &&
              from / disk_page == (end - 1) / disk_page)
            least = version;
        }
        all = false;
        for (std::size_t version = least; version < versions.size(); ++version)
          all = all || matches(version, from);
      }
      if (all) return true;
    }
    return false;
  }

  [[nodiscard]] bool allows(const Listing& found) {
    for (std::size_t commit = committed; commit <= steps.size(); ++commit) {
      const FileNames& names = steps[commit - 1].names;
      const auto agrees = [&](const auto& name, const auto& file) {
        return name.first == file.first && allows(name.second, commit, file.second);
      };
      if (std::equal(names.begin(), names.end(), found.begin(), found.end(), agrees)) return true;
    }
    return false;
  }

  [[nodiscard]] Listing after(std::size_t commit, bool only_forced) {
    Listing listing;
    for (const auto& [name, file] : steps[commit - 1].names)
      listing[name] = contents(file, only_forced ? forced(file, commit) : commit, commit);
    return listing;
  }
};

// Makes each call in a real tree, and notes it in the model.
struct DiskUnderTest {
  using Kind = FileStep::Kind;
  explicit DiskUnderTest(bool strict_names = false)
      : tree(scratch->new_path(), {.strict_names = strict_names}) {}

  [[nodiscard]] std::string real(const std::string& name) const {
    return tree.root() + "/node/" + name;
  }
  FileTree::File& file(const std::string& name) { return *tree.find("/node/" + name); }
  [[nodiscard]] Listing listing() const {
    Listing found;
    for (const auto& entry : std::filesystem::recursive_directory_iterator(real(""))) {
      std::ostringstream bytes;
      if (entry.is_regular_file()) bytes << std::ifstream(entry.path()).rdbuf();
      found[entry.path().string().substr(real("").size())] = bytes.str();
    }
    return found;
  }

  void create(const std::string& name, bool is_folder = false) {
    const std::string path = real(name);
    REQUIRE((is_folder ? mkdir(path.c_str(), 0700) : mknod(path.c_str(), 0600, 0)) == 0);
    tree.created("/node/" + name);
    names[name] = ++files;
    model.steps.push_back({names});
  }
  void write(const std::string& name, std::size_t offset, const std::string& bytes) {
    tree.write(file(name), tree.open(file(name)), static_cast<off_t>(offset), bytes);
    model.steps.push_back({names, names[name], Kind::write, offset, bytes});
  }
  void resize(const std::string& name, std::size_t size) {
    if (size == std::filesystem::file_size(real(name))) return;
    tree.resize(file(name), static_cast<off_t>(size));
    model.steps.push_back({names, names[name], Kind::resize, size});
  }
  void remove(const std::string& name) {
    REQUIRE(unlink(real(name).c_str()) == 0);
    tree.removed("/node/" + name);
    names.erase(name);
    model.steps.push_back({names});
  }
  void link(const std::string& from, const std::string& to) {
    std::filesystem::create_hard_link(real(from), real(to));
    tree.linked(file(from), "/node/" + to);
    names[to] = names[from];
    model.steps.push_back({names});
  }
  void rename(const std::string& from, const std::string& to) {
    std::filesystem::rename(real(from), real(to));
    tree.renamed("/node/" + from, "/node/" + to, false);
    const bool replaces = names.contains(to);
    if (replaces && names[to] == names[from]) return;
    names[to] = names[from];
    names.erase(from);
    model.steps.push_back({names, names[to], replaces ? Kind::replace : Kind::other});
  }
  // The result ends the sync.
  std::function<void()> begin_sync(const std::string& name) {
    const std::vector<FileTree::Id> ids{name.empty() ? tree.find("/node")->id : file(name).id};
    std::uint64_t bytes = 0;
    return [this, ids, upto = tree.begin_sync(ids, bytes), count = model.steps.size(),
            number = name.empty() ? 0 : names[name]] {
      tree.end_sync(ids, upto);
      model.committed = std::max(model.committed, count);
      model.synced[number] = std::max(model.synced[number], count);
      for (int each = 1; each <= files; ++each) model.synced[each] = model.forced(each, count);
    };
  }

  void random_call(Random& random, char fill) {
    const std::vector<std::string> all{"a", "b", "c"};
    const std::string name = random.pick(all), other = random.pick(all);
    if (!names.contains(name)) return create(name);
    const std::size_t size = std::filesystem::file_size(real(name));
    const std::string bytes(1 + random.below(random.chance({1, 2}) ? 300 : 6000), fill);
    switch (random.below(16)) {
      case 0: return remove(name);
      case 1: return rename(name, other);
      case 2: return names.contains(other) ? rename(name, other) : link(name, other);
      case 3: return resize(name, random.chance({1, 2}) ? 0 : random.below(size + 5000));
      case 4: return begin_sync(name)();
      case 5: return static_cast<void>(end_sync = begin_sync(name));
      case 6: return end_sync ? std::exchange(end_sync, {})() : void();
      case 7:
      case 8:
      case 9:
      case 10: return write(name, random.below(size + 100), bytes);
      default: return write(name, size, bytes);
    }
  }

  std::shared_ptr<DiskScratch> scratch = DiskScratch::shared();
  FileTree tree;
  DiskModel model;
  FileNames names;
  int files = 0;
  std::function<void()> end_sync;
};

TEST_CASE("a power failure leaves a state that ext4 in ordered mode may leave") {
  const auto scratch = DiskScratch::shared();
  int in_between = 0, with_holes = 0, without_loss = 0;
  for (std::uint64_t seed = 1; seed <= 400; ++seed) {
    CAPTURE(seed);
    Random random(seed);
    DiskUnderTest disk;
    for (char fill = 1, last = static_cast<char>(random.below(40)); fill < last; ++fill)
      disk.random_call(random, fill);
    DiskModel& model = disk.model;
    const Listing everything = model.after(model.steps.size(), false);
    const Listing least = model.after(model.committed, true);
    REQUIRE((disk.listing() == everything));

    const bool torn = seed % 4 != 0;
    const auto lost = disk.tree.power_failure(torn ? &random : nullptr);
    const Listing found = disk.listing();
    REQUIRE((torn ? model.allows(found) : found == least));
    if (lost.empty()) REQUIRE((found == everything));
    bool is_prefix = false;
    for (std::size_t count = 1; count <= model.steps.size(); ++count)
      is_prefix = is_prefix || found == model.after(count, false);
    in_between += found != least && found != everything;
    with_holes += found != least && !is_prefix;
    without_loss += lost.empty();

    CHECK(disk.tree.power_failure(&random).empty());
    REQUIRE((disk.listing() == found));
  }
  CHECK(in_between > 100);
  CHECK(with_holes > 50);
  CHECK(without_loss > 10);
}

TEST_CASE("the model of power failures refuses what ext4 does not do") {
  DiskUnderTest disk;
  disk.create("a");
  disk.write("a", 0, "old");
  disk.begin_sync("a")();
  disk.create("b");
  disk.write("b", 0, "new");
  disk.rename("b", "a");
  disk.write("a", 3, "er");
  CHECK(disk.model.allows({{"a", "old"}, {"b", ""}}));
  CHECK(disk.model.allows({{"a", "new"}}));
  for (const std::string& bytes : {std::string(), std::string("newe"), std::string("new\0\0", 5)})
    CHECK(!disk.model.allows({{"a", bytes}}));
}

TEST_CASE("with strict names, only a folder's sync makes its names durable") {
  for (const std::string synced : {"d/a", "d", ""}) {
    CAPTURE(synced);
    DiskUnderTest disk(true);
    disk.create("d", true);
    disk.begin_sync("")();
    disk.create("d/a");
    disk.write("d/a", 0, "x");
    disk.begin_sync("d/a")();
    disk.create("b");
    disk.begin_sync(synced)();
    const auto lost = disk.tree.power_failure(nullptr);
    Listing expected{{"d", ""}};
    if (synced == "d") expected["d/a"] = "x";
    if (synced.empty()) expected["b"] = "";
    CHECK((disk.listing() == expected));
    CHECK(lost.size() == 3 - expected.size());
  }
}

}  // namespace
}  // namespace lockstep::sim::programs
