#include "sim/protocols/groups/ledger.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <utility>

namespace lockstep::sim::sharded {

void Ledger::applied(Instant now, groups::GroupId group, const groups::Shards& shards,
                     const groups::Call& call) {
  const auto look = [&](const std::string& key, kv::Revision of_deletion) {
    if (!shards.serves(key)) return;
    const kv::Item item = shards.store().item(key);
    const std::vector<Version>& versions = keys_[key];
    const bool was_there = !versions.empty() && versions.back().is_there;
    if (item.revision == (was_there ? versions.back().revision : kv::Revision{})) return;
    const bool is_there = item.revision != kv::Revision{};
    wrote(now, key, {is_there ? item.revision : of_deletion, is_there, item.lease, group});
  };
  if (const auto* request = std::get_if<kv::ClientRequest>(&call)) {
    for (const std::string& key : groups::keys_of(request->operation))
      look(key, shards.tables().revision);
  } else if (const auto* commit = std::get_if<groups::Commit>(&call)) {
    for (const groups::Intent& intent : commit->intents) look(intent.key, intent.revision);
  } else if (std::holds_alternative<groups::EndLease>(call)) {
    for (const auto& one : keys_) look(one.first, shards.tables().revision);
  }
}

// The revisions of a key ascend, wherever it goes.
void Ledger::wrote(Instant now, const std::string& key, Version version) {
  std::vector<Version>& versions = keys_[key];
  findings_.signs.add("key_rewritten", !versions.empty());
  if (!versions.empty() && version.revision <= versions.back().revision)
    findings_.broke("revision falls",
                    fmt::format("{} goes from revision {} to {}", store::cited(key),
                                versions.back().revision.value(), version.revision.value()),
                    now);
  versions.push_back(version);
}

void Ledger::asked(kv::Serial serial, const kv::Action& action) {
  Visit& visit = visits_[serial] = {action, {}};
  const auto* const range = std::get_if<kv::Range>(&action);
  if (range == nullptr) return;
  visit.is_exact = are_pages_exact_;
  for (const auto& [key, versions] : keys_) {
    if (range->span.has(key) && !versions.empty())
      visit.newest = std::max(visit.newest, versions.back().revision);
  }
}

// When a lease is revoked no key is left of it.
void Ledger::answered(Instant now, const kv::Completed& reply) {
  Visit& visit = visits_.at(reply.serial);
  visit.result = reply.result;
  visit.at = now;
  const auto* const revoke = std::get_if<kv::RevokeLease>(&visit.action);
  if (revoke == nullptr) return;
  findings_.witnesses.insert("lease_ended");
  for (const auto& [key, versions] : keys_) {
    if (!versions.empty() && versions.back().lease == revoke->lease)
      findings_.broke("lease outlives",
                      store::cited(key) + " still exists after its lease was revoked", now);
  }
}

void Ledger::judge() {
  for (const auto& [serial, visit] : visits_) {
    if (!visit.result) continue;
    if (const auto* page = std::get_if<kv::Page>(&*visit.result))
      judge(visit, std::get<kv::Range>(visit.action), *page);
    if (const auto* followed = std::get_if<kv::Followed>(&*visit.result))
      judge(visit, std::get<kv::Follow>(visit.action), *followed);
  }
}

// A page has each key as it was at its position, or later unless the page is exact. The position
// is after all that was written before the page was requested.
void Ledger::judge(const Visit& visit, const kv::Range& range, const kv::Page& page) {
  const auto wrong = [&](const std::string& what) {
    findings_.broke("wrong page",
                    fmt::format("the page at revision {} {}", page.revision.value(), what),
                    visit.at);
  };
  findings_.signs.add("page_judged");
  if (page.revision < visit.newest) return wrong("is older than a write before it");
  std::set<groups::GroupId> groups;
  auto item = page.items.begin();
  for (const auto& [key, versions] : keys_) {
    if (!range.span.has(key) || (page.more_after && key > *page.more_after)) continue;
    const kv::Revision shown =
        item != page.items.end() && item->key == key ? item++->revision : kv::Revision{};
    const auto later =
        std::partition_point(versions.begin(), versions.end(),
                             [&](const Version& one) { return one.revision <= page.revision; });
    const bool was_unwritten = later == versions.begin();
    const auto end = visit.is_exact ? later : versions.end();
    const auto same =
        std::find_if(was_unwritten ? later : std::prev(later), end, [shown](const Version& one) {
          return shown == (one.is_there ? one.revision : kv::Revision{});
        });
    if (same != end)
      groups.insert(same->group);
    else if (!was_unwritten || shown != kv::Revision{})
      wrong(fmt::format("has {} at revision {}", store::cited(key), shown.value()));
  }
  if (item != page.items.end()) wrong("has " + store::cited(item->key) + " unexpectedly");
  if (groups.size() > 1) findings_.witnesses.insert("listed_over_groups");
}

// What is followed is all that ever happens to the span between its two positions, in order.
void Ledger::judge(const Visit& visit, const kv::Follow& follow, const kv::Followed& followed) {
  findings_.signs.add("changes_judged");
  std::set<std::pair<kv::Revision, std::string>> owed, told;
  for (const auto& [key, versions] : keys_) {
    if (!follow.span.has(key)) continue;
    std::set<groups::GroupId> groups;
    for (const Version& one : versions) {
      if (one.revision <= follow.after || one.revision > followed.upto) continue;
      owed.emplace(one.revision, key);
      groups.insert(one.group);
    }
    if (groups.size() > 1) findings_.witnesses.insert("followed_over_move");
  }
  for (const kv::Change& change : followed.changes) told.emplace(change.revision, change.key);
  const auto is_before = [](const auto& a, const auto& b) { return a.revision < b.revision; };
  if (owed != told || !std::is_sorted(followed.changes.begin(), followed.changes.end(), is_before))
    findings_.broke("wrong changes",
                    fmt::format("a watcher of {} between revisions {} and {} received {} changes, "
                                "which differ from the {} that occurred",
                                store::cited(follow.span.key), follow.after.value(),
                                followed.upto.value(), told.size(), owed.size()),
                    visit.at);
}

}  // namespace lockstep::sim::sharded
