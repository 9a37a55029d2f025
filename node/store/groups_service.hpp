// GroupsService: the groups of this node and its coordinator (core/groups), beside the store.
//
// Every node has one. It does nothing until it is told the cluster's founding, of which its folder
// then keeps a copy as `first_map`: a folder makes the first records of its groups once.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "core/groups/bulk.hpp"
#include "core/groups/node.hpp"
#include "node/services/driver.hpp"
#include "node/services/service.hpp"
#include "node/store/groups_bootstrap.hpp"
#include "node/store/local_replicas.hpp"
#include "node/store/store_contents.hpp"
#include "node/store/store_journal.hpp"

namespace lockstep::node {

class GroupsService final : public Service, public ServiceDriver<groups::Node> {
 public:
  using Service::Carry;
  // Of all replicas here.
  struct Sums {
    std::uint64_t replicas = 0, led = 0, keys = 0, bytes = 0, locks = 0;
  };

  // `works` is told of each write. Throws net::StorageFailed.
  GroupsService(const Setting& node, Carry carry, std::function<void()> works);

  static constexpr ServiceId kind = ServiceId::groups;
  [[nodiscard]] ServiceId service() const override { return kind; }

  [[nodiscard]] bool is_founded() const { return founding_.has_value(); }
  [[nodiscard]] const Founding& founding() const { return founding_.value(); }
  // It runs when the records that this makes are durable. Throws net::LogDamaged.
  void found(const std::string& encoded);
  [[nodiscard]] Sums sums() const;
  // See LocalReplicas.
  bool has_caught_up(groups::GroupId group) { return local_.has_caught_up(machine(), group); }
  [[nodiscard]] std::uint64_t key_bytes(std::uint64_t harmless) {
    return runs() ? local_.key_bytes(machine(), harmless) : 0;
  }
  // Sets the receiver of the messages for the system group (core/groups/system_group.hpp).
  using Receiver = std::function<void(NodeId from, groups::Message&& message)>;
  void on_system_message(Receiver receiver) { to_system_ = std::move(receiver); }
  [[nodiscard]] bool hands_over() const { return hands_over_; }

  // Call this before start(). Null: no journal is recorded.
  void record_with(StoreObserver* journal) { journal_ = journal; }

  void start() override;
  bool deliver(NodeId from, std::string_view bytes) override;
  void send(NodeId to, groups::Message&& message) override;
  void reach(std::uint32_t level) override;
  void end_of_burst(Duration sync) override;
  void follow(const Roster& roster) override;
  // The map's leader consents when the voters that leave hold no replicas.
  [[nodiscard]] std::optional<ReconfigurationVote> opinion(RosterNumber roster,
                                                           const Seats& next) override;
  void lay_down() override;
  [[nodiscard]] ServiceHealth health() const override;
  // The map holds the settings, and the store's backup reads a cut of all groups.
  [[nodiscard]] ServiceFacts facts() const override { return {std::nullopt, std::nullopt}; }
  [[nodiscard]] const ReplicatedContents* contents() const override { return &contents_; }
  [[nodiscard]] net::HttpResponse read_backup(std::string_view cursor) const override;
  [[nodiscard]] MemoryUse memory_use(std::uint64_t harmless) override {
    return {.bytes = key_bytes(harmless)};
  }
  void add_metrics(Exposition& out) const override;
  [[nodiscard]] std::string stream_text() override { return {}; }
  void tell(Streams& streams) override { streams_ = &streams; }

 private:
  void read(const std::string& encoded);
  void run();
  [[nodiscard]] std::string label_of(groups::GroupId group) const;
  void dispatch(NodeId from, groups::Message&& message);

  // groups::Node itself drops messages that a full disk cannot take.
  [[nodiscard]] bool fills_disk(const groups::Message&) const override { return false; }
  void persist(std::vector<groups::Record>&& records) override;
  void notify(groups::Notice&& notice) override;

  const Setting node_;
  std::function<void()> works_;
  std::vector<groups::Record> recovered_;
  LocalReplicas local_;
  GroupContents contents_{*this};
  StoreObserver* journal_ = nullptr;
  groups::BulkQueue bulk_;
  net::Alarm bulk_alarm_;
  std::optional<Founding> founding_;
  bool is_full_ = false, hands_over_ = false;
  Roster roster_;
  std::uint32_t level_ = 0;
  Receiver to_system_;
  Streams* streams_ = nullptr;
};

}  // namespace lockstep::node
