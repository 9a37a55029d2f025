#include "sim/hosted/child/plain_step.hpp"

#include <algorithm>
#include <charconv>
#include <cstring>
#include <string>
#include <system_error>
#include <utility>
#include <variant>

namespace lockstep::child {
namespace {

// Each function consumes one part of the line, or returns false.
class PlainStepReader {
 public:
  PlainStepReader(std::string_view line, std::uint32_t nodes, hosted::Effects& effects)
      : rest_(line), nodes_(nodes), effects_(effects) {}

  bool read(PlainStep& step) {
    if (!skip(R"({"effects":[)") || !items("]", [&] { return effect() && skip("}"); }))
      return false;
    if (skip(R"(,"role":)") && !text(step.role)) return false;
    if (skip(R"(,"term":)") && !number(step.term)) return false;
    if (skip(R"(,"commit":)") && !number(step.commit)) return false;
    if (skip(R"(,"released":)") && !number(step.released.emplace())) return false;
    if (skip(R"(,"state":)") && !text(step.state)) return false;
    step.has_liveness = skip(R"(,"unsettled":)");
    if (step.has_liveness && !skip("null") && !unsettled(step)) return false;
    return rest_ == "}";
  }

 private:
  using Payload = hosted::Payload;
  static constexpr int max_depth = 32;

  // Inlined, so that the comparison with a constant needs no call.
  [[gnu::always_inline]] bool skip(std::string_view expected) {
    if (rest_.size() < expected.size() ||
        std::memcmp(rest_.data(), expected.data(), expected.size()) != 0)
      return false;
    rest_.remove_prefix(expected.size());
    return true;
  }

  bool items(std::string_view end, const auto& item) {
    if (skip(end)) return true;
    do {
      if (!item()) return false;
    } while (skip(","));
    return skip(end);
  }

  bool number(std::uint64_t& value, std::uint64_t most = INT64_MAX / 2) {
    const auto [end, error] = std::from_chars(rest_.data(), rest_.data() + rest_.size(), value);
    const auto digits = static_cast<std::size_t>(end - rest_.data());
    if (error != std::errc() || (digits > 1 && rest_[0] == '0')) return false;
    rest_.remove_prefix(digits);
    return value <= most;
  }

  // Refuses escapes, because a payload must have one spelling.
  bool text(std::string_view& value) {
    if (!skip("\"")) return false;
    const auto is_plain = [](char c) { return c >= ' ' && c <= '~' && c != '"' && c != '\\'; };
    value = {rest_.begin(), std::find_if_not(rest_.begin(), rest_.end(), is_plain)};
    rest_.remove_prefix(value.size());
    return skip("\"");
  }

  bool skip_value(int depth) {
    if (depth > max_depth) return false;
    std::string_view word;
    if (skip("{"))
      return items("}", [&] { return text(word) && skip(":") && skip_value(depth + 1); });
    if (skip("[")) return items("]", [&] { return skip_value(depth + 1); });
    if (rest_.starts_with('"')) return text(word);
    if (skip("null") || skip("true") || skip("false")) return true;
    skip("-");
    std::uint64_t magnitude = 0;
    return number(magnitude, UINT64_MAX);
  }

  bool unsettled(PlainStep& step) {
    return skip(R"({"rule":)") && text(step.unsettled_rule.emplace()) && skip(R"(,"text":)") &&
           text(step.unsettled_text) && skip("}");
  }

  bool payload(Payload& value) {
    std::string_view type;
    if (!skip(R"(,"type":)") || !text(type) || !skip(R"(,"body":)")) return false;
    const char* const begin = rest_.data();
    if (!rest_.starts_with('{') || !skip_value(0)) return false;
    value.type = type;
    value.body.assign(begin, rest_.data());
    return true;
  }

  template <class Kind>
  Kind& add() {
    return std::get<Kind>(effects_.emplace_back(std::in_place_type<Kind>));
  }

  bool effect() {
    std::uint64_t value = 0;
    std::string_view label;
    if (!skip(R"({"effect":)")) return false;
    if (skip(R"("send","to":)")) {
      if (!number(value, nodes_) || value == 0) return false;
      auto& send = add<Send<Payload>>();
      send.to = NodeId(static_cast<std::uint32_t>(value));
      return payload(send.message);
    }
    if (skip(R"("set_timer","timer":)")) {
      if (!text(label) || !skip(R"(,"at":)") || !number(value)) return false;
      auto& set = add<SetTimer<hosted::Timer>>();
      set.timer.label = label;
      set.at = Instant(static_cast<std::int64_t>(value));
      return true;
    }
    if (skip(R"("cancel_timer","timer":)")) {
      if (!text(label)) return false;
      add<CancelTimer<hosted::Timer>>().timer.label = label;
      return true;
    }
    if (skip(R"("answer","id":")")) {
      if (!number(value, UINT64_MAX) || !skip("\"")) return false;
      auto& answer = add<Answer<Payload>>();
      answer.id = RequestId(value);
      return payload(answer.reply);
    }
    if (skip(R"("persist")")) return payload(add<Persist<Payload>>().records.emplace_back());
    return skip(R"("notify")") && payload(add<Notify<Payload>>().notice);
  }

  std::string_view rest_;
  std::uint32_t nodes_;
  hosted::Effects& effects_;
};

}  // namespace

std::optional<PlainStep> read_plain_step(std::string_view line, std::uint32_t nodes,
                                         std::uint64_t records, hosted::Effects& effects) {
  const std::size_t before = effects.size();
  PlainStep step;
  if (PlainStepReader(line, nodes, effects).read(step) && step.released.value_or(0) <= records)
    return step;
  effects.resize(before);
  return std::nullopt;
}

}  // namespace lockstep::child
