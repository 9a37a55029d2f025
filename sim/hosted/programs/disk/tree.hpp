// The files of one node, and which of their changes are durable.
//
// The files are real, and always have all their changes. Each unsynced change to a file keeps the
// bytes that it replaced. The durable names are a table, from which a power failure builds the real
// folders anew. Every file also has a name in a second folder, the attic, so that it outlives an
// unlink that is not durable.
//
// The rules are those of ext4 in ordered mode. Names and explicit changes of size become durable in
// their order, when the journal is committed. A sync makes its range of data durable, and commits
// only as much of the journal as its file needs.
// Paths are absolute, as the programs see them, and free of symbolic links, "." and "..".
#pragma once

#include <sys/stat.h>

#include <compare>
#include <deque>
#include <limits>
#include <map>
#include <set>

#include "sim/hosted/programs/disk/contents.hpp"
#include "sim/hosted/programs/disk/disk.hpp"

namespace lockstep::sim::programs {

class FileTree {
 public:
  using Id = std::size_t;       // 0 is no file
  using Order = std::uint64_t;  // counts all changes
  struct Entry {
    Id folder = 0;
    std::string name;
    friend auto operator<=>(const Entry&, const Entry&) = default;
  };
  struct Change {
    Order order = 0;
    Instant at;
    bool resizes = false;       // to `end`; otherwise it is a write
    off_t offset = 0, end = 0;  // of a write
    off_t old_size = 0;
    std::vector<Extent> replaced;
    bool fills_hole = false;
  };
  // A page that a sync of a range has written.
  struct Flushed {
    Order upto = 0;
    off_t end = 0;  // of the page, or of the file at that time
  };
  struct File {
    Id id = 0;
    mode_t mode = 0;
    Entry name = {};         // the latest one
    Duration modified = {};  // since 1970
    bool in_memory = false;  // a power failure removes it, and the disk's faults spare it
    off_t reserved = 0;      // a full disk lets it grow to this size
    int references = 0;      // from durable and pending names; at 0, only descriptors keep it
    std::vector<Change> changes = {};
    // If a mapping can change it: its pages as last seen, by offset, without those of zeros.
    std::optional<std::map<off_t, std::string>> pages = {};
    Ranges holes = {};  // whole pages
    // The latest changes that fsync() and fdatasync() must commit.
    Order inode_changed = 0, layout_changed = 0;
    Duration stamped = {};  // the time of its last change, by the kernel's coarse clock
    std::map<off_t, Flushed> flushed = {};
    // What the disk has of the pages that a failed sync has marked as clean.
    std::map<off_t, std::string> stale = {};
    int failed_syncs = 0;
    Instant sync_failed = {};  // the latest one
    Order committed = 0;       // for this file; with strict names, it may be ahead of the journal
    std::size_t inode = 1;     // as the programs see it, less a constant
  };
  struct Sync {
    struct Part {
      Id file = 0;
      off_t from = 0, to = std::numeric_limits<off_t>::max();
      off_t size = 0;  // of the file, when the sync began
    };
    std::vector<Part> parts;
    bool only_data = false;  // as fdatasync()
    bool commits_all = false;
    // begin_sync() fills in these.
    Order data = 0, journal = 0;  // the changes that it covers
    std::uint64_t bytes = 0;
  };

  // Creates the real folder, which the destructor removes.
  FileTree(std::string folder, const DiskSettings& settings);
  ~FileTree();
  FileTree(const FileTree&) = delete;
  FileTree& operator=(const FileTree&) = delete;

  // The real folder that stands for "/".
  [[nodiscard]] const std::string& root() const { return root_; }
  // The time of the following changes.
  void set_time(Instant now, Duration wall_clock) { now_ = now, wall_clock_ = wall_clock; }

  // Null for a file of the host.
  [[nodiscard]] File* find(const struct stat& status);
  [[nodiscard]] File* find(const std::string& path);
  [[nodiscard]] File* find(ino_t real_inode);
  [[nodiscard]] std::string path_of(const File& file) const;
  [[nodiscard]] std::string label_of(const File& file) const;  // relative to the node's folder
  [[nodiscard]] FileContents open(const File& file) const;

  // Each of these records what has just happened in the real folder.
  void created(const std::string& path);
  void linked(File& file, const std::string& path);
  void removed(const std::string& path);
  void renamed(const std::string& from, const std::string& to, bool exchanged);

  // Each of these changes the real file. REQUIRES: a regular file with references.
  void write(File& file, const FileContents& contents, off_t offset, std::string_view bytes);
  void resize(File& file, off_t size);
  // From now on, the file may change without any call. Its pages are compared when it matters.
  void mapped(File& file);

  // rewrites.cpp. Call this whenever a file may have been closed.
  void notice_closes(Instant now);

  // durability.cpp
  [[nodiscard]] Sync everything() const;
  [[nodiscard]] Sync begin_sync(Sync sync);
  void end_sync(const Sync& sync);
  // Marks the unsynced pages of the sync's files as clean, without writing them.
  void fail_sync(const Sync& sync);
  void write_back(Instant now);

  std::vector<LostChanges> power_failure(Random* torn);

  // image.cpp
  [[nodiscard]] DiskImage image();
  void load(const DiskImage& image);  // REQUIRES: the tree is new, and had no initial files.

 private:
  struct NameChange {
    Order order = 0;
    Instant at = {};
    const char* what = "";  // such as "its creation"
    Id file = 0;
    bool writes_data = false;                   // the file's data is durable with this change
    std::vector<std::pair<Entry, Id>> entries;  // none for the close of a rewritten file
  };
  static constexpr Id root_id = 1;

  [[nodiscard]] File& file_with(Id id) { return files_[id - 1]; }
  [[nodiscard]] Entry entry_of(const std::string& path);
  [[nodiscard]] std::string attic_path(const File& file) const;
  void add_initial(const std::string& path, mode_t mode, std::string_view contents = {});
  void record(NameChange change);
  void apply(const NameChange& change);
  void release(File& file);
  void compare_pages(File& file, const FileContents& contents, off_t from, off_t to);
  void compare_pages(File& file);
  static void remember_pages(File& file, const FileContents& contents, off_t from, off_t to);

  // rewrites.cpp
  [[nodiscard]] bool has_writer(const File& file) const;
  void note_emptying(const File& file);

  // durability.cpp
  [[nodiscard]] static bool has_unallocated_data(const File& file);
  void commit(Order upto);
  void commit_folder(Id folder, Order upto);
  static void forget_changes(File& file, Order upto);
  void flush(File& file, const Sync::Part& part, const Sync& sync);

  // power_failure.cpp
  [[nodiscard]] Order choose_commit(Random* torn) const;
  static LostChanges restore(const File& file, const FileContents& contents, Order upto,
                             Random* torn);
  void rebuild();
  void build(File& folder, const std::string& path);

  std::string folder_, root_;
  supervisor::Descriptor attic_;
  bool strict_names_;
  Instant now_, written_back_;
  Duration wall_clock_;
  std::deque<File> files_;  // by id
  std::size_t last_inode_ = 1;
  dev_t device_ = 0;
  std::map<ino_t, Id> by_inode_;
  std::map<Entry, Id> names_, durable_names_;
  std::vector<NameChange> pending_;
  // The files that were truncated to zero and not closed since, and whether each has been open.
  std::map<Id, bool> emptied_;
  Order order_ = 0, committed_ = 0;
};

}  // namespace lockstep::sim::programs
