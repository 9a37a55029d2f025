#include "node/api/watchers.hpp"

#include <chrono>
#include <utility>

#include "net/driver/alarm.hpp"
#include "node/api/responses.hpp"

namespace lockstep::node {
namespace {

constexpr std::size_t most_of_a_stream = 1000;
constexpr std::size_t full_backlog = std::size_t{256} * 1024;
constexpr std::size_t most_text_bytes = std::size_t{4} * 1024 * 1024;
constexpr Duration longest_round = milliseconds(4), shortest_rest = microseconds(200);
constexpr std::size_t turns_between_looks = 16;
constexpr std::uint64_t ticks_between_progress = 5;
// Longer than an election: who waits that out need not go elsewhere.
constexpr std::uint64_t most_ticks_without_leader = 3;

constexpr const char* too_many =
    "too many watches: the limits are 1000 per WebSocket and limits.watches per member";

static_assert(Changes::too_old.value() == ETags::foreign,
              "a position of another cluster is too old");

bool takes_more(const net::HttpStream& stream) {
  return stream.open() && stream.backlog() < full_backlog;
}

std::chrono::nanoseconds as_chrono(Duration time) { return std::chrono::nanoseconds(time.ns()); }

}  // namespace

void Watchers::use(std::unique_ptr<Changes> source) {
  for (const auto& [number, owner] : owners_) {
    const kv::WatchId id(number);
    source->add(id, owner.span, source_->position(id));
    make_due(id);
  }
  source_ = std::move(source);
}

bool Watchers::has_room(kv::TokenId by) const {
  const auto count = counts_.find(by);
  return size() < most_ &&
         (by == kv::anybody || count == counts_.end() || count->second < most_ / 2);
}

kv::WatchId Watchers::add(kv::Span span, kv::Revision after, Owner owner) {
  ++counts_[owner.by];
  owner.span = span;
  source_->add(++last_watch_, std::move(span), after);
  owners_.emplace(last_watch_.value(), std::move(owner));
  make_due(last_watch_);
  return last_watch_;
}

Watchers::Owner Watchers::remove(kv::WatchId id) {
  Owner owner = std::move(owners_.extract(id.value()).mapped());
  source_->remove(id);
  if (--counts_.at(owner.by) == 0) counts_.erase(owner.by);
  if (owner.listener == 0) {
    deadlines_.erase({owner.until, id});
  } else {
    listeners_.at(owner.listener).named.erase(owner.name);
  }
  return owner;
}

void Watchers::make_due(kv::WatchId id) {
  const std::uint64_t number = owners_.at(id.value()).listener;
  if (number == 0) return due_waits_.push_back(id);
  listeners_.at(number).due.push_back(id);
  enqueue(number);
}

void Watchers::enqueue(std::uint64_t number) {
  const auto found = listeners_.find(number);
  if (found == listeners_.end()) return;
  Listener& listener = found->second;
  if (listener.is_queued || listener.due.empty() || !takes_more(*listener.stream)) return;
  listener.is_queued = true;
  queue_.push_back(number);
}

// Streams.

void Watchers::open(std::shared_ptr<net::HttpStream> stream, bool is_websocket, kv::TokenId by,
                    const WatchRequest& first) {
  const std::uint64_t number = ++last_listener_;
  stream->on_room([this, number] { enqueue(number); });
  stream->on_message([this, number](const std::string& message) { hear(number, message); });
  stream->on_close([this, number] { close(number); });
  listeners_.emplace(number, Listener{std::move(stream), is_websocket, by});
  if (first.span) begin(number, first);
  if (!std::exchange(is_ticking_, true)) tick();
}

void Watchers::hear(std::uint64_t number, const std::string& message) {
  const auto found = listeners_.find(number);
  if (found == listeners_.end()) return;
  Listener& listener = found->second;
  WatchRequest wish;
  try {
    read_watch(message, etags(), wish);
  } catch (const BadRequest& bad) {
    if (const auto same = listener.named.find(wish.name);
        !wish.name.empty() && same != listener.named.end())
      remove(same->second);
    return say_why(listener, wish.name, "ended", bad.what());
  }
  // A name that is taken passes to the later wish.
  if (const auto same = listener.named.find(wish.name); same != listener.named.end())
    remove(same->second);
  // Or who wishes and cancels without reading would pile them up.
  if (listener.due.size() > 2 * most_of_a_stream)
    std::erase_if(listener.due, [this](kv::WatchId id) { return !owners_.contains(id.value()); });
  listener.beginning.erase(wish.name);
  if (wish.span) find_start(number, std::move(wish));
}

void Watchers::find_start(std::uint64_t number, WatchRequest wish) {
  Listener& listener = listeners_.at(number);
  const kv::Span span = wish.span.value();
  if (listener.beginning.size() >= most_of_a_stream)
    return say_why(listener, wish.name, "ended", too_many);
  if (const auto no = replica_.store().tokens().refusal(listener.by, kv::Follow{span, {}}))
    return say_why(listener, wish.name, "ended", advice_on(no->why));
  const kv::WatchId id = listener.beginning[wish.name] = ++last_watch_;
  const std::optional<kv::Revision> after = wish.after;
  source_->find_start(
      span, after,
      [this, number, id, later = std::move(wish)](std::optional<kv::Revision> start) mutable {
        const auto found = listeners_.find(number);
        if (found == listeners_.end()) return;
        const auto waiting = found->second.beginning.find(later.name);
        if (waiting == found->second.beginning.end() || waiting->second != id) return;
        found->second.beginning.erase(waiting);
        later.after = start;
        start ? begin(number, later)
              : say_why(found->second, later.name, "ended",
                        "a group that holds these keys has no leader; request the watch again");
      });
}

void Watchers::begin(std::uint64_t number, const WatchRequest& wish) {
  Listener& listener = listeners_.at(number);
  const kv::Revision after = wish.after.value();
  if (const auto no =
          replica_.store().tokens().refusal(listener.by, kv::Follow{*wish.span, after})) {
    say_why(listener, wish.name, "ended", advice_on(no->why));
  } else if (listener.named.size() >= most_of_a_stream || !has_room(listener.by)) {
    say_why(listener, wish.name, "ended", too_many);
  } else if (after == Changes::too_old || source_->is_forgotten(*wish.span, after)) {
    say_why(listener, wish.name, "too_old", advice_on(kv::Why::too_old));
  } else {
    say(listener, wish.name, "watching", after);
    listener.named[wish.name] = add(*wish.span, after, {listener.by, number, wish.name});
    return;
  }
  if (!listener.is_websocket) close(number);
}

void Watchers::close(std::uint64_t number) {
  const auto found = listeners_.find(number);
  if (found == listeners_.end()) return;
  Listener& listener = found->second;
  while (!listener.named.empty()) remove(listener.named.begin()->second);
  listener.stream->end();
  listeners_.erase(found);
}

void Watchers::end(std::uint64_t number, std::string_view reason) {
  const Listener& listener = listeners_.at(number);
  for (const auto& one : listener.named) say_why(listener, one.first, "ended", reason);
  close(number);
}

// Telling.

void Watchers::say(const Listener& to, std::string_view name, std::string_view event,
                   std::optional<kv::Revision> position, std::string_view rest) {
  constexpr std::size_t around = 192;
  std::string text;
  text.reserve(around + rest.size());
  if (to.is_websocket) {
    append_field("watch", name, text += '{');
    text += ',';
  } else {
    if (position) etags().append(position->value(), text += "id: ");
    text += position ? "\ndata: {" : "data: {";
  }
  text.append(R"("event":")").append(event) += '"';
  if (position) {
    etags().append(position->value(), text += R"(,"position":")");
    text += '"';
  }
  text.append(rest).append(to.is_websocket ? "}" : "}\n\n");
  to.stream->send(std::move(text));
}

void Watchers::say_why(const Listener& to, std::string_view name, std::string_view event,
                       std::string_view reason) {
  std::string rest = ",";
  append_field("reason", reason, rest);
  say(to, name, event, std::nullopt, rest);
}

const std::string& Watchers::text_of(const kv::Change& change) {
  if (text_bytes_ > most_text_bytes) {
    texts_.clear();
    text_bytes_ = 0;
  }
  auto& [revision, text] = texts_[&change];
  if (revision == change.revision && source_->are_shared()) return text;
  revision = change.revision;
  text.clear();
  append_change(change, etags(), text);
  text_bytes_ += text.size() + sizeof change;
  return text;
}

// Its watches take turns, an event each, until it has no room or they have no more.
void Watchers::tell(std::uint64_t number) {
  Listener& listener = listeners_.at(number);
  listener.is_queued = false;
  if (replica_.store().tokens().roles_of(listener.by) == nullptr)
    return end(number, advice_on(kv::Why::unknown_token));
  const Instant until = net::now() + longest_round;
  std::string rest;
  for (std::size_t turn = 1; !listener.due.empty() && takes_more(*listener.stream); ++turn) {
    // Each may look through the whole feed.
    if (turn % turns_between_looks == 0 && net::now() >= until) break;
    const kv::WatchId id = listener.due.front();
    listener.due.pop_front();
    const auto owner = owners_.find(id.value());
    if (owner == owners_.end()) continue;
    const kv::Watches::Next next = source_->next(id, changes_);
    if (next == kv::Watches::Next::too_old) {
      ++dropped_;
      say_why(listener, remove(id).name, "too_old", advice_on(kv::Why::too_old));
      if (!listener.is_websocket) return close(number);
    } else if (next == kv::Watches::Next::changes) {
      rest = R"(,"changes":[)";
      for (const kv::Change* change : changes_) rest.append(text_of(*change)) += ',';
      rest.back() = ']';
      say(listener, owner->second.name, "changes", changes_.front()->revision, rest);
      listener.due.push_back(id);
    }
  }
  enqueue(number);
}

void Watchers::tell_all() {
  const Instant begun = net::now();
  while (!queue_.empty() && net::now() - begun < longest_round) {
    const std::uint64_t number = queue_.front();
    queue_.pop_front();
    if (listeners_.contains(number)) tell(number);
  }
  const Duration took = net::now() - begun;
  if (queue_.empty() && took < shortest_rest) return;
  is_resting_ = true;
  rest_.expires_after(as_chrono(took));
  rest_.async_wait([this](const net::ErrorCode& error) {
    if (!error) is_resting_ = false;
  });
}

void Watchers::end_of_burst() {
  for (const kv::WatchId id : source_->notice()) make_due(id);
  if (!deadlines_.empty()) end_waits();
  if (!queue_.empty() && !is_resting_) tell_all();
}

void Watchers::tick() {
  ticker_.expires_after(std::chrono::seconds(1));
  ticker_.async_wait([this](const net::ErrorCode& error) {
    if (error) return;
    ticks_without_leader_ = replica_.raft().leader() == nobody ? ticks_without_leader_ + 1 : 0;
    ++ticks_;
    // A fifth of them each second.
    for (auto next = listeners_.begin(); next != listeners_.end();) {
      const std::uint64_t number = next++->first;
      look_after(number, (number + ticks_) % ticks_between_progress == 0);
    }
    is_ticking_ = !listeners_.empty();
    if (is_ticking_) tick();
  });
}

void Watchers::end_stalled(Listener& listener) {
  for (auto next = listener.named.begin(); next != listener.named.end();) {
    if (const kv::WatchId id = next++->second; source_->is_stalled(id))
      say_why(listener, remove(id).name, "ended",
              "this member cannot reach a group that the watch needs; resume the watch on another "
              "member");
  }
}

void Watchers::look_after(std::uint64_t number, bool tells_progress) {
  Listener& listener = listeners_.at(number);
  if (replica_.store().tokens().roles_of(listener.by) == nullptr)
    return end(number, advice_on(kv::Why::unknown_token));
  if (ticks_without_leader_ >= most_ticks_without_leader)
    return end(number, "this member has no leader; resume the watch on another member");
  end_stalled(listener);
  if (!listener.is_websocket && listener.named.empty()) return close(number);
  const bool is_full = listener.stream->backlog() >= full_backlog;
  if (!is_full && !tells_progress) return;
  bool is_lost = false;
  for (const auto& [name, id] : listener.named) {
    const kv::Revision position = source_->position(id);
    if (!is_full) say(listener, name, "progress", position);
    if (!is_full || !source_->is_forgotten(owners_.at(id.value()).span, position)) continue;
    say_why(listener, name, "too_old", advice_on(kv::Why::too_old));
    ++dropped_;
    is_lost = true;
  }
  if (is_lost) close(number);
}

// Waits.

void Watchers::await(kv::TokenId by, kv::Span span, kv::Revision after, Instant until,
                     std::function<void()> then) {
  deadlines_.emplace(until, add(std::move(span), after, {by, 0, {}, std::move(then), until}));
  // A burst ends, and looks at it.
  net::asio::post(alarm_.get_executor(), [] {});
}

void Watchers::end_waits() {
  for (const kv::WatchId id : std::exchange(due_waits_, {})) {
    if (owners_.contains(id.value()) && source_->next(id, changes_) != kv::Watches::Next::nothing)
      remove(id).then();
  }
  const Instant now = net::now();
  while (!deadlines_.empty() && deadlines_.begin()->first <= now)
    remove(deadlines_.begin()->second).then();
  if (deadlines_.empty() || deadlines_.begin()->first == alarm_at_) return;
  alarm_at_ = deadlines_.begin()->first;
  alarm_.expires_after(as_chrono(alarm_at_ - now));
  alarm_.async_wait([](const net::ErrorCode&) {});
}

void Watchers::wake_all() {
  for (const auto& one : std::exchange(deadlines_, {})) remove(one.second).then();
  for (auto next = listeners_.begin(); next != listeners_.end();) look_after(next++->first, true);
}

}  // namespace lockstep::node
