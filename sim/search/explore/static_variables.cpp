#include "sim/search/explore/static_variables.hpp"

#include <cxxabi.h>
#include <link.h>

#include <bit>
#include <cstdlib>
#include <fstream>
#include <map>
#include <span>
#include <string_view>

namespace lockstep::sim::explore {
namespace {

constexpr std::size_t max_variable_bytes = 16 << 10;  // larger ones would slow down every step

using ElfHeader = ElfW(Ehdr);
using ElfSection = ElfW(Shdr);
using ElfSymbol = ElfW(Sym);
using Memory = std::span<const unsigned char>;

struct StaticVariable {
  std::string name;
  Memory memory;
  const unsigned char* guard = nullptr;  // the compiler sets this byte after the initialisation
};

// Empty if the file is too short.
template <class T>
std::vector<T> read_table(std::ifstream& file, std::uint64_t offset, std::uint64_t bytes) {
  std::vector<T> table(bytes / sizeof(T));
  file.seekg(static_cast<std::streamoff>(offset));
  file.read(reinterpret_cast<char*>(table.data()),
            static_cast<std::streamsize>(table.size() * sizeof(T)));
  if (!file) table.clear();
  return table;
}

std::uintptr_t load_address() {
  std::uintptr_t address = 0;
  const auto take_first = [](dl_phdr_info* object, std::size_t, void* into) {
    *static_cast<std::uintptr_t*>(into) = object->dlpi_addr;
    return 1;  // the first object is the program
  };
  dl_iterate_phdr(take_first, &address);
  return address;
}

// The objects in .data and .bss, by their mangled names.
std::multimap<std::string, Memory> writable_objects() {
  std::ifstream file("/proc/self/exe", std::ios::binary);
  const auto header = read_table<ElfHeader>(file, 0, sizeof(ElfHeader));
  if (header.empty()) return {};
  const auto sections =
      read_table<ElfSection>(file, header[0].e_shoff, header[0].e_shnum * sizeof(ElfSection));
  const auto string_at = [&](std::size_t table, std::uint64_t offset) {
    std::string text;
    file.seekg(static_cast<std::streamoff>(sections.at(table).sh_offset + offset));
    std::getline(file, text, '\0');
    return text;
  };
  std::vector<bool> is_writable;
  for (const ElfSection& section : sections) {
    const std::string name = string_at(header[0].e_shstrndx, section.sh_name);
    is_writable.push_back(name == ".data" || name == ".bss");
  }
  const std::uintptr_t base = load_address();
  std::multimap<std::string, Memory> objects;
  for (const ElfSection& table : sections) {
    if (table.sh_type != SHT_SYMTAB) continue;
    for (const ElfSymbol& symbol : read_table<ElfSymbol>(file, table.sh_offset, table.sh_size)) {
      if (ELF64_ST_TYPE(symbol.st_info) != STT_OBJECT || symbol.st_shndx >= sections.size())
        continue;
      if (!is_writable[symbol.st_shndx]) continue;
      objects.emplace(
          string_at(table.sh_link, symbol.st_name),
          Memory(reinterpret_cast<const unsigned char*>(base + symbol.st_value), symbol.st_size));
    }
  }
  return objects;
}

std::string demangled(const std::string& symbol) {
  if (!symbol.starts_with("_Z")) return symbol;
  char* const text = abi::__cxa_demangle(symbol.c_str(), nullptr, nullptr, nullptr);
  std::string name = text == nullptr ? symbol : text;
  std::free(text);
  return name;
}

bool belongs_to_a_library(std::string_view name) {
  for (const char* prefix : {"__", "DW.", "guard variable", "reference temporary", "std::", "fmt::",
                             "nlohmann::", "boost::", "doctest::", "lockstep::sim::"}) {
    if (name.starts_with(prefix)) return true;
  }
  return false;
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

}  // namespace lockstep::sim::explore
