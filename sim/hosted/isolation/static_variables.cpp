#include "sim/hosted/isolation/static_variables.hpp"

#include <cxxabi.h>
#include <link.h>

#include <algorithm>
#include <bit>
#include <cstdlib>
#include <map>
#include <span>
#include <string_view>

#include "sim/hosted/isolation/variable_symbols.hpp"

namespace lockstep::hosted {
namespace {

constexpr std::size_t max_variable_bytes = 16 << 10;  // larger ones would slow down every step

using VariableBytes = std::span<const unsigned char>;

struct StaticVariable {
  std::string name;
  VariableBytes memory;
  const unsigned char* guard = nullptr;  // the compiler sets this byte after the initialisation
};

std::uintptr_t load_address() {
  std::uintptr_t address = 0;
  const auto take_first = [](dl_phdr_info* object, std::size_t, void* into) {
    *static_cast<std::uintptr_t*>(into) = object->dlpi_addr;
    return 1;  // the first object is the program
  };
  dl_iterate_phdr(take_first, &address);
  return address;
}

const std::vector<VariableSymbol>& own_symbols() {
  static const std::vector<VariableSymbol> symbols = variable_symbols("/proc/self/exe");
  return symbols;
}

// By their mangled names.
std::multimap<std::string, VariableBytes> writable_objects() {
  const std::uintptr_t base = load_address();
  std::multimap<std::string, VariableBytes> objects;
  for (const VariableSymbol& symbol : own_symbols()) {
    if (symbol.is_thread_local) continue;
    const auto* first = reinterpret_cast<const unsigned char*>(base + symbol.address);
    objects.emplace(symbol.name, VariableBytes(first, symbol.size));
  }
  return objects;
}

std::string demangled(const std::string& symbol) {
  if (!symbol.starts_with("_Z")) return symbol;
  const std::string mangled = symbol.substr(0, symbol.find('.'));  // an optimiser adds suffixes
  char* const text = abi::__cxa_demangle(mangled.c_str(), nullptr, nullptr, nullptr);
  std::string name = text == nullptr ? symbol : text;
  std::free(text);
  constexpr std::string_view tag = "[abi:cxx11]";
  for (std::size_t at = name.find(tag); at != name.npos; at = name.find(tag))
    name.erase(at, tag.size());
  return name;
}

bool belongs_to_a_library(std::string_view name) {
  for (const char* prefix : {"__", "DW.", "guard variable", "reference temporary", "std::", "fmt::",
                             "nlohmann::", "boost::", "doctest::", "rc::", "lockstep::sim::"}) {
    if (name.starts_with(prefix)) return true;
  }
  return false;
}

// libgcov has a few static variables without a prefix. Only a program for `fuzz --coverage` has it.
bool belongs_to_gcov(std::string_view name) {
  if (name != "fn_buffer" && !name.starts_with("list_sizes.") &&
      !name.starts_with("list_size_length."))
    return false;
  return std::ranges::count(own_symbols(), "__gcov_root", &VariableSymbol::name) > 0;
}

// A name that is missing here only costs the time to test a protocol that has no variables.
bool belongs_to_the_author(std::string_view name) {
  for (const char* prefix : {"lockstep::allocator::", "lockstep::author::", "lockstep::byzantine::",
                             "lockstep::child::", "lockstep::hosted::", "lockstep::kv::",
                             "lockstep::pbft::built_in::", "lockstep::real::", "completed."}) {
    if (name.starts_with(prefix)) return false;
  }
  return !belongs_to_a_library(name) && !belongs_to_gcov(name) && name.find("@GLIBC") == name.npos;
}

std::vector<StaticVariable> find_variables() {
  const auto objects = writable_objects();
  std::vector<StaticVariable> variables;
  for (const auto& [symbol, memory] : objects) {
    StaticVariable variable{demangled(symbol), memory};
    if (memory.size() > max_variable_bytes || belongs_to_a_library(variable.name)) continue;
    if (symbol.starts_with("_Z")) {
      const std::string guard = "_ZGV" + symbol.substr(2);
      if (objects.count(guard) > 1)
        continue;  // several files use the name, so the guard is unknown
      if (objects.contains(guard)) variable.guard = objects.find(guard)->second.data();
    }
    variables.push_back(std::move(variable));
  }
  return variables;
}

const std::vector<StaticVariable>& watched_variables() {
  static const std::vector<StaticVariable> variables = find_variables();
  return variables;
}

// The size of a symbol may include the padding that AddressSanitizer adds.
[[gnu::no_sanitize_address]] std::uint64_t content_hash(const StaticVariable& variable) {
  if (variable.guard != nullptr && *variable.guard == 0) return 0;
  constexpr std::uint64_t odd = 0x9E3779B97F4A7C15u;
  const unsigned char* next = variable.memory.data();
  const unsigned char* const end = next + variable.memory.size();
  std::uint64_t hash = odd;
  for (std::uint64_t word = 0; end - next >= 8; next += 8) {
    __builtin_memcpy(&word, next, 8);
    hash = std::rotl((hash ^ word) * odd, 32);
  }
  for (; next != end; ++next) hash = (hash ^ *next) * odd;
  return hash | 1;
}

}  // namespace

StaticVariables::StaticVariables() {
  hashes_.reserve(watched_variables().size());
  for (const StaticVariable& variable : watched_variables())
    hashes_.push_back(content_hash(variable));
}

std::string StaticVariables::first_changed() const {
  const auto& variables = watched_variables();
  for (std::size_t i = 0; i < variables.size(); ++i) {
    if (hashes_[i] != 0 && hashes_[i] != content_hash(variables[i])) return variables[i].name;
  }
  return {};
}

std::vector<std::string> StaticVariables::changed_by_author() const {
  const auto& variables = watched_variables();
  std::vector<std::string> names;
  for (std::size_t i = 0; i < variables.size(); ++i) {
    if (hashes_[i] != content_hash(variables[i]) && belongs_to_the_author(variables[i].name))
      names.push_back(variables[i].name);
  }
  return names;
}

const std::optional<std::vector<std::string>>& variables_of_author() {
  static const auto names = []() -> std::optional<std::vector<std::string>> {
    if (own_symbols().empty()) return std::nullopt;
    std::vector<std::string> found;
    for (const VariableSymbol& symbol : own_symbols()) {
      std::string name = demangled(symbol.name);
      const bool is_registration = symbol.size == 1 && name.ends_with("_registration");
      if (symbol.size > 0 && !is_registration && belongs_to_the_author(name))
        found.push_back(std::move(name));
    }
    std::sort(found.begin(), found.end());
    return found;
  }();
  return names;
}

}  // namespace lockstep::hosted
