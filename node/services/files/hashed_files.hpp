// HashedFiles: what the offered files were like when they were hashed, so that one that was changed
// since is known without reading it. Kept across restarts in a file beside the log.
//
// That file is no promise: where it is not there, or is not as it was written, nothing is known.
#pragma once

#include <cstdint>
#include <map>
#include <string>

#include "core/flood/index.hpp"
#include "node/services/files/file_store.hpp"

namespace lockstep::node {

class HashedFiles {
 public:
  enum class State : std::uint8_t { unknown, same, changed };

  explicit HashedFiles(std::string path);

  void note(const flood::Listing& listing, const FileStamp& stamp);
  // Whether the file is still the one that was hashed for this listing.
  [[nodiscard]] State state_of(const flood::Listing& listing, const FileStamp& stamp) const;
  // Keeps what is known of these, which are offered, and of no others.
  void keep_only(const std::vector<flood::Listing>& offered);
  void save() const;

 private:
  struct Known {
    flood::FileId file;
    FileStamp stamp;
  };

  std::string path_;
  std::map<std::string, Known> known_;  // by name
};

}  // namespace lockstep::node
