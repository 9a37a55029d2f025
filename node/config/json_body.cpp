#include "node/config/json_body.hpp"

#include <fmt/format.h>

#include <charconv>
#include <cmath>
#include <cstdlib>
#include <utility>
#include <vector>

#include "core/text/json_reader.hpp"
#include "core/text/saved_text.hpp"

namespace lockstep::node {
namespace {

// No batch within the default limits.body_bytes has as many values.
constexpr text::JsonRules body_rules{.depth = 64, .values = 200'000};
constexpr std::size_t most_body_fields = 64;

// Json::parse() would copy all earlier fields, with everything in them, whenever an object grows.
class BodyReader {
 public:
  BodyReader(std::string_view body, std::string* repeated)
      : reader_(text::without_marks(body), body_rules), repeated_(repeated) {}

  Json read() {
    Json json = reader_.next() ? value() : Json();
    if (!reader_.flaw() && !reader_.next() && !reader_.flaw() && !overflows_) return json;
    if (const auto& flaw = reader_.flaw()) {
      if (flaw->kind == text::JsonFlaw::Kind::too_deep)
        refuse(body_rules.depth, "levels", flaw->at);
      if (flaw->kind == text::JsonFlaw::Kind::too_many_values)
        refuse(body_rules.values, "values", flaw->at);
    }
    return Json::value_t::discarded;
  }

 private:
  [[noreturn]] static void refuse(std::size_t limit, const char* what, text::Position at) {
    throw BadRequest(fmt::format(
        "the body has more than {} {} (line {}, column {}); send a smaller or simpler request",
        limit, what, at.line, at.column));
  }

  bool has_more() {
    return !reader_.flaw() && reader_.next() && reader_.part() != text::JsonPart::end;
  }

  Json value() {
    switch (reader_.part()) {
      case text::JsonPart::object: return object();
      case text::JsonPart::list: return list();
      case text::JsonPart::text: return std::string(reader_.text());
      case text::JsonPart::number: return number(reader_.text());
      case text::JsonPart::truth: return reader_.text() == "true";
      default: return nullptr;
    }
  }

  Json object() {
    const std::size_t first = fields_.size();
    while (has_more()) {
      if (fields_.size() - first == most_body_fields)
        refuse(most_body_fields, "fields in one object", reader_.place());
      std::string name(reader_.text());
      if (repeated_ != nullptr && reader_.repeated()) *repeated_ = name;
      if (has_more()) fields_.emplace_back(std::move(name), value());
    }
    Json json = Json::value_t::object;
    auto& made = json.get_ref<Json::object_t&>();
    made.reserve(fields_.size() - first);
    for (std::size_t i = first; i < fields_.size(); ++i)
      made[fields_[i].first] = std::move(fields_[i].second);
    fields_.resize(first);
    return json;
  }

  Json list() {
    Json json = Json::value_t::array;
    while (has_more()) json.push_back(value());
    return json;
  }

  Json number(std::string_view digits) {
    const auto fits = [digits](auto& into) {
      const auto parsed = std::from_chars(digits.data(), digits.data() + digits.size(), into);
      return parsed.ec == std::errc() && parsed.ptr == digits.data() + digits.size();
    };
    if (std::uint64_t natural = 0; fits(natural)) return natural;
    if (std::int64_t negative = 0; fits(negative)) return negative;
    const double real = std::strtod(std::string(digits).c_str(), nullptr);
    overflows_ = overflows_ || std::isinf(real);
    return real;
  }

  text::JsonReader reader_;
  std::string* repeated_;
  std::vector<std::pair<std::string, Json>> fields_;  // of all objects that have not ended
  bool overflows_ = false;
};

}  // namespace

Json json_of_client(std::string_view body, std::string* repeated) {
  return BodyReader(body, repeated).read();
}

}  // namespace lockstep::node
