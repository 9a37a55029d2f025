// A finding names its project's files by paths such as "../../../ring.py". It must still find them
// after a user has moved it to another folder of the project.
#pragma once

#include <filesystem>
#include <string_view>
#include <vector>

namespace lockstep::sim {

// Whether a program's argument begins with "./" or "../", and so names a file from the scenario.
[[nodiscard]] inline bool is_explicitly_relative(std::string_view word) {
  return word.starts_with("./") || word.starts_with("../");
}

// For "../../a", this returns "./a" and "./../a". Such paths never lead further up than `path`
// does.
[[nodiscard]] inline std::vector<std::filesystem::path> with_fewer_steps_up(
    const std::filesystem::path& path) {
  std::vector<std::filesystem::path> paths;
  std::filesystem::path up = ".";
  auto part = path.begin();
  for (; part != path.end() && *part == ".."; ++part, up /= "..") paths.push_back(up);
  for (; part != path.end(); ++part) {
    for (std::filesystem::path& one : paths) one /= *part;
  }
  return paths;
}

}  // namespace lockstep::sim
