// An author's state machine behind the type-erased interface of sim/hosted, for which the simulator
// and the generic node are already compiled.
#pragma once

#include <exception>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "core/base/random.hpp"
#include "core/quorum/committee.hpp"
#include "core/text/to_text.hpp"
#include "sim/hosted/author/choice_source.hpp"
#include "sim/hosted/author/definition.hpp"
#include "sim/hosted/author/json_cursor.hpp"
#include "sim/hosted/author/json_equal.hpp"
#include "sim/hosted/author/kinds.hpp"

namespace lockstep::author {

template <class T>
void write_payload(const T& value, hosted::Payload& payload) {
  payload.type.clear();
  payload.body.clear();
  author::with_struct(value, [&](const auto& held) {
    payload.type.append(held.name);
    author::write_json(held, payload.body);
  });
}

template <class T>
[[nodiscard]] hosted::Payload payload_of(const T& value) {
  hosted::Payload payload;
  author::write_payload(value, payload);
  return payload;
}

// REQUIRES: a value that is not a variant is new.
template <class T>
void read_payload(const hosted::Payload& payload, T& value) {
  JsonCursor cursor(payload.body);
  const auto read = [&](auto& held) { cursor.read(held); };
  if (author::emplace_named(payload.type, value, read) && cursor.complete()) return;
  author::read_named(payload.type, parse_json(payload.body), value);
}

template <class T>
[[nodiscard]] T value_of(const hosted::Payload& payload) {
  T value{};
  author::read_payload(payload, value);
  return value;
}

template <class T>
[[nodiscard]] std::string display(const T& value) {
  if constexpr (std::convertible_to<const T&, std::string_view>) {
    return std::string(value);
  } else if constexpr (std::same_as<T, char>) {
    return std::string(1, value);
  } else if constexpr (std::same_as<T, NodeId>) {
    return value == nobody ? "none" : display_name(value);
  } else if constexpr (Time<T> || DescribedEnum<T>) {
    return lockstep::to_text(value);
  } else if constexpr (is_a<T, std::optional>) {
    return value ? author::display(*value) : "none";
  } else if constexpr (Described<T> || Variant<T>) {
    return lockstep::to_text(author::payload_of(value));
  } else {
    return author::json_of(value);
  }
}

template <class M>
struct ConfigOf {
  using type = Nothing;
};
template <class M>
requires requires { typename M::Config; }
struct ConfigOf<M> {
  using type = typename M::Config;
};

template <class M, class... Arguments>
concept BuiltFrom = requires {
  M{std::declval<Arguments>()...};
};

template <class M, class... Arguments>
concept BuiltFromSeeded =
    BuiltFrom<M, Arguments..., Random, ChoiceSource> || BuiltFrom<M, Arguments..., Random> ||
    BuiltFrom<M, Arguments..., ChoiceSource> || BuiltFrom<M, Arguments...>;

// Passes the arguments, and then a Random and a ChoiceSource if M takes them.
template <class M, class... Arguments>
[[nodiscard]] M construct_seeded([[maybe_unused]] std::uint64_t seed, Arguments&&... arguments) {
  if constexpr (BuiltFrom<M, Arguments..., Random, ChoiceSource>) {
    hosted::ChoiceScope::note(hosted::RandomUse::possible);
    return M{std::forward<Arguments>(arguments)..., Random(seed), ChoiceSource(mix_seed(seed, 1))};
  } else if constexpr (BuiltFrom<M, Arguments..., Random>) {
    hosted::ChoiceScope::note(hosted::RandomUse::possible);
    return M{std::forward<Arguments>(arguments)..., Random(seed)};
  } else if constexpr (BuiltFrom<M, Arguments..., ChoiceSource>) {
    return M{std::forward<Arguments>(arguments)..., ChoiceSource(mix_seed(seed, 1))};
  } else {
    static_assert(
        BuiltFrom<M, Arguments...>,
        "a state machine is constructed from (NodeId self, std::uint32_t nodes), followed "
        "by its Config if it has that member type, and optionally by a Random and a ChoiceSource");
    return M{std::forward<Arguments>(arguments)...};
  }
}

// Passes the node's ID, the number of nodes, and the config if there is one.
template <class M, class... Config>
[[nodiscard]] M construct(const hosted::MachineOptions& options, std::uint32_t nodes,
                          const Config&... config) {
  return author::construct_seeded<M>(options.seed, options.node, nodes, config...);
}

// A Byzantine protocol's machine takes a Committee in place of the first two arguments.
template <class M, class... Config>
[[nodiscard]] M construct_in(const hosted::MachineOptions& options, std::uint32_t nodes,
                             const sim::Scenario* scenario, const Config&... config) {
  if constexpr (BuiltFromSeeded<M, quorum::Committee, const Config&...>) {
    return author::construct_seeded<M>(options.seed, committee_for(scenario, nodes, options.node),
                                       config...);
  } else {
    return author::construct<M>(options, nodes, config...);
  }
}

// Whether the machine is constructed from a Place.
template <class M>
concept Placed =
    BuiltFromSeeded<M, Place> || BuiltFromSeeded<M, Place, const typename ConfigOf<M>::type&>;

template <class M, class... Config>
inline constexpr bool takes_place_and =
    BuiltFromSeeded<M, const NodeId&, std::uint32_t&, const Config&...> ||
    BuiltFromSeeded<M, quorum::Committee, const Config&...> ||
    BuiltFromSeeded<M, Place, const Config&...>;

template <class M>
inline constexpr bool has_config = requires {
  typename M::Config;
};
template <class M>
inline constexpr bool has_constructor =
    has_config<M> ? takes_place_and<M, typename ConfigOf<M>::type> : takes_place_and<M>;

// A class is instantiated only once, so a wrong constructor gives only one error.
template <class M>
struct ConstructorCheck {
  static_assert(has_constructor<M> || !has_config<M>,
                "this state machine needs a public constructor, or first members, of the types "
                "(NodeId self, std::uint32_t nodes, Config config), optionally followed by a "
                "Random and then a ChoiceSource; a quorum::Committee or an author::Place may "
                "replace the first two");
  static_assert(has_constructor<M> || has_config<M>,
                "this state machine needs a public constructor, or first members, of the types "
                "(NodeId self, std::uint32_t nodes), optionally followed by a Random and then a "
                "ChoiceSource; a quorum::Committee or an author::Place may replace the first two, "
                "and a configuration is passed only if the machine has a public type Config");
};
template <class... Ms>
struct ConstructorCheck<Kinds<Ms...>> : ConstructorCheck<Ms>... {};

// `layout()` returns the run's hosted::ClusterLayout, which most machines do not need.
template <class M>
[[nodiscard]] M build(const hosted::MachineOptions& options, std::uint32_t nodes,
                      const sim::Scenario* scenario, const auto& layout) {
  const auto with = [&](const auto&... config) -> M {
    if constexpr (has_kinds<M>) {
      const sim::NodeKind* const kind = sim::kind_of_node(layout()->kinds(), options.node);
      std::optional<M> node;
      M::each_kind([&]<class Kind>(std::type_identity<Kind>) {
        if (kind != nullptr && kind->name == Kind::name)
          node.emplace(M{author::build<Kind>(options, nodes, scenario, layout)});
      });
      check(node.has_value(), "the scenario gives each node a kind");
      return *std::move(node);
    } else if constexpr (!has_constructor<M>) {
      static_assert(sizeof(ConstructorCheck<M>) > 0);
      std::terminate();  // the check has failed the compilation
    } else if constexpr (Placed<M>) {
      return author::construct_seeded<M>(options.seed, Place(options.node, layout()), config...);
    } else {
      return author::construct_in<M>(options, nodes, scenario, config...);
    }
  };
  if constexpr (!has_kinds<M> && requires { typename M::Config; }) {
    return with(value_of<typename M::Config>({std::string(M::Config::name), options.config}));
  } else {
    return with();
  }
}

template <class M>
class Adapter final : public hosted::Machine {
 public:
  using A = typename M::Alphabet;

  explicit Adapter(M initial, std::shared_ptr<const Checks::Hooks> hooks = {})
      : machine(std::move(initial)), after_step_(std::move(hooks)) {}

  void step(Instant now, const hosted::Event& erased, hosted::Effects& out) override {
    effects.clear();
    try {
      stepped = decode(erased);
      if (stepped) machine.step(now, event, effects);
      if (after_step_ && stepped) {
        for (const auto& hook : *after_step_) hook(&machine, now, &effects);
      }
    } catch (const std::exception& error) {
      fail("threw an exception", error);
    }
    append_effects(out);
  }

  void skip_step() override { stepped = false; }

  [[nodiscard]] const void* typed_message(std::size_t effect) const override {
    if (effect >= effects.size()) return nullptr;
    const auto* const send = std::get_if<Send<typename A::Message>>(&effects[effect]);
    return send == nullptr ? nullptr : &send->message;
  }

  [[nodiscard]] hosted::Status status() const override {
    return author::with_machine(machine, [](const auto& own) { return status_of(own); });
  }
  template <class Own>
  [[nodiscard]] static hosted::Status status_of(const Own& own) {
    hosted::Status status;
    const auto note = [&]<class T>(std::string_view key, const T& value) {
      if constexpr (DescribedEnum<T>) {
        if (key == "role") status.role = name_of(value);
      } else if constexpr (std::same_as<T, std::string_view> || std::same_as<T, const char*>) {
        if (key == "role") status.role = value;
      } else if constexpr (std::integral<T> || is_a<T, Strong>) {
        if (key == "term") status.term = number_of(value);
        if (key == "commit") status.commit = number_of(value);
      }
    };
    Own::fields(own, note);
    if constexpr (requires { own.role(); }) {
      static_assert(!std::same_as<std::decay_t<decltype(own.role())>, std::string>,
                    "role() returns a LOCKSTEP_ENUM, or a string literal as std::string_view");
      note("role", own.role());
    }
    return status;
  }

  [[nodiscard]] std::string state_text() const override {
    return author::with_machine(machine, [](const auto& own) { return author::display(own); });
  }

  [[nodiscard]] std::string field(const std::string& wanted) const override {
    std::optional<std::string> shown;
    author::with_machine(machine, [&]<class Own>(const Own& own) {
      Own::fields(own, [&]<class T>(std::string_view key, const T& value) {
        if (key == wanted) shown = Time<T> ? author::json_of(value) : author::display(value);
      });
      if (shown || !has_kinds<M>) return;
      throw hosted::MachineFailed(hosted::machine_failure,
                                  "the kind '" + std::string(Own::name) + "' has no field '" +
                                      wanted + "'; name the nodes in the assertion");
    });
    return shown.value_or("");
  }

  [[nodiscard]] RecordSeq released() const override {
    return author::with_machine(machine, [](const auto& own) -> RecordSeq {
      if constexpr (requires { own.released(); }) return own.released();
      return {};
    });
  }

  [[nodiscard]] std::unique_ptr<hosted::Machine> clone() const override {
    return std::make_unique<Adapter>(machine, after_step_);
  }
  [[nodiscard]] bool equals(const hosted::Machine& other) const override {
    return machine == static_cast<const Adapter&>(other).machine;
  }

  M machine;
  // The latest step, for the invariants.
  bool stepped = false;
  Event<A> event;
  Effects<A> effects;

 private:
  using Payload = hosted::Payload;
  using Timer = typename A::Timer;

  std::shared_ptr<const Checks::Hooks> after_step_;

  template <class T>
  static std::uint64_t number_of(T value) {
    if constexpr (std::integral<T>) {
      return static_cast<std::uint64_t>(value);
    } else {
      return value.value();
    }
  }

  // Returns false for a message that a fault has made unreadable, which is then ignored.
  bool decode(const hosted::Event& erased) {
    try {
      visit_inline([this](const auto& one) { this->set_event(one); }, erased);
      return true;
    } catch (const Mismatch&) {
      if (std::holds_alternative<Received<Payload>>(erased)) return false;
      throw;
    }
  }

  void set_event(const auto& erased) { event = typed(erased); }

  // Most events are messages, so these are read in place.
  void set_event(const Received<Payload>& erased) {
    using Arrival = Received<typename A::Message>;
    Arrival* received = Variant<typename A::Message> ? std::get_if<Arrival>(&event) : nullptr;
    if (received == nullptr) received = &event.template emplace<Arrival>();
    received->from = erased.from;
    author::read_payload(erased.message, received->message);
  }

  void append_effects(hosted::Effects& out) const {
    using Sent = Send<typename A::Message>;
    const Sent* previous = nullptr;
    for (const auto& effect : effects) {
      visit_inline(
          [&]<class T>(const T& one) {
            if constexpr (std::same_as<T, Sent>) {
              append_message(one, previous && author::same_json(previous->message, one.message),
                             out);
            } else {
              out.emplace_back(erase(one));
            }
          },
          effect);
      previous = std::get_if<Sent>(&effect);
    }
  }
  static void append_message(const Send<typename A::Message>& send, bool repeats,
                             hosted::Effects& out) {
    const auto last = [&]() -> Send<Payload>& { return std::get<Send<Payload>>(out.back()); };
    if (repeats) {
      out.emplace_back(std::as_const(last()));
    } else {
      out.emplace_back(std::in_place_type<Send<Payload>>);
      author::write_payload(send.message, last().message);
    }
    last().to = send.to;
  }

  static Started<typename A::Record> typed(const Started<Payload>& started) {
    Started<typename A::Record> result;
    for (const Payload& record : started.records)
      result.records.push_back(value_of<typename A::Record>(record));
    return result;
  }
  static Requested<typename A::Request> typed(const Requested<Payload>& requested) {
    // A protocol's own clients may wrap their requests in a type that scenarios cannot name.
    if constexpr (requires { std::declval<typename A::ClientRequest>().request(); }) {
      if (requested.request.type == A::ClientRequest::name)
        return {requested.id, value_of<typename A::ClientRequest>(requested.request).request()};
    }
    return {requested.id, value_of<typename A::Request>(requested.request)};
  }
  static TimerFired<Timer> typed(const TimerFired<hosted::Timer>& fired) {
    if constexpr (DescribedEnum<Timer>) {
      const JsonTree label{JsonTree::Kind::text, {}, fired.timer.label, {}};
      return {static_cast<Timer>(read_choice(label, enumerators<Timer>())), fired.epoch};
    } else {
      return {value_of<Timer>(payload_of_timer(fired.timer)), fired.epoch};
    }
  }
  static Persisted typed(const Persisted& persisted) { return persisted; }
  static Sampled typed(const Sampled& sampled) { return sampled; }

  static hosted::Timer label_of(const Timer& timer) {
    if constexpr (DescribedEnum<Timer>) {
      return {std::string(name_of(timer))};
    } else {
      return timer_of_payload(author::payload_of(timer));
    }
  }
  static SetTimer<hosted::Timer> erase(const SetTimer<Timer>& set) {
    return {label_of(set.timer), set.epoch, set.at};
  }
  static CancelTimer<hosted::Timer> erase(const CancelTimer<Timer>& cancel) {
    return {label_of(cancel.timer)};
  }
  static Persist<Payload> erase(const Persist<typename A::Record>& persist) {
    check(!persist.records.empty(), "a Persist effect has at least one record");
    Persist<Payload> result;
    for (const auto& record : persist.records) result.records.push_back(author::payload_of(record));
    return result;
  }
  static Answer<Payload> erase(const Answer<typename A::Reply>& answer) {
    return {answer.id, author::payload_of(answer.reply)};
  }
  static Notify<Payload> erase(const Notify<typename A::Notice>& notify) {
    return {author::payload_of(notify.notice)};
  }
};

}  // namespace lockstep::author
