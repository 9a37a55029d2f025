#include "sim/hosted/supervisor/jobs.hpp"
#ifdef __x86_64__

#include <asm/prctl.h>
#include <cpuid.h>
#include <elf.h>
#include <fcntl.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <sys/sysmacros.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cstring>

namespace lockstep::sim::supervisor {
namespace {

constexpr std::size_t most_random_bytes = 32 << 20;  // in one call, as in the kernel
constexpr int calls_of_a_start = 1000;

// True if the file cannot be read.
bool may_contain(const std::string& path, std::string_view text) {
  const Descriptor file(open(path.c_str(), O_RDONLY | O_CLOEXEC));
  const auto size = static_cast<std::size_t>(lseek(file.get(), 0, SEEK_END));
  void* const bytes = mmap(nullptr, size, PROT_READ, MAP_PRIVATE, file.get(), 0);
  if (bytes == MAP_FAILED) return true;
  const bool found = memmem(bytes, size, text.data(), text.size()) != nullptr;
  munmap(bytes, size);
  return found;
}

// The files from which the process has mapped code, apart from the C++ standard library.
std::vector<std::string> code_files(const Thread& thread) {
  std::vector<std::string> files;
  const std::string maps = thread.proc_file("maps");
  for (std::size_t place = 0; (place = maps.find(" r-xp ", place)) != std::string::npos;) {
    const std::size_t start = maps.find_first_of("/\n", place);
    place = maps.find('\n', start);
    std::string path = maps.substr(start, place - start);
    if (!path.empty() && path.find("/libstdc++.") == std::string::npos)
      files.push_back(std::move(path));
  }
  return files;
}

// A loose match is enough to keep the trap of cpuid, because a needless trap costs only time.
bool may_link_random_device(const Thread& thread) {
  return std::ranges::any_of(code_files(thread), [](const std::string& path) {
    return may_contain(path, "random_device");
  });
}

}  // namespace

bool is_random_device(const struct stat& file) {
  return S_ISCHR(file.st_mode) && (file.st_rdev == makedev(1, 8) || file.st_rdev == makedev(1, 9));
}

Entropy::Entropy(Jobs& jobs) : jobs_(jobs), entropy_(mix_seed(jobs.seed, 1)) {}

long Entropy::fill_randomly(const Thread& thread, Address buffer, std::size_t size) {
  size = std::min(size, most_random_bytes);
  std::vector<std::uint64_t> words((size + 7) / 8);
  for (std::uint64_t& word : words) word = entropy_.next();
  thread.write_bytes(buffer, words.data(), size);
  return static_cast<long>(size);
}

// Seeds the 16 random bytes that a new program gets, and replaces or hides the kernel's vDSO,
// through which the program could read real clocks without a system call.
void Entropy::rewrite_auxiliary_vector(Thread& thread) {
  // The stack holds argc, the arguments, a null pointer, the environment and another null pointer.
  Address place = thread.registers().rsp;
  place += (thread.read<Address>(place) + 2) * sizeof(Address);
  while (thread.read<Address>(place) != 0) place += sizeof(Address);
  for (place += sizeof(Address);; place += sizeof(Elf64_auxv_t)) {
    const auto entry = thread.read<Elf64_auxv_t>(place);
    if (entry.a_type == AT_NULL) return;
    if (entry.a_type == AT_SYSINFO_EHDR) {
      const Address ours = thread.group->vdso = jobs_.readings.map_vdso(thread, entry.a_un.a_val);
      thread.write(place, Elf64_auxv_t{ours == 0 ? AT_IGNORE : entry.a_type, {ours}});
    }
    if (entry.a_type == AT_RANDOM) fill_randomly(thread, entry.a_un.a_val, 16);
  }
}

// After an exec. Programs ask cpuid before they use rdrand, and some processors can trap cpuid.
// Go's runtime does not use rdrand.
void Entropy::hide_random_instructions(Thread& thread) {
  ThreadGroup& group = *thread.group;
  thread.traps_cpuid =
      !group.is_go && jobs_.execution.inject_call(thread, SYS_arch_prctl, {ARCH_SET_CPUID, 0}) == 0;
  group.sees_rdrand = !group.is_go && !thread.traps_cpuid;
}

// Looks for the symbols of libstdc++, and for its error message, which a stripped static program
// keeps. The bare name would also match OpenSSL's RAND_keep_random_devices_open.
bool Entropy::links_random_device(const Thread& thread) {
  return std::ranges::any_of(code_files(thread), [&](const std::string& path) {
    const auto [known, is_new] = file_has_random_device_.try_emplace(path);
    if (is_new) {
      known->second = may_contain(path, "St13random_device") ||
                      may_contain(path, "random_device::random_device(");
    }
    return known->second;
  });
}

// In a virtual machine the trap nearly doubles the cost of every stop, and programs ask cpuid when
// they start. Returns true if it has ended the trap, after which the thread repeats its call.
bool Entropy::end_cpuid_trap(Thread& thread) {
  ThreadGroup& group = *thread.group;
  if (group.sees_rdrand && ++group.early_calls % (calls_of_a_start / 4) == 0) {
    group.sees_rdrand = group.early_calls < calls_of_a_start;
    if (links_random_device(thread))
      jobs_.report("links std::random_device, whose rdrand this host's processor cannot hide");
  }
  if (!thread.traps_cpuid || group.has_random_device == true) return false;
  if (++group.early_calls < calls_of_a_start) return false;
  if (!group.has_random_device) group.has_random_device = may_link_random_device(thread);
  if (*group.has_random_device) return false;
  Registers call = thread.call;
  call.orig_rax = SYS_arch_prctl;
  call.argument(0) = ARCH_SET_CPUID;
  call.argument(1) = 1;
  jobs_.execution.attempt_as(thread, call);
  thread.traps_cpuid = false;
  thread.set(thread.call.repeating());
  return true;
}

void Entropy::identify_processor(Registers& registers) {
  const auto leaf = static_cast<unsigned>(registers.rax);
  const auto subleaf = static_cast<unsigned>(registers.rcx);
  const auto [known, is_new] = processor_leaves_.try_emplace({leaf, subleaf});
  auto& [a, b, c, d] = known->second;
  if (is_new) __cpuid_count(leaf, subleaf, a, b, c, d);
  // Hide the number of the core, random numbers, and transactions, which abort at random.
  constexpr unsigned core_number = 0xffU << 24, rdpid = 1U << 22;
  if (leaf == 1) b &= ~core_number, c &= ~unsigned{bit_RDRND};
  if (leaf == 7 && subleaf == 0) b &= ~unsigned{bit_RDSEED | bit_RTM | bit_HLE}, c &= ~rdpid;
  if (leaf == 0xb || leaf == 0x1f) d = 0;
  std::tie(registers.rax, registers.rbx, registers.rcx, registers.rdx) = std::tie(a, b, c, d);
}

// After SIGSEGV: executes rdtsc, rdtscp or cpuid for the thread. Returns false for a real fault.
bool Entropy::emulate_instruction(Thread& thread) {
  Registers registers = thread.registers();
  std::array<std::uint8_t, 3> code{};
  try {
    thread.read_bytes(registers.rip, code.data(), code.size());
  } catch (const BadAddress&) {
    return false;
  }
  if (code[0] == 0x0f && code[1] == 0xa2) {
    identify_processor(registers);
    registers.rip += 2;
    thread.set(registers);
    return true;
  }
  const bool is_rdtsc = code[1] == 0x31;
  const bool is_rdtscp = code[1] == 0x01 && code[2] == 0xf9;
  if (code[0] != 0x0f || !(is_rdtsc || is_rdtscp)) return false;
  const auto cycles =
      static_cast<std::uint64_t>(jobs_.clocks.read_clock(thread, CLOCK_MONOTONIC).ns());
  registers.rax = cycles & 0xffffffffU;
  registers.rdx = cycles >> 32;
  if (is_rdtscp) registers.rcx = 0;
  thread.polling += cost_of_call;
  registers.rip += is_rdtscp ? 3 : 2;
  thread.set(registers);
  return true;
}

}  // namespace lockstep::sim::supervisor

#endif
