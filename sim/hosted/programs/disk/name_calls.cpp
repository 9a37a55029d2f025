// System calls that open files, and that create, remove or change names.
#include "sim/hosted/programs/disk/calls.hpp"
#ifdef __x86_64__

#include <fcntl.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/un.h>

#include <cerrno>
#include <cstddef>
#include <cstdio>
#include <cstring>

#include "sim/hosted/programs/disk/paths.hpp"

namespace lockstep::sim::programs {

bool FileCalls::lacks_space_for(const Call& call, const Place& place) {
  if (!disk_.full || place.folder == nullptr || place.seen.ends_with("/.") ||
      tree_.find(place.seen) != nullptr)
    return false;
  return lacks_space(call, *place.folder, label_of_path(place.seen));
}

void FileCalls::note_creation(Call& call, const Place& place) {
  if (place.folder != nullptr) tree_.created(place.seen);
  report_change(call, place);
}

bool FileCalls::open(Call& call, const Kind& kind) {
  const Path path = locate(call, kind.first);
  const bool is_creat = call.number() == SYS_creat;
  const auto flags_index = static_cast<std::size_t>(kind.first.path + 1);
  int flags = is_creat ? O_WRONLY | O_CREAT | O_TRUNC : call.int_argument(kind.first.path + 1);
  if ((flags & O_PATH) != 0) return translate(call, kind);
  if ((flags & O_TMPFILE) == O_TMPFILE) {
    call.note_gap("uses O_TMPFILE, which is not supported");
    return answer(call, -EOPNOTSUPP);  // as on NFS
  }
  if (!path.changed && (flags & (O_CREAT | O_TRUNC | O_DIRECT)) == 0 && !examines_opens_)
    return false;

  struct stat status {};
  const bool looks = (flags & (O_CREAT | O_TRUNC)) != 0 || examines_opens_;
  const bool exists = !looks || stat(path.reach.c_str(), &status) == 0;
  if (!exists && (flags & O_CREAT) != 0 && waits_at_crash_point(call, place_of(path).folder))
    return true;
  if (!exists && (flags & O_CREAT) != 0 && disk_.full && lacks_space_for(call, place_of(path)))
    return answer(call, -ENOSPC);
  const bool truncates = (flags & O_TRUNC) != 0 && S_ISREG(status.st_mode);
  File* const truncated = truncates ? tree_.find(status) : nullptr;
  const bool truncates_ours = truncated != nullptr && truncated->references > 0;
  if (truncates_ours && waits_at_crash_point(call, truncated)) return true;
  flags &= ~(O_DIRECT | (truncates_ours ? O_TRUNC : 0));

  Arguments arguments = arguments_with(call, {path});
  const Address mode = arguments.at(flags_index + (is_creat ? 0 : 1));
  arguments.at(flags_index) = static_cast<Address>(flags);
  if (S_ISFIFO(status.st_mode) && !is_creat && tree_.find(status) != nullptr &&
      open_named_pipe(call, path, arguments, flags_index))
    return true;
  const long result = is_creat ? call.attempt_as(SYS_open, {arguments[0], arguments[1], mode})
                               : attempt(call, arguments);
  if (result >= 0 && truncates_ours) {
    tree_.resize(*truncated, 0);
    tell_watchers(path.reach);
  } else if (result >= 0 && (!exists || truncates)) {
    // The path may have ended in a symbolic link.
    const std::string real = link_target(descriptor_link(call, static_cast<int>(result)));
    const Place place = place_of({{}, real, real});
    if (!exists && (place.folder == nullptr || tree_.find(place.seen) == nullptr))
      note_creation(call, place);
    if (exists && status.st_nlink > 0) report_change(call, place);
  }
  if (const File* const file = result >= 0 && exists && looks ? tree_.find(status) : nullptr)
    take_sync_error(call, static_cast<int>(result), *file);  // it has been reported before
  call.finish(result);                                       // a named pipe of the host may block
  return true;
}

// Like open(), this ignores O_DIRECT, whose effect would depend on the host's file system.
bool FileCalls::set_flags(Call& call, const Kind&) {
  if (call.int_argument(1) != F_SETFL || (call.int_argument(2) & O_DIRECT) == 0) return false;
  const supervisor::OpenFile* const open = call.file(call.int_argument(0));
  if (open == nullptr || !S_ISREG(open->status.st_mode)) return false;
  const int result = fcntl(open->copy.get(), F_SETFL, call.int_argument(2) & ~O_DIRECT);
  return answer(call, result < 0 ? -errno : 0);
}

bool FileCalls::create(Call& call, const Kind& kind) {
  const Path path = locate(call, kind.first);
  const Place place = place_of(path);
  if (tree_.find(place.seen) == nullptr && waits_at_crash_point(call, place.folder)) return true;
  if (lacks_space_for(call, place)) return answer(call, -ENOSPC);
  Path target{kind.second, "", ""};  // of a symbolic link
  if (kind.second.path >= 0) {
    const std::string text = call.text(call.argument(kind.second.path));
    target.text = to_real_path(tree_.root(), text);
    target.changed = target.text != text;
  }
  const long result = attempt(call, arguments_with(call, {path, target}));
  if (result == 0) note_creation(call, place);
  if (call.number() == SYS_mknod || call.number() == SYS_mknodat) examines_opens_ = true;
  return answer(call, result);
}

bool FileCalls::remove(Call& call, const Kind& kind) {
  const Path path = locate(call, kind.first);
  const Place place = place_of(path);
  const File* const file = place.folder == nullptr ? nullptr : tree_.find(place.seen);
  if (waits_at_crash_point(call, file)) return true;
  const long result = attempt(call, arguments_with(call, {path}));
  if (result == 0 && place.folder != nullptr) tree_.removed(place.seen);
  if (result == 0 && (file == nullptr || !S_ISSOCK(file->mode))) report_change(call, place);
  return answer(call, result);
}

bool FileCalls::rename_or_link(Call& call, const Kind& kind) {
  const Path from = locate(call, kind.first), to = locate(call, kind.second);
  const Place source = place_of(from), target = place_of(to);
  const bool links = call.number() == SYS_link || call.number() == SYS_linkat;
  const int flags =
      call.number() == SYS_linkat || call.number() == SYS_renameat2 ? call.int_argument(4) : 0;
  if (!links && (flags & RENAME_WHITEOUT) != 0) return answer(call, -EINVAL);

  // The host, the node's disk and the node's memory count as three file systems.
  struct stat status {};
  const int follow = links && (flags & AT_SYMLINK_FOLLOW) != 0 ? 0 : AT_SYMLINK_NOFOLLOW;
  const bool exists = examine(call, kind.first, follow | (flags & AT_EMPTY_PATH), status) == 0;
  File* const file = exists ? tree_.find(status) : nullptr;
  const auto system_of = [](const File* one) {
    return one == nullptr ? 0 : one->in_memory ? 1 : 2;
  };
  if (exists && !target.seen.empty() && system_of(file) != system_of(target.folder))
    return answer(call, -EXDEV);
  if (waits_at_crash_point(call, file)) return true;
  if (links && file != nullptr && lacks_space_for(call, target)) return answer(call, -ENOSPC);

  const long result = attempt(call, arguments_with(call, {from, to}));
  if (result != 0) return answer(call, result);
  if (file != nullptr && links) tree_.linked(*file, target.seen);
  if (file != nullptr && !links)
    tree_.renamed(source.seen, target.seen, (flags & RENAME_EXCHANGE) != 0);
  if (!S_ISSOCK(status.st_mode)) report_change(call, target);
  return answer(call, 0);
}

// A local socket with a path must be among the node's own files, so that no program reaches a
// service of the host or a socket of another node.
bool FileCalls::use_local_socket(Call& call, const Kind&) {
  const long number = call.number();
  const std::size_t index = number == SYS_sendto ? 4 : 1;
  Arguments arguments = arguments_with(call, {});
  msghdr message{};
  if (number == SYS_sendmsg) message = call.thread().read<msghdr>(arguments[1]);
  const Address from =
      number == SYS_sendmsg ? reinterpret_cast<Address>(message.msg_name) : arguments.at(index);
  const socklen_t size =
      number == SYS_sendmsg ? message.msg_namelen : static_cast<socklen_t>(arguments.at(index + 1));
  sockaddr_un address{};
  if (from == 0 || size <= offsetof(sockaddr_un, sun_path) || size > sizeof address) return false;
  call.thread().read_bytes(from, &address, size);
  if (address.sun_family != AF_UNIX || address.sun_path[0] == '\0') return false;

  const Path path =
      locate(call, {}, {address.sun_path, strnlen(address.sun_path, sizeof address.sun_path)});
  const Place place = place_of(path);
  if (number == SYS_bind && place.folder == nullptr && !place.seen.empty()) {
    call.report_refusal("binds a local socket to " + place.seen +
                        ", which is refused outside its folder and /tmp");
    return answer(call, -EACCES);
  }
  struct stat status {};
  if (number != SYS_bind && (stat(path.reach.c_str(), &status) != 0 || !tree_.find(status)))
    return answer(call, -ENOENT);
  if (path.changed) {
    const std::string name = repeatable_name(call, path.text);
    if (name.size() >= sizeof address.sun_path) return answer(call, -ENAMETOOLONG);
    std::memcpy(address.sun_path, name.c_str(), name.size() + 1);
    const Address lent = call.lend(&address, sizeof address);
    message.msg_name = reinterpret_cast<void*>(lent);
    message.msg_namelen = sizeof address;
    arguments.at(index) = number == SYS_sendmsg ? call.lend(&message, sizeof message) : lent;
    if (number != SYS_sendmsg) arguments.at(index + 1) = sizeof address;
  }
  const long result = attempt(call, arguments);
  if (number == SYS_bind && result == 0 && place.folder != nullptr) tree_.created(place.seen);
  call.finish(result);
  return true;
}

}  // namespace lockstep::sim::programs

#endif
