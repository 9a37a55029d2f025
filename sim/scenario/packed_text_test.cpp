#include "sim/scenario/packed_text.hpp"

#include <doctest/doctest.h>
#include <unistd.h>
#include <zlib.h>

#include <filesystem>
#include <fstream>
#include <string>

namespace lockstep::sim {
namespace {

namespace fs = std::filesystem;

// What a file of these bytes is read as, or why it is not.
std::string read_as(const std::string& bytes) {
  const fs::path path = fs::temp_directory_path() / ("packed_text." + std::to_string(getpid()));
  std::ofstream(path, std::ios::binary) << bytes;
  std::string told;
  try {
    told = unpacked_text(path.string());
  } catch (const std::runtime_error& error) {
    told = error.what();
  }
  fs::remove(path);
  return told;
}

TEST_CASE("a text is read whatever its encoding, and what is no text is refused by name") {
  CHECK(read_as("0 1\n") == "0 1\n");
  CHECK(read_as("\xEF\xBB\xBF"
                "0 1\n") == "0 1\n");
  CHECK(read_as(std::string("\xFF\xFE\x30\0 \0\x31\0", 8)) == "0 1");
  CHECK(read_as("# cr\xE9\xE9\n0 1\n") == "# cr\xE9\xE9\n0 1\n");  // Latin-1
  CHECK(read_as("") == "");
  CHECK(read_as("PK\x03\x04 and so on").find("zip") != std::string::npos);
  CHECK(read_as("BZh91AY").find("bzip2") != std::string::npos);
  CHECK(read_as(std::string("ab\0 c", 5)) == "is not a text file");
}

TEST_CASE("a file may be packed by gzip, and one that is cut off says so") {
  const fs::path path = fs::temp_directory_path() / ("packed." + std::to_string(getpid()));
  std::string text;
  for (int i = 0; i < 100'000; ++i) text += std::to_string(i * 7919 % 100'003) + "\n";
  const gzFile packed = gzopen(path.c_str(), "wb");
  REQUIRE(gzwrite(packed, text.data(), static_cast<unsigned>(text.size())) > 0);
  gzclose(packed);
  CHECK(unpacked_text(path.string()) == text);
  fs::resize_file(path, fs::file_size(path) / 2);
  CHECK_THROWS_WITH((void)unpacked_text(path.string()),
                    doctest::Contains("cannot be decompressed"));
  fs::remove(path);
  CHECK_THROWS_WITH((void)unpacked_text(path.string()), doctest::Contains("cannot be opened"));
  CHECK_THROWS_WITH((void)unpacked_text("/"), doctest::Contains("folder"));
}

}  // namespace
}  // namespace lockstep::sim
