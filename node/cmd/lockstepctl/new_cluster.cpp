#include "node/cmd/lockstepctl/new_cluster.hpp"

#include <algorithm>
#include <ctime>
#include <utility>

#include "core/wire/codec.hpp"
#include "node/system/true_random.hpp"

namespace lockstep::ctl {
namespace {

// More than any cluster does. After a century the numbers are still exact in JSON.
constexpr std::uint64_t entries_a_second = 1'000'000, terms_a_second = 10;
constexpr std::int64_t clocks_apart = 3600;  // seconds

kv::Refounding above(const Origin& old) {
  const auto since = static_cast<std::uint64_t>(
      std::max<std::int64_t>(std::time(nullptr) - old.time, 0) + clocks_apart);
  return {raft::LogIndex(old.index.value() + since * entries_a_second),
          raft::Term(old.term.value() + since * terms_a_second)};
}

}  // namespace

NewCluster::NewCluster(const std::string& folder, NodeId member, const Origin& old)
    : disk_(net::real_files(), {.folder = folder, .cluster = old.cluster, .node = member}, log_),
      records_(above(old)) {
  if (store_.take_recovered().empty()) write(records_.bar());
  write(records_.begin({member, FolderId(disk_.segments().salt())},
                       raft::ClusterId(node::true_random() | 1), raft::newest_level));
}

void NewCluster::add(std::vector<kv::Saved>&& part) { write(records_.add(std::move(part))); }

void NewCluster::finish() { write(records_.finish()); }

void NewCluster::write(const raft::Record& record) {
  std::string bytes;
  wire::encode(record, bytes);
  store_.append(bytes);
  auto batch = disk_.take();
  disk_.write(batch);
  disk_.written(batch);
}

}  // namespace lockstep::ctl
