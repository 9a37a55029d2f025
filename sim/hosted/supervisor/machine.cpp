#include "sim/hosted/supervisor/jobs.hpp"
#ifdef __x86_64__

#include <fcntl.h>
#include <sched.h>
#include <sys/msg.h>
#include <sys/resource.h>
#include <sys/sem.h>
#include <sys/shm.h>
#include <sys/syscall.h>
#include <sys/sysinfo.h>
#include <sys/timex.h>
#include <sys/utsname.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <cstring>
#include <filesystem>

namespace lockstep::sim::supervisor {
namespace {

struct UnsupportedCall {
  long number;
  const char* name;
  int error;  // 0 if the kernel executes the call
};

// Each of these would change the host, or would escape from virtual time or from the disk model.
constexpr UnsupportedCall unsupported_calls[] = {
    {SYS_io_uring_setup, "io_uring_setup", ENOSYS},
    {SYS_mq_open, "mq_open", ENOSYS},
    {SYS_userfaultfd, "userfaultfd", ENOSYS},
    {SYS_perf_event_open, "perf_event_open", ENOSYS},
    {SYS_fanotify_init, "fanotify_init", ENOSYS},
    {SYS_bpf, "bpf", EPERM},
    {SYS_ptrace, "ptrace", EPERM},
    {SYS_settimeofday, "settimeofday", EPERM},
    {SYS_clock_settime, "clock_settime", EPERM},
    {SYS_sethostname, "sethostname", EPERM},
    {SYS_setdomainname, "setdomainname", EPERM},
    {SYS_reboot, "reboot", EPERM},
    {SYS_syslog, "syslog", EPERM},
    {SYS_mount, "mount", EPERM},
    {SYS_umount2, "umount2", EPERM},
    {SYS_fsopen, "fsopen", EPERM},
    {SYS_pivot_root, "pivot_root", EPERM},
    {SYS_chroot, "chroot", EPERM},
    {SYS_setns, "setns", EPERM},
    {SYS_unshare, "unshare", EPERM},
    {SYS_open_by_handle_at, "open_by_handle_at", EPERM},
    {SYS_vmsplice, "vmsplice", ENOSYS},
    {SYS_add_key, "add_key", ENOSYS},
    {SYS_request_key, "request_key", ENOSYS},
    {SYS_mincore, "mincore", 0},
};

// Node.js always asks for a ring to batch its calls of epoll_ctl, and otherwise makes the same
// calls one by one. Only its optional ring for files has a kernel thread.
bool is_epoll_ring_of_node(Thread& thread) {
  if (thread.call.call() != SYS_io_uring_setup) return false;
  std::error_code gone;
  const auto program =
      std::filesystem::read_symlink("/proc/" + std::to_string(thread.id) + "/exe", gone);
  if (program.filename() != "node") return false;
  constexpr Address flags_offset = 8;              // in io_uring_params
  constexpr std::uint32_t with_kernel_thread = 2;  // IORING_SETUP_SQPOLL
  return (thread.read<std::uint32_t>(thread.argument(1) + flags_offset) & with_kernel_thread) == 0;
}

bool write_setting(const char* path, const std::string& text) {
  const Descriptor file(open(path, O_WRONLY | O_CLOEXEC));
  return write(file.get(), text.data(), text.size()) == static_cast<ssize_t>(text.size());
}

// In a user namespace of its own, root appears as an ordinary user who owns root's files. If the
// host refuses the namespace, the program stays root.
void appear_as_ordinary_user() {
  const std::string group = std::to_string(getegid());
  if (unshare(CLONE_NEWUSER) != 0) return;
  if (write_setting("/proc/self/uid_map", "1000 0 1") &&
      write_setting("/proc/self/setgroups", "deny") &&
      write_setting("/proc/self/gid_map", "1000 " + group + " 1"))
    return;
  dprintf(STDERR_FILENO, "cannot map root to a user (%s); run Lockstep as an ordinary user",
          std::strerror(errno));
  _exit(EXIT_FAILURE);
}

struct IpcObject {
  int call, id;  // the call has created it
};

// The program may have removed some of them already.
void remove_ipc_objects(std::string_view objects) {
  for (IpcObject one{}; objects.size() >= sizeof one; objects.remove_prefix(sizeof one)) {
    std::memcpy(&one, objects.data(), sizeof one);
    if (one.call == SYS_shmget) shmctl(one.id, IPC_RMID, nullptr);
    if (one.call == SYS_semget) semctl(one.id, 0, IPC_RMID);
    if (one.call == SYS_msgget) msgctl(one.id, IPC_RMID, nullptr);
  }
}

}  // namespace

// Runs in the new process. A host with lower hard limits shows those.
void InventedMachine::enter_machine() const {
  const auto limit = [](auto resource, rlim_t soft, rlim_t hard) {
    rlimit now{};
    getrlimit(resource, &now);
    now = {std::min(soft, now.rlim_max), std::min(hard, now.rlim_max)};
    setrlimit(resource, &now);
  };
  limit(RLIMIT_NOFILE, 4096, 65536);
  limit(RLIMIT_STACK, 8 << 20, RLIM_INFINITY);
  limit(RLIMIT_NPROC, 30000, 30000);
  limit(RLIMIT_SIGPENDING, 30000, 30000);
  limit(RLIMIT_MEMLOCK, 8 << 20, 8 << 20);
  for (const auto resource : {RLIMIT_NICE, RLIMIT_RTPRIO}) limit(resource, 0, 0);
  for (const auto resource : {RLIMIT_AS, RLIMIT_DATA, RLIMIT_FSIZE, RLIMIT_CPU})
    limit(resource, RLIM_INFINITY, RLIM_INFINITY);
  umask(022);
  if (geteuid() == 0 && !jobs_.facts->stays_root) appear_as_ordinary_user();
}

void InventedMachine::add_machine_calls(CallTable& table) {
  table.add({SYS_uname}, [](Supervisor& self, Thread& thread) {
    utsname names{"Linux", "localhost", "", "#1 SMP", "x86_64", "(none)"};
    std::strcpy(names.release, kernel_release);
    if (self.jobs().facts != nullptr)
      std::snprintf(names.nodename, sizeof names.nodename, "%s", self.jobs().facts->name.c_str());
    thread.write(thread.argument(0), names);
    thread.answer(0);
  });
  table.add({SYS_sysinfo}, [](Supervisor& self, Thread& thread) {
    struct sysinfo machine {};
    machine.uptime = timespec_of(self.jobs().clocks.read_clock(thread, CLOCK_BOOTTIME)).tv_sec;
    machine.totalram = machine_memory;
    machine.freeram = free_memory;
    machine.procs = 1;
    machine.mem_unit = 1;
    thread.write(thread.argument(0), machine);
    thread.answer(0);
  });
  table.add({SYS_adjtimex, SYS_clock_adjtime}, [](Supervisor& self, Thread& thread) {
    const Address place = thread.argument(thread.call.call() == SYS_adjtimex ? 0 : 1);
    if (thread.read<timex>(place).modes != 0) {
      self.jobs().report_refusal("adjusts the clock, which is not supported");
      return thread.answer(-EPERM);
    }
    timex state{};
    state.time = timeval_of(timespec_of(self.jobs().clocks.read_clock(thread, CLOCK_REALTIME)));
    thread.write(place, state);
    thread.answer(TIME_OK);
  });
  table.add({SYS_shmget, SYS_semget, SYS_msgget}, [](Supervisor& self, Thread& thread) {
    self.jobs().machine.create_ipc_object(thread);
  });
  // Programs fall back to openat() when this is missing.
  table.add({SYS_openat2}, [](Supervisor&, Thread& thread) { thread.answer(-ENOSYS); });
}

void InventedMachine::add_unsupported_calls(CallTable& table) {
  const Handler refuse = [](Supervisor& self, Thread& thread) {
    for (const auto& [number, name, error] : unsupported_calls) {
      if (number != thread.call.call()) continue;
      if (error == 0) {
        self.jobs().report(std::string("calls ") + name + ", which depends on the host");
        continue;
      }
      if (!is_epoll_ring_of_node(thread))
        self.jobs().report_refusal(std::string("calls ") + name +
                                   ", which is not supported and fails");
      thread.answer(-error);
    }
  };
  for (const UnsupportedCall& call : unsupported_calls) table.add({call.number}, refuse);
}

// System V objects are named by keys that the whole host shares, and they outlive their processes.
void InventedMachine::create_ipc_object(Thread& thread) {
  Registers call = thread.call;
  const auto own = static_cast<std::uint64_t>(jobs_.ids.first_real_id());
  if (thread.int_argument(0) != IPC_PRIVATE)
    call.argument(0) = mix_seed(own, static_cast<unsigned>(thread.argument(0))) >> 33 | 1;
  if (!ipc_cleaner_) ipc_cleaner_.emplace(remove_ipc_objects);
  const long id = jobs_.execution.attempt_as(thread, call);
  const IpcObject object{static_cast<int>(call.call()), static_cast<int>(id)};
  if (id >= 0) ipc_cleaner_->note({reinterpret_cast<const char*>(&object), sizeof object});
  thread.answer(id);
}

}  // namespace lockstep::sim::supervisor

#endif
