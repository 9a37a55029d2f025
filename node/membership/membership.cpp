#include "node/membership/membership.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "core/base/digest.hpp"
#include "core/base/sha256.hpp"
#include "core/wire/codec.hpp"
#include "net/true_random.hpp"
#include "node/config/exposure.hpp"
#include "node/config/keys.hpp"
#include "node/config/parse.hpp"

namespace lockstep::node {
namespace {

std::uint64_t digest_of(const Config& config) {
  Digest digest;
  for (const Member& member : config.members) digest.word(member.id.value());
  if (!config.groups.is_on()) return digest.value();
  for (const char* key : {"shards", "count", "split_bytes", "replicas", "members"})
    digest.bytes(find_key(std::string("groups.") + key)->show(config));
  return digest.value();
}

std::string list_of(const std::vector<NodeId>& ids) {
  std::string text;
  for (const NodeId id : ids) text += fmt::format("{}{}", text.empty() ? "" : ", ", id.value());
  return text;
}

// A follower's log may be old, and its learner a voter long since.
bool lacks_key(const raft::Raft& raft, NodeId from, const PeerInfo& peer_info) {
  if (raft.role() != raft::RoleName::leader && peer_info.configured > raft.configured_at())
    return false;
  const auto& contacts = raft.configuration().contacts;
  return std::any_of(contacts.begin(), contacts.end(), [&](const raft::Contact& one) {
    return one.node == from && !one.key.empty() && one.key != hash_of_key(peer_info.key);
  });
}

}  // namespace

std::string hash_of_key(const std::string& key) { return sha256(key).hex(); }

std::string contact_text(const Member& member) {
  return to_text(member.peer) + "/" + to_text(member.api);
}

std::optional<Member> member_at(NodeId id, const std::string& at) {
  Errors errors;
  Value word;
  word.kind = Value::Kind::word;
  word.text = fmt::format("{}={}", id.value(), at);
  const auto read = parse_members(word, errors);
  if (!read || read->size() != 1) return std::nullopt;
  return read->front();
}

Membership::Membership(const Config& config, Identity& identity, net::Log& log)
    : config_(config),
      identity_(identity),
      log_(log),
      implied_(!config.join && config.join_key.empty() &&
               std::all_of(config.members.begin(), config.members.end(),
                           [](const Member& member) { return is_here(member.peer); })),
      digest_(digest_of(config)),
      members_(config.members) {}

std::vector<net::Peer> Membership::peers() const {
  std::vector<net::Peer> peers;
  const auto add = [&](const Member& member) {
    if (member.id != config_.id) peers.push_back({member.id, member.peer.host, member.peer.port});
  };
  for (const Member& member : members_) {
    const auto listed = std::find_if(config_.members.begin(), config_.members.end(),
                                     [&](const Member& one) { return one.id == member.id; });
    add(by_configuration_.contains(member.id) && listed != config_.members.end() ? *listed
                                                                                 : member);
  }
  for (const auto& [id, member] : newcomers_) add(member);
  return peers;
}

void Membership::try_other_address(NodeId peer) {
  if (by_configuration_.erase(peer) == 0) by_configuration_.insert(peer);
}

void Membership::configured(const raft::Raft& raft) {
  const raft::Configuration& is = raft.configuration();
  newcomers_.clear();
  members_.clear();
  if (raft.configured_at() == raft::LogIndex()) {
    members_ = config_.members;
    return;
  }
  for (const NodeId id : raft.members()) {
    const auto contact = std::find_if(is.contacts.begin(), is.contacts.end(),
                                      [&](const raft::Contact& one) { return one.node == id; });
    const auto listed = std::find_if(config_.members.begin(), config_.members.end(),
                                     [&](const Member& one) { return one.id == id; });
    if (id == config_.id) {
      members_.push_back(config_.self());  // it knows best, and the others ask it
    } else if (auto known =
                   contact == is.contacts.end() ? std::nullopt : member_at(id, contact->at)) {
      members_.push_back(*std::move(known));
    } else if (listed != config_.members.end()) {
      members_.push_back(*listed);
    }
  }
}

std::string Membership::own_peer_info(const raft::Raft& raft) const {
  identity_.record_start();
  PeerInfo peer_info;
  peer_info.cluster = raft.configuration().cluster;
  peer_info.configured = raft.configured_at();
  peer_info.start = identity_.start();
  peer_info.waits = waits(raft) && raft.log().last_index() == raft::LogIndex();
  peer_info.members = digest_;
  peer_info.key = config_.join_key;
  peer_info.at = contact_text(config_.self());
  std::string bytes;
  wire::encode(peer_info, bytes);
  return bytes;
}

std::optional<std::string> Membership::judge(const raft::Raft& raft, NodeId from,
                                             const std::optional<std::string>& bytes) {
  const bool named = raft.configured_at() != raft::LogIndex();
  const bool is_known = std::any_of(members_.begin(), members_.end(),
                                    [&](const Member& member) { return member.id == from; });
  constexpr const char* too_old =
      "it runs a version that cannot read this cluster's log; upgrade it";
  if (!bytes) {
    if (named) return too_old;
    if (is_known) introduced_[from] = std::nullopt;
    return std::nullopt;
  }
  auto peer_info = wire::decode<PeerInfo>(*bytes);
  if (!peer_info) return "it sent an invalid description of itself";
  if (named && peer_info->level < raft.configuration().level) return too_old;
  const raft::ClusterId ours = raft.configuration().cluster;
  if (named && peer_info->cluster != raft::ClusterId() && peer_info->cluster != ours)
    return fmt::format(
        "it belongs to another cluster of this name (id {:016x}, this one is {:016x}); to move a "
        "node to the other cluster, start it with an empty data directory",
        peer_info->cluster.value(), ours.value());
  if (lacks_key(raft, from, *peer_info))
    return fmt::format(
        "node {} lacks the key that it was added with; start it with the --join_key that "
        "lockstepctl members add printed, or add it again to get a new key",
        from.value());
  const Start* const known = identity_.latest_of(from);
  if (identity_.refuses(from, peer_info->start))
    return fmt::format(
        "node {} runs on an older copy of its data directory, or on a second one, and has lost its "
        "later votes and log entries; start it with an empty data directory so that it copies the "
        "data from the other members",
        from.value());
  if (!is_known) {
    const auto member = member_at(from, peer_info->at);
    if (!member || peer_info->configured <= raft.configured_at())
      return fmt::format(
          "node {} is no member of this cluster; add it with lockstepctl members add",
          from.value());
    newcomers_.insert_or_assign(from, *member);
  }
  const bool is_replaced = known != nullptr && known->folder != peer_info->start.folder;
  if (is_replaced) {
    log_.warning(named ? "a member returned with a different data directory; it does not count "
                         "towards a quorum until it has caught up"
                       : "a member returned with a different data directory, and does not count "
                         "until the upgrade is finished (lockstepctl upgrade --finish)",
                 {{"peer", from}});
  }
  if (named || !is_replaced) identity_.remember(from, peer_info->start);
  introduced_[from] = *std::move(peer_info);
  return std::nullopt;
}

bool Membership::has_its_folder(const raft::Raft& raft, NodeId id) const {
  const auto& voters = raft.configuration().voters;
  const auto named = std::find_if(voters.begin(), voters.end(),
                                  [id](const raft::Member& voter) { return voter.node == id; });
  const Start* const latest = id == config_.id ? &identity_.start() : identity_.latest_of(id);
  return raft.configured_at() == raft::LogIndex() || named == voters.end() || latest == nullptr ||
         named->folder == latest->folder;
}

bool Membership::is_removed(const raft::Raft& raft) const {
  return raft.configured_at() != raft::LogIndex() && !raft.configuration().names(config_.id);
}

bool Membership::counts(const raft::Raft& raft, const raft::Member& member) const {
  if (raft.configured_at() != raft::LogIndex()) return true;
  const Start* const known = identity_.latest_of(member.node);
  return known == nullptr || known->folder == member.folder;
}

bool Membership::waits(const raft::Raft& raft) const {
  return !identity_.goes_by_list() && raft.configured_at() == raft::LogIndex();
}

std::vector<NodeId> Membership::silent() const {
  std::vector<NodeId> silent;
  for (const Member& member : config_.members) {
    if (member.id != config_.id && !introduced_.contains(member.id)) silent.push_back(member.id);
  }
  return silent;
}

bool Membership::is_older(NodeId id) const {
  const auto said = introduced_.find(id);
  return said != introduced_.end() && !said->second;
}

// Whoever is in a cluster is one too many for another one.
std::string Membership::refusal_to_found() const {
  for (const auto& [id, peer_info] : introduced_) {
    if (!peer_info) continue;
    if (!peer_info->waits)
      return fmt::format(
          "member {} has a log already; this node will catch up from the existing cluster",
          id.value());
    if (peer_info->members != digest_)
      return fmt::format("member {} lists other members or groups; give all of them the same list",
                         id.value());
  }
  return exposure_of(config_, false);
}

bool Membership::saw_founding() const {
  if (identity_.is_older() || config_.join || !config_.join_key.empty()) return false;
  return identity_.goes_by_list() ||
         (silent().empty() &&
          std::all_of(introduced_.begin(), introduced_.end(),
                      [](const auto& one) { return one.second && one.second->waits; }));
}

bool Membership::has_heard_of_cluster() const {
  return std::any_of(introduced_.begin(), introduced_.end(), [](const auto& one) {
    return one.second && one.second->configured != raft::LogIndex();
  });
}

std::string Membership::found(const raft::Raft& raft) {
  if (!waits(raft)) return "there is a cluster already; lockstepctl status shows it";
  if (const std::string reason = refusal_to_found(); !reason.empty()) return reason;
  if (const auto missing = silent(); !missing.empty())
    return fmt::format("bootstrapping needs all members, and {} did not answer yet; start them",
                       list_of(missing));
  asked_ = true;
  return "";
}

bool Membership::begins(const raft::Raft& raft, Instant now) {
  if (!since_) since_ = now;
  if (!waits(raft) || (!implied_ && !asked_) || !refusal_to_found().empty()) return false;
  const std::size_t missing = silent().size();
  const bool enough = implied_ && now >= *since_ + patience &&
                      config_.members.size() - missing >= config_.members.size() / 2 + 1;
  if (missing > 0 && !enough) return false;
  const bool older = std::any_of(config_.members.begin(), config_.members.end(),
                                 [&](const Member& member) { return is_older(member.id); });
  identity_.go_by_list(older);
  return true;
}

std::string Membership::waits_for(const raft::Raft& raft) const {
  if (is_removed(raft)) return "this member was removed from its cluster; stop it";
  if (!waits(raft)) return "";
  if (config_.join || !config_.join_key.empty())
    return "no leader has accepted this member yet; if it is being refused, its log says why";
  const std::string reason = refusal_to_found();
  if (!reason.empty()) return reason;
  if (implied_ || asked_) {
    const auto missing = silent();
    return missing.empty() ? "" : "members " + list_of(missing) + " do not answer yet; start them";
  }
  return "the cluster is not bootstrapped; when all members are running, run lockstepctl bootstrap "
         "once";
}

bool Membership::names_by_itself(const raft::Raft& raft) const {
  return raft.configured_at() == raft::LogIndex() && !identity_.is_older();
}

std::uint32_t Membership::common_level() const {
  std::uint32_t level = raft::newest_level;
  for (const Member& member : members_) {
    const auto said = introduced_.find(member.id);
    if (said != introduced_.end() && said->second) level = std::min(level, said->second->level);
  }
  return level;
}

std::uint32_t Membership::level_of(NodeId peer) const {
  const auto said = introduced_.find(peer);
  if (said == introduced_.end()) return 0;
  return said->second ? said->second->level : 1;
}

std::string Membership::refusal_to_finish(const raft::Raft& raft) const {
  for (const Member& member : members_) {
    if (member.id == config_.id) continue;
    const auto said = introduced_.find(member.id);
    if (said == introduced_.end())
      return fmt::format("member {} does not answer; start it", member.id.value());
    if (!said->second || said->second->level < raft::newest_level)
      return fmt::format("member {} runs an older version; upgrade it", member.id.value());
    if (raft.configured_at() == raft::LogIndex() && said->second->members != digest_)
      return fmt::format("member {} lists other members; give all of them the same list",
                         member.id.value());
  }
  return "";
}

// Keys that are in the store would be out of reach.
raft::ClusterId Membership::new_id(const raft::Raft& raft) const {
  bool has_groups = config_.groups.is_on() && !identity_.is_older();
  for (raft::LogIndex at(1); has_groups && at <= raft.log().last_index(); ++at)
    has_groups = raft.log().entry(at).kind != raft::EntryKind::command;
  const std::uint64_t odd = net::true_random() | 3;
  return raft::ClusterId(has_groups ? odd - 1 : odd);
}

std::vector<raft::Contact> Membership::contacts() const {
  std::vector<raft::Contact> contacts;
  for (const Member& member : members_) contacts.push_back({member.id, contact_text(member)});
  return contacts;
}

}  // namespace lockstep::node
