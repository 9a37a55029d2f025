// ChunkWriter: hashes chunks and writes the right ones to their files, on a thread of its own.
//
// The machine hears of a chunk only after it is written, so its windows also limit the chunks that
// wait here. A chunk that finds no room waits until retry() succeeds.
#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <string>

#include "core/flood/types.hpp"
#include "node/services/files/partial_file.hpp"
#include "node/services/files/worker.hpp"

namespace lockstep::node {

struct Download {
  Download(const FileStore& store, std::string title, const flood::FileId& file, std::uint64_t size)
      : part(store, std::move(title), size), id(file) {}
  PartialFile part;
  const flood::FileId id;
  // Its Begun record is durable. A file that is made earlier would be left behind by a crash.
  bool is_logged = false;
};

class ChunkWriter {
 public:
  struct Arrival {
    NodeId from;
    std::shared_ptr<Download> download;
    std::uint32_t number = 0;
    std::string bytes;
    Instant at;
    Hash wanted;               // by the manifest
    Hash hash = {};            // of the bytes, which are written only if it is the wanted one
    std::string failure = {};  // why they could not be written
  };

  // `on_progress` is called when there may be something to take.
  ChunkWriter(net::asio::io_context& io, std::function<void()> on_progress)
      : on_progress_(std::move(on_progress)), worker_(io) {}

  // Ignores a chunk that already waits.
  void add(Arrival arrival);
  // Writes what waited for its Begun record.
  void resume();
  // Also writes what found no room.
  void retry();
  [[nodiscard]] bool has_written() const { return written_ > 0; }
  [[nodiscard]] Arrival take_written();

  [[nodiscard]] bool is_full() const { return is_full_; }
  // How long the oldest chunk has been waiting.
  [[nodiscard]] Duration delay() const;

 private:
  void start();

  std::function<void()> on_progress_;
  std::deque<std::shared_ptr<Arrival>> arrivals_;
  std::uint32_t written_ = 0, given_ = 0;  // so many of the first are done, and went to the worker
  bool is_full_ = false;
  bool skips_ = false;  // the chunks behind one without room; the worker's while it has jobs
  Worker worker_;
};

}  // namespace lockstep::node
