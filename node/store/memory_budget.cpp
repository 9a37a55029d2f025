#include "node/store/memory_budget.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <utility>

#include "core/lamport/log.hpp"
#include "node/services/messages/recovery.hpp"
#include "node/store/groups_service.hpp"
#include "node/store/memory_limits.hpp"

namespace lockstep::node {
namespace {

// The disk holds two snapshots and the log between them.
std::uint64_t store_limit_of(const Config& config, std::uint64_t budget) {
  if (config.store_bytes != 0) return config.store_bytes;
  std::error_code unknown;
  const auto disk = std::filesystem::space(config.data, unknown).capacity;
  return std::min(budget, unknown || disk == 0 ? UINT64_MAX : disk / 4);
}

bool is_nearly_full(std::uint64_t used, std::uint64_t limit) { return used > limit - limit / 5; }

}  // namespace

MemoryBudget::MemoryBudget(const Config& config, StoreDriver& driver,
                           const ServiceRegistry& services, std::function<bool()> is_closed,
                           net::Log& log)
    : config_(config),
      driver_(driver),
      services_(services),
      is_closed_(std::move(is_closed)),
      log_(log),
      safe_budget_(safe_memory_budget(config)),
      budget_(std::max(config.store_bytes, safe_budget_)),
      store_limit_(store_limit_of(config, budget_)) {
  for (const auto& [member, bytes] : read_peer_budgets(config.data, log))
    peers_[NodeId(member)].report.budget = bytes;
  combine_peers({});
  if (budget_ > safe_budget_)
    log_.warning("a full store may not fit into memory; lower limits.store_bytes, or add memory",
                 {{"safe_bytes", safe_budget_}});
  check_retention(budget_);
}

// The shortest messages count six times as much for the budget as for messages.keep_bytes. With an
// eighth of the budget as their limit, they therefore stay below the 80% of the health report.
void MemoryBudget::check_retention(std::uint64_t budget) {
  static_assert(message_overhead == 6 * lamport::Log::entry_bytes);
  const std::uint64_t safe = budget / 8;
  if (!config_.messages.on || config_.messages.machine.keep_bytes <= safe) return;
  if (std::exchange(has_warned_of_retention_, true)) return;
  log_.warning(
      "short messages can fill the memory budget before any is dropped; lower messages.keep_bytes, "
      "or add memory",
      {{"safe_bytes", safe}, {"budget_bytes", budget}});
}

void MemoryBudget::note_replicas(const groups::ShardMap& map) {
  if (map.groups.empty()) return;
  replica_hosts_.clear();
  for (const auto& [id, group] : map.groups)
    replica_hosts_.insert(group.members.begin(), group.members.end());
}

void MemoryBudget::tick(Instant now) {
  if (now < next_tick_) return;
  next_tick_ = now + milliseconds(900);
  guarded_.count_more(driver_.replica().store().guarded());
  std::erase_if(peers_, [&members = driver_.members()](const auto& peer) {
    return std::none_of(members.begin(), members.end(),
                        [&](const Member& member) { return member.id == peer.first; });
  });
  combine_peers(now);
  check_retention(of_peers_.budget);
  shorten_log();
  const std::string warning = problem();
  if (!std::exchange(has_warned_, !warning.empty()) && has_warned_)
    log_.warning("running out of room for new data", {{"reason", warning}});
}

// Raft counts the bytes of its entries, but small entries take several times as much memory.
void MemoryBudget::shorten_log() {
  constexpr std::uint64_t per_entry = 256;
  const raft::Raft& raft = driver_.raft();
  if (config_.kv.raft.snapshot_bytes == 0 || raft.writes_snapshot() || !driver_.has_room()) return;
  const std::uint64_t entries = raft.commit().value() - raft.snapshot_index().value();
  if (entries * per_entry > budget_ / 2) driver_.take_snapshot();
}

void MemoryBudget::hear(Instant now, NodeId from, const MemoryReport& report) {
  const std::uint64_t before = peers_[from].report.budget;
  peers_[from] = {report, now};
  combine_peers(now);
  if (before == report.budget || std::min(before, report.budget) >= budget_) return;
  PeerBudgets smaller;
  for (const auto& [id, peer] : peers_) {
    if (peer.report.budget < budget_) smaller[id.value()] = peer.report.budget;
  }
  write_peer_budgets(config_.data, smaller, log_);
}

// No quorum depends on such a member, so it fails alone if the data does not fit.
bool MemoryBudget::only_learns(NodeId member) const {
  const auto& learners = driver_.raft().configuration().learners;
  return !replica_hosts_.contains(member) &&
         std::any_of(learners.begin(), learners.end(),
                     [&](const Seat& seat) { return seat.node == member; });
}

// The budget of a silent member still counts, because the member has to catch up when it returns.
void MemoryBudget::combine_peers(Instant now) {
  of_peers_ = {.budget = budget_};
  smallest_ = config_.id;
  for (const auto& [id, peer] : peers_) {
    if (only_learns(id)) continue;
    const MemoryReport& report = peer.report;
    if (report.budget < of_peers_.budget) {
      of_peers_.budget = report.budget;
      smallest_ = id;
    }
    if (now > peer.heard + seconds(3)) continue;
    of_peers_.keys = std::max(of_peers_.keys, report.keys);
    of_peers_.messages = std::max(of_peers_.messages, report.messages);
    of_peers_.guarded = std::max(of_peers_.guarded, report.guarded);
    of_peers_.files = std::max(of_peers_.files, report.files);
    of_peers_.applied = std::max(of_peers_.applied, report.applied);
  }
}

bool MemoryBudget::is_sharded() const { return services_.find<GroupsService>()->runs(); }

MemoryUse MemoryBudget::use_of(MemoryKind kind) const {
  MemoryUse sum;
  for (const auto& service : services_.services()) {
    if (kind_of(service->service()).memory != kind) continue;
    const MemoryUse use = service->memory_use(store_limit_ / 2);
    sum = {sum.bytes + use.bytes, sum.pending + use.pending, sum.retained + use.retained};
  }
  return sum;
}

// While a cluster is being sharded, its keys are in the system group and in the data groups.
std::uint64_t MemoryBudget::own_keys() const {
  const kv::Store& system = driver_.replica().store();
  return std::max(system.stamps().weight(),
                  use_of(MemoryKind::keys).bytes + system.leases().size() * kv::lease_weight);
}

MemoryReport MemoryBudget::own_without_keys() const {
  return {.messages = use_of(MemoryKind::messages).bytes,
          .guarded = use_of(MemoryKind::guarded).bytes + guarded_.bytes(),
          .files = use_of(MemoryKind::files).bytes};
}

// A coordinator without the message log stores nothing that others accept.
MemoryReport MemoryBudget::own_report() const {
  MemoryReport report = own_without_keys();
  report.budget = config_.groups.is_coordinator && !config_.messages.on ? UINT64_MAX : budget_;
  report.keys = own_keys();
  report.applied = driver_.replica().applied();
  return report;
}

MemoryReport MemoryBudget::without_keys() const {
  const MemoryReport own = own_without_keys();
  return {.budget = of_peers_.budget,
          .messages = std::max(of_peers_.messages, own.messages),
          .guarded = std::max(of_peers_.guarded, own.guarded),
          .files = std::max(of_peers_.files, own.files)};
}

MemoryReport MemoryBudget::combined() const {
  MemoryReport usage = without_keys();
  const bool has_all_keys = !is_sharded() && driver_.replica().applied() >= of_peers_.applied;
  usage.keys = std::max(own_keys(), has_all_keys ? 0 : of_peers_.keys);
  return usage;
}

// Never 0, which would mean no limit.
std::uint64_t MemoryBudget::store_capacity() const {
  const MemoryReport others = without_keys();
  return others.used() < others.budget ? std::min(store_limit_, others.budget - others.used()) : 1;
}

std::string MemoryBudget::refusal(std::uint64_t bytes) const {
  const MemoryReport usage = combined();
  return usage.used() + bytes > usage.budget ? describe(usage, "full") : "";
}

// Messages count for no token's quota, so one token could otherwise take the whole budget.
std::uint64_t MemoryBudget::message_share() const {
  return is_closed_() && config_.messages.machine.keep_bytes == 0 ? store_limit_ / 4 : UINT64_MAX;
}

std::string MemoryBudget::refusal_of_post(std::uint64_t text_bytes) const {
  const MemoryUse messages = use_of(MemoryKind::messages);
  const std::uint64_t kept = messages.retained + text_bytes;
  if (kept > message_share())
    return "the message log has reached a quarter of limits.store_bytes; set messages.keep_bytes";
  const MemoryReport usage = combined();
  // A log at its retention limit drops messages in batches, and only when new ones arrive.
  const std::uint64_t keep = config_.messages.machine.keep_bytes;
  const std::uint64_t slack = keep != 0 && kept >= keep - keep / 8 ? usage.budget / 8 : 0;
  const std::uint64_t added = messages.pending + text_bytes + message_overhead;
  return usage.used() + added > usage.budget + slack ? describe(usage, "full") : "";
}

std::string MemoryBudget::admit(const kv::Guard& write) {
  const auto weight = [&](const std::optional<std::string>& value) {
    return value ? kv::weight_of(write.key, value->size()) : 0;
  };
  const std::uint64_t before = weight(driver_.replica().store().guarded().read(write.key).value);
  const std::uint64_t after = weight(write.value);
  std::string reason = after > before ? refusal(after - before) : "";
  if (reason.empty()) guarded_.change(write.key, before, after);
  return reason;
}

std::string MemoryBudget::describe(const MemoryReport& usage, std::string_view state) const {
  const std::uint64_t most = std::max({usage.keys, usage.messages, usage.guarded, usage.files});
  const char* const advice = most == usage.keys       ? "delete keys"
                             : most == usage.messages ? "set or lower messages.keep_bytes"
                             : most == usage.guarded  ? "delete guarded values"
                                                      : "share fewer files";
  const char* const remedy = budget_ > safe_budget_      ? "raise limits.store_bytes on"
                             : config_.memory_bytes != 0 ? "raise limits.memory_bytes on"
                                                         : "add memory to";
  return fmt::format("the memory budget is {} ({} of {} bytes); {}, or {} member {}", state,
                     usage.used(), usage.budget, advice, remedy, smallest_.value());
}

std::string MemoryBudget::problem() const {
  const MemoryReport usage = combined();
  if (is_nearly_full(usage.used(), usage.budget)) return describe(usage, "more than 80% full");
  if (is_nearly_full(usage.keys, store_limit_))
    return "the store is more than 80% full; delete keys, or raise limits.store_bytes";
  if (is_nearly_full(use_of(MemoryKind::messages).retained, message_share()))
    return "the message log has used more than 80% of its share of the memory budget; set "
           "messages.keep_bytes";
  return {};
}

void MemoryBudget::add_metrics(Exposition& out) const {
  const MemoryReport own = own_report();
  out.metric("lockstep_memory_budget_bytes", "gauge",
             "Limit for the data of all services: the smallest budget among the voters.");
  out.value(static_cast<double>(of_peers_.budget));
  out.metric("lockstep_memory_used_bytes", "gauge", "Data that counts towards the memory budget.");
  out.value(static_cast<double>(own.keys), R"(kind="store")");
  out.value(static_cast<double>(own.messages), R"(kind="messages")");
  out.value(static_cast<double>(own.guarded), R"(kind="election")");
  out.value(static_cast<double>(own.files), R"(kind="files")");
}

}  // namespace lockstep::node
