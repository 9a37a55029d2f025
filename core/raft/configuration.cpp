#include "core/raft/configuration.hpp"

#include <algorithm>
#include <utility>

#include "core/base/check.hpp"
#include "core/wire/codec.hpp"

namespace lockstep::raft {
namespace {

template <class List, class NodeOf>
bool is_sorted_set(const List& list, NodeOf node_of) {
  return std::adjacent_find(list.begin(), list.end(), [&](const auto& one, const auto& next) {
           return node_of(one) >= node_of(next);
         }) == list.end();
}

bool lists(const std::vector<Member>& members, const Member& member) {
  return std::binary_search(members.begin(), members.end(), member);
}

bool names(const std::vector<Member>& members, NodeId node) {
  return std::any_of(members.begin(), members.end(),
                     [&](const Member& member) { return member.node == node; });
}

}  // namespace

bool Configuration::counts(const Member& member) const {
  return lists(voters, member) || lists(outgoing, member);
}

bool Configuration::names(NodeId node) const {
  return raft::names(voters, node) || raft::names(outgoing, node) || raft::names(learners, node);
}

void Configuration::learn(const std::vector<Contact>& news) {
  for (const Contact& one : news) {
    const auto place =
        std::lower_bound(contacts.begin(), contacts.end(), one.node,
                         [](const Contact& contact, NodeId node) { return contact.node < node; });
    if (place != contacts.end() && place->node == one.node)
      *place = {one.node, one.at, one.key.empty() ? place->key : one.key};
    else
      contacts.insert(place, one);
  }
  std::erase_if(contacts, [&](const Contact& contact) { return !names(contact.node); });
  for (Contact& contact : contacts) {
    if (!raft::names(learners, contact.node)) contact.key.clear();
  }
}

Configuration configuration_of(const std::vector<NodeId>& voters) {
  Configuration configuration;
  for (const NodeId node : voters) configuration.voters.push_back({node, FolderId{}});
  return configuration;
}

std::string flaw_in(const Configuration& is) {
  if (is.level < 2 || is.level > newest_level) return "its level is unknown to this version";
  const auto node_of = [](const Member& member) { return member.node; };
  if (is.voters.empty()) return "a cluster needs a voter";
  if (!is_sorted_set(is.voters, node_of) || !is_sorted_set(is.outgoing, node_of) ||
      !is_sorted_set(is.learners, node_of) ||
      !is_sorted_set(is.wanted, [](NodeId node) { return node; }))
    return "its members are not sorted, or one is there twice";
  if (!is_sorted_set(is.contacts, [](const Contact& contact) { return contact.node; }))
    return "its addresses are not sorted, or a member has two";
  if (std::any_of(is.learners.begin(), is.learners.end(), [&](const Member& learner) {
        return names(is.voters, learner.node) || names(is.outgoing, learner.node);
      }))
    return "a voter learns as well";
  if (is.is_joint() && !is.wanted.empty()) return "two changes at once";
  if (!std::all_of(is.wanted.begin(), is.wanted.end(),
                   [&](NodeId node) { return names(is.voters, node) || names(is.learners, node); }))
    return "somebody shall vote who does not learn";
  return {};
}

Entry entry_of(Term term, const Configuration& configuration) {
  check(flaw_in(configuration).empty(), "a log takes no configuration with a flaw");
  std::string command;
  wire::encode(configuration, command);
  return {term, EntryKind::configuration, std::move(command)};
}

std::optional<Configuration> configuration_in(const Entry& entry) {
  check(entry.kind == EntryKind::configuration, "a configuration is read from an entry of one");
  auto read = wire::decode<Configuration>(entry.command.view());
  if (read && !flaw_in(*read).empty()) read.reset();
  return read;
}

Record founding_record(const Configuration& first) {
  check(flaw_in(first).empty(), "a cluster is founded with members that can decide");
  return {Term(1), nobody, LogIndex(1), {entry_of(Term(1), first)}};
}

}  // namespace lockstep::raft
