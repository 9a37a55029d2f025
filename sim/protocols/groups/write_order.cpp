#include "sim/protocols/groups/write_order.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace lockstep::sim::sharded {

void WriteOrder::stepped(Instant now, NodeId node, std::uint32_t level,
                         const Event<groups::Alphabet>& event, const groups::Node::Out& effects) {
  if (const auto* requested = std::get_if<Requested<groups::Request>>(&event)) {
    attempts_.erase({node, requested->id});
    const auto* const asked = std::get_if<kv::ClientRequest>(&requested->request);
    if (asked != nullptr && !kv::is_read(asked->operation) && kv::touches_keys(asked->operation)) {
      const WriteId id{asked->session, asked->serial};
      writes_.emplace(id, Beginning{finished_, old_steps_});
      attempts_[{node, requested->id}] = id;
    }
  }
  if (level < groups::one_store_level) ++old_steps_;
  for (const auto& effect : effects) {
    const auto* const answer = std::get_if<Answer<groups::Reply>>(&effect);
    if (answer == nullptr) continue;
    const auto attempt = attempts_.extract({node, answer->id});
    const auto* const done = std::get_if<kv::Completed>(std::get_if<kv::Reply>(&answer->reply));
    if (!attempt || done == nullptr || done->serial != attempt.mapped().second) continue;
    const auto* const write = std::get_if<kv::Committed>(&done->result);
    const Beginning& begun = writes_.at(attempt.mapped());
    const kv::Revision revision = write != nullptr ? write->revision : begun.applied;
    if (revision == kv::Revision{} || begun.old_steps != old_steps_) continue;
    findings_.signs.add("write_ordered", begun.finished != kv::Revision{});
    if (revision <= begun.finished)
      findings_.broke("watch order",
                      fmt::format("a write got revision {}, although the write with revision {} "
                                  "had finished before it began",
                                  revision.value(), begun.finished.value()),
                      now);
    finished_ = std::max(finished_, revision);
  }
}

void WriteOrder::applied(const groups::Call& call, const groups::Outcome& outcome,
                         kv::Revision revision) {
  const auto* const request = std::get_if<kv::ClientRequest>(&call);
  if (request == nullptr || std::holds_alternative<kv::Authorized>(request->operation) ||
      std::get_if<kv::Completed>(std::get_if<kv::Reply>(&outcome)) == nullptr)
    return;
  const auto write = writes_.find({request->session, request->serial});
  if (write != writes_.end() && write->second.applied == kv::Revision{})
    write->second.applied = revision;
}

}  // namespace lockstep::sim::sharded
