#include "node/store/group_changes.hpp"

#include <algorithm>
#include <iterator>

namespace lockstep::node {
namespace {

// These bound what any number of watches can cost. A page that was dropped is requested again.
constexpr Duration between_watch_requests = microseconds(50);
constexpr int watch_requests_at_once = 16;
constexpr std::uint64_t most_page_bytes = std::uint64_t{32} * 1024 * 1024;
constexpr Duration watch_retry_pause = milliseconds(100);

}  // namespace

GroupChanges::GroupChanges(net::asio::io_context& io, Ask ask, std::function<bool()> is_connected)
    : ask_(std::move(ask)),
      is_connected_(std::move(is_connected)),
      alarm_(io, [this](TimerEpoch /*any*/) { send_due(); }) {}

void GroupChanges::find_start(const kv::Span& span, std::optional<kv::Revision> after, Start then) {
  if (after == too_old) return then(after);
  kv::Action read = kv::Range{span, kv::Detail::count, {}, 1};
  if (after) read = kv::Follow{span, *after};
  ask_(
      kv::ClientRequest{{}, {}, {}, kv::Authorized{.action = std::move(read)}},
      [after, done = std::move(then)](std::optional<kv::Result>&& result) {
        if (!result) return done(std::nullopt);
        if (const auto* page = std::get_if<kv::Page>(&*result)) return done(page->revision);
        done(*result == kv::Result(kv::Refused{kv::Why::too_old}) ? std::optional(too_old) : after);
      });
}

bool GroupChanges::is_stalled(kv::WatchId id) const {
  const Instant now = net::now();
  if (!is_connected_()) return now >= created_ + longest_silence_of_groups;
  const Watch& watch = watches_.at(id);
  if (!watch.is_waiting) return false;
  const Request& request = requests_.at(watch.stream->second.requests.at(watch.after));
  return request.has_failed && now >= request.made + longest_silence_of_groups;
}

void GroupChanges::add(kv::WatchId id, kv::Span span, kv::Revision after) {
  const auto stream = streams_.try_emplace({std::move(span.key), span.is_prefix}).first;
  stream->second.watches.insert(id);
  watches_.emplace(id, Watch{stream, after});
}

void GroupChanges::remove(kv::WatchId id) {
  const auto place = watches_.extract(id).mapped().stream;
  Stream& stream = place->second;
  stream.watches.erase(id);
  if (!stream.watches.empty()) return;
  for (const auto& [after, number] : stream.requests) requests_.erase(number);
  while (!stream.pages.empty()) drop_page(stream.pages.begin()->second);
  streams_.erase(place);
}

std::vector<kv::WatchId> GroupChanges::notice() {
  std::erase_if(due_, [this](kv::WatchId id) { return !watches_.contains(id); });
  return std::exchange(due_, {});
}

kv::Watches::Next GroupChanges::next(kv::WatchId id, std::vector<const kv::Change*>& changes) {
  Watch& watch = watches_.at(id);
  changes.clear();
  if (watch.is_too_old) return kv::Watches::Next::too_old;
  const auto& pages = watch.stream->second.pages;
  while (!watch.is_waiting) {
    const auto later = pages.upper_bound(watch.after);
    const kv::Followed* const page =
        later == pages.begin() ? nullptr : &pages_.at(std::prev(later)->second).followed;
    if (page == nullptr || page->upto <= watch.after) break;
    const auto end = page->changes.end();
    auto change = std::partition_point(page->changes.begin(), end, [&](const kv::Change& one) {
      return one.revision <= watch.after;
    });
    watch.after = change == end ? page->upto : change->revision;
    for (; change != end && change->revision == watch.after; ++change) changes.push_back(&*change);
    if (!changes.empty()) return kv::Watches::Next::changes;
  }
  wait(watch);
  return kv::Watches::Next::nothing;
}

void GroupChanges::wait(Watch& watch) {
  watch.is_waiting = true;
  if (!watch.stream->second.requests.try_emplace(watch.after, last_ + 1).second) return;
  const Instant now = net::now();
  requests_.emplace(++last_, Request{watch.stream, watch.after, now});
  schedule(last_, now);
}

void GroupChanges::schedule(Number request, Instant at) {
  unsent_.emplace(at, request);
  alarm_.set({}, std::max(unsent_.begin()->first, rests_until_));
}

void GroupChanges::send_due() {
  const Instant now = rests_until_ = net::now();
  for (int sent = 0;
       sent < watch_requests_at_once && !unsent_.empty() && unsent_.begin()->first <= now;) {
    const Number number = unsent_.extract(unsent_.begin()).value().second;
    const auto request = requests_.find(number);
    if (request == requests_.end()) continue;
    rests_until_ = now + between_watch_requests * ++sent;
    const auto& [key, is_prefix] = request->second.stream->first;
    ask_(groups::AwaitChanges{{}, {{key, is_prefix}, request->second.after}},
         [this, number](std::optional<kv::Result>&& result) {
           if (requests_.contains(number)) receive(number, std::move(result));
         });
  }
  if (!unsent_.empty()) alarm_.set({}, std::max(unsent_.begin()->first, rests_until_));
}

void GroupChanges::receive(Number number, std::optional<kv::Result>&& result) {
  if (!result) {
    requests_.at(number).has_failed = true;
    return schedule(number, net::now() + watch_retry_pause);
  }
  const Request request = requests_.at(number);
  Stream& stream = request.stream->second;
  auto* const followed = std::get_if<kv::Followed>(&*result);
  // The answer also serves the watches that wait at later positions within it.
  const auto is_answered = [&](kv::Revision after) {
    return after == request.after ||
           (followed != nullptr && request.after < after && after < followed->upto);
  };
  for (auto one = stream.requests.find(request.after);
       one != stream.requests.end() && is_answered(one->first); one = stream.requests.erase(one))
    requests_.erase(one->second);
  kv::Revision slowest = too_old;
  for (const kv::WatchId id : stream.watches) {
    Watch& watch = watches_.at(id);
    slowest = std::min(slowest, watch.after);
    if (!watch.is_waiting || !is_answered(watch.after)) continue;
    if (followed != nullptr && followed->changes.empty()) {
      watch.after = followed->upto;
      wait(watch);
    } else {
      watch.is_waiting = false;
      watch.is_too_old = followed == nullptr;
      due_.push_back(id);
    }
  }
  while (!stream.pages.empty() && pages_.at(stream.pages.begin()->second).followed.upto <= slowest)
    drop_page(stream.pages.begin()->second);
  if (followed != nullptr && !followed->changes.empty())
    keep_page(++last_, {request.stream, request.after, std::move(*followed)});
}

void GroupChanges::keep_page(Number number, Page page) {
  auto& pages = page.stream->second.pages;
  if (const auto same = pages.find(page.after); same != pages.end()) drop_page(same->second);
  for (const kv::Change& change : page.followed.changes) page.bytes += kv::size_of(change);
  for (bytes_ += page.bytes; bytes_ > most_page_bytes && !pages_.empty();)
    drop_page(pages_.begin()->first);
  pages.emplace(page.after, number);
  pages_.emplace(number, std::move(page));
}

void GroupChanges::drop_page(Number number) {
  const Page& page = pages_.at(number);
  bytes_ -= page.bytes;
  page.stream->second.pages.erase(page.after);
  pages_.erase(number);
}

}  // namespace lockstep::node
