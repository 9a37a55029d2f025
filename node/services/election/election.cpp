#include "node/services/election/election.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <stdexcept>
#include <utility>

#include "core/advanced_bully/records.hpp"
#include "core/base/digest.hpp"
#include "core/leadership/imported_values.hpp"
#include "core/leadership/store_contact.hpp"
#include "core/raft/configuration.hpp"
#include "core/text/to_text.hpp"
#include "net/true_random.hpp"
#include "node/crypto/key_files.hpp"
#include "node/system/wall_clock.hpp"

namespace lockstep::node {
namespace {

using advanced_bully::AdvancedBully;

std::vector<advanced_bully::Record> records_of(net::MachineLog& store) {
  auto records = decode_records<advanced_bully::Record>(store.take_recovered());
  if (const std::string flaw = advanced_bully::flaw_in(records); !flaw.empty())
    throw net::LogDamaged("the election log is invalid: " + flaw);
  return records;
}

// Often enough for every heartbeat, and not so often that it shows in what it measures.
Duration sampling_step(const advanced_bully::Config& config) {
  return std::clamp(config.heartbeat / 2, milliseconds(100), seconds(2));
}

AdvancedBully machine_of(const Config& config, quorum::Keyring keyring, FolderId folder) {
  advanced_bully::Config chosen = machine_config(config.election, config.cluster);
  chosen.older_lease = older_lease(config.election);
  return AdvancedBully(std::move(keyring), folder, std::move(chosen), net::true_random());
}

}  // namespace

Election::Election(net::asio::io_context& io, const Config& config, quorum::Keyring keyring,
                   FolderId folder, net::MachineLog& store, net::Log& log, Carry carry)
    : ServiceDriver(io, machine_of(config, keyring, folder), store, wall_clock() - net::now(),
                    std::move(carry)),
      config_(config),
      machine_config_(node::machine_config(config.election, config.cluster)),
      log_(log),
      recovered_(records_of(store)),
      keys_(std::move(keyring.keys)),
      sampler_(net::now()),
      sampling_(io) {
  open_audit(recovered_);
}

void Election::open_audit(const std::vector<advanced_bully::Record>& records) {
  const auto refuse = [&](const std::string& why) {
    audit_.reset();
    audit_problem_ = why;
    log_.error("the election runs without its audit database",
               {{"reason", why},
                {"advice", "the election's log grows until the file is repaired or moved away"}});
  };
  std::vector<audit::Event> events;
  for (const advanced_bully::Record& record : records) {
    if (const auto* event = std::get_if<audit::Event>(&record)) events.push_back(*event);
  }
  try {
    AuditDatabase database(config_.data + "/audit.db", {config_.cluster, config_.id});
    // Records that begin with a checkpoint or a restore bring back only what came after it.
    const auto* const base =
        records.empty() ? nullptr : std::get_if<audit::Snapshot>(&records.front());
    if (base != nullptr && database.trail().last() == audit::Sequence() &&
        base->sequence != audit::Sequence()) {
      log_.warning("the audit database is new, and the log no longer has the earlier events",
                   {{"begins_after", base->sequence}});
      database.begin_after(*base);
    }
    audit_ = std::make_unique<AuditWriter>(
        std::move(database), AuditWriter::Options{}, [this](std::string_view sentence) {
          log_.warning("audit database", {{"state", std::string(sentence)}});
        });
    if (const std::string why = audit_->catch_up(events, base); !why.empty()) refuse(why);
  } catch (const std::runtime_error& error) {
    refuse(error.what());
  }
}

void Election::start() {
  sample();
  begin(std::move(recovered_));
  overrides_.recall(machine().hospital());
}

// What the database lacks, only the records can bring back.
void Election::end_of_burst(Duration sync) {
  synced(sync);
  if (vitals_.disk_full != is_full()) report_vitals();
  tell_ability();
  tend_checkpoints(config_.checkpoint_bytes);
  if (!release_ && released_ != machine().released())
    release_.emplace(machine().released(), machine().trail().last());
  if (!release_ || !audit_ || !audit_->holds(release_->second)) return;
  released_ = std::exchange(release_, std::nullopt)->first;
  store_.release(released_.value());
}

bool Election::fills_disk(const advanced_bully::Message& message) const {
  return !std::holds_alternative<advanced_bully::Sealed>(message) || is_bulk(message);
}

void Election::set_hindered(bool is_hindered) {
  if (std::exchange(is_hindered_, is_hindered) != is_hindered) report_vitals();
}

void Election::report_vitals() {
  vitals_.disk_full = is_full();
  sampled(leadership::for_election(vitals_, is_hindered_));
}

void Election::tell_ability() {
  const bool is_able = machine().is_able(now());
  if (std::exchange(was_able_, is_able) == is_able) return;
  if (is_able) return log_.info("this member can lead the election again", {});
  log_.warning("this member cannot lead the election, and leaves it to the others",
               {{"reason", is_full() ? "the disk is full; free some space"
                           : is_hindered_
                               ? "it cannot write to the store; check its disk and its connection "
                                 "to the store's leader"
                               : "the disk does not finish writes; check the disk"}});
}

std::string Election::read_keys(const Seats& of) {
  Errors errors;
  const auto ring = read_keyring(config_.election.keys, config_.election.secret, errors);
  if (!ring) return errors.text();
  const auto before = keys_;
  // Those of leaving members may be taken away early, and its own secret changes with a start only.
  for (const auto& [node, key] : ring->keys) {
    if (node != config_.id) keys_[node] = key;
  }
  if (keys_ != before) order(advanced_bully::SetKeys{keys_});
  for (const Seat& seat : of) {
    if (!keys_.contains(seat.node))
      return fmt::format("there is no key of member {0}; copy its node-{0}.pub to {1}",
                         seat.node.value(), config_.election.keys);
  }
  return "";
}

void Election::follow(const Roster& roster) {
  order(roster);
  if (!roster.names_folders()) return;
  const std::string lacks = read_keys(machine().roster().voters);
  lacks_keys_ = !lacks.empty();
  if (lacks_keys_) log_.error("the election cannot check every vote", {{"reason", lacks}});
  const std::uint32_t f = machine().electorate().f;
  if (machine_config_.mode == quorum::Mode::byzantine &&
      f + machine().struck().size() < machine_config_.f)
    log_.warning("the election has too few voters for election.f; add some", {{"bears", f}});
  if (audit_) audit_->limit({config_.election.audit_bytes, days(config_.election.audit_days)});
}

void Election::reach(std::uint32_t level) {
  is_below_fencing_level_ = level < raft::fencing_level;
  if (!is_below_fencing_level_) order(advanced_bully::Upgraded{});
}

std::uint64_t Election::settings_for(const Seats& voters) const {
  Digest settings;
  fold(settings, advanced_bully::Lists(machine_config_, {{}, voters, {}, {}}).table());
  fold(settings, machine_config_.score.weights.id);
  for (const Seat& seat : voters) {
    if (const auto* key = keys_.find(seat.node)) fold(settings, *key);
  }
  return settings.value();
}

ReconfigurationVote Election::opinion(RosterNumber roster, const Seats& next) {
  const bool copies = !leadership::store_has_values(imports_, machine_config_, machine().roster());
  const bool consents =
      copies ? machine().consents(now(), next) : machine().consents_without_values(now(), next);
  ReconfigurationVote said{ServiceId::election, machine().roster().number == roster && consents, 0,
                           read_keys(next)};
  if (const auto key = machine().disputed_key();
      key && copies && machine().lacks_values() && said.lacks.empty())
    said.lacks = fmt::format(
        "too few old voters confirm the newest value of the guarded key {}; start the missing "
        "voters, or write that key again",
        to_text(*key));
  said.settings = settings_for(next);
  if (is_below_fencing_level_ &&
      advanced_bully::Lists(machine_config_, machine().roster()).table().f > 0)
    said.settings ^= copies_values_safely;
  return said;
}

// A clock that is a little off is set little by little, which needs no word.
void Election::follow_clock() {
  const Duration off = wall_clock() - machine().wall_clock(now());
  if (std::max(off, Duration() - off) < seconds(1) || !has_room()) return;
  log_.info("the system clock was changed; votes use the new time from now on", {{"by", off}});
  ask(advanced_bully::SetClock{wall_clock() - now()}, seconds(1), [](auto&&) {});
}

void Election::sample() {
  vitals_ = overrides_.apply(sampler_.sample(net::now(), latest_sync()));
  report_vitals();
  sampling_.expires_after(std::chrono::nanoseconds(sampling_step(machine_config_).ns()));
  sampling_.async_wait([this](const net::ErrorCode& error) {
    if (error) return;
    follow_clock();
    if (lacks_keys_) lacks_keys_ = !read_keys(machine().roster().voters).empty();
    sample();
  });
}

void Election::set(VitalsOverrides overrides) {
  overrides_ = std::move(overrides);
  vitals_ = overrides_.apply(vitals_);
  report_vitals();
  if (has_room())
    ask(advanced_bully::SetHospital{overrides_.hospital()}, seconds(1), [](auto&&) {});
}

void Election::lay_down() {
  if (has_room() && machine().role() == advanced_bully::RoleName::coordinator)
    ask(advanced_bully::HandOver{}, seconds(1), [](auto&&) {});
}

void Election::written(const advanced_bully::Record& record) {
  const auto* event = std::get_if<audit::Event>(&record);
  if (event == nullptr) return;
  events_.push_back(*event);
  if (events_.size() > kept) events_.pop_front();
  ++counts_[audit::kind_of(event->what)];
  tell(event->what);
  if (audit_) audit_->record(*event);
  if (watcher_) watcher_(*event);
}

void Election::tell(const audit::What& what) {
  using audit::Kind;
  const Kind kind = audit::kind_of(what);
  const bool bad = kind == Kind::byzantine_detected || kind == Kind::quorum_failed ||
                   kind == Kind::token_refused || kind == Kind::node_failed;
  const auto say = bad                             ? &net::Log::warning
                   : kind == Kind::critical_action ? &net::Log::debug
                                                   : &net::Log::info;
  (log_.*say)("election", {{"event", name_of(kind)}, {"text", to_text(what)}});
  if (kind == Kind::election_started)
    log_.info("this member's score", {{"thousandths", to_text(machine().breakdown(now()))}});
}

std::vector<audit::Event> Election::after(audit::Sequence sequence) const {
  const auto first = std::find_if(events_.begin(), events_.end(),
                                  [&](const auto& event) { return sequence < event.sequence; });
  return {first, events_.end()};
}

std::uint64_t Election::count(audit::Kind kind) const {
  const auto found = counts_.find(kind);
  return found == counts_.end() ? 0 : found->second;
}

AuditWriter::Status Election::audit_status() const {
  if (audit_) return audit_->status();
  AuditWriter::Status status;
  status.problem = audit_problem_;
  return status;
}

}  // namespace lockstep::node
