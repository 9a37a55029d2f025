// FloodProtocol: the flooding search and the files that a cluster of lockstepd shares beside its
// store (docs/protocols/file_sharing.md).
//
// The scenario's files lie in the shared folders before the nodes start, and its orders are calls
// of their API. Nodes know one another, so the network is complete.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "core/flood/requests.hpp"
#include "net/http/client.hpp"
#include "node/harness/protocols/protocol.hpp"
#include "sim/protocols/flood/format.hpp"
#include "sim/protocols/flood/story.hpp"
#include "sim/protocols/flood/tally.hpp"

namespace lockstep::processes {

class FloodProtocol final : public Protocol {
 public:
  explicit FloodProtocol(const sim::Scenario& scenario);

  [[nodiscard]] Settings settings() const override;
  [[nodiscard]] std::string path_of(const std::string& key) const override;
  [[nodiscard]] std::vector<Obstacle> obstacles() const override;
  [[nodiscard]] std::vector<std::string> differences() const override;
  [[nodiscard]] const Names& rules() const override;
  [[nodiscard]] const Names& unknowable() const override;
  [[nodiscard]] Names unmeasured() const override;

  // Puts its files into its shared folder.
  [[nodiscard]] Settings prepare(const Home& home) const override;
  void started(std::uint32_t node) override { peers_.at(node).asking = false; }
  void stopped(std::uint32_t node) override;

  [[nodiscard]] std::string status_target() const override { return "/v1/directory"; }
  NodeStatus read_status(std::uint32_t node, const nlohmann::json& status, Instant at) override;
  // Those of the store; those of the files are told to WebSockets only.
  [[nodiscard]] NodeEvent read_event(const nlohmann::json& event) const override;
  void saw(NodeEvent) override {}
  // What is on its way there and what came, where something was ordered to come.
  void ask_more(NodeProcess& node) override;

  // Searches and fetches.
  [[nodiscard]] std::vector<ScheduledRequest> requests() const override;
  void send(const ScheduledRequest& request, NodeProcess& node) override;
  [[nodiscard]] bool order(NodeProcess& node, const std::string& verb) override;

  // As the simulator has it: whoever says that another one is its neighbour is the other's, too.
  [[nodiscard]] bool agreed(const std::vector<sim::EndpointSet>& groups) const override;

  // Its shared folder: every file of a name that the scenario knows has the bytes of the scenario.
  void read_disk(const Home& home, const Clock& clock, Instant ended) override;
  [[nodiscard]] Conclusion conclude(const std::vector<sim::TracedFault>& faults,
                                    Instant ended) override;
  void ends(const std::vector<sim::EndpointSet>&, Instant calm_since) override {
    calm_since_ = calm_since;
    is_over_ = true;
  }
  void complete_figures(Instant ended, const sim::ServiceTimeline& timeline,
                        sim::Outcome& outcome) const override;

 private:
  struct Peer {
    std::set<std::uint64_t> neighbours;           // ids; of this incarnation
    std::multimap<std::string, Instant> wanted;   // ordered then, and not come yet
    bool asking = false;                          // for its fetches
    std::uint64_t indexed = 0;                    // files, as the story has told
    std::map<std::string, std::uint64_t> chunks;  // that each fetch had when it was last seen
  };
  void search(const flood::Search& search, Instant at, NodeProcess& node);
  [[nodiscard]] bool has_file(const NodeProcess& node, const std::string& title) const;
  void fetch(const std::string& title, Instant at, NodeProcess& node);
  void found(NodeProcess& node, const std::string& text, Instant at, const nlohmann::json& answer);
  [[nodiscard]] sim::FloodTally::SearchResult result_of(const net::HttpResult& result) const;
  void look_at_fetches(NodeProcess& node, const nlohmann::json& fetches);
  void ended(NodeProcess& node, const std::string& title, const nlohmann::json& end);
  void tell(Instant at, std::uint32_t node, std::string kind, std::string text);
  void broken(std::string rule, std::string text, std::uint32_t node, Instant at);

  const sim::Scenario& scenario_;
  const sim::FloodSettings config_;
  const sim::FloodSetup setup_;
  sim::FloodStory story_{setup_};
  sim::FloodTally tally_{config_.machine, setup_};
  Instant calm_since_;
  bool is_over_ = false;  // nodes that shut down refuse their open searches
  std::vector<Peer> peers_;
  Names witnesses_;
  std::set<std::uint64_t> senders_;                        // ids: they sent bytes of files
  std::set<std::set<std::uint64_t>> sources_;              // of a fetch at one moment
  std::set<std::pair<std::uint32_t, std::string>> whole_;  // files that came, and where
  std::uint64_t searches_ = 0, with_hits_ = 0;
  std::map<std::uint32_t, std::uint64_t> dropped_sources_;  // by node, of its last life
  std::vector<NodeEvent> events_;
  std::vector<sim::Violation> violations_;
};

}  // namespace lockstep::processes
