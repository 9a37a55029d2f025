#include "core/agenda/encoding.hpp"

#include <type_traits>

namespace lockstep::agenda {
namespace {

// Visits the extension fields in their stored order, which is part of the format.
template <class Value>
void each_extension(Value& value, const auto& visit) {
  using Plain = std::remove_const_t<Value>;
  if constexpr (std::is_same_v<Plain, Plan>) {
    visit(value.wording.spellings, value.wording.sequence, value.added, value.lacks_series,
          value.is_cancelled, value.is_floating);
    if (value.rule) visit(value.rule->positions, value.rule->weeks, value.rule->year_days);
    for (auto& one : value.changed)
      visit(one.wording.spellings, one.wording.sequence, one.room, one.is_all_day, one.leaves_free,
            one.is_cancelled, one.invited, one.uninvited);
  } else if constexpr (std::is_same_v<Plain, Entry>) {
    auto* const event = std::get_if<Event>(&value.is);
    if (event == nullptr) return;
    visit(event->charged, event->hold.other_weeks);
    each_extension(event->plan, visit);
    for (auto& one : event->guests)
      visit(one.is_occasional, one.responses, one.left_from, one.alarms, one.has_other_uid);
  } else if constexpr (std::is_same_v<Plain, Feed>) {
    visit(value.is_closed, value.is_removed);
  } else if constexpr (std::is_same_v<Plain, Person>) {
    visit(value.addresses);
  } else if constexpr (std::is_same_v<Plain, Wish>) {
    if (auto* save = std::get_if<Save>(&value)) each_extension(save->plan, visit);
    if (auto* split = std::get_if<Split>(&value)) each_extension(split->rest.plan, visit);
    if (auto* enrol = std::get_if<Enrol>(&value)) each_extension(enrol->person, visit);
  } else {
    visit(value.quota);
    each_extension(value.wish, visit);
  }
}

bool has_extension(const auto& value) {
  bool found = false;
  each_extension(value, [&]<class... Field>(const Field&... field) {
    found = (found || ... || (field != Field{}));
  });
  return found;
}

std::string encode_extended(const auto& value) {
  std::string bytes;
  wire::encode(value, bytes);
  if (has_extension(value)) {
    wire::Writer writer(bytes);
    each_extension(value, [&](const auto&... field) { (writer.put(field), ...); });
  }
  return bytes;
}

bool decode_extended(std::string_view bytes, auto& value) {
  wire::Reader reader(bytes, true);
  reader.get(value);
  if (reader.complete()) {
    each_extension(value, []<class... Field>(Field&... field) { ((field = Field{}), ...); });
    return true;
  }
  each_extension(value, [&](auto&... field) { (reader.get(field), ...); });
  return reader.complete() && has_extension(value);
}

}  // namespace

std::string encoded(const Command& value) { return encode_extended(value); }
std::string encoded(const Entry& value) { return encode_extended(value); }
std::string encoded(const Feed& value) { return encode_extended(value); }
std::string encoded(const Person& value) { return encode_extended(value); }
std::string encoded(const Plan& value) { return encode_extended(value); }

bool decode_record(std::string_view bytes, Command& value) { return decode_extended(bytes, value); }
bool decode_record(std::string_view bytes, Entry& value) { return decode_extended(bytes, value); }
bool decode_record(std::string_view bytes, Feed& value) { return decode_extended(bytes, value); }
bool decode_record(std::string_view bytes, Person& value) { return decode_extended(bytes, value); }

bool needs_extension(const Wish& wish) {
  return wish.index() > Wish(Forget{}).index() || has_extension(wish);
}

}  // namespace lockstep::agenda
