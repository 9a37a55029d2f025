// Replaces the randomness of the kernel and of the processor with seeded values.
#include "sim/hosted/supervisor/supervisor.hpp"
#ifdef __x86_64__

#include <elf.h>

#include <algorithm>
#include <array>

namespace lockstep::sim::supervisor {
namespace {

constexpr std::size_t most_random_bytes = 32 << 20;  // in one call, as in the kernel

}  // namespace

long Supervisor::fill_randomly(const Thread& thread, Address buffer, std::size_t size) {
  size = std::min(size, most_random_bytes);
  std::vector<std::uint64_t> words((size + 7) / 8);
  for (std::uint64_t& word : words) word = entropy_.next();
  thread.write_bytes(buffer, words.data(), size);
  return static_cast<long>(size);
}

// Seeds the 16 random bytes that a new program gets, and replaces or hides the kernel's vDSO,
// through which the program could read real clocks without a system call.
void Supervisor::rewrite_auxiliary_vector(Thread& thread) {
  // The stack holds argc, the arguments, a null pointer, the environment and another null pointer.
  Address place = thread.registers().rsp;
  place += (thread.read<Address>(place) + 2) * sizeof(Address);
  while (thread.read<Address>(place) != 0) place += sizeof(Address);
  for (place += sizeof(Address);; place += sizeof(Elf64_auxv_t)) {
    const auto entry = thread.read<Elf64_auxv_t>(place);
    if (entry.a_type == AT_NULL) return;
    if (entry.a_type == AT_SYSINFO_EHDR) {
      const Address ours = map_vdso(thread, entry.a_un.a_val);
      thread.write(place, Elf64_auxv_t{ours == 0 ? AT_IGNORE : entry.a_type, {ours}});
    }
    if (entry.a_type == AT_RANDOM) fill_randomly(thread, entry.a_un.a_val, 16);
  }
}

// After SIGSEGV: reads the virtual cycle counter for the thread. Returns false for a real fault.
bool Supervisor::emulate_instruction(Thread& thread) {
  Registers registers = thread.registers();
  std::array<std::uint8_t, 3> code{};
  try {
    thread.read_bytes(registers.rip, code.data(), code.size());
  } catch (const BadAddress&) {
    return false;
  }
  const bool is_rdtsc = code[1] == 0x31;
  const bool is_rdtscp = code[1] == 0x01 && code[2] == 0xf9;
  if (code[0] != 0x0f || !(is_rdtsc || is_rdtscp)) return false;
  const auto cycles = static_cast<std::uint64_t>(read_clock(CLOCK_MONOTONIC).ns());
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
