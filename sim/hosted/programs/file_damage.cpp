#include "sim/hosted/programs/file_damage.hpp"

#include <fmt/format.h>
#include <fnmatch.h>

#include <algorithm>
#include <utility>

namespace lockstep::sim::programs {
namespace {

bool has_contents(const ImagedFile& file, const std::string& contents) {
  if (file.size != std::ssize(contents)) return false;
  std::string bytes(contents.size(), '\0');
  for (const Extent& page : file.pages)
    bytes.replace(static_cast<std::size_t>(page.offset), page.bytes.size(), page.bytes);
  return bytes == contents;
}

// Zeros at the end of a page are probably preallocated space.
std::uint32_t used_bytes(const Extent& page) {
  return static_cast<std::uint32_t>(page.bytes.find_last_not_of('\0') + 1);
}

}  // namespace

bool matches_file_pattern(const std::string& pattern, const std::string& path) {
  return pattern.empty() || fnmatch(pattern.c_str(), path.c_str(), 0) == 0;
}

std::optional<std::string> damage_a_file(DiskImage& image, FileDamage damage,
                                         const std::string& pattern,
                                         const std::vector<InitialFile>& initial, Random& random) {
  const std::string folder = std::string(node_folder) + "/";
  std::vector<ImagedFile*> candidates;
  for (ImagedFile& file : image) {
    if (file.pages.empty() || !file.path.starts_with(folder)) continue;
    const std::string name = file.path.substr(folder.size());
    const auto first = std::ranges::find(initial, name, &InitialFile::path);
    if (matches_file_pattern(pattern, name) &&
        (first == initial.end() || !has_contents(file, first->contents)))
      candidates.push_back(&file);
  }
  if (candidates.empty()) return std::nullopt;
  ImagedFile& file = *random.pick(candidates);
  const std::string name = file.path.substr(folder.size());

  std::uint64_t used = 0;
  for (const Extent& page : file.pages) used += used_bytes(page);
  std::size_t index = 0;
  std::uint64_t place = random.below(used);
  for (; place >= used_bytes(file.pages[index]); ++index) place -= used_bytes(file.pages[index]);
  Extent& page = file.pages[index];
  const off_t offset = page.offset + static_cast<off_t>(place);

  if (damage == FileDamage::flip) {
    const std::uint64_t bit = random.below(8);
    page.bytes[place] = static_cast<char>(page.bytes[place] ^ (1 << bit));
    return fmt::format("flipped bit {} of byte {} of {}", bit, offset, name);
  }
  const off_t old_size = std::exchange(file.size, offset);
  page.bytes.resize(place);
  file.pages.resize(index + 1);
  file.reserved = 0;
  file.holes.remove(page_end(offset), page_end(old_size));
  return fmt::format("truncated {} from {} to {} bytes", name, old_size, offset);
}

}  // namespace lockstep::sim::programs
