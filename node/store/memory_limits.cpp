#include "node/store/memory_limits.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <sstream>

#include "net/storage/folder.hpp"
#include "node/system/free_memory.hpp"

namespace lockstep::node {
namespace {

constexpr const char* peer_budgets_file = "peer_budgets";

}  // namespace

// A start holds a snapshot twice, and the log after it can be twice as large as the snapshot.
// The reserve is for the program, its threads' stacks and its buffers.
std::uint64_t safe_memory_budget(const Config& config) {
  constexpr std::uint64_t reserve = std::uint64_t{128} << 20;
  static const std::uint64_t at_start = whole_memory();
  const std::uint64_t memory =
      std::min(at_start, config.memory_bytes != 0 ? config.memory_bytes : UINT64_MAX);
  return (memory - std::min(memory / 2, reserve)) / 5;
}

// A write is copied into the log, the buffer for the disk and the queue of each peer.
std::size_t request_allowance(const Config& config) { return safe_memory_budget(config) / 8; }

std::size_t response_allowance(const Config& config) {
  return std::max(safe_memory_budget(config), std::uint64_t{32} << 20);
}

kv::Config fitted_to_memory(const Config& config, std::uint64_t replicas) {
  const std::uint64_t largest_request = std::max<std::uint64_t>(
      {config.body_bytes, config.groups.piece_bytes, std::uint64_t{1} << 20});
  const auto lower = [&](std::uint64_t& value, std::uint64_t usual, std::uint64_t room) {
    if (value == usual) value = std::min(value, std::max(room, 4 * largest_request));
  };
  const std::uint64_t quarter = safe_memory_budget(config) / 4;
  const kv::Config usual;
  kv::Config fitted = config.kv;
  lower(fitted.raft.max_uncommitted_bytes, usual.raft.max_uncommitted_bytes, quarter / replicas);
  lower(fitted.raft.snapshot_bytes, usual.raft.snapshot_bytes, quarter);
  lower(fitted.watch_bytes, usual.watch_bytes, quarter);
  return fitted;
}

PeerBudgets read_peer_budgets(const std::string& directory, net::Log& log) {
  const std::string path = directory + "/" + peer_budgets_file;
  PeerBudgets budgets;
  try {
    if (!net::real_files().exists(path)) return budgets;
    const auto file = net::real_files().open(path);
    std::istringstream lines(file->read(0, file->size()));
    std::uint32_t member = 0;
    for (std::uint64_t bytes = 0; lines >> member >> bytes;) budgets[member] = bytes;
    if (!lines.eof()) log.warning("ignoring a damaged line; delete the file", {{"file", path}});
  } catch (const net::FileError& error) {
    log.warning("cannot read the other members' memory budgets; check the disk",
                {{"reason", error.what()}});
  }
  return budgets;
}

void write_peer_budgets(const std::string& directory, const PeerBudgets& budgets, net::Log& log) {
  std::string lines;
  for (const auto& [member, bytes] : budgets) lines += fmt::format("{} {}\n", member, bytes);
  try {
    net::storage::replace_file(net::real_files(), directory, peer_budgets_file, lines);
  } catch (const net::FileError& error) {
    log.warning("cannot store the other members' memory budgets; check the disk",
                {{"reason", error.what()}});
  }
}

}  // namespace lockstep::node
