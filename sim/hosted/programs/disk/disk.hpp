// The disk of one node that runs unmodified programs: a real folder that can lose what was not
// synced, and whose syncs take virtual time.
//
// The programs see the folder at `node_folder` in every run. All instants are on the clock that
// steps the node's programs. Every function throws std::system_error if the host's disk fails.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/random.hpp"
#include "core/base/time.hpp"
#include "sim/hosted/programs/disk/contents.hpp"
#include "sim/hosted/supervisor/extension.hpp"

namespace lockstep::sim::programs {

// The working directory, HOME and TMPDIR, as the programs see them.
inline constexpr const char* node_folder = "/node";

struct InitialFile {
  std::string path;  // relative, without ".."; missing folders are created; "a/" is only a folder
  std::string contents;
  bool executable = false;
};

// The files of a disk, with all that a program can observe of them. Folders precede their entries.
struct ImagedFile {
  std::string path;  // absolute, as the programs see it
  mode_t mode = 0;
  Duration modified = {};
  off_t size = 0, reserved = 0;
  std::vector<Extent> pages = {};
  Ranges holes = {};
  std::string target = {};        // of a symbolic link
  std::string earlier_name = {};  // of a file with several names
  std::size_t inode = 0;
  std::map<std::string, std::string> attributes = {};  // extended ones
};
using DiskImage = std::vector<ImagedFile>;

struct DiskSettings {
  std::vector<InitialFile> files = {};  // durable from the start, and again after a wipe
  Duration epoch = {};                  // since 1970: the time of those files
  // The latency of one sync, and the time to transfer its bytes. Latencies overlap; transfers
  // queue. Both are called when a sync begins, and count as 0 if they are empty.
  std::function<Duration()> latency = {};
  std::function<Duration(std::uint64_t bytes)> transfer = {};
  bool lies = false;          // a sync returns at once, but is durable only after its time
  bool strict_names = false;  // a name is durable only after a sync of its folder
  std::uint64_t seed = 0;     // for short writes
  // Called before each call that changes or syncs a file. If it returns true, the step ends there.
  std::function<bool()> stops_at_crash_point = {};
  std::function<void(std::string)> stopped_before = {};  // then gets the call, as "fsync(wal)"
  // What programs write to these paths goes to the function, and not to the disk. Each open() of
  // one has a number.
  std::vector<std::string> captured_paths = {};
  std::function<void(std::uint64_t opening, std::string_view bytes)> on_capture = {};
  // Called before each write, with the path as in DiskEvent. If it returns true, the write fails.
  std::function<bool(const std::string& path)> fails_write = {};
};

struct DiskEvent {
  enum class Kind : std::uint8_t { sync_began, sync_ended, sync_failed, no_space };
  Kind kind = Kind::sync_began;
  Instant at;
  std::uint64_t sync = 0;   // pairs a beginning with its end or failure; counts from 1
  std::string path;         // relative to the folder; "." for the folder, "all files" for sync()
  std::uint64_t bytes = 0;  // sync_began: the unsynced bytes that it covers
};

// What a power failure undid in one file.
struct LostChanges {
  std::string path;
  std::string what;  // such as "3 writes, 412 bytes" or "its creation, 1 write, 5 bytes"
  Instant since;     // of the earliest of these changes
};

// The destructor removes the folder. A kill needs no call: all writes stay, and stay unsynced.
class ProgramDisk : public supervisor::Extension {
 public:
  // For Command::directory. It differs between runs, so it must not reach the digest.
  [[nodiscard]] virtual std::string real_folder() const = 0;

  // Syncs that begin during a stall wait for its end. After a stall, look at is_woken().
  virtual void set_stalled(Instant now, bool stalled) = 0;
  // Calls that need more space fail with ENOSPC, and statfs() reports no free space.
  virtual void set_full(bool full) = 0;
  // The next sync that begins takes its time, loses the unsynced pages and fails with EIO.
  virtual void set_failing(bool failing) = 0;

  // Ends the syncs that are due, and returns the events since the last call, oldest first.
  [[nodiscard]] virtual std::vector<DiskEvent> take_events(Instant now) = 0;
  // When the next sync ends. A thread that waits for it wakes up without any help.
  [[nodiscard]] virtual std::optional<Instant> next_sync_end() const = 0;
  [[nodiscard]] virtual bool is_syncing() const = 0;

  // Call this after the node's programs have ended, which has closed their files.
  virtual void notice_closes(Instant now) = 0;
  // Makes old changes durable, as the kernel does by itself. Call this before each step.
  virtual void write_back(Instant now) = 0;
  // Makes all earlier changes durable at once, without an event.
  virtual void make_durable() = 0;
  // Loses all that is not durable; with `torn`, a seeded part of that survives. Ends set_failing().
  // REQUIRES, as does wipe(): the node's processes have been destroyed.
  virtual std::vector<LostChanges> power_failure(Instant now, Random* torn) = 0;
  // Leaves only the initial files.
  virtual void wipe() = 0;

  // REQUIRES, for both: the node has no processes.
  [[nodiscard]] virtual DiskImage image() = 0;
  // Replaces all files with durable ones.
  virtual void load(const DiskImage& image) = 0;
};

[[nodiscard]] std::unique_ptr<ProgramDisk> make_disk(DiskSettings settings);

}  // namespace lockstep::sim::programs
