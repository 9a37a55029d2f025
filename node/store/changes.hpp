// Changes: where the watches of a member get theirs from. What kv::Watches promises holds of each.
#pragma once

#include <functional>
#include <optional>
#include <utility>
#include <vector>

#include "core/kv/replica.hpp"
#include "core/kv/watches.hpp"

namespace lockstep::node {

class Changes {
 public:
  // Receives a position, too_old, or nothing if the keys are unavailable.
  using Start = std::function<void(std::optional<kv::Revision>)>;
  static constexpr kv::Revision too_old{~std::uint64_t{0}};

  Changes() = default;
  Changes(const Changes&) = delete;
  Changes& operator=(const Changes&) = delete;
  virtual ~Changes() = default;

  // Checks the position `after`, or finds the current one. `then` may be called at once.
  virtual void find_start(const kv::Span& span, std::optional<kv::Revision> after, Start then) = 0;
  // Whether the watch's keys have been unavailable for longer than an election takes.
  [[nodiscard]] virtual bool is_stalled(kv::WatchId /*id*/) const { return false; }
  // As far as is known without asking.
  [[nodiscard]] virtual bool is_forgotten(const kv::Span& span, kv::Revision after) const = 0;
  // Whether two watches that are told the same change are told it at the same address.
  [[nodiscard]] virtual bool are_shared() const = 0;

  virtual void add(kv::WatchId id, kv::Span span, kv::Revision after) = 0;
  virtual void remove(kv::WatchId id) = 0;
  [[nodiscard]] virtual kv::Revision position(kv::WatchId id) const = 0;
  [[nodiscard]] virtual std::vector<kv::WatchId> notice() = 0;
  [[nodiscard]] virtual kv::Watches::Next next(kv::WatchId id,
                                               std::vector<const kv::Change*>& changes) = 0;
};

// Those of this member's own store, which outlives it.
class OwnChanges final : public Changes {
 public:
  explicit OwnChanges(const kv::Replica& replica) : replica_(replica) {}

  void find_start(const kv::Span& span, std::optional<kv::Revision> after, Start then) override {
    // After a handover, the groups continue from the freeze.
    const kv::Handover& handover = replica_.store().handover();
    const kv::Revision now = handover.is_frozen() ? handover.frozen_at : replica_.applied();
    then(after && is_forgotten(span, *after) ? too_old : after.value_or(now));
  }
  [[nodiscard]] bool is_forgotten(const kv::Span& span, kv::Revision after) const override {
    return replica_.feed().is_too_old(span, after);
  }
  [[nodiscard]] bool are_shared() const override { return true; }
  void add(kv::WatchId id, kv::Span span, kv::Revision after) override {
    watches_.add(id, std::move(span), after);
  }
  void remove(kv::WatchId id) override { watches_.remove(id); }
  [[nodiscard]] kv::Revision position(kv::WatchId id) const override {
    return watches_.position(id);
  }
  [[nodiscard]] std::vector<kv::WatchId> notice() override {
    return watches_.notice(replica_.feed(), replica_.applied());
  }
  [[nodiscard]] kv::Watches::Next next(kv::WatchId id,
                                       std::vector<const kv::Change*>& changes) override {
    return watches_.next(id, replica_.feed(), changes);
  }

 private:
  const kv::Replica& replica_;
  kv::Watches watches_;
};

}  // namespace lockstep::node
