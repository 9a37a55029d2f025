// Lets a Go server read and write its connections without stopping. Those are most of its calls.
//
// Since version 1.19, all system calls outside Go's runtime go through one function. The supervisor
// diverts it to the code below, which serves reads and writes from the network's offers in shared
// memory, and logs them. The network gets the log at the next stop, before anything else happens.
#include "sim/hosted/supervisor/jobs.hpp"
#ifdef __x86_64__

#include <fcntl.h>
#include <sys/ioctl.h>
#include <sys/syscall.h>

#include <algorithm>
#include <cstddef>
#include <cstring>

namespace lockstep::sim::supervisor {
namespace {

struct GoStreams {
  struct Stream {
    std::uint64_t unread_and_one;  // 0 if a read needs a stop
    std::uint64_t next, room;
    char bytes[2024];
  };
  struct Use {  // the bytes of a write follow
    std::uint32_t descriptor, read, written;
  };
  char code[4096];
  Address call_site;
  std::int64_t calls_left;
  std::uint64_t log_size;
  char log[32744];
  Stream streams[256];  // by descriptor
};
// The machine code relies on this layout.
static_assert(offsetof(GoStreams, log) == 4096 + 24 &&
              offsetof(GoStreams, streams) == 4096 + 32768 && sizeof(GoStreams::Stream) == 2048 &&
              sizeof(GoStreams::Use) == 12 && sizeof(GoStreams) <= Vdso::streams_size);

// Moves the arguments from Go's registers to the kernel's, and makes the call.
constexpr std::array<std::uint8_t, 14> go_call{0x49, 0x89, 0xf2, 0x48, 0x89, 0xfa, 0x48,
                                               0x89, 0xce, 0x48, 0x89, 0xdf, 0x0f, 0x05};
constexpr std::int64_t most_calls_without_stop = 200;

GoStreams& go_streams(const Vdso& vdso) {
  return *reinterpret_cast<GoStreams*>(vdso.start() + Vdso::streams_offset);
}

}  // namespace

// It replaces the four moves, and uses no stack. Go's callers save all registers that it changes.
extern "C" const char lockstep_go_diversion[], lockstep_go_diversion_end[];
asm(R"(
  .pushsection .rodata
  .globl lockstep_go_diversion, lockstep_go_diversion_end
  .hidden lockstep_go_diversion, lockstep_go_diversion_end
lockstep_go_diversion:
0:  mov %rsi, %r10
    mov %rdi, %rdx
    mov %rcx, %rsi
    mov %rbx, %rdi
    lea 0b+4096(%rip), %r11      # call_site, calls_left, log_size, log
    cmp $1, %rax                 # only read and write,
    ja 9f
    cmp $255, %rdi               # with a small descriptor,
    ja 9f
    lea -1(%rdx), %rcx           # and a size from 1 to 2^31
    shr $31, %rcx
    jnz 9f
    cmpq $0, 8(%r11)
    jle 9f
    mov %rdi, %rbx
    shl $11, %rbx
    lea 32768(%r11,%rbx), %rbx   # the stream
    mov 16(%r11), %rcx
    test %eax, %eax
    jnz 2f

    cmpq $0, (%rbx)              # read
    je 9f
    cmp $32744-12, %rcx
    ja 9f
    mov (%rbx), %rax
    dec %rax
    jnz 1f
    mov $-11, %rax               # EAGAIN
    jmp 8f
1:  cmp %rdx, %rax
    cmova %rdx, %rax
    sub %rax, (%rbx)
    mov %edi, 24(%r11,%rcx)
    mov %eax, 28(%r11,%rcx)
    movl $0, 32(%r11,%rcx)
    addq $12, 16(%r11)
    mov %rsi, %rdi
    mov 8(%rbx), %rsi
    add %rax, 8(%rbx)
    lea 24(%rbx,%rsi), %rsi
    jmp 7f

2:  cmp 16(%rbx), %rdx           # write
    ja 9f
    lea 12(%rcx,%rdx), %rcx
    cmp $32744, %rcx
    ja 9f
    mov %rcx, %rax
    mov 16(%r11), %rcx
    mov %rax, 16(%r11)
    sub %rdx, 16(%rbx)
    mov %edi, 24(%r11,%rcx)
    movl $0, 28(%r11,%rcx)
    mov %edx, 32(%r11,%rcx)
    lea 36(%r11,%rcx), %rdi
    mov %rdx, %rax

7:  mov %rax, %rcx
    rep movsb
8:  decq 8(%r11)
    mov (%r11), %rcx
    add $2, %rcx
    jmp *%rcx                    # to the instruction after the system call
9:  jmp *(%r11)                  # to the system call
lockstep_go_diversion_end:
  .popsection
)");

// After a handler. A stream on which a read or write has stopped is offered from now on.
void GoDiversion::offer_stream(Thread& thread) {
  const long number = thread.call.call();
  const int descriptor = thread.int_argument(0), request = thread.int_argument(1);
  if (offered_to_ && ((number == SYS_fcntl && request == F_SETFL) ||
                      (number == SYS_ioctl && request == FIONBIO))) {
    withdraw_offers(*offered_to_);
    thread.passed = thread.at_entry && thread.wait == Wait::none;
  }
  ThreadGroup& group = *thread.group;
  if ((number != SYS_read && number != SYS_write) || !group.is_go || jobs_.network == nullptr ||
      !jobs_.command.patches_go || !jobs_.preemptions.are_off() ||
      (!offered_.empty() && offered_to_ != thread.group))
    return;
  const auto known = group.files.find(descriptor);
  if (known == group.files.end() || !S_ISSOCK(known->second->status.st_mode)) return;
  if (!group.go_call_site) divert_go_calls(thread);
  if (group.go_call_site == 0U || descriptor >= std::ssize(go_streams(jobs_.vdso).streams)) return;
  const OpenFile& file = *known->second;
  const auto is_same = [&](const auto& one) {
    return one.second->status.st_ino == file.status.st_ino;
  };
  if (std::any_of(offered_.begin(), offered_.end(), is_same) || file.blocks()) return;
  offered_to_ = thread.group;
  offered_[descriptor] = &file;
  if (!renew_offer(descriptor)) offered_.erase(descriptor);
}

// At the first read or write on a socket. Older versions of Go have other code, which stays.
void GoDiversion::divert_go_calls(Thread& thread) {
  const Address start = thread.call.rip - go_call.size();
  std::array<std::uint8_t, 16> code{};
  thread.group->go_call_site = 0;
  if (thread.group->vdso == 0 || jobs_.execution.has_preempted()) return;
  try {
    thread.read_bytes(start, code.data(), code.size());
  } catch (const BadAddress&) {
    return;  // the call is at the very edge of a mapping, so it is not the one of Go
  }
  if (!std::equal(go_call.begin(), go_call.end(), code.begin())) return;
  std::copy(+lockstep_go_diversion, +lockstep_go_diversion_end, go_streams(jobs_.vdso).code);
  const Address target = thread.group->vdso + Vdso::streams_offset;
  code[0] = 0x48, code[1] = 0xba;  // mov rdx, target
  std::memcpy(&code[2], &target, sizeof target);
  code[10] = 0xff, code[11] = 0xe2;  // jmp rdx
  std::array<std::uint64_t, 2> words{};
  std::memcpy(words.data(), code.data(), code.size());
  if (!thread.exchange_code(start, words[0])) return;
  if (!thread.exchange_code(start + 8, words[1]))
    throw Stuck{"has code that Lockstep could change only in part"};
  thread.group->go_call_site = thread.call.rip - 2;
}

// Before the thread runs.
void GoDiversion::renew_offers(const Thread& thread) {
  if (thread.group->go_call_site.value_or(0) == 0) return;
  GoStreams& shared = go_streams(jobs_.vdso);
  shared.call_site = *thread.group->go_call_site;
  shared.calls_left = offered_to_ == thread.group ? most_calls_without_stop : 0;
  const std::set<ino_t> revised = jobs_.network->take_revised_offers();
  if (revised.empty()) return;
  for (const auto& [descriptor, file] : offered_)
    if (revised.contains(file->status.st_ino)) renew_offer(descriptor);
}

bool GoDiversion::renew_offer(int descriptor) {
  GoStreams::Stream& stream = go_streams(jobs_.vdso).streams[descriptor];
  const auto offer = jobs_.network->offer(*offered_.at(descriptor), sizeof stream.bytes);
  stream.unread_and_one =
      offer && offer->unread ? offer->unread->copy(stream.bytes, sizeof stream.bytes) + 1 : 0;
  stream.next = 0;
  stream.room = offer ? offer->room : 0;
  return offer.has_value();
}

// After the thread has run.
void GoDiversion::collect_used_offers(Thread& thread) {
  if (offered_to_ != thread.group || thread.group->go_call_site.value_or(0) == 0) return;
  GoStreams& shared = go_streams(jobs_.vdso);
  thread.polling += cost_of_call * static_cast<int>(most_calls_without_stop - shared.calls_left);
  std::string_view log(shared.log, std::min(std::exchange(shared.log_size, 0), sizeof shared.log));
  while (log.size() >= sizeof(GoStreams::Use)) {
    GoStreams::Use use{};
    std::memcpy(&use, log.data(), sizeof use);
    log.remove_prefix(sizeof use);
    const auto file = offered_.find(static_cast<int>(use.descriptor));
    if (file == offered_.end() || use.written > log.size())
      throw Stuck{"has overwritten the memory that it shares with Lockstep"};
    jobs_.network->use_offer(*file->second, use.read, log.substr(0, use.written));
    log.remove_prefix(use.written);
  }
}

void GoDiversion::withdraw_offers(const ThreadGroup& group, unsigned first, unsigned last) {
  if (offered_to_.get() != &group) return;
  std::erase_if(offered_, [&](const auto& offered) {
    const auto descriptor = static_cast<unsigned>(offered.first);
    if (descriptor < first || descriptor > last) return false;
    GoStreams::Stream& stream = go_streams(jobs_.vdso).streams[descriptor];
    stream.unread_and_one = stream.room = 0;
    return true;
  });
}

bool GoDiversion::is_in_diversion(const Thread& thread) const {
  const Address start = thread.group->vdso + Vdso::streams_offset;
  return thread.registers().rip - start < sizeof GoStreams::code;
}

}  // namespace lockstep::sim::supervisor

#endif
