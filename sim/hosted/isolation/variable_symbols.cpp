#include "sim/hosted/isolation/variable_symbols.hpp"

#include <link.h>

#include <algorithm>
#include <cstring>
#include <fstream>
#include <string_view>

namespace lockstep::hosted {
namespace {

using ElfHeader = ElfW(Ehdr);
using ElfSection = ElfW(Shdr);
using ElfSymbol = ElfW(Sym);

class ElfFile {
 public:
  explicit ElfFile(const std::string& path) : file_(path, std::ios::binary | std::ios::ate) {
    if (file_) size_ = static_cast<std::uint64_t>(file_.tellg());
  }

  // Empty if the file is too short.
  template <class T>
  std::vector<T> table(std::uint64_t offset, std::uint64_t bytes) {
    if (offset > size_ || bytes > size_ - offset) return {};
    std::vector<T> items(bytes / sizeof(T));
    file_.seekg(static_cast<std::streamoff>(offset));
    file_.read(reinterpret_cast<char*>(items.data()),
               static_cast<std::streamsize>(items.size() * sizeof(T)));
    if (!file_) items.clear();
    return items;
  }

  std::string text(const ElfSection& strings, std::uint64_t offset) {
    std::string found;
    file_.seekg(static_cast<std::streamoff>(strings.sh_offset + offset));
    std::getline(file_, found, '\0');
    return found;
  }

 private:
  std::ifstream file_;
  std::uint64_t size_ = 0;
};

bool holds_variables(std::string_view section) {
  return section == ".data" || section == ".bss" || section == ".tdata" || section == ".tbss" ||
         section == ".noptrdata" || section == ".noptrbss";
}

// The symbols of C code in a Go program have no package. Those of cgo itself begin with "_".
bool is_own_go_variable(std::string_view name) {
  constexpr std::string_view packages =
      " archive bufio bytes cmp compress container context crypto database debug embed encoding"
      " errors expvar flag fmt go hash html image index internal io iter lockstep log maps math"
      " mime net os path plugin reflect regexp runtime slices sort strconv strings sync syscall"
      " testing text time type unicode unique vendor weak ";
  const bool is_generated = name.starts_with('_') || name.starts_with('$') ||
                            name.find("..") != name.npos || name.find(':') != name.npos;
  const std::size_t slash = name.find('/');
  const std::string root(name.substr(0, slash != name.npos ? slash : name.find('.')));
  return !is_generated && packages.find(' ' + root + ' ') == packages.npos;
}

}  // namespace

std::vector<VariableSymbol> variable_symbols(const std::string& path) {
  ElfFile file(path);
  const auto header = file.table<ElfHeader>(0, sizeof(ElfHeader));
  if (header.empty() || std::memcmp(header[0].e_ident, ELFMAG, SELFMAG) != 0 ||
      header[0].e_shentsize != sizeof(ElfSection))
    return {};
  const auto sections =
      file.table<ElfSection>(header[0].e_shoff, header[0].e_shnum * sizeof(ElfSection));
  if (header[0].e_shstrndx >= sections.size()) return {};
  std::vector<bool> is_writable;
  is_writable.reserve(sections.size());
  for (const ElfSection& section : sections)
    is_writable.push_back(
        holds_variables(file.text(sections[header[0].e_shstrndx], section.sh_name)));
  std::vector<VariableSymbol> variables;
  for (const ElfSection& table : sections) {
    if (table.sh_type != SHT_SYMTAB || table.sh_link >= sections.size()) continue;
    for (const ElfSymbol& symbol : file.table<ElfSymbol>(table.sh_offset, table.sh_size)) {
      const unsigned type = ELF64_ST_TYPE(symbol.st_info);
      if ((type != STT_OBJECT && type != STT_TLS) || symbol.st_shndx >= sections.size() ||
          !is_writable[symbol.st_shndx])
        continue;
      variables.push_back({file.text(sections[table.sh_link], symbol.st_name), symbol.st_value,
                           symbol.st_size, type == STT_TLS});
    }
  }
  return variables;
}

std::optional<std::vector<std::string>> go_variables(const std::vector<VariableSymbol>& symbols) {
  const auto is_runtime = [](const VariableSymbol& one) { return one.name == "runtime.m0"; };
  if (std::none_of(symbols.begin(), symbols.end(), is_runtime)) return std::nullopt;
  std::vector<std::string> names;
  for (const VariableSymbol& symbol : symbols) {
    if (is_own_go_variable(symbol.name)) names.push_back(symbol.name);
  }
  std::sort(names.begin(), names.end());
  std::stable_partition(names.begin(), names.end(),
                        [](const std::string& name) { return name.starts_with("main."); });
  return names;
}

}  // namespace lockstep::hosted
