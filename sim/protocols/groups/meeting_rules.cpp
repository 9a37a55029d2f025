#include "sim/protocols/groups/meeting_rules.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <string>
#include <tuple>

#include "core/agenda/procedure.hpp"
#include "core/text/to_text.hpp"
#include "sim/protocols/store/check/list_append.hpp"

namespace lockstep::sim::sharded {
namespace {

class MeetingRules {
 public:
  explicit MeetingRules(store::Findings& findings) : findings_(findings) {}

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

  void read_event(const store::Call& call, const std::string& key, const std::string& value);
  void read_feed(const store::Call& call, const std::string& key, const agenda::Feed& feed);

  store::Findings& findings_;
  std::map<std::pair<std::string, agenda::Wall>, std::string> sold_;  // all are of one hour
  std::map<std::string, std::vector<Owed>> owed_;
  std::map<std::pair<std::string, std::uint64_t>, agenda::Notice> told_;
  std::map<std::tuple<std::string, agenda::News, std::string, std::string>, std::uint64_t> numbers_;
};

void MeetingRules::commanded(const store::Call& call, const agenda::Command& command,
                             const agenda::Outcome& outcome) {
  const auto* const no = std::get_if<agenda::Refusal>(&outcome);
  if (no != nullptr && no->why == agenda::Why::room_taken)
    findings_.witnesses.insert("room_refused");
  if (no != nullptr && no->why == agenda::Why::no_event)
    findings_.broke("answer lost", no->about + " was acknowledged, and is gone", call.ended.at);
  if (!std::holds_alternative<agenda::Done>(outcome)) return;
  if (const auto* save = std::get_if<agenda::Save>(&command.wish)) {
    const auto& first =
        sold_.try_emplace({save->plan.room, save->plan.start}, save->id).first->second;
    if (first != save->id)
      findings_.broke(
          "room sold twice",
          fmt::format("{} and {} have {} at the same hour", first, save->id, save->plan.room),
          call.ended.at);
    const Owed owed{&call, {0, agenda::News::invited, save->id, command.by}};
    owed_[agenda::entry_key(command.by, save->id)].push_back(owed);
    for (const std::string& guest : save->people) owed_[agenda::feed_key(guest)].push_back(owed);
  } else if (const auto* reply = std::get_if<agenda::Reply>(&command.wish)) {
    const Owed owed{&call, {0, agenda::News::answered, reply->id, command.by, reply->answer}};
    const std::string host = agenda::organizer_of(reply->id);
    owed_[agenda::entry_key(host, reply->id)].push_back(owed);
    owed_[agenda::feed_key(host)].push_back(owed);
  }
}

void MeetingRules::read(const store::Call& call, const std::string& key, const std::string& value) {
  if (key.ends_with("/feed"))
    read_feed(call, key, wire::decode<agenda::Feed>(value).value_or(agenda::Feed{}));
  else
    read_event(call, key, value);
}

void MeetingRules::read_event(const store::Call& call, const std::string& key,
                              const std::string& value) {
  const auto entry = wire::decode<agenda::Entry>(value);
  const auto* const event = entry ? std::get_if<agenda::Event>(&entry->is) : nullptr;
  for (const Owed& owed : owed_[key]) {
    if (call.sent < owed.call->ended) continue;
    const bool is_answer = owed.notice.news == agenda::News::answered;
    const agenda::Guest* const guest = event != nullptr ? event->guest(owed.notice.by) : nullptr;
    if (is_answer ? guest == nullptr || guest->answer != owed.notice.answer : event == nullptr)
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
  std::vector<const store::Call*> on_lists;
  for (const store::Call& call : calls) {
    if (call.asks<kv::Transaction>() != nullptr) on_lists.push_back(&call);
    const auto* const procedure = call.asks<kv::Procedure>();
    const auto* const committed = call.got<kv::Committed>();
    if (procedure == nullptr || committed == nullptr) continue;
    const auto command = wire::decode<agenda::Command>(procedure->command);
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
