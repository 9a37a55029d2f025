// Coordinator: how this member's clients reach keys that are in groups (docs/how-to/shard.md).
//
// The store keeps tokens, leases and the ids of sessions, and the groups know nothing of them: this
// judges an operation by the one, and hands it to the machine that routes it to the others. It also
// brings the founding from the one to the others, and the word that a lease has ended.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <vector>

#include "node/store/follower_reads.hpp"
#include "node/store/groups_service.hpp"
#include "node/store/key_value_service.hpp"
#include "node/store/lease_collector.hpp"
#include "node/store/restored_layout.hpp"
#include "node/store/upkeep_schedule.hpp"

namespace lockstep::node {

class ShardedBackup;

class Coordinator final : public KeyValueService {
 public:
  Coordinator(net::asio::io_context& io, const Config& config, StoreDriver& host, Gateway& gateway,
              FollowerReads& reads, GroupsService& part, net::Log& log);

  // A transaction that is granted a lease finds one extra item, which names that lease.
  void run(kv::Operation&& operation, Gateway::Done&& done) override;
  void ask_once(NodeId at, kv::Request&& request, Gateway::DoneOnce done) override;
  void keys_of(kv::LeaseId lease, Then<std::vector<std::string>> then) override;
  [[nodiscard]] std::unique_ptr<Changes> changes() override;
  [[nodiscard]] const kv::Store* local_store(const std::string& key) const override;
  [[nodiscard]] bool needs_leader() const override { return false; }
  [[nodiscard]] bool is_in_system_group(const kv::Operation& operation) const override;
  [[nodiscard]] std::optional<kv::Result> look(const kv::Operation& read) const override;
  [[nodiscard]] std::string_view unsupported(Feature feature) const override;
  void read_map(bool is_fresh, Then<groups::ShardMap> then) override;
  void read(groups::Request&& request, Then<kv::Result> then) override;  // without token or session
  void ask_groups(groups::Request&& request, GroupsService::Then then) override;
  [[nodiscard]] std::optional<bool> reaches_groups() const override;
  void add_status(Json& status) const override;
  [[nodiscard]] std::uint64_t local_bytes() const override;
  void read_token_bytes(std::function<void(TokenBytes&&)> then) override;
  void read_backup(const kv::ReadBackup& asked, Gateway::DoneOnce done) override;

  void end_of_burst();
  [[nodiscard]] bool is_restoring() const { return restored_.is_pending(); }

 private:
  enum class At : std::uint8_t { store, groups };
  using Perform = std::function<void(At at, kv::Operation&& operation, Gateway::Done done)>;

  // coordinator.cpp
  [[nodiscard]] const groups::Shards* shards_with(const std::string& key) const;
  void carry_out(kv::Operation&& operation, const Perform& perform, Gateway::Done done);
  void carry_out_now(kv::Authorized asked, const Perform& perform, Gateway::Done done);
  void ask_in_session(kv::ClientRequest request, Gateway::DoneOnce done);
  void send(At at, kv::Request&& request, Gateway::DoneOnce done);
  void probe_groups();
  Gateway& lane_for(const kv::Operation& operation);
  Gateway& lane_of(groups::GroupId group);

  // coordinator_leases.cpp
  [[nodiscard]] static std::vector<kv::LeaseId> leases_named(const kv::Action& action);
  [[nodiscard]] std::optional<kv::Refused> lease_refusal(kv::TokenId by, kv::LeaseId id) const;
  [[nodiscard]] Perform refusing_bad_leases(const kv::Authorized& write, Perform perform) const;
  void transact(kv::Authorized write, const Perform& perform, Gateway::Done done);
  void check_fence(kv::Authorized write, const Perform& perform, Gateway::Done done);
  void unbind(kv::LeaseId lease, kv::Authorized write, const Perform& perform, Gateway::Done done);
  void write_with_ttl(kv::Authorized write, const Perform& perform, Gateway::Done done);
  // While the keys on this member are smaller than this, the store's limit cannot refuse the grant.
  [[nodiscard]] std::uint64_t ample_key_bytes(const kv::Authorized& grant) const;
  void grant_for_write(kv::Authorized grant, const std::set<std::string>& replaced,
                       const Perform& perform, Gateway::Done done);
  void find_bound_lease(const std::set<std::string>& keys, const Then<bool>& then);
  static void revoke(const kv::Authorized& asked, const Perform& perform, Gateway::Done done);

  // coordinator_storage.cpp
  [[nodiscard]] bool has_one_store_level() const;
  [[nodiscard]] static bool is_grant(const kv::Operation& operation);
  void limit_write(kv::Operation& operation) const;
  void limit_grant(kv::Authorized grant, const Then<kv::Authorized>& then, bool is_exact = false);
  void grant_lease(kv::Authorized grant, const Perform& perform, Gateway::Done done);
  // Unless `is_exact`, the keys of a moving shard may count twice.
  void read_bytes_in_groups(const std::vector<groups::KeyRange>& scope, bool is_exact,
                            const std::function<void(TokenBytes&&)>& then);

  // coordinator_upkeep.cpp
  void found();
  void serve_system_group(NodeId from, groups::Message&& message);
  void ask_for_replicas();
  void pass_on_token_scopes();

  net::asio::io_context& io_;
  const Config& config_;
  FollowerReads& reads_;
  GroupsService& part_;
  net::Log& log_;
  // One session for all groups, under the map's id. While something holds its window up, each group
  // has its own, so that one without a leader stops no other.
  std::map<groups::GroupId, std::unique_ptr<Gateway>> lanes_;
  bool founds_ = false, asks_ = false;  // under way
  std::set<std::string> unheld_;        // of groups.hold
  LeaseCollector leases_;
  RestoredLayout restored_{config_, driver_, gateway_, part_, log_};
  UpkeepSchedule upkeep_;
  Instant connected_until_;
  kv::TokenId newest_scoped_;  // the newest token at the latest pass_on_token_scopes()
  std::shared_ptr<ShardedBackup> backup_;
};

}  // namespace lockstep::node
