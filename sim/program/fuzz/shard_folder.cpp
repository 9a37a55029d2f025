#include "sim/program/fuzz/shard_folder.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/file.h>
#include <unistd.h>

#include <cerrno>
#include <charconv>
#include <fstream>
#include <set>
#include <system_error>

#include "core/base/digest.hpp"
#include "sim/base/process/programs.hpp"
#include "sim/program/common/whole_files.hpp"
#include "sim/program/fuzz/programs.hpp"
#include "sim/program/results/results.hpp"
#include "sim/scenario/generated.hpp"
#include "sim/scenario/read_files.hpp"
#include "sim/world/registry.hpp"
#include "sim/world/trace/json_text.hpp"

namespace lockstep::sim {
namespace fs = std::filesystem;
namespace {

constexpr const char* earlier_shard_extension = ".earlier";
constexpr const char* first_seed_name = "first_seed";

// Empty if the folder does not exist.
std::set<fs::path> entries_of_folder(const fs::path& folder) {
  std::set<fs::path> entries;
  std::error_code error;
  for (fs::directory_iterator it(folder, error), end; !error && it != end; it.increment(error))
    entries.insert(it->path());
  if (error && error != std::errc::no_such_file_or_directory) {
    throw OutputError(
        fmt::format("{}: cannot read this folder: {}; check it, and repeat the command",
                    folder.string(), error.message()));
  }
  return entries;
}

// Covers everything that a shard's result depends on, except for the corpus. The passes of one
// version of a protocol must never count for another.
std::string shard_folder_name(const CampaignPlan& plan, const FuzzFlags& flags) {
  Digest digest;
  digest.bytes(json_text(Json::array(
      {fs::current_path().string(), flags.protocol, flags.seeds, flags.minutes.value_or(0),
       flags.shards, flags.stop_at.value_or(0), flags.twice, flags.coverage.has_value(),
       generator_flags(flags), plan.written, fs::file_size(own_path()),
       fs::last_write_time(own_path()).time_since_epoch().count()})));
  const ProtocolFormat& format = protocol_named(plan.protocol).format;
  const auto add_source = [&](const fs::path& file) {
    digest.bytes(read_whole(file, "check its permissions"));
  };
  if (!format.program.empty()) add_source(format.program);
  for (const std::string& file : format.imports)
    add_source(fs::path(format.program).parent_path() / file);
  if (plan.base) {
    for (const ReadFile& file : files_read_by(read_generated(flags.protocol, *plan.base)))
      digest.bytes(file.content);
  }
  return fmt::format("shards-{:016x}", digest.value());
}

// Returns a descriptor, or -1 if the folder is in use or belongs to another user. On a file system
// without locks, every folder counts as free.
int lock_shard_folder(const fs::path& folder) {
  const int file = open((folder / "lock").c_str(), O_RDWR | O_CREAT | O_CLOEXEC, 0666);
  if (file < 0 || flock(file, LOCK_EX | LOCK_NB) == 0 || errno != EWOULDBLOCK) return file;
  close(file);
  return -1;
}

// A new attempt may have the same host and process id as an earlier one.
void mark_as_earlier(const fs::path& result) {
  fs::path earlier = result;
  do {
    earlier += earlier_shard_extension;
  } while (fs::exists(earlier));
  std::error_code error;
  fs::rename(result, earlier, error);
  if (error && error != std::errc::no_such_file_or_directory) {  // the shard may have just finished
    throw OutputError(fmt::format("{}: cannot be renamed: {}; check the folder's permissions",
                                  result.string(), error.message()));
  }
}

}  // namespace

std::map<std::uint64_t, ShardFiles> list_shards(const fs::path& folder) {
  std::map<std::uint64_t, ShardFiles> shards;
  for (const fs::path& file : entries_of_folder(folder)) {
    const std::string name = file.filename(), extension = file.extension();
    const bool has_finished = extension == ".json";
    const bool has_stopped = extension == stopped_shard_extension;
    const bool is_running = extension == running_shard_extension;
    std::uint64_t number = 0;
    if (std::from_chars(name.data(), name.data() + name.size(), number).ec != std::errc() ||
        !(has_finished || has_stopped || is_running || extension == earlier_shard_extension))
      continue;
    ShardFiles& shard = shards[number];
    shard.has_finished = shard.has_finished || has_finished;
    shard.has_stopped = shard.has_stopped || has_stopped;
    shard.is_running = shard.is_running || is_running;
    shard.results.push_back(file);
  }
  return shards;
}

ShardFolder::ShardFolder(const CampaignPlan& plan, const FuzzFlags& flags)
    : first_seed_(plan.first) {
  const fs::path parent = fs::absolute(flags.out).lexically_normal() / folder_of_findings(plan);
  const std::string name = shard_folder_name(plan, flags);
  for (const fs::path& folder : entries_of_folder(parent)) {
    const std::string other = folder.filename();
    if (!other.starts_with("shards") || !fs::exists(folder / "shard.sh")) continue;
    const int lock = lock_shard_folder(folder);
    if (lock < 0) continue;
    if (!is_continued_ && other.starts_with(name) && take_over(folder)) {
      lock_ = lock;
    } else {
      close(lock);
      abandoned_.push_back(folder);
    }
  }
  if (is_continued_) return;
  path_ = parent / (name + writer_mark());
  while (fs::exists(path_)) path_ += "+";
  require_writable(path_);
  lock_ = lock_shard_folder(path_);
  write_whole(path_ / first_seed_name, std::to_string(first_seed_) + "\n");
}

ShardFolder::~ShardFolder() {
  if (lock_ >= 0) close(lock_);
}

bool ShardFolder::take_over(const fs::path& folder) {
  std::uint64_t first_seed = 0;
  if (!(std::ifstream(folder / first_seed_name) >> first_seed)) return false;
  for (const fs::path& file : entries_of_folder(folder)) {
    if (file.extension() == running_shard_extension || file.extension() == stopped_shard_extension)
      mark_as_earlier(file);
  }
  fs::remove(folder / stop_request_name);
  path_ = folder;
  first_seed_ = first_seed;
  is_continued_ = true;
  return true;
}

// NFS cannot remove a folder while one of its files is open.
void ShardFolder::remove() {
  fs::remove(path_ / "shard.sh");
  if (lock_ >= 0) close(lock_);
  lock_ = -1;
  fs::remove_all(path_);
}

}  // namespace lockstep::sim
