// The functions of elfutils' libdw that stack_walk.cpp needs.
//
// The library is loaded at the first crash, so programs that link the simulator need neither the
// library nor its headers. The declarations follow the stable interface of libdw.so.1.
#pragma once

#include <sys/types.h>

#include <cstddef>
#include <cstdint>
#include <string>

namespace lockstep::sim::supervisor {

struct Libdw {
  // Handles that only the library looks into.
  struct Session;
  struct Module;
  struct Unwinder;
  struct Level;
  struct Line;
  struct Files;
  struct Entry {  // of the debug information
    void* opaque[4];
  };
  struct Attribute {
    void* opaque[3];
  };
  struct FileCallbacks {
    void *find_elf, *find_debuginfo, *section_address, *debuginfo_path;
  };
  struct ThreadCallbacks {
    pid_t (*next_thread)(Session*, void* argument, void** thread_argument);
    void* get_thread;
    bool (*memory_read)(Session*, std::uint64_t address, std::uint64_t* word, void* argument);
    bool (*set_initial_registers)(Unwinder*, void* thread_argument);
    void *detach, *thread_detach;
  };

  // If `problem` is not empty, no function may be called.
  [[nodiscard]] static const Libdw& loaded();
  std::string problem;

  void* dwfl_build_id_find_debuginfo;
  Session* (*dwfl_begin)(const FileCallbacks*);
  void (*dwfl_end)(Session*);
  const char* (*dwfl_errmsg)(int error);
  Module* (*dwfl_report_elf)(Session*, const char* name, const char* path, int descriptor,
                             std::uint64_t base, bool adds_segment_address);
  int (*dwfl_report_end)(Session*, void* on_removal, void* argument);
  bool (*dwfl_attach_state)(Session*, void* elf, pid_t, const ThreadCallbacks*, void* argument);
  bool (*dwfl_thread_state_registers)(Unwinder*, int first, unsigned count, const std::uint64_t*);
  int (*dwfl_getthread_frames)(Session*, pid_t, int (*visit)(Level*, void*), void* argument);
  bool (*dwfl_frame_pc)(Level*, std::uint64_t* address, bool* is_interrupted);
  Module* (*dwfl_addrmodule)(Session*, std::uint64_t address);
  void* (*dwfl_module_getelf)(Module*, std::uint64_t* bias);
  const char* (*dwfl_module_addrinfo)(Module*, std::uint64_t address, std::uint64_t* offset,
                                      void* symbol, void* section, void* elf, void* bias);
  Line* (*dwfl_module_getsrc)(Module*, std::uint64_t address);
  const char* (*dwfl_lineinfo)(Line*, void* address, int* line, void* column, void* time,
                               void* length);
  Entry* (*dwfl_module_addrdie)(Module*, std::uint64_t address, std::uint64_t* bias);
  int (*dwarf_getscopes)(Entry* unit, std::uint64_t address, Entry** scopes);
  int (*dwarf_getscopes_die)(Entry*, Entry** scopes);
  int (*dwarf_tag)(Entry*);
  const char* (*dwarf_diename)(Entry*);
  Attribute* (*dwarf_attr)(Entry*, unsigned name, Attribute* result);
  int (*dwarf_formudata)(Attribute*, std::uint64_t* value);
  int (*dwarf_getsrcfiles)(Entry* unit, Files**, std::size_t* count);
  const char* (*dwarf_filesrc)(Files*, std::size_t index, void* time, void* length);
};

}  // namespace lockstep::sim::supervisor
