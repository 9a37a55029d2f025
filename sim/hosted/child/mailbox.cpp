#include "sim/hosted/child/mailbox.hpp"

#include <fmt/format.h>
#include <semaphore.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <unistd.h>

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <ctime>

namespace lockstep::child {

struct Mailbox::Memory {
  char lines[1 << 16];
  alignas(64) sem_t command;  // each in a cache line of its own
  alignas(64) sem_t answer;
  alignas(64) bool spins;
};

std::unique_ptr<Mailbox> Mailbox::create() {
  rlimit file_size{};  // ftruncate would raise SIGXFSZ beyond it
  if (getrlimit(RLIMIT_FSIZE, &file_size) != 0 || file_size.rlim_cur < sizeof(Memory))
    return nullptr;
  std::unique_ptr<Mailbox> mailbox(new Mailbox);
  const int file = mailbox->file_ = memfd_create("lockstep-mailbox", MFD_CLOEXEC);
  if (file < 0 || ftruncate(file, sizeof(Memory)) != 0) return nullptr;
  void* const address = mmap(nullptr, sizeof(Memory), PROT_READ | PROT_WRITE, MAP_SHARED, file, 0);
  if (address == MAP_FAILED) return nullptr;
  Memory* const memory = mailbox->memory_ = static_cast<Memory*>(address);
  if (sem_init(&memory->command, 1, 0) != 0 || sem_init(&memory->answer, 1, 0) != 0) return nullptr;
  return mailbox;
}

Mailbox::~Mailbox() {
  if (memory_ != nullptr) munmap(memory_, sizeof(Memory));
  if (file_ >= 0) close(file_);
}

std::string Mailbox::invitation() const {
  char libc[64] = {};
  confstr(_CS_GNU_LIBC_VERSION, libc, sizeof libc);
  return fmt::format(R"({{"op":"mailbox","process":{},"file":{},"libc":"{}","pointer":{},)"
                     R"("size":{},"command":{},"answer":{},"spins":{}}})",
                     getpid(), file_, libc, sizeof(void*), sizeof(Memory::lines),
                     offsetof(Memory, command), offsetof(Memory, answer), offsetof(Memory, spins));
}

void Mailbox::set_spinning(bool spins) {
  if (memory_->spins != spins) memory_->spins = spins;  // a write would evict the other core's copy
}

bool Mailbox::post(std::string_view line) {
  const bool fits = line.size() < sizeof(Memory::lines) / 2;
  answer_offset_ = fits ? line.copy(memory_->lines, line.size()) : 0;
  memory_->lines[answer_offset_++] = '\n';
  sem_post(&memory_->command);
  return fits;
}

bool Mailbox::wait(Duration timeout) {
  if (memory_->spins) {
    const auto end = std::chrono::steady_clock::now() + std::chrono::microseconds(300);
    do {
      if (sem_trywait(&memory_->answer) == 0) return true;
#ifdef __x86_64__
      __builtin_ia32_pause();
#endif
    } while (std::chrono::steady_clock::now() < end);
  }
  timespec deadline{};
  clock_gettime(CLOCK_MONOTONIC, &deadline);
  const std::int64_t nanoseconds = deadline.tv_nsec + timeout.ns();
  deadline.tv_sec += nanoseconds / seconds(1).ns();
  deadline.tv_nsec = nanoseconds % seconds(1).ns();
  return sem_clockwait(&memory_->answer, CLOCK_MONOTONIC, &deadline) == 0;
}

std::optional<std::string_view> Mailbox::take(Duration timeout) {
  if (!wait(timeout)) return std::nullopt;
  const auto rest = std::string_view(memory_->lines, sizeof(Memory::lines)).substr(answer_offset_);
  return rest.substr(0, rest.find('\n'));
}

}  // namespace lockstep::child
