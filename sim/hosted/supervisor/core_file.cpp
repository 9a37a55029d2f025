#include "sim/hosted/supervisor/core_file.hpp"
#ifdef __x86_64__

#include <elf.h>
#include <fcntl.h>
#include <sys/procfs.h>
#include <sys/ptrace.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cstring>
#include <string_view>
#include <system_error>

#include "sim/hosted/supervisor/launch.hpp"
#include "sim/hosted/supervisor/memory_map.hpp"

namespace lockstep::sim::supervisor {
namespace {

// Larger mappings are reservations, such as a sanitizer's shadow memory, and exceed a file's size.
constexpr Address largest_dumped_mapping = 64ULL << 30;

template <class T>
std::string_view raw_bytes(const T& value) {
  return {reinterpret_cast<const char*>(&value), sizeof value};
}

void add_core_note(std::string& notes, Elf64_Word type, std::string_view contents) {
  constexpr std::array<char, 8> padded_owner{"CORE"};
  notes += raw_bytes(Elf64_Nhdr{sizeof "CORE", static_cast<Elf64_Word>(contents.size()), type});
  notes += raw_bytes(padded_owner);
  notes += contents;
  notes.resize((notes.size() + 3) / 4 * 4);
}

std::string process_note(const Tracee& thread) {
  elf_prpsinfo process{};
  process.pr_pid = thread.process();
  std::string name = thread.proc_file("comm"), words = thread.proc_file("cmdline");
  std::erase(name, '\n');
  std::replace(words.begin(), words.end(), '\0', ' ');
  name.copy(process.pr_fname, sizeof process.pr_fname - 1);
  words.copy(process.pr_psargs, sizeof process.pr_psargs - 1);
  return std::string(raw_bytes(process));
}

std::string files_note(const std::vector<Mapping>& mappings,
                       const StoppedProcess::Relocation& relocate) {
  std::string ranges, paths;
  Address count = 0;
  for (const Mapping& one : mappings) {
    if (!one.has_file()) continue;
    ++count;
    ranges += raw_bytes(std::array{one.start, one.end, one.offset / page_size});
    paths += relocate(one.path) + '\0';
  }
  return std::string(raw_bytes(std::array{count, page_size})) + ranges + paths;
}

void add_thread_notes(std::string& notes, const Tracee& thread, int signal) {
  elf_prstatus status{};
  status.pr_info.si_signo = signal;
  status.pr_cursig = static_cast<short>(signal);
  status.pr_pid = thread.id;
  status.pr_fpvalid = 1;
  const user_regs_struct general = thread.registers();
  static_assert(sizeof general == sizeof status.pr_reg);
  std::memcpy(&status.pr_reg, &general, sizeof general);
  user_fpregs_struct floating{};
  if (ptrace(PTRACE_GETFPREGS, thread.id, nullptr, &floating) != 0)
    throw_errno("cannot read the registers of a thread");
  add_core_note(notes, NT_PRSTATUS, raw_bytes(status));
  add_core_note(notes, NT_FPREGSET, raw_bytes(floating));
}

// As the kernel does by default, this leaves out what a debugger can read from the mapped files.
// The first page of a program or library identifies its build.
Address dumped_size(const Mapping& mapping) {
  const Address size = mapping.end - mapping.start;
  if (size > largest_dumped_mapping) return 0;
  if (mapping.has_own_pages) return size;
  if (!mapping.is_readable || mapping.path.empty()) return 0;
  if (mapping.has_file()) return mapping.offset == 0 && !mapping.is_shared ? page_size : 0;
  return mapping.path.starts_with('/') || mapping.path == "[vdso]" ? size : 0;
}

class CoreOutput {
 public:
  CoreOutput(const std::string& path, const Tracee& thread)
      : file_(open(path.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600)) {
    if (file_.get() < 0) throw_errno("cannot create the core file");
    const std::string folder = "/proc/" + std::to_string(thread.id);
    memory_ = Descriptor(open((folder + "/mem").c_str(), O_RDONLY | O_CLOEXEC));
    if (memory_.get() < 0) throw_errno("cannot read the memory of the process");
    page_table_ = Descriptor(open((folder + "/pagemap").c_str(), O_RDONLY | O_CLOEXEC));
  }

  void write(std::string_view bytes, Address offset) const {
    while (!bytes.empty()) {
      const ssize_t count =
          pwrite(file_.get(), bytes.data(), bytes.size(), static_cast<off_t>(offset));
      if (count < 0) throw_errno("cannot write the core file");
      bytes.remove_prefix(static_cast<std::size_t>(count));
      offset += static_cast<Address>(count);
    }
  }

  void resize(Address size) const {
    if (ftruncate(file_.get(), static_cast<off_t>(size)) != 0)
      throw_errno("cannot write the core file");
  }

  // Pages that are zero or cannot be read become holes. The page table only saves time.
  void copy(const Elf64_Phdr& segment, bool is_anonymous) const {
    constexpr std::uint64_t present_or_swapped = 3ULL << 62;
    std::array<std::uint64_t, 512> entries{};
    std::string page(page_size, '\0');
    bool knows_entries = false;
    for (Address index = 0; index < segment.p_filesz / page_size; ++index) {
      const Address address = segment.p_vaddr + index * page_size;
      if (is_anonymous && index % entries.size() == 0) {
        const auto place = static_cast<off_t>(address / page_size * sizeof entries[0]);
        knows_entries =
            pread(page_table_.get(), entries.data(), sizeof entries, place) == sizeof entries;
      }
      if (knows_entries && (entries[index % entries.size()] & present_or_swapped) == 0) continue;
      if (pread(memory_.get(), page.data(), page_size, static_cast<off_t>(address)) > 0 &&
          page.find_first_not_of('\0') != std::string::npos)
        write(page, segment.p_offset + index * page_size);
    }
  }

 private:
  Descriptor file_, memory_, page_table_;
};

Elf64_Ehdr core_header(std::size_t segments) {
  Elf64_Ehdr header{};
  std::memcpy(header.e_ident, ELFMAG, SELFMAG);
  header.e_ident[EI_CLASS] = ELFCLASS64;
  header.e_ident[EI_DATA] = ELFDATA2LSB;
  header.e_ident[EI_VERSION] = EV_CURRENT;
  header.e_type = ET_CORE;
  header.e_machine = EM_X86_64;
  header.e_version = EV_CURRENT;
  header.e_phoff = header.e_ehsize = sizeof header;
  header.e_phentsize = sizeof(Elf64_Phdr);
  if (segments >= PN_XNUM)
    throw std::system_error(EOVERFLOW, std::generic_category(),
                            "the process has too many mappings");
  header.e_phnum = static_cast<Elf64_Half>(segments);
  return header;
}

void write_core_parts(const CoreOutput& output, const std::vector<Mapping>& mappings,
                      const std::string& notes) {
  std::string headers(raw_bytes(core_header(mappings.size() + 1)));
  Address end = headers.size() + (mappings.size() + 1) * sizeof(Elf64_Phdr);
  headers += raw_bytes(Elf64_Phdr{PT_NOTE, 0, end, 0, 0, notes.size(), 0, 4});
  end = (end + notes.size() + page_size - 1) / page_size * page_size;
  for (const Mapping& one : mappings) {
    const Elf64_Word rights = (one.is_readable ? PF_R : 0U) | (one.is_writable ? PF_W : 0U) |
                              (one.is_executable ? PF_X : 0U);
    const Elf64_Phdr segment{
        PT_LOAD, rights, end, one.start, 0, dumped_size(one), one.end - one.start, page_size};
    headers += raw_bytes(segment);
    output.copy(segment, one.has_own_pages && !one.path.starts_with('/'));
    end += segment.p_filesz;
  }
  output.write(headers + notes, 0);
  output.resize(end);
}

}  // namespace

void write_core_file(const std::string& path, const std::vector<Tracee>& threads, int signal,
                     const StoppedProcess::Relocation& relocate) {
  const Tracee& first = threads.front();
  const std::vector<Mapping> mappings = mappings_of(first);
  try {
    std::string notes;
    add_core_note(notes, NT_PRPSINFO, process_note(first));
    add_core_note(notes, NT_AUXV, first.proc_file("auxv"));
    add_core_note(notes, NT_FILE, files_note(mappings, relocate));
    for (const Tracee& thread : threads) add_thread_notes(notes, thread, signal);
    write_core_parts(CoreOutput(path, first), mappings, notes);
  } catch (const std::system_error&) {
    unlink(path.c_str());
    throw;
  }
}

}  // namespace lockstep::sim::supervisor

#endif
