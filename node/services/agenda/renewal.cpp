#include "node/services/agenda/renewal.hpp"

#include <algorithm>
#include <deque>
#include <memory>

#include "core/agenda/booking.hpp"
#include "core/agenda/instances.hpp"
#include "core/agenda/occurrences.hpp"
#include "node/services/agenda/times.hpp"

namespace lockstep::agenda {
namespace {

constexpr Seconds renewed_every = 30 * one_day;

struct Chore {
  Seconds rank = 0;
  std::string owner;
  std::variant<Renew, Forget> wish;
};

struct Renewal {
  std::deque<Chore> chores;
  Renewed result;
  bool is_extended = false;
};

// Meetings that follow one another in a room mostly shift together. Who is in front goes first, and
// so finds its place free.
Seconds rank_of(const Plan& plan, const Zone& next) {
  const Moment from = std::max(now(), plan.start.seconds);
  for (Moment at = from; at < from + held_ahead; at += one_week) {
    const Seconds earlier_by = offset_at(next, at) - offset_at(plan.zone, at);
    if (earlier_by != 0) return earlier_by > 0 ? plan.start.time() : -plan.start.time();
  }
  return 0;
}

std::optional<Chore> chore_for(const std::string& id, const Event& event, Zones& zones,
                               bool is_extended) {
  Plan next = event.plan;
  const Zone& had = event.plan.zone;
  if (const auto zone = zones.find(had.label); zone != nullptr && zone->edition > had.edition)
    put_in(next, *zone);
  const bool has_other_rules = next.zone.offset != had.offset || next.zone.shifts != had.shifts ||
                               next.zone.yearly != had.yearly;
  const Moment end = reach_of(event).end;
  const bool runs_out = recurs(next) && !rooms_in(next).empty() &&
                        event.hold.span.end < std::min(end, now() + held_ahead - renewed_every);
  const bool is_uncounted = is_extended && event.charged == 0;  // saved at feature level 4
  if (!is_uncounted &&
      (end < now() || !(has_other_rules || runs_out || !event.hold.lacking.empty())))
    return std::nullopt;
  return Chore{rank_of(event.plan, next.zone), organizer_of(id), Renew{id, next.zone}};
}

void look_at(const kv::Item& item, Zones& zones, Renewal& renewal) {
  const std::string rest = item.key.substr(calendars_prefix.size()),
                    owner = rest.substr(0, rest.find('/'));
  const std::string prefix = entry_key(owner, "");
  if (!item.key.starts_with(prefix)) return;
  const std::string id = item.key.substr(prefix.size());
  const auto entry = record_in<Entry>(item.key, item.value);
  if (const auto* gone = std::get_if<Gone>(&entry.is);
      gone != nullptr && gone->at <= now() - gone_kept_for)
    renewal.chores.push_back({0, owner, Forget{id}});
  const auto* const event = std::get_if<Event>(&entry.is);
  if (event != nullptr && !is_sound(*event)) throw api_error_of({Why::damaged, item.key});
  if (auto chore =
          event != nullptr ? chore_for(id, *event, zones, renewal.is_extended) : std::nullopt)
    renewal.chores.push_back(*std::move(chore));
}

void do_chores(Cluster& cluster, const std::shared_ptr<Renewal>& renewal, const Fail& fail,
               std::function<void()> done) {
  const auto one = [&cluster, renewal](std::size_t place, const Fail& stop,
                                       const std::function<void()>& next) {
    const Chore& chore = renewal->chores[place];
    const Fail unless_cancelled = [stop, next](const ApiError& trouble) {
      // The event or its room has been removed meanwhile.
      trouble.status == 404 ? next() : stop(trouble);
    };
    cluster.command(chore.owner,
                    std::visit([](const auto& wish) { return Wish(wish); }, chore.wish),
                    unless_cancelled, [renewal, &chore, next](const Done& outcome) {
                      const auto* const renew = std::get_if<Renew>(&chore.wish);
                      if (!outcome.lacking.empty())
                        renewal->result.collisions[renew->id] = outcome.lacking;
                      next();
                    });
  };
  run_jobs(renewal->chores.size(), 1, fail, one, std::move(done));
}

}  // namespace

void renew_all(Cluster& cluster, Zones& zones, const Fail& fail,
               std::function<void(const Renewed&)> then) {
  zones.read_again();
  const auto renewal = std::make_shared<Renewal>();
  renewal->is_extended = cluster.is_extended();
  const auto each = [&zones, renewal](Cluster::Items&& items) {
    for (const kv::Item& item : items) look_at(item, zones, *renewal);
  };
  // What was in the way may have moved since.
  const auto again = [&cluster, renewal, fail, told = std::move(then)] {
    std::erase_if(renewal->chores, [&](const Chore& chore) {
      const auto* const renew = std::get_if<Renew>(&chore.wish);
      ++(renew != nullptr ? renewal->result.events : renewal->result.forgotten);
      return renew == nullptr || renewal->result.collisions.erase(renew->id) == 0;
    });
    do_chores(cluster, renewal, fail, [renewal, told] { told(renewal->result); });
  };
  cluster.list(std::string(calendars_prefix), fail, each, [&cluster, renewal, fail, again] {
    auto& chores = renewal->chores;
    const auto by_rank = [](const Chore& a, const Chore& b) { return a.rank < b.rank; };
    // After an upgrade there is a chore for every event, and all have the same rank.
    if (!std::is_sorted(chores.begin(), chores.end(), by_rank))
      std::stable_sort(chores.begin(), chores.end(), by_rank);
    do_chores(cluster, renewal, fail, again);
  });
}

}  // namespace lockstep::agenda
