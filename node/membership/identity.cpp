#include "node/membership/identity.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <thread>
#include <utility>

#include "net/storage/folder.hpp"
#include "net/storage/log_store.hpp"
#include "net/true_random.hpp"
#include "node/config/json.hpp"

namespace lockstep::node {
namespace {

constexpr std::uint32_t file_version = 1;

Json json_of(const Start& start) {
  return {{"folder", start.folder.value()}, {"starts", start.number}, {"marks", start.marks}};
}

Start start_in(const Json& json) {
  return {raft::FolderId(json.at("folder").get<std::uint64_t>()),
          json.at("starts").get<std::uint64_t>(),
          json.at("marks").get<std::vector<std::uint32_t>>()};
}

net::StorageFailed failure(const net::FileError& error) {
  return net::StorageFailed(std::string(error.what()) +
                            ": the disk may be failing, or the data directory is not writable; fix "
                            "that and start the node again");
}

}  // namespace

bool is_of_older_copy(const Start& known, const Start& shown) {
  if (known.folder != shown.folder || known.marks.empty()) return false;
  if (shown.number < known.number) return true;
  const std::uint64_t since = shown.number - known.number;
  if (since >= shown.marks.size()) return known.marks.size() > 1;
  return shown.marks[since] != known.marks.front();
}

Identity::Identity(net::Files& files, const std::string& folder, std::uint32_t log,
                   bool has_records, net::Log& to, Duration silence)
    : files_(files), log_(to), folder_(folder) {
  try {
    state_ = read(log, has_records);
  } catch (const net::FileError& error) {
    throw failure(error);
  }
  if (state_.silence > silence) {
    to.info("waiting for leader leases granted before the restart to expire",
            {{"for", to_text(state_.silence)}});
    std::this_thread::sleep_for(std::chrono::nanoseconds(state_.silence.ns()));
  }
  State begun = state_;
  begun.silence = silence;
  ++begun.start.number;
  auto& marks = begun.start.marks;
  marks.insert(marks.begin(), static_cast<std::uint32_t>(net::true_random()));
  if (marks.size() > kept_marks) marks.resize(kept_marks);
  State written = begun;
  if (state_.start.number > 0) written.start = state_.start;
  if (!try_to_write(written)) return;
  if (written.start != begun.start) previous_ = written.start;
  state_ = std::move(begun);
}

bool Identity::try_to_write(const State& state) {
  try {
    write(state);
    return true;
  } catch (const net::FileError& error) {
    if (!net::storage::may_pass(error)) throw failure(error);
    log_.warning(
        "cannot record this start, so an outdated copy of the data directory may go undetected",
        {{"reason", error.what()}});
    return false;
  }
}

void Identity::record_start() {
  if (!previous_) return;
  const std::lock_guard lock(mutex_);
  if (!try_to_write(state_)) state_.start = *previous_;
  previous_.reset();
  if (unsaved_) unsaved_ = state_;
}

Identity::State Identity::read(std::uint32_t log, bool has_records) const {
  State fresh;
  fresh.start.folder = raft::FolderId(log);
  fresh.listed = fresh.older = has_records;
  const std::string path = folder_ + "/identity";
  if (!files_.exists(path)) return fresh;
  const auto file = files_.open(path);
  const Json json = Json::parse(file->read(0, file->size()), nullptr, false);
  try {
    if (json.at("version").get<std::uint32_t>() != file_version)
      throw net::LogForeign(
          path + ": written by another version of lockstepd; start that version or a newer one");
    State state;
    state.start = start_in(json);
    if (state.start.folder != fresh.start.folder) return fresh;
    state.listed = json.at("listed").get<bool>();
    state.older = json.at("older").get<bool>();
    state.silence = nanoseconds(json.value("silence_ns", std::int64_t{0}));
    for (const Json& peer : json.at("members"))
      state.peers.emplace(NodeId(peer.at("id").get<std::uint32_t>()), start_in(peer));
    return state;
  } catch (const Json::exception&) {
    throw net::LogDamaged(path +
                          ": the file is damaged; restore it, or treat the data directory as lost "
                          "and start this node with an empty data directory");
  }
}

std::string Identity::text_of(const State& state) {
  Json json{{"version", file_version}};
  json.update(json_of(state.start));
  json["listed"] = state.listed;
  json["older"] = state.older;
  json["silence_ns"] = state.silence.ns();
  json["members"] = Json::array();
  for (const auto& [id, start] : state.peers) {
    Json peer{{"id", id.value()}};
    peer.update(json_of(start));
    json["members"].push_back(std::move(peer));
  }
  return dumped(json) + "\n";
}

void Identity::write(const State& state) {
  net::storage::replace_file(files_, folder_, "identity", text_of(state));
}

void Identity::go_by_list(bool older) {
  state_.listed = true;
  state_.older = older;
  const std::lock_guard lock(mutex_);
  unsaved_.reset();
  try {
    write(state_);
  } catch (const net::FileError& error) {
    throw failure(error);
  }
}

const Start* Identity::latest_of(NodeId peer) const {
  const auto known = state_.peers.find(peer);
  return known == state_.peers.end() ? nullptr : &known->second;
}

void Identity::remember(NodeId peer, const Start& start) {
  Start latest = start;
  latest.marks.resize(std::min<std::size_t>(latest.marks.size(), 1));
  const auto [known, first] = state_.peers.try_emplace(peer);
  const Start& before = known->second;
  if (before.folder == latest.folder && before.marks.size() > 1 && !latest.marks.empty())
    latest.marks.push_back(before.marks[1]);
  if (before == latest) return;
  known->second = std::move(latest);
  save_later();
}

bool Identity::refuses(NodeId peer, const Start& start) {
  const auto known = state_.peers.find(peer);
  if (known == state_.peers.end() || !is_of_older_copy(known->second, start)) return false;
  if (known->second.marks.size() == 1) {
    known->second.marks.push_back(start.marks.empty() ? 0 : start.marks.front());
    save_later();
  }
  return true;
}

void Identity::save_later() {
  const std::lock_guard lock(mutex_);
  unsaved_ = state_;
}

void Identity::save() {
  const std::lock_guard lock(mutex_);
  if (!unsaved_) return;
  try {
    write(*unsaved_);
  } catch (const net::FileError& error) {
    if (net::storage::may_pass(error)) return;
    throw failure(error);
  }
  unsaved_.reset();
}

}  // namespace lockstep::node
