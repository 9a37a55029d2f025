#include "sim/base/process/programs.hpp"

#include <dlfcn.h>
#include <sys/mman.h>
#include <sysexits.h>
#include <unistd.h>

#include <cerrno>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <filesystem>
#include <span>
#include <sstream>
#include <stdexcept>

namespace lockstep {

ScratchFile::ScratchFile(const std::string& content)
    : file_(memfd_create("lockstep", MFD_CLOEXEC)) {
  std::size_t done = 0;
  while (file_ >= 0 && done < content.size()) {
    const ssize_t wrote = write(file_, content.data() + done, content.size() - done);
    if (wrote < 0 && errno == EINTR) continue;
    if (wrote <= 0) break;
    done += static_cast<std::size_t>(wrote);
  }
  if (file_ >= 0 && done == content.size()) {
    lseek(file_, 0, SEEK_SET);
    return;
  }
  const std::string why = std::strerror(errno);
  if (file_ >= 0) close(file_);
  throw std::runtime_error("cannot make a file in memory: " + why);
}

ScratchFile::~ScratchFile() { close(file_); }

std::string ScratchFile::content() const {
  std::string text;
  char buffer[65536];
  for (;;) {
    const ssize_t got = pread(file_, buffer, sizeof buffer, static_cast<off_t>(text.size()));
    if (got < 0 && errno == EINTR) continue;
    if (got <= 0) return text;
    text.append(buffer, static_cast<std::size_t>(got));
  }
}

Finished run_tool(std::vector<std::string> words, const std::string& input) {
  const ScratchFile in(input), out, err;
  Child tool(std::move(words), {in.descriptor(), out.descriptor(), err.descriptor()});
  const End end = tool.wait();
  return {end, out.content(), err.content()};
}

std::string output_of_self(const std::vector<std::string>& arguments) {
  std::vector<std::string> words{"/proc/self/exe"};
  words.insert(words.end(), arguments.begin(), arguments.end());
  const ScratchFile in, out;  // with an empty input, the process stops at no breakpoint
  Child(std::move(words), {.in = in.descriptor(), .out = out.descriptor()}).wait();
  return out.content();
}

bool is_in_path(const std::string& tool) {
  const char* path = std::getenv("PATH");
  std::istringstream folders(path != nullptr ? path : "/usr/bin:/bin");
  std::string folder;
  while (std::getline(folders, folder, ':')) {
    if (access((folder + "/" + tool).c_str(), X_OK) == 0) return true;
  }
  return false;
}

void require_runnable(const std::string& path) {
  if (access(path.c_str(), X_OK) != 0)
    throw std::runtime_error(path + ": cannot be run: " + std::strerror(errno) +
                             "; build it first");
}

void set_up(Prerequisite kind, const std::string& name) {
  // lockstepd would take a variable that starts with LOCKSTEP_ for a configuration key.
  const char* script = std::getenv("_LOCKSTEP_SET_UP");
  if (script == nullptr) return;
  const char* flag = kind == Prerequisite::program ? "--set-up-program" : "--set-up-packages";
  std::fflush(nullptr);
  if (Child(std::vector<std::string>{script, flag, name}).wait() != End{}) _exit(EX_SOFTWARE);
}

std::string own_path() { return std::filesystem::read_symlink("/proc/self/exe").string(); }

std::string sibling(const std::string& name) {
  set_up(Prerequisite::program, name);
  return (std::filesystem::path(own_path()).parent_path() / name).string();
}

int become_sibling(std::vector<std::string> words) {
  const std::string path = sibling(words.at(0));
  std::vector<char*> pointers;
  for (auto& word : words) pointers.push_back(word.data());
  pointers.push_back(nullptr);
  std::fflush(nullptr);
  execv(path.c_str(), pointers.data());
  std::fprintf(stderr, "%s: cannot be run: %s; build it (LOCKSTEP_NODE=ON)\n", path.c_str(),
               std::strerror(errno));
  return EX_SOFTWARE;
}

// Also searches the program's library path. dlopen() would search the RUNPATH of its caller, and in
// a sanitized program the caller is the sanitizer's library.
std::optional<std::string> find_module(const std::string& name) {
  const std::filesystem::path own = std::filesystem::path(own_path()).parent_path();
  std::vector<std::filesystem::path> folders{own, own.parent_path() / "lib/lockstep"};
#ifdef __GLIBC__
  void* const program = dlopen(nullptr, RTLD_LAZY);
  if (Dl_serinfo header{}; dlinfo(program, RTLD_DI_SERINFOSIZE, &header) == 0) {
    std::vector<Dl_serinfo> buffer(header.dls_size / sizeof(header) + 1, header);
    if (dlinfo(program, RTLD_DI_SERINFO, buffer.data()) == 0) {
      for (const Dl_serpath& folder : std::span(+buffer.front().dls_serpath, header.dls_cnt))
        folders.emplace_back(folder.dls_name);
    }
  }
#endif
  for (const std::filesystem::path& folder : folders) {
    if (access((folder / name).c_str(), R_OK) == 0) return folder / name;
  }
  return std::nullopt;
}

std::string shell_word(const std::string& text) {
  std::string quoted = "'";
  for (const char c : text) quoted += c == '\'' ? std::string("'\\''") : std::string(1, c);
  return quoted + "'";
}

}  // namespace lockstep
