#include "node/services/files/chunk_writer.hpp"

#include <algorithm>
#include <utility>

#include "core/base/check.hpp"
#include "node/services/files/hashing.hpp"

namespace lockstep::node {
namespace {

// False: there is no room.
bool verify_and_write(ChunkWriter::Arrival& arrival) {
  arrival.hash = fast_sha256(arrival.bytes);
  if (arrival.hash != arrival.wanted) return true;
  PartialFile& part = arrival.download->part;
  const auto written = part.write(std::uint64_t{arrival.number} * flood::chunk_size, arrival.bytes);
  if (written == PartialFile::Written::failed) arrival.failure = part.failure();
  return written != PartialFile::Written::no_room;
}

}  // namespace

void ChunkWriter::add(Arrival arrival) {
  const bool waits = std::any_of(arrivals_.begin(), arrivals_.end(), [&](const auto& each) {
    return each->number == arrival.number && each->from == arrival.from &&
           each->download == arrival.download;
  });
  if (waits) return;
  arrivals_.push_back(std::make_shared<Arrival>(std::move(arrival)));
  resume();
}

void ChunkWriter::resume() {
  if (!is_full_) start();
}

void ChunkWriter::retry() {
  if (!is_full_ || worker_.waiting() > 0) return;
  skips_ = false;
  given_ = written_;
  start();
}

// No job waits for the end of another to be heard: the node may be away at its log meanwhile.
void ChunkWriter::start() {
  for (; given_ < arrivals_.size() && arrivals_[given_]->download->is_logged; ++given_) {
    const auto is_done = std::make_shared<bool>(false);
    worker_.give(
        [this, is_done, arrival = arrivals_[given_]] {
          *is_done = !skips_ && verify_and_write(*arrival);
          skips_ = !*is_done;
        },
        [this, is_done] {
          is_full_ = !*is_done;
          if (*is_done) ++written_;
          resume();
          on_progress_();
        });
  }
}

ChunkWriter::Arrival ChunkWriter::take_written() {
  check(has_written(), "only a written chunk is taken");
  Arrival arrival = std::move(*arrivals_.front());
  arrivals_.pop_front();
  --written_;
  --given_;
  return arrival;
}

Duration ChunkWriter::delay() const {
  return arrivals_.empty() ? Duration() : net::now() - arrivals_.front()->at;
}

}  // namespace lockstep::node
