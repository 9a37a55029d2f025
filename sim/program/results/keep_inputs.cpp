#include "sim/program/results/keep_inputs.hpp"

#include "sim/program/common/whole_files.hpp"
#include "sim/program/results/results.hpp"
#include "sim/scenario/read_files.hpp"

namespace lockstep::sim {

namespace fs = std::filesystem;

void keep_inputs(const fs::path& folder, const Scenario& scenario) {
  for (const ReadFile& file : files_read_by(scenario)) {
    const fs::path copy = folder / inputs_name / file.name;
    if (fs::exists(copy)) continue;
    require_writable(copy.parent_path());
    write_whole(copy, file.content);
    if (file.executable) fs::permissions(copy, fs::perms::owner_exec, fs::perm_options::add);
  }
}

}  // namespace lockstep::sim
