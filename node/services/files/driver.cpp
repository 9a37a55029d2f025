// FilesDriver: the start, the state of the disk, and the downloads.
#include "node/services/files/driver.hpp"

#include <algorithm>
#include <chrono>
#include <future>
#include <utility>

#include "core/base/overloaded.hpp"
#include "net/true_random.hpp"
#include "node/services/files/chunk_message.hpp"
#include "node/services/files/hashing.hpp"

namespace lockstep::node {
namespace {

using flood::FileId, flood::Record;

// A wave costs two syncs, one of them while nothing else is done, so small ones wait for more.
constexpr std::size_t large_wave = 128;  // chunks
constexpr auto longest_wait = std::chrono::milliseconds(20);
constexpr auto between_inspections = std::chrono::milliseconds(500);
// The node's start waits so long for the check of partial files, and then goes on without it.
constexpr auto quick_recovery = std::chrono::seconds(1);

flood::Flood machine_of(const Config& config) {
  std::vector<NodeId> others;
  for (const Member& member : config.members) {
    if (member.id != config.id) others.push_back(member.id);
  }
  // Any id may become a member; whose messages arrive, the transport decides.
  return {config.id, client_base - 1, config.files.machine, others, net::true_random()};
}

std::string folder_of(const Config& config) {
  return config.files.shared.empty() ? config.data + "/files/shared" : config.files.shared;
}

std::string own_folder(const Config& config) try {
  net::real_files().make_folder(config.data + "/files");
  return config.data + "/files";
} catch (const net::FileError& error) {
  throw net::StorageFailed(std::string(error.what()) +
                           ": the data directory must belong to this user and have free space");
}

}  // namespace

FilesDriver::FilesDriver(net::asio::io_context& io, const Config& config, net::MachineLog& store,
                         net::Log& log, Carry carry, Hurry hurry)
    : ServiceDriver(io, machine_of(config), store, Duration(), std::move(carry)),
      log_(log),
      checkpoint_every_(config.checkpoint_bytes),
      pause_after_(config.files.machine.transfer.chunk_timeout / 2),
      hurry_(std::move(hurry)),
      file_store_(folder_of(config), config.data),
      folder_(file_store_.identity()),
      hashed_(own_folder(config) + "/hashed"),
      recovered_{read_files_log(store), {}},
      wave_timer_(io),
      inspection_timer_(io),
      writer_(io, [this] { take_written(); }),
      reader_(io),
      worker_(io) {}

void FilesDriver::start(const std::function<void()>& then) {
  if (!has_downloads(recovered_.records)) return run(then);
  const auto checked = std::make_shared<std::promise<void>>();
  const std::future<void> is_checked = checked->get_future();
  worker_.give(
      [this, checked] {
        recovered_ = recover_files(std::move(recovered_.records), file_store_, keep_going());
        checked->set_value();
      },
      [this, then] { run(then); });
  if (is_checked.wait_for(quick_recovery) == std::future_status::ready) return run(then);
  log_.info("file sharing starts after the unfinished downloads are checked");
}

void FilesDriver::run(const std::function<void()>& then) {
  if (std::exchange(is_started_, true)) return;
  downloads_ = std::move(recovered_.downloads);
  if (recovered_.lost > 0)
    log_.warning("chunks on disk do not match the log; downloading them again",
                 {{"chunks", recovered_.lost}});
  if (!downloads_.empty())
    log_.info("resuming downloads", {{"files", downloads_.size()}, {"chunks", recovered_.kept}});
  begin(std::move(recovered_.records));
  if (roster_) follow(*std::exchange(roster_, std::nullopt));
  inspect_later();
  then();
}

KeepGoing FilesDriver::keep_going() {
  return [this] { return !worker_.ended(); };
}

void FilesDriver::end_of_burst(Duration sync) {
  if (!is_started_) return;
  synced(sync);
  if (!unsaved_.empty()) {
    for (std::string& title : std::exchange(unsaved_, {})) order(flood::Unshare{std::move(title)});
  }
  if (std::exchange(has_finished_, false)) save_hashed([] {});
  take_written();
  tend_checkpoints(checkpoint_every_);
  store_.release(machine().released().value());
}

void FilesDriver::follow(const Roster& roster) {
  if (!is_started_) roster_ = roster;
  if (!is_started_ || machine().directory().away()) return;
  for (const NodeId node : roster.nodes()) {
    if (node != machine().self()) order(flood::LogIn{node});
  }
}

FilesDriver::Outcome FilesDriver::take_outcome(const std::string& name) {
  auto outcome = outcomes_.extract(name);
  return outcome ? std::move(outcome.mapped()) : Outcome();
}

std::string FilesDriver::problem() const {
  const std::string& folder = file_store_.folder();
  if (!is_started_) return "unfinished downloads are being checked; try again later";
  const bool sync_hangs = !is_moving_ && worker_.delay() > stalled_after * 3;
  if (sync_hangs || reader_.delay() > stalled_after ||
      (writer_.delay() > stalled_after && !is_out_of_room()))
    return "the disk does not respond; check the disk of " + folder;
  if (is_out_of_room()) return "the disk is full; free some space for " + folder;
  if (!folder_) return "the shared directory " + folder + " cannot be opened; create or mount it";
  return {};
}

void FilesDriver::inspect_later() {
  inspection_timer_.expires_after(between_inspections);
  inspection_timer_.async_wait([this](const net::ErrorCode& error) {
    if (error) return;
    writer_.retry();
    if (std::string now = problem(); now != reported_problem_) {
      if (now.empty()) log_.info("file sharing works again");
      if (!now.empty()) log_.warning("file sharing is held up", {{"reason", now}});
      reported_problem_ = std::move(now);
    }
    inspect_folder();
    inspect_downloads();
    inspect_later();
  });
}

void FilesDriver::inspect_folder() {
  if (std::exchange(inspects_folder_, true)) return;
  const auto found = std::make_shared<std::optional<FileIdentity>>();
  // The reader also closes the served files, which are then opened by their names again.
  reader_.give(
      [this, found, closed = std::exchange(served_, {})] { *found = file_store_.identity(); },
      [this, found] {
        inspects_folder_ = false;
        if (std::exchange(folder_, *found) != *found && replaced_) replaced_();
      });
}

void FilesDriver::inspect_downloads() {
  if (downloads_.empty() || std::exchange(inspects_downloads_, true)) return;
  const auto failures = std::make_shared<std::map<std::shared_ptr<Download>, std::string>>();
  for (const auto& [title, download] : downloads_) (*failures)[download] = {};
  worker_.give(
      [failures] {
        for (auto& [download, failure] : *failures) {
          download->part.check_place();
          failure = download->part.failure();
        }
      },
      [this, failures] {
        inspects_downloads_ = false;
        for (const auto& [download, failure] : *failures) {
          if (!failure.empty()) give_up(download, failure);
        }
      });
}

// A download that is being finished fails there.
void FilesDriver::give_up(const std::shared_ptr<Download>& download, const std::string& why) {
  const std::string& title = download->part.title();
  if (download_of(download->id) != download || is_finishing(title)) return;
  outcomes_[title].failure = why;
  order(flood::Unshare{title});
}

void FilesDriver::save_hashed(std::function<void()> then) {
  awaiting_save_.push_back(std::move(then));
  start_saving();
}

void FilesDriver::start_saving() {
  if (awaiting_save_.empty() || std::exchange(is_saving_, true)) return;
  hashed_.keep_only(machine().index().files());
  worker_.give([copy = hashed_] { copy.save(); },
               [this, waiting = std::exchange(awaiting_save_, {})] {
                 is_saving_ = false;
                 for (const auto& then : waiting) then();
                 start_saving();
               });
}

std::shared_ptr<Download> FilesDriver::download_of(const FileId& file) const {
  for (const auto& [title, download] : downloads_) {
    if (download->id == file) return download;
  }
  return nullptr;
}

const flood::Fetching* FilesDriver::fetching(const std::string& title) const {
  for (const flood::Fetching& each : machine().transfers().fetching()) {
    if (each.title == title) return &each;
  }
  return nullptr;
}

bool FilesDriver::is_finishing(const std::string& title) const {
  const flood::Fetching* const fetch = fetching(title);
  return fetch != nullptr && fetch->finishing;
}

bool FilesDriver::deliver(NodeId from, std::string_view bytes) {
  if (!is_started_) return true;
  if (!is_chunk(bytes)) return ServiceDriver::deliver(from, bytes);
  const auto chunk = read_chunk(bytes);
  if (chunk) take_chunk(from, *chunk);
  return chunk.has_value();
}

// The machine also hears of a chunk that it does not keep, which frees room in the window.
void FilesDriver::take_chunk(NodeId from, const ChunkMessage& chunk) {
  if (machine().transfers().wants(from, chunk.file, chunk.number)) {
    const std::shared_ptr<Download> download = download_of(chunk.file);
    check(download != nullptr, "a fetch with a manifest has a download");
    if (chunk.content.size() == flood::size_of_chunk(download->part.size(), chunk.number))
      return writer_.add({from, download, chunk.number, std::string(chunk.content), net::now(),
                          fetching(download->part.title())->manifest.chunks[chunk.number]});
    ++counts_.false_chunks;
  }
  receive(from, flood::Chunk{chunk.file, chunk.number, {}});
}

// While chunks cannot be written or logged, the machine asks for no more and blames no source.
void FilesDriver::take_written() {
  while (writer_.has_written() && has_room()) {
    const ChunkWriter::Arrival arrival = writer_.take_written();
    const std::shared_ptr<Download>& download = arrival.download;
    if (!arrival.failure.empty()) give_up(download, arrival.failure);
    if (download_of(download->id) != download ||
        !machine().transfers().wants(arrival.from, download->id, arrival.number)) {
      take_chunk(arrival.from, {download->id, arrival.number, arrival.bytes});
      continue;
    }
    flood::Content content;
    content.known = {arrival.hash, static_cast<std::uint32_t>(arrival.bytes.size())};
    if (arrival.hash == arrival.wanted) {
      ++counts_.chunks_received;
      counts_.bytes_received += arrival.bytes.size();
      outcomes_[download->part.title()].senders.insert(arrival.from);
    } else {
      ++counts_.false_chunks;
    }
    receive(arrival.from, flood::Chunk{download->id, arrival.number, std::move(content)});
  }
  if (writer_.is_full() && !is_paused_) ++counts_.lost;
  const bool pauses = is_out_of_room() || writer_.delay() > pause_after_;
  if (std::exchange(is_paused_, pauses) != pauses) report_disk(pauses);
}

void FilesDriver::persist(std::vector<Record>&& records) {
  for (Record& record : records) {
    const WaveNumber wave = std::visit([this](const auto& each) { return wave_of(each); }, record);
    held_.emplace_back(wave, std::move(record));
  }
  release();
  begin_wave();
}

// These return the wave that must be over before the record may go down; 0: none.
FilesDriver::WaveNumber FilesDriver::wave_of(const flood::Begun& begun) {
  const auto download = std::make_shared<Download>(
      file_store_, begun.title, fetching(begun.title)->file.value(), begun.manifest.size);
  downloads_[begun.title] = download;
  unlogged_.push_back(download);
  return 0;
}

FilesDriver::WaveNumber FilesDriver::wave_of(const flood::Kept& kept) {
  next_.syncs.insert(download_of(kept.file));
  ++next_.chunks;
  return begun_ + 1;
}

FilesDriver::WaveNumber FilesDriver::wave_of(const flood::Offered& offered) {
  if (!is_finishing(offered.title)) return 0;
  Move move{.manifest = offered.manifest};
  if (auto download = downloads_.extract(offered.title)) {
    move.download = std::move(download.mapped());
  } else {
    const FileId file = fetching(offered.title)->file.value();
    move.download =
        std::make_shared<Download>(file_store_, offered.title, file, move.manifest.size);
    move.copied.emplace();
    for (const flood::Listing& each : machine().index().files()) {
      if (each.file == file) move.copied->push_back(each.title);
    }
  }
  next_.moves.push_back(std::move(move));
  return begun_ + 1;
}

FilesDriver::WaveNumber FilesDriver::wave_of(const flood::Withdrawn& withdrawn) {
  auto download = downloads_.extract(withdrawn.title);
  if (!download) return 0;
  next_.discards.push_back(std::move(download.mapped()));
  return begun_ + 1;
}

// The log never says that a file is offered which did not get its name.
void FilesDriver::release() {
  while (!held_.empty() && held_.front().first <= done_) {
    auto [wave, record] = std::move(held_.front());
    held_.pop_front();
    const auto* offered = std::get_if<flood::Offered>(&record);
    is_move_.push_back(offered != nullptr && wave != 0);
    if (is_move_.back() && !moved_.at(offered->title).stamp)
      record = flood::Withdrawn{std::string(offered->title)};
    ServiceDriver::persist({std::move(record)});
  }
}

void FilesDriver::begin_wave() {
  const bool is_urgent = !next_.moves.empty() || !next_.discards.empty();
  if (begun_ > done_ || (next_.syncs.empty() && !is_urgent)) return;
  if (next_.chunks >= large_wave || is_urgent) return start_wave();
  if (std::exchange(wave_due_, true)) return;
  wave_timer_.expires_after(longest_wait);
  wave_timer_.async_wait([this](const net::ErrorCode& error) {
    if (error) return;
    wave_due_ = false;
    if (begun_ == done_ && !next_.syncs.empty()) start_wave();
  });
}

void FilesDriver::start_wave() {
  ++begun_;
  const auto wave = std::make_shared<Wave>(std::exchange(next_, {}));
  is_moving_ = !wave->moves.empty();
  worker_.give([this, wave] { do_wave(*wave); },
               [this, wave] {
                 done_ = begun_;
                 is_moving_ = false;
                 ++counts_.syncs;
                 for (Move& move : wave->moves) moved_[move.download->part.title()] = move;
                 if (!wave->discards.empty()) writer_.retry();
                 release();
                 begin_wave();
               });
}

// By the worker. If a sync fails, its Kept records still go down: they are checked at every start.
void FilesDriver::do_wave(Wave& wave) {
  for (const auto& download : wave.discards) download->part.discard();
  for (const auto& download : wave.syncs) download->part.sync();
  for (Move& move : wave.moves) {
    PartialFile& part = move.download->part;
    if (move.copied) part.copy(*move.copied, keep_going());
    move.stamp = part.finish(std::exchange(move.manifest, {}), keep_going());
    move.failure = part.failure();
  }
}

// The machine hears next that the record is durable.
void FilesDriver::written(const Record& record) {
  const bool is_move = is_move_.front();
  is_move_.pop_front();
  if (std::holds_alternative<flood::Begun>(record)) {
    unlogged_.front()->is_logged = true;
    unlogged_.pop_front();
    writer_.resume();
  }
  if (!is_move) return;
  const auto* offered = std::get_if<flood::Offered>(&record);
  const std::string& title =
      offered != nullptr ? offered->title : std::get<flood::Withdrawn>(record).title;
  const Move move = std::move(moved_.extract(title).mapped());
  if (move.stamp) {
    hashed_.note({title, move.download->id, move.stamp->size}, *move.stamp);
    has_finished_ = true;
    ++counts_.finished;
    log_.info("download complete", {{"file", move.download->id.hash.hex()}});
  } else {
    log_.warning("cannot move a downloaded file into the shared directory",
                 {{"name", title}, {"reason", move.failure}});
    outcomes_[title].failure = move.failure;
    unsaved_.push_back(title);
  }
}

void FilesDriver::notify(flood::Notice&& notice) {
  std::visit(Overloaded{[&](const flood::QueryStarted&) { ++counts_.queries; },
                        [&](const flood::QueryDropped&) { ++counts_.dropped_queries; },
                        [&](const flood::NeighbourJoined& e) {
                          log_.info("file sharing neighbour added", {{"peer", e.peer}});
                        },
                        [&](const flood::NeighbourLost& e) {
                          log_.info("file sharing neighbour lost", {{"peer", e.peer}});
                        },
                        [&](const flood::SourceDropped& e) {
                          ++counts_.dropped_sources;
                          log_.warning("stopped downloading a file from a peer",
                                       {{"file", e.file.hash.hex()},
                                        {"peer", e.peer},
                                        {"reason", name_of(e.flaw)}});
                        },
                        [](const auto&) {}},
             notice);
  if (watcher_) watcher_(notice);
}

}  // namespace lockstep::node
