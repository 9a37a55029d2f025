// ContentComparer: compares this member's replicated contents with every other copy, in the
// background (docs/explanation/node.md).
//
// A pass goes over one part with one peer, a slice at a time. This member sends the digest of a
// slice, and the peer answers once it has reached the same position. Only if its digest differs
// does it send the digests of the items, from which judge_samples() tells lag from a difference.
// Writes do no work for this.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

#include "net/driver/alarm.hpp"
#include "net/log/log.hpp"
#include "node/store/content_verdicts.hpp"

namespace lockstep::node {

struct ContentQuestion {
  std::uint64_t number = 0;  // the asker's, echoed
  ContentId id;
  ContentRange range;
  std::uint64_t position = 0, digest = 0;
  static constexpr std::string_view name = "content_question";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("number", self.number);
    visit("id", self.id);
    visit("range", self.range);
    visit("position", self.position);
    visit("digest", self.digest);
  }
};

struct ContentAnswer {
  std::uint64_t number = 0;
  bool is_equal = false;
  // Unless it is equal. None: the peer has no copy, or lags. Without items if its range is smaller.
  std::optional<ContentSample> sample = {};
  static constexpr std::string_view name = "content_answer";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("number", self.number);
    visit("is_equal", self.is_equal);
    visit("sample", self.sample);
  }
};

// A change to these messages, or to what an item's digest covers, needs new alternatives. Members
// that cannot decode a message ignore it, and are then not compared.
using ContentMessage = std::variant<ContentQuestion, ContentAnswer>;

class ContentComparer {
 public:
  // By service; none stands for the store. They outlive this.
  using Sources = std::map<std::optional<ServiceId>, const ReplicatedContents*>;
  struct Network {
    std::function<std::set<NodeId>()> reached;  // the peers that may be asked now
    std::function<void(NodeId to, std::string message)> send;
  };

  ContentComparer(net::asio::io_context& io, NodeId self, Sources sources, Network network,
                  net::Log& log);

  void hear(NodeId from, std::string_view message);
  // Continues what waits for this member to reach a position.
  void end_of_burst();
  [[nodiscard]] std::vector<PartVerdicts> verdicts() const;

 private:
  using Key = std::pair<ContentId, NodeId>;
  struct Pass {
    Instant began;
    ContentRange rest;                     // ends where the part ended when the pass began
    std::optional<std::string> slice_end;  // set by a peer that has many more items there
    bool has_evidence = false;
  };
  // One part with one peer.
  struct Pairing {
    ContentVerdict verdict = ContentVerdict::none;
    Instant as_of;
    std::optional<Pass> pass;
    Instant due;
    int failures = 0;  // in a row
  };
  struct Question {
    std::uint64_t number = 0;
    ContentId id;
    ContentSample own;
    std::optional<ContentSample> theirs;  // waits for this member to reach its position
    std::size_t answer_bytes = 0;
  };
  struct Peer {
    std::optional<Question> open;
    Instant free_at;                       // when that expires, or when the next one may be asked
    std::optional<ContentQuestion> asked;  // by the peer
    Instant answer_by;
  };

  void tick();
  void schedule();
  void follow_parts(Instant now);
  void ask(Instant now, const Key& key, Pairing& pairing);
  void take_answer(NodeId from, Peer& peer, ContentAnswer&& answer, std::size_t bytes);
  void judge(NodeId from, Peer& peer);
  void answer(NodeId to, Peer& peer);
  void conclude(NodeId from, Peer& peer, ContentVerdict verdict);
  void advance(Instant now, const Key& key, Pairing& pairing, const std::string& to);
  void end_pass(Instant now, const Key& key, Pairing& pairing, ContentVerdict verdict);
  static void fail(Pairing& pairing, Instant retry);
  void rest_after(Instant began);
  void send(NodeId to, const ContentMessage& message) const;
  [[nodiscard]] const ReplicatedContents* copy_of(const ContentId& id) const;

  const NodeId self_;
  const Sources sources_;
  const Network network_;
  net::Log& log_;
  net::Alarm alarm_;
  std::map<ContentId, std::vector<NodeId>> voters_;  // of the parts that this member holds
  std::map<Key, Pairing> pairings_;
  std::map<NodeId, Peer> peers_;
  std::uint64_t last_number_;  // begins at random, so that no answer predates a restart
  Instant next_listing_, rested_at_;
  std::int64_t slowdown_ = 1;  // learners share one voter's allowance
  bool is_waiting_ = false;    // some peer has `asked` or `theirs`
};

}  // namespace lockstep::node
