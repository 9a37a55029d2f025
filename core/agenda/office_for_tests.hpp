// Office: the agenda's machine on a plain map, with four people and a hall.
#pragma once

#include <map>
#include <string>
#include <utility>
#include <vector>

#include "core/agenda/machine.hpp"

namespace lockstep::agenda {

[[nodiscard]] inline Wall at(Date date, Seconds hour = 0, Seconds minute = 0) {
  return {day_of(date) * one_day + hour * 3600 + minute * 60};
}
[[nodiscard]] inline Zone madrid() {
  return {"Europe/Madrid", "2026a", 3600, {}, {{3, 5, 6, 7200, 7200}, {10, 5, 6, 10'800, 3600}}};
}

struct Office {
  std::map<std::string, std::string> store;
  Moment now = at({2027, 1, 1}).seconds;
  int rounds = 0;              // of the latest command
  std::optional<Usage> quota;  // set it to send extended commands

  Office() {
    for (const char* name : {"ana", "bob", "eva", "zoe"}) ask(name, Enrol{});
    ask("hall", AddRoom{});
  }

  Outcome ask(const std::string& by, Wish wish) {
    const Command command =
        decoded<Command>(encoded(Command{now, by, std::move(wish), quota})).value();
    std::vector<std::string> keys = first_keys(command);
    for (rounds = 1;; ++rounds) {
      Values values;
      for (const std::string& key : keys) {
        values[key];
        if (store.contains(key)) values[key] = store.at(key);
      }
      const auto [outcome, writes] = perform(command, values);
      for (const auto& [key, value] : writes) {
        store.erase(values.extract(key).key());  // it was given
        if (value) store[key] = *value;
      }
      const auto* const needs = std::get_if<Needs>(&outcome);
      if (needs == nullptr) return outcome;
      keys.insert(keys.end(), needs->keys.begin(), needs->keys.end());
    }
  }
  // "done", or why not.
  std::string says(const std::string& by, Wish wish) {
    const Outcome outcome = ask(by, std::move(wish));
    const auto* const refusal = std::get_if<Refusal>(&outcome);
    return std::string(refusal != nullptr ? name_of(refusal->why) : "done");
  }

  template <class Record>
  [[nodiscard]] Record record(const std::string& key) const {
    return decoded<Record>(store.at(key)).value();
  }
  [[nodiscard]] Event event(const std::string& id) const {
    return std::get<Event>(record<Entry>(entry_key(organizer_of(id), id)).is);
  }
  // "bob:open zoe:accepted "
  [[nodiscard]] std::string answers(const std::string& id) const {
    std::string all;
    for (const Guest& one : event(id).guests)
      all.append(one.person).append(":").append(name_of(one.answer)).append(" ");
    return all;
  }
  // "invited moved "
  [[nodiscard]] std::string news(const std::string& person) const {
    std::string all;
    for (const Notice& one : record<Feed>(feed_key(person)).latest) {
      if (one.news != News::refreshed) all.append(name_of(one.news)).append(" ");
    }
    return all;
  }
};

// An hour in the hall.
[[nodiscard]] inline Save meeting(std::string id, Wall start,
                                  std::vector<std::string> people = {}) {
  return {std::move(id),
          {.zone = madrid(), .start = start, .length = 3600, .room = "hall"},
          std::move(people)};
}

}  // namespace lockstep::agenda
