#include "node/store/groups_service.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "core/groups/founding.hpp"
#include "core/groups/system_group.hpp"
#include "net/storage/folder.hpp"
#include "net/true_random.hpp"
#include "node/services/answers.hpp"
#include "node/services/records.hpp"
#include "node/services/store_options.hpp"
#include "node/store/memory_limits.hpp"
#include "node/store/raft_records.hpp"

namespace lockstep::node {
namespace {

bool ends_with_noop(const raft::Message& message) {
  const auto* const append = std::get_if<raft::AppendEntries>(&message);
  return append != nullptr && !append->entries.empty() &&
         append->entries.back().kind == raft::EntryKind::noop;
}

// What is configured for one log is shared by the groups.
groups::Config machine_config(const Config& config, const Founding& founding, std::uint32_t level) {
  const auto share_of = [&](std::uint64_t bytes) {
    constexpr std::uint64_t least = std::uint64_t{1024} * 1024;
    return std::min(bytes, std::max(least, bytes / (founding.map.groups.size() - 1)));
  };
  const kv::Config fitted = fitted_to_memory(config, founding.map.groups.size());
  groups::Config own;
  own.level = level;
  own.raft = fitted.raft;
  own.raft.snapshot_bytes = share_of(own.raft.snapshot_bytes);
  own.map_members = founding.map.groups.find(groups::map_group)->members;
  own.watch_bytes = fitted.watch_bytes;
  own.holds_groups = !config.groups.is_coordinator;
  own.piece_bytes = config.groups.piece_bytes;
  own.move_bytes_per_s = config.groups.move_bytes_per_s;
  return own;
}

}  // namespace

GroupsService::GroupsService(const Setting& node, Carry carry, std::function<void()> works)
    : ServiceDriver(node.io,
                    open_service_log(node.disk, node.config, kind, node.config.segment_bytes),
                    std::move(carry)),
      node_(node),
      works_(std::move(works)),
      recovered_(load_group_records(store_, free_memory())),
      bulk_alarm_(node.io, [this](TimerEpoch /*any*/) { persist({}); }) {
  if (const std::string flaw = groups::flaw_in(recovered_); !flaw.empty())
    throw net::LogDamaged("the log was not written by a node of a sharded cluster: " + flaw +
                          "; start this node with an empty data directory so that it copies the "
                          "data from the other members");
}

void GroupsService::read(const std::string& encoded) {
  founding_ = wire::decode<Founding>(encoded);
  if (!founding_ || founding_->map.groups.size() < 2 ||
      !founding_->map.groups.contains(groups::map_group))
    throw net::LogDamaged(
        fmt::format("{}/{} is not a group bootstrap file that this version can read; put the "
                    "original back, or start with an empty data directory",
                    node_.config.data, first_map));
}

void GroupsService::start() {
  const std::string path = node_.config.data + "/" + first_map;
  if (!net::real_files().exists(path)) return;
  const auto file = net::real_files().open(path);
  read(file->read(0, file->size()));
  run();
}

// A start that found no `first_map` may have made some of them, and has done nothing else.
void GroupsService::found(const std::string& bytes) {
  read(bytes);
  const Founding& founding = founding_.value();
  const auto own = std::find(founding.nodes.begin(), founding.nodes.end(),
                             Seat{node_.config.id, node_.folder()});
  if (own == founding.nodes.end()) return;
  const auto kept = groups::by_group(recovered_);
  auto all = groups::founding_records(founding.map, founding.nodes);
  for (groups::Record& record : all[static_cast<std::size_t>(own - founding.nodes.begin())]) {
    if (kept.contains(record.group)) continue;
    before_ = store_.append(encoded(record));
    recovered_.push_back(std::move(record));
  }
}

void GroupsService::run() {
  const groups::Config settings = machine_config(node_.config, founding_.value(), level_);
  const std::uint64_t seed = net::true_random();
  load({node_.config.id, settings, seed});
  if (journal_ != nullptr) driver_.value().observe(journal_->groups_observer(settings, seed));
  begin(std::exchange(recovered_, {}));
  follow(roster_);
}

void GroupsService::end_of_burst(Duration sync) {
  if (!founding_ || store_.durable() < before_) return;
  if (!runs()) {
    try {
      net::storage::replace_file(net::real_files(), node_.config.data, first_map,
                                 encoded(*founding_));
    } catch (const net::FileError& error) {
      throw net::StorageFailed(
          fmt::format("{}; the data directory must have free space", error.what()));
    }
    return run();
  }
  if (const bool full = is_full(); std::exchange(is_full_, full) != full) report_disk(full);
  if (synced(sync)) release(machine().released());
}

bool GroupsService::deliver(NodeId from, std::string_view bytes) {
  auto message = wire::decode<groups::Message>(bytes);
  if (!message) return false;
  // A leader with a full disk hands over to members that accept its no-op. The state machine
  // learns of its own full disk too late to refuse that entry, so the entry is dropped here.
  if (auto* const parcel = std::get_if<groups::Parcel>(&*message))
    std::erase_if(parcel->messages,
                  [&](const auto& one) { return ends_with_noop(one.message) && !has_room(); });
  dispatch(from, std::move(*message));
  return true;
}

void GroupsService::dispatch(NodeId from, groups::Message&& message) {
  if (groups::is_for_system_group(message))
    to_system_(from, std::move(message));
  else if (runs())
    receive(from, std::move(message));
}

void GroupsService::send(NodeId to, groups::Message&& message) {
  if (to != node_.config.id) return ServiceDriver::send(to, std::move(message));
  net::asio::post(io_,
                  [this, to, own = std::move(message)]() mutable { dispatch(to, std::move(own)); });
}

void GroupsService::reach(std::uint32_t level) {
  if (level <= level_) return;
  level_ = level;
  if (runs()) ask(groups::ClusterLevel{level});
}

void GroupsService::follow(const Roster& roster) {
  roster_ = roster;
  if (runs()) ask(roster);
}

std::optional<ReconfigurationVote> GroupsService::opinion(RosterNumber roster, const Seats& next) {
  if (!runs()) return std::nullopt;
  ReconfigurationVote said{kind, roster == roster_.number, 0, ""};
  const std::vector<NodeId> staying = Roster{{}, next, {}, {}}.nodes();
  const groups::Replica* const own = machine().replica(groups::map_group);
  for (const Seat& seat : roster_.is_joint() ? roster_.outgoing : roster_.voters) {
    if (groups::is_among(staying, seat.node)) continue;
    if (own == nullptr || !own->knows_all_committed())
      return ReconfigurationVote{kind, false, 0, ""};
    const groups::ShardMap& map = own->state().map();
    if (!map.needs(seat.node)) continue;
    said = {kind, false, 0,
            fmt::format("replicas are moved off member {}, which needs a majority of each of their "
                        "groups; see lockstepctl groups",
                        seat.node.value())};
    if (level_ >= raft::redundancy_level) continue;  // the replica controller moves them
    const auto stays_there = [&](const auto& one) {
      return groups::is_among(one.second.members, seat.node);
    };
    if (std::any_of(map.groups.begin(), map.groups.end(), stays_there))
      ask(groups::ChangeMap{groups::Vacate{seat.node, staying}});
  }
  return said;
}

void GroupsService::lay_down() {
  hands_over_ = runs();
  if (runs()) ask(groups::HandOver{}, [this](groups::Reply&& /*left*/) { hands_over_ = false; });
}

GroupsService::Sums GroupsService::sums() const {
  if (!runs()) return {};
  Sums sums{.led = machine().groups_led()};
  for (const groups::GroupId group : machine().groups()) {
    const groups::Shards& shards = machine().replica(group)->state().shards();
    ++sums.replicas;
    sums.keys += shards.store().data().size();
    sums.bytes += shards.store().stamps().weight();
    sums.locks += shards.tables().belongings.locks.size();
  }
  return sums;
}

std::string GroupsService::label_of(groups::GroupId group) const {
  const groups::Group* const found = founding_.value().map.groups.find(group);
  const std::string label = found != nullptr ? found->label : machine().router().label_of(group);
  return label.empty() ? fmt::format("#{}", group.value()) : label;
}

// The replicas are in the groups::HealthReport. They hold the calendar's data too.
ServiceHealth GroupsService::health() const {
  ServiceHealth health{.service = kind};
  if (node_.config.listen_agenda && !is_founded())
    health.problems.emplace_back(
        "the calendar needs a sharded cluster; run lockstepctl shard, or remove listen.agenda");
  return health;
}

net::HttpResponse GroupsService::read_backup(std::string_view /*cursor*/) const {
  return answers::refused(404, "the keys of all groups are in POST /v1/admin/backup; read that");
}

void GroupsService::add_metrics(Exposition& out) const {
  if (!runs()) return;
  const auto each = [&](const char* name, const char* help, const auto& value_of) {
    out.metric(name, "gauge", help);
    for (const groups::GroupId group : machine().groups())
      out.value(static_cast<double>(value_of(*machine().replica(group))),
                fmt::format(R"(group="{}")", label_of(group)));
  };
  each("lockstep_group_has_leader", "1 if this member knows the group's leader.",
       [](const groups::Replica& one) { return one.raft().leader() != nobody; });
  each("lockstep_group_is_leader", "1 if this member is the group's leader.",
       [](const groups::Replica& one) { return one.leads(); });
  each("lockstep_group_commit_index",
       "Entries that this member knows to be committed in the group.",
       [](const groups::Replica& one) { return one.raft().commit().value(); });
  each("lockstep_group_bytes", "Size of the group's data on this member.",
       [](const groups::Replica& one) { return one.state().shards().store().stamps().weight(); });
}

void GroupsService::persist(std::vector<groups::Record>&& records) {
  works_();
  ServiceDriver::persist(bulk_.pass(net::now(), std::move(records)));
  if (const auto due = bulk_.due())
    bulk_alarm_.set({}, *due);
  else
    bulk_alarm_.cancel();
}

void GroupsService::notify(groups::Notice&& notice) {
  if (std::holds_alternative<raft::Committed>(notice.notice)) has_caught_up(notice.group);
  if (streams_ == nullptr || !std::holds_alternative<raft::BecameLeader>(notice.notice)) return;
  const std::string group(label_of(notice.group));
  const auto term = std::get<raft::BecameLeader>(notice.notice).term.value();
  streams_->add_event("leads_group", fmt::format("leads group {} in term {}", group, term),
                      {{"group", group}, {"term", term}});
}

}  // namespace lockstep::node
