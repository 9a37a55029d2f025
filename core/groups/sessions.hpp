// Sessions: what one group knows of clients' sessions, so that a write takes effect once although
// its key moves between the attempts.
//
// Ids come from one log, and ascend; a group learns of a session with its first write. Each answer
// is kept with a key of its operation, the one by which the operation is routed, and goes where
// that key goes. Sessions end in the order of their ids, so that "has ended" is one number which
// can travel as well: a group that forgot a session's answers must not hand over a key to one that
// still takes the session for whole.
#pragma once

#include <compare>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "core/groups/keys.hpp"
#include "core/kv/protocol.hpp"

namespace lockstep::groups {

// The same in every replica of a group: they decide what an entry does.
struct SessionLimits {
  std::uint32_t sessions = 65536;
  std::uint64_t answer_bytes = std::uint64_t{16} * 1024 * 1024;
  friend bool operator==(const SessionLimits&, const SessionLimits&) = default;
};

// A client that brings its own session has it under its token, and reads no other one's answers.
struct SessionName {
  kv::SessionId id;
  kv::TokenId owner = kv::the_members;
  static constexpr std::string_view name = "session_name";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("id", self.id);
    visit("owner", self.owner);
  }
  friend bool operator==(const SessionName&, const SessionName&) = default;
  friend std::strong_ordering operator<=>(const SessionName&, const SessionName&) = default;
};
[[nodiscard]] SessionName session_of(const kv::ClientRequest& request);

// Takes the place of a result that was dropped for its size. No write has this result.
using DroppedResult = kv::Missing;
// Whether room for this write's result is made by dropping results instead of ending sessions.
// Entries from before one_store_level, which have no budget, must replay as they did then.
[[nodiscard]] bool may_drop_results(const kv::ClientRequest& request);
[[nodiscard]] std::uint64_t weight_of(std::string_view key, const kv::Result& result);

struct KeptAnswer {
  std::string key;
  kv::Result result;
  static constexpr std::string_view name = "kept_answer";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("key", self.key);
    visit("result", self.result);
  }
  friend bool operator==(const KeptAnswer&, const KeptAnswer&) = default;
};

struct Session {
  kv::Serial acknowledged_below;
  FlatMap<kv::Serial, KeptAnswer> answers;  // none below that
  static constexpr std::string_view name = "session";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("acknowledged_below", self.acknowledged_below);
    visit("answers", self.answers);
  }
  friend bool operator==(const Session&, const Session&) = default;
};

struct Sessions {
  kv::SessionId ended;  // this one and all below it
  FlatMap<SessionName, Session> open;
  std::uint64_t bytes = 0;  // about what the answers take
  static constexpr std::string_view name = "sessions";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("ended", self.ended);
    visit("open", self.open);
    visit("bytes", self.bytes);
  }
  friend bool operator==(const Sessions&, const Sessions&) = default;

  // Completed, Stale or SessionExpired; nothing where the request is new.
  [[nodiscard]] std::optional<kv::Reply> recall(const kv::ClientRequest& request) const;
  // Does nothing where recall() has an answer.
  void remember(const kv::ClientRequest& request, KeptAnswer answer);

  // All that a group has to know which takes the range over.
  [[nodiscard]] Sessions of(const KeyRange& range) const;
  void absorb(const Sessions& other);
  void drop(const KeyRange& range);
  // Drops the largest results until the answers take `limit` bytes or only small ones are left.
  // A retry of such a write is Stale.
  void drop_results(std::uint64_t limit);
  // Ends the oldest sessions until the rest is within the limits.
  void trim(const SessionLimits& limits);

 private:
  void acknowledge(Session& session, kv::Serial below);
  void keep(Session& session, kv::Serial serial, KeptAnswer answer);
  void end_up_to(kv::SessionId last);
};

}  // namespace lockstep::groups
