#include "core/lamport/forwarding.hpp"

#include <utility>

#include "core/lamport/log.hpp"

namespace lockstep::lamport {
namespace {

Window::Key key_of(const Origin& origin) {
  return {origin.client.value(), origin.sequence.value()};
}

}  // namespace

bool Forwarding::has_room(const Origin& origin, const Config& config) const {
  // As much as the store accepts without committing it. A new leader stamps it in one step.
  constexpr std::uint64_t most_bytes = std::uint64_t{64} * 1024 * 1024;
  return (posts_.size() < config.max_waiting && bytes_ < most_bytes) || posts_.contains(origin);
}

void Forwarding::add(Instant now, RequestId id, const Origin& origin, const std::string& text) {
  const auto [place, is_new] = posts_.try_emplace(origin);
  Waiting& post = place->second;
  post.id = id;
  post.since = now;
  if (!is_new) return;
  post.text = text;
  bytes_ += text.size();
  unsent_.push_back(origin);
}

std::optional<RequestId> Forwarding::acknowledge(Instant now, const Config& config,
                                                 const Origin& origin) {
  const auto found = posts_.extract(origin);
  if (!found) return std::nullopt;
  const Waiting& post = found.mapped();
  bytes_ -= post.text.size();
  if (post.is_sent) window_.acknowledge(now, config, key_of(origin), key_of(origin));
  return post.id;
}

std::vector<std::pair<Origin, RequestId>> Forwarding::expire(Instant now, const Config& config) {
  std::vector<std::pair<Origin, RequestId>> expired;
  for (const auto& [origin, post] : posts_) {
    if (now - post.since < config.patience) continue;
    expired.emplace_back(origin, post.id);
    bytes_ -= post.text.size();
    if (post.is_sent) window_.cancel(key_of(origin));
  }
  if (expired.empty()) return expired;
  for (const auto& [origin, id] : expired) posts_.erase(origin);
  std::erase_if(unsent_, [&](const Origin& origin) { return !posts_.contains(origin); });
  return expired;
}

std::map<Origin, Forwarding::Waiting> Forwarding::take_all() {
  return std::exchange(*this, {}).posts_;
}

void Forwarding::take_back() {
  const std::vector<Window::Key> lost = window_.time_out();
  for (auto key = lost.rbegin(); key != lost.rend(); ++key) {
    const Origin origin{ClientId(key->first), Sequence(key->second)};
    posts_.at(origin).is_sent = false;
    unsent_.push_front(origin);
  }
}

void Forwarding::restart() {
  take_back();
  window_ = {};
}

// The leader answers only once a majority holds the post, which can take a few reports.
void Forwarding::resend_overdue(Instant now, const Config& config) {
  if (window_.is_overdue(now, config, config.sync * 3)) take_back();
}

std::vector<Forward> Forwarding::next(Instant now, const Config& config) {
  std::vector<Forward> forwards;
  for (std::uint64_t sent = 0;
       !unsent_.empty() && sent < Window::step_bytes && window_.room(config) > 0;
       unsent_.pop_front()) {
    const auto found = posts_.find(unsent_.front());
    if (found == posts_.end() || std::exchange(found->second.is_sent, true)) continue;
    const std::uint64_t bytes = Log::entry_bytes + found->second.text.size();
    window_.sent(now, key_of(found->first), bytes);
    sent += bytes;
    forwards.push_back({{}, found->first, found->second.text});
  }
  return forwards;
}

}  // namespace lockstep::lamport
