// `lockstepctl recover`: a new cluster from what is left when a majority of the folders is lost.
#include <fmt/format.h>
#include <sys/stat.h>

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "core/kv/refounding.hpp"
#include "core/raft/recovery.hpp"
#include "core/wire/codec.hpp"
#include "net/storage/inspect.hpp"
#include "net/storage/log_store.hpp"
#include "node/cmd/lockstepctl/cluster.hpp"
#include "node/cmd/lockstepctl/everybody.hpp"
#include "node/cmd/lockstepctl/exit_codes.hpp"
#include "node/cmd/lockstepctl/new_cluster.hpp"
#include "node/cmd/lockstepctl/surviving_groups.hpp"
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
    one.members = latest_configuration(one.state);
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

bool is_older(const Survivor& a, const Survivor& b) { return has_older_log(a.state, b.state); }

// Whatever was acknowledged is on a majority of the voters.
bool is_majority(const std::vector<Survivor>& all, const Survivor& newest) {
  std::set<raft::Member> survivors;
  for (const Survivor& one : all) survivors.insert(one.member());
  return is_majority_of(newest.members, survivors);
}

kv::Store system_store_of(const Survivor& from) {
  auto read = kv::store_of(from.state);
  if (const auto* what = std::get_if<std::string>(&read))
    throw Stop(exit_no_input,
               fmt::format("{}: {} was written by another version; recover with that version",
                           from.folder, *what));
  return std::get<kv::Store>(std::move(read));
}

// True if the groups can go on as they are.
bool report_groups(const SurvivingGroups& replicas) {
  replicas.print();
  const auto lost = replicas.merged().uncovered();
  for (const groups::KeyRange& range : lost)
    fmt::print(
        "No surviving group holds the keys from {} to {}; give a data directory that has them, or "
        "they are lost\n",
        json_text(range.from), range.to.empty() ? "the end" : json_text(range.to));
  if (lost.empty() && replicas.have_majorities()) return true;
  fmt::print(
      "A group without a majority may lack its latest writes, including its part of a "
      "transaction\n");
  return false;
}

void found_anew(const Survivor& from, kv::Store& store, SurvivingGroups& replicas,
                OfflineServices&& services) {
  constexpr std::size_t part_bytes = 1 << 20;
  constexpr auto purpose = kv::Store::for_backup;
  struct stat folder {};  // changed when a segment was made, so before the last write
  if (stat(from.folder.c_str(), &folder) != 0) throw Stop(exit_no_input, from.folder + " is gone");
  const raft::LogIndex index = std::max(from.state.log.last_index(), replicas.merged().revision());
  NewCluster cluster(from.folder, NodeId(from.log.node),
                     {from.log.cluster, index, from.state.term, folder.st_mtime},
                     std::move(services));
  if (node::has_groups(from.members.cluster))
    groups::write_unjudged(store, index, {kv::Verb::erase, node::founding_key}, nullptr);
  store.begin_scan(purpose);
  for (auto part = store.next_part(part_bytes, purpose); !part.empty();
       part = store.next_part(part_bytes, purpose)) {
    replicas.merged().filter_system(part);
    cluster.add(std::move(part));
  }
  replicas.read_keys([&](std::vector<kv::Saved>&& part) { cluster.add(std::move(part)); });
  cluster.add_survivors();
  try {
    cluster.finish();
  } catch (const std::runtime_error& error) {
    throw Stop(exit_unknown, fmt::format("{}; {} may already hold the new cluster. Fix the cause "
                                         "and run recover with that directory alone",
                                         error.what(), from.folder));
  }
}

int recover(const RecoverWords& words) {
  if (words.folders.empty())
    throw Stop(exit_usage, "give each surviving data directory with --from");
  std::vector<Survivor> all;
  for (const std::string& folder : words.folders) all.push_back(read(folder));
  refuse_others(all);
  const Survivor& newest = *std::max_element(all.begin(), all.end(), is_older);
  std::vector<std::vector<std::string>> rows{{"MEMBER", "LAST ENTRY", "OF TERM", "FOLDER"}};
  for (const Survivor& one : all)
    rows.push_back({fmt::format("{}", one.log.node),
                    fmt::format("{}", one.state.log.last_index().value()),
                    fmt::format("{}", one.state.log.last_term().value()), one.folder});
  print_columns(rows);
  const std::uint64_t last = newest.state.log.last_index().value();
  kv::Store store = system_store_of(newest);
  SurvivingGroups replicas(words.folders);
  const bool is_sharded = node::is_sharded(newest.members.cluster, store);
  if ((!is_sharded || report_groups(replicas)) && is_majority(all, newest)) {
    fmt::print("These are a majority, so they hold every acknowledged write. {}\n",
               words.yes ? "They are recovered all the same, because of --yes"
                         : "Start the members as they are; nothing has to be recovered");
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
  OfflineServices services = offline_services();
  for (const auto& service : services) {
    const std::string gain = service->read_survivors(newest.folder, words.folders);
    if (!gain.empty())
      fmt::print("Member {} gets {} from the other data directories\n", newest.log.node, gain);
  }
  if (!words.yes) {
    fmt::print(
        "Nothing was changed. With --yes, member {} becomes a new single-node cluster with a new "
        "cluster ID, and refuses members of the old cluster\n",
        newest.log.node);
    return exit_ok;
  }
  try {
    found_anew(newest, store, replicas, std::move(services));
  } catch (const Stop&) {
    throw;
  } catch (const std::runtime_error& error) {
    throw Stop(exit_failed, error.what());
  }
  fmt::print(
      "Member {} is now a single-node cluster. Start it, then add the other members, each with an "
      "empty data directory: lockstepctl members add ID=PEER/API ID=PEER/API\n",
      newest.log.node);
  if (is_sharded) fmt::print("{}\n", advice_on_sharding);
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
