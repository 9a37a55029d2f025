// What Raft servers have been told is durable, and so have promised: their votes and their logs.
//
// A promise outlives crashes and what a disk forgets; only the server itself takes entries back, by
// writing others in their place. Where the log names members by their folders, the promises are
// those of the folder: a node that lost it has made none.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <vector>

#include "core/base/strong.hpp"
#include "core/raft/configuration.hpp"
#include "core/raft/types.hpp"
#include "sim/protocols/raft/log_prints.hpp"

namespace lockstep::sim {

class RaftPromises {
 public:
  // Servers are 1 .. servers.
  explicit RaftPromises(std::uint32_t servers) : now_(servers), servers_(servers) {
    for (std::size_t n = 0; n < servers; ++n) now_[n] = n;
  }

  // From here on the node has this folder; before started().
  void has_folder(NodeId node, raft::FolderId folder);

  // A new incarnation that found `durable`; `found` is the log in it.
  void started(NodeId node, const std::vector<raft::Record>& durable, const LogPrints& found);
  // A record, counted from 1 in each incarnation; `log` is the server's log with it, which is
  // another one from `changed` on, or the same where that is 0.
  void persisted(NodeId node, RecordSeq number, const raft::Record& record, const LogPrints& log,
                 raft::LogIndex changed);
  // The server was told that its records up to this one are durable.
  void told_durable(NodeId node, RecordSeq upto);

  struct Vote {
    raft::Term term;
    NodeId vote;
  };
  // The last vote it has promised.
  [[nodiscard]] const Vote& last_vote(NodeId node) const { return at(node).vote; }
  // Whether it has promised `candidate` its vote of that term.
  [[nodiscard]] bool votes_for(NodeId node, raft::Term term, NodeId candidate) const;
  // Whether it has promised the log up to `index` with this print.
  [[nodiscard]] bool holds(NodeId node, raft::LogIndex index, std::uint64_t print) const {
    return at(node).log.has(index, print);
  }
  // How many of `members` have promised `candidate` their vote of that term.
  [[nodiscard]] std::size_t votes(const std::vector<raft::Member>& members, raft::Term term,
                                  NodeId candidate) const;
  // How many of them have promised the log up to `index` with this print.
  [[nodiscard]] std::size_t copies(const std::vector<raft::Member>& members, raft::LogIndex index,
                                   std::uint64_t print) const;

  void append_to(std::string& key) const;  // history.cpp

 private:
  struct Write {
    RecordSeq number;
    raft::Term term;
    NodeId vote;
    LogPrints::Change change;
  };
  struct Server {
    LogPrints log;
    Vote vote;
    std::deque<Write> writes;  // it was not told of them yet
  };

  void promise(NodeId node, raft::Term term, NodeId vote);
  [[nodiscard]] Server& at(NodeId node) { return servers_[now_[node.value() - 1]]; }
  [[nodiscard]] const Server& at(NodeId node) const { return servers_[now_[node.value() - 1]]; }
  [[nodiscard]] std::size_t place(const raft::Member& member) const;

  // Places in servers_: of each node's folder as it is, and of every folder that was named. The
  // first of a node has the node's place.
  std::vector<std::size_t> now_;
  std::map<raft::Member, std::size_t> folders_;
  std::vector<Server> servers_;
  std::map<raft::Term, std::vector<NodeId>> votes_;  // by place of the voter
};

}  // namespace lockstep::sim
