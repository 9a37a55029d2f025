// Names of files and the words in them. A name is a path below the shared folder, "films/a.mp4", of
// which no part is empty or begins with a dot, so that none leads out of that folder.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace lockstep::flood {

// Why it is no name of a file, or nothing.
[[nodiscard]] std::string_view refusal_of_name(std::string_view name);

[[nodiscard]] inline bool is_in_subfolder(std::string_view name) {
  return name.find('/') != std::string_view::npos;
}
// What follows the last slash.
[[nodiscard]] inline std::string_view without_folders(std::string_view name) {
  return name.substr(name.rfind('/') + 1);
}
// Whether `asked` is that name, with its folders or without, whatever the case.
[[nodiscard]] bool answers_to(std::string_view name, std::string_view asked);

// Runs of letters, digits and bytes beyond ASCII, with their case folded; sorted, each once.
[[nodiscard]] std::vector<std::string> words_of(std::string_view text);

}  // namespace lockstep::flood
