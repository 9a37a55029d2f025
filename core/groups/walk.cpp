#include "core/groups/walk.hpp"

#include <algorithm>
#include <utility>

#include "core/groups/config.hpp"

namespace lockstep::groups {

Walk::Walk(KeyRange range, Question question)
    : range_(std::move(range)), question_(std::move(question)), from_(range_.from) {}

std::optional<Walk> Walk::of(const kv::Operation& operation) {
  const auto* const asked = std::get_if<kv::Authorized>(&operation);
  if (asked == nullptr || std::holds_alternative<kv::Transaction>(asked->action) ||
      !kv::is_well_formed(asked->action))
    return std::nullopt;
  if (const auto* wish = std::get_if<kv::Follow>(&asked->action))
    return Walk(range_of(wish->span), kv::Follow{{}, wish->after});
  if (const auto* wish = std::get_if<kv::RevokeLease>(&asked->action)) {
    Walk walk(KeysOf{wish->lease});
    walk.deletes_ = true;
    return walk;
  }
  const auto* const wish = std::get_if<kv::Range>(&asked->action);
  if (wish == nullptr || !wish->span.is_prefix) return std::nullopt;
  KeyRange range = range_of(wish->span);
  if (!wish->after.empty()) range.from = std::max(range.from, wish->after + '\0');
  const std::uint32_t most = wish->detail == kv::Detail::count ? kv::most_counted : kv::most_listed;
  return Walk(
      std::move(range),
      kv::Range{{}, wish->detail, {}, wish->limit == 0 ? most : std::min(wish->limit, most)});
}

std::optional<Walk> Walk::of(const kv::Operation& operation, std::uint32_t level) {
  std::optional<Walk> walk = of(operation);
  const auto* const list = walk ? std::get_if<kv::Range>(&walk->question_) : nullptr;
  if (list != nullptr && level >= one_store_level)
    walk->page_reader_.emplace(walk->range_, list->detail, list->limit);
  return walk;
}

Call Walk::first() const {
  if (page_reader_) return page_reader_->call();
  Scan scan{{from_, range_.to}, stage_ == Stage::last ? floor_ : kv::Revision{}, question_};
  // The groups behind a full page are raised as well: its position is that of the next pages too.
  if (stage_ == Stage::revisions || page_.more_after) {
    scan.question = AskRevision{};
  } else if (auto* const wish = std::get_if<kv::Range>(&scan.question)) {
    wish->limit -= static_cast<std::uint32_t>(page_.count);
  }
  return scan;
}

std::optional<std::variant<Call, kv::Result>> Walk::next(Outcome outcome) {
  if (page_reader_) return page_reader_->next(std::move(outcome));
  if (!std::exchange(awaits_scan_, true)) return first();
  if (auto* const scanned = std::get_if<Scanned>(&outcome)) return go_on(std::move(*scanned));
  if (!std::holds_alternative<Pending>(outcome)) return std::nullopt;
  awaits_scan_ = false;
  return Call(Raise{from_, floor_});
}

std::variant<Call, kv::Result> Walk::go_on(Scanned scanned) {
  const bool is_end = scanned.to == range_.to || range_.ends_by(scanned.to);
  if (stage_ != Stage::last) {
    floor_ = std::max(floor_, scanned.revision);
    if (stage_ == Stage::revisions || !is_end) {
      stage_ = is_end ? Stage::last : Stage::revisions;
      from_ = is_end ? range_.from : scanned.to;
      return first();
    }
  }
  if (std::holds_alternative<kv::Refused>(scanned.result)) return std::move(scanned.result);
  if (auto* const page = std::get_if<kv::Page>(&scanned.result)) {
    if (deletes_ && !page->items.empty()) {
      awaits_scan_ = false;
      return Call(EndLease{scanned.group, std::get<KeysOf>(question_).lease});
    }
    add(std::move(*page));
  } else if (auto* const followed = std::get_if<kv::Followed>(&scanned.result)) {
    add(std::move(*followed));
  }
  if (is_end) return result();
  from_ = std::move(scanned.to);
  return first();
}

void Walk::add(kv::Page page) {
  const auto* const wish = std::get_if<kv::Range>(&question_);
  const std::uint32_t limit = wish != nullptr ? wish->limit : most_leased + 1;
  if (wish != nullptr && wish->detail == kv::Detail::count && page_.count < limit) {
    page_.count += page.count;
    if (page.count > 0) page_.items = std::move(page.items);
  } else {
    if (page_.items.empty()) page_.items.reserve(page.items.size());
    for (kv::Item& item : page.items) {
      bytes_ += item.key.size() + item.value.size();
      if (page_.count == limit || (page_.count > 0 && bytes_ > kv::page_bytes)) {
        page_.more_after = page_.items.back().key;
        return;
      }
      ++page_.count;
      page_.items.push_back(std::move(item));
    }
  }
  page_.more_after = std::move(page.more_after);
}

void Walk::add(kv::Followed followed) {
  if (followed_)
    merge(*followed_, std::move(followed));
  else
    followed_ = std::move(followed);
}

kv::Result Walk::result() {
  if (followed_) return *std::move(followed_);
  if (deletes_) return kv::Committed{};
  const auto* const wish = std::get_if<kv::Range>(&question_);
  if (wish != nullptr && wish->detail == kv::Detail::count) page_.items.clear();
  page_.revision = floor_;
  return std::move(page_);
}

}  // namespace lockstep::groups
