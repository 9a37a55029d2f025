#include "node/services/files/chunk_writer.hpp"

#include <algorithm>
#include <utility>
#include <vector>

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

void ChunkWriter::retry() { start(); }

void ChunkWriter::start() {
  constexpr std::size_t most_at_once = 8;  // chunks; the next ones are asked for meanwhile
  if (is_busy_) return;
  const auto batch = std::make_shared<std::vector<std::shared_ptr<Arrival>>>();
  for (std::size_t next = written_; next < arrivals_.size() && batch->size() < most_at_once &&
                                    arrivals_[next]->download->is_logged;
       ++next)
    batch->push_back(arrivals_[next]);
  if (batch->empty()) return;
  is_busy_ = true;
  const auto done = std::make_shared<std::size_t>(0);
  worker_.give(
      [batch, done] {
        for (const auto& each : *batch) {
          if (!verify_and_write(*each)) return;
          ++*done;
        }
      },
      [this, batch, done] {
        is_busy_ = false;
        is_full_ = *done < batch->size();
        written_ += *done;
        resume();
        on_progress_();
      });
}

std::optional<ChunkWriter::Arrival> ChunkWriter::take_written() {
  if (written_ == 0) return std::nullopt;
  Arrival arrival = std::move(*arrivals_.front());
  arrivals_.pop_front();
  --written_;
  return arrival;
}

Duration ChunkWriter::delay() const {
  return arrivals_.empty() ? Duration() : net::now() - arrivals_.front()->at;
}

}  // namespace lockstep::node
