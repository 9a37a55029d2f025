#include "sim/scenario/draft.hpp"

#include <algorithm>
#include <iterator>
#include <span>
#include <utility>

#include "sim/scenario/json_text_writer.hpp"

namespace lockstep::sim {
namespace {

constexpr std::string_view fault_key_names[] = {"at",  "every", "after", "from",  "until",
                                                "for", "times", "when",  "random"};

std::size_t index_of_key(FaultKey key) { return static_cast<std::size_t>(key); }
std::string_view name_of_key(FaultKey key) { return fault_key_names[index_of_key(key)]; }

// Any other name is that of an action.
FaultKey fault_key_named(std::string_view name) {
  return static_cast<FaultKey>(std::ranges::find(fault_key_names, name) - fault_key_names);
}

bool is_key_of_window(FaultKey key) {
  return key == FaultKey::times || key == FaultKey::from || key == FaultKey::until;
}

bool is_regular_fault(const Json& fault) {
  if (!fault.is_object()) return false;
  int actions = 0;
  bool has_window = false, has_random = false;
  for (const auto& [name, value] : fault.get_ref<const Json::object_t&>()) {
    const FaultKey key = fault_key_named(name);
    actions += key == FaultKey::action ? 1 : 0;
    has_window = has_window || is_key_of_window(key);
    if (key != FaultKey::random) continue;
    has_random = true;
    if (!value.is_object()) return false;
    for (const auto& member : value.get_ref<const Json::object_t&>()) {
      if (!is_key_of_window(fault_key_named(member.first))) return false;
    }
  }
  return actions <= 1 && !(has_window && has_random);
}

// A value that is no name becomes an empty one.
void add_target_names(const Json& value, Names& names) {
  if (!value.is_array()) return names.push_back(value.is_string() ? value.get<std::string>() : "");
  for (const Json& one : value) add_target_names(one, names);
}

struct FaultAsJson {
  Json parameters;
  Json object = Json::object();

  void add(std::string_view name, Json value) {
    auto& members = object.get_ref<Json::object_t&>();
    if (members.empty()) members.reserve(6);  // growing would copy the values
    members.emplace_back(name, std::move(value));
  }
  void add_text(std::string_view name, std::string text) { add(name, std::move(text)); }
  void add_action(std::string_view name, const Json&) { add(name, std::move(parameters)); }
  void add_object(std::string_view name, const auto& fill) {
    FaultAsJson inner;
    fill(inner);
    add(name, std::move(inner.object));
  }
};

struct ObjectAsText {
  JsonTextWriter& out;
  char before = '{';

  void begin_member(std::string_view name) {
    out.append(std::exchange(before, ','));
    out.string(name);
    out.append(':');
  }
  void add(std::string_view name, const Json& value) {
    begin_member(name);
    out.write(value, 0);
  }
  void add_text(std::string_view name, std::string_view text) {
    begin_member(name);
    out.string(text);
  }
  void add_action(std::string_view name, const Json& parameters) { add(name, parameters); }
  void add_object(std::string_view name, const auto& fill) {
    begin_member(name);
    ObjectAsText inner{out};
    fill(inner);
    inner.finish();
  }
  void finish() { out.append(before == '{' ? "{}" : "}"); }
};

}  // namespace

DraftFault::DraftFault(Json written) {
  if (!is_regular_fault(written)) {
    is_irregular_ = true;
    spellings_ = std::move(written);
    return;
  }
  for (auto& [name, value] : written.get_ref<Json::object_t&>()) {
    const FaultKey key = fault_key_named(name);
    if (key == FaultKey::action) {
      set_action(name, Parameters(std::move(value)));
    } else if (key == FaultKey::random) {
      add_key(key);
      for (auto& [inner, member] : value.get_ref<Json::object_t&>())
        set_written(fault_key_named(inner), std::move(member));
    } else {
      set_written(key, std::move(value));
    }
  }
}

DraftFault DraftFault::at(Duration start) {
  DraftFault fault;
  fault.set(FaultKey::at, start);
  return fault;
}

DraftFault DraftFault::at(Duration start, FaultType type, Parameters parameters) {
  DraftFault fault = at(start);
  fault.set_action(type, std::move(parameters));
  return fault;
}

DraftFault DraftFault::on(DraftTrigger trigger, Duration from) {
  DraftFault fault;
  fault.set_trigger(std::move(trigger));
  fault.set(FaultKey::from, from);
  return fault;
}

bool DraftFault::has_only(std::initializer_list<FaultKey> keys) const {
  unsigned others = present_;
  for (const FaultKey key : keys) others &= ~bit(key);
  return others == 0;
}

void DraftFault::add_key(FaultKey key) {
  if (!has(key)) order_.at(size_++) = key;
  present_ |= bit(key);
  if (!spellings_.is_null()) forget_spelling(key);
}

void DraftFault::forget_spelling(FaultKey key) {
  if (spelling(key) == nullptr) return;
  spellings_.erase(std::string(name_of_key(key)));
  if (spellings_.empty()) spellings_ = nullptr;
}

const Json* DraftFault::spelling(FaultKey key) const {
  if (spellings_.is_null() || is_irregular_ || key == FaultKey::action) return nullptr;
  const auto found = spellings_.find(std::string(name_of_key(key)));
  return found == spellings_.end() ? nullptr : &*found;
}

bool DraftFault::is_inside_random(FaultKey key) const {
  return has(FaultKey::random) && is_key_of_window(key);
}

void DraftFault::erase(FaultKey key) {
  if (!has(key)) return;
  put_last(key);
  --size_;
  present_ &= ~bit(key);
  known_ &= ~bit(key);
  forget_spelling(key);
  if (key == FaultKey::random) {
    for (const FaultKey inner : {FaultKey::times, FaultKey::from, FaultKey::until}) erase(inner);
  } else if (key == FaultKey::when) {
    trigger_ = {};
    parsed_.reset();
  } else if (key == FaultKey::action) {
    type_ = FaultType::request;
    request_.clear();
    edit_parameters() = nullptr;
  }
}

void DraftFault::put_first(FaultKey key) {
  auto* const place = std::find(order_.data(), order_.data() + size_, key);
  if (has(key)) std::rotate(order_.data(), place, place + 1);
}

void DraftFault::put_last(FaultKey key) {
  auto* const place = std::find(order_.data(), order_.data() + size_, key);
  if (has(key)) std::rotate(place, place + 1, order_.data() + size_);
}

std::optional<Duration> DraftFault::time(FaultKey key) const {
  if ((known_ & bit(key)) == 0) return std::nullopt;
  return durations_.at(index_of_key(key));
}

void DraftFault::set(FaultKey key, Duration time) {
  durations_.at(index_of_key(key)) = time;
  known_ |= bit(key);
  add_key(key);
}

void DraftFault::set_written(FaultKey key, Json written) {
  const auto* const text = written.get_ptr<const std::string*>();
  bool is_usual = false;
  if (key == FaultKey::times) {
    is_usual = written.is_number_integer() && written >= 0 && written <= INT32_MAX;
    set_times(written.is_number() && written >= 0 && written <= INT32_MAX
                  ? written.get<std::uint32_t>()
                  : 1);
  } else if (key == FaultKey::when) {
    const std::string whole = text != nullptr ? *text : "";
    const std::size_t space = whole.find(' ');
    is_usual = space != std::string::npos;
    set_trigger({whole.substr(0, space), is_usual ? whole.substr(space + 1) : ""});
  } else {
    const auto time = text != nullptr ? parse_duration(*text) : std::nullopt;
    is_usual = time && to_text(*time) == *text;
    set(key, time.value_or(Duration()));
    if (!time) known_ &= ~bit(key);
  }
  if (!is_usual && !is_irregular_) spellings_[std::string(name_of_key(key))] = std::move(written);
}

void DraftFault::set_times(std::uint32_t times) {
  times_ = times;
  add_key(FaultKey::times);
}

void DraftFault::set_random(std::uint32_t times, Duration from, Duration until) {
  add_key(FaultKey::random);
  set_times(times);
  set(FaultKey::from, from);
  set(FaultKey::until, until);
}

void DraftFault::set_trigger(DraftTrigger trigger) {
  trigger_ = std::move(trigger);
  parsed_.reset();
  add_key(FaultKey::when);
}

void DraftFault::set_action(FaultType type, Parameters parameters) {
  type_ = type;
  request_.clear();
  edit_parameters() = std::move(parameters).json();
  add_key(FaultKey::action);
}

void DraftFault::set_action(std::string_view name, Parameters parameters) {
  std::string own(name);  // the name may be this fault's
  set_action(FaultType::of(own), std::move(parameters));
  if (type_ == FaultType::request) request_ = std::move(own);
}

Json& DraftFault::edit_parameters() {
  parsed_.reset();
  return parameters_;
}

std::vector<Names> DraftFault::targets() const {
  std::vector<Names> lists;
  if (type_->targets == FaultTraits::Targets::groups) {
    for (const Json& group : parameters_) add_target_names(group, lists.emplace_back());
  } else if (!parameters_.is_object()) {
    add_target_names(parameters_, lists.emplace_back());
  } else {
    for (const char* key : {"who", "from", "to"}) {
      if (parameters_.contains(key)) add_target_names(parameters_[key], lists.emplace_back());
    }
  }
  return lists;
}

bool DraftFault::equals_but_for_parameters(const DraftFault& other) const {
  const auto is_same_time = [&](FaultKey key) { return time(key) == other.time(key); };
  return std::ranges::equal(std::span(order_.data(), size_),
                            std::span(other.order_.data(), other.size_)) &&
         std::all_of(order_.data(), order_.data() + size_, is_same_time) &&
         times() == other.times() && trigger_ == other.trigger_ && name() == other.name() &&
         spellings_ == other.spellings_;
}

void DraftFault::visit_members(auto& visitor, bool inside_random) const {
  for (const FaultKey key : std::span(order_.data(), size_)) {
    if (is_inside_random(key) != inside_random) continue;
    if (key == FaultKey::action) {
      visitor.add_action(name(), parameters_);
    } else if (const Json* const written = spelling(key)) {
      visitor.add(name_of_key(key), *written);
    } else if (key == FaultKey::random) {
      visitor.add_object(name_of_key(key), [&](auto& inner) { visit_members(inner, true); });
    } else if (key == FaultKey::times) {
      visitor.add(name_of_key(key), Json(times_));
    } else {
      visitor.add_text(name_of_key(key), key == FaultKey::when
                                             ? trigger_.text()
                                             : to_text(durations_.at(index_of_key(key))));
    }
  }
}

Json DraftFault::json_with(Json parameters) const {
  if (is_irregular_) return spellings_;
  FaultAsJson visitor{std::move(parameters)};
  visit_members(visitor, false);
  return std::move(visitor.object);
}

Json DraftFault::json() const& { return json_with(parameters_); }
Json DraftFault::json() && { return json_with(std::move(parameters_)); }

void DraftFault::write(JsonTextWriter& out) const {
  if (is_irregular_) return out.write(spellings_, 0);
  ObjectAsText visitor{out};
  visit_members(visitor, false);
  visitor.finish();
}

Draft draft_of(Json scenario) {
  Draft draft{std::move(scenario)};
  const auto list = draft.settings.find("faults");
  if (list == draft.settings.end() || !list->is_array()) return draft;
  draft.faults.reserve(list->size());
  for (Json& fault : *list) draft.faults.emplace_back(std::move(fault));
  list->clear();
  return draft;
}

DraftFaults faults_in(const Json& scenario) {
  const auto list = scenario.find("faults");
  if (list == scenario.end() || !list->is_array()) return {};
  DraftFaults faults;
  faults.reserve(list->size());
  for (const Json& fault : *list) faults.emplace_back(fault);
  return faults;
}

Json written_scenario(Draft draft) {
  if (draft.faults.empty()) return std::move(draft.settings);
  Json::array_t list;
  list.reserve(draft.faults.size());
  for (DraftFault& fault : draft.faults) list.push_back(std::move(fault).json());
  draft.settings["faults"] = std::move(list);
  return std::move(draft.settings);
}

Json with_faults(const Json& scenario, DraftFaults faults) {
  Draft draft{Json::object(), std::move(faults)};
  auto& settings = draft.settings.get_ref<Json::object_t&>();
  settings.reserve(scenario.size() + 1);
  for (const auto& [key, value] : scenario.get_ref<const Json::object_t&>())
    settings.emplace_back(key, key == "faults" ? Json::array() : value);
  return written_scenario(std::move(draft));
}

Json with_fault(Json scenario, std::size_t index, DraftFault fault) {
  scenario.at("faults").at(index) = std::move(fault).json();
  return scenario;
}

std::string scenario_text(const Draft& draft) {
  JsonTextWriter out(-1);
  ObjectAsText top{out};
  bool lacks_faults = !draft.faults.empty();
  const auto add_faults = [&] {
    top.begin_member("faults");
    char before = '[';
    for (const DraftFault& fault : draft.faults) {
      out.append(std::exchange(before, ','));
      fault.write(out);
    }
    out.append(']');
    lacks_faults = false;
  };
  for (const auto& [key, value] : draft.settings.get_ref<const Json::object_t&>())
    lacks_faults&& key == "faults" ? add_faults() : top.add(key, value);
  if (lacks_faults) add_faults();
  top.finish();
  return out.finish();
}

}  // namespace lockstep::sim
