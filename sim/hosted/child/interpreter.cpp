#include "sim/hosted/child/interpreter.hpp"

#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <stdexcept>
#include <system_error>

#include "sim/base/process/programs.hpp"
#include "sim/hosted/child/embedded.hpp"

namespace lockstep::child {
namespace {

std::string variable_or(const char* name, const char* otherwise) {
  const char* const value = std::getenv(name);
  return value != nullptr && *value != '\0' ? value : otherwise;
}

std::string interpreter() { return variable_or("LOCKSTEP_PYTHON", "python3"); }

bool is_own_folder(const std::filesystem::path& path) {
  struct stat status {};
  return stat(path.c_str(), &status) == 0 && S_ISDIR(status.st_mode) && status.st_uid == geteuid();
}

// In order of preference. Under sudo, the home folder may be another user's, who could not remove
// what we create there.
std::vector<std::filesystem::path> cache_folders() {
  std::vector<std::filesystem::path> folders;
  std::filesystem::path cache = variable_or("XDG_CACHE_HOME", "");
  if (!cache.is_absolute()) cache = std::filesystem::path(variable_or("HOME", "")) / ".cache";
  if (cache.is_absolute()) {
    if (is_own_folder(cache) ||
        (is_own_folder(cache.parent_path()) &&
         (mkdir(cache.c_str(), 0700) == 0 || errno == EEXIST) && is_own_folder(cache)))
      folders.push_back(cache / "lockstep-python");
  }
  for (const std::string& shared :
       {std::string("/tmp"), variable_or("TMPDIR", ""), std::string("/dev/shm")}) {
    if (shared.starts_with('/'))
      folders.emplace_back(fmt::format("{}/lockstep-python-{}", shared, geteuid()));
  }
  return folders;
}

// Python will execute the folder's files, so no other user may be able to replace them.
void make_private_folder(const std::filesystem::path& path) {
  struct stat status {};
  if ((mkdir(path.c_str(), 0700) != 0 && errno != EEXIST) || lstat(path.c_str(), &status) != 0)
    throw std::system_error(errno, std::generic_category());
  if (!S_ISDIR(status.st_mode) || status.st_uid != geteuid() || (status.st_mode & 077) != 0)
    throw std::system_error(std::make_error_code(std::errc::operation_not_permitted));
}

bool has_text(const std::filesystem::path& path, std::string_view text) {
  std::ifstream file(path, std::ios::binary);
  std::string found(text.size() + 1, '\0');
  file.read(found.data(), static_cast<std::streamsize>(found.size()));
  found.resize(static_cast<std::size_t>(file.gcount()));
  return file.is_open() && found == text;
}

// Other processes, also on other hosts, may read or replace the file at the same time.
void replace_text(const std::filesystem::path& path, std::string_view text) {
  std::filesystem::create_directories(path.parent_path());
  std::string partial = path.string() + ".XXXXXX";
  const int file = mkstemp(partial.data());
  if (file < 0) throw std::system_error(errno, std::generic_category());
  errno = ENOSPC;  // the reason for a short write, which sets none
  const bool is_whole = write(file, text.data(), text.size()) == std::ssize(text);
  if (close(file) == 0 && is_whole && rename(partial.c_str(), path.c_str()) == 0) return;
  const int reason = errno;
  unlink(partial.c_str());
  throw std::system_error(reason, std::generic_category());
}

// Compares every file each time, because a cleaner of old files may have removed some.
std::filesystem::path unpack_package() {
  std::string failures;
  for (const std::filesystem::path& cache : cache_folders()) {
    try {
      make_private_folder(cache);
      std::filesystem::path folder = cache / python_files_hash;
      for (const PythonFile& file : python_files) {
        if (!has_text(folder / file.path, file.text)) replace_text(folder / file.path, file.text);
      }
      return folder;
    } catch (const std::system_error& error) {
      failures += fmt::format("{}: {}; ", cache.string(), error.code().message());
    }
  }
  throw std::runtime_error("cannot unpack Lockstep's Python package: " + failures +
                           "set XDG_CACHE_HOME to a writable folder of your own");
}

}  // namespace

bool has_interpreter() {
  const std::string name = interpreter();
  if (name.find('/') == std::string::npos) return is_in_path(name);
  return access(name.c_str(), X_OK) == 0 && std::filesystem::is_regular_file(name);
}

std::string native_module() {
  const std::string path = variable_or("LOCKSTEP_NATIVE", "");
  return path.empty() ? find_module("lockstep-python.so").value_or("off") : path;
}

std::vector<std::string> interpreter_command(const std::string& protocol) {
  if (has_interpreter())
    return {interpreter(), "-B", unpack_package() / "_lockstep_start.py", protocol};
  if (interpreter() == "python3") throw std::runtime_error("python3 is not in PATH; install it");
  throw std::runtime_error("LOCKSTEP_PYTHON names " + interpreter() +
                           ", which cannot be run; name a Python interpreter, or unset it");
}

}  // namespace lockstep::child
