// The example of docs/how-to/test_byzantine_in_cpp.md. A leader collects a quorum of signed
// votes for its value, and every node that sees this certificate decides the value.
#include <lockstep.hpp>

using namespace lockstep;

struct Proposal {
  int value = 0;
  LOCKSTEP_FIELDS(Proposal, value);
};
struct Vote {
  int value = 0;
  NodeId signer = {};
  quorum::Signature signature = {};
  LOCKSTEP_FIELDS(Vote, value, signer, signature);
};
struct Certificate {
  int value = 0;
  std::vector<Vote> votes = {};
  LOCKSTEP_FIELDS(Certificate, value, votes);
};
using Message = std::variant<Proposal, Vote, Certificate>;

struct Propose {
  int value = 0;
  LOCKSTEP_FIELDS(Propose, value);
};
struct Proposed {
  int value = 0;
  LOCKSTEP_FIELDS(Proposed, value);
};
struct Decided {
  int value = 0;
  LOCKSTEP_FIELDS(Decided, value);
};

struct Certifier {
  struct Alphabet : DefaultAlphabet {
    using Message = ::Message;
    using Request = Propose;
    using Notice = std::variant<Proposed, Decided>;
  };
  struct Config {
    bool compare_votes = true;  // false plants a bug
    LOCKSTEP_FIELDS(Config, compare_votes);
  };

  quorum::Committee committee;
  Config config;
  std::optional<Certificate> collected = {};
  bool voted = false, decided = false;
  LOCKSTEP_FIELDS(Certifier, voted, decided);

  [[nodiscard]] std::string_view role() const {
    return committee.self() == committee.leader(1) ? "leader" : "follower";
  }

  void step(Instant, const Event<Alphabet>& event, Effects<Alphabet>& out) {
    if (const auto* in = std::get_if<Received<Message>>(&event))
      std::visit([&](const auto& message) { receive(in->from, message, out); }, in->message);
    const auto* asked = std::get_if<Requested<Propose>>(&event);
    if (asked == nullptr || role() != "leader" || collected) return;
    collected = Certificate{asked->request.value};
    out.push_back(Notify<Alphabet::Notice>{Proposed{collected->value}});
    send_to_all(Proposal{collected->value}, out);
  }

  void receive(NodeId from, const Proposal& proposal, Effects<Alphabet>& out) {
    if (from != committee.leader(1) || std::exchange(voted, true)) return;
    out.push_back(Send<Message>{from, committee.sign(Vote{proposal.value})});
  }
  void receive(NodeId, const Vote& vote, Effects<Alphabet>& out) {
    if (!collected || is_valid(*collected) || vote.value != collected->value) return;
    collected->votes.push_back(vote);
    if (is_valid(*collected)) send_to_all(*collected, out);
  }
  void receive(NodeId, const Certificate& certificate, Effects<Alphabet>& out) {
    if (!is_valid(certificate) || std::exchange(decided, true)) return;
    out.push_back(Notify<Alphabet::Notice>{Decided{certificate.value}});
  }

  [[nodiscard]] bool is_valid(const Certificate& certificate) const {
    std::set<NodeId> voters;
    for (const Vote& vote : certificate.votes) {
      if (config.compare_votes && vote.value != certificate.value) continue;
      if (committee.verify(vote)) voters.insert(vote.signer);
    }
    return voters.size() >= committee.quorum();
  }
  void send_to_all(const Message& message, Effects<Alphabet>& out) const {
    for (NodeId node : peers_of(nobody, committee.nodes))
      out.push_back(Send<Message>{node, message});
  }
};

Protocol<Certifier> certify() {
  Protocol<Certifier> protocol("certify");
  protocol.roles({"leader", "follower"});
  auto& declaration = protocol.byzantine([](const Message&) { return byzantine::Position{1}; });
  declaration.progress = byzantine::Progress::once;
  protocol.examples("propose.value", {"0", "1"});

  protocol.sometimes("faulty_leader", [](const Cluster<Certifier>& cluster) {
    return cluster.faulty.contains(cluster.running.at(cluster.node)->committee.leader(1));
  });
  return protocol;
}
LOCKSTEP_REGISTER(certify);
