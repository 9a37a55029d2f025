// An author's protocol: the type of its state machine, its invariants and its fuzzer settings.
#pragma once

#include <algorithm>
#include <stdexcept>
#include <string>
#include <utility>
#include <vector>

#include "sim/hosted/author/adversary.hpp"
#include "sim/hosted/author/checks.hpp"
#include "sim/hosted/author/cluster.hpp"
#include "sim/hosted/author/description.hpp"
#include "sim/hosted/author/optional_members.hpp"
#include "sim/hosted/author/primitives.hpp"
#include "sim/hosted/author/prototypes.hpp"
#include "sim/hosted/author/resign.hpp"
#include "sim/hosted/author/service.hpp"
#include "sim/hosted/author/standard_types.hpp"
#include "sim/hosted/author/unlisted_members.hpp"
#include "sim/hosted/author/wire_layout.hpp"
#include "sim/hosted/service/declaration.hpp"

namespace lockstep {

// Each check is a function of a `const Cluster<M>&`. Every run gets its own copy of the function,
// so a mutable lambda can keep state in the variables that it captures by value.
template <class M>
class Protocol {
  static_assert(Described<M>, "add LOCKSTEP_FIELDS to the state machine");
  static_assert(std::copyable<M> && std::equality_comparable<M>,
                "all members of a state machine must support copying, assignment and ==");
  static_assert(!std::copyable<M> || !std::equality_comparable<M> || Machine<M>,
                "a state machine needs a member type Alphabet, and "
                "void step(Instant, const Event<Alphabet>&, Effects<Alphabet>&)");
  static_assert(sizeof(author::ConstructorCheck<M>) > 0);
  using Config = typename author::ConfigOf<M>::type;

 public:
  // Scenarios name the protocol in their key `protocol`.
  explicit Protocol(const std::string& name) : declared_(name) {
    author::describe<M>(declared_);
    declared_.description.wire_layouts = author::LayoutWriter::layouts_of<typename M::Alphabet>();
    declared_.description.warnings = author::UnlistedMembers::warnings_for<typename M::Alphabet>();
    declared_.open = [](const author::Checks& checks, std::uint32_t nodes) {
      return std::unique_ptr<hosted::Session>(new author::TypedSession<M>(checks, nodes));
    };
    declared_.check_request = [](const hosted::Payload& request) {
      (void)author::value_of<typename M::Alphabet::Request>(request);
    };
    validate([](const Config&, std::uint32_t) { return ""; });
  }

  // Fails to compile unless the state machine has exactly these optional members, so that a
  // misspelt member is not ignored.
  template <author::Has... members>
  void optional_members() const {
    author::check_optional_members<M, members...>();
  }

  // An invariant returns whether it holds, or a description of its violation ("" if it holds).
  // Safety: checked after every step and every crash.
  void always(std::string name, auto invariant) {
    // A std::function or a shared pointer can hide a memory behind a const call.
    if (!std::is_invocable_v<const decltype(invariant)&, const Cluster<M>&> ||
        !std::is_trivially_destructible_v<decltype(invariant)>)
      declared_.checks.stateful.push_back(name);
    declared_.checks.always.emplace_back(std::move(name), erase<std::string>(invariant));
  }
  // An invariant with a memory that `lockstep explore` can compare. `state` lists all its members
  // in LOCKSTEP_FIELDS. Its observe(node, machine, event, effects) is called after every step, and
  // returns a description of the violation or "". It may take the time of the run before `node`.
  void monitor(std::string name, Described auto state) {
    const auto known = std::make_shared<std::map<std::string, std::vector<decltype(state)>>>();
    declared_.checks.monitors.emplace_back(
        std::move(name), [state, known](const void* erased) mutable -> std::string {
          if (erased == nullptr) return identify(state, *known);
          const auto& last = *static_cast<const Cluster<M>*>(erased);
          const M& machine = *last.running.at(last.node);
          if constexpr (requires { state.observe(last.node, machine, last.event, last.effects); }) {
            return state.observe(last.node, machine, last.event, last.effects);
          } else {
            return state.observe(last.now, last.node, machine, last.event, last.effects);
          }
        });
  }
  // Liveness: must hold from `expect.recovers_within` after the last fault or request.
  void eventually(std::string name, auto invariant) {
    declared_.checks.eventually.emplace_back(std::move(name), erase<std::string>(invariant));
  }
  // Checked once, when the run ends.
  void at_end(std::string name, auto invariant) {
    declared_.checks.at_end.emplace_back(std::move(name), erase<std::string>(invariant));
  }

  // Adds a ConsensusCheck, LogCheck, ElectionCheck, BroadcastCheck or RaftCheck.
  void check(const auto& ready_made) {
    author::add_check<typename M::Alphabet::Notice>(declared_.description, ready_made);
  }
  // A node's messages to itself arrive at once, and meet no fault of the network.
  void local_delivery() { declared_.description.local_delivery = true; }
  // Nodes talk over connections (docs/reference/libraries.md). Returns the settings.
  hosted::ConnectionSettings& connections() {
    require_request<standard::Connected>();
    require_request<standard::Disconnected>();
    return declared_.description.connections.emplace();
  }
  // The fuzzer generates these requests, from the namespace `standard`, as an operator would.
  template <class... Requests>
  void administration() {
    (require_request<Requests>(), ...);
    declared_.description.administration = {std::string(Requests::name)...};
  }
  // Counts every message as its JSON, whatever bytes it holds or size it declares.
  void json_wire_sizes() { declared_.description.wire_layouts = nullptr; }
  // The same, except for these types of message, request or reply.
  template <class First, class... Others>
  void json_wire_sizes() {
    declared_.description.wire_layouts =
        author::LayoutWriter::layouts_of_types<std::variant<First, Others...>>();
  }

  // A coverage condition for `expect.sometimes`. It is met if it is true after some step.
  void sometimes(std::string name, auto condition) {
    declared_.checks.sometimes.emplace_back(std::move(name), erase<bool>(condition));
  }
  // A number for results and sweeps, computed when the run ends.
  void metric(std::string name, std::string meaning, auto value) {
    declared_.description.metrics.emplace_back(name, std::move(meaning));
    declared_.checks.metrics.emplace_back(std::move(name), erase<double>(value));
  }
  // A metric that needs no history. Each run calls observe(cluster) on its own copy of `state`
  // after every step, and value(cluster) at the end. If the state has is_lower_bound(cluster), the
  // value is a lower bound when that returns true, and when the run ends in an outage.
  template <class State>
  void running_metric(std::string name, std::string meaning, State state) {
    declared_.description.metrics.emplace_back(name, std::move(meaning));
    const auto observing = [&state](auto result) {
      return [state, result](const void* erased, bool ended) mutable {
        const auto& cluster = *static_cast<const Cluster<M>*>(erased);
        if (ended) return static_cast<double>(std::invoke(result, state, cluster));
        state.observe(cluster);
        return 0.0;
      };
    };
    if constexpr (requires { &State::is_lower_bound; })
      declared_.checks.intervals.emplace_back(name, observing(&State::is_lower_bound));
    declared_.checks.running_metrics.emplace_back(
        std::move(name),
        observing([](State& own, const Cluster<M>& cluster) { return own.value(cluster); }));
  }
  // A metric with many values: `samples(cluster)` returns a range of numbers when the run ends.
  void distribution(std::string name, std::string meaning, auto samples) {
    declared_.description.distributions.emplace_back(name, std::move(meaning));
    declared_.checks.distributions.emplace_back(
        std::move(name), [samples](const void* erased) mutable {
          std::vector<double> values;
          for (const auto& one : samples(*static_cast<const Cluster<M>*>(erased)))
            values.push_back(static_cast<double>(one));
          return values;
        });
  }
  // Limits a Cluster's requests, replies and notices to those of the latest step.
  void discard_history() { declared_.checks.keeps_history = false; }

  // The settings of one kind of a Protocol<author::Kinds<...>>.
  template <class Kind>
  [[nodiscard]] hosted::MachineKind& kind() {
    static_assert(author::has_kinds<M>, "declare the protocol as Protocol<author::Kinds<...>>");
    auto& kinds = declared_.description.kinds;
    const auto found = std::ranges::find(kinds, Kind::name, &hosted::MachineKind::name);
    if (found == kinds.end())
      throw std::invalid_argument("add '" + std::string(Kind::name) + "' to author::Kinds<...>");
    return *found;
  }
  // Calls this member at the end of each step of its machine. Its effects belong to the step.
  template <class Kind>
  void after_step(void (Kind::*hook)(Instant, Effects<typename M::Alphabet>&)) {
    auto& shared = declared_.checks.after_step;
    author::Checks::Hooks hooks = shared ? *shared : author::Checks::Hooks();
    hooks.emplace_back([hook](void* node, Instant now, void* effects) {
      if (Kind* const own = author::as_kind<Kind>(*static_cast<M*>(node)))
        (own->*hook)(now, *static_cast<Effects<typename M::Alphabet>*>(effects));
    });
    shared = std::make_shared<author::Checks::Hooks>(std::move(hooks));
  }

  // `error_of(config, nodes)` returns why a scenario is rejected, or "".
  void validate(auto error_of) {
    declared_.config_error = [error_of](const std::string& json, std::uint32_t nodes) {
      return std::string(
          error_of(author::value_of<Config>({std::string(Config::name), json}), nodes));
    };
  }
  // The values of role(), if that returns text.
  void roles(std::vector<std::string> names) { declared_.description.roles = std::move(names); }

  // Declares the protocol Byzantine (docs/reference/byzantine.md), and returns the declaration for
  // further settings. `position(message)` returns a byzantine::Position. `repair(message, keys)`
  // runs after a traitor has changed a message, and before the message is signed again.
  byzantine::Declaration& byzantine(auto position, auto repair) {
    using Message = typename M::Alphabet::Message;
    const auto declaration = std::make_shared<byzantine::Declaration>();
    const auto guarded = [position](const auto& message) -> byzantine::Position {
      try {
        return position(message());
      } catch (const std::exception& error) {
        author::fail("the position of a message threw an exception", error);
      }
    };
    byzantine::TypedPosition typed;
    typed.of_payload = [guarded](const hosted::Payload& payload) {
      return guarded([&] { return author::value_of<Message>(payload); });
    };
    if constexpr (std::invocable<const decltype(position)&, const Message&>) {
      typed.of_typed = [guarded](const void* message) {
        return guarded([&]() -> const Message& { return *static_cast<const Message*>(message); });
      };
    }
    declaration->position = std::move(typed);
    declaration->resign = byzantine::resigner<Message>(repair);
    declaration->prototypes = author::PrototypeWriter::prototypes_of<Message>();
    using Reply = typename M::Alphabet::Reply;
    if constexpr (!std::same_as<Reply, Nothing>)
      declaration->resign_reply = byzantine::resigner<Reply>([](auto&, const auto&) {});
    author::for_each_type<typename M::Alphabet::Notice>(
        [&](const auto& notice) { declared_.notice_names.emplace_back(notice.name); });
    declared_.description.byzantine = declaration;
    return *declaration;
  }
  byzantine::Declaration& byzantine(auto position) {
    return this->byzantine(position, [](auto&, const auto&) {});
  }
  // `stakes_of(config, nodes)` returns the stake of each node as a std::vector<std::uint64_t>. The
  // faulty nodes then hold less than the declaration's `faulty_share`, however many they are.
  void stakes(auto stakes_of) {
    byzantine_declaration("stakes").stakes = [stakes_of](const std::string& json,
                                                         std::uint32_t nodes) {
      return stakes_of(author::value_of<Config>({std::string(Config::name), json}), nodes);
    };
  }
  // Adds an adversary for scenarios and campaigns (docs/reference/adversary.md). Each run gets its
  // own copy of `code`. Returns the settings.
  template <class Code>
  byzantine::NamedAdversary& adversary(std::string name, Code code) {
    using Typed = byzantine::TypedAdversary<typename M::Alphabet::Message, Code>;
    const auto make = [code](const sim::Scenario& scenario) {
      return std::make_shared<Typed>(code, scenario);
    };
    auto& adversaries = byzantine_declaration("adversary").adversaries;
    adversaries.push_back({std::move(name), false, make});
    return adversaries.back();
  }

  // These four give the protocol a workload, clients and a check of their history
  // (docs/reference/services.md), and return the declaration for further settings.
  template <class... Operations>
  hosted::Service& serves_register() {
    return serve(author::service_of<Operations...>(hosted::Service::Kind::single_register));
  }
  template <class... Operations>
  hosted::Service& serves_key_value_store() {
    return serve(author::service_of<Operations...>(hosted::Service::Kind::key_value));
  }
  // A set, a counter or transactions, with the operations of service::objects.
  template <class... Operations>
  hosted::Service& serves_object(hosted::Service::Object object) {
    hosted::Service& served =
        serve(author::service_of<Operations...>(hosted::Service::Kind::custom));
    served.object = object;
    return served;
  }
  // `model.apply(operation)` returns the reply. If it is const, the operation is a read.
  template <class Model, class... Operations>
  hosted::Service& serves() {
    return serve(author::modelled_service<Model, Operations...>());
  }
  // Replaces the standard client with a state machine whose requests are the operations.
  template <class Client>
  void client() {
    static_assert(Described<Client> && Machine<Client>,
                  "a client is a state machine with LOCKSTEP_FIELDS, like a node");
    static_assert(sizeof(author::ConstructorCheck<Client>) > 0);
    if (!declared_.description.service)
      throw std::invalid_argument("a client needs a service; declare that before calling client()");
    declared_.description.service->open_clients = author::open_clients<Client>;
  }

  [[nodiscard]] hosted::Fuzzing& fuzzing() { return declared_.description.fuzzing; }
  // Values from which the fuzzer picks a setting ("heartbeat") or an argument ("put.key"), as a
  // scenario writes them.
  void examples(std::string_view path, std::vector<std::string> values) {
    declared_.set_examples(path, std::move(values));
  }

  [[nodiscard]] std::shared_ptr<const author::Definition> definition() const {
    author::Declaration complete = declared_;
    hosted::complete_service(complete.description);
    if (const auto& all = complete.description.requests;
        all.size() > declared_.description.requests.size()) {
      throw std::invalid_argument("no node handles the operation '" + all.back().name +
                                  "'; add it to Alphabet::Request");
    }
    return author::define(complete);
  }

 private:
  byzantine::Declaration& byzantine_declaration(const std::string& caller) {
    if (!declared_.description.byzantine)
      throw std::invalid_argument("call byzantine() before " + caller + "()");
    return *std::const_pointer_cast<byzantine::Declaration>(declared_.description.byzantine);
  }

  template <class Request>
  static void require_request() {
    static_assert(std::constructible_from<typename M::Alphabet::Request, Request>,
                  "add the standard request to Alphabet::Request");
  }

  hosted::Service& serve(hosted::Service declared) {
    if (declared_.description.service)
      throw std::invalid_argument("the protocol declares two services; keep one");
    return declared_.description.service.emplace(std::move(declared));
  }

  // Members that are missing from LOCKSTEP_FIELDS must also keep a monitor's states apart.
  template <class State>
  static std::string identify(const State& state,
                              [[maybe_unused]] std::map<std::string, std::vector<State>>& known) {
    std::string key = author::json_of(state);
    if constexpr (std::equality_comparable<State>) {
      std::vector<State>& similar = known[key];
      const auto found = std::find(similar.begin(), similar.end(), state);
      key += std::to_string(found - similar.begin());
      if (found == similar.end()) similar.push_back(state);
    }
    return key;
  }

  template <class Result>
  static std::function<Result(const void*)> erase(auto function) {
    using Returned = std::decay_t<std::invoke_result_t<decltype(function)&, const Cluster<M>&>>;
    constexpr bool is_text = std::is_constructible_v<std::string, Returned>;
    static_assert(!std::same_as<Result, std::string> || std::same_as<Returned, bool> || is_text,
                  "an invariant returns a bool, or a description of its violation");
    static_assert(
        !std::same_as<Result, bool> || !(is_text || std::same_as<Returned, std::optional<bool>>),
        "a coverage condition returns a bool; a text or an optional bool would count as true");
    return [function](const void* cluster) mutable -> Result {
      auto result = function(*static_cast<const Cluster<M>*>(cluster));
      if constexpr (std::same_as<Result, std::string> && std::same_as<decltype(result), bool>) {
        return result ? "" : "the invariant does not hold";
      } else {
        return static_cast<Result>(std::move(result));
      }
    };
  }

  author::Declaration declared_;
};

}  // namespace lockstep
