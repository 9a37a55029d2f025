#include "sim/maelstrom/kafka_check.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>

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

  void add_commit(std::int64_t offset) { committed_ = std::max(committed_, offset); }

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
    if (++empty_polls_[from] < final_poll_attempts) return;
    const auto next = entries_.lower_bound(from);
    if (next == entries_.end()) return;
    report("lost value", poll,
           fmt::format("ended the final poll before offset {}, which {} had reported", next->first,
                       next->second.witness->origin()));
  }

  // A program may list the last processed offset or the next one.
  void check_listed(const Rpc& list, std::int64_t offset) const {
    if (offset <= committed_ + 1) return;
    report("uncommitted offset", list,
           fmt::format("listed offset {}, which no client had committed", offset));
  }

 private:
  struct Entry {
    std::string message;
    const Rpc* witness;
  };

  void place(const Rpc& rpc, std::int64_t offset, const std::string& message) {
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
  std::map<std::int64_t, int> empty_polls_;          // final ones, by offset
  std::int64_t committed_ = 0;
};

}  // namespace

void check_logs(const History& history, Findings& findings) {
  std::map<std::string, ObservedLog> logs;
  const auto log = [&](const std::string& key) -> ObservedLog& {
    return logs.try_emplace(key, key, findings).first->second;
  };
  for (const Rpc& rpc : history) {
    if (rpc.type() == "send") log(rpc.request["key"]).add_send(rpc);
    if (rpc.type() != "commit_offsets") continue;
    for (const auto& [key, offset] : rpc.request["offsets"].items()) log(key).add_commit(offset);
  }
  for (const Rpc& rpc : history) {
    if (rpc.ok() && rpc.type() == "poll") {
      const Body messages = rpc.replied("msgs");
      for (const auto& [key, pairs] : messages.items()) log(key).add_poll(rpc, pairs);
    } else if (rpc.ok() && rpc.type() == "list_committed_offsets") {
      const Body offsets = rpc.replied("offsets");
      for (const auto& [key, offset] : offsets.items()) log(key).check_listed(rpc, offset);
    }
  }
  for (const Rpc& rpc : history) {
    if (!rpc.ok() || rpc.type() != "poll") continue;
    const Body messages = rpc.replied("msgs");
    for (const auto& [key, from] : rpc.request["offsets"].items()) {
      log(key).check_poll(rpc, from, member(messages, key));
      if (rpc.is_final && member(messages, key).empty()) log(key).check_end(rpc, from);
    }
  }
}

}  // namespace lockstep::sim::maelstrom
