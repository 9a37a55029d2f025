#include "node/ctl/new_cluster.hpp"

#include <algorithm>
#include <ctime>
#include <utility>

#include "core/wire/codec.hpp"
#include "node/guest/true_random.hpp"

namespace lockstep::ctl {
namespace {

// More than any cluster does. After a century the numbers are still exact in JSON.
constexpr std::uint64_t entries_a_second = 1'000'000, terms_a_second = 10;
constexpr std::int64_t clocks_apart = 3600;  // seconds

}  // namespace

NewCluster::NewCluster(const std::string& folder, NodeId member, const Origin& old)
    : store_(net::real_files(),
             {.folder = folder, .cluster = old.cluster, .node = member, .releases = true}, log_) {
  const auto since = static_cast<std::uint64_t>(
      std::max<std::int64_t>(std::time(nullptr) - old.time, 0) + clocks_apart);
  term_ = raft::Term(old.term.value() + since * terms_a_second);
  const raft::LogIndex index(old.index.value() + since * entries_a_second);
  // A log with a part that has no beginning is refused until a whole snapshot follows.
  if (store_.take_recovered().empty()) write(raft::SnapshotPart{});
  raft::Configuration alone;
  alone.voters = {{member, raft::FolderId(store_.salt())}};
  alone.cluster = raft::ClusterId(node::true_random() | 1);
  write(raft::SnapshotBegin{index, term_, index, alone, true});
}

void NewCluster::add(std::vector<kv::Saved>&& part) {
  std::erase_if(part, [](const kv::Saved& saved) {
    return std::holds_alternative<kv::SavedSession>(saved) ||
           std::holds_alternative<kv::SavedVersion>(saved);
  });
  std::string state;
  wire::encode(part, state);
  const raft::SnapshotPart piece{std::move(state)};
  print_ = raft::print_with(print_, piece);
  write(piece);
}

void NewCluster::finish() {
  std::string nothing;
  wire::encode(std::vector<kv::Saved>(), nothing);
  raft::SnapshotPart last{std::move(nothing), true};
  last.print = raft::print_with(print_, last);
  write(last);
}

void NewCluster::write(const raft::SnapshotPiece& piece) {
  std::string record;
  wire::encode(raft::Record{term_, nobody, {}, {raft::entry_of(term_, piece)}}, record);
  store_.append(record);
  store_.write(store_.take());
}

}  // namespace lockstep::ctl
