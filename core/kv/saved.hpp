// The state of a store in pieces, as a snapshot holds it.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "core/base/describe.hpp"
#include "core/base/time.hpp"
#include "core/kv/fences.hpp"
#include "core/kv/ids.hpp"
#include "core/kv/operation.hpp"
#include "core/raft/types.hpp"

namespace lockstep::kv {

// What a refused compare-and-set saw: the first bytes of a version of a value (versions.hpp).
struct Sight {
  std::uint64_t version = 0;
  std::uint64_t size = 0;
  static constexpr std::string_view name = "sight";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("version", self.version);
    visit("size", self.size);
  }
  friend bool operator==(const Sight&, const Sight&) = default;
};

// The answer to a write, for whoever asks again: its result without the value that a refused
// compare-and-set found; Missing: that found none.
struct KeptAnswer {
  Serial serial;
  std::variant<Done, Swapped, Missing, Sight, Issued, FencedOut> result;
  static constexpr std::string_view name = "kept_answer";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("serial", self.serial);
    visit("result", self.result);
  }
  friend bool operator==(const KeptAnswer&, const KeptAnswer&) = default;
};
struct Session {
  raft::LogIndex last_used;
  Serial acknowledged_below;
  // Serials ascend. Acknowledged ones may linger at the front until they are the larger half.
  std::vector<KeptAnswer> answers;
  std::optional<Duration> idle_since = {};  // the log's time at the first tick after its last use
  static constexpr std::string_view name = "session";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("last_used", self.last_used);
    visit("acknowledged_below", self.acknowledged_below);
    visit("answers", self.answers);
    visit("idle_since", self.idle_since);
  }
  friend bool operator==(const Session&, const Session&) = default;
};

struct SavedValue {
  std::string key, value;
  static constexpr std::string_view name = "saved_value";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("key", self.key);
    visit("value", self.value);
  }
  friend bool operator==(const SavedValue&, const SavedValue&) = default;
};
struct SavedSession {
  SessionId id;
  Session session;
  static constexpr std::string_view name = "saved_session";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("id", self.id);
    visit("session", self.session);
  }
  friend bool operator==(const SavedSession&, const SavedSession&) = default;
};
struct SavedVersion {
  std::uint64_t number = 0;
  std::string key;
  std::optional<std::string> text;  // none: it begins the value in the store
  std::uint64_t longest = 0;        // of its sights
  std::uint64_t sights = 0;         // 0: it is gone, and was the latest
  static constexpr std::string_view name = "saved_version";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("number", self.number);
    visit("key", self.key);
    visit("text", self.text);
    visit("longest", self.longest);
    visit("sights", self.sights);
  }
  friend bool operator==(const SavedVersion&, const SavedVersion&) = default;
};
struct SavedTime {
  Duration time;  // the log's
  static constexpr std::string_view name = "saved_time";
  static constexpr void fields(auto& self, auto&& visit) { visit("time", self.time); }
  friend bool operator==(const SavedTime&, const SavedTime&) = default;
};
struct GuardedValue {
  fencing::Token token;              // of the action that wrote it
  std::optional<std::string> value;  // none: deleted
  static constexpr std::string_view name = "guarded_value";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("token", self.token);
    visit("value", self.value);
  }
  friend bool operator==(const GuardedValue&, const GuardedValue&) = default;
};

struct SavedGuarded {
  std::string key;
  GuardedValue kept;
  static constexpr std::string_view name = "saved_guarded";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("key", self.key);
    visit("kept", self.kept);
  }
  friend bool operator==(const SavedGuarded&, const SavedGuarded&) = default;
};

// How far the guarded values of single members are taken over.
struct TakenOver {
  std::vector<NodeId> from;  // who has brought all; ascending
  bool ended = false;
  static constexpr std::string_view name = "taken_over";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("from", self.from);
    visit("ended", self.ended);
  }
  friend bool operator==(const TakenOver&, const TakenOver&) = default;
};

using Saved = std::variant<SavedValue, SavedSession, SavedVersion, SavedTime, Fences, SavedGuarded,
                           TakenOver>;

}  // namespace lockstep::kv
