#include "sim/hosted/supervisor/stack_walk.hpp"
#ifdef __x86_64__

#include <cxxabi.h>
#include <elf.h>

#include <algorithm>
#include <array>
#include <cstdlib>
#include <memory>
#include <utility>

#include "sim/hosted/supervisor/libdw.hpp"
#include "sim/hosted/supervisor/memory_map.hpp"

namespace lockstep::sim::supervisor {
namespace {

constexpr std::size_t most_levels = 128;
// From the DWARF standard.
constexpr int inlined_subroutine_tag = 0x1d, subprogram_tag = 0x2e;
constexpr unsigned call_file_attribute = 0x58, call_line_attribute = 0x59;

struct FreeMemory {
  void operator()(void* memory) const { std::free(memory); }
};

std::string file_name_in(const std::string& path) { return path.substr(path.rfind('/') + 1); }

void set_source(Frame& frame, const char* file, std::uint64_t line) {
  const std::string path = file == nullptr || line == 0 ? "" : file;
  frame.source = path.empty() ? "" : file_name_in(path) + ":" + std::to_string(line);
  frame.is_of_runtime = path.find("/include/c++/") != std::string::npos;
}

// Leaves out a symbol's version, a compiler's suffix such as ".cold", and the parameters.
std::string function_name(std::string symbol) {
  for (const char* suffix : {"@", ".cold", ".part.", ".isra.", ".constprop.", ".lto_priv."})
    symbol = symbol.substr(0, symbol.find(suffix));
  if (!symbol.starts_with("_Z")) return symbol;
  const std::unique_ptr<char, FreeMemory> demangled(
      abi::__cxa_demangle(symbol.c_str(), nullptr, nullptr, nullptr));
  if (!demangled) return symbol;
  std::string name = demangled.get();
  const std::size_t end = name.rfind(')');
  if (end == std::string::npos || name.find("::", end) != std::string::npos) return name;
  int depth = 0;
  for (std::size_t place = end; place > 0; --place) {
    depth += name[place] == ')' ? 1 : name[place] == '(' ? -1 : 0;
    if (depth == 0) return name.substr(0, place);
  }
  return name;
}

class StackWalker {
 public:
  StackWalker(const Tracee& thread, const Registers& registers)
      : thread_(thread), registers_(registers) {}

  StackWalk walk() {
    if (!session_ || !attach())
      return {.problem = std::string("libdw cannot read the process: ") + dw_.dwfl_errmsg(-1)};
    leave_bad_address();
    // The outermost frame often ends the walk with an error, so the result says nothing.
    dw_.dwfl_getthread_frames(session_.get(), thread_.id, visit, this);
    if (addresses_.empty()) addresses_.push_back(registers_.rip);
    StackWalk result{.is_cut = addresses_.size() >= most_levels};
    for (const Address address : addresses_) add_frames(address, result.frames);
    return result;
  }

 private:
  bool attach() {
    const Mapping* first = nullptr;  // of the current file
    bool is_reported = false;
    for (const Mapping& mapping : mappings_) {
      if (!mapping.has_file()) continue;
      if (first == nullptr || first->path != mapping.path) first = &mapping, is_reported = false;
      if (!mapping.is_executable || std::exchange(is_reported, true)) continue;
      // The frames of a file that cannot be read have no names.
      const char* const path = mapping.path.c_str();
      dw_.dwfl_report_elf(session_.get(), path, path, -1, first->start, false);
    }
    static constexpr Libdw::ThreadCallbacks callbacks{next_thread,   nullptr, read_word,
                                                      set_registers, nullptr, nullptr};
    return dw_.dwfl_report_end(session_.get(), nullptr, nullptr) == 0 &&
           dw_.dwfl_attach_state(session_.get(), nullptr, thread_.id, &callbacks, this);
  }

  [[nodiscard]] const Mapping* code_at(Address address) const {
    const auto found = std::ranges::find_if(mappings_, [&](const Mapping& one) {
      return one.is_executable && one.start <= address && address < one.end;
    });
    return found == mappings_.end() ? nullptr : &*found;
  }

  // After a call through a bad pointer, the return address is on top of the stack.
  void leave_bad_address() {
    Address caller = 0;
    if (code_at(registers_.rip) != nullptr || !read_word(nullptr, registers_.rsp, &caller, this) ||
        code_at(caller) == nullptr)
      return;
    addresses_.push_back(registers_.rip);
    registers_.rip = caller - 1;
    registers_.rsp += sizeof caller;
  }

  static pid_t next_thread(Libdw::Session*, void* self, void** current) {
    return std::exchange(*current, self) == nullptr ? static_cast<StackWalker*>(self)->thread_.id
                                                    : 0;
  }

  static bool read_word(Libdw::Session*, Address address, std::uint64_t* word, void* self) {
    try {
      *word = static_cast<StackWalker*>(self)->thread_.read<std::uint64_t>(address);
      return true;
    } catch (const BadAddress&) {
      return false;
    }
  }

  static bool set_registers(Libdw::Unwinder* unwinder, void* self) {
    const Registers& r = static_cast<StackWalker*>(self)->registers_;
    const std::array<std::uint64_t, 17> in_dwarf_order{r.rax, r.rdx, r.rcx, r.rbx, r.rsi, r.rdi,
                                                       r.rbp, r.rsp, r.r8,  r.r9,  r.r10, r.r11,
                                                       r.r12, r.r13, r.r14, r.r15, r.rip};
    return Libdw::loaded().dwfl_thread_state_registers(unwinder, 0, in_dwarf_order.size(),
                                                       in_dwarf_order.data());
  }

  // Returns 0 to go on. A return address is moved back into its call, which has the right line.
  static int visit(Libdw::Level* level, void* self) {
    StackWalker& walker = *static_cast<StackWalker*>(self);
    std::uint64_t address = 0;
    bool is_interrupted = false;
    if (!walker.dw_.dwfl_frame_pc(level, &address, &is_interrupted)) return 1;
    if (!is_interrupted) --address;
    if (!walker.addresses_.empty() && walker.code_at(address) == nullptr) return 1;
    walker.addresses_.push_back(address);
    return walker.addresses_.size() < most_levels ? 0 : 1;
  }

  void add_frames(Address address, std::vector<Frame>& frames) const {
    Frame frame;
    const Mapping* const code = code_at(address);
    if (code == nullptr || !code->has_file()) return frames.push_back(frame);
    frame.module = file_name_in(code->path);
    frame.offset = address - code->start + code->offset;
    Libdw::Module* const module = dw_.dwfl_addrmodule(session_.get(), address);
    std::uint64_t bias = 0, offset = 0;
    if (module == nullptr || dw_.dwfl_module_getelf(module, &bias) == nullptr)
      return frames.push_back(frame);
    frame.offset = address - bias;
    if (Libdw::Line* const line = dw_.dwfl_module_getsrc(module, address)) {
      int number = 0;
      const char* const file = dw_.dwfl_lineinfo(line, nullptr, &number, nullptr, nullptr, nullptr);
      set_source(frame, file, static_cast<std::uint64_t>(number));
    }
    add_inlined(module, address, frame, frames);
    Elf64_Sym symbol{};
    const char* const name =
        dw_.dwfl_module_addrinfo(module, address, &offset, &symbol, nullptr, nullptr, nullptr);
    // In a stripped file, the nearest symbol usually belongs to another function.
    frame.function = name != nullptr && offset < symbol.st_size ? function_name(name) : "";
    frames.push_back(frame);
  }

  // Leaves `frame` at the place where the outermost of these functions was inlined.
  void add_inlined(Libdw::Module* module, Address address, Frame& frame,
                   std::vector<Frame>& frames) const {
    std::uint64_t bias = 0;
    Libdw::Entry* const unit = dw_.dwfl_module_addrdie(module, address, &bias);
    Libdw::Entry *innermost = nullptr, *scopes = nullptr;
    if (unit == nullptr || dw_.dwarf_getscopes(unit, address - bias, &innermost) <= 0) return;
    const std::unique_ptr<Libdw::Entry, FreeMemory> frees_innermost(innermost);
    const int count = dw_.dwarf_getscopes_die(innermost, &scopes);
    if (count <= 0) return;
    const std::unique_ptr<Libdw::Entry, FreeMemory> frees_scopes(scopes);
    Libdw::Files* files = nullptr;
    if (dw_.dwarf_getsrcfiles(unit, &files, nullptr) != 0) return;
    for (Libdw::Entry* scope = scopes; scope != scopes + count; ++scope) {
      const int tag = dw_.dwarf_tag(scope);
      if (tag == subprogram_tag) return;
      if (tag != inlined_subroutine_tag) continue;
      const char* const name = dw_.dwarf_diename(scope);
      frame.function = name == nullptr ? "" : name;
      frames.push_back(frame);
      const std::uint64_t file = number_of(scope, call_file_attribute);
      set_source(frame, dw_.dwarf_filesrc(files, file, nullptr, nullptr),
                 number_of(scope, call_line_attribute));
    }
  }

  // 0 if the entry lacks the attribute.
  [[nodiscard]] std::uint64_t number_of(Libdw::Entry* entry, unsigned name) const {
    Libdw::Attribute attribute{};
    std::uint64_t value = 0;
    return dw_.dwarf_formudata(dw_.dwarf_attr(entry, name, &attribute), &value) == 0 ? value : 0;
  }

  const Libdw& dw_ = Libdw::loaded();
  const Tracee& thread_;
  Registers registers_;
  const std::vector<Mapping> mappings_ = mappings_of(thread_);
  // This search for debug information looks only at local files. The standard one may download.
  const Libdw::FileCallbacks files_{nullptr, dw_.dwfl_build_id_find_debuginfo, nullptr, nullptr};
  const std::unique_ptr<Libdw::Session, void (*)(Libdw::Session*)> session_{dw_.dwfl_begin(&files_),
                                                                            dw_.dwfl_end};
  std::vector<Address> addresses_;
};

}  // namespace

StackWalk walk_stack(const Tracee& thread, const Registers& registers) {
  if (!Libdw::loaded().problem.empty()) return {.problem = Libdw::loaded().problem};
  return StackWalker(thread, registers).walk();
}

}  // namespace lockstep::sim::supervisor

#endif
