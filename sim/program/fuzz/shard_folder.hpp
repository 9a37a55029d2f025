// The folder that the shards of a distributed campaign share with the process that merges them. It
// stays until every shard has finished, so that the same command can continue the campaign.
//
//   shard.sh, first_seed     what the shards run
//   stop                     asks the shards to stop, in case a signal does not reach them
//   N.json                   the result of shard N, once it has finished
//   N.json.<writer>.running  its result so far
//   N.json.<writer>.stopped  its result when it was interrupted
//   N.json.<writer>.earlier  one of the last two, from before the command was repeated
#pragma once

#include <cstdint>
#include <filesystem>
#include <map>
#include <string>
#include <vector>

#include "sim/program/fuzz/campaign.hpp"
#include "sim/program/fuzz/flags.hpp"

namespace lockstep::sim {

inline constexpr const char* running_shard_extension = ".running";
inline constexpr const char* stopped_shard_extension = ".stopped";
inline constexpr const char* stop_request_name = "stop";

struct ShardFiles {
  bool has_finished = false, has_stopped = false, is_running = false;
  std::vector<std::filesystem::path> results;
};
// By the number of the shard. This lists the folder, because an NFS client remembers for up to a
// minute that a name it has asked for is absent.
[[nodiscard]] std::map<std::uint64_t, ShardFiles> list_shards(const std::filesystem::path& folder);

class ShardFolder {
 public:
  // Takes over the folder that the same command has left for the same program and protocol, unless
  // another process is using it. Otherwise, it makes a new one. Throws OutputError.
  ShardFolder(const CampaignPlan& plan, const FuzzFlags& flags);
  ~ShardFolder();
  ShardFolder(const ShardFolder&) = delete;
  ShardFolder& operator=(const ShardFolder&) = delete;

  [[nodiscard]] const std::filesystem::path& path() const { return path_; }
  [[nodiscard]] bool is_continued() const { return is_continued_; }
  // That of the earlier command, which may have chosen its seeds at random.
  [[nodiscard]] std::uint64_t first_seed() const { return first_seed_; }
  // The folders of other commands, or of other versions of the protocol, that nobody is using.
  [[nodiscard]] const std::vector<std::filesystem::path>& abandoned() const { return abandoned_; }
  void remove();

 private:
  [[nodiscard]] bool take_over(const std::filesystem::path& folder);

  std::filesystem::path path_;
  std::uint64_t first_seed_;
  bool is_continued_ = false;
  std::vector<std::filesystem::path> abandoned_;
  int lock_ = -1;
};

}  // namespace lockstep::sim
