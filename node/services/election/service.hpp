// ElectionService: the election beside the store (docs/protocols/election.md).
#pragma once

#include "node/services/election/api.hpp"
#include "node/services/election/election.hpp"
#include "node/services/service.hpp"

namespace lockstep::node {

class ElectionService final : public Service {
 public:
  // Throws net::StorageFailed.
  ElectionService(const Setting& node, quorum::Keyring keyring, Carry carry);

  static constexpr ServiceId kind = ServiceId::election;
  [[nodiscard]] ServiceId service() const override { return kind; }
  [[nodiscard]] ElectionApi& api() { return api_; }
  [[nodiscard]] Election& election() { return election_; }

  void start() override { election_.start(); }
  bool deliver(NodeId from, std::string_view message) override {
    return election_.deliver(from, message);
  }
  void end_of_burst(Duration sync) override { election_.end_of_burst(sync); }
  void follow(const Roster& roster) override { election_.follow(roster); }
  void reach(std::uint32_t level) override { election_.reach(level); }
  [[nodiscard]] std::optional<ReconfigurationVote> opinion(RosterNumber roster,
                                                           const Seats& next) override {
    return election_.opinion(roster, next);
  }
  void lay_down() override { election_.lay_down(); }

  [[nodiscard]] ServiceHealth health() const override;
  [[nodiscard]] ServiceFacts facts() const override;
  // Votes and the audit trail are each member's own. The store has the guarded values.
  [[nodiscard]] const ReplicatedContents* contents() const override { return nullptr; }
  [[nodiscard]] net::HttpResponse read_backup(std::string_view cursor) const override;
  // The guarded values are in the store, so they count on members without an election too.
  [[nodiscard]] MemoryUse memory_use(std::uint64_t /*harmless*/) override { return {}; }
  void add_metrics(Exposition& out) const override { api_.add_metrics(out); }
  [[nodiscard]] std::string stream_text() override;
  void tell(Streams& streams) override;

 private:
  std::string audit_file_;
  Election election_;
  ElectionApi api_;
};

}  // namespace lockstep::node
