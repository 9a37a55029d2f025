// The operations and replies of a register or a key-value store (docs/reference/services.md), and
// the adapters for an author's own model and client.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <stdexcept>
#include <string>
#include <variant>

#include "core/base/fields.hpp"
#include "sim/hosted/author/cluster.hpp"
#include "sim/hosted/author/description.hpp"

namespace lockstep::service {
inline namespace built_in {

struct Found {
  std::optional<std::string> value = {};  // none if the key is absent
  LOCKSTEP_FIELDS(Found, value);
};
struct Done {
  LOCKSTEP_FIELDS(Done);
};
struct Swapped {
  bool swapped = false;
  LOCKSTEP_FIELDS(Swapped, swapped);
};
// This attempt has no effect. The client tries `to`, or with `nobody` another node.
struct Redirect {
  NodeId to = {};
  LOCKSTEP_FIELDS(Redirect, to);
};
using Reply = std::variant<Found, Done, Swapped, Redirect>;

using Store = std::map<std::string, std::string>;

// `client` and `serial` identify an operation, and are the same in each retry.
struct Get {
  std::string key;
  std::uint64_t client = 0, serial = 0;
  LOCKSTEP_FIELDS(Get, key, client, serial);
  [[nodiscard]] Found apply(const Store& store) const {
    const auto entry = store.find(key);
    return entry == store.end() ? Found{} : Found{entry->second};
  }
};
struct Put {
  std::string key, value;
  std::uint64_t client = 0, serial = 0;
  LOCKSTEP_FIELDS(Put, key, value, client, serial);
  Done apply(Store& store) const {
    store[key] = value;
    return {};
  }
};
struct Cas {
  std::string key;
  std::optional<std::string> expected;  // none: the key must be absent
  std::string value;
  std::uint64_t client = 0, serial = 0;
  LOCKSTEP_FIELDS(Cas, key, expected, value, client, serial);
  Swapped apply(Store& store) const {
    const bool matches = Get{key}.apply(store).value == expected;
    if (matches) store[key] = value;
    return {matches};
  }
};
struct Delete {
  std::string key;
  std::uint64_t client = 0, serial = 0;
  LOCKSTEP_FIELDS(Delete, key, client, serial);
  Done apply(Store& store) const {
    store.erase(key);
    return {};
  }
};
struct Append {
  std::string key, value;
  std::uint64_t client = 0, serial = 0;
  LOCKSTEP_FIELDS(Append, key, value, client, serial);
  Done apply(Store& store) const {
    store[key] += value;
    return {};
  }
};
using Operation = std::variant<Get, Put, Cas, Delete, Append>;

}  // namespace built_in
}  // namespace lockstep::service

namespace lockstep::author {

template <class... Operations>
[[nodiscard]] hosted::Service service_of(hosted::Service::Kind kind) {
  static_assert(sizeof...(Operations) > 0, "list the operations as template arguments");
  hosted::Service declared{.kind = kind};
  const auto add = [&]<class T>(const T& operation) {
    declared.operations.push_back({std::string(T::name)});
    T::fields(operation, [&]<class Argument>(std::string_view key, const Argument&) {
      add_argument<Argument>(key, declared.operations.back());
    });
  };
  (for_each_type<Operations>(add), ...);
  return declared;
}

template <class Model, class Operation>
concept ReadOf = requires(const Model& model, const Operation& operation) {
  model.apply(operation);
};

template <class Model, class... Operations>
[[nodiscard]] hosted::Service modelled_service() {
  static_assert(Described<Model>, "add LOCKSTEP_FIELDS with all members to the model");
  hosted::Service declared = service_of<Operations...>(hosted::Service::Kind::custom);
  const auto add_read = [&]<class T>(const T&) {
    if (ReadOf<Model, T>) declared.reads.emplace_back(T::name);
  };
  (for_each_type<Operations>(add_read), ...);
  declared.initial_state = author::json_of(Model{});
  declared.apply = [](std::string& state, const hosted::Payload& request) {
    try {
      auto model = value_of<Model>({std::string(Model::name), state});
      hosted::Payload reply;
      const auto apply = [&]<class T>(const T&) {
        if (T::name == request.type) reply = author::payload_of(model.apply(value_of<T>(request)));
      };
      (for_each_type<Operations>(apply), ...);
      state = author::json_of(model);
      if constexpr (std::equality_comparable<Model>) {
        if (model != value_of<Model>({std::string(Model::name), state}))
          throw std::logic_error(
              "a member would be lost between operations; list all members of "
              "the model and of its parts in LOCKSTEP_FIELDS");
      }
      return reply;
    } catch (const std::exception& error) {
      fail("threw an exception", error);
    }
  };
  return declared;
}

template <class Client>
[[nodiscard]] std::unique_ptr<hosted::Session> open_clients(const hosted::SessionOptions& options) {
  auto session = std::make_unique<TypedSession<Client>>(Checks(), options.nodes);
  session->scenario = options.scenario;
  return session;
}

}  // namespace lockstep::author
