#include "net/storage/log_store.hpp"

#include <algorithm>
#include <atomic>
#include <cerrno>
#include <chrono>
#include <mutex>
#include <set>
#include <thread>
#include <utility>

#include "core/base/check.hpp"
#include "core/wire/frame.hpp"
#include "net/storage/folder.hpp"
#include "net/storage/segment.hpp"
#include "net/storage/zero_pace.hpp"

namespace lockstep::net {

using storage::Header;
using storage::OpenSegment;

namespace {

constexpr std::size_t kept_sync_times = 4096;
constexpr std::size_t kept_memory = 1024 * 1024;
// Whoever deletes also makes the next segment, and is waited for when the node ends.
constexpr std::uint64_t deleted_at_a_time = 128 * 1024 * 1024;
// A first segment with so much in it is that of a node that works, not of one that idles.
constexpr std::uint64_t in_use = 512 * 1024;
constexpr auto between_name_checks = std::chrono::seconds(1);

std::string advice(const FileError& error) {
  const auto what_to_do = [&]() -> std::string_view {
    if (storage::is_full(error)) return "make space and start the node again";
    switch (error.number) {
      case EACCES:
      case EPERM:
        return "the data directory and its contents must belong to the user that the node runs as; "
               "fix that and start the node again";
      case EROFS:
        return "the file system is read-only, possibly after a disk error; check the kernel log, "
               "and start the node again when the file system is writable";
      case EMFILE:
      case ENFILE: return "raise the limit of open files and start the node again";
      default:
        return "the disk may be failing; check the kernel log, replace or repair the disk, then "
               "start the node again with this data directory";
    }
  };
  return std::string(error.what()) + ": " + std::string(what_to_do());
}

}  // namespace

class LogStore::Impl {
 public:
  Impl(Files& files, StorageOptions options, Log& log, const Found& found)
      : files_(files), options_(std::move(options)), operator_(log) {
    auto opened = [&] {
      try {
        return storage::open_folder(files_, options_, log, found);
      } catch (const FileError& error) {
        throw StorageFailed(advice(error));
      }
    }();
    lock_ = std::move(opened.lock);
    log_ = std::move(opened.log);
    current_ = std::move(opened.current);
    recovered_ = std::move(opened.records);
    before_ = opened.next_number - 1;
    next_ = opened.next_number;
    chain_ = opened.chain;
    position_ = opened.position;
    format_2_from_ = opened.format_2_from;
    shared_.spare = std::move(opened.spare);
    shared_.total = opened.total;
    shared_.segments = std::move(opened.used);
    publish();
    final_unless_done([this] { keep_name(); });
  }

  std::vector<std::string> take_recovered() { return std::exchange(recovered_, {}); }

  std::uint32_t salt() const { return log_.salt; }
  bool begins_late() const {
    const std::lock_guard guard(mutex_);
    return shared_.segments.front().first > 1;
  }

  std::uint64_t append(std::string_view record) {
    check(record.size() <= wire::largest_payload - wire::log_record_head, "a record fits a frame");
    if (record == storage::format_2_begins && format_2_from_ == 0) format_2_from_ = next_;
    if (waiting_.empty()) batch_ = next_;
    const auto place = static_cast<std::uint32_t>(next_ - batch_);
    chain_ = wire::append_log_record({log_.salt, next_, place, chain_, record}, scratch_, waiting_);
    if (scratch_.capacity() > kept_memory) scratch_ = {};
    return next_++ - before_;
  }
  bool has_waiting() const { return !waiting_.empty(); }

  Batch take() {
    check(has_waiting(), "something waits");
    Batch batch{std::exchange(waiting_, {}), next_ - 1 - before_};
    waiting_.reserve(std::min(batch.bytes.size(), kept_memory));
    const std::lock_guard guard(mutex_);
    check(shared_.out == 0, "one batch is out at a time");
    shared_.out = batch.bytes.size();
    return batch;
  }

  void write(const Batch& batch) {
    const auto start = std::chrono::steady_clock::now();
    final_unless_done([&] {
      const std::lock_guard writing(writing_);
      for (std::string_view rest = batch.bytes; !rest.empty();) {
        std::size_t part = storage::fitting(rest, current_.left());
        if (part > 0)
          put(rest.substr(0, part));
        else
          part = roll(rest);
        rest.remove_prefix(part);
        position_ += part;
      }
      if (start >= next_name_check_) keep_name();
    });
    const std::chrono::nanoseconds took = std::chrono::steady_clock::now() - start;
    const std::lock_guard guard(mutex_);
    shared_.out = 0;
    if (shared_.times.size() == kept_sync_times) {
      shared_.times.erase(shared_.times.begin(), shared_.times.begin() + kept_sync_times / 2);
    }
    shared_.times.push_back(nanoseconds(took.count()));
  }

  bool has_room() const {
    const std::lock_guard guard(mutex_);
    return room_under_lock();
  }
  bool is_full() const {
    if (!shared_.full) return is_nameless_;  // without the lock, because every burst asks
    return !has_room();
  }

  bool wants_segment() const {
    const std::lock_guard guard(mutex_);
    return !shared_.spare && !shared_.full && wants_spare_under_lock();
  }

  std::uint64_t earlier_records() const { return before_; }
  std::uint64_t format_2_from() const { return format_2_from_; }

  void release_number(std::uint64_t below) {
    const std::lock_guard guard(mutex_);
    shared_.released = std::max(shared_.released, below);
  }

  std::uint64_t segment_begin(std::uint64_t number) const {
    const std::lock_guard guard(mutex_);
    const auto& used = shared_.segments;
    const auto is_before = [&](const storage::Used& one) { return one.first <= number; };
    return std::prev(std::partition_point(used.begin() + 1, used.end(), is_before))->first;
  }

  std::optional<std::string> read(std::uint64_t position, std::uint64_t bytes) {
    std::unique_lock guard(mutex_);
    const std::vector<storage::Used> used = shared_.segments;
    guard.unlock();
    std::optional<std::string> frames = "";
    final_unless_done([&] {
      try {
        for (std::size_t i = 0; i < used.size(); ++i) {
          const std::uint64_t from = std::max(position, used[i].position);
          const std::uint64_t to =
              std::min(position + bytes, i + 1 < used.size() ? used[i + 1].position : position_);
          if (from >= to) continue;
          const auto file = files_.open(path_of(used[i].segment));
          *frames +=
              file->read(storage::header_size(log_.cluster) + from - used[i].position, to - from);
        }
      } catch (const FileError& error) {
        if (!storage::may_pass(error)) throw;
        frames.reset();
      }
    });
    return frames;
  }

  void prepare(const std::function<void()>& meanwhile) {
    delete_released();
    final_unless_done([this] {
      if (const std::unique_lock writing(writing_, std::try_to_lock); writing) keep_name();
      report_missing();
    });
    const std::lock_guard making(making_);
    std::uint64_t number = 0;
    {
      const std::lock_guard guard(mutex_);
      if (shared_.spare || !wants_spare_under_lock()) return;
      number = shared_.number + 1;
    }
    final_unless_done([&] {
      try {
        adopt(storage::make_segment(files_, options_.folder, number, options_.segment_bytes, "",
                                    pause_for_records(meanwhile)));
      } catch (const FileError& error) {
        if (!storage::may_pass(error)) throw;
        const std::lock_guard guard(mutex_);
        shared_.full = storage::is_full(error);
      }
    });
  }

  std::vector<Duration> take_sync_times() {
    const std::lock_guard guard(mutex_);
    return std::exchange(shared_.times, {});
  }
  std::uint64_t bytes_on_disk() const {
    const std::lock_guard guard(mutex_);
    return shared_.total;
  }
  std::uint64_t usable_bytes(std::uint64_t capacity, std::uint64_t soon) const {
    const std::lock_guard guard(mutex_);
    std::uint64_t needed = shared_.total;
    const auto& used = shared_.segments;
    for (std::size_t i = 1; i < used.size() && used[i].first <= std::max(shared_.released, soon);
         ++i)
      needed -= used[i - 1].size;
    const std::uint64_t free = capacity - std::min(capacity, needed);
    const std::uint64_t all = free - free % options_.segment_bytes + shared_.size - shared_.used +
                              (shared_.spare ? shared_.spare.size() : 0);
    return all -
           std::min<std::uint64_t>(all, shared_.out + waiting_.size() + options_.reserve_bytes);
  }

 private:
  // What write(), prepare() and the questions share; never held while the disk works.
  struct Shared {
    OpenSegment spare;                             // the next one, made ahead
    std::uint64_t number = 0, size = 0, used = 0;  // of the current one
    std::uint64_t out = 0;                         // bytes of the batch that is being written
    std::uint64_t total = 0;
    std::vector<storage::Used> segments;  // ascending
    std::uint64_t released = 0;           // records before this one
    std::atomic<bool> full = false;       // the latest attempt to make a segment found no space
    std::vector<Duration> times;
    std::string failure;  // why the log takes no more; empty: it does
  };

  bool room_under_lock() const {
    if (is_nameless_) return false;
    if (shared_.spare) return true;
    const std::uint64_t coming = shared_.out + waiting_.size();
    return shared_.size - shared_.used > coming + options_.reserve_bytes;
  }

  // Half is used. The small first segment would be full before a spare is made: there, once a node
  // does anything.
  bool wants_spare_under_lock() const {
    // Until the header is durable, a crash would leave two empty segments, which counts as damage.
    if (shared_.used == 0) return false;
    const std::uint64_t left = shared_.size - shared_.used;
    const bool is_small = shared_.size < options_.segment_bytes;
    return shared_.used >= left || left <= 2 * options_.reserve_bytes ||
           (is_small && shared_.used >= in_use);
  }

  storage::Pause pause_for_records(const std::function<void()>& meanwhile) const {
    using storage::ZeroPace;
    const auto left = [this] {
      const std::lock_guard guard(mutex_);
      return shared_.size - shared_.used;
    };
    return [left, meanwhile,
            pace = ZeroPace(options_.segment_bytes, left())](std::uint64_t made) mutable {
      if (!pace.trickles(ZeroPace::Clock::now(), made, left())) return false;
      if (meanwhile) meanwhile();
      std::this_thread::sleep_for(ZeroPace::rest);
      return true;
    };
  }

  // One at a time and oldest first, each durable: a crash leaves no gap.
  void delete_released() {
    const std::lock_guard deleting(deleting_);
    for (std::uint64_t deleted = 0; deleted < deleted_at_a_time;) {
      storage::Used oldest;
      {
        const std::lock_guard guard(mutex_);
        const auto& used = shared_.segments;
        if (used.size() < 2 || used[1].first > shared_.released) return;
        oldest = used.front();
      }
      bool later = false;
      final_unless_done([&] {
        try {
          files_.remove_durably(options_.folder, storage::segment_name(oldest.segment));
        } catch (const FileError& error) {
          later = error.number == EMFILE || error.number == ENFILE;
          if (!later && error.number != ENOENT) throw;
        }
      });
      if (later) return;
      deleted += oldest.size;
      const std::lock_guard guard(mutex_);
      shared_.segments.erase(shared_.segments.begin());
      shared_.total -= oldest.size;
    }
  }

  std::string path_of(std::uint64_t segment) const {
    return options_.folder + "/" + storage::segment_name(segment);
  }

  // Writes the current segment again if it was deleted, because the next start could not tell that
  // the log has lost its end. REQUIRES: writing_ is held.
  void keep_name() try {
    next_name_check_ = std::chrono::steady_clock::now() + between_name_checks;
    const std::string path = path_of(current_.number());
    is_nameless_ = !files_.exists(path);
    if (is_nameless_) {
      if (!content_ || !files_.exists(options_.folder + "/lock"))
        fail(path + " was deleted or moved while the node ran: put the data directory back, or " +
             "start the node with an empty one so that it copies the data from the other members");
      current_ = storage::make_segment(files_, options_.folder, current_.number(), current_.size(),
                                       content_->read(0, current_.used()));
      content_.reset();
      is_nameless_ = false;
      operator_.warning("a segment of the log was deleted, and is written again", {{"file", path}});
    }
    if (!content_) content_ = files_.open(path);
  } catch (const FileError& error) {
    if (!storage::may_pass(error)) throw;  // otherwise the next check tries again
  }

  // The node keeps running, because its memory may now hold the only copy of the data.
  void report_missing() {
    const std::lock_guard deleting(deleting_);
    std::unique_lock guard(mutex_);
    const std::vector<storage::Used> used(shared_.segments.begin(), shared_.segments.end() - 1);
    guard.unlock();
    for (const storage::Used& one : used) {
      if (files_.exists(path_of(one.segment)) || !missing_.insert(one.segment).second) continue;
      operator_.error(
          "a segment of the log was deleted, so this node may be unable to start again; take a "
          "backup, and put the file back or start the node with an empty data directory",
          {{"file", path_of(one.segment)}});
    }
  }

  template <class Work>
  void final_unless_done(Work work) {
    if (const std::string reason = failure(); !reason.empty()) throw StorageFailed(reason);
    try {
      work();
    } catch (const FileError& error) {
      fail(advice(error));
    }
  }
  [[noreturn]] void fail(const std::string& reason) {
    const std::lock_guard guard(mutex_);
    shared_.failure = reason;
    throw StorageFailed(reason);
  }
  std::string failure() const {
    const std::lock_guard guard(mutex_);
    return shared_.failure;
  }

  void put(std::string_view frames) {
    current_.append(frames);
    publish();
  }

  void publish() {
    const std::lock_guard guard(mutex_);
    shared_.number = current_.number();
    shared_.size = current_.size();
    shared_.used = current_.used();
  }

  // Goes on in the next segment, with as many frames as it takes; says how many bytes those were.
  std::size_t roll(std::string_view frames) {
    const std::uint64_t least = storage::header_size(log_.cluster) + storage::first_size(frames);
    keep_name();
    current_ = next_segment(current_.number() + 1, least);
    content_.reset();
    const auto first = std::get<wire::LogFrame>(wire::read_log_record(frames)).record;
    Header header = log_;
    header.segment = current_.number();
    header.size = current_.size();
    header.first = first.number;
    header.chain = first.chain;
    header.version = format_2_from_ != 0 && format_2_from_ <= first.number ? 2 : 1;
    std::string beginning;
    storage::append_header(header, beginning);
    const std::size_t part = storage::fitting(frames, current_.size() - beginning.size());
    {
      const std::lock_guard guard(mutex_);
      shared_.segments.push_back({header.segment, header.first, header.size, position_});
    }
    // In one write, since a crash may keep one of two.
    put(beginning + std::string(frames.substr(0, part)));
    keep_name();
    return part;
  }

  // The spare, if it is there and large enough; waits for one that is being made.
  OpenSegment next_segment(std::uint64_t number, std::uint64_t least) {
    const std::lock_guard making(making_);
    bool fits = files_.exists(path_of(number));
    {
      const std::lock_guard guard(mutex_);
      fits = fits && shared_.spare && shared_.spare.size() >= least;
      if (shared_.spare && !fits) shared_.total -= shared_.spare.size();
    }
    if (!fits) {
      delete_released();  // their room may be needed
      adopt(storage::make_segment(files_, options_.folder, number,
                                  std::max(options_.segment_bytes, least), ""));
    }
    // At once, so that prepare() never makes the segment again that is in use.
    const std::lock_guard guard(mutex_);
    shared_.number = number;
    shared_.size = shared_.spare.size();
    shared_.used = 0;
    return std::exchange(shared_.spare, {});
  }

  void adopt(OpenSegment made) {
    const std::lock_guard guard(mutex_);
    shared_.total += made.size();
    shared_.full = false;
    shared_.spare = std::move(made);
  }

  Files& files_;
  const StorageOptions options_;
  Log& operator_;
  std::unique_ptr<File> lock_;
  Header log_;

  // Of the owner's thread.
  std::vector<std::string> recovered_;
  std::uint64_t before_ = 0;  // number of the last record of earlier openings
  std::uint64_t next_ = 1;
  std::uint64_t batch_ = 1;  // number of the first record that waits
  std::uint32_t chain_ = 0;
  std::string waiting_, scratch_;

  std::mutex writing_;  // guards the next three; before making_
  OpenSegment current_;
  std::unique_ptr<File> content_;  // the same file, for reading; null while descriptors are short
  std::chrono::steady_clock::time_point next_name_check_;
  std::atomic<bool> is_nameless_ = false;  // current_ is deleted, and no room was found for a copy
  std::set<std::uint64_t> missing_;        // segments that were reported; guarded by deleting_
  std::uint64_t position_ = 0;             // of the thread that writes: bytes of all record frames
  std::atomic<std::uint64_t> format_2_from_ = 0;

  std::mutex making_;    // held while a segment is made; before mutex_
  std::mutex deleting_;  // held while segments are deleted; after making_, before mutex_
  mutable std::mutex mutex_;
  Shared shared_;
};

LogStore::LogStore(Files& files, StorageOptions options, Log& log, const Found& found)
    : impl_(std::make_unique<Impl>(files, std::move(options), log, found)) {}
LogStore::~LogStore() = default;

std::vector<std::string> LogStore::take_recovered() { return impl_->take_recovered(); }
std::uint32_t LogStore::salt() const { return impl_->salt(); }
bool LogStore::begins_late() const { return impl_->begins_late(); }
std::uint64_t LogStore::append(std::string_view record) { return impl_->append(record); }
bool LogStore::has_waiting() const { return impl_->has_waiting(); }
LogStore::Batch LogStore::take() { return impl_->take(); }
void LogStore::write(const Batch& batch) { impl_->write(batch); }
bool LogStore::has_room() const { return impl_->has_room(); }
bool LogStore::is_full() const { return impl_->is_full(); }
bool LogStore::wants_segment() const { return impl_->wants_segment(); }
void LogStore::prepare(const std::function<void()>& meanwhile) { impl_->prepare(meanwhile); }
void LogStore::release(std::uint64_t below) {
  if (below != 0) release_number(earlier_records() + below);
}
std::uint64_t LogStore::earlier_records() const { return impl_->earlier_records(); }
void LogStore::release_number(std::uint64_t below) { impl_->release_number(below); }
std::uint64_t LogStore::segment_begin(std::uint64_t number) const {
  return impl_->segment_begin(number);
}
std::uint64_t LogStore::format_2_from() const { return impl_->format_2_from(); }
std::optional<std::string> LogStore::read(std::uint64_t position, std::uint64_t bytes) {
  return impl_->read(position, bytes);
}
std::vector<Duration> LogStore::take_sync_times() { return impl_->take_sync_times(); }
std::uint64_t LogStore::bytes_on_disk() const { return impl_->bytes_on_disk(); }
std::uint64_t LogStore::usable_bytes(std::uint64_t capacity, std::uint64_t soon) const {
  return impl_->usable_bytes(capacity, soon);
}

}  // namespace lockstep::net
