// FilesDriver: what leaves this member. The reader looks at a file before anybody hears of it.
#include <algorithm>
#include <utility>

#include "node/services/files/chunk_message.hpp"
#include "node/services/files/driver.hpp"

namespace lockstep::node {
namespace {

// A burst takes in a whole window of chunks. If it asked for the next ones only at its end, one of
// the two peers would always wait for the other.
constexpr std::uint64_t asked_at_a_time = 4;
constexpr std::size_t uploads_at_a_time = 8;  // chunks that are read and sent in one turn
// What waits beyond these limits is dropped, as if it were lost on the way.
constexpr std::size_t most_waiting_uploads = 4096, most_waiting_looks = 1024;

constexpr std::size_t most_served = 16;  // files that are kept open

}  // namespace

void FilesDriver::send(NodeId to, flood::Message&& message) {
  if (const auto* chunk = std::get_if<flood::Chunk>(&message))
    return upload(to, chunk->file, chunk->number);
  auto* hit = std::get_if<flood::Hit>(&message);
  if (hit != nullptr && hit->owner == machine().self()) return send_own_hit(to, std::move(*hit));
  if ((hit != nullptr || std::holds_alternative<flood::Query>(message)) && mail_watcher_)
    mail_watcher_(to, message);
  const bool asks = std::holds_alternative<flood::ChunkWanted>(message);
  ServiceDriver::send(to, std::move(message));
  if (asks && ++asked_chunks_ % asked_at_a_time == 0) hurry_();
}

// Nobody is told of a file that is another one by now, nor of any file while the disk hangs.
void FilesDriver::send_own_hit(NodeId to, flood::Hit&& hit) {
  if (reader_.waiting() >= most_waiting_looks) return;
  using Stamps = std::map<std::string, std::optional<FileStamp>>;
  const auto stamps = std::make_shared<Stamps>();
  for (const flood::Listing& each : hit.files) {
    if (machine().index().find(each.title) != nullptr) (*stamps)[each.title] = std::nullopt;
  }
  reader_.give(
      [this, stamps] {
        for (auto& [name, stamp] : *stamps) stamp = file_store_.stamp_at(name);
      },
      [this, to, stamps, checked = std::move(hit)]() mutable {
        std::erase_if(checked.files, [&](const flood::Listing& each) {
          return stamps->contains(each.title) && !is_as_hashed(each, stamps->at(each.title));
        });
        if (checked.files.empty()) return;
        flood::Message message(std::move(checked));
        if (mail_watcher_) mail_watcher_(to, message);
        ServiceDriver::send(to, std::move(message));
      });
}

void FilesDriver::upload(NodeId to, const flood::FileId& file, std::uint32_t number) {
  const bool waits = std::any_of(uploads_.begin(), uploads_.end(), [&](const Upload& each) {
    return each.number == number && each.to == to && each.file == file;
  });
  if (waits || uploads_.size() >= most_waiting_uploads) return;
  Upload next{.to = to, .file = file, .number = number};
  const flood::Index& index = machine().index();
  const flood::Listing* listing = index.find(latest_upload_);
  if (listing == nullptr || listing->file != file) {
    const auto found = std::find_if(index.files().begin(), index.files().end(),
                                    [&](const flood::Listing& each) { return each.file == file; });
    listing = found == index.files().end() ? nullptr : &*found;
  }
  if (listing != nullptr) {
    next.offered = *listing;
    latest_upload_ = listing->title;
    if (uploads_.empty() && upload_from_memory(to, *listing, number)) return;
  } else {
    next.download = download_of(file);
  }
  uploads_.push_back(std::move(next));
  read_uploads();
}

// Saves two changes of thread for most chunks. False: the reader has to do it.
bool FilesDriver::upload_from_memory(NodeId to, const flood::Listing& listing,
                                     std::uint32_t number) {
  const auto file = served_.find(listing.file);
  if (file == served_.end() || reader_.delay() > pause_after_) return false;
  const std::size_t size = flood::size_of_chunk(listing.size, number);
  message_.clear();
  const auto stamp = read_cached(*file->second, std::uint64_t{number} * flood::chunk_size,
                                 write_chunk(listing.file, number, size, message_), size);
  if (!stamp || hashed_.state_of(listing, *stamp) == HashedFiles::State::changed) return false;
  ++counts_.chunks_sent;
  counts_.bytes_sent += size;
  carry(to, net::Channel::bulk, message_);
  return true;
}

void FilesDriver::read_uploads() {
  if (is_uploading_ || uploads_.empty()) return;
  is_uploading_ = true;
  const auto end =
      uploads_.begin() + static_cast<std::ptrdiff_t>(std::min(uploads_.size(), uploads_at_a_time));
  const auto batch = std::make_shared<std::vector<Upload>>(uploads_.begin(), end);
  reader_.give(
      [this, batch] {
        for (Upload& each : *batch) read_upload(each);
      },
      [this, batch] {
        uploads_.erase(uploads_.begin(),
                       uploads_.begin() + static_cast<std::ptrdiff_t>(batch->size()));
        is_uploading_ = false;
        read_uploads();
        for (const Upload& each : *batch) send_upload(each);
        hurry_();
      });
}

// By the reader. The stamp is taken last, so that it also shows a change during the read.
void FilesDriver::read_upload(Upload& upload) const {
  if (!upload.offered && !upload.download) return;
  const OpenFile file =
      upload.offered ? file_store_.open(upload.offered->title) : upload.download->part.file();
  if (!file) return;
  const std::size_t size = flood::size_of_chunk(
      upload.offered ? upload.offered->size : upload.download->part.size(), upload.number);
  char* const into = write_chunk(upload.file, upload.number, size, upload.message);
  if (read_at(*file, std::uint64_t{upload.number} * flood::chunk_size, into, size))
    upload.size = size;
  upload.stamp = FileStore::stamp_of(*file);
  if (upload.offered) upload.opened = file;
}

void FilesDriver::send_upload(const Upload& upload) {
  if ((upload.offered && !is_as_hashed(*upload.offered, upload.stamp)) || upload.size == 0) {
    ++counts_.unreadable;
    return ServiceDriver::send(upload.to, flood::NotHere{upload.file, upload.number});
  }
  if (upload.opened && served_.size() < most_served)
    served_.try_emplace(upload.file, upload.opened);
  ++counts_.chunks_sent;
  counts_.bytes_sent += upload.size;
  carry(upload.to, net::Channel::bulk, upload.message);
}

bool FilesDriver::is_as_hashed(const flood::Listing& listing,
                               const std::optional<FileStamp>& stamp) {
  if (stamp && hashed_.state_of(listing, *stamp) != HashedFiles::State::changed) return true;
  const flood::Listing* const now = machine().index().find(listing.title);
  if (now == nullptr || now->file != listing.file || !has_room()) return false;
  log_.info("a shared file has changed; indexing it again", {{"name", listing.title}});
  const std::string title = listing.title;
  order(flood::Unshare{title});
  if (changed_) changed_(title);
  return false;
}

}  // namespace lockstep::node
