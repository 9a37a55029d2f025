// A checkpoint: what is offered is written again, a piece for each sync. When the fetches have
// ended as well that were under way, all records before it can go.
#include <algorithm>

#include "core/flood/transfers.hpp"

namespace lockstep::flood {

void Transfers::begin_checkpoint(Out& out) {
  if (checkpoint_) return;
  write(Checkpoint{}, std::nullopt, out);
  checkpoint_ = Checkpointing{issued_, issued_, {}, {}};
  for (const Fetching& fetching : fetching_) {
    if (fetching.verified) checkpoint_->fetches.push_back(fetching.title);
  }
}

void Transfers::continue_checkpoint(RecordSeq durable, Out& out) {
  constexpr std::size_t piece = std::size_t{256} * 1024;
  if (!checkpoint_ || durable < checkpoint_->latest) return;
  const std::vector<Listing>& files = index_.files();
  auto next = std::partition_point(files.begin(), files.end(), [&](const Listing& file) {
    return file.title < checkpoint_->title;
  });
  if (next == files.end()) {
    if (!checkpoint_->fetches.empty()) return;
    released_ = checkpoint_->first;
    return checkpoint_.reset();
  }
  for (std::size_t bytes = 0; next != files.end() && bytes < piece; ++next) {
    checkpoint_->title = next->title + '\0';
    if (is_written(next->title)) continue;  // another file is taking that name
    const Manifest& manifest = *offered_.find(next->file);
    bytes += next->title.size() + manifest.chunks.size() * sizeof(Hash);
    ++issued_;  // nothing follows when it is down
    out.emplace_back(Persist<Record>{{Offered{next->title, manifest}}});
  }
  checkpoint_->latest = issued_;
}

}  // namespace lockstep::flood
