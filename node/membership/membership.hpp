// Membership: with whom this member makes a cluster, and whom it believes.
//
// The configuration's `members` count until the log names them, and afterwards the log. A member
// whose folder is empty cannot know whether there is a cluster that it has forgotten: it learns
// from those who are in one, and goes by its list only when a cluster is founded. That is an
// operator's word; where all members are on this machine it is implied.
//
// The machine decides who counts; this says what the others told of themselves, and what to do.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "core/base/time.hpp"
#include "core/raft/raft.hpp"
#include "net/log/log.hpp"
#include "node/config/config.hpp"
#include "node/membership/identity.hpp"
#include "node/membership/peer_info.hpp"

namespace lockstep::node {

class Membership {
 public:
  Membership(const Config& config, Identity& identity, net::Log& log);

  // Who is there, and where: as the log says, or the configuration. Ids ascend.
  [[nodiscard]] const std::vector<Member>& members() const { return members_; }
  // Those, and who introduced itself as a member of a newer configuration; without this one.
  [[nodiscard]] std::vector<net::Peer> peers() const;
  // That peer does not answer where it is dialled. Where the log and the configuration differ,
  // peers() has the other one's address next: after a move nobody may be able to tell the log.
  void try_other_address(NodeId peer);
  // The machine goes by another configuration.
  void configured(const raft::Raft& raft);

  // Introductions (net/transport/transport.hpp).
  [[nodiscard]] std::string own_peer_info(const raft::Raft& raft) const;
  [[nodiscard]] std::optional<std::string> judge(const raft::Raft& raft, NodeId from,
                                                 const std::optional<std::string>& peer_info);

  // Whether the log names the folder that this member has, as far as is known here. Who came back
  // with another one learns, and the log names that then.
  [[nodiscard]] bool has_its_folder(const raft::Raft& raft, NodeId id) const;
  // The log names others only: nobody takes its word or its requests any more.
  [[nodiscard]] bool is_removed(const raft::Raft& raft) const;

  // Whether the word of that member's folder counts: where members are known by their nodes alone,
  // a second folder would speak for what the first one promised.
  [[nodiscard]] bool counts(const raft::Raft& raft, const raft::Member& member) const;

  // Founding. An operator's word; a sentence where it cannot be, or not yet.
  [[nodiscard]] std::string found(const raft::Raft& raft);
  // As found(), as soon as all members are there.
  void found_when_all_are_there() { asked_ = true; }
  // Whether the machine shall go by the list now; it is durable that it does.
  [[nodiscard]] bool begins(const raft::Raft& raft, Instant now);
  // Whether this version founds, or has founded, the cluster as far as this start has seen: all
  // others were empty when they introduced themselves.
  [[nodiscard]] bool saw_founding() const;
  // It would found a cluster without an operator's further word.
  [[nodiscard]] bool means_to_found(const raft::Raft& raft) const {
    return waits(raft) && (asked_ || implied_);
  }
  // Another member said that its log names the members.
  [[nodiscard]] bool has_heard_of_cluster() const;
  // What an operator has to do before this member can be of use; empty: nothing.
  [[nodiscard]] std::string waits_for(const raft::Raft& raft) const;
  // Where all members are on this machine, how long those are waited for that do not answer.
  static constexpr Duration patience = seconds(2);
  [[nodiscard]] bool is_patient(Instant now) const { return since_ && now >= *since_ + patience; }

  // Naming: a new cluster's leader does it by itself, an old one's when an operator finishes an
  // upgrade. Why that cannot be, or nothing.
  [[nodiscard]] bool names_by_itself(const raft::Raft& raft) const;
  [[nodiscard]] std::string refusal_to_finish(const raft::Raft& raft) const;
  // The newest that all members who introduced themselves know.
  [[nodiscard]] std::uint32_t common_level() const;
  // The newest level that the peer supports; 0 if it has not introduced itself.
  [[nodiscard]] std::uint32_t level_of(NodeId peer) const;
  [[nodiscard]] std::vector<raft::Contact> contacts() const;
  // Drawn; it says whether the cluster has groups (node/store/groups_bootstrap.hpp).
  [[nodiscard]] raft::ClusterId new_id(const raft::Raft& raft) const;

 private:
  [[nodiscard]] bool waits(const raft::Raft& raft) const;
  [[nodiscard]] std::string refusal_to_found() const;
  [[nodiscard]] std::vector<NodeId> silent() const;
  [[nodiscard]] bool is_older(NodeId id) const;

  const Config& config_;
  Identity& identity_;
  net::Log& log_;
  const bool implied_;  // founding
  const std::uint64_t digest_;
  std::vector<Member> members_;
  std::map<NodeId, Member> newcomers_;                    // of a configuration that this one lacks
  std::map<NodeId, std::optional<PeerInfo>> introduced_;  // none: of a version without cards
  std::set<NodeId> by_configuration_;                     // dialled where that says
  bool asked_ = false;
  std::optional<Instant> since_;  // of the first look at whether it begins
};

// What the log keeps of the key that a learner has to show.
[[nodiscard]] std::string hash_of_key(const std::string& key);
// "PEER/API", and back; nothing where it is not that.
[[nodiscard]] std::string contact_text(const Member& member);
[[nodiscard]] std::optional<Member> member_at(NodeId id, const std::string& at);

}  // namespace lockstep::node
