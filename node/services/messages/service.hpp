// MessagesService: the message log beside the store (docs/protocols/message_log.md).
#pragma once

#include "node/services/messages/api.hpp"
#include "node/services/messages/contents.hpp"
#include "node/services/messages/driver.hpp"
#include "node/services/service.hpp"

namespace lockstep::node {

class MessagesService final : public Service {
 public:
  // Throws net::StorageFailed.
  MessagesService(const Setting& node, Carry carry);

  static constexpr ServiceId kind = ServiceId::messages;
  [[nodiscard]] ServiceId service() const override { return kind; }
  [[nodiscard]] MessagesApi& api() { return api_; }
  // See lamport::Appoint. REQUIRES: start() was called.
  void appoint(std::optional<NodeId> member) { host_.order(lamport::Appoint{member}); }
  [[nodiscard]] bool may_lead() const { return host_.machine().may_lead(host_.now()); }
  // Appointed or elected. Nothing: none is known, or multicast.
  [[nodiscard]] std::optional<NodeId> leader() const;

  void start() override { host_.start(); }
  bool deliver(NodeId from, std::string_view message) override {
    return host_.deliver(from, message);
  }
  void end_of_burst(Duration sync) override {
    host_.end_of_burst(sync);
    api_.go_on();
  }
  void follow(const Roster& roster) override { host_.order(roster); }
  [[nodiscard]] std::optional<ReconfigurationVote> opinion(RosterNumber roster,
                                                           const Seats& next) override;

  [[nodiscard]] ServiceHealth health() const override;
  [[nodiscard]] ServiceFacts facts() const override;
  [[nodiscard]] const ReplicatedContents* contents() const override { return &contents_; }
  [[nodiscard]] net::HttpResponse read_backup(std::string_view cursor) const override;
  [[nodiscard]] MemoryUse memory_use(std::uint64_t harmless) override;
  void add_metrics(Exposition& out) const override { api_.add_metrics(out); }
  [[nodiscard]] std::string stream_text() override;
  void tell(Streams& streams) override;

 private:
  // Between two statuses; a browser that draws more than that does nothing else.
  static constexpr int most_streamed = 100;

  const lamport::Mode mode_;
  MessagesDriver host_;
  MessagesApi api_;
  MessageContents contents_{host_.machine(), mode_};
  int streamed_ = 0;
};

}  // namespace lockstep::node
