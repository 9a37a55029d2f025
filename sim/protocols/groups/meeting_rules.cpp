#include "sim/protocols/groups/meeting_rules.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <tuple>

#include "core/agenda/instances.hpp"
#include "core/agenda/occurrences.hpp"
#include "core/agenda/procedure.hpp"
#include "core/agenda/view.hpp"
#include "core/text/to_text.hpp"
#include "sim/protocols/store/check/list_append.hpp"

namespace lockstep::sim::sharded {
namespace {

// An occurrence of a meeting of the workload, derived without the agenda's own expansion.
struct Sitting {
  agenda::Wall start;
  std::string title, room;  // no room if it is cancelled
  std::set<std::string> guests;
};

std::vector<Sitting> sittings_of(const agenda::Save& save) {
  const agenda::Plan& plan = save.plan;
  std::vector<Sitting> all;
  for (std::uint32_t day = 0; day < (plan.rule ? plan.rule->count : 1); ++day) {
    Sitting& one = all.emplace_back(Sitting{plan.start.on(plan.start.day() + day),
                                            plan.wording.title,
                                            plan.room,
                                            {save.people.begin(), save.people.end()}});
    for (const agenda::Changed& own : plan.changed) {
      if (own.day != one.start.day()) continue;
      one.title = own.wording.title;
      one.room = own.is_cancelled.value_or(false) ? "" : own.room.value_or(plan.room);
      one.guests.insert(own.invited.begin(), own.invited.end());
      for (const std::string& person : own.uninvited) one.guests.erase(person);
    }
  }
  return all;
}

class MeetingRules {
 public:
  explicit MeetingRules(store::Findings& findings) : findings_(findings) {}

  // For each meeting that was booked or whose outcome is unknown, before any other call.
  void may_hold(const agenda::Save& save);
  void commanded(const store::Call& call, const agenda::Command& command,
                 const agenda::Outcome& outcome);
  // REQUIRES: all commands were shown.
  void read(const store::Call& call, const std::string& key, const std::string& value);

 private:
  // What a command that was acknowledged leaves in a key.
  struct Owed {
    const store::Call* call;
    agenda::Notice notice;  // without its number
  };

  void refused(const store::Call& call, const agenda::Save& save, const agenda::Refusal& refusal);
  void check_views(const store::Call& call, const agenda::Save& save, const agenda::Event& event);
  void read_event(const store::Call& call, const std::string& key, const std::string& value);
  void read_feed(const store::Call& call, const std::string& key, const agenda::Feed& feed);

  store::Findings& findings_;
  std::map<std::pair<std::string, agenda::Wall>, std::string> sold_;  // all are of one hour
  std::set<std::pair<std::string, agenda::Wall>> perhaps_sold_;
  std::map<std::string, agenda::Save> series_;  // by key
  std::map<std::string, std::vector<Owed>> owed_;
  std::map<std::pair<std::string, std::uint64_t>, agenda::Notice> told_;
  std::map<std::tuple<std::string, agenda::News, std::string, std::string>, std::uint64_t> numbers_;
};

void MeetingRules::may_hold(const agenda::Save& save) {
  for (const Sitting& one : sittings_of(save)) perhaps_sold_.emplace(one.room, one.start);
  if (save.plan.rule) series_[agenda::entry_key(agenda::organizer_of(save.id), save.id)] = save;
}

void MeetingRules::refused(const store::Call& call, const agenda::Save& save,
                           const agenda::Refusal& refusal) {
  findings_.witnesses.insert("room_refused");
  for (const Sitting& one : sittings_of(save)) {
    if (one.room == refusal.about && perhaps_sold_.contains({one.room, one.start})) return;
  }
  findings_.broke(
      "free room refused",
      fmt::format("{} was refused {}, which is free whenever it needs it", save.id, refusal.about),
      call.ended.at);
}

// A guest sees exactly the occurrences that they are invited to, and no text of any other.
void MeetingRules::check_views(const store::Call& call, const agenda::Save& save,
                               const agenda::Event& event) {
  findings_.signs.add("series_read");
  const std::vector<Sitting> sittings = sittings_of(save);
  std::map<std::string, std::set<agenda::Moment>> invitations;
  std::set<std::pair<std::string, std::string>> readable;
  for (const Sitting& one : sittings) {
    for (const std::string& person : one.guests) {
      invitations[person].insert(one.start.seconds);
      readable.emplace(person, one.title);
    }
  }
  for (const auto& [person, starts] : invitations) {
    const agenda::Guest* const guest = event.guest(person);
    const agenda::Event view = guest != nullptr ? view_of(save.id, event, *guest) : agenda::Event{};
    std::vector<agenda::Instance> instances;
    add_instances(view, reach_of(event), instances);
    std::set<agenda::Moment> seen;
    for (const agenda::Instance& one : instances) seen.insert(one.span.start);
    if (seen != starts)
      findings_.broke("wrong view",
                      fmt::format("{} is invited to {} days of {}, and sees {}", person,
                                  starts.size(), save.id, seen.size()),
                      call.ended.at);
    const std::string bytes = agenda::encoded(agenda::Entry{0, view});
    for (const Sitting& one : sittings) {
      if (!readable.contains({person, one.title}) && bytes.find(one.title) != std::string::npos)
        findings_.broke("wrong view",
                        fmt::format("{} can read '{}' in {}", person, one.title, save.id),
                        call.ended.at);
    }
  }
}

void MeetingRules::commanded(const store::Call& call, const agenda::Command& command,
                             const agenda::Outcome& outcome) {
  const auto* const no = std::get_if<agenda::Refusal>(&outcome);
  if (no != nullptr && no->why == agenda::Why::room_taken)
    refused(call, std::get<agenda::Save>(command.wish), *no);
  if (no != nullptr && no->why == agenda::Why::no_event)
    findings_.broke("answer lost", no->about + " was acknowledged, and is gone", call.ended.at);
  if (!std::holds_alternative<agenda::Done>(outcome)) return;
  if (const auto* save = std::get_if<agenda::Save>(&command.wish)) {
    std::set<std::string> guests;
    for (const Sitting& one : sittings_of(*save)) {
      guests.insert(one.guests.begin(), one.guests.end());
      const auto& first = sold_.try_emplace({one.room, one.start}, save->id).first->second;
      if (!one.room.empty() && first != save->id)
        findings_.broke(
            "room sold twice",
            fmt::format("{} and {} have {} at the same hour", first, save->id, one.room),
            call.ended.at);
    }
    const Owed owed{&call, {0, agenda::News::invited, save->id, command.by}};
    owed_[agenda::entry_key(command.by, save->id)].push_back(owed);
    for (const std::string& guest : guests) owed_[agenda::feed_key(guest)].push_back(owed);
  }
  const auto answered = [&](const std::string& id, agenda::Answer answer) {
    const Owed owed{&call, {0, agenda::News::answered, id, command.by, answer}};
    const std::string host = agenda::organizer_of(id);
    owed_[agenda::entry_key(host, id)].push_back(owed);
    owed_[agenda::feed_key(host)].push_back(owed);
  };
  if (const auto* reply = std::get_if<agenda::Reply>(&command.wish))
    answered(reply->id, reply->answer);
  if (const auto* respond = std::get_if<agenda::Respond>(&command.wish))
    answered(respond->id, respond->responses.at(0).answer);
}

void MeetingRules::read(const store::Call& call, const std::string& key, const std::string& value) {
  if (key.ends_with("/feed"))
    read_feed(call, key, agenda::decoded<agenda::Feed>(value).value_or(agenda::Feed{}));
  else
    read_event(call, key, value);
}

void MeetingRules::read_event(const store::Call& call, const std::string& key,
                              const std::string& value) {
  const auto entry = agenda::decoded<agenda::Entry>(value);
  const auto* const event = entry ? std::get_if<agenda::Event>(&entry->is) : nullptr;
  if (event != nullptr && series_.contains(key)) check_views(call, series_.at(key), *event);
  for (const Owed& owed : owed_[key]) {
    if (call.sent < owed.call->ended) continue;
    const bool is_answer = owed.notice.news == agenda::News::answered;
    const agenda::Guest* const guest = event != nullptr ? event->guest(owed.notice.by) : nullptr;
    if (is_answer
            ? guest == nullptr || answer_on(*guest, event->plan.start.day()) != owed.notice.answer
            : event == nullptr)
      findings_.broke("answer lost",
                      fmt::format("{} lacks what {} did to {}", store::named(call),
                                  store::named(*owed.call), owed.notice.about),
                      call.ended.at);
    if (is_answer) findings_.witnesses.insert("answer_read");
  }
}

// A notice has one number, and a number one notice. One that is owed is there, or named as missed.
void MeetingRules::read_feed(const store::Call& call, const std::string& key,
                             const agenda::Feed& feed) {
  const auto wrong = [&](const agenda::Notice& notice, const char* what) {
    findings_.broke("wrong notice", fmt::format("in {}, {} {}", key, to_text(notice), what),
                    call.ended.at);
  };
  findings_.signs.add("feed_read");
  for (const agenda::Notice& one : feed.latest) {
    if (told_.try_emplace({key, one.number}, one).first->second != one)
      wrong(one, "has the same number as another notification");
    if (one.news != agenda::News::refreshed &&
        numbers_.try_emplace({key, one.news, one.about, one.by}, one.number).first->second !=
            one.number)
      wrong(one, "is delivered twice");
  }
  for (const Owed& owed : owed_[key]) {
    if (call.sent < owed.call->ended) continue;
    const agenda::Notice& wanted = owed.notice;
    const auto known = numbers_.find({key, wanted.news, wanted.about, wanted.by});
    const auto is_it = [&](agenda::Notice one) {
      one.number = 0;
      return one == wanted;
    };
    if (std::any_of(feed.latest.begin(), feed.latest.end(), is_it)) continue;
    if (feed.dropped < (known == numbers_.end() ? 1 : known->second))
      wrong(wanted, "is neither delivered nor reported as missed");
  }
}

}  // namespace

void check_calls(const std::vector<store::Call>& calls, store::Findings& findings) {
  MeetingRules rules(findings);
  for (const store::Call& call : calls) {
    const auto* const procedure = call.asks<kv::Procedure>();
    const auto* const committed = call.got<kv::Committed>();
    if (procedure == nullptr) continue;
    const auto command = agenda::decoded<agenda::Command>(procedure->command);
    const auto* const save = command ? std::get_if<agenda::Save>(&command->wish) : nullptr;
    const auto outcome = committed != nullptr ? agenda::outcome_in(*committed) : std::nullopt;
    if (save != nullptr && (!outcome || std::holds_alternative<agenda::Done>(*outcome)))
      rules.may_hold(*save);
  }
  std::vector<const store::Call*> on_lists;
  for (const store::Call& call : calls) {
    if (call.asks<kv::Transaction>() != nullptr) on_lists.push_back(&call);
    const auto* const procedure = call.asks<kv::Procedure>();
    const auto* const committed = call.got<kv::Committed>();
    if (procedure == nullptr || committed == nullptr) continue;
    const auto command = agenda::decoded<agenda::Command>(procedure->command);
    const auto outcome = agenda::outcome_in(*committed);
    if (command && outcome) rules.commanded(call, *command, *outcome);
  }
  for (const store::Call& call : calls) {
    if (const auto* page = call.got<kv::Page>())
      rules.read(call, call.asks<kv::Range>()->span.key,
                 page->items.empty() ? "" : page->items.front().value);
  }
  store::check_list_appends(on_lists, findings);
}

}  // namespace lockstep::sim::sharded
