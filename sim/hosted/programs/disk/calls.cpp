// Which function handles which call, and how a call's paths are found and translated.
#include "sim/hosted/programs/disk/calls.hpp"
#ifdef __x86_64__

#include <fcntl.h>
#include <sys/syscall.h>

#include <cerrno>
#include <filesystem>

#include "sim/hosted/programs/disk/paths.hpp"
#include "sim/hosted/programs/disk/scratch.hpp"

namespace lockstep::sim::programs {

const std::map<long, FileCalls::Kind>& FileCalls::kinds() {
  static const std::map<long, Kind> all = [] {
    // Older C libraries do not know these.
    constexpr long openat2 = 437, faccessat2 = 439, fchmodat2 = 452;
    constexpr Slot plain{-1, 0}, at{0, 1}, descriptor{0, -1};
    std::map<long, Kind> table;
    const auto add = [&](std::initializer_list<long> numbers, Kind kind) {
      for (const long number : numbers) table.emplace(number, kind);
    };
    add({SYS_open, SYS_creat}, {&FileCalls::open, plain});
    add({SYS_openat}, {&FileCalls::open, at});
    add({openat2}, {&FileCalls::refuse});
    add({SYS_fcntl}, {&FileCalls::set_flags});
    add({SYS_mkdir, SYS_mknod}, {&FileCalls::create, plain});
    add({SYS_mkdirat, SYS_mknodat}, {&FileCalls::create, at});
    add({SYS_symlink}, {&FileCalls::create, {-1, 1}, plain});
    add({SYS_symlinkat}, {&FileCalls::create, {1, 2}, plain});
    add({SYS_unlink, SYS_rmdir}, {&FileCalls::remove, plain});
    add({SYS_unlinkat}, {&FileCalls::remove, at});
    add({SYS_rename, SYS_link}, {&FileCalls::rename_or_link, plain, {-1, 1}});
    add({SYS_renameat, SYS_renameat2, SYS_linkat}, {&FileCalls::rename_or_link, at, {2, 3}});
    add({SYS_bind, SYS_connect, SYS_sendto, SYS_sendmsg}, {&FileCalls::use_local_socket});

    add({SYS_write, SYS_writev, SYS_pwrite64, SYS_pwritev, SYS_pwritev2}, {&FileCalls::write});
    add({SYS_sendfile, SYS_splice, SYS_copy_file_range}, {&FileCalls::copy});
    add({SYS_truncate}, {&FileCalls::truncate, plain});
    add({SYS_ftruncate}, {&FileCalls::truncate, descriptor});
    add({SYS_fallocate}, {&FileCalls::allocate});
    add({SYS_mmap}, {&FileCalls::map});
    add({SYS_fsync, SYS_fdatasync, SYS_sync_file_range}, {&FileCalls::sync_file});
    add({SYS_sync, SYS_syncfs}, {&FileCalls::sync_all});
    add({SYS_msync}, {&FileCalls::sync_mapping});

    add({SYS_stat, SYS_lstat}, {&FileCalls::status, plain});
    add({SYS_fstat}, {&FileCalls::status, descriptor});
    add({SYS_newfstatat, SYS_statx}, {&FileCalls::status, at});
    add({SYS_statfs}, {&FileCalls::space, plain});
    add({SYS_fstatfs}, {&FileCalls::space, descriptor});
    add({SYS_getdents64}, {&FileCalls::list});
    add({SYS_utimensat}, {&FileCalls::set_times, at});
    add({SYS_readlink}, {&FileCalls::read_link, plain});
    add({SYS_readlinkat}, {&FileCalls::read_link, at});
    add({SYS_getcwd}, {&FileCalls::working_directory});

    add({SYS_execve}, {&FileCalls::execute, plain});
    add({SYS_access, SYS_chdir, SYS_chmod, SYS_chown, SYS_lchown, SYS_utime, SYS_utimes,
         SYS_getxattr, SYS_lgetxattr, SYS_setxattr, SYS_lsetxattr, SYS_listxattr, SYS_llistxattr,
         SYS_removexattr, SYS_lremovexattr},
        {&FileCalls::translate, plain});
    add({SYS_faccessat, faccessat2, SYS_fchmodat, fchmodat2, SYS_fchownat},
        {&FileCalls::translate, at});
    add({SYS_inotify_add_watch}, {&FileCalls::watch, {-1, 1}});
    return table;
  }();
  return all;
}

std::vector<long> FileCalls::numbers() {
  std::vector<long> all;
  for (const auto& [number, kind] : kinds()) all.push_back(number);
  return all;
}

bool FileCalls::handle(Call& call) {
  const auto kind = kinds().find(call.number());
  if (kind == kinds().end()) return false;
  syncs_.advance(call.now());
  tree_.set_time(call.now(), call.wall_clock());
  if (const auto waiting = waiting_.extract(call.thread().id); waiting && call.is_retry())
    return await_sync(call, waiting.mapped());
  if (!call.is_retry()) pipe_readers_.erase(call.thread().id);
  return (this->*kind->second.handler)(call, kind->second);
}

bool FileCalls::answer(Call& call, long result) {
  call.answer(result);
  return true;
}

std::string FileCalls::descriptor_link(const Call& call, int descriptor) {
  return "/proc/" + std::to_string(call.thread().id) +
         (descriptor == AT_FDCWD ? "/cwd" : "/fd/" + std::to_string(descriptor));
}

FileCalls::Path FileCalls::locate(const Call& call, Slot slot) const {
  return locate(call, slot, call.text(call.argument(slot.path)));
}

FileCalls::Path FileCalls::locate(const Call& call, Slot slot, std::string text) const {
  const std::string& root = tree_.root();
  if (text.empty()) return {slot, "", ""};
  if (!text.starts_with('/')) {
    const std::string link =
        descriptor_link(call, slot.descriptor < 0 ? AT_FDCWD : call.int_argument(slot.descriptor));
    const std::string base = link_target(link);
    // A relative path can cross between the node's files and the host's.
    const bool inside = is_within(base, root);
    if (base.starts_with('/') && (!inside || text.starts_with(".."))) {
      const std::string real = to_real_path(root, to_seen_path(root, base) + "/" + text);
      if (inside || is_within(real, root)) return {slot, real, real, true};
    }
    return {slot, text, link + "/" + text};
  }
  const std::string real = to_real_path(root, text);
  const std::string own = "/proc/" + std::to_string(call.thread().id);
  for (const auto& [name, meaning] : {std::pair<std::string_view, const char*>{"/proc/self", ""},
                                      {"/proc/thread-self", ""},
                                      {"/dev/fd", "/fd"},
                                      {"/dev/stdin", "/fd/0"},
                                      {"/dev/stdout", "/fd/1"},
                                      {"/dev/stderr", "/fd/2"}}) {
    if (is_within(text, name)) return {slot, text, own + meaning + text.substr(name.size())};
  }
  return {slot, real, real, real != text};
}

FileCalls::Place FileCalls::place_of(const Path& path) {
  const std::string reach = path.reach.substr(0, path.reach.find_last_not_of('/') + 1);
  const std::size_t slash = reach.rfind('/');
  if (slash == std::string::npos) return {};
  const supervisor::Descriptor folder(
      ::open(reach.substr(0, slash + 1).c_str(), O_PATH | O_DIRECTORY | O_CLOEXEC));
  if (folder.get() < 0) return {};
  const std::string real = link_target("/proc/self/fd/" + std::to_string(folder.get()));
  if (!is_within(real, tree_.root())) return {tidy_path(real + reach.substr(slash))};
  const std::string seen = real.substr(tree_.root().size());
  return {seen + reach.substr(slash), tree_.find(seen)};
}

// For a path that the program can read back, and which must not show the scratch folder.
std::string FileCalls::repeatable_name(const Call& call, const std::string& real) const {
  const std::string base = link_target(descriptor_link(call, AT_FDCWD));
  if (!is_within(base, tree_.root()) || !is_within(real, tree_.root())) return real;
  return std::filesystem::path(real).lexically_relative(base);
}

FileCalls::Arguments FileCalls::arguments_with(Call& call, std::initializer_list<Path> paths) {
  Arguments arguments{};
  for (int index = 0; Address & argument : arguments) argument = call.argument(index++);
  for (const Path& path : paths) {
    if (path.changed) arguments.at(static_cast<std::size_t>(path.slot.path)) = call.lend(path.text);
  }
  return arguments;
}

long FileCalls::attempt(Call& call, const Arguments& arguments) {
  const auto& [a, b, c, d, e, f] = arguments;
  return call.attempt_as(call.number(), {a, b, c, d, e, f});
}

// Call this only for a change that needs more space.
bool FileCalls::lacks_space(const Call& call, const File& where, const std::string& label) {
  if (!disk_.full || where.in_memory) return false;
  disk_.events.push_back({DiskEvent::Kind::no_space, call.now(), 0, label});
  return true;
}

void FileCalls::report_change(Call& call, const Place& place) {
  constexpr std::size_t most_reports = 8;
  if (place.seen.empty() || is_within(place.seen, node_folder) ||
      (place.folder != nullptr && place.folder->in_memory))
    return;
  // One line covers a whole folder of the node's own.
  for (const std::string& earlier : reported_) {
    if (is_within(place.seen, earlier)) return;
  }
  if (reported_.size() == most_reports)
    return call.report("changes further files outside its folder");
  reported_.insert(place.seen);
  call.report("changes " + place.seen + ", which is outside its folder; " +
              (place.folder != nullptr
                   ? "the node has a private copy on its disk, but a real restart may remove it"
                   : "disk faults skip that file, and other nodes and later runs see it"));
}

// Call this just before a change to the file, or to the names of the folder. Returns whether the
// call has been blocked, so that a fault can strike first.
bool FileCalls::waits_at_crash_point(Call& call, const File* file) {
  const auto& stops = disk_.settings.stops_at_crash_point;
  if (file == nullptr || file->in_memory || call.is_retry() || !stops || !stops()) return false;
  if (const auto& stopped = disk_.settings.stopped_before) stopped(describe(call, *file));
  call.block(call.now(), false);
  return disk_.ends_step = true;
}

bool FileCalls::watch(Call& call, const Kind& kind) {
  has_watchers_ = true;
  return translate(call, kind);
}

// A change through the attic raises no event in the file's folder, but setting its time does.
void FileCalls::tell_watchers(const std::string& path) const {
  const std::array<timespec, 2> times{{{0, UTIME_OMIT}, {0, UTIME_NOW}}};
  if (has_watchers_) check_scratch(utimensat(AT_FDCWD, path.c_str(), times.data(), 0));
}

bool FileCalls::refuse(Call& call, const Kind&) {
  call.note_gap("calls openat2, which is not supported");
  return answer(call, -ENOSYS);
}

bool FileCalls::translate(Call& call, const Kind& kind) {
  const Path path = locate(call, kind.first);
  return path.changed && answer(call, attempt(call, arguments_with(call, {path})));
}

// The kernel hands a script's path to its interpreter.
bool FileCalls::execute(Call& call, const Kind& kind) {
  const Path path = locate(call, kind.first);
  if (path.changed) call.pass_with(0, call.lend(repeatable_name(call, path.text)));
  return path.changed;
}

}  // namespace lockstep::sim::programs

#endif
