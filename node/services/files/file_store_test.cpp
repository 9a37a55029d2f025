#include "node/services/files/file_store.hpp"

#include <doctest/doctest.h>
#include <stdlib.h>
#include <sys/stat.h>

#include <filesystem>
#include <fstream>

#include "node/services/files/partial_file.hpp"

namespace lockstep::node {
namespace {

namespace fs = std::filesystem;

struct Place {
  fs::path path = [] {
    std::string name = (fs::temp_directory_path() / "lockstep_shelf_XXXXXX").string();
    REQUIRE(::mkdtemp(name.data()) != nullptr);
    return fs::path(name);
  }();
  FileStore file_store{(path / "deep" / "shared").string()};
  Place() = default;
  Place(const Place&) = delete;
  Place& operator=(const Place&) = delete;
  ~Place() { fs::remove_all(path); }

  [[nodiscard]] fs::path file(const std::string& name) const {
    return file_store.folder() + "/" + name;
  }
  void put(const std::string& name, const std::string& content) const {
    std::ofstream(file(name)) << content;
  }
};

std::string content_of(const OpenFile& file, std::size_t size) {
  std::string content(size, '\0');
  return file && read_at(*file, 0, content.data(), size) ? content : "unreadable";
}

TEST_CASE("only plain files are there") {
  const Place place;
  place.put("b", "two");
  place.put("a", "one");
  place.put(".hidden", "x");
  std::ofstream(place.path / "outside") << "secret";
  fs::create_symlink(place.path / "outside", place.file("link"));
  fs::create_directory(place.file("folder"));
  REQUIRE(::mkfifo(place.file("pipe").c_str(), 0600) == 0);
  CHECK(place.file_store.names() == std::vector<std::string>{"a", "b", "link", "pipe"});
  CHECK(content_of(place.file_store.open("a"), 3) == "one");
  for (const char* name : {"link", "folder", "pipe", "nothing"})
    CHECK_FALSE(place.file_store.open(name));
}

constexpr auto chunk_written = PartialFile::Written::done;

std::size_t entries_in(const fs::path& folder) {
  return static_cast<std::size_t>(std::distance(fs::directory_iterator(folder), {}));
}

TEST_CASE("a file on its way has its name when it is whole, and not before") {
  const Place place;
  PartialFile part(place.file_store, "a", 6);
  CHECK(part.write(3, "def") == chunk_written);
  CHECK(fs::file_size(place.file(".part-a")) == 6);
  CHECK(place.file_store.names().empty());
  CHECK(part.write(0, "abc") == chunk_written);
  part.sync();
  const auto finished = part.finish(flood::manifest_of("abcdef"));
  REQUIRE(finished);
  CHECK(finished == place.file_store.stamp_at("a"));
  CHECK(content_of(place.file_store.open("a"), 6) == "abcdef");
}

TEST_CASE("a download replaces nothing that has its name, and leaves nothing behind") {
  const Place place;
  PartialFile part(place.file_store, "a", 3);
  REQUIRE(part.write(0, "abc") == chunk_written);
  SUBCASE("a file") { place.put("a", "own"); }
  SUBCASE("a folder") { fs::create_directory(place.file("a")); }
  SUBCASE("a link to nothing") { fs::create_symlink("nothing", place.file("a")); }
  const auto before = fs::symlink_status(place.file("a")).type();
  CHECK_FALSE(part.finish(flood::manifest_of("abc")));
  CHECK(part.failure().starts_with("a appeared"));
  CHECK(fs::symlink_status(place.file("a")).type() == before);
  CHECK(content_of(place.file_store.open("a"), 3) != "abc");
  CHECK(entries_in(place.file("")) == 1);
}

TEST_CASE("what was on its way is taken up, also where it had its name already") {
  const Place place;
  const flood::Manifest manifest = flood::manifest_of("abc");
  REQUIRE(PartialFile(place.file_store, "a", 3).write(0, "abc") == chunk_written);
  PartialFile second(place.file_store, "a", 3);
  second.take_up(&manifest);
  CHECK(content_of(second.file(), 3) == "abc");
  REQUIRE(second.finish(manifest));
  PartialFile third(place.file_store, "a", 3);
  SUBCASE("with the same content") {
    third.take_up(&manifest);
    CHECK(third.finish(manifest));
  }
  SUBCASE("but not the user's file of the same size") {
    place.put("a", "own");
    third.take_up(&manifest);
    CHECK_FALSE(third.file());
    CHECK(third.write(0, "abc") == chunk_written);
    CHECK_FALSE(third.finish(manifest));
    CHECK(content_of(place.file_store.open("a"), 3) == "own");
  }
  CHECK(entries_in(place.file("")) == 1);
}

TEST_CASE("what lies at the place of a partial file is not written to") {
  const Place place;
  std::ofstream(place.path / "outside") << "secret";
  PartialFile part(place.file_store, "a", 6);
  SUBCASE("a link") { fs::create_symlink(place.path / "outside", place.file(".part-a")); }
  SUBCASE("a file") { fs::create_hard_link(place.path / "outside", place.file(".part-a")); }
  SUBCASE("a file with a second name, after a restart") {
    fs::create_hard_link(place.path / "outside", place.file(".part-a"));
    part.take_up(nullptr);
  }
  CHECK(part.write(0, "abcdef") == chunk_written);
  CHECK(part.finish(flood::manifest_of("abcdef")));
  CHECK(content_of(FileStore(place.path).open("outside"), 6) == "secret");
}

TEST_CASE("a partial file that somebody meddled with does not get its name") {
  const Place place;
  PartialFile part(place.file_store, "a", 3);
  REQUIRE(part.write(0, "abc") == chunk_written);
  SUBCASE("deleted") { fs::remove(place.file(".part-a")); }
  SUBCASE("replaced") {
    place.put(".other", "xyz");
    fs::rename(place.file(".other"), place.file(".part-a"));
  }
  SUBCASE("cut") { fs::resize_file(place.file(".part-a"), 1); }
  SUBCASE("overwritten") {
    place.put(".part-a", "xyz");
    fs::last_write_time(place.file(".part-a"), fs::file_time_type());
  }
  SUBCASE("in a folder that was replaced") {
    fs::rename(place.file_store.folder(), place.path / "old");
    fs::create_directory(place.file_store.folder());
  }
  CHECK_FALSE(part.finish(flood::manifest_of("abc")));
  CHECK(part.failure().ends_with("fetch the file again"));
  CHECK(place.file_store.names().empty());
  CHECK_FALSE(fs::exists(place.path / "old" / ".part-a"));
}

TEST_CASE("a discarded download makes no file again") {
  const Place place;
  PartialFile part(place.file_store, "a", 3);
  REQUIRE(part.write(0, "a") == chunk_written);
  part.discard();
  CHECK(part.write(1, "b") == PartialFile::Written::failed);
  CHECK(entries_in(place.file("")) == 0);
}

TEST_CASE("a copy is checked against the manifest") {
  const Place place;
  place.put("a", "abc");
  for (const std::string content : {"abc", "xyz"}) {
    PartialFile part(place.file_store, content, 3);
    part.copy({"gone", "a"});
    CHECK(part.finish(flood::manifest_of(content)).has_value() == (content == "abc"));
  }
  CHECK(place.file_store.names() == std::vector<std::string>{"a", "abc"});
}

TEST_CASE("the store follows its path to a folder that replaces another") {
  const Place place;
  place.put("old", "x");
  const auto before = place.file_store.identity();
  fs::rename(place.file_store.folder(), place.path / "old");
  CHECK_FALSE(place.file_store.identity());
  CHECK_FALSE(place.file_store.open("old"));
  fs::create_directory(place.file_store.folder());
  place.put("new", "x");
  CHECK(place.file_store.identity() != before);
  CHECK(place.file_store.names() == std::vector<std::string>{"new"});
}

TEST_CASE("the folders of a file are made when it is whole") {
  const Place place;
  PartialFile part(place.file_store, "a/b/c", 3);
  REQUIRE(part.write(0, "abc") == chunk_written);
  CHECK_FALSE(fs::exists(place.file("a")));
  REQUIRE(part.finish(flood::manifest_of("abc")));
  CHECK(place.file_store.names() == std::vector<std::string>{"a/b/c"});
  CHECK(place.file_store.in_the_way_of("a/b/d").empty());
  CHECK(place.file_store.in_the_way_of("a/b") == "a/b");
  CHECK(place.file_store.in_the_way_of("a/b/c/d") == "a/b/c");
}

TEST_CASE("no name leads out, to read or to write") {
  const Place place;
  std::ofstream(place.path / "outside") << "secret";
  fs::create_directory(place.file("a"));
  fs::create_directory_symlink(place.path, place.file("a/link"));
  CHECK(place.file_store.names() == std::vector<std::string>{"a/link"});
  for (const std::string& name : std::vector<std::string>{
           "a/link/outside", "../../outside", "a/../../../outside", place.path / "outside"}) {
    CHECK_FALSE(place.file_store.open(name));
    PartialFile part(place.file_store, name, 1);
    REQUIRE(part.write(0, "x") == chunk_written);
    CHECK_FALSE(part.finish(flood::manifest_of("x")));
  }
  CHECK(fs::file_size(place.path / "outside") == 6);
}

TEST_CASE("a data folder below the shared one is not entered") {
  const Place place;
  fs::create_directory(place.file("data"));
  place.put("data/log", "x");
  const FileStore file_store(place.file_store.folder(), place.file("data"));
  CHECK(file_store.names() == std::vector<std::string>{"data"});
  CHECK_FALSE(file_store.open("data/log"));
  CHECK(file_store.in_the_way_of("data/other") == "data");
}

}  // namespace
}  // namespace lockstep::node
