#include "sim/hosted/supervisor/vdso.hpp"
#ifdef __x86_64__

#include <elf.h>
#include <sys/shm.h>

#include <cstddef>
#include <new>

namespace lockstep::sim::supervisor {
namespace {

// The smallest shared library that the C libraries and the runtimes of Go and Rust accept.
struct VdsoImage {
  struct Names {
    char none = 0;
    char library[16] = "linux-vdso.so.1";
    char version[10] = "LINUX_2.6";
    char clock_gettime[21] = "__vdso_clock_gettime";
    char getcpu[14] = "__vdso_getcpu";
    char gettimeofday[20] = "__vdso_gettimeofday";
    char time[12] = "__vdso_time";
  };

  static Elf64_Sym function(Elf64_Word name, Elf64_Addr offset, Elf64_Xword size) {
    return {name, ELF64_ST_INFO(STB_GLOBAL, STT_FUNC), STV_DEFAULT, 1, offset, size};
  }
  static Elf64_Phdr segment(Elf64_Word type, Elf64_Word flags, Elf64_Off offset, Elf64_Xword size) {
    return {type, flags, offset, offset, offset, size, size, type == PT_LOAD ? 4096U : 8U};
  }

  Elf64_Ehdr header{
      .e_ident = {ELFMAG0, ELFMAG1, ELFMAG2, ELFMAG3, ELFCLASS64, ELFDATA2LSB, EV_CURRENT},
      .e_type = ET_DYN,
      .e_machine = EM_X86_64,
      .e_version = EV_CURRENT,
      .e_entry = 0,
      .e_phoff = offsetof(VdsoImage, segments),
      .e_shoff = 0,
      .e_flags = 0,
      .e_ehsize = sizeof(Elf64_Ehdr),
      .e_phentsize = sizeof(Elf64_Phdr),
      .e_phnum = 2,
      .e_shentsize = sizeof(Elf64_Shdr),
      .e_shnum = 0,
      .e_shstrndx = SHN_UNDEF};
  Elf64_Phdr segments[2] = {
      segment(PT_LOAD, PF_R | PF_X, 0, sizeof(VdsoImage)),
      segment(PT_DYNAMIC, PF_R, offsetof(VdsoImage, dynamic), sizeof dynamic)};
  Elf64_Dyn dynamic[10] = {{DT_SONAME, {offsetof(Names, library)}},
                           {DT_HASH, {offsetof(VdsoImage, hash_table)}},
                           {DT_STRTAB, {offsetof(VdsoImage, names)}},
                           {DT_STRSZ, {sizeof(Names)}},
                           {DT_SYMTAB, {offsetof(VdsoImage, symbols)}},
                           {DT_SYMENT, {sizeof(Elf64_Sym)}},
                           {DT_VERSYM, {offsetof(VdsoImage, symbol_versions)}},
                           {DT_VERDEF, {offsetof(VdsoImage, version)}},
                           {DT_VERDEFNUM, {1}},
                           {DT_NULL, {0}}};
  Elf64_Sym symbols[5] = {
      {},
      function(offsetof(Names, clock_gettime), offsetof(VdsoImage, clock_gettime),
               sizeof clock_gettime),
      function(offsetof(Names, getcpu), offsetof(VdsoImage, getcpu), sizeof getcpu),
      function(offsetof(Names, gettimeofday), offsetof(VdsoImage, gettimeofday),
               sizeof gettimeofday),
      function(offsetof(Names, time), offsetof(VdsoImage, time), sizeof time)};
  // One bucket and five symbols. The bucket starts at symbol 1, and each leads to the next.
  Elf64_Word hash_table[8] = {1, 5, 1, 0, 2, 3, 4, 0};
  Elf64_Verdef version{.vd_version = VER_DEF_CURRENT,
                       .vd_flags = 0,
                       .vd_ndx = 2,
                       .vd_cnt = 1,
                       .vd_hash = 0x3ae75f6,  // the ELF hash of the version's name
                       .vd_aux = sizeof(Elf64_Verdef),
                       .vd_next = 0};
  Elf64_Verdaux version_name{offsetof(Names, version), 0};
  Elf64_Versym symbol_versions[5] = {0, 2, 2, 2, 2};
  Names names;

  alignas(2048) unsigned char clock_gettime[80] = {
      0x83, 0xff, 0x0c,                          // cmp edi, 12
      0x73, 0x43,                                // jae slow
      0x48, 0x8d, 0x0d, 0xf4, 0x07, 0x00, 0x00,  // lea rcx, [clock_gettime + 2048]
      0x48, 0xff, 0x49, 0x08,                    // dec qword [rcx + limit]
      0x78, 0x36,                                // js slow
      0x69, 0x11, 0x47, 0x86, 0xc8, 0x61,        // imul edx, [rcx + now], 0x61c88647
      0xc1, 0xea, 0x17,                          // shr edx, 23
      0x48, 0x23, 0x51, 0x78,                    // and rdx, [rcx + spread]
      0x48, 0x03, 0x51, 0x10,                    // add rdx, [rcx + reading_time]
      0x48, 0x89, 0xd0,                          // mov rax, rdx
      0x48, 0x0f, 0xc1, 0x01,                    // xadd [rcx + now], rax
      0x48, 0x01, 0xd0,                          // add rax, rdx
      0x89, 0xff,                                // mov edi, edi
      0x48, 0x03, 0x44, 0xf9, 0x18,              // add rax, [rcx + origins + 8 * rdi]
      0x48, 0x99,                                // cqo
      0xb9, 0x00, 0xca, 0x9a, 0x3b,              // mov ecx, 1000000000
      0x48, 0xf7, 0xf9,                          // idiv rcx
      0x48, 0x89, 0x06,                          // mov [rsi + tv_sec], rax
      0x48, 0x89, 0x56, 0x08,                    // mov [rsi + tv_nsec], rdx
      0x31, 0xc0,                                // xor eax, eax
      0xc3,                                      // ret
      0xb8, 0xe4, 0x00, 0x00, 0x00,              // slow: mov eax, SYS_clock_gettime
      0x0f, 0x05,                                // syscall
      0xc3,                                      // ret
  };
  // For libraries that expect this function in every vDSO.
  unsigned char getcpu[8] = {
      0xb8, 0x35, 0x01, 0x00, 0x00,  // mov eax, SYS_getcpu
      0x0f, 0x05,                    // syscall
      0xc3,                          // ret
  };
  unsigned char gettimeofday[49] = {
      0x48, 0x85, 0xf6,              // test rsi, rsi
      0x75, 0x24,                    // jnz slow
      0x48, 0x85, 0xff,              // test rdi, rdi
      0x74, 0x1f,                    // jz slow
      0x48, 0x89, 0xfe,              // mov rsi, rdi
      0x31, 0xff,                    // xor edi, edi
      0xe8, 0x94, 0xff, 0xff, 0xff,  // call clock_gettime
      0x48, 0x8b, 0x46, 0x08,        // mov rax, [rsi + tv_nsec]
      0x31, 0xd2,                    // xor edx, edx
      0xb9, 0xe8, 0x03, 0x00, 0x00,  // mov ecx, 1000
      0x48, 0xf7, 0xf1,              // div rcx
      0x48, 0x89, 0x46, 0x08,        // mov [rsi + tv_usec], rax
      0x31, 0xc0,                    // xor eax, eax
      0xc3,                          // ret
      0xb8, 0x60, 0x00, 0x00, 0x00,  // slow: mov eax, SYS_gettimeofday
      0x0f, 0x05,                    // syscall
      0xc3,                          // ret
  };
  unsigned char time[34] = {
      0x48, 0x83, 0xec, 0x18,        // sub rsp, 24
      0x49, 0x89, 0xf8,              // mov r8, rdi
      0x48, 0x89, 0xe6,              // mov rsi, rsp
      0x31, 0xff,                    // xor edi, edi
      0xe8, 0x66, 0xff, 0xff, 0xff,  // call clock_gettime
      0x48, 0x8b, 0x04, 0x24,        // mov rax, [rsp]
      0x48, 0x83, 0xc4, 0x18,        // add rsp, 24
      0x4d, 0x85, 0xc0,              // test r8, r8
      0x74, 0x03,                    // jz done
      0x49, 0x89, 0x00,              // mov [r8], rax
      0xc3,                          // done: ret
  };
};

// The machine code relies on this layout. The clock has a page of its own, because processors are
// slow to write to a page with code.
static_assert(offsetof(VdsoImage, clock_gettime) == 2048 && sizeof(VdsoImage) == 4096);
static_assert(offsetof(VdsoImage, gettimeofday) == 2136 && offsetof(VdsoImage, time) == 2185);
static_assert(offsetof(Vdso::Clock, limit) == 8 && offsetof(Vdso::Clock, reading_time) == 16 &&
              offsetof(Vdso::Clock, origins) == 24 && offsetof(Vdso::Clock, spread) == 120);

}  // namespace

struct Vdso::Memory {
  alignas(VdsoImage) std::byte image[sizeof(VdsoImage)];
  Clock clock;
};

// A process attaches System V memory with one call and no descriptor. Linux allows that even after
// IPC_RMID, which frees the segment when its last process ends.
Vdso::Vdso() : segment_(shmget(IPC_PRIVATE, streams_offset + streams_size, 0700)) {
  static_assert(sizeof(Memory) <= spare_offset);
  if (segment_ < 0) return;
  void* const address = shmat(segment_, nullptr, 0);
  shmctl(segment_, IPC_RMID, nullptr);
  if (reinterpret_cast<std::intptr_t>(address) == -1) return;
  memory_ = new (address) Memory{};
  new (memory_->image) VdsoImage;
}

Vdso::~Vdso() {
  if (memory_ != nullptr) shmdt(memory_);
}

Vdso::Clock* Vdso::clock() const { return memory_ == nullptr ? nullptr : &memory_->clock; }

}  // namespace lockstep::sim::supervisor

#endif
