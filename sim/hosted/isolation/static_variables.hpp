// A snapshot of this program's static variables, apart from those of the simulator and the standard
// library. They are found in the ELF symbol table, so a stripped program has none. The snapshot
// omits thread-local and very large variables, and the memory to which a variable points.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace lockstep::hosted {

class StaticVariables {
 public:
  StaticVariables();

  // The name of a variable that has changed since the snapshot, or an empty string. The
  // initialisation of a function's static variable is not a change.
  [[nodiscard]] std::string first_changed() const;
  // Those of variables_of_author() that have changed or have been initialised since the snapshot.
  [[nodiscard]] std::vector<std::string> changed_by_author() const;

 private:
  std::vector<std::uint64_t> hashes_;  // 0 if the variable is not initialised yet
};

// The names of the variables that may belong to a protocol, also the thread-local and the large
// ones. Nothing if the program is stripped.
[[nodiscard]] const std::optional<std::vector<std::string>>& variables_of_author();

}  // namespace lockstep::hosted
