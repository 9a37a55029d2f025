#include "sim/program/bundle/contents.hpp"

#include <fmt/core.h>

#include <fstream>
#include <map>

#include "core/base/sha256.hpp"
#include "core/text/json_reader.hpp"
#include "core/text/saved_text.hpp"
#include "sim/base/file_extension.hpp"
#include "sim/program/bundle/archive.hpp"
#include "sim/program/common/files_below.hpp"
#include "sim/program/common/progress_log.hpp"
#include "sim/program/common/whole_files.hpp"
#include "sim/program/results/keep_inputs.hpp"
#include "sim/program/results/tables/compared_run.hpp"
#include "sim/scenario/read_files.hpp"
#include "sim/world/trace/json_text.hpp"

namespace lockstep::sim {
namespace {

namespace fs = std::filesystem;
using Checksums = std::map<std::string, std::string>;  // by the file's name

constexpr const char* index_name = "bundle.json";
constexpr const char* checksums_name = "SHA256SUMS";
constexpr int bundle_format = 1;

std::string damaged(const fs::path& place, const std::string& how) {
  return fmt::format("{}: {}; unpack the bundle again, or ask the sender for a new copy",
                     place.string(), how);
}

Checksums read_checksums(const fs::path& file) {
  constexpr std::size_t digits = 64, name_at = digits + 2;
  Checksums sums;
  std::ifstream lines(file);
  for (std::string line; std::getline(lines, line);) {
    const auto sum = Hash::from_hex(line.substr(0, digits));
    if (!sum || line.size() <= name_at || !is_member_name(line.substr(name_at)))
      throw BrokenRun(damaged(
          file,
          fmt::format("line {} is not the checksum of a file in the bundle", sums.size() + 1)));
    sums[line.substr(name_at)] = sum->hex();
  }
  if (!sums.contains(index_name)) throw BrokenRun(damaged(file, "is missing or incomplete"));
  return sums;
}

void require_checksums(const fs::path& root, const Checksums& sums) {
  std::string lines;
  for (const auto& [name, bundled] : sums) {
    const fs::path file = root / name;
    if (std::error_code unusable; !fs::is_regular_file(file, unusable)) {
      lines += fmt::format("{}: is missing\n", file.string());
    } else if (const std::string sum = checksum_of(file); sum != bundled) {
      lines += fmt::format("{}: was changed: its checksum begins with {:.12}, not {:.12}\n",
                           file.string(), sum, bundled);
    }
  }
  if (!lines.empty())
    throw BrokenRun(lines +
                    damaged(root, "differs from what was bundled, so nothing was replayed"));
}

// Copying or printing a document recurses, so a deep one would overflow the stack.
void require_shallow(const fs::path& file) {
  constexpr std::size_t deepest = 256;
  const std::string bytes = read_whole(file, "check its permissions");
  text::JsonReader reader(text::without_marks(bytes), {.depth = deepest, .values = bytes.size()});
  while (reader.next()) {
  }
  if (reader.flaw() && reader.flaw()->kind == text::JsonFlaw::Kind::too_deep)
    throw BrokenRun(damaged(file, fmt::format("is nested more than {} levels deep", deepest)));
}

std::vector<std::string> read_results(const fs::path& file, const Checksums& sums) {
  std::ifstream text(file);
  Json index = Json::parse(text, nullptr, false);
  if (!index.is_object() || !index["format"].is_number())
    throw BrokenRun(damaged(file, "has no format number"));
  if (index["format"] != bundle_format)
    throw BrokenRun(
        fmt::format("{}: has format {}, but this Lockstep reads format {}; use the version named "
                    "in the bundle's README.md",
                    file.string(), index["format"].dump(), bundle_format));
  std::vector<std::string> results;
  for (const Json& result : index["results"]) {
    if (!result.is_string() || !sums.contains(result.get<std::string>() + "/manifest.json"))
      throw BrokenRun(damaged(file, json_text(result) + " is not a result in the bundle"));
    results.push_back(result);
  }
  if (results.empty()) throw BrokenRun(damaged(file, "lists no results"));
  return results;
}

}  // namespace

bool is_bundle(const fs::path& place) {
  std::error_code unreadable;  // whoever reads it as something else says so
  if (!fs::is_directory(place, unreadable)) return has_extension(place.string(), ".zst");
  return !fs::exists(place / "manifest.json", unreadable) &&
         (fs::exists(place / index_name, unreadable) ||
          fs::exists(place / checksums_name, unreadable));
}

std::string checksum_of(const fs::path& file) {
  std::ifstream in(file, std::ios::binary);
  Sha256 sum;
  char chunk[65536];
  while (in.read(chunk, sizeof chunk).gcount() > 0)
    sum.update({chunk, static_cast<std::size_t>(in.gcount())});
  if (!in.eof())
    throw NoRun(fmt::format("{}: cannot be read; check its permissions",
                            fs::weakly_canonical(file).string()));
  return sum.hash().hex();
}

void write_contents(const fs::path& root, const std::vector<std::string>& results) {
  write_whole(root / index_name,
              json_text({{"format", bundle_format}, {"results", results}}, 2) + "\n");
  std::string lines;
  for (const std::string& name : files_below(root))
    lines += fmt::format("{}  {}\n", checksum_of(root / name), name);
  write_whole(root / checksums_name, lines);
}

BundleContents checked_contents(const fs::path& root) {
  const Checksums sums = read_checksums(root / checksums_name);
  require_checksums(root, sums);
  const auto names = files_below(root);
  for (const std::string& name : names) {
    if (has_extension(name, ".json")) require_shallow(root / name);
  }
  BundleContents contents{read_results(root / index_name, sums), sums.size(), {}};
  for (const std::string& name : names) {
    if (!sums.contains(name) && name != checksums_name &&
        fs::path(name).filename() != progress_log_name)
      contents.added.push_back(name);
  }
  return contents;
}

void require_own_inputs(const fs::path& folder, const Scenario& scenario) {
  for (const ReadFile& file : files_read_by(scenario)) {
    const fs::path copy = folder / inputs_name / file.name;
    if (!fs::is_regular_file(copy))
      throw BrokenRun(
          fmt::format("{}: is missing, and the scenario reads it; copy the original there, or run "
                      "the scenario again",
                      copy.string()));
  }
}

}  // namespace lockstep::sim
