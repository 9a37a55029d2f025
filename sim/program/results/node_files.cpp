#include "sim/program/results/node_files.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <functional>
#include <string_view>
#include <system_error>
#include <tuple>

#include "core/text/one_line.hpp"
#include "core/text/to_text.hpp"
#include "sim/program/common/whole_files.hpp"
#include "sim/program/results/results.hpp"

namespace lockstep::sim {
namespace fs = std::filesystem;
namespace {

constexpr off_t copied_block = 4096;

long checked_file_call(long result) {
  if (result < 0) throw std::system_error(errno, std::generic_category());
  return result;
}

class OpenedFile {
 public:
  OpenedFile(const fs::path& path, int flags)
      : number(static_cast<int>(checked_file_call(open(path.c_str(), flags | O_CLOEXEC, 0600)))) {}
  OpenedFile(const OpenedFile&) = delete;
  OpenedFile& operator=(const OpenedFile&) = delete;
  ~OpenedFile() { close(number); }
  const int number;
};

// Visits the blocks that are not all zeros, until `visit` returns false.
void visit_data_blocks(const fs::path& path,
                       const std::function<bool(off_t, std::string_view)>& visit) {
  const OpenedFile file(path, O_RDONLY);
  std::string block(copied_block, '\0');
  for (off_t offset = 0;;) {
    offset = lseek(file.number, offset, SEEK_DATA);
    if (offset < 0 && errno == ENXIO) return;
    const long count = checked_file_call(
        pread(file.number, block.data(), block.size(), checked_file_call(offset)));
    const std::string_view bytes(block.data(), static_cast<std::size_t>(count));
    if (count == 0 || (bytes.find_first_not_of('\0') != bytes.npos && !visit(offset, bytes)))
      return;
    offset += count;
  }
}

void copy_with_holes(const fs::path& from, const fs::path& to) {
  const OpenedFile copy(to, O_WRONLY | O_CREAT | O_EXCL);
  visit_data_blocks(from, [&](off_t offset, std::string_view bytes) {
    while (!bytes.empty()) {
      const long count = checked_file_call(pwrite(copy.number, bytes.data(), bytes.size(), offset));
      bytes.remove_prefix(static_cast<std::size_t>(count));
      offset += count;
    }
    return true;
  });
  fs::resize_file(to, fs::file_size(from));
  fs::permissions(to, (fs::status(from).permissions() & fs::perms::all) | fs::perms::owner_read |
                          fs::perms::owner_write);
}

class NodeCopier {
 public:
  NodeCopier(const hosted::ServerMachine& machine, const fs::path& results, FileLimits limits,
             std::vector<std::string>& left_out)
      : machine_(machine), results_(results), limits_(limits), left_out_(left_out) {}

  void copy() {
    const fs::path root = fs::path(machine_.folder).parent_path();
    attempt(machine_.folder, [&] { list(root); });
    std::sort(files_.begin(), files_.end());
    FileLimits left = limits_;
    for (const DataFile& file : files_) {
      const auto& [data, length, path] = file;
      if (data > left.data || length > left.length) {
        leave_out(path, fmt::format("its {} bytes exceed what was left of the limit", length));
        continue;
      }
      left = {left.data - data, left.length - length};
      attempt(path, [&] { copy_file(std::get<fs::path>(file)); });
    }
  }

 private:
  using DataFile = std::tuple<std::uint64_t, std::uint64_t, fs::path>;  // its data and its length

  void attempt(const fs::path& path, const std::function<void()>& action) {
    try {
      action();
    } catch (const std::system_error& error) {
      leave_out(path, "it cannot be copied: " + error.code().message());
    }
  }

  void leave_out(const fs::path& path, const std::string& reason) {
    const fs::path name = kept_path(machine_, path).lexically_relative(node_files_name);
    left_out_.push_back(text::one_line(name.string()) + ": " + reason);
  }

  // Creates the folders above the copy.
  [[nodiscard]] fs::path place_for(const fs::path& path) const {
    fs::path copy = results_ / kept_path(machine_, path);
    fs::create_directories(copy.parent_path());
    return copy;
  }

  void list(const fs::path& folder) {
    std::vector<fs::path> entries{fs::directory_iterator(folder), fs::directory_iterator()};
    std::sort(entries.begin(), entries.end());
    for (const fs::path& path : entries) attempt(path, [&] { take(path); });
  }

  void take(const fs::path& path) {
    const fs::file_type type = fs::symlink_status(path).type();
    if (type == fs::file_type::directory) {
      // Every node has an empty /tmp and the like.
      if (!path.lexically_relative(machine_.folder).string().starts_with("../"))
        fs::create_directory(place_for(path));
      list(path);
    } else if (type == fs::file_type::symlink) {
      const fs::path target = fs::read_symlink(path), kept = kept_path(machine_, target);
      const fs::path folder = kept_path(machine_, path).parent_path();
      fs::create_symlink(kept.empty() ? target : kept.lexically_relative(folder), place_for(path));
    } else if (type == fs::file_type::regular) {
      files_.emplace_back(data_in(path), fs::file_size(path), path);
    } else {
      leave_out(path, "it is a socket or a named pipe");
    }
  }

  // An empty file counts as one block, so that the number of files is limited too.
  [[nodiscard]] std::uint64_t data_in(const fs::path& path) const {
    std::uint64_t data = 0;
    visit_data_blocks(path, [&](off_t, std::string_view) {
      data += copied_block;
      return data <= limits_.data;
    });
    return std::max<std::uint64_t>(data, copied_block);
  }

  // A part of a file would look like a file that the server has damaged.
  void copy_file(const fs::path& path) const {
    const fs::path copy = place_for(path);
    try {
      copy_with_holes(path, copy);
    } catch (const std::system_error&) {
      fs::remove(copy);
      throw;
    }
  }

  const hosted::ServerMachine& machine_;
  const fs::path& results_;
  const FileLimits limits_;
  std::vector<std::string>& left_out_;
  std::vector<DataFile> files_;
};

}  // namespace

fs::path kept_path(const hosted::ServerMachine& machine, const fs::path& real) {
  const std::string path = real.string(), root = fs::path(machine.folder).parent_path().string();
  const std::string kept = std::string(node_files_name) + "/" + display_name(machine.node);
  if ((path + "/").starts_with(machine.folder + "/"))
    return kept + path.substr(machine.folder.size());
  return path.starts_with(root + "/") ? kept + "-other" + path.substr(root.size()) : "";
}

std::vector<std::string> keep_node_files(const std::vector<hosted::ServerMachine>& machines,
                                         const fs::path& results, FileLimits limits) {
  std::vector<std::string> left_out;
  require_writable(results / node_files_name);
  for (const hosted::ServerMachine& machine : machines)
    NodeCopier(machine, results, limits, left_out).copy();
  std::string lines;
  for (const std::string& line : left_out) lines += line + "\n";
  if (!lines.empty()) write_whole(results / node_files_name / left_out_name, lines);
  return left_out;
}

std::string node_files_text(const fs::path& results, const std::vector<std::string>& left_out) {
  const std::string text = fmt::format("files: {}\n", (results / node_files_name).string());
  if (left_out.empty()) return text;
  const std::string more =
      left_out.size() == 1 ? ""
                           : fmt::format("; {} has {} more", left_out_name, left_out.size() - 1);
  return fmt::format("{}  left out {}{}\n", text, left_out.front(), more);
}

}  // namespace lockstep::sim
