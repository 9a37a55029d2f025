// The files through which a program would learn about the host: /proc, /sys and some of /etc.
//
// A server can open invented versions of the common ones, and the real ones that describe only its
// own process. The rest of /proc and /sys does not exist. Any program may use its ids in /proc.
#include "sim/hosted/supervisor/jobs.hpp"
#ifdef __x86_64__

#include <elf.h>
#include <fcntl.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <cstring>

namespace lockstep::sim::supervisor {
namespace {

std::vector<std::string> path_parts(const std::string& path) {
  std::vector<std::string> parts;
  for (std::size_t start = 0, end = 0; start < path.size(); start = end + 1) {
    end = std::min(path.find('/', start), path.size());
    std::string part = path.substr(start, end - start);
    if (!part.empty() && part != ".") parts.push_back(std::move(part));
  }
  return parts;
}

std::string joined_path(const std::vector<std::string>& parts, std::size_t first = 0) {
  std::string path;
  for (std::size_t index = first; index < parts.size(); ++index) path += '/' + parts[index];
  return path;
}

bool is_among(const std::string& word, std::initializer_list<const char*> words) {
  return std::find(words.begin(), words.end(), word) != words.end();
}

// The argument that holds the path, or -1.
int path_argument(long call) {
  for (const long number : {SYS_open, SYS_stat, SYS_lstat, SYS_statfs, SYS_access, SYS_readlink})
    if (call == number) return 0;
  for (const long number :
       {SYS_openat, SYS_newfstatat, SYS_statx, SYS_faccessat, SYS_faccessat2, SYS_readlinkat})
    if (call == number) return 1;
  return -1;
}

template <class... Values>
std::string printed(const char* format, Values... values) {
  char text[1024];
  std::snprintf(text, sizeof text, format, values...);
  return text;
}

std::string for_each_processor(const char* format) {
  std::string text;
  for (int number = 0; number < 4; ++number) text += printed(format, number, number);
  return text;
}

constexpr const char* mounted_root = "/dev/root / ext4 rw 0 0\nproc /proc proc rw 0 0\n";

constexpr std::pair<const char*, const char*> fixed_machine_files[] = {
    {"/etc/resolv.conf", "nameserver 127.0.0.1\noptions timeout:1 attempts:1\n"},
    {"/etc/nsswitch.conf", "passwd: files\ngroup: files\nhosts: files dns\nservices: files\n"},
    {"/etc/host.conf", "multi on\n"},
    {"/etc/gai.conf", ""},
    {"/etc/timezone", "Etc/UTC\n"},
    {"/proc/loadavg", "0.00 0.00 0.00 1/1 1\n"},
    {"/proc/mounts", mounted_root},
    {"/proc/filesystems", "nodev\tproc\n\text4\n"},
    {"/proc/net/if_inet6", "00000000000000000000000000000001 01 80 10 80       lo\n"},
    {"/proc/sys/fs/file-max", "1048576\n"},
    {"/proc/sys/fs/nr_open", "1048576\n"},
    {"/proc/sys/kernel/core_pattern", "core\n"},
    {"/proc/sys/kernel/ngroups_max", "65536\n"},
    {"/proc/sys/net/core/somaxconn", "4096\n"},
    {"/proc/sys/net/ipv4/ip_local_port_range", "32768\t60999\n"},
    {"/proc/sys/vm/max_map_count", "262144\n"},
    {"/proc/sys/vm/overcommit_memory", "1\n"},
    {"/proc/sys/vm/swappiness", "0\n"},
    {"/sys/devices/system/cpu/online", "0-3\n"},
    {"/sys/devices/system/cpu/possible", "0-3\n"},
    {"/sys/devices/system/cpu/present", "0-3\n"},
    {"/sys/kernel/mm/transparent_hugepage/enabled", "always madvise [never]\n"},
};

std::string random_uuid(Random random) {
  const std::uint64_t high = random.next(), low = random.next();
  return printed("%08lx-%04lx-4%03lx-8%03lx-%012lx\n", high >> 32, high >> 16 & 0xffff,
                 high & 0xfff, low >> 52, low & 0xffffffffffff);
}

}  // namespace

// Returns whether it has handled the call.
bool MachineFiles::redirect_path(Thread& thread) {
  const long number = thread.call.call();
  const int index = path_argument(number);
  if (index < 0 || thread.argument(index) == 0) return false;
  std::string given = thread.read_text(thread.argument(index));
  if (!given.starts_with('/')) {
    const bool has_folder = index == 1 && !given.empty();
    const std::string folder = has_folder ? proc_folder(thread, thread.int_argument(0)) : "";
    if (folder.empty()) return false;
    given = folder + '/' + given;
  }
  std::vector<std::string> parts = path_parts(given);
  if (parts.empty() || !is_among(parts[0], {"proc", "sys", "etc"})) return false;

  // In /proc/ID/task/ID/NAME, find the owner and make the ids real.
  const Thread* owner = nullptr;
  std::size_t name = 1;
  bool translated = false, has_ended = false;
  for (; parts[0] == "proc" && name < parts.size() && name <= 3; name += 2) {
    if (name == 3 && parts[2] != "task") break;
    const pid_t seen = std::atoi(parts[name].c_str());
    const pid_t id =
        is_among(parts[name], {"self", "thread-self"}) ? thread.id : jobs_.ids.real_id(seen);
    const auto found = std::find_if(jobs_.threads.begin(), jobs_.threads.end(),
                                    [&](const Thread& one) { return one.id == id; });
    has_ended = found == jobs_.threads.end() && id != seen;
    if (found == jobs_.threads.end()) break;
    owner = &*found;
    if (seen == 0 || seen == id) continue;
    parts[name] = std::to_string(id);
    translated = true;
  }
  name = owner == nullptr ? 1 : name - 1;
  const std::string path = joined_path(parts);

  if (path == "/proc/self" && (number == SYS_readlink || number == SYS_readlinkat)) {
    const std::string id = std::to_string(jobs_.ids.virtual_id(thread.process_id));
    const std::size_t size = std::min<std::size_t>(id.size(), thread.argument(index + 2));
    thread.write_bytes(thread.argument(index + 1), id.data(), size);
    thread.answer(static_cast<long>(size));
    return true;
  }
  if (jobs_.facts != nullptr) {
    const bool opens = number == SYS_open || number == SYS_openat;
    const std::string first = name < parts.size() ? parts[name] : "";
    const auto content = first == "net" && owner ? machine_file("/proc" + joined_path(parts, name))
                         : owner                 ? process_file(*owner, joined_path(parts, name))
                                                 : machine_file(path);
    if (content && opens) {
      open_invented_file(thread, *content, thread.argument(index + 1));
      return true;
    }
    const bool lists_ids =
        path == "/proc" || (owner && first == "task" && name + 1 == parts.size());
    const bool is_folder = first.empty() || lists_ids;
    const bool is_own = owner && is_among(first, {"exe", "cwd", "root", "fd", "maps", "cmdline",
                                                  "environ", "comm", "mem", "coredump_filter"});
    if (parts[0] != "etc" && !content && !is_folder && !is_own) {
      // Crash handlers read the files of their own process, so these explain no failure.
      if (!owner && !has_ended)
        jobs_.step.gaps.insert("looks for " + given + ", which is not simulated");
      thread.answer(-ENOENT);
      return true;
    }
    if (parts[0] == "proc" && opens && is_folder) has_opened_proc_folder_ = true;
    if (path == "/sys" && opens) jobs_.report("opens /sys, which shows the host's devices");
  }
  if (!translated || thread.group->vdso == 0) return false;
  call_with_path(thread, index, path);
  return true;
}

// The disk answers the calls that describe a file, so that they show nothing of the host.
void MachineFiles::call_with_path(Thread& thread, int index, const std::string& path) {
  const Registers original = thread.call;
  Registers call = original;
  call.argument(index) = jobs_.execution.lend(thread, path.c_str(), path.size() + 1);
  if (call.call() != SYS_open && call.call() != SYS_openat) {
    thread.call = call;
    std::optional<long> result;
    try {
      if (jobs_.extensions.offer_to_extensions(thread)) result = thread.registers().result();
    } catch (const BadAddress&) {
      result = -EFAULT;
    }
    thread.call = original;
    if (result) return thread.answer(*result);
  }
  jobs_.waits.finish_or_wait(thread, jobs_.execution.attempt_as(thread, call));
}

void MachineFiles::open_invented_file(Thread& thread, const std::string& content, Address flags) {
  Registers create = thread.call;
  create.orig_rax = SYS_memfd_create;
  create.argument(0) = jobs_.execution.lend(thread, "", 1);
  create.argument(1) = (flags & O_CLOEXEC) != 0 ? MFD_CLOEXEC : 0;
  const long descriptor = jobs_.execution.attempt_as(thread, create);
  thread.answer(descriptor);
  if (descriptor < 0 || content.empty()) return;
  const int copy = jobs_.descriptors.open_file(thread, static_cast<int>(descriptor))->copy.get();
  const std::array<timespec, 2> times{timespec_of(jobs_.epoch), timespec_of(jobs_.epoch)};
  if (pwrite(copy, content.data(), content.size(), 0) < 0 || futimens(copy, times.data()) != 0)
    throw_errno("cannot fill a file of the invented machine");
}

std::optional<std::string> MachineFiles::machine_file(const std::string& path) {
  for (const auto& [name, content] : fixed_machine_files)
    if (path == name) return content;
  if (constexpr std::string_view tables = "/proc/net/"; path.starts_with(tables) && jobs_.network)
    return jobs_.network->table(path.substr(tables.size()), jobs_.disk);
  const long uptime =
      timespec_of(jobs_.clocks.origin_of(CLOCK_BOOTTIME) + jobs_.now.since_start()).tv_sec;
  std::uint64_t machine = 0;
  for (const char letter : jobs_.facts->name) machine = mix_seed(machine, std::uint64_t(letter));
  if (path == "/etc/hosts") {
    std::string text = "127.0.0.1 localhost\n::1 ip6-localhost\n";
    for (const auto& [name, address] : jobs_.facts->hosts) text += address + ' ' + name + '\n';
    return text;
  }
  if (is_among(path, {"/etc/hostname", "/proc/sys/kernel/hostname"}))
    return jobs_.facts->name + '\n';
  if (path == "/etc/machine-id") return printed("%016lx%016lx\n", machine, ~machine);
  const bool is_root = geteuid() == 0;
  const unsigned user = is_root ? 1000 : geteuid(), group = is_root ? 1000 : getegid();
  if (path == "/etc/passwd" && !jobs_.facts->stays_root) {
    return printed(
        "root:x:0:0::/:/bin/sh\nlockstep:x:%u:%u::/nonexistent:/bin/sh\n"
        "nobody:x:65534:65534::/nonexistent:/bin/false\n",
        user, group);
  }
  if (path == "/etc/group" && !jobs_.facts->stays_root)
    return printed("root:x:0:\nlockstep:x:%u:\nnogroup:x:65534:\n", group);
  if (path == "/proc/sys/kernel/osrelease") return printed("%s\n", kernel_release);
  if (path == "/proc/version") return printed("Linux version %s\n", kernel_release);
  if (path == "/proc/sys/kernel/random/uuid")
    return random_uuid(Random(jobs_.entropy.random().next()));
  if (path == "/proc/sys/kernel/random/boot_id")
    return random_uuid(Random(mix_seed(machine, std::uint64_t(jobs_.facts->booted.ns()))));
  if (path == "/proc/uptime") return printed("%ld.00 %ld.00\n", uptime, uptime);
  if (path == "/proc/meminfo") {
    return printed(
        "MemTotal: %lu kB\nMemFree: %lu kB\nMemAvailable: %lu kB\nBuffers: 0 kB\n"
        "Cached: 0 kB\nSwapTotal: 0 kB\nSwapFree: 0 kB\nHugepagesize: 2048 kB\n",
        machine_memory >> 10, free_memory >> 10, free_memory >> 10);
  }
  if (path == "/proc/cpuinfo") {
    return for_each_processor(
        "processor\t: %d\nmodel name\t: Simulated processor\ncpu MHz\t\t: 1000.000\n"
        "physical id\t: 0\ncore id\t\t: %d\ncpu cores\t: 4\nflags\t\t: fpu sse sse2\n\n");
  }
  if (path != "/proc/stat") return std::nullopt;
  return "cpu  0 0 0 0 0 0 0 0 0 0\n" + for_each_processor("cpu%d 0 0 0 0 0 0 0 0 0 0\n") +
         printed("intr 0\nctxt 0\nbtime %ld\nprocesses 1\nprocs_running 1\nprocs_blocked 0\n",
                 timespec_of(jobs_.clocks.origin_of(CLOCK_REALTIME) -
                             jobs_.clocks.origin_of(CLOCK_BOOTTIME))
                     .tv_sec);
}

// Every process seems to have 256 MiB of address space, of which 16 MiB are resident.
std::optional<std::string> MachineFiles::process_file(const Thread& owner,
                                                      const std::string& name) const {
  const long threads = std::count_if(
      jobs_.threads.begin(), jobs_.threads.end(),
      [&](const Thread& other) { return other.group == owner.group && other.is_alive(); });
  const pid_t id = jobs_.ids.virtual_id(owner.process_id),
              parent = jobs_.ids.virtual_id(owner.parent_id);
  const auto command = [&] {
    const std::string line = owner.proc_file("comm");
    return line.substr(0, line.find('\n'));
  };
  if (name == "/stat") {
    // The JVM finds its first thread's stack through the 28th field.
    const std::string real = owner.proc_file("stat");
    std::size_t stack = real.rfind(')');
    for (int field = 2; field < 28; ++field) stack = real.find(' ', stack + 1);
    std::string text = printed(
        "%d (%s) S %d %d %d 0 -1 0 0 0 0 0 0 0 0 0 20 0 %ld 0 0 268435456 "
        "4096 0 0 0 %lu",
        id, command().c_str(), parent, id, id, threads,
        std::strtoul(real.c_str() + stack + 1, nullptr, 10));
    for (int field = 28; field < 52; ++field) text += " 0";
    return text + '\n';
  }
  if (name == "/status") {
    return printed(
        "Name:\t%s\nState:\tS (sleeping)\nTgid:\t%d\nPid:\t%d\nPPid:\t%d\n"
        "TracerPid:\t0\nVmPeak:\t262144 kB\nVmSize:\t262144 kB\nVmHWM:\t16384 kB\n"
        "VmRSS:\t16384 kB\nVmSwap:\t0 kB\nThreads:\t%ld\nCpus_allowed_list:\t0-3\n",
        command().c_str(), id, id, parent, threads);
  }
  if (name == "/statm") return "65536 4096 0 0 0 0 0\n";
  if (name == "/limits") return owner.proc_file("limits");
  if (name == "/mounts") return mounted_root;
  if (name == "/mountinfo") return "1 1 8:1 / / rw - ext4 /dev/root rw\n";
  if (name == "/cgroup") return "0::/\n";
  if (is_among(name, {"/oom_score", "/oom_score_adj"})) return "0\n";
  if (is_among(name, {"/smaps", "/smaps_rollup"})) return "";
  if (name != "/auxv") return std::nullopt;
  std::string vector = owner.proc_file("auxv");
  for (std::size_t place = 0; place < vector.size(); place += sizeof(Elf64_auxv_t)) {
    if (vector[place] == AT_SYSINFO_EHDR)
      std::memcpy(&vector[place + sizeof(Address)], &owner.group->vdso, sizeof(Address));
  }
  return vector;
}

}  // namespace lockstep::sim::supervisor

#endif
