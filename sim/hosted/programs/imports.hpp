// Finds the files of its own project that a script imports. It reads the text, and runs nothing.
#pragma once

#include <filesystem>
#include <functional>
#include <optional>
#include <string>
#include <vector>

namespace lockstep::sim::programs {

// Gives the real path of a file or folder that is named relative to the scenario, if it exists.
using FindBeside = std::function<std::optional<std::string>(const std::filesystem::path&)>;

[[nodiscard]] bool is_python_file(const std::filesystem::path& file);
// The file or package in `folder` that Python finds for a name such as "app.main".
[[nodiscard]] std::optional<std::filesystem::path> python_module(
    const std::filesystem::path& folder, const std::string& name, const FindBeside& find);

// The files and folders that `file` needs, relative to the scenario as it is. `script` is the file
// that the command names. A file of another language needs none.
[[nodiscard]] std::vector<std::filesystem::path> imports_of(const std::filesystem::path& file,
                                                            const std::string& source,
                                                            const std::filesystem::path& script,
                                                            const FindBeside& find);

}  // namespace lockstep::sim::programs
