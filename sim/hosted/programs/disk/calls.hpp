// The system calls with which programs use their files.
//
// Lockstep itself performs the calls that change a file's contents or only read its status, which
// takes one stop. The program's thread opens files and changes names, with translated paths.
#pragma once

#include <array>

#include "sim/hosted/programs/disk/syncs.hpp"
#include "sim/hosted/programs/disk/tree.hpp"

namespace lockstep::sim::programs {

// What a disk and its calls share.
struct DiskState {
  DiskSettings settings;
  std::optional<FileTree> tree = {};  // always set, but replaced in place by a wipe
  std::vector<DiskEvent> events = {};
  bool full = false, failing = false;
  bool ends_step = false;  // at a crash point
};

#ifdef __x86_64__

class FileCalls {
 public:
  FileCalls(DiskState& disk, SyncQueue& syncs) : disk_(disk), tree_(*disk.tree), syncs_(syncs) {}

  [[nodiscard]] static std::vector<long> numbers();
  bool handle(supervisor::Call& call);
  void examine_opens() { examines_opens_ = true; }
  void forget_ended_readers();                                    // named_pipes.cpp
  [[nodiscard]] ino_t transient_inode(dev_t device, ino_t real);  // status_calls.cpp

  struct WaitingThread {
    std::uint64_t sync = 0;
    long result = 0;
  };
  // If the thread's call has just blocked for a stalled sync, the caller now waits for that sync.
  [[nodiscard]] std::optional<WaitingThread> take_stalled_sync(pid_t thread);  // sync_calls.cpp

 private:
  using Address = supervisor::Address;
  using Call = supervisor::Call;
  using File = FileTree::File;
  using Arguments = std::array<Address, 6>;

  // The arguments that name a file: a path, which may be relative to a descriptor.
  struct Slot {
    int descriptor = -1, path = -1;  // -1: the call has no such argument
  };
  // A handler returns false to leave the call to the supervisor.
  struct Kind {
    bool (FileCalls::*handler)(Call&, const Kind&);
    Slot first = {}, second = {};
  };
  struct Path {
    Slot slot;
    std::string text;      // with which the thread finds the file
    std::string reach;     // with which this process finds the file
    bool changed = false;  // the text is not the program's
  };
  // A name in a folder, whether or not a file has that name.
  struct Place {
    std::string seen;        // absolute and resolved; empty if there is no such folder
    File* folder = nullptr;  // null on the host
  };

  // calls.cpp: the table, and paths.
  [[nodiscard]] static const std::map<long, Kind>& kinds();
  [[nodiscard]] static bool answer(Call& call, long result);
  [[nodiscard]] static std::string descriptor_link(const Call& call, int descriptor);
  [[nodiscard]] Path locate(const Call& call, Slot slot, std::string text) const;
  [[nodiscard]] Path locate(const Call& call, Slot slot) const;
  [[nodiscard]] Place place_of(const Path& path);
  [[nodiscard]] std::string repeatable_name(const Call& call, const std::string& real) const;
  [[nodiscard]] static Arguments arguments_with(Call& call, std::initializer_list<Path> paths);
  static long attempt(Call& call, const Arguments& arguments);
  bool lacks_space(const Call& call, const File& where, const std::string& label);
  void report_change(Call& call, const Place& place);
  bool waits_at_crash_point(Call& call, const File* file);
  bool watch(Call& call, const Kind& kind);
  void tell_watchers(const std::string& path) const;
  bool refuse(Call& call, const Kind&);
  bool translate(Call& call, const Kind& kind);
  bool execute(Call& call, const Kind& kind);

  // name_calls.cpp
  bool open(Call& call, const Kind& kind);
  bool set_flags(Call& call, const Kind&);
  bool create(Call& call, const Kind& kind);
  bool remove(Call& call, const Kind& kind);
  bool rename_or_link(Call& call, const Kind& kind);
  bool use_local_socket(Call& call, const Kind&);
  bool lacks_space_for(const Call& call, const Place& place);
  void note_creation(Call& call, const Place& place);

  // call_names.cpp
  [[nodiscard]] std::string describe(const Call& call, const File& file);

  // named_pipes.cpp
  bool open_named_pipe(Call& call, const Path& path, Arguments arguments, std::size_t flags_index);

  // content_calls.cpp
  [[nodiscard]] off_t end_on_full_disk(const File& file, off_t size, off_t start, off_t end);
  [[nodiscard]] File* file_to_change(Call& call, int descriptor);
  bool write(Call& call, const Kind&);
  bool copy(Call& call, const Kind&);
  bool put(Call& call, int descriptor, File& file, std::optional<off_t> offset, int flags,
           const std::function<std::string(std::size_t)>& take_bytes, std::size_t size);
  bool truncate(Call& call, const Kind& kind);
  bool allocate(Call& call, const Kind&);
  bool map(Call& call, const Kind&);

  // sync_calls.cpp
  bool sync_file(Call& call, const Kind&);
  bool sync_all(Call& call, const Kind&);
  bool sync_mapping(Call& call, const Kind&);
  bool sync(Call& call, FileTree::Sync scope, std::string label, long result, int descriptor = -1);
  static bool take_sync_error(Call& call, int descriptor, const File& file);
  bool await_sync(Call& call, WaitingThread waiting);

  // status_calls.cpp
  [[nodiscard]] int examine(Call& call, Slot slot, int flags, struct stat& status) const;
  void disguise(const Call& call, struct stat& status);
  bool status(Call& call, const Kind& kind);
  bool space(Call& call, const Kind& kind);
  bool list(Call& call, const Kind&);
  bool set_times(Call& call, const Kind& kind);
  bool read_link(Call& call, const Kind& kind);
  bool working_directory(Call& call, const Kind&);

  DiskState& disk_;
  FileTree& tree_;
  SyncQueue& syncs_;
  std::map<pid_t, WaitingThread> waiting_;                // for a stalled sync
  std::map<pid_t, supervisor::Descriptor> pipe_readers_;  // for the threads that wait for a writer
  bool examines_opens_ = false;  // there may be a named pipe, or a file whose sync has failed
  bool has_watchers_ = false;
  Random random_{disk_.settings.seed};
  std::set<std::string> reported_;
  std::set<std::pair<dev_t, ino_t>> written_on_host_;
  std::map<std::pair<dev_t, ino_t>, ino_t> transient_inodes_;  // of pipes, sockets and the like
  // The offset in a folder is the number of the last name that was returned, so it stays valid when
  // names are removed.
  std::vector<std::string> listed_names_{""};
  std::map<std::string, off_t> listed_numbers_;
  std::optional<std::pair<uid_t, gid_t>> seen_owner_;  // this process's user, as programs see it
};

#endif

}  // namespace lockstep::sim::programs
