// The file of a backup (docs/reference/storage.md): a head, the parts of the store, the message log
// and the audit trail, and a digest of them all.
//
// Both ways it takes the memory of one part. Everything here throws Stop.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/digest.hpp"
#include "core/kv/saved.hpp"
#include "net/storage/files.hpp"
#include "node/services/kinds.hpp"

namespace lockstep::ctl {

// Where a state is from.
struct Origin {
  std::string cluster;  // its name
  raft::LogIndex index;
  raft::Term term;
  std::int64_t time = 0;  // when it was there, in seconds since 1970
  static constexpr std::string_view name = "origin";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("cluster", self.cluster);
    visit("index", self.index);
    visit("term", self.term);
    visit("time", self.time);
  }
};

struct BackupSummary {
  Origin origin;
  std::uint64_t keys = 0, bytes = 0, messages = 0, audit_events = 0;
};

// Hands over each part of the store, and each page of a service once it has been checked. That the
// file is whole is known only when this returns.
BackupSummary read_backup(
    const std::string& path, const std::function<void(std::vector<kv::Saved>&&)>& take = nullptr,
    const std::function<void(node::ServiceId, std::string_view records)>& take_page = nullptr);

// Writes PATH.partial, for its owner alone, and removes that unless it is finished.
class BackupWriter {
 public:
  explicit BackupWriter(std::string path);
  ~BackupWriter();
  BackupWriter(const BackupWriter&) = delete;
  BackupWriter& operator=(const BackupWriter&) = delete;

  // The file has format 1, which older versions read, unless it needs format 2.
  void begin(const Origin& origin);
  void require_format_2();
  // In the order of node::services_in_backup(). Parts belong to the store until a section begins.
  void enter(node::ServiceId service);
  void add(std::string_view part);  // not empty
  // Syncs, reads everything back, and gives the file its name.
  BackupSummary finish();

 private:
  void write(std::string_view bytes);

  std::string path_, partial_;
  std::unique_ptr<net::File> file_;
  std::uint64_t size_ = 0;
  Digest digest_;
  bool is_format_2_ = false;
  int ended_sections_ = 0;
};

}  // namespace lockstep::ctl
