#include "sim/program/bundle/archive.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <cerrno>
#include <cstdlib>
#include <cstring>
#include <set>
#include <sstream>

#include "sim/base/process/programs.hpp"
#include "sim/program/common/interrupts.hpp"
#include "sim/program/results/results.hpp"
#include "sim/program/results/tables/compared_run.hpp"
#include "sim/program/sweep/engines.hpp"

namespace lockstep::sim {
namespace {

namespace fs = std::filesystem;

constexpr const char* top_folder = "lockstep-bundle";

// A folder beside what is being made, so that a rename finishes it; gone after Ctrl-C as well.
class Workplace {
 public:
  explicit Workplace(const fs::path& made) : made_(made) {
    require_writable(fs::absolute(made).parent_path());
    std::string name = fs::absolute(made).string() + ".partial-XXXXXX";
    if (mkdtemp(name.data()) == nullptr) fail(std::strerror(errno));
    path_ = name;
  }
  ~Workplace() {
    std::error_code ignored;  // what stays has an honest name
    fs::remove_all(path_, ignored);
  }
  Workplace(const Workplace&) = delete;
  Workplace& operator=(const Workplace&) = delete;

  [[nodiscard]] const fs::path& path() const { return path_; }
  void deliver(const std::string& name) const {
    std::error_code error;
    fs::rename(path_ / name, made_, error);
    if (error) fail(error.message());
  }
  [[noreturn]] void fail(const std::string& why) const {
    throw OutputError(fmt::format("{}: cannot be written ({}); choose another place with --out",
                                  made_.string(), why));
  }

 private:
  NotesInterrupts notes_;
  fs::path made_, path_;
};

Finished run_tar(const fs::path& archive, const std::vector<std::string>& options) {
  const auto require = [](const char* tool) {
    if (!is_in_path(tool))
      throw EngineError(fmt::format(
          "lockstep: {} is missing, and bundles need it; install the package of that name", tool));
    return std::string(tool);
  };
  const fs::path shipped = fs::path(own_path()).parent_path() / "zstd";  // in a release
  const std::string tar_program = require("tar");
  const std::string zstd = fs::exists(shipped) ? shell_word(shipped) : require("zstd");
  // Without --force-local a colon in the name would mean another host.
  std::vector<std::string> words{"env",
                                 "TAR_OPTIONS=",
                                 "LC_ALL=C",
                                 tar_program,
                                 "--force-local",
                                 "--numeric-owner",
                                 "--use-compress-program=" + zstd + " -q -9 -T1",
                                 "--file",
                                 fs::absolute(archive)};
  words.insert(words.end(), options.begin(), options.end());
  Finished tar = run_tool(std::move(words));
  if (NotesInterrupts::came()) throw Interrupted();
  return tar;
}

// Its first line, without the name that zstd has for its input.
std::string complaint_of(const Finished& tar) {
  std::string line = tar.err.substr(0, tar.err.find('\n'));
  line.erase(line.find_last_not_of(' ') + 1);
  if (const auto colon = line.rfind(": "); colon != line.npos) line.erase(0, colon + 2);
  return line.empty() ? "tar ended with " + tar.end.text() : line;
}

[[noreturn]] void refuse_archive(const fs::path& archive, const std::string& why) {
  throw BrokenRun(fmt::format("{}: {}; nothing was unpacked; ask the sender for a new copy",
                              archive.string(), why));
}

// A line of tar's list: -rw-r--r-- 0/0 512 1970-01-01 00:00 "name", the name escaped as in C.
void inspect_members(const fs::path& archive, const Workplace& work) {
  const Finished tar =
      run_tar(archive, {"--list", "--verbose", "--absolute-names", "--quoting-style=c"});
  if (tar.end != End{})
    refuse_archive(archive, fmt::format("is damaged or is not a bundle ({})", complaint_of(tar)));
  std::uintmax_t room = fs::space(work.path()).available;
  std::set<fs::path> seen;
  std::istringstream lines(tar.out);
  for (std::string line; std::getline(lines, line);) {
    const std::string quoted = line.substr(std::min(line.find('"'), line.size()));
    const auto refuse = [&](const std::string& why) {
      refuse_archive(archive, fmt::format("archive entry {} {}", quoted, why));
    };
    std::string mode, owner;
    std::uintmax_t size = 0;
    std::istringstream(line) >> mode >> owner >> size;
    if (quoted.size() < 2 || !(mode.starts_with("-r") || mode.starts_with("drwx")))
      refuse("is not a regular file or directory");
    const fs::path name = quoted.substr(1, quoted.size() - 2);
    if (name.empty() || *name.begin() != top_folder ||
        std::count(name.begin(), name.end(), "..") > 0)
      refuse(fmt::format("would be unpacked outside {}/", top_folder));
    if (!seen.insert(name.lexically_normal()).second) refuse("appears twice");
    if (size > room) work.fail("not enough free disk space for " + quoted);
    room -= size;
  }
}

}  // namespace

bool is_member_name(const std::string& name) {
  const fs::path path = name;
  const auto odd = [](unsigned char c) { return c < ' ' || c == '\\'; };
  return !name.empty() && path.is_relative() && std::count(path.begin(), path.end(), "..") == 0 &&
         std::none_of(name.begin(), name.end(), odd);
}

void pack_archive(const fs::path& archive, const std::function<void(const fs::path&)>& fill) {
  const Workplace work(archive);
  require_writable(work.path() / top_folder);
  fill(work.path() / top_folder);
  const Finished tar =
      run_tar(work.path() / "archive",
              {"--create", "--format=gnu", "--sort=name", "--mtime=@0", "--owner=0", "--group=0",
               "--mode=a-xst,a=rX,u+w", "--dereference", "--hard-dereference", "--no-unquote",
               "--directory", work.path(), top_folder});
  if (tar.end != End{}) work.fail(complaint_of(tar));
  work.deliver("archive");
}

void unpack_archive(const fs::path& archive, const fs::path& folder) {
  if (!fs::is_regular_file(archive))
    throw NoRun(fmt::format("{}: does not exist; name a file that lockstep bundle wrote",
                            archive.string()));
  if (fs::exists(fs::symlink_status(folder)))
    throw OutputError(fmt::format(
        "{}: already exists; replay that folder, or choose another with --out", folder.string()));
  const Workplace work(folder);
  inspect_members(archive, work);
  const Finished tar = run_tar(archive, {"--extract", "--no-same-owner", "--no-same-permissions",
                                         "--touch", "--no-unquote", "--directory", work.path()});
  if (tar.end != End{}) work.fail(complaint_of(tar));
  if (!fs::is_directory(work.path() / top_folder))
    refuse_archive(archive, "does not contain a bundle");
  work.deliver(top_folder);
}

}  // namespace lockstep::sim
