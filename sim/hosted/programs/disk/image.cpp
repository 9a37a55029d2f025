// Saves the files of a node, and puts them on another disk.
#include <linux/limits.h>
#include <sys/xattr.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <functional>

#include "sim/hosted/programs/disk/paths.hpp"
#include "sim/hosted/programs/disk/scratch.hpp"
#include "sim/hosted/programs/disk/tree.hpp"

namespace lockstep::sim::programs {
namespace {

std::map<std::string, std::string> user_attributes(const std::string& path) {
  std::map<std::string, std::string> attributes;
  const ssize_t size = llistxattr(path.c_str(), nullptr, 0);
  if (size == 0 || (size < 0 && errno == ENOTSUP)) return attributes;
  std::string names(XATTR_LIST_MAX, '\0'), value(XATTR_SIZE_MAX, '\0');
  check_scratch(llistxattr(path.c_str(), names.data(), names.size()));
  for (const char* name = names.data(); name < names.data() + size; name += std::strlen(name) + 1) {
    if (!std::string_view(name).starts_with("user.")) continue;
    const ssize_t length = lgetxattr(path.c_str(), name, value.data(), value.size());
    check_scratch(length);
    attributes[name] = value.substr(0, static_cast<std::size_t>(length));
  }
  return attributes;
}

}  // namespace

DiskImage FileTree::image() {
  DiskImage image;
  std::map<Id, std::string> first_names;
  const std::function<void(Id, const std::string&)> add = [&](Id folder, const std::string& above) {
    for (auto name = names_.lower_bound({folder, ""});
         name != names_.end() && name->first.folder == folder; ++name) {
      const File& file = file_with(name->second);
      const std::string path = above + "/" + name->first.name;
      struct stat status {};
      check_scratch(lstat((root_ + path).c_str(), &status));
      ImagedFile& one = image.emplace_back(ImagedFile{path, status.st_mode, file.modified});
      one.inode = file.inode;
      one.attributes = user_attributes(root_ + path);
      if (const auto [first, is_new] = first_names.emplace(file.id, path); !is_new) {
        one.earlier_name = first->second;
      } else if (S_ISREG(file.mode)) {
        one.size = status.st_size;
        one.reserved = file.reserved;
        one.holes = file.holes;
        one.pages = open(file).pages(0, one.size);
      } else if (S_ISLNK(file.mode)) {
        one.target = to_seen_path(root_, link_target(root_ + path));
      } else if (S_ISDIR(file.mode)) {
        add(file.id, path);
      }
    }
  };
  add(root_id, "");
  return image;
}

void FileTree::load(const DiskImage& image) {
  for (const ImagedFile& one : image) {
    const std::string real = root_ + one.path;
    if (!one.earlier_name.empty()) {
      check_scratch(link((root_ + one.earlier_name).c_str(), real.c_str()));
      linked(*find(one.earlier_name), one.path);
    } else if (S_ISLNK(one.mode)) {
      check_scratch(symlink(to_real_path(root_, one.target).c_str(), real.c_str()));
      created(one.path);
    } else {
      add_initial(one.path, one.mode | (S_ISDIR(one.mode) ? S_IRWXU : S_IWUSR));
    }
    for (const auto& [name, value] : one.attributes)
      check_scratch(lsetxattr(real.c_str(), name.c_str(), value.data(), value.size(), 0));
    File& file = *find(one.path);
    file.inode = one.inode;
    last_inode_ = std::max(last_inode_, one.inode);
    if (one.size == 0) continue;
    const FileContents contents = open(file);
    contents.resize(one.size);
    for (const Extent& page : one.pages) contents.write(page.offset, page.bytes);
    file.reserved = one.reserved;
    file.holes = one.holes;
  }
  for (auto one = image.rbegin(); one != image.rend(); ++one) {
    find(one->path)->modified = one->modified;
    if (!S_ISLNK(one->mode))
      check_scratch(chmod((root_ + one->path).c_str(), one->mode & ALLPERMS));
  }
  commit(order_);
}

}  // namespace lockstep::sim::programs
