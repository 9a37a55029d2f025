#include "node/services/agenda/notices.hpp"

#include <algorithm>
#include <chrono>

#include "net/driver/alarm.hpp"
#include "node/services/agenda/fields.hpp"

namespace lockstep::agenda {
namespace {

// A client that hears nothing for longer than that knows that it is cut off.
constexpr Duration sign_of_life = seconds(2), time_for_token = seconds(10);
constexpr std::chrono::microseconds shortest_turn(100'000), turn_for_each(500);

void dismiss(net::HttpStream& stream, const ApiError& trouble) {
  stream.send(node::dumped({{"why", trouble.why}, {"reason", trouble.what()}}));
  stream.end();
}

}  // namespace

Json notices_json(const Calendar& calendar, std::optional<std::uint64_t> after) {
  const Feed& feed = calendar.feed;
  const std::uint64_t known = after.value_or(feed.number);
  Json notices = Json::array();
  for (const Notice& one : feed.latest) {
    if (one.number <= known || one.news == News::refreshed) continue;
    Json& told = notices.emplace_back(
        Json{{"number", one.number},
             {"news", name_of(one.news)},
             {"by", one.by},
             {one.news == News::asked_to_join ? "group" : "event", one.about}});
    if (const auto listed = calendar.entries.find(one.about); listed != calendar.entries.end())
      told["title"] = listed->second.title;
    if (one.news == News::answered) told["answer"] = name_of(one.answer);
  }
  return {{"number", feed.number},
          {"missed", known < feed.dropped || known > feed.number},
          {"notices", std::move(notices)}};
}

void Notices::serve(const std::shared_ptr<net::HttpStream>& stream) {
  const auto listener =
      listeners_.emplace_back(std::make_shared<Listener>(Listener{stream, net::now()}));
  stream->on_message([this, listener](const std::string& message) {
    if (!listener->token.empty()) return;
    attempt([&](const ApiError& trouble) { dismiss(*listener->stream, trouble); },
            [&] {
              const Fields fields = Fields::of(message, {"token", "after"});
              listener->after = fields.number("after");
              listener->token = fields.text("token");
              look_for(listener);
            });
  });
  if (listeners_.size() == 1) tick();
}

void Notices::tick() {
  std::erase_if(listeners_, [](const auto& one) { return !one->stream->open(); });
  if (listeners_.empty()) return;
  for (const auto& listener : listeners_) {
    if (!listener->token.empty())
      look_for(listener);
    else if (net::now() > listener->heard + time_for_token)
      dismiss(*listener->stream, unknown_caller());
  }
  timer_.expires_after(std::max(shortest_turn, turn_for_each * std::ssize(listeners_)));
  timer_.async_wait([this](const net::ErrorCode& error) {
    if (!error) tick();
  });
}

void Notices::look_for(const std::shared_ptr<Listener>& listener) {
  if (std::exchange(listener->is_asked, true)) return;
  // That the cluster does not answer, the silence says.
  const Fail fail = [listener](const ApiError& trouble) {
    listener->is_asked = false;
    if (trouble.status != 503) dismiss(*listener->stream, trouble);
  };
  authenticator_.by_token(listener->token, fail, [this, listener, fail](const Somebody& who) {
    calendars_.get(who->name, fail, [listener](const Calendar& calendar) {
      listener->is_asked = false;
      const bool is_news =
          !std::exchange(listener->is_told, true) || listener->after != calendar.feed.number;
      if (!is_news && net::now() < listener->heard + sign_of_life) return;
      listener->stream->send(node::dumped(notices_json(calendar, listener->after)));
      listener->after = calendar.feed.number;
      listener->heard = net::now();
    });
  });
}

}  // namespace lockstep::agenda
