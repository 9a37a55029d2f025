// Removes a person or a room, step by step (core/agenda/removal.hpp).
#include <set>

#include "core/agenda/occurrences.hpp"
#include "node/services/agenda/handlers.hpp"
#include "node/services/agenda/words.hpp"

namespace lockstep::agenda {
namespace {

class Removal : public std::enable_shared_from_this<Removal> {
 public:
  Removal(const SharedContext& context, bool is_room)
      : context_(context),
        cluster_(context->house.cluster),
        name_(lower(context->names.at(0))),
        is_room_(is_room) {}

  void start() {
    cluster_.command(name_, Close{is_room_}, context_->fail,
                     [self = shared_from_this()](const Done& /*done*/) {
                       self->context_->house.authenticator.forget(self->name_);
                       self->search();
                     });
  }

 private:
  // No index leads to all events that name someone, so this reads all calendars.
  void search() {
    teams_.clear();
    const auto self = shared_from_this();
    const auto each = [self](Cluster::Items&& items) {
      for (const kv::Item& item : items)
        item.key.starts_with(teams_prefix) ? self->look_at_team(item) : self->look_at_entry(item);
    };
    cluster_.list(std::string(teams_prefix), context_->fail, each, [self, each] {
      self->cluster_.list(std::string(calendars_prefix), self->context_->fail, each,
                          [self] { self->take_steps(); });
    });
  }

  void look_at_team(const kv::Item& item) {
    for (const Member& one : record_in<Team>(item.key, item.value).members) {
      if (one.person == name_) teams_.emplace_back(Resign{item.key.substr(teams_prefix.size())});
    }
  }

  void look_at_entry(const kv::Item& item) {
    const auto parts = split(item.key, '/');
    if (parts.size() != 4 || item.key != entry_key(parts[1], parts[3])) return;
    const auto entry = record_in<Entry>(item.key, item.value);
    const Event* const event = std::get_if<Event>(&entry.is);
    if (parts[1] == name_ || (event != nullptr && (event->guest(name_) != nullptr ||
                                                   is_in(rooms_in(event->plan), name_))))
      events_.emplace(parts[3]);
  }

  // Searches again afterwards, because a split or a booking may have come in between.
  void take_steps() {
    const auto self = shared_from_this();
    const auto ids = std::make_shared<std::set<std::string>>(std::exchange(events_, {}));
    if (teams_.empty() && ids->empty())
      return cluster_.command(name_, Close{is_room_, true}, context_->fail,
                              [self](const Done& /*done*/) { self->context_->answer({204}); });
    if (++rounds_ > most_rounds) throw unavailable();
    const auto step = [self, ids](std::size_t place, const Fail& stop,
                                  const std::function<void()>& next) {
      Wish wish = place < self->teams_.size() ? Wish(self->teams_[place])
                                              : Withdraw{ids->extract(ids->begin()).value()};
      self->cluster_.command(self->name_, std::move(wish), stop,
                             [next](const Done& /*done*/) { next(); });
    };
    run_jobs(teams_.size() + ids->size(), 1, context_->fail, step, [self] { self->search(); });
  }

  static constexpr int most_rounds = 10;
  SharedContext context_;
  Cluster& cluster_;
  std::string name_;
  bool is_room_;
  std::vector<Resign> teams_;
  std::set<std::string> events_;
  int rounds_ = 0;
};

}  // namespace

void remove_person(const SharedContext& context) {
  std::make_shared<Removal>(context, false)->start();
}
void remove_room(const SharedContext& context) {
  std::make_shared<Removal>(context, true)->start();
}

}  // namespace lockstep::agenda
