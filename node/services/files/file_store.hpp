// FileStore: the shared folder. It reads what is offered and writes what is on its way.
//
// Promises never to leave the folder: what core/flood/names.hpp refuses is no name, each folder of
// a name is opened from the one above, links are not followed, and what is no plain file is not
// there. A file on its way lies at the top under a name that begins with a dot, which no peer can
// say, until it is whole and synced.
#pragma once

#include <cstdint>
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

class FileStore {
 public:
  // Makes the folder where it is not there. `closed`: one that is not entered if it lies below.
  // Throws net::StorageFailed.
  explicit FileStore(std::string folder, const std::string& closed = {});

  [[nodiscard]] const std::string& folder() const { return folder_; }
  // By any thread.
  // Sorted; at any depth, but for what begins with a dot. A folder only if it is not entered.
  [[nodiscard]] std::vector<std::string> names() const;
  // What of that path keeps a file from getting the name, or nothing.
  [[nodiscard]] std::string in_the_way_of(const std::string& name) const;
  [[nodiscard]] OpenFile open(const std::string& name) const;  // null: there is no plain file
  [[nodiscard]] static FileStamp stamp_of(const Descriptor& file);

  // The rest by one thread at a time. What is offered; kept open for a while.
  [[nodiscard]] OpenFile offered(const std::string& name);
  void forget_offered() { open_.clear(); }

  // A file on its way. make() begins it anew; take_up() goes on with what is there, under its last
  // name as well. Null: it cannot be.
  [[nodiscard]] OpenFile make(const std::string& name, std::uint64_t size) const;
  [[nodiscard]] OpenFile take_up(const std::string& name, std::uint64_t size) const;
  void discard(const std::string& name) const;

  // By any thread. Both throw net::StorageFailed when the disk fails.
  void sync(const Descriptor& file) const;
  // What was on its way gets its name. False: it cannot have it. REQUIRES: it is synced.
  [[nodiscard]] bool finish(const std::string& name) const;

 private:
  [[noreturn]] void fail(const std::string& what, const std::string& name) const;
  [[nodiscard]] OpenFile enter(const Descriptor& folder, const std::string& part) const;
  [[nodiscard]] OpenFile folder_of(const std::string& name, bool making = false) const;
  [[nodiscard]] bool list(const Descriptor& folder, const std::string& prefix,
                          std::vector<std::string>& names) const;

  static constexpr std::size_t most_open = 16;

  std::string folder_;
  OpenFile directory_;
  std::pair<std::uint64_t, std::uint64_t> closed_;      // device and inode
  std::vector<std::pair<std::string, OpenFile>> open_;  // the latest last
};

// All `size` bytes from there, or false.
[[nodiscard]] bool read_at(const Descriptor& file, std::uint64_t offset, char* into,
                           std::size_t size);
[[nodiscard]] bool write_at(const Descriptor& file, std::uint64_t offset, std::string_view bytes);

}  // namespace lockstep::node
