// The client of both Bully elections: it finds the leader and asks it for guarded writes.
//
// It follows a redirect at once. After a refusal it pauses, and after `attempt_timeout` it stops
// waiting; it then asks the next node in turn, so that stale redirects cannot keep it in a circle.
// A write may therefore take effect more than once.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string_view>
#include <utility>
#include <vector>

#include "core/advanced_bully/alphabet.hpp"
#include "core/base/machine.hpp"
#include "core/base/random.hpp"
#include "core/text/to_text.hpp"
#include "sim/check/history.hpp"
#include "sim/scenario/scenario.hpp"

namespace lockstep::sim {

// A write on its way to a node, or the node's reply.
struct WriteAttempt {
  std::uint64_t attempt = 0;
  std::optional<advanced_bully::Reply> reply;
  advanced_bully::Guard payload = {};  // empty in a reply
  static constexpr std::string_view name = "write_attempt";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("attempt", self.attempt);
    visit("reply", self.reply);
    visit("payload", self.payload);
  }
  friend bool operator==(const WriteAttempt&, const WriteAttempt&) = default;
};
void say(text::Line& line, const WriteAttempt& message);
[[nodiscard]] std::string_view traced_name(const WriteAttempt& message);

enum class WriteTimer : std::uint8_t { due };
constexpr std::string_view name_of(WriteTimer) { return "due"; }
constexpr std::size_t enumerator_count(WriteTimer) { return 1; }

class WriteClient {
 public:
  struct Alphabet {
    using Message = WriteAttempt;
    using Request = advanced_bully::Guard;
    using Reply =
        advanced_bully::Reply;  // the leader's acknowledgement, or Doubtful at the timeout
    using Record = Nothing;
    using Timer = WriteTimer;
    using Notice = Nothing;
  };
  using Out = Effects<Alphabet>;

  // REQUIRES: `nodes` is not empty.
  WriteClient(std::vector<NodeId> nodes, const Workload& workload, std::uint64_t seed);

  void step(Instant now, const Event<Alphabet>& event, Out& out);

  friend bool operator==(const WriteClient&, const WriteClient&) = default;

 private:
  struct Write {
    advanced_bully::Guard guard;
    Instant deadline;
    Instant due = {};                          // of the next attempt, or the deadline
    NodeId asked = {};                         // last
    bool was_redirected = false;               // to that node
    std::vector<std::uint64_t> attempts = {};  // ascending
    friend bool operator==(const Write&, const Write&) = default;
  };

  void ask(Instant now, RequestId id, Out& out);
  void hear(Instant now, NodeId from, std::uint64_t attempt, const advanced_bully::Reply& reply,
            Out& out);
  void fire(Instant now, Out& out);
  void finish(RequestId id, advanced_bully::Reply reply, Out& out);
  void wake_at(RequestId id, Instant due);
  void leave(NodeId node);

  std::vector<NodeId> nodes_;
  Duration timeout_, attempt_timeout_, shortest_pause_, longest_pause_;
  Random random_;
  std::size_t turn_;  // the place in nodes_ that the search for the leader has reached
  NodeId target_;     // gets the next attempt
  std::map<RequestId, Write> writes_;
  std::set<std::pair<Instant, RequestId>> agenda_;  // each write, by Write::due
  std::map<std::uint64_t, RequestId> attempts_;     // those of writes_
  std::uint64_t last_attempt_ = 0;
  TimerEpoch epoch_;
  std::optional<Instant> alarm_;  // never later than the first entry of agenda_
};

// What a protocol inherits to have these clients. It lists the hooks `client_connections` and
// `has_registers`.
struct WithWriteClients {
  using Client = WriteClient;
  static constexpr bool has_clients = true;
  static constexpr bool has_registers = false;  // nobody reads the values

  static bool tolerates_duplicate_requests() { return false; }
  static Client make_client(NodeId, const std::vector<NodeId>& servers, const Scenario& scenario,
                            std::uint64_t seed) {
    return {servers, scenario.workload, seed};
  }
  static advanced_bully::Guard operation(const HistoryOperation& wish) {
    return {wish.key, wish.value};
  }
  static void close(HistoryOperation& operation, const advanced_bully::Reply& reply);
};

}  // namespace lockstep::sim
