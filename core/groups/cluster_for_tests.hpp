// Nodes on a network with a fixed or random delay. Syncs take no time.
#pragma once

#include <doctest/doctest.h>

#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "core/groups/founding.hpp"
#include "core/groups/node.hpp"

namespace lockstep::groups {

class TestCluster {
 public:
  Duration delay = milliseconds(5), jitter;
  std::set<std::set<std::uint32_t>> cut_links;
  std::set<std::uint32_t> isolated;
  Random random{1};
  Instant now;

  // `groups` lists the members of the map group, of group 1, and so on.
  static ShardMap layout(const std::vector<std::vector<std::uint32_t>>& groups,
                         const std::map<std::string, std::uint32_t>& shards) {
    ShardMap map;
    for (std::uint32_t id = 0; id < groups.size(); ++id) {
      for (const std::uint32_t member : groups[id])
        map.groups[GroupId(id)].members.emplace_back(member);
    }
    for (const auto& [first, id] : shards) map.shards[first] = {GroupId(id), {}};
    return map;
  }

  TestCluster(std::uint32_t size, const ShardMap& map,
              std::uint32_t level = raft::redundancy_level) {
    Config config;
    config.map_members = map.groups.find(map_group)->members;
    config.level = level;
    std::vector<raft::Member> members;
    for (std::uint32_t id = 1; id <= size; ++id) members.push_back({NodeId(id), FolderId(id)});
    const auto disks = founding_records(map, members);
    written_.resize(size);
    for (std::uint32_t id = 1; id <= size; ++id) {
      nodes_.emplace_back(NodeId(id), config, id);
      schedule(now, id, Started<Record>{disks[id - 1]});
    }
    run(seconds(2));
  }

  [[nodiscard]] const Node& node(std::uint32_t id) const { return nodes_.at(id - 1); }
  void run(Duration length) {
    const Instant end = now + length;
    while (events_.begin()->first <= end) step();
    now = end;
  }
  RequestId begin(std::uint32_t at, Request request) {
    schedule(now, at, Requested<Request>{++last_, std::move(request)});
    return last_;
  }
  RequestId begin(std::uint32_t at, kv::Authorized asked) {
    const kv::SessionId session(last_.next().value());
    return begin(at, kv::ClientRequest{session, kv::Serial(1), {}, std::move(asked)});
  }
  RequestId begin_put(std::uint32_t at, const std::string& key, const std::string& value = "v") {
    return begin(at,
                 kv::Authorized{.action = kv::Transaction{.then = {{kv::Verb::put, key, value}}}});
  }
  [[nodiscard]] bool is_answered(RequestId id) const { return replies_.contains(id); }
  const Reply& await(RequestId id) {
    const Instant end = now + seconds(30);
    while (!is_answered(id) && now < end) step();
    REQUIRE(is_answered(id));
    return replies_.at(id);
  }
  // Null if the operation timed out or has another kind of result.
  template <class Kind>
  const Kind* result(RequestId id) {
    const auto* const completed = std::get_if<kv::Completed>(&std::get<kv::Reply>(await(id)));
    return completed != nullptr ? std::get_if<Kind>(&completed->result) : nullptr;
  }
  kv::Revision revision_of(RequestId write) {
    const auto* const committed = result<kv::Committed>(write);
    REQUIRE(committed != nullptr);
    return committed->revision;
  }

 private:
  void schedule(Instant when, std::uint32_t at, Event<Alphabet> event) {
    events_.emplace(when, std::pair(at, std::move(event)));
  }
  void step() {
    const auto next = events_.extract(events_.begin());
    now = std::max(now, next.key());
    const std::uint32_t at = next.mapped().first;
    Node::Out out;
    nodes_[at - 1].step(now, next.mapped().second, out);
    for (auto& effect : out) {
      if (auto* const send = std::get_if<Send<Message>>(&effect)) {
        const std::uint32_t to = send->to.value();
        if (cut_links.contains({at, to}) || isolated.contains(at) || isolated.contains(to))
          continue;
        schedule(now + random.between(delay, delay + jitter), to,
                 Received<Message>{NodeId(at), std::move(send->message)});
      } else if (const auto* persist = std::get_if<Persist<Record>>(&effect)) {
        schedule(now, at, Persisted{RecordSeq(written_[at - 1] += persist->records.size())});
      } else if (const auto* alarm = std::get_if<SetTimer<Timer>>(&effect)) {
        schedule(alarm->at, at, TimerFired<Timer>{alarm->timer, alarm->epoch});
      } else if (auto* const answer = std::get_if<Answer<Reply>>(&effect)) {
        replies_.emplace(answer->id, std::move(answer->reply));
      }
    }
  }

  std::vector<Node> nodes_;
  std::vector<std::uint64_t> written_;
  std::multimap<Instant, std::pair<std::uint32_t, Event<Alphabet>>> events_;
  std::map<RequestId, Reply> replies_;
  RequestId last_;
};

}  // namespace lockstep::groups
