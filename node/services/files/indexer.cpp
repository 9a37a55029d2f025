#include "node/services/files/indexer.hpp"

#include <algorithm>
#include <chrono>
#include <iterator>
#include <memory>
#include <optional>

#include "core/base/check.hpp"
#include "core/flood/names.hpp"
#include "node/config/value.hpp"
#include "node/services/files/hashing.hpp"
#include "node/services/files/names.hpp"

namespace lockstep::node {
namespace {

constexpr Duration patience = seconds(60);  // of a record on its way to the disk
// Between two runs for one file that changes all the time.
constexpr Duration pause = seconds(60);
// The outcome of a run is applied in slices, so that other services get their turns.
constexpr std::size_t files_in_slice = 64, chunks_in_slice = 16384;

}  // namespace

void Indexer::run(bool trusting, Done done) {
  if (busy_) return waiting_.push_back(std::move(done));
  Scan scan{{}, true, trusting, host_.hashed(), {}, {}, {}};
  for (const flood::Listing& each : host_.machine().index().files())
    scan.names.push_back(each.title);
  begin(std::move(scan), std::move(done));
}

void Indexer::run_for_waiting() {
  if (waiting_.empty()) return;
  run(false, [all = std::exchange(waiting_, {})](const Outcome& outcome) {
    for (const Done& done : all) done(outcome);
  });
}

void Indexer::begin(Scan whole, Done done) {
  check(!busy_, "one run at a time");
  busy_ = true;
  whole.finished = host_.counts().finished;
  whole.subfolders = host_.has_subfolders();
  const auto scan = std::make_shared<Scan>(std::move(whole));
  for (const flood::Listing& each : host_.machine().index().files())
    scan->offered[each.title] = each;
  worker_.give([this, scan] { look(*scan); },
               [this, scan, then = std::move(done)] { apply(scan, then); });
}

// By the worker.
void Indexer::look(Scan& scan) {
  scan.outcome.has_folder = host_.file_store().root() != nullptr;
  if (scan.all) {
    std::vector<std::string> names;
    const std::vector<std::string> there = host_.file_store().names();
    std::set_union(scan.names.begin(), scan.names.end(), there.begin(), there.end(),
                   std::back_inserter(names));
    scan.names = std::move(names);
  }
  for (const std::string& name : scan.names) {
    if (worker_.ended()) return;
    look_at(name, scan);
  }
}

void Indexer::look_at(const std::string& name, Scan& scan) {
  const auto skip = [&](std::string_view why) { scan.outcome.skipped.emplace_back(name, why); };
  if (const auto why = refusal_of_new_name(name); !why.empty()) {
    if (scan.offered.contains(name)) scan.gone.push_back(name);  // by an earlier version
    return skip(why);
  }
  if (!is_utf8(name)) return skip("its name is not valid UTF-8");
  const OpenFile file = host_.file_store().open(name);
  const auto offered = scan.offered.find(name);
  if (!file && offered != scan.offered.end()) return scan.gone.push_back(name);
  if (!file) return skip("it is not a regular file, or is not readable");
  if (flood::is_in_subfolder(name) && !scan.subfolders && offered == scan.offered.end())
    return skip(FilesDriver::no_subfolders);
  const FileStamp stamp = FileStore::stamp_of(*file);
  if (stamp.size > flood::largest_file) return skip("it is larger than 64 GiB");
  if (offered != scan.offered.end()) {
    using State = HashedFiles::State;
    const State state = scan.hashed.state_of(offered->second, stamp);
    if (state == State::same || (state == State::unknown && scan.trusting)) {
      scan.found.push_back({name, stamp, {}, false});
      return;
    }
  }
  auto manifest = manifest_of(*file, stamp.size, [this] { return !worker_.ended(); });
  if (!manifest || FileStore::stamp_of(*file) != stamp) return skip("it changed while it was read");
  scan.outcome.hashed_bytes += stamp.size;
  const flood::FileId id = flood::id_of(*manifest);
  scan.found.push_back({name, stamp, std::move(*manifest), true, id});
}

// One slice. The next one follows when the last reply is there.
void Indexer::apply(const std::shared_ptr<Scan>& scan, const Done& done) {
  const std::size_t all = scan->gone.size() + scan->found.size();
  if (scan->applied == all) return end(scan, done);
  const std::weak_ptr<char> alive = alive_;
  const std::shared_ptr<void> last(nullptr, [this, alive, scan, done](void*) {
    if (!alive.expired()) net::asio::post(io_, [this, scan, done] { apply(scan, done); });
  });
  std::size_t chunks = 0;
  for (std::size_t files = 0;
       files < files_in_slice && chunks < chunks_in_slice && scan->applied < all; ++files) {
    const std::size_t place = scan->applied++;
    if (place < scan->gone.size()) {
      unshare(scan->gone[place], scan, last);
      continue;
    }
    Candidate& each = scan->found[place - scan->gone.size()];
    const flood::Listing* const listing = host_.machine().index().find(each.name);
    if (listing != nullptr && (!each.hashed || listing->file == each.file)) {
      host_.hashed().note(*listing, each.stamp);
    } else if (each.hashed) {
      chunks += each.manifest.chunks.size();
      share(std::move(each), scan, last);
    }
  }
}

void Indexer::end(const std::shared_ptr<Scan>& scan, const Done& done) {
  host_.save_hashed([this, scan, done] {
    busy_ = false;
    done(scan->outcome);
    run_for_waiting();
    look_at_changed();
  });
}

void Indexer::share(Candidate&& candidate, const std::shared_ptr<Scan>& scan,
                    const std::shared_ptr<void>& last) {
  if (!host_.has_room()) {
    scan->outcome.full = true;
    return;
  }
  flood::Share share{candidate.name, std::move(candidate.manifest)};
  host_.ask(std::move(share), patience,
            [this, scan, last, name = candidate.name,
             stamp = candidate.stamp](std::optional<flood::Reply>&& reply) {
              const auto* refused = reply ? std::get_if<flood::Refused>(&*reply) : nullptr;
              const flood::Listing* const listing = host_.machine().index().find(name);
              if (refused != nullptr) {
                scan->outcome.skipped.emplace_back(name, refused->why);
              } else {
                if (reply && listing != nullptr) host_.hashed().note(*listing, stamp);
                scan->outcome.added.push_back(name);
              }
            });
}

void Indexer::unshare(const std::string& name, const std::shared_ptr<Scan>& scan,
                      const std::shared_ptr<void>& last) {
  if (host_.machine().index().find(name) == nullptr) return;
  if (!host_.has_room()) {
    scan->outcome.full = true;
    return;
  }
  // A download may have brought the file back since the worker looked.
  if (host_.counts().finished != scan->finished) changed_.emplace(name, net::now());
  host_.ask(flood::Unshare{name}, patience,
            [scan, last, name](auto&&) { scan->outcome.removed.push_back(name); });
}

void Indexer::again(const std::string& name) {
  const Instant now = net::now();
  std::erase_if(latest_, [&](const auto& each) { return each.second + pause <= now; });
  const auto latest = latest_.find(name);
  changed_.emplace(name, latest == latest_.end() ? now : latest->second + pause);
  look_at_changed();
}

void Indexer::look_at_changed() {
  if (busy_ || changed_.empty()) return;
  const auto first = std::min_element(changed_.begin(), changed_.end(),
                                      [](auto& a, auto& b) { return a.second < b.second; });
  const Duration wait = first->second - net::now();
  if (wait > Duration()) {
    timer_.expires_after(std::chrono::nanoseconds(wait.ns()));
    timer_.async_wait([this](const net::ErrorCode& error) {
      if (!error) look_at_changed();
    });
    return;
  }
  const std::string name = first->first;
  changed_.erase(first);
  latest_[name] = net::now();
  Scan scan{{name}, false, false, host_.hashed(), {}, {}, {}};
  begin(std::move(scan), [this, name](const Outcome& outcome) {
    if (outcome.skipped.empty()) return;
    log_.warning(
        "a shared file has changed and is no longer offered; index it again when it is complete",
        {{"name", name}, {"reason", outcome.skipped.front().second}});
  });
}

}  // namespace lockstep::node
