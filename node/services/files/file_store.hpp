// FileStore: the shared folder. It finds and opens the files in it.
//
// Promises never to leave the folder: what core/flood/names.hpp refuses is no name, each folder of
// a name is opened from the one above, links are not followed, and what is no plain file is not
// there. Every call starts from the configured path, so a folder that replaces another is used at
// once. Any thread may call any function.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "node/services/files/descriptor.hpp"

namespace lockstep::node {

// As far as it tells that a file is another one.
struct FileStamp {
  std::uint64_t size = 0;
  std::int64_t changed_ns = 0;
  std::uint64_t inode = 0;
  friend bool operator==(const FileStamp&, const FileStamp&) = default;
};

using FileIdentity = std::pair<std::uint64_t, std::uint64_t>;  // device and inode
// Asked between the pieces of a long job; false: the node ends. Null: always true.
using KeepGoing = std::function<bool()>;

class FileStore {
 public:
  // Makes the folder where it is not there. `closed`: one that is not entered if it lies below.
  // Throws net::StorageFailed.
  explicit FileStore(std::string folder, const std::string& closed = {});

  [[nodiscard]] const std::string& folder() const { return folder_; }
  // Null, with errno set: the folder cannot be opened.
  [[nodiscard]] OpenFile root() const;
  [[nodiscard]] std::optional<FileIdentity> identity() const;  // nothing: there is no folder
  // Sorted; at any depth, but for what begins with a dot. A folder only if it is not entered.
  [[nodiscard]] std::vector<std::string> names() const;
  // What of that path keeps a file from getting the name, or nothing.
  [[nodiscard]] std::string in_the_way_of(const std::string& name) const;
  [[nodiscard]] OpenFile open(const std::string& name) const;  // null: there is no plain file
  [[nodiscard]] static FileStamp stamp_of(const Descriptor& file);
  [[nodiscard]] std::optional<FileStamp> stamp_at(const std::string& name) const;
  [[nodiscard]] static FileIdentity identity_of(const Descriptor& file);
  // The folder that has, or would have, the file of that name. Null: there is none.
  [[nodiscard]] OpenFile folder_of(const std::string& name, bool making = false) const;

 private:
  [[nodiscard]] OpenFile enter(const Descriptor& folder, const std::string& part) const;
  [[nodiscard]] bool list(const Descriptor& folder, const std::string& prefix,
                          std::vector<std::string>& names) const;

  std::string folder_;
  FileIdentity closed_;
};

// A plain file directly in the folder, or null. `flags`: as for open().
[[nodiscard]] OpenFile open_in(const OpenFile& folder, const std::string& part, int flags);
// All `size` bytes from there, or false.
[[nodiscard]] bool read_at(const Descriptor& file, std::uint64_t offset, char* into,
                           std::size_t size);
// Reads only what the kernel has in memory, and returns the file's stamp. Nothing: the read would
// have to wait for the disk, or the file system cannot tell.
[[nodiscard]] std::optional<FileStamp> read_cached(const Descriptor& file, std::uint64_t offset,
                                                   char* into, std::size_t size);
[[nodiscard]] bool write_at(const Descriptor& file, std::uint64_t offset, std::string_view bytes);

}  // namespace lockstep::node
