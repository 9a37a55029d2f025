// Connects PBFT to the simulator.
#include "sim/world/protocol.hpp"

#include "core/pbft/client.hpp"
#include "core/pbft/validation.hpp"
#include "sim/hosted/author/typed.hpp"
#include "sim/protocols/pbft/attacks.hpp"
#include "sim/protocols/pbft/format.hpp"
#include "sim/protocols/pbft/watch.hpp"
#include "sim/protocols/raft/clients.hpp"
#include "sim/world/world.hpp"

namespace lockstep::sim {
inline namespace built_in {
namespace {

// A round is a view. Requests, checkpoints, status messages and transferred states have none.
template <class T>
std::optional<std::uint64_t> view_of(const T& message) {
  if constexpr (std::same_as<T, pbft::CommitCertificate>) {
    return message.pre_prepare.view.value();
  } else if constexpr (!std::same_as<T, pbft::Status> && requires { message.view; }) {
    return message.view.value();
  } else {
    return std::nullopt;
  }
}

// A lie with a stale digest tests the check of the digest, and a lie with a matching one tests
// everything behind that check. The sequence number chooses, so that a run has both kinds.
void repair_digest(pbft::PrePrepare& proposal) {
  if (proposal.sequence.value() % 2 == 0) proposal.digest = pbft::digest_of(proposal.request);
}

struct PbftProtocol {
  using Machine = pbft::Replica;
  using Client = pbft::Client;
  using Config = pbft::Config;
  using Watch = PbftWatch;
  static constexpr bool has_clients = true;
  static constexpr std::size_t released_records_kept = 256;
  static constexpr HookSet hooks = {Hook::released_records_kept,
                                    Hook::shares_memory,
                                    Hook::field,
                                    Hook::byzantine,
                                    Hook::repair,
                                    Hook::released,
                                    Hook::corrupted,
                                    Hook::leader_since,
                                    Hook::violations,
                                    Hook::add_witnesses,
                                    Hook::add_figures};

  struct Byzantine : byzantine::Typed {
    static byzantine::Position position(const pbft::Message& message) {
      return {std::visit([](const auto& one) { return view_of(one); }, message)};
    }
    static void repair(pbft::Message& message, const byzantine::CorruptedKeys&) {
      if (auto* proposal = std::get_if<pbft::PrePrepare>(&message)) repair_digest(*proposal);
      if (auto* new_view = std::get_if<pbft::NewView>(&message)) {
        for (pbft::PrePrepare& proposal : new_view->pre_prepares) repair_digest(proposal);
      }
    }
  };

  static Config config(const Scenario& scenario) { return pbft_settings(scenario); }
  static Machine make(NodeId node, const Scenario& scenario, const Config& config, std::uint64_t) {
    return {byzantine::committee_of(scenario, node), config};
  }
  static std::vector<std::vector<pbft::Record>> initial_records(const Scenario&) { return {}; }
  static bool shares_memory(const pbft::Message& message) {
    return std::holds_alternative<pbft::ViewChange>(message) ||
           std::holds_alternative<pbft::NewView>(message);
  }
  static std::optional<pbft::Alphabet::Request> tell(std::string_view verb) {
    if (!verb.starts_with("submit ")) return std::nullopt;
    return pbft_submit(verb);
  }

  static RoleView role(const Machine& replica) {
    const char* const usual = replica.is_primary() ? "leader" : "follower";
    return {replica.changing_view() ? "changing_view" : usual, replica.view().value(),
            replica.executed().value()};
  }
  static std::string state_text(const Machine& replica) {
    return std::string(role(replica).role) + " view=" + to_text(replica.view()) +
           " executed=" + to_text(replica.executed()) + " checkpoint=" + to_text(replica.stable());
  }
  static std::string field(const Machine& replica, const std::string& name) {
    if (name == "checkpoint") return to_text(replica.stable());
    if (name == "leader") return nodes_field({replica.primary()});
    const kv::Data& data = replica.service().store().data();
    const auto found = data.find(name.substr(name.find('.') + 1));
    return found == data.end() ? "none" : found->second;
  }

  static Client make_client(NodeId self, const std::vector<NodeId>&, const Scenario& scenario,
                            std::uint64_t) {
    kv::ClientConfig config = client_config(scenario);
    config.pipeline = pbft_pipeline(scenario.workload);
    return {byzantine::committee_of(scenario, self), config, pbft_clients_back_off(scenario)};
  }
  static pbft::Operation operation(const HistoryOperation& wish) { return pbft_operation(wish); }
  static pbft::Alphabet::Request as_request(Client::Alphabet::Message&& message) {
    return std::get<pbft::Request>(std::move(message));
  }
  static void close(HistoryOperation& operation, const kv::ClientReply& reply) {
    close_operation(operation, reply);
  }
};

}  // namespace

Protocol pbft_protocol() {
  ProtocolFormat format = pbft_format();
  // Clients propose the values, so PbftRules checks validity by their signatures.
  byzantine::declare<PbftProtocol>(
      format, {.first_round = 0, .proposal = "", .progress = byzantine::Progress::clients});
  return simulated_protocol<PbftProtocol>(std::move(format), pbft_attacks());
}

}  // namespace built_in
}  // namespace lockstep::sim
