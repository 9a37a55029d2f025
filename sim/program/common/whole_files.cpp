#include "sim/program/common/whole_files.hpp"

#include <fmt/core.h>
#include <unistd.h>

#include <array>
#include <fstream>
#include <system_error>

#include "sim/program/results/results.hpp"

namespace lockstep::sim {
namespace fs = std::filesystem;

std::string writer_mark() {
  char host[256] = "";
  gethostname(host, sizeof host - 1);
  return fmt::format(".{}-{}", host, getpid());
}

void write_whole(const fs::path& path, const std::string& content, const std::string& mark) {
  const fs::path partial = path.string() + mark + ".partial";
  std::ofstream file(partial, std::ios::binary);
  file << content;
  file.close();
  if (!file)
    throw OutputError(fmt::format("{}: cannot write; is the disk full?", partial.string()));
  std::error_code error;
  fs::rename(partial, path, error);
  if (error)
    throw OutputError(fmt::format("{}: cannot be renamed to {}: {}", partial.string(),
                                  path.string(), error.message()));
}

bool write_named_output(const fs::path& path, const std::string& content) {
  std::error_code error;
  const fs::file_status status = fs::symlink_status(path, error);
  const bool in_place = fs::exists(status) && !fs::is_regular_file(status);
  const fs::path written = path.string() + (in_place ? "" : writer_mark() + ".partial");
  std::ofstream file(written, std::ios::binary);
  file << content;
  file.close();
  if (in_place) return !file.fail();
  if (file) fs::rename(written, path, error);
  if (file && !error) return true;
  fs::remove(written, error);
  return false;
}

std::string read_whole(const fs::path& path, const std::string& remedy) {
  std::ifstream file(path, std::ios::binary);
  // A string stream would need several times the memory, and hide that it has run out.
  std::string text;
  std::error_code has_no_size;
  if (const auto size = fs::file_size(path, has_no_size); !has_no_size) text.reserve(size);
  for (std::array<char, 1 << 16> block; file.read(block.data(), block.size()).gcount() > 0;)
    text.append(block.data(), static_cast<std::size_t>(file.gcount()));
  if (!file.eof() || file.bad())
    throw OutputError(fmt::format("{}: cannot read; {}", path.string(), remedy));
  return text;
}

}  // namespace lockstep::sim
