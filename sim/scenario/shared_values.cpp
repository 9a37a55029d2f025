#include "sim/scenario/shared_values.hpp"

#include <map>

#include "sim/scenario/suggest.hpp"

namespace lockstep::sim {
namespace {

class Substitution {
 public:
  explicit Substitution(const Value& values) {
    for (const auto& [name, value] : values.members()) {
      if (value.json().is_object())
        value.fail(
            "expected a string, a number, a boolean or a list; use 'extends' to share objects");
      if (value.json().dump().find("${") != std::string::npos)
        value.fail("a shared value cannot refer to another one; write it out");
      values_.emplace(name, value);
    }
  }

  // `json` and `marks` are copies of those of `place`.
  void apply(const Value& place, Json& json, Marks& marks, bool is_top = false) {
    std::size_t i = 0;
    if (json.is_object()) {
      for (const auto& [key, member] : place.members()) {
        Marks& its_marks = marks.children[i++];
        if (!is_top || key != "sweep") apply(member, json[key], its_marks);
      }
    } else if (json.is_array()) {
      for (const Value& item : place.items()) {
        apply(item, json[i], marks.children[i]);
        ++i;
      }
    } else if (json.is_string()) {
      replace(place, json, marks);
    }
  }

 private:
  void replace(const Value& place, Json& json, Marks& marks) {
    const std::string text = place.string();
    std::string written;
    std::size_t done = 0;
    for (std::size_t at = text.find("${"); at != std::string::npos; at = text.find("${", done)) {
      const std::size_t end = text.find('}', at);
      if (end == std::string::npos) place.fail("'${' is not closed; write ${name}");
      const Value& value = named(text.substr(at + 2, end - at - 2), place);
      if (at == 0 && end + 1 == text.size()) {
        json = value.json();
        marks = value.marks();
        marks.key = place.marks().key;
        return;
      }
      written.append(text, done, at - done);
      written += value.json().is_string() ? value.string() : value.json().dump();
      done = end + 1;
    }
    json = written + text.substr(done);
  }

  const Value& named(const std::string& name, const Value& place) {
    const auto found = values_.find(name);
    if (found == values_.end()) {
      std::vector<std::string> names;
      for (const auto& known : values_) names.push_back(known.first);
      place.fail("'values' has no " + in_quotes(name) + "; " + suggestion(name, names));
    }
    added_ += found->second.json().dump().size();
    if (added_ > most_added) place.fail("the substituted values exceed 1 MiB in total; use fewer");
    return found->second;
  }

  static constexpr std::size_t most_added = 1 << 20;
  std::map<std::string, Value> values_;
  std::size_t added_ = 0;
};

}  // namespace

Document with_values(const Document& document) {
  Json json = document.json();
  Marks marks = document.marks();
  Substitution(Reader(document).need("values")).apply(Value(document), json, marks, true);
  Document whole(document.name(), std::move(json), std::move(marks));
  whole.erase("values");
  return whole;
}

void refuse_idle_values(const Document& document) {
  Reader top(document);
  std::string text;
  const auto require_use = [&](const std::string& name, const Value& place) {
    if (text.empty()) text = document.json().dump();
    if (text.find("${" + name + "}") == std::string::npos)
      place.fail_at_key("nothing uses ${" + name + "}; use it, or check its name");
  };
  for (const auto& [name, value] : top.object("values").value().members()) {
    if (value.marks().overridden) require_use(name, value);
  }
  constexpr std::string_view prefix = "values.";
  for (const auto& [path, axis] : top.object("sweep").value().members()) {
    if (path.starts_with(prefix)) require_use(path.substr(prefix.size()), axis);
  }
}

}  // namespace lockstep::sim
