// Python sources that are compiled into the program (embed.cmake).
#pragma once

#include <span>
#include <string_view>

namespace lockstep::child {

struct PythonFile {
  std::string_view path;  // below sdk/python
  std::string_view text;
};

// The package `lockstep` without its plots, and the modules beside it.
extern const std::span<const PythonFile> python_files;
extern const char python_files_hash[];  // of their paths and texts, in hexadecimal

extern const char python_example[];  // the ring election, for `bench sim`

// Released names for the texts of single files.
extern const char python_library[];  // lockstep_machine.py
extern const char python_inspector[];
extern const char python_debugger[];
extern const char python_mailbox[];
extern const char python_reuse[];
extern const char python_determinism[];

}  // namespace lockstep::child
