#include "node/services/files/hashed_files.hpp"

#include <doctest/doctest.h>
#include <stdlib.h>

#include <filesystem>
#include <fstream>

namespace lockstep::node {
namespace {

namespace fs = std::filesystem;
using State = HashedFiles::State;

struct Notes {
  std::string folder = [] {
    std::string name = (fs::temp_directory_path() / "lockstep_hashed_XXXXXX").string();
    REQUIRE(::mkdtemp(name.data()) != nullptr);
    return name;
  }();
  std::string path = folder + "/hashed";
  Notes() = default;
  Notes(const Notes&) = delete;
  Notes& operator=(const Notes&) = delete;
  ~Notes() { fs::remove_all(folder); }
};

flood::Listing listing(const std::string& name, std::uint8_t id = 1, std::uint64_t size = 9) {
  flood::Listing listing{name, {}, size};
  listing.file.hash.bytes[31] = id;
  return listing;
}
constexpr FileStamp stamp{9, -1'000'000'007, 42};

TEST_CASE("a file is as it was while its size, time and inode are") {
  const Notes notes;
  HashedFiles files(notes.path);
  CHECK(files.state_of(listing("a"), stamp) == State::unknown);
  CHECK(files.state_of(listing("a"), {8, 0, 0}) == State::changed);
  files.note(listing("a"), stamp);
  CHECK(files.state_of(listing("a"), stamp) == State::same);
  CHECK(files.state_of(listing("a"), {9, stamp.changed_ns + 1, 42}) == State::changed);
  CHECK(files.state_of(listing("a"), {9, stamp.changed_ns, 43}) == State::changed);
  CHECK(files.state_of(listing("a", 2), stamp) == State::unknown);  // that is another file
}

TEST_CASE("what is known of offered files survives a restart") {
  const Notes notes;
  {
    HashedFiles files(notes.path);
    for (const char* name : {"a", " b  c ", "ä", "gone"}) files.note(listing(name), stamp);
    files.keep_only({listing("a"), listing(" b  c "), listing("ä")});
    files.save();
    CHECK(files.state_of(listing("gone"), stamp) == State::unknown);
  }
  const HashedFiles files(notes.path);
  for (const char* name : {"a", " b  c ", "ä"})
    CHECK(files.state_of(listing(name), stamp) == State::same);
  CHECK(files.state_of(listing("gone"), stamp) == State::unknown);
  CHECK(fs::directory_iterator(notes.folder)->path() == notes.path);  // nothing else is left
}

TEST_CASE("rubbish in its place is as good as nothing, and a line that is cut is none") {
  const Notes notes;
  HashedFiles(notes.path).save();
  HashedFiles written(notes.path);
  written.note(listing("a"), stamp);
  written.note(listing("b"), stamp);
  written.keep_only({listing("a"), listing("b")});
  written.save();
  std::string whole(fs::file_size(notes.path), '\0');
  std::ifstream(notes.path).read(whole.data(), static_cast<std::streamsize>(whole.size()));
  const auto known = [&](const std::string& text) {
    std::ofstream(notes.path, std::ios::trunc) << text;
    const HashedFiles files(notes.path);
    int count = 0;
    for (const char* name : {"a", "b"})
      count += files.state_of(listing(name), stamp) == State::same;
    return count;
  };
  CHECK(known(whole) == 2);
  CHECK(known(whole.substr(0, whole.size() - 1)) == 1);
  CHECK(known(std::string(whole.size(), '\0')) == 0);
  CHECK(known("") == 0);
  CHECK(known("9 1 2 3 a\n") == 0);
  for (std::size_t size = 0; size < whole.size(); ++size) CHECK(known(whole.substr(0, size)) <= 1);
}

}  // namespace
}  // namespace lockstep::node
