// Member: the store, the election and the message log on one simulated node, joined by the rules of
// core/leadership and core/kv/read_barrier.hpp as node/server joins them.
//
// Each of the three takes at most one step in a step of the member, so that their watches see every
// state: what the joint asks of them waits for an alarm that is due at once.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <string>
#include <utility>

#include "core/advanced_bully/advanced_bully.hpp"
#include "core/base/side_by_side.hpp"
#include "core/kv/client.hpp"
#include "core/lamport/lamport.hpp"
#include "core/leadership/one_leader.hpp"
#include "core/leadership/store_contact.hpp"
#include "core/leadership/token_agent.hpp"
#include "sim/protocols/one_leader/consent_poll.hpp"
#include "sim/protocols/one_leader/format.hpp"
#include "sim/protocols/one_leader/joint.hpp"

namespace lockstep::sim::one_leader {

// A machine with its latest step.
template <Machine M>
struct Observed {
  using Alphabet = typename M::Alphabet;

  void step(Instant now, const Event<Alphabet>& event, Effects<Alphabet>& out) {
    ++steps;
    heard = event;
    said.clear();
    machine.step(now, event, said);
    out.insert(out.end(), said.begin(), said.end());
  }
  friend bool operator==(const Observed& a, const Observed& b) { return a.machine == b.machine; }

  M machine;
  std::uint64_t steps = 0;
  Event<Alphabet> heard = {};
  Effects<Alphabet> said = {};
};

class Member {
 public:
  using Guests = SideBySide<Observed<advanced_bully::AdvancedBully>, Observed<lamport::Lamport>>;
  using Three = SideBySide<Observed<kv::Replica>, Guests>;
  using Alphabet = PairAlphabet<Three::Alphabet, JointAlphabet>;
  using Out = Effects<Alphabet>;
  using Request = Three::Alphabet::Request;

  Member(NodeId self, const Scenario& scenario, const Plan& plan, std::uint64_t seed,
         std::uint32_t wiped = 0);

  void step(Instant now, const Event<Alphabet>& event, Out& out);

  [[nodiscard]] const auto& store() const { return three_.first(); }
  [[nodiscard]] const auto& election() const { return three_.second().first(); }
  [[nodiscard]] const auto& messages() const { return three_.second().second(); }

  [[nodiscard]] static Request of_store(kv::Request request);
  [[nodiscard]] static Request of_election(advanced_bully::Request request);
  [[nodiscard]] static Request of_messages(lamport::Request request);

  friend bool operator==(const Member&, const Member&) = default;

 private:
  struct Turn {
    Instant now;
    Out& out;
  };
  struct Read {
    kv::Ticket ticket;
    Instant until;
    RequestId id;
    kv::ClientRequest request;
    friend bool operator==(const Read&, const Read&) = default;
  };

  struct Audited {
    RecordSeq beginning;
    RequestId id;
    kv::Guard guard;
    friend bool operator==(const Audited&, const Audited&) = default;
  };

  [[nodiscard]] NodeId self() const { return store().machine.raft().self(); }
  [[nodiscard]] fencing::Token token(Instant now) const;
  static void say(Turn turn, Effect<JointAlphabet> effect);

  void step_three(Turn turn, const Event<Three::Alphabet>& event);
  void step_joint(Turn turn, const Event<JointAlphabet>& event);
  void step_client(Turn turn, const Event<kv::Client::Alphabet>& event);
  RequestId order(Request request);
  void ask(Turn turn, NodeId at, PassedOn asked);
  void answered(Turn turn, RequestId id, const Three::Alphabet::Reply& reply);
  void hear(Turn turn, NodeId from, const PassedBack& word);
  void act(Turn turn, Deed deed);
  void acted(Turn turn, RequestId id, const kv::ClientReply& reply);
  void run_audited(Turn turn, RecordSeq durable);
  void follow_roster();
  void poll(Turn turn);
  [[nodiscard]] ServiceConsent consent_to(Instant now, const raft::Consent& step) const;
  void hear_poll(Turn turn, NodeId from, kv::Ticket ticket, const raft::Consent& step);
  void count_consent(NodeId from, const raft::Consent& step, ServiceConsent answer);
  void tend_contact(Turn turn);
  void lead(Turn turn);
  bool takes_read(Turn turn, const Event<Three::Alphabet>& event);
  void tend_reads(Turn turn);

  JointSettings settings_;
  Three three_;
  kv::Client client_;
  leadership::TokenAgent agent_;
  leadership::OneLeader one_leader_;
  leadership::StoreContact contact_;
  kv::ReadBarrier barrier_;
  kv::Ticket of_client_;  // of this start; no read has it
  std::deque<Read> reads_;
  std::deque<std::pair<RequestId, Request>> orders_;
  std::map<RequestId, std::pair<NodeId, kv::Ticket>> askers_;
  std::map<RequestId, ActionBegun> actions_;
  RequestId last_id_;
  std::optional<NodeId> appointed_;
  std::optional<kv::Fence> last_fence_;
  RecordSeq written_;
  std::deque<Audited> audited_;
  Vitals vitals_;
  bool is_hindered_ = false;  // as the election was told
  RosterNumber followed_;
  ConsentPoll poll_;
  bool has_log_leader_;
  advanced_bully::Config election_config_;
};

}  // namespace lockstep::sim::one_leader
