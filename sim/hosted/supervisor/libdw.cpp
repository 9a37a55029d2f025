#include "sim/hosted/supervisor/libdw.hpp"

#include <dlfcn.h>

#include <type_traits>

namespace lockstep::sim::supervisor {
namespace {

Libdw load_libdw() {
  Libdw dw{};
  void* const library = dlopen("libdw.so.1", RTLD_NOW | RTLD_LOCAL);
  const auto fail = [&] {
    dw.problem = std::string("libdw cannot be loaded (") + dlerror() +
                 "); install elfutils' library, which is the package libdw1 on Debian";
  };
  if (library == nullptr) fail();
  const auto find = [&](auto& function, const char* name) {
    if (!dw.problem.empty()) return;
    function = reinterpret_cast<std::remove_reference_t<decltype(function)>>(dlsym(library, name));
    if (function == nullptr) fail();
  };
  find(dw.dwfl_build_id_find_debuginfo, "dwfl_build_id_find_debuginfo");
  find(dw.dwfl_begin, "dwfl_begin");
  find(dw.dwfl_end, "dwfl_end");
  find(dw.dwfl_errmsg, "dwfl_errmsg");
  find(dw.dwfl_report_elf, "dwfl_report_elf");
  find(dw.dwfl_report_end, "dwfl_report_end");
  find(dw.dwfl_attach_state, "dwfl_attach_state");
  find(dw.dwfl_thread_state_registers, "dwfl_thread_state_registers");
  find(dw.dwfl_getthread_frames, "dwfl_getthread_frames");
  find(dw.dwfl_frame_pc, "dwfl_frame_pc");
  find(dw.dwfl_addrmodule, "dwfl_addrmodule");
  find(dw.dwfl_module_getelf, "dwfl_module_getelf");
  find(dw.dwfl_module_addrinfo, "dwfl_module_addrinfo");
  find(dw.dwfl_module_getsrc, "dwfl_module_getsrc");
  find(dw.dwfl_lineinfo, "dwfl_lineinfo");
  find(dw.dwfl_module_addrdie, "dwfl_module_addrdie");
  find(dw.dwarf_getscopes, "dwarf_getscopes");
  find(dw.dwarf_getscopes_die, "dwarf_getscopes_die");
  find(dw.dwarf_tag, "dwarf_tag");
  find(dw.dwarf_diename, "dwarf_diename");
  find(dw.dwarf_attr, "dwarf_attr");
  find(dw.dwarf_formudata, "dwarf_formudata");
  find(dw.dwarf_getsrcfiles, "dwarf_getsrcfiles");
  find(dw.dwarf_filesrc, "dwarf_filesrc");
  return dw;
}

}  // namespace

const Libdw& Libdw::loaded() {
  static const Libdw library = load_libdw();
  return library;
}

}  // namespace lockstep::sim::supervisor
