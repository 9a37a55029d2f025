#include "sim/protocols/store/check/reads.hpp"

#include <string_view>

namespace lockstep::sim::store {
namespace {

// Where changes were told, a page of them may end early.
std::optional<kv::Revision> revision_told(const Call& call) {
  if (const auto* committed = call.got<kv::Committed>()) return committed->revision;
  if (const auto* page = call.got<kv::Page>()) return page->revision;
  const auto* const followed = call.got<kv::Followed>();
  if (followed != nullptr && followed->changes.empty()) return followed->upto;
  return std::nullopt;
}

bool has_read(const Call& call) {
  const auto* const committed = call.got<kv::Committed>();
  return call.got<kv::Page>() != nullptr ||
         (committed != nullptr && call.steps_taken() != nullptr &&
          std::ranges::count(*call.steps_taken(), kv::Verb::get, &kv::Step::verb) > 0);
}

std::string at_revision(kv::Revision revision) {
  return " at revision " + std::to_string(revision.value());
}

bool leaves_a_value(const kv::Change& change) {
  return change.what == kv::Happened::put || change.what == kv::Happened::append;
}

bool must_be_there(const Ledger& ledger, const std::string& key, kv::Revision at) {
  const kv::Change* const last = ledger.latest(key, at);
  if (last == nullptr || !leaves_a_value(*last)) return false;
  const bool may_have_gone = ledger.doubt(key).erased || ledger.may_be_leased(key, at);
  return !may_have_gone || ledger.was_watched(key, last->revision, at);
}

// Empty: nothing is wrong with it.
std::string flaw_of_item(const Ledger& ledger, const std::string& key, const kv::Item& item,
                         kv::Revision at, bool with_value) {
  const kv::Change* const last = ledger.latest(key, at);
  if (item.revision == kv::Revision()) {
    if (!must_be_there(ledger, key, at)) return {};
    return "misses " + cited(key) + ", which was written" + at_revision(last->revision);
  }
  const auto finds = [&] {
    return "finds " + cited(key) + " as written" + at_revision(item.revision);
  };
  if (item.revision > at) return finds() + ", which is in the future";
  if (last == nullptr || item.revision > last->revision)
    return ledger.doubt(key).written ? "" : finds() + ", but no client wrote it then";
  if (item.revision < last->revision || !leaves_a_value(*last))
    return finds() + ", though it changed" + at_revision(last->revision);
  const bool is_put = last->what == kv::Happened::put;
  if (with_value && !(is_put ? item.value == last->value : item.value.ends_with(last->value)))
    return finds() + " with " + cited(item.value) + " instead of " + cited(last->value);
  return is_put && item.lease != last->lease ? finds() + " with another lease" : "";
}

std::string flaw_of_page(const Ledger& ledger, const kv::Range& range, const kv::Page& page) {
  const bool lists = range.detail != kv::Detail::count;
  if (page.items.size() != (lists ? page.count : 0) ||
      (range.limit != 0 && page.count > range.limit))
    return "returns a number of keys that does not match its count or the requested limit";
  const auto covers = [&](const std::string& key) {
    return range.span.has(key) && key > range.after &&
           (!page.more_after || key <= *page.more_after);
  };
  std::set<std::string_view> listed;
  for (const kv::Item& item : page.items) {
    const std::string& key = range.span.is_prefix ? item.key : range.span.key;
    if (!covers(key) || (!listed.empty() && key <= *listed.rbegin()))
      return "lists " + cited(key) + " out of order or outside the range";
    listed.insert(listed.end(), key);
    const bool with_value = range.detail == kv::Detail::values;
    if (auto flaw = flaw_of_item(ledger, key, item, page.revision, with_value); !flaw.empty())
      return flaw;
  }
  std::uint64_t certain = 0;
  for (auto next = ledger.keys().lower_bound(std::max(range.span.key, range.after));
       next != ledger.keys().end() && (covers(next->first) || next->first == range.after); ++next) {
    const std::string& key = next->first;
    if (!covers(key) || listed.contains(key) || !must_be_there(ledger, key, page.revision))
      continue;
    if (lists) return flaw_of_item(ledger, key, {}, page.revision, false);
    ++certain;
  }
  return page.count < certain ? "counts fewer keys than were written" : "";
}

std::string flaw_of_gets(const Ledger& ledger, const Call& call) {
  const kv::Committed& committed = *call.got<kv::Committed>();
  std::set<std::string_view> written;
  auto item = committed.found.begin();
  for (const kv::Step& step : *call.steps_taken()) {
    if (step.verb != kv::Verb::get) {
      written.insert(step.key);
      continue;
    }
    if (item == committed.found.end()) return "gets no result for " + cited(step.key);
    const kv::Item& found = *item++;
    if (written.contains(step.key)) continue;
    auto flaw = flaw_of_item(ledger, step.key, found, committed.revision.previous(), true);
    if (!flaw.empty()) return flaw;
  }
  return {};
}

}  // namespace

void check_revisions(const Journal& journal, Findings& findings) {
  std::map<Moment, const Call*> answers;
  std::map<kv::Revision, const Call*> writes;
  const Call* highest = nullptr;  // of those answered before this call was sent
  for (const Call& call : journal.calls()) {
    for (; !answers.empty() && answers.begin()->first < call.sent; answers.erase(answers.begin())) {
      const Call* const earlier = answers.begin()->second;
      if (highest == nullptr || revision_told(*earlier) > revision_told(*highest))
        highest = earlier;
    }
    const auto told = revision_told(call);
    if (!told) continue;
    findings.signs.add("revision_returned", highest != nullptr);
    answers.emplace(call.ended, &call);
    const bool is_write = call.got<kv::Committed>() != nullptr;
    const Call* other = is_write ? writes.emplace(*told, &call).first->second : &call;
    if (highest != nullptr && (is_write ? told->previous() : *told) < revision_told(*highest))
      other = highest;
    if (other == &call) continue;
    findings.broke("revision goes back",
                   named(call) + " is" + at_revision(*told) + ", and " + named(*other) + " was" +
                       at_revision(*revision_told(*other)),
                   call.ended.at);
  }
}

void check_reads(const Journal& journal, const Ledger& ledger, Findings& findings) {
  for (const Call& call : journal.calls()) {
    std::string flaw;
    if (const auto* page = call.got<kv::Page>()) {
      const kv::Range& range = *call.asks<kv::Range>();
      flaw = flaw_of_page(ledger, range, *page);
      if (!range.after.empty() && page->count > 0) findings.witnesses.insert("page_continued");
    } else if (call.steps_taken() != nullptr) {
      flaw = flaw_of_gets(ledger, call);
    }
    findings.signs.add("read_returned", has_read(call));
    if (flaw.empty()) continue;
    findings.broke("read differs", named(call) + at_revision(*revision_told(call)) + " " + flaw,
                   call.ended.at);
  }
}

}  // namespace lockstep::sim::store
