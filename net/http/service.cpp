#include "net/http/service.hpp"

#include <algorithm>
#include <utility>

#include "core/base/check.hpp"

namespace lockstep::net {

void Service::add(std::shared_ptr<Session> session) {
  session->place_ = sessions.size();
  sessions.push_back(std::move(session));
}

void Service::remove(Session& session) {
  const std::size_t place = session.place_;
  check(place < sessions.size() && sessions[place].get() == &session, "the session is listed");
  const auto kept = std::move(sessions[place]);  // until its place is filled
  if (session.standing_) standing.erase(*std::exchange(session.standing_, std::nullopt));
  if (place + 1 < sessions.size()) {
    sessions[place] = std::move(sessions.back());
    sessions[place]->place_ = place;
  }
  sessions.pop_back();
  if (sessions.empty() && emptied) emptied();
}

void Service::replace(Session& session, std::shared_ptr<Session> next) {
  next->place_ = session.place_;
  next->seat = std::move(session.seat);
  next->standing_ = std::exchange(session.standing_, std::nullopt);
  if (next->standing_) **next->standing_ = next.get();
  sessions[session.place_].swap(next);
}

void Service::look_at_seat(Session& session) {
  // A pointer that owns something and points to nothing fills a seat as well.
  const bool seated = session.seat != nullptr || session.seat.use_count() != 0;
  if (seated && session.standing_) {
    standing.erase(*std::exchange(session.standing_, std::nullopt));
  } else if (!seated && !session.standing_) {
    session.standing_ = standing.insert(standing.end(), &session);
  }
}

bool Service::make_room() {
  if (standing.empty() || !options.makes_room || !options.makes_room()) return close_longest_idle();
  ++counters.evicted;
  standing.front()->shared_from_this()->close();
  return true;
}

bool Service::close_longest_idle() {
  // A client that was active more recently may well have its next request on the way.
  auto earliest = Clock::now() - std::chrono::seconds(1);
  Session* longest = nullptr;
  for (Session* const session : standing) {
    if (const auto since = session->idle_since(); since && *since < earliest) {
      earliest = *since;
      longest = session;
    }
  }
  if (longest == nullptr) return false;
  ++counters.evicted;
  longest->shared_from_this()->close();
  return true;
}

void Service::bound_unsent() {
  std::size_t unsent = 0;
  for (const auto& session : sessions) unsent += session->unsent_bytes();
  if (unsent <= options.unsent_bytes) return;
  auto slow = sessions;
  std::erase_if(slow, [](const auto& session) { return session->unsent_bytes() == 0; });
  const auto moved = [](const auto& session) {
    return session->channel().writing() ? session->channel().moved() : Clock::time_point::max();
  };
  std::sort(slow.begin(), slow.end(),
            [&](const auto& one, const auto& other) { return moved(one) < moved(other); });
  for (std::size_t i = 0; i + 1 < slow.size() && unsent > options.unsent_bytes; ++i) {
    unsent -= slow[i]->unsent_bytes();
    ++counters.evicted;
    slow[i]->close();
  }
}

void Service::each(const std::function<void(Session&)>& visit) {
  // From the back: what is moved into a removed one's place was visited already.
  for (std::size_t i = sessions.size(); i-- > 0;) {
    if (i >= sessions.size()) continue;
    const auto kept = sessions[i];
    visit(*kept);
  }
}

}  // namespace lockstep::net
