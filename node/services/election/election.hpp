// Election: the advanced Bully of this member, on its disk and its peers, with its audit trail.
//
// The machine's time is the wall clock as it was at the start, and from there on this process's
// time, which never goes back. Votes carry dates that other members compare with their own clocks:
// the machine is told when the wall clock is set.
#pragma once

#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "core/advanced_bully/advanced_bully.hpp"
#include "core/kv/saved.hpp"
#include "net/log/log.hpp"
#include "node/config/config.hpp"
#include "node/services/driver.hpp"
#include "node/services/election/audit/writer.hpp"
#include "node/services/reconfiguration_vote.hpp"
#include "node/system/overrides.hpp"
#include "node/system/sampler.hpp"

namespace lockstep::node {

class Election final : public ServiceDriver<advanced_bully::AdvancedBully> {
 public:
  static constexpr std::size_t kept = 1000;  // events
  using Watcher = std::function<void(const audit::Event&)>;

  // REQUIRES: config.election has a mode. Throws net::LogDamaged.
  Election(net::asio::io_context& io, const Config& config, quorum::Keyring keyring,
           FolderId folder, net::MachineLog& store, net::Log& log, Carry carry);

  void start();
  void end_of_burst(Duration sync);
  // Both read the folder of keys again.
  void follow(const Roster& roster);
  [[nodiscard]] ReconfigurationVote opinion(RosterNumber roster, const Seats& next);
  // A digest of what these voters must have alike to accept one another's votes.
  [[nodiscard]] std::uint64_t settings_for(const Seats& voters) const;
  void reach(std::uint32_t level);
  // Which members have imported their guarded values into the store.
  void set_imports(const kv::TakenOver& imports) { imports_ = imports; }
  // A leader resigns, if another one can lead.
  void lay_down();
  // This member cannot write to the store (core/leadership/store_contact.hpp).
  void set_hindered(bool is_hindered);

  // Of those since the start, the newest behind that one, oldest first.
  [[nodiscard]] std::vector<audit::Event> after(audit::Sequence sequence) const;
  // The newest of them, which is durable.
  [[nodiscard]] audit::Sequence last_written() const {
    return events_.empty() ? audit::Sequence() : events_.back().sequence;
  }
  void watch(Watcher watcher) { watcher_ = std::move(watcher); }
  [[nodiscard]] std::uint64_t count(audit::Kind kind) const;  // since the start

  [[nodiscard]] const advanced_bully::Config& machine_config() const { return machine_config_; }
  [[nodiscard]] const Vitals& vitals() const { return vitals_; }
  [[nodiscard]] const VitalsOverrides& overrides() const { return overrides_; }
  void set(VitalsOverrides overrides);
  [[nodiscard]] AuditWriter::Status audit_status() const;

 private:
  void written(const advanced_bully::Record& record) override;
  // Who hears nobody stands for election again and again, which writes more.
  [[nodiscard]] bool fills_disk(const advanced_bully::Message& message) const override;
  // Why that of some of these is not there; empty: all are.
  [[nodiscard]] std::string read_keys(const Seats& of);
  void open_audit(const std::vector<advanced_bully::Record>& records);
  void tell(const audit::What& what);
  void sample();
  void report_vitals();
  void tell_ability();
  void follow_clock();

  const Config& config_;
  const advanced_bully::Config machine_config_;
  net::Log& log_;
  std::vector<advanced_bully::Record> recovered_;
  std::unique_ptr<AuditWriter> audit_;  // none where the database was refused
  std::string audit_problem_;
  std::optional<std::pair<RecordSeq, audit::Sequence>>
      release_;  // once the database has that event
  RecordSeq released_;
  FlatMap<NodeId, quorum::PublicKey> keys_;
  bool lacks_keys_ = false;
  bool is_below_fencing_level_ = false;
  kv::TakenOver imports_;
  std::deque<audit::Event> events_;
  std::map<audit::Kind, std::uint64_t> counts_;
  Watcher watcher_;
  VitalsSampler sampler_;
  VitalsOverrides overrides_;
  Vitals vitals_;
  bool is_hindered_ = false, was_able_ = true;
  net::asio::steady_timer sampling_;
};

}  // namespace lockstep::node
