// Random sequences of file calls, and a FileTree that takes them.
#pragma once

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cstdio>
#include <filesystem>
#include <fstream>
#include <map>
#include <sstream>
#include <string>
#include <vector>

#include "sim/hosted/programs/disk/scratch.hpp"
#include "sim/hosted/programs/disk/tree.hpp"

namespace lockstep::sim::programs::testing {

using Listing = std::map<std::string, std::string>;

struct FileCall {
  enum class Kind : std::uint8_t {
    create,
    create_folder,
    remove,
    rename,
    link,
    resize,
    write,
    exchange,
    rewrite,  // opens the file with O_TRUNC, writes the bytes and closes it
    fsync,    // of the folder, if the name is empty
    fdatasync,
    msync,  // of the page at the offset
  };
  Kind kind = Kind::create;
  std::string name;
  std::string other = {};  // the new name
  std::size_t offset = 0;  // or the new size
  std::string bytes = {};

  [[nodiscard]] bool is_sync() const { return kind >= Kind::fsync; }
};

inline Listing listing_of(const std::filesystem::path& folder) {
  Listing found;
  for (const auto& entry : std::filesystem::recursive_directory_iterator(folder)) {
    std::ostringstream bytes;
    if (entry.is_regular_file()) bytes << std::ifstream(entry.path()).rdbuf();
    found[entry.path().lexically_relative(folder).string()] = bytes.str();
  }
  return found;
}

// Names each run of equal bytes, as in "a: 100*A 4096*0; ".
inline std::string text_of(const Listing& listing) {
  std::string text;
  for (const auto& [name, bytes] : listing) {
    text += name + ":";
    for (std::size_t from = 0, to = 0; from < bytes.size(); from = to) {
      to = std::min(bytes.find_first_not_of(bytes[from], from), bytes.size());
      text += " " + std::to_string(to - from) + "*" + (bytes[from] == 0 ? '0' : bytes[from]);
    }
    text += "; ";
  }
  return text;
}

inline std::string text_of(const std::vector<FileCall>& calls) {
  const std::vector<std::string> kinds{"create",  "mkdir",  "remove",    "rename",
                                       "link",    "resize", "write",     "exchange",
                                       "rewrite", "fsync",  "fdatasync", "msync"};
  std::string text;
  for (const FileCall& call : calls) {
    text += kinds[static_cast<std::size_t>(call.kind)] + " " + call.name + " " + call.other + " " +
            std::to_string(call.offset) + text_of(Listing{{"", call.bytes}}) + "\n";
  }
  return text;
}

// Ways to replace a file without a sync, and what ext4 keeps after its next commit.
struct Replacement {
  std::vector<FileCall> calls;
  std::string kept;
};
inline std::vector<Replacement> replacements() {
  using Kind = FileCall::Kind;
  const FileCall create{Kind::create, "b"}, write{Kind::write, "b", {}, 0, "NN"};
  const FileCall rename{Kind::rename, "b", "a"}, overwrite{Kind::write, "b", {}, 0, "XX"};
  std::vector<Replacement> all{
      {{create, write, rename}, "a: 2*N; "},
      {{create, write, {Kind::exchange, "b", "a"}}, "a:; b: 1*O; "},
      {{create, write, {Kind::fsync, "b"}, overwrite, rename}, "a: 2*N; "},
      {{{Kind::rewrite, "a", {}, 0, "NN"}}, "a: 2*N; "},
      {{{Kind::rewrite, "a", {}, 0, "NN"}, {Kind::write, "a", {}, 4096, "X"}}, "a: 2*N; "},
      {{create, write}, "a: 1*O; b:; "}};
  for (Replacement& one : all) {
    one.calls.insert(one.calls.begin(),
                     {{Kind::create, "a"}, {Kind::write, "a", {}, 0, "O"}, {Kind::fsync, "a"}});
  }
  return all;
}

class CalledTree {
 public:
  explicit CalledTree(bool strict_names = false)
      : tree(scratch_->new_path(), {.strict_names = strict_names}) {}

  [[nodiscard]] Listing listing() const { return listing_of(real("")); }

  void make(const FileCall& call) {
    using Kind = FileCall::Kind;
    const std::string path = "/node/" + call.name, other = "/node/" + call.other;
    const auto offset = static_cast<off_t>(call.offset);
    switch (call.kind) {
      case Kind::create:
        check_scratch(mknod(real(call.name).c_str(), 0600, 0));
        return tree.created(path);
      case Kind::create_folder:
        check_scratch(mkdir(real(call.name).c_str(), 0700));
        return tree.created(path);
      case Kind::remove: check_scratch(unlink(real(call.name).c_str())); return tree.removed(path);
      case Kind::rename:
        std::filesystem::rename(real(call.name), real(call.other));
        return tree.renamed(path, other, false);
      case Kind::link:
        std::filesystem::create_hard_link(real(call.name), real(call.other));
        return tree.linked(*tree.find(path), other);
      case Kind::resize: return tree.resize(*tree.find(path), offset);
      case Kind::write:
        return tree.write(*tree.find(path), tree.open(*tree.find(path)), offset, call.bytes);
      case Kind::exchange:
        check_scratch(renameat2(AT_FDCWD, real(call.name).c_str(), AT_FDCWD,
                                real(call.other).c_str(), RENAME_EXCHANGE));
        return tree.renamed(path, other, true);
      case Kind::rewrite:
        tree.resize(*tree.find(path), 0);
        make({Kind::write, call.name, {}, 0, call.bytes});
        return tree.notice_closes(Instant());
      default: return tree.end_sync(begin_sync(call));
    }
  }

  [[nodiscard]] FileTree::Sync begin_sync(const FileCall& call) {
    FileTree::Sync::Part part{tree.find(call.name.empty() ? "/node" : "/node/" + call.name)->id};
    if (call.kind == FileCall::Kind::msync) {
      part.from = static_cast<off_t>(call.offset);
      part.to = part.from + disk_page;
    }
    return tree.begin_sync({{part}, call.kind != FileCall::Kind::fsync});
  }

  // A call that succeeds in the present state. Its writes consist of the byte `fill`.
  [[nodiscard]] FileCall random_call(Random& random, const std::vector<std::string>& names,
                                     char fill) const {
    using Kind = FileCall::Kind;
    const std::string name = random.pick(names), other = random.pick(names);
    if (!std::filesystem::exists(real(name))) return {Kind::create, name};
    const std::size_t size = std::filesystem::file_size(real(name)), page = disk_page;
    const std::string bytes(1 + random.below(random.chance({1, 2}) ? 300 : 6000), fill);
    switch (random.below(20)) {
      case 0: return {Kind::remove, name};
      case 1: return {Kind::rename, name, other};
      case 2:
        return {std::filesystem::exists(real(other)) ? Kind::rename : Kind::link, name, other};
      case 3: return {Kind::resize, name, {}, 0};
      case 4: return {Kind::resize, name, {}, random.below(size + 5000)};
      case 5: return {Kind::fsync, random.chance({1, 3}) ? "" : name};
      case 6: return {Kind::fdatasync, name};
      case 7: return {Kind::msync, name, {}, random.below(size + 1) / page * page};
      case 8: return {Kind::write, name, {}, size + random.below(6000), bytes};
      case 9:
      case 10:
      case 11:
      case 12:
      case 13: return {Kind::write, name, {}, random.below(size + 100), bytes};
      default: return {Kind::write, name, {}, size, bytes};
    }
  }

 private:
  [[nodiscard]] std::string real(const std::string& name) const {
    return tree.root() + "/node/" + name;
  }

  std::shared_ptr<DiskScratch> scratch_ = DiskScratch::shared();

 public:
  FileTree tree;
};

}  // namespace lockstep::sim::programs::testing
