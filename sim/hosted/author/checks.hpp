// The ready-made checks for Protocol::check (docs/reference/ready_made_checks.md). The template
// arguments are notices. A FieldName of "" selects the default, and std::nullopt selects no field.
#pragma once

#include <cstdint>
#include <optional>
#include <stdexcept>
#include <string>
#include <string_view>
#include <vector>

#include "sim/hosted/author/description.hpp"
#include "sim/hosted/checks/standard_checks.hpp"

namespace lockstep::author {

using FieldName = std::optional<std::string>;

template <class Notice>
[[nodiscard]] std::string notice_name() {
  return std::same_as<Notice, Nothing> ? "" : std::string(Notice::name);
}

template <class T>
void add_notice_fields(const std::string& prefix, std::vector<hosted::Field>& fields) {
  if constexpr (is_a<T, std::optional>) {
    add_notice_fields<typename T::value_type>(prefix, fields);
  } else if constexpr (Described<T> && !Hexadecimal<T>) {
    const T defaults{};
    T::fields(defaults, [&]<class Member>(std::string_view key, const Member&) {
      fields.push_back({prefix + std::string(key), kind_of<Member>()});
      add_notice_fields<Member>(prefix + std::string(key) + '.', fields);
    });
  }
}

template <class Notice>
void add_check(hosted::Description& description, const auto& declared) {
  std::vector<hosted::PayloadType> notices;
  for_each_type<Notice>([&]<class T>(const T&) {
    if (std::same_as<T, Nothing>) return;
    notices.push_back({std::string(T::name)});
    add_notice_fields<T>("", notices.back().fields);
  });
  std::string json = "{";
  const auto add = [&](std::string_view key, const auto& value) {
    begin_member(key, json);
    author::write_json(value, json);
  };
  add("check", std::string(declared.kind));
  add("liveness", declared.liveness);
  add("name", declared.name);
  declared.keys(add);
  if constexpr (requires { declared.noop; }) {
    if (!JsonTree::parse(declared.noop))
      throw std::invalid_argument(
          "the log check needs JSON as 'noop'; put a text in double quotes");
    json += R"(,"noop":)" + declared.noop;
  }
  hosted::add_standard_check(description, parse_json(json + "}"), notices);
}

}  // namespace lockstep::author

namespace lockstep {

template <Described Decided, Described Proposed = Nothing>
struct ConsensusCheck {
  author::FieldName value = "", slot = "";
  bool once = false;
  bool liveness = false;
  std::string name = {};

  static constexpr std::string_view kind = "consensus";
  void keys(const auto& add) const {
    add("decided", author::notice_name<Decided>());
    add("proposed", author::notice_name<Proposed>());
    add("value", value);
    add("slot", slot);
    add("once", once);
  }
};

template <Described Applied, Described Submitted = Nothing, Described Restored = Nothing>
struct LogCheck {
  author::FieldName index = "", value = "";
  std::int64_t first_index = 1;
  std::string noop = "null";  // as JSON
  bool unique = false;
  bool liveness = false;
  std::string name = {};

  static constexpr std::string_view kind = "log";
  void keys(const auto& add) const {
    add("applied", author::notice_name<Applied>());
    add("submitted", author::notice_name<Submitted>());
    add("restored", author::notice_name<Restored>());
    add("index", index);
    add("value", value);
    add("first_index", first_index);
    add("unique", unique);
  }
};

template <Described Elected, Described Resigned = Nothing>
struct ElectionCheck {
  author::FieldName term = "", leader = "";
  bool liveness = false;
  std::string name = {};

  static constexpr std::string_view kind = "election";
  void keys(const auto& add) const {
    add("elected", author::notice_name<Elected>());
    add("resigned", author::notice_name<Resigned>());
    add("term", term);
    add("leader", leader);
  }
};

// Its notices are in the namespace `standard`.
struct RaftCheck {
  std::string name = {};

  static constexpr bool liveness = false;
  static constexpr std::string_view kind = "raft";
  void keys(const auto& /*add*/) const {}
};

template <Described Delivered, Described Sent>
struct BroadcastCheck {
  author::FieldName value = "", origin = "", id = "";
  std::vector<std::string> order = {};  // of "fifo", "causal" and "total"
  bool redelivers = false;
  bool uniform = false;
  bool liveness = false;
  std::string name = {};

  static constexpr std::string_view kind = "broadcast";
  void keys(const auto& add) const {
    add("delivered", author::notice_name<Delivered>());
    add("sent", author::notice_name<Sent>());
    add("value", value);
    add("origin", origin);
    add("id", id);
    add("order", order);
    add("redelivers", redelivers);
    add("uniform", uniform);
  }
};

}  // namespace lockstep
