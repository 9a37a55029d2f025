// Programs: where they are, and running one to its end.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "sim/base/process/child.hpp"

namespace lockstep {

// A file in memory, for what a process reads or writes: unlike a pipe it is never full, so nobody
// waits for anybody.
class ScratchFile {
 public:
  explicit ScratchFile(const std::string& content = "");  // throws std::runtime_error
  ~ScratchFile();
  ScratchFile(const ScratchFile&) = delete;
  ScratchFile& operator=(const ScratchFile&) = delete;
  [[nodiscard]] int descriptor() const { return file_; }
  [[nodiscard]] std::string content() const;

 private:
  int file_ = -1;
};

struct Finished {
  End end;
  std::string out, err;
};
// A tool, with `input` on its stdin, to its end. Throws std::runtime_error when no process can be
// started.
[[nodiscard]] Finished run_tool(std::vector<std::string> words, const std::string& input = "");

// What this program prints on stdout with these arguments, in another process; its stderr is ours.
[[nodiscard]] std::string output_of_self(const std::vector<std::string>& arguments);

[[nodiscard]] bool is_in_path(const std::string& tool);
// Throws std::runtime_error with a sentence when there is no such program.
void require_runnable(const std::string& path);

enum class Prerequisite { program, packages };
// If ./lockstep started this process, asks that script to build a program or to install a group of
// tools/packages.txt, and otherwise does nothing. If the script fails, it has printed the reason,
// and this process exits with code 70.
void set_up(Prerequisite kind, const std::string& name);

[[nodiscard]] std::string own_path();
// The path of the program of that name beside this one, after set_up().
[[nodiscard]] std::string sibling(const std::string& name);
// Becomes the program words[0] that stands beside this one. Returns only when that cannot be: the
// exit code, after a line on stderr.
[[nodiscard]] int become_sibling(std::vector<std::string> words);

// The path of a shared library that is built and installed with the programs.
[[nodiscard]] std::optional<std::string> find_module(const std::string& name);

// In single quotes, for a shell.
[[nodiscard]] std::string shell_word(const std::string& text);

}  // namespace lockstep
