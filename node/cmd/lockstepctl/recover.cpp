// `lockstepctl recover`: a new cluster from what is left when a majority of the folders is lost.
#include <fmt/format.h>
#include <sys/stat.h>

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "core/kv/refounding.hpp"
#include "core/raft/quorum.hpp"
#include "core/raft/recovery.hpp"
#include "core/wire/codec.hpp"
#include "net/storage/inspect.hpp"
#include "net/storage/log_store.hpp"
#include "node/cmd/lockstepctl/cluster.hpp"
#include "node/cmd/lockstepctl/everybody.hpp"
#include "node/cmd/lockstepctl/exit_codes.hpp"
#include "node/cmd/lockstepctl/new_cluster.hpp"
#include "node/cmd/lockstepctl/words.hpp"
#include "node/config/value.hpp"
#include "node/services/records.hpp"
#include "node/store/groups_bootstrap.hpp"

namespace lockstep::ctl {
namespace {

struct RecoverWords {
  std::vector<std::string> folders;
  std::uint64_t committed = 0;  // as somebody has noted it; 0: nobody
  bool yes = false;
};

struct Survivor {
  std::string folder;
  net::storage::Header log;
  raft::Recovered state;
  raft::Configuration members;  // without voters: the log names nobody
  [[nodiscard]] raft::Member member() const { return {NodeId(log.node), raft::FolderId(log.salt)}; }
};

Survivor read(const std::string& folder) {
  try {
    auto found = net::storage::contents(folder);
    Survivor one{folder, std::move(found.log), {}, {}};
    one.state = raft::recover(node::decode_records<raft::Record>(std::move(found.records)));
    if (!one.state.flaw.empty()) throw Stop(exit_no_input, folder + ": " + one.state.flaw);
    one.members = one.state.snapshot.configuration;
    const raft::Log& log = one.state.log;
    for (raft::LogIndex i = log.base().next(); i <= log.last_index(); ++i) {
      if (log.entry(i).kind == raft::EntryKind::configuration)
        one.members = *raft::configuration_in(log.entry(i));
    }
    return one;
  } catch (const Stop&) {
    throw;
  } catch (const std::runtime_error& error) {
    throw Stop(exit_no_input, error.what());
  }
}

void refuse_others(const std::vector<Survivor>& all) {
  const Survivor& first = all.front();
  for (const Survivor& one : all) {
    if (one.log.cluster != first.log.cluster || one.members.cluster != first.members.cluster)
      throw Stop(exit_usage,
                 fmt::format(
                     "{} and {} belong to different clusters; give data directories of one cluster",
                     first.folder, one.folder));
    if (one.folder != first.folder && one.log.node == first.log.node)
      throw Stop(exit_usage,
                 fmt::format("{} and {} both belong to member {}; give only the newer one",
                             first.folder, one.folder, one.log.node));
  }
}

bool is_older(const Survivor& a, const Survivor& b) {
  return std::pair(a.state.log.last_term(), a.state.log.last_index()) <
         std::pair(b.state.log.last_term(), b.state.log.last_index());
}

// Whatever was acknowledged is on a majority of the voters.
bool is_majority(const std::vector<Survivor>& all, const Survivor& newest) {
  const auto& voters = newest.members.voters;
  const auto there = std::count_if(voters.begin(), voters.end(), [&](const raft::Member& voter) {
    return std::any_of(all.begin(), all.end(),
                       [&](const Survivor& one) { return one.member() == voter; });
  });
  return !voters.empty() && static_cast<std::size_t>(there) >= raft::majority(voters.size());
}

void found_anew(const Survivor& from) {
  constexpr std::size_t part_bytes = 1 << 20;
  struct stat folder {};  // changed when a segment was made, so before the last write
  if (stat(from.folder.c_str(), &folder) != 0) throw Stop(exit_no_input, from.folder + " is gone");
  auto read = kv::store_of(from.state);
  if (const auto* what = std::get_if<std::string>(&read))
    throw Stop(exit_no_input,
               fmt::format("{}: {} was written by another version; recover with that version",
                           from.folder, *what));
  auto& store = std::get<kv::Store>(read);
  NewCluster cluster(
      from.folder, NodeId(from.log.node),
      {from.log.cluster, from.state.log.last_index(), from.state.term, folder.st_mtime});
  store.begin_scan();
  for (auto part = store.next_part(part_bytes); !part.empty(); part = store.next_part(part_bytes))
    cluster.add(std::move(part));
  cluster.finish();
}

int recover(const RecoverWords& words) {
  if (words.folders.empty())
    throw Stop(exit_usage, "give each surviving data directory with --from");
  std::vector<Survivor> all;
  for (const std::string& folder : words.folders) all.push_back(read(folder));
  refuse_others(all);
  if (node::has_groups(all.front().members.cluster))
    throw Stop(exit_no_input,
               "a sharded cluster cannot be recovered from data directories; start a majority of "
               "each group, or restore a backup");
  const Survivor& newest = *std::max_element(all.begin(), all.end(), is_older);
  std::vector<std::vector<std::string>> rows{{"MEMBER", "LAST ENTRY", "OF TERM", "FOLDER"}};
  for (const Survivor& one : all)
    rows.push_back({fmt::format("{}", one.log.node),
                    fmt::format("{}", one.state.log.last_index().value()),
                    fmt::format("{}", one.state.log.last_term().value()), one.folder});
  print_columns(rows);
  const std::uint64_t last = newest.state.log.last_index().value();
  if (is_majority(all, newest)) {
    fmt::print(
        "These are a majority, so they hold every acknowledged write. Start the members as they "
        "are; nothing has to be recovered\n");
    if (!words.yes) return exit_ok;
  } else if (words.committed > 0) {
    fmt::print(
        "Member {} has the newest log that is left, up to entry {}: at least {} of the {} "
        "committed entries are missing\n",
        newest.log.node, last, words.committed - std::min(words.committed, last), words.committed);
  } else {
    fmt::print(
        "Member {} has the newest log that is left, up to entry {}. Writes acknowledged after that "
        "entry are lost; pass --committed to find out how many\n",
        newest.log.node, last);
  }
  if (!words.yes) {
    fmt::print(
        "Nothing was changed. With --yes, member {} becomes a new single-node cluster with a new "
        "cluster ID, and refuses members of the old cluster\n",
        newest.log.node);
    return exit_ok;
  }
  try {
    found_anew(newest);
  } catch (const net::StorageFailed& error) {
    throw Stop(exit_failed, error.what());
  }
  fmt::print(
      "Member {} is now a single-node cluster. Start it, then add the other members, each with an "
      "empty data directory: lockstepctl members add ID=PEER/API ID=PEER/API\n",
      newest.log.node);
  return exit_ok;
}

}  // namespace

Word recover_word() {
  Word word("recover",
            "Create a new cluster from the surviving data directories after a majority was lost");
  auto& words = word.keep<RecoverWords>();
  word.flag("--from FOLDER", words.folders, "A surviving data directory; its node must be stopped");
  word.flag("--committed INDEX", words.committed,
            "Highest commit index that your monitoring recorded; used to report how many entries "
            "are missing");
  word.flag("--yes", words.yes,
            "Perform the recovery; without this flag, only report what was found");
  word.runs([&words] { return recover(words); });
  return word;
}

}  // namespace lockstep::ctl
