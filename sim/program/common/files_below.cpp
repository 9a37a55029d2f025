#include "sim/program/common/files_below.hpp"

#include <algorithm>

#include "sim/program/results/tables/compared_run.hpp"

namespace lockstep::sim {

namespace fs = std::filesystem;

std::vector<std::string> files_below(const fs::path& folder) {
  std::vector<std::string> names;
  std::error_code error;
  for (fs::recursive_directory_iterator it(folder, error), end; !error && it != end;
       it.increment(error)) {
    if (it->is_symlink() || !it->is_directory())
      names.push_back(it->path().lexically_relative(folder));
  }
  if (error)
    throw NoRun(folder.string() + ": cannot be listed completely: " + error.message() +
                "; check its permissions");
  std::sort(names.begin(), names.end());
  return names;
}

}  // namespace lockstep::sim
