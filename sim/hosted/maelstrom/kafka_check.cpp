#include "sim/hosted/maelstrom/kafka_check.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>
#include <set>

namespace lockstep::sim::maelstrom {

namespace {

// Everything that clients have learned about the log of one key.
class ObservedLog {
 public:
  ObservedLog(std::string key, Findings& findings) : key_(std::move(key)), findings_(findings) {}

  void add_send(const Rpc& send) {
    const std::string message = send.request["msg"].dump();
    sends_[message] = &send;
    if (!send.ok()) return;
    const auto offset = send.replied("offset").get<std::int64_t>();
    place(send, offset, message);
    std::int64_t& last = last_sent_.try_emplace(send.client, offset).first->second;
    if (offset < last) {
      report("offset order", send,
             fmt::format("assigned offset {} after giving the same client {}", offset, last));
    }
    last = offset;
  }

  void add_commit(const Rpc& commit, std::int64_t offset) { commits_.add(commit, offset); }

  // REQUIRES: all sends have been added.
  void add_poll(const Rpc& poll, const Body& pairs) {
    for (const Body& pair : pairs) {
      const std::string message = pair[1].dump();
      const auto send = sends_.find(message);
      if (send == sends_.end() || send->second->invoked > poll.returned) {
        report("unwritten value", poll,
               "returned " + excerpt(message) + ", which no client had sent");
      } else if (send->second->result == Rpc::Result::failed) {
        report("aborted read", poll, "returned " + excerpt(message) + ", whose send had failed");
      }
      place(poll, pair[0].get<std::int64_t>(), message);
      if (poll.is_final) finals_[poll.node].polled.insert(pair[0].get<std::int64_t>());
    }
  }

  // REQUIRES: all polls have been added.
  void check_poll(const Rpc& poll, std::int64_t from, const Body& pairs) const {
    for (const Body& pair : pairs) {
      const auto offset = pair[0].get<std::int64_t>();
      if (offset < from) {
        return report("offset order", poll,
                      fmt::format("returned offset {} where at least {} was due", offset, from));
      }
      if (const std::int64_t due = entries_.lower_bound(from)->first; due != offset) {
        return report("skipped offset", poll,
                      fmt::format("returned offset {} and skipped offset {}", offset, due));
      }
      from = offset + 1;
    }
  }

  // For a final poll from this offset that returned nothing.
  void check_end(const Rpc& poll, std::int64_t from) {
    if (++finals_[poll.node].empty_polls[from] < final_poll_attempts) return;
    const auto next = entries_.lower_bound(from);
    if (next == entries_.end()) return;
    report("lost value", poll,
           fmt::format("ended the final poll before offset {}, which {} had reported", next->first,
                       next->second.witness->origin()));
  }

  // A program may list the last processed offset or the next one.
  void check_listed(const Rpc& list, std::int64_t offset) const {
    if (offset <= commits_.highest_by(list.returned) + 1) return;
    report("uncommitted offset", list,
           fmt::format("listed offset {}, which no client had committed", offset));
  }

  // REQUIRES: all commits have been added.
  void check_final_list(const Rpc& list) {
    FinalReads& reads = finals_[list.node];
    const std::int64_t lowest = commits_.lowest_at(list.node);
    if (lowest <= 0 || listed_offset(list, key_) >= lowest) {
      reads.listed_commit = true;
    } else if (++reads.stale_lists == final_poll_attempts) {
      report("lost commit", list,
             fmt::format("did not list a committed offset of at least {}, although it had "
                         "acknowledged such a commit",
                         lowest));
    }
  }

  // Whether the node's final reads returned everything that clients had learned before.
  [[nodiscard]] bool is_confirmed_by(std::uint32_t node) {
    const FinalReads& reads = finals_[node];
    return std::includes(reads.polled.begin(), reads.polled.end(), reported_.begin(),
                         reported_.end()) &&
           (reads.listed_commit || commits_.lowest_at(node) <= 0);
  }

 private:
  struct FinalReads {
    std::set<std::int64_t> polled;
    std::map<std::int64_t, int> empty_polls;  // by offset
    int stale_lists = 0;
    bool listed_commit = false;
  };
  struct Entry {
    std::string message;
    const Rpc* witness;
  };

  void place(const Rpc& rpc, std::int64_t offset, const std::string& message) {
    if (!rpc.is_final) reported_.insert(offset);
    const Entry& entry = entries_.try_emplace(offset, Entry{message, &rpc}).first->second;
    if (entry.message != message) {
      report("offset conflict", rpc,
             fmt::format("has {} at offset {}, where {} had {}", excerpt(message), offset,
                         entry.witness->origin(), excerpt(entry.message)));
    }
    if (const auto first = offsets_.try_emplace(message, offset).first->second; first != offset) {
      report("duplicate value", rpc,
             fmt::format("has {} at offset {}, but that message is also at offset {}",
                         excerpt(message), offset, first));
    }
  }

  void report(const char* rule, const Rpc& rpc, const std::string& text) const {
    findings_.report(rule, rpc.returned,
                     fmt::format("for key {}, {} {}", excerpt(key_), rpc.origin(), text));
  }

  std::string key_;
  Findings& findings_;
  std::map<std::string, const Rpc*> sends_;          // by message
  std::map<std::string, std::int64_t> offsets_;      // by message
  std::map<std::int64_t, Entry> entries_;            // by offset
  std::map<std::uint32_t, std::int64_t> last_sent_;  // by client
  std::set<std::int64_t> reported_;                  // the offsets known before the final reads
  std::map<std::uint32_t, FinalReads> finals_;       // by node
  CommittedOffsets commits_;
};

// Nodes that answered no final request at all are left to require_final_reads().
void require_whole_logs(const History& history, std::map<std::string, ObservedLog>& logs,
                        Findings& findings) {
  std::map<std::uint32_t, const Rpc*> first_finals;  // by node
  for (const Rpc& rpc : history) {
    if (rpc.is_final && rpc.ok()) first_finals.emplace(rpc.node, &rpc);
  }
  for (const auto& [node, first] : first_finals) {
    std::vector<std::string> unread;
    for (auto& [key, log] : logs) {
      if (!log.is_confirmed_by(node)) unread.push_back(key);
    }
    if (unread.empty()) continue;
    findings.doubts.push_back(
        fmt::format("the final reads of {} are incomplete for the logs {}, so messages or commits "
                    "may be missing there; every node must answer for every log",
                    first->origin(), excerpt(fmt::format("{}", fmt::join(unread, ", ")))));
  }
}

}  // namespace

void CommittedOffsets::add(const Rpc& commit, std::int64_t offset) {
  commits_.push_back({offset, commit.node, commit.result, commit.invoked, commit.returned});
  if (commit.ok()) latest_[commit.node] = std::max(latest_[commit.node], commit.invoked);
}

// A commit names several logs and is not atomic, so even one that failed may have changed this log.
std::int64_t CommittedOffsets::lowest_at(std::uint32_t node) const {
  if (!latest_.contains(node)) return 0;
  std::int64_t lowest = INT64_MAX;
  for (const Commit& commit : commits_) {
    const bool replaced = commit.result != Rpc::Result::unknown && latest_.contains(commit.node) &&
                          commit.returned < latest_.at(commit.node);
    if (!replaced) lowest = std::min(lowest, commit.offset);
  }
  return lowest;
}

std::int64_t CommittedOffsets::highest_by(Instant time) const {
  std::int64_t highest = 0;
  for (const Commit& commit : commits_) {
    if (commit.invoked <= time) highest = std::max(highest, commit.offset);
  }
  return highest;
}

std::int64_t listed_offset(const Rpc& list, const std::string& key) {
  const Body offsets = list.replied("offsets");
  return offsets.contains(key) ? offsets[key].get<std::int64_t>() : 0;
}

void check_logs(const History& history, Findings& findings) {
  std::map<std::string, ObservedLog> logs;
  const auto log = [&](const std::string& key) -> ObservedLog& {
    return logs.try_emplace(key, key, findings).first->second;
  };
  for (const Rpc& rpc : history) {
    if (rpc.type() == "send") log(rpc.request["key"]).add_send(rpc);
    if (rpc.type() != "commit_offsets") continue;
    for (const auto& [key, offset] : rpc.request["offsets"].items())
      log(key).add_commit(rpc, offset);
  }
  for (const Rpc& rpc : history) {
    if (rpc.ok() && rpc.type() == "poll") {
      const Body messages = rpc.replied("msgs");
      for (const auto& [key, pairs] : messages.items()) log(key).add_poll(rpc, pairs);
    } else if (rpc.ok() && rpc.type() == "list_committed_offsets") {
      const Body offsets = rpc.replied("offsets");
      for (const auto& [key, offset] : offsets.items()) log(key).check_listed(rpc, offset);
      if (!rpc.is_final) continue;
      for (const Body& key : rpc.request["keys"]) log(key).check_final_list(rpc);
    }
  }
  for (const Rpc& rpc : history) {
    if (!rpc.ok() || rpc.type() != "poll") continue;
    const Body messages = rpc.replied("msgs");
    for (const auto& [key, from] : rpc.request["offsets"].items()) {
      log(key).check_poll(rpc, from, member(messages, key));
      if (rpc.is_final && member(messages, key).empty()) log(key).check_end(rpc, from);
    }
    for (const auto& [key, pairs] : messages.items()) {
      if (!pairs.empty() && !rpc.request["offsets"].contains(key))
        log(key).check_poll(rpc, pairs[0][0], pairs);
    }
  }
  require_whole_logs(history, logs, findings);
}

}  // namespace lockstep::sim::maelstrom
