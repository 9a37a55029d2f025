// The writable variables in a program's ELF symbol table.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace lockstep::hosted {

struct VariableSymbol {
  std::string name;  // as the linker spells it
  std::uint64_t address = 0, size = 0;
  bool is_thread_local = false;
};

// Empty if the file is stripped, or is no ELF file for this kind of processor.
[[nodiscard]] std::vector<VariableSymbol> variable_symbols(const std::string& path);

// The package variables outside Go's standard library and Lockstep's package, with those of `main`
// first. Nothing unless the symbols are those of a Go program.
[[nodiscard]] std::optional<std::vector<std::string>> go_variables(
    const std::vector<VariableSymbol>& symbols);

}  // namespace lockstep::hosted
