// KeyValueService: the interface through which the HTTP handlers reach keys. This class implements
// it for a cluster whose keys are all in the system group, the Raft group that also holds members,
// tokens and leases. Coordinator overrides it for keys that are in data groups.
#pragma once

#include "core/groups/alphabet.hpp"
#include "node/config/json.hpp"
#include "node/store/changes.hpp"
#include "node/store/driver.hpp"
#include "node/store/gateway.hpp"

namespace lockstep::node {

enum class Feature : std::uint8_t { groups, election_fences, token_bytes, backup_with_keys };

class KeyValueService {
 public:
  template <class Value>
  using Then = std::function<void(std::optional<Value>&&)>;  // empty: no answer came in time

  KeyValueService(StoreDriver& driver, Gateway& gateway) : driver_(driver), gateway_(gateway) {}
  virtual ~KeyValueService() = default;

  // See Gateway.
  virtual void run(kv::Operation&& operation, Gateway::Done&& done) {
    gateway_.run(std::move(operation), std::move(done));
  }
  virtual void ask_once(NodeId at, kv::Request&& request, Gateway::DoneOnce done) {
    gateway_.ask_once(at, std::move(request), std::move(done));
  }
  // Returns one key more than groups::most_leased at most.
  virtual void keys_of(kv::LeaseId lease, Then<std::vector<std::string>> then) {
    then(driver_.replica().store().leases().keys_of(lease, groups::most_leased + 1));
  }
  [[nodiscard]] virtual std::unique_ptr<Changes> changes() {
    return std::make_unique<OwnChanges>(driver_.replica());
  }
  // The store of this member's replica that holds the key, or null.
  [[nodiscard]] virtual const kv::Store* local_store(const std::string& /*key*/) const {
    return &driver_.replica().store();
  }
  // Whether the system group's leader serves clients. Otherwise, every member routes requests.
  [[nodiscard]] virtual bool needs_leader() const { return true; }
  [[nodiscard]] virtual bool is_in_system_group(const kv::Operation&) const { return true; }
  // A possibly stale answer to a read outside the system group, if this member has one.
  [[nodiscard]] virtual std::optional<kv::Result> look(const kv::Operation&) const { return {}; }
  // The reason for refusing a feature, or an empty string.
  [[nodiscard]] virtual std::string_view unsupported(Feature feature) const {
    return feature == Feature::groups ? kind_of(ServiceId::groups).missing : "";
  }

  // While a plain cluster is being sharded, it serves the keys, but its successor has the shard
  // map.
  void set_successor(KeyValueService& successor) { successor_ = &successor; }
  [[nodiscard]] KeyValueService& map_service() {
    return successor_ != nullptr && driver_.replica().store().handover().has_begun() ? *successor_
                                                                                     : *this;
  }
  // Sizes as the limits count them: on this member, and of each token in the groups that answer.
  struct TokenBytes {
    FlatMap<kv::TokenId, std::uint64_t> used;
    bool is_complete = true;  // every group has answered
  };
  [[nodiscard]] virtual std::uint64_t local_bytes() const {
    return driver_.replica().store().stamps().weight();
  }
  virtual void read_token_bytes(std::function<void(TokenBytes&&)> then) {
    then({driver_.replica().store().stamps().weights()});
  }
  virtual void read_backup(const kv::ReadBackup& asked, Gateway::DoneOnce done) {
    gateway_.ask_once(driver_.raft().self(), asked, std::move(done));
  }

  // Without data groups, the shard map is empty and no group answers.
  virtual void read_map(bool /*is_fresh*/, Then<groups::ShardMap> then) {
    then(groups::ShardMap());
  }
  virtual void read(groups::Request&&, Then<kv::Result> then) { then(std::nullopt); }
  virtual void ask_groups(groups::Request&&, std::function<void(groups::Reply&&)> then) {
    if (then) then(groups::Unanswered{});
  }
  [[nodiscard]] virtual std::optional<bool> reaches_groups() const { return std::nullopt; }
  virtual void add_status(Json& status) const { status["groups"] = false; }

 protected:
  StoreDriver& driver_;
  Gateway& gateway_;
  KeyValueService* successor_ = nullptr;
};

}  // namespace lockstep::node
