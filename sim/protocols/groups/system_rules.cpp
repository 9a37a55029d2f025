#include "sim/protocols/groups/system_rules.hpp"

#include <fmt/format.h>

#include "core/wire/codec.hpp"

namespace lockstep::sim::sharded {
namespace {

// How many alternatives of each variant a member at level 4 can decode.
constexpr std::size_t old_messages = 3, old_calls = 29, old_outcomes = 16, old_changes = 9,
                      old_commands = 4;

bool is_old(const groups::Call& call) {
  const auto* const change = std::get_if<groups::ChangeMap>(&call);
  return change != nullptr ? change->wish.index() < old_changes : call.index() < old_calls;
}

bool is_old(const groups::Message& message) {
  if (const auto* ask = std::get_if<groups::Ask>(&message)) return is_old(ask->word);
  if (const auto* told = std::get_if<groups::Told>(&message))
    return told->answer.index() < old_outcomes;
  return message.index() < old_messages;
}

bool is_old(GroupId group, const raft::Entry& entry) {
  if (entry.kind != raft::EntryKind::command) return true;
  if (group == groups::system_group)
    return wire::decode<kv::Command>(entry.command.view()).value().index() < old_commands;
  const auto call = wire::decode<groups::Call>(entry.command.view());
  return call && is_old(*call);
}

}  // namespace

SystemRules::SystemRules(const Plan& plan, store::Findings& findings, Ledger& ledger)
    : setup_(plan.setup.system.value()),
      findings_(findings),
      ledger_(ledger),
      level_(plan.node.level) {}

void SystemRules::stepped(Instant now, const kv::Replica& system, const Member::Out& effects) {
  const raft::Raft& raft = system.raft();
  if (raft.configuration().level > level_) {
    level_ = raft.configuration().level;
    findings_.witnesses.insert("level_raised");
  }
  if (level_ < groups::one_store_level) check_level(now, effects);
  while (applied_ < raft.commit() && applied_ >= raft.log().base()) {
    const raft::Entry& entry = raft.log().entry(++applied_);
    if (entry.kind == raft::EntryKind::command)
      replay(now, wire::decode<kv::Command>(entry.command.view()).value());
  }
  if (system.applied() == applied_ && std::exchange(compared_[raft.self()], applied_) != applied_ &&
      system.store().handover() != store_.handover())
    findings_.broke(
        "state machine safety",
        fmt::format("the system group's handover on n{} differs from a replay of the log",
                    raft.self().value()),
        now);
  if (setup_.keys_expire_within) overdue(now, now - *setup_.keys_expire_within);
}

void SystemRules::check_level(Instant now, const Member::Out& effects) {
  findings_.signs.add("old_level");
  const auto expect = [&](bool is_readable, const char* what) {
    if (!is_readable)
      findings_.broke("above the level",
                      fmt::format("a node {} that members at level {} cannot read", what, level_),
                      now);
  };
  for (const auto& effect : effects) {
    if (const auto* sent = std::get_if<Send<groups::Message>>(&effect))
      expect(is_old(sent->message), "sends a message");
    const auto* const persist = std::get_if<Persist<groups::Record>>(&effect);
    if (persist == nullptr) continue;
    for (const groups::Record& one : persist->records) {
      for (const raft::Entry& entry : one.record.entries)
        expect(is_old(one.group, entry), "writes an entry");
    }
  }
}

void SystemRules::replay(Instant now, const kv::Command& command) {
  kv::Feed feed(~std::uint64_t{0});
  store_.apply(applied_, command, &feed);
  std::set<std::string> changed;
  feed.drain([&](kv::Change&& change) { changed.insert(std::move(change.key)); });
  for (const std::string& key : changed) {
    ledger_.wrote(
        now, key,
        {applied_, store_.data().contains(key), store_.item(key).lease, groups::system_group});
    if (frozen_)
      findings_.broke(
          "two groups serve",
          "the system group changes " + store::cited(key) + " after its keys were frozen", now);
  }
  if (!frozen_ && store_.handover().is_frozen()) frozen_ = store_;
  note_expiries(now);
}

void SystemRules::applied(Instant now, const groups::Shards& shards, const groups::Call& call) {
  if (setup_.shard_at && !is_converted_ && shards.serves("")) check_conversion(now, shards);
  const auto* const end = std::get_if<groups::EndLease>(&call);
  if (end != nullptr && end->has_expired) {
    findings_.witnesses.insert("lease_expired");
    if (store_.leases().find(end->lease) != nullptr)
      findings_.broke("lease ends early",
                      fmt::format("a group deletes the keys of lease {}, which has not ended",
                                  end->lease.value()),
                      now);
  }
  std::erase_if(leased_, [&](const auto& one) {
    return shards.serves(one.first) && shards.store().item(one.first).lease != one.second.lease;
  });
  for (const kv::LeaseId lease : shards.leases()) {
    if (lease.value() > applied_.value()) continue;  // made up by a visitor
    for (const std::string& key : shards.store().leases().keys_of(lease, groups::most_leased)) {
      if (shards.serves(key)) leased_.emplace(key, LeasedKey{lease});
    }
  }
  note_expiries(now);
}

void SystemRules::check_conversion(Instant now, const groups::Shards& shards) {
  is_converted_ = true;
  findings_.witnesses.insert("became_sharded");
  if (!frozen_)
    return findings_.broke("two groups serve",
                           "a group serves the keys of the system group before they are frozen",
                           now);
  const kv::Data& data = frozen_->data();
  const auto has_arrived = [&](const auto& row) {
    return shards.store().item(row.first) == frozen_->item(row.first);
  };
  if (shards.store().data().size() != data.size() ||
      !std::all_of(data.begin(), data.end(), has_arrived))
    findings_.broke("lost in transit",
                    "values, revisions or leases changed while the cluster became sharded", now);
  if (shards.tables().revision < frozen_->handover().frozen_at)
    findings_.broke("revision falls", "the first group begins below the system group's revision",
                    now);
}

void SystemRules::note_expiries(Instant now) {
  for (auto& [key, one] : leased_) {
    if (!one.expired && store_.leases().find(one.lease) == nullptr) one.expired = now;
  }
}

void SystemRules::overdue(Instant now, Instant since) {
  for (const auto& [key, one] : leased_) {
    if (one.expired && *one.expired < since)
      return findings_.broke(
          "lease outlives",
          fmt::format("{} still exists, although its lease has been over since {}",
                      store::cited(key), to_text(*one.expired)),
          now);
  }
}

}  // namespace lockstep::sim::sharded
