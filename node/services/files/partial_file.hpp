// PartialFile: a download in the shared folder, from its first chunk until it has its name.
//
// It lies at the top of the folder under a name that begins with a dot, which no peer can say. It
// never replaces or changes a file that it has not made. Any thread may call any function, but all
// except title() and size() may wait for the disk.
#pragma once

#include <cstdint>
#include <functional>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/flood/manifest.hpp"
#include "node/services/files/file_store.hpp"

namespace lockstep::node {

class PartialFile {
 public:
  enum class Written : std::uint8_t { done, no_room, failed };

  // Touches no file.
  PartialFile(const FileStore& store, std::string title, std::uint64_t size);

  [[nodiscard]] const std::string& title() const { return title_; }
  [[nodiscard]] std::uint64_t size() const { return size_; }
  // Null: there is no file to read chunks from.
  [[nodiscard]] OpenFile file() const;
  // Why the download cannot go on, and what to do; empty while it can.
  [[nodiscard]] std::string failure() const;

  // After a restart: goes on with the file that is there. Without one, a file that has the final
  // name and exactly this content counts as finished, unless `whole` is null.
  void take_up(const flood::Manifest* whole, const KeepGoing& keep_going = nullptr);
  // The first call makes the file.
  [[nodiscard]] Written write(std::uint64_t offset, std::string_view bytes);
  void copy(const std::vector<std::string>& names, const KeepGoing& keep_going = nullptr);
  void sync();
  // Fails if the file or its folder was deleted or replaced.
  void check_place();
  // Gives the file its name. Nothing: it has failed, and is discarded. REQUIRES: it is synced.
  [[nodiscard]] std::optional<FileStamp> finish(const flood::Manifest& manifest,
                                                const KeepGoing& keep_going = nullptr);
  void discard();

 private:
  [[nodiscard]] std::string plain_name() const;
  [[nodiscard]] std::string hashed_name() const;
  [[nodiscard]] bool make();
  [[nodiscard]] bool is_in(const OpenFile& folder) const;
  [[nodiscard]] bool is_intact();
  [[nodiscard]] bool move_to_name();
  FileStamp close();
  void remove();
  bool fail(std::string why);
  bool fail_to(const char* what);

  const FileStore& store_;
  const std::string title_;
  const std::uint64_t size_;
  mutable std::mutex mutex_;
  OpenFile folder_, file_;
  std::string name_;  // in folder_
  FileStamp stamp_;   // after the latest write
  std::string failure_;
  bool is_copy_ = false;
  bool is_suspect_ = false;  // another program may have written to it, so it is hashed at the end
  bool is_finished_ = false;
};

}  // namespace lockstep::node
