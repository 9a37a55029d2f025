// FilesDriver: the files this member shares, on its disk and its peers.
//
// The machine decides by hashes and sizes; the bytes pass by it, from the shared folder into a
// message and from a message, hashed and found right, to their place in a file on its way. A record
// that says what is in a file goes into the log when the file is synced: a worker does that, many
// chunks at a time, and what comes behind waits. After the start, only workers wait for the shared
// folder, so a slow or hung disk delays no other service.
#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "core/base/roster.hpp"
#include "core/flood/flood.hpp"
#include "net/log/log.hpp"
#include "node/config/config.hpp"
#include "node/services/driver.hpp"
#include "node/services/files/chunk_message.hpp"
#include "node/services/files/chunk_writer.hpp"
#include "node/services/files/file_store.hpp"
#include "node/services/files/hashed_files.hpp"
#include "node/services/files/recovery.hpp"
#include "node/services/files/worker.hpp"

namespace lockstep::node {

class FilesDriver final : public ServiceDriver<flood::Flood> {
 public:
  using Watcher = std::function<void(const flood::Notice&)>;
  // A query or a hit that leaves for a neighbour.
  using MailWatcher = std::function<void(NodeId to, const flood::Message&)>;
  struct Counts {  // since the start
    std::uint64_t chunks_sent = 0, bytes_sent = 0, unreadable = 0;
    std::uint64_t chunks_received = 0, bytes_received = 0, false_chunks = 0;
    std::uint64_t lost = 0;  // times that a chunk found no room in the shared folder
    std::uint64_t finished = 0, dropped_sources = 0;
    std::uint64_t queries = 0, dropped_queries = 0;  // started here; from any node
    std::uint64_t syncs = 0;
  };

  struct Outcome {  // of a fetch that is over
    std::set<NodeId> senders;
    std::string failure;  // why the driver gave it up; empty: it did not
  };
  // A disk that takes longer for one read or write counts as stalled.
  static constexpr Duration stalled_after = seconds(5);

  // What was carried leaves without waiting for the end of the burst.
  using Hurry = std::function<void()>;

  // REQUIRES: config.files.on. Throws net::StorageFailed.
  FilesDriver(net::asio::io_context& io, const Config& config, net::MachineLog& store,
              net::Log& log, Carry carry, Hurry hurry);

  // Calls `then` when the machine runs, which is later if there are large downloads to check.
  void start(const std::function<void()>& then);
  [[nodiscard]] bool is_started() const { return is_started_; }
  void end_of_burst(Duration sync);
  // Logs in at those who are new. Who was removed is lost, as anybody who falls silent.
  void follow(const Roster& roster);
  // False: that is no message of this machine.
  bool deliver(NodeId from, std::string_view bytes);

  void watch(Watcher watcher, MailWatcher mail_watcher) {
    watcher_ = std::move(watcher);
    mail_watcher_ = std::move(mail_watcher);
  }
  // Older versions do not open a log that has a name with a slash.
  void allow_subfolders() { subfolders_ = true; }
  [[nodiscard]] bool has_subfolders() const { return subfolders_; }
  static constexpr const char* no_subfolders =
      "subdirectories are not shared until the cluster upgrade is finished; see lockstepctl "
      "upgrade";
  // Returned once.
  [[nodiscard]] Outcome take_outcome(const std::string& name);
  // For workers only.
  [[nodiscard]] const FileStore& file_store() const { return file_store_; }
  // For short jobs that read the shared folder.
  [[nodiscard]] Worker& reader() { return reader_; }
  [[nodiscard]] HashedFiles& hashed() { return hashed_; }
  void save_hashed(std::function<void()> then);
  // False where it was changed since it was hashed, or has no stamp: then it is offered no more,
  // and `changed` hears its name.
  [[nodiscard]] bool is_as_hashed(const flood::Listing& listing,
                                  const std::optional<FileStamp>& stamp);
  // `replaced`: the shared folder's path leads to another folder, or to none.
  void on_change(std::function<void(const std::string& name)> changed,
                 std::function<void()> replaced) {
    changed_ = std::move(changed);
    replaced_ = std::move(replaced);
  }
  // The disk of the log or of the shared folder.
  [[nodiscard]] bool is_out_of_room() const { return is_full() || writer_.is_full(); }
  // What keeps file sharing from working, and what to do; empty: nothing.
  [[nodiscard]] std::string problem() const;
  [[nodiscard]] const Counts& counts() const { return counts_; }
  [[nodiscard]] std::uint64_t bytes_on_disk() const { return store_.bytes_on_disk(); }

  // Outside.
  void send(NodeId to, flood::Message&& message) override;
  void persist(std::vector<flood::Record>&& records) override;
  void notify(flood::Notice&& notice) override;

 private:
  using WaveNumber = std::uint64_t;
  struct Move {
    flood::Manifest manifest;
    std::shared_ptr<Download> download = nullptr;
    std::optional<std::vector<std::string>> copied = {};  // files here that have the same content
    std::optional<FileStamp> stamp = {};                  // nothing: it did not get its name
    std::string failure = {};
  };
  // What a record waits for, done at one go.
  struct Wave {
    std::vector<std::shared_ptr<Download>> discards;
    std::set<std::shared_ptr<Download>> syncs;
    std::vector<Move> moves;
    std::size_t chunks = 0;
  };
  struct Upload {
    NodeId to;
    flood::FileId file;
    std::uint32_t number = 0;
    std::optional<flood::Listing> offered = {};
    std::shared_ptr<Download> download = nullptr;  // if it is not offered
    // What the reader found.
    OpenFile opened = nullptr;  // if it is offered
    std::string message = {};
    std::size_t size = 0;  // 0: it cannot be read
    std::optional<FileStamp> stamp = {};
  };

  void written(const flood::Record& record) override;
  [[nodiscard]] bool fills_disk(const flood::Message& message) const override {
    // A full disk pauses the machine, which asks again afterwards.
    return std::holds_alternative<flood::ManifestPart>(message);
  }
  void run(const std::function<void()>& then);
  [[nodiscard]] KeepGoing keep_going();
  void inspect_later();
  void inspect_folder();
  void inspect_downloads();
  void start_saving();

  [[nodiscard]] const flood::Fetching* fetching(const std::string& title) const;
  [[nodiscard]] bool is_finishing(const std::string& title) const;
  [[nodiscard]] std::shared_ptr<Download> download_of(const flood::FileId& file) const;
  void take_chunk(NodeId from, const ChunkMessage& chunk);
  void take_written();
  void give_up(const std::shared_ptr<Download>& download, const std::string& why);
  [[nodiscard]] WaveNumber wave_of(const flood::Begun& begun);
  [[nodiscard]] WaveNumber wave_of(const flood::Kept& kept);
  [[nodiscard]] WaveNumber wave_of(const flood::Offered& offered);
  [[nodiscard]] WaveNumber wave_of(const flood::Withdrawn& withdrawn);
  [[nodiscard]] static WaveNumber wave_of(Checkpoint /*checkpoint*/) { return 0; }
  void release();
  void begin_wave();
  void start_wave();
  void do_wave(Wave& wave);

  // uploads.cpp
  void send_own_hit(NodeId to, flood::Hit&& hit);
  void upload(NodeId to, const flood::FileId& file, std::uint32_t number);
  [[nodiscard]] bool upload_from_memory(NodeId to, const flood::Listing& listing,
                                        std::uint32_t number);
  void read_uploads();
  void read_upload(Upload& upload) const;
  void send_upload(const Upload& upload);

  net::Log& log_;
  const std::uint64_t checkpoint_every_;
  const Duration pause_after_;  // that a chunk has waited for the disk
  Hurry hurry_;
  std::uint64_t asked_chunks_ = 0;
  const FileStore file_store_;
  std::optional<FileIdentity> folder_;  // at the latest inspection
  HashedFiles hashed_;
  std::vector<std::function<void()>> awaiting_save_;
  std::function<void(const std::string& name)> changed_;
  std::function<void()> replaced_;
  RecoveredFiles recovered_;
  std::optional<Roster> roster_;  // that came before the machine ran
  bool is_started_ = false, is_paused_ = false;
  bool inspects_folder_ = false, inspects_downloads_ = false, is_saving_ = false;
  std::string reported_problem_;

  std::map<std::string, std::shared_ptr<Download>> downloads_;  // by name
  std::deque<std::shared_ptr<Download>> unlogged_;  // one for each Begun that is not durable
  std::deque<std::pair<WaveNumber, flood::Record>> held_;
  std::deque<bool> is_move_;           // for each record in the log that is not durable
  std::map<std::string, Move> moved_;  // by name, until the record is durable
  std::vector<std::string> unsaved_;   // the machine offers them, but they did not get their names
  bool has_finished_ = false;          // a download, in this burst
  std::map<std::string, Outcome> outcomes_;  // by name
  Wave next_;
  WaveNumber begun_ = 0, done_ = 0;
  net::asio::steady_timer wave_timer_, inspection_timer_;
  bool wave_due_ = false;   // the timer runs
  bool is_moving_ = false;  // the wave under way may copy or hash a whole file

  std::deque<Upload> uploads_;
  bool is_uploading_ = false;                 // the reader has the first of them
  std::string latest_upload_;                 // the name of its file
  std::map<flood::FileId, OpenFile> served_;  // that the reader opened since the latest inspection
  std::string message_;

  bool subfolders_ = false;
  Counts counts_;
  Watcher watcher_;
  MailWatcher mail_watcher_;
  ChunkWriter writer_;
  Worker reader_;
  Worker worker_;  // syncs, moves and deletes, which may take long
};

}  // namespace lockstep::node
