#include "node/services/files/file_store.hpp"

#include <doctest/doctest.h>
#include <stdlib.h>
#include <sys/stat.h>

#include <filesystem>
#include <fstream>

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

TEST_CASE("a file on its way has its name when it is whole, and not before") {
  const Place place;
  const OpenFile file = place.file_store.make("a", 6);
  REQUIRE(file);
  CHECK(fs::file_size(place.file(".part-a")) == 6);
  CHECK(place.file_store.names().empty());
  CHECK(write_at(*file, 3, "def"));
  CHECK(write_at(*file, 0, "abc"));
  place.file_store.sync(*file);
  CHECK(place.file_store.finish("a"));
  CHECK(content_of(place.file_store.open("a"), 6) == "abcdef");
  CHECK_FALSE(place.file_store.finish("a"));
}

TEST_CASE("a name that a folder has cannot be had") {
  const Place place;
  REQUIRE(place.file_store.make("a", 1));
  fs::create_directory(place.file("a"));
  CHECK_FALSE(place.file_store.finish("a"));
}

TEST_CASE("what was on its way is taken up, also where it had its name already") {
  const Place place;
  REQUIRE(write_at(*place.file_store.make("a", 3), 0, "abc"));
  CHECK(content_of(place.file_store.take_up("a", 3), 3) == "abc");
  CHECK_FALSE(place.file_store.take_up("a", 4));
  REQUIRE(place.file_store.finish("a"));
  CHECK_FALSE(place.file_store.take_up("a", 4));
  CHECK(content_of(place.file_store.take_up("a", 3), 3) == "abc");
  CHECK(place.file_store.names().empty());
  place.file_store.discard("a");
  CHECK_FALSE(place.file_store.take_up("a", 3));
}

TEST_CASE("a link at the place of a file on its way is not followed") {
  const Place place;
  std::ofstream(place.path / "outside") << "secret";
  fs::create_symlink(place.path / "outside", place.file(".part-a"));
  CHECK_FALSE(place.file_store.make("a", 6));
  CHECK_FALSE(place.file_store.take_up("a", 6));
  CHECK(fs::file_size(place.path / "outside") == 6);
}

TEST_CASE("what is offered stays as it was opened until it is forgotten") {
  Place place;
  place.put("a", "one");
  CHECK(content_of(place.file_store.offered("a"), 3) == "one");
  fs::remove(place.file("a"));
  place.put("a", "two");
  CHECK(content_of(place.file_store.offered("a"), 3) == "one");
  place.file_store.forget_offered();
  CHECK(content_of(place.file_store.offered("a"), 3) == "two");
}

TEST_CASE("the folders of a file are made when it is whole") {
  const Place place;
  REQUIRE(write_at(*place.file_store.make("a/b/c", 3), 0, "abc"));
  CHECK_FALSE(fs::exists(place.file("a")));
  REQUIRE(place.file_store.finish("a/b/c"));
  CHECK(place.file_store.names() == std::vector<std::string>{"a/b/c"});
  CHECK(place.file_store.in_the_way_of("a/b/d").empty());
  CHECK(place.file_store.in_the_way_of("a/b") == "a/b");
  CHECK(place.file_store.in_the_way_of("a/b/c/d") == "a/b/c");
  CHECK(content_of(place.file_store.take_up("a/b/c", 3), 3) == "abc");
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
    CHECK_FALSE(place.file_store.take_up(name, 6));
    REQUIRE(place.file_store.make(name, 1));
    CHECK_FALSE(place.file_store.finish(name));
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
