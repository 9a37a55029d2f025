#include "sim/scenario/packed_text.hpp"

#include <zlib.h>

#include <cerrno>
#include <cstring>
#include <filesystem>
#include <memory>
#include <stdexcept>
#include <string_view>
#include <utility>

#include "core/text/saved_text.hpp"

namespace lockstep::sim {
namespace {

constexpr std::size_t most_bytes = std::size_t{1} << 30;

[[noreturn]] void refuse_text(const std::string& why) { throw std::runtime_error(why); }

// zlib reads what is not packed as it is.
std::string unpacked_bytes(const std::string& path) {
  if (std::filesystem::is_directory(path)) refuse_text("is a folder; name a file in it");
  errno = 0;
  const std::unique_ptr<gzFile_s, int (*)(gzFile)> file(gzopen(path.c_str(), "rb"), gzclose);
  if (!file) refuse_text(std::string("cannot be opened (") + std::strerror(errno) + ")");
  std::string bytes, block(std::size_t{1} << 16, '\0');
  for (;;) {
    const int count = gzread(file.get(), block.data(), static_cast<unsigned>(block.size()));
    int error = Z_OK;
    const char* const words = gzerror(file.get(), &error);
    if (count < 0 || error < 0) refuse_text(std::string("cannot be decompressed (") + words + ")");
    if (count == 0) return bytes;
    bytes.append(block, 0, static_cast<std::size_t>(count));
    if (bytes.size() > most_bytes) refuse_text("is larger than 1 GiB");
  }
}

void refuse_archives(std::string_view bytes) {
  constexpr std::pair<std::string_view, const char*> known[] = {{"PK\x03\x04", "zip"},
                                                                {"BZh", "bzip2"},
                                                                {"\xFD\x37zXZ", "xz"},
                                                                {"\x28\xB5\x2F\xFD", "zstd"},
                                                                {"7z\xBC\xAF", "7z"}};
  for (const auto& [magic, name] : known) {
    if (bytes.starts_with(magic))
      refuse_text(std::string("is compressed with ") + name +
                  "; decompress it, or compress it with gzip");
  }
}

}  // namespace

std::string unpacked_text(const std::string& path) {
  std::string bytes = unpacked_bytes(path);
  refuse_archives(bytes);
  text::Utf8 utf8 = text::to_utf8(bytes);
  if (!utf8.flaw.empty() && bytes.find('\0') != std::string::npos)
    refuse_text("is not a text file");
  std::string text = std::move(utf8.flaw.empty() ? utf8.text : bytes);
  if (text.find('\0') != std::string::npos) refuse_text("is not a text file");
  return text;
}

}  // namespace lockstep::sim
