#include "sim/protocols/store/check/changes.hpp"

#include <iterator>

namespace lockstep::sim::store {
namespace {

using Changes = std::vector<kv::Change>;

// Whether that branch can have told the span exactly these. A deletion may have found nothing.
bool may_have_told(const kv::Transaction& wish, const std::vector<kv::Step>& steps,
                   const kv::Span& span, const Changes& told) {
  auto next = told.begin();
  for (const kv::Step& step : steps) {
    if (step.verb == kv::Verb::get || !span.has(step.key)) continue;
    if (next != told.end() && *next == change_of(wish, step, told.front().revision))
      ++next;
    else if (step.verb != kv::Verb::erase)
      return false;
  }
  return next == told.end();
}

bool are_all(const Changes& changes, kv::Happened what) {
  return std::all_of(changes.begin(), changes.end(),
                     [what](const kv::Change& one) { return one.what == what; });
}

class ChangeCheck {
 public:
  ChangeCheck(const Journal& journal, const Ledger& ledger, Findings& findings)
      : ledger_(ledger), findings_(findings) {
    for (const Call& call : journal.calls()) {
      if (call.is_open() && call.asks<kv::Transaction>() != nullptr) open_.push_back({&call, {}});
    }
  }

  void judge(const Call& call);

 private:
  struct Open {
    const Call* call;
    kv::Revision revision;  // at which it was told; 0: never so far
  };

  [[nodiscard]] bool is_end_of_lease(const Changes& told) const;
  [[nodiscard]] bool is_open_transaction(const kv::Span& span, const Changes& told);
  void compare(const Call& call, kv::Revision revision, const Ledger::Entry& entry,
               const Changes& told);
  void broke(const char* rule, const Call& call, const std::string& what, kv::Revision revision) {
    findings_.broke(rule,
                    named(call) + ", which watches " + cited(call.asks<kv::Follow>()->span.key) +
                        ", receives " + what + " revision " + std::to_string(revision.value()),
                    call.ended.at);
  }

  const Ledger& ledger_;
  Findings& findings_;
  std::vector<Open> open_;
};

bool ChangeCheck::is_end_of_lease(const Changes& told) const {
  if (!are_all(told, kv::Happened::expire) && !are_all(told, kv::Happened::erase)) return false;
  std::set<std::string> keys;
  return std::all_of(told.begin(), told.end(), [&](const kv::Change& one) {
    return keys.insert(one.key).second && ledger_.may_be_leased(one.key, one.revision.previous());
  });
}

// Deletions look alike, so they are taken for no transaction in particular.
bool ChangeCheck::is_open_transaction(const kv::Span& span, const Changes& told) {
  const kv::Revision revision = told.front().revision;
  const bool is_anybodys = are_all(told, kv::Happened::erase);
  for (Open& open : open_) {
    if (open.revision != kv::Revision() && open.revision != revision) continue;
    const auto& wish = *open.call->asks<kv::Transaction>();
    if (!may_have_told(wish, wish.then, span, told) &&
        !may_have_told(wish, wish.otherwise, span, told))
      continue;
    if (!is_anybodys) open.revision = revision;
    return true;
  }
  return false;
}

void ChangeCheck::compare(const Call& call, kv::Revision revision, const Ledger::Entry& entry,
                          const Changes& told) {
  const kv::Span& span = call.asks<kv::Follow>()->span;
  Changes known;
  std::copy_if(entry.changes.begin(), entry.changes.end(), std::back_inserter(known),
               [&](const kv::Change& one) { return span.has(one.key); });
  const auto is_known = [&](const kv::Change& one) {
    return std::find(known.begin(), known.end(), one) != known.end();
  };
  if (!std::all_of(told.begin(), told.end(), is_known))
    return broke("change from nowhere", call, "changes that did not occur at", revision);
  if (told.size() < known.size()) {
    return told.empty() ? broke("change missed", call, "none of the changes of", revision)
                        : broke("torn transaction", call, "only some of the changes of", revision);
  }
  if (told.size() > known.size() || (entry.is_acknowledged && told != known))
    return broke("change out of order", call, "duplicated or reordered changes of", revision);
  if (entry.is_acknowledged || told.empty()) return;
  if (is_end_of_lease(told)) {
    if (told.front().what == kv::Happened::expire) findings_.witnesses.insert("expiry_told");
  } else if (!is_open_transaction(span, told)) {
    broke("change from nowhere", call,
          "changes that match no complete transaction or lease expiry at", revision);
  }
}

void ChangeCheck::judge(const Call& call) {
  const kv::Follow& asked = *call.asks<kv::Follow>();
  const kv::Followed& followed = *call.got<kv::Followed>();
  if (followed.upto < asked.after)
    return broke("change out of order", call, "a position that goes back to", followed.upto);
  kv::Revision last = asked.after.next();
  for (const kv::Change& change : followed.changes) {
    if (change.revision < last || change.revision > followed.upto)
      return broke("change out of order", call, "an out-of-order change of", change.revision);
    last = change.revision;
  }
  auto next = followed.changes.begin();
  const auto end = ledger_.entries().upper_bound(followed.upto);
  for (auto entry = ledger_.entries().upper_bound(asked.after); entry != end; ++entry) {
    Changes told;
    while (next != followed.changes.end() && next->revision == entry->first)
      told.push_back(*next++);
    compare(call, entry->first, entry->second, told);
  }
  findings_.changes_told += followed.changes.size();
}

}  // namespace

void check_changes(const Journal& journal, const Ledger& ledger, Findings& findings) {
  ChangeCheck changes(journal, ledger, findings);
  for (const Call& call : journal.calls()) {
    if (call.got<kv::Followed>() != nullptr) changes.judge(call);
    if (call.is_refused_as(kv::Why::too_old)) findings.witnesses.insert("watch_too_old");
  }
}

}  // namespace lockstep::sim::store
