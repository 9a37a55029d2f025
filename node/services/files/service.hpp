// FilesService: the flooding search and the exchange of files beside the store
// (docs/protocols/file_sharing.md).
#pragma once

#include "node/services/files/api.hpp"
#include "node/services/files/driver.hpp"
#include "node/services/service.hpp"
#include "node/system/probe.hpp"

namespace lockstep::node {

class FilesService final : public Service {
 public:
  // Throws net::StorageFailed.
  FilesService(const Setting& node, Carry carry, FilesDriver::Hurry hurry);

  static constexpr ServiceId kind = ServiceId::files;
  [[nodiscard]] ServiceId service() const override { return kind; }
  [[nodiscard]] FilesApi& api() { return api_; }
  static constexpr std::uint64_t bytes_per_file = 1024;

  void start() override {
    host_.start([this] { api_.start(); });
  }
  bool deliver(NodeId from, std::string_view message) override {
    return host_.deliver(from, message);
  }
  void end_of_burst(Duration sync) override { host_.end_of_burst(sync); }
  void follow(const Roster& roster) override { host_.follow(roster); }
  void reach(std::uint32_t level) override {
    if (level >= 3) api_.allow_subfolders();
  }

  [[nodiscard]] ServiceHealth health() const override;
  // Each member has its own files, and a backup omits them.
  [[nodiscard]] ServiceFacts facts() const override { return {std::nullopt, std::nullopt}; }
  [[nodiscard]] const ReplicatedContents* contents() const override { return nullptr; }
  [[nodiscard]] net::HttpResponse read_backup(std::string_view cursor) const override;
  [[nodiscard]] MemoryUse memory_use(std::uint64_t harmless) override;
  void add_metrics(Exposition& out) const override { api_.add_metrics(out); }
  [[nodiscard]] std::string stream_text() override;
  void tell(Streams& streams) override;

 private:
  // Queries and hits between two statuses; a browser that draws more than that does nothing else.
  static constexpr int most_streamed = 200;

  [[nodiscard]] static Probe probe_of(const std::string& folder);

  FilesDriver host_;
  FilesApi api_;
  Probe folder_probe_ = probe_of(host_.file_store().folder());
  int streamed_ = 0;
  std::uint64_t counted_bytes_ = 0;
  Instant next_count_;
};

}  // namespace lockstep::node
