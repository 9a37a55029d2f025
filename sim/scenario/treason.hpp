// What an adversary does with the messages of a node that was given to it. Strategies are data: a
// list of them, each applied in turn to every message the node sends to another node.
#pragma once

#include <cstdint>
#include <initializer_list>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/base/ratio.hpp"
#include "core/base/strong.hpp"

namespace lockstep::sim {

// A number of messages. Programs for release 18bf908 write Treason{kind, {nodes}}, so this type
// also accepts a list of nodes, which becomes the default of Treason::to.
class MessageLimit {
 public:
  MessageLimit() = default;
  MessageLimit(std::uint32_t count) : count_(count) {}
  MessageLimit(std::initializer_list<NodeId> receivers) : receivers_(receivers) {}
  MessageLimit(std::vector<NodeId> receivers) : receivers_(std::move(receivers)) {}

  operator std::uint32_t&() { return count_; }
  operator std::uint32_t() const { return count_; }
  [[nodiscard]] const std::vector<NodeId>& receivers() const { return receivers_; }

 private:
  std::uint32_t count_ = UINT32_MAX;
  std::vector<NodeId> receivers_;
};

struct Treason {
  // silent: it does not leave. lie: a field of it is changed, or it becomes a message of another
  // name with what fields they share. equivocate: a field is changed otherwise for every receiver.
  // replay: one it sent before, to anybody, leaves as well. forge: it names another sender.
  // collude: every other faulty node sends it as well.
  enum class Kind : std::uint8_t { silent, lie, equivocate, replay, forge, collude };
  Kind kind = Kind::silent;
  MessageLimit times = {};  // it ends when it has affected this many messages
  // Which messages: those to these nodes (none: to all), of this name (empty: of all), and of them
  // those that the ratio picks.
  std::vector<NodeId> to = times.receivers();
  std::string message;
  Ratio ratio{1, 1};
  // lie: "term", "entries.term"; a number is set or added to, held within its type; to a text the
  // amount is appended. equivocate: the amount times the receiver's number is added.
  std::string field;
  bool set = false;
  std::int64_t amount = 0;
  std::string as;  // lie: the name of the other message
  NodeId sender;   // forge

  // The remaining members are for protocols with a Byzantine declaration (sim/world/byzantine).
  bool needs_declaration = false;  // the scenario sets one of them, or names a client
  bool sign = true;
  std::string phase = {};
  std::vector<std::vector<NodeId>> camps = {};
  std::vector<std::string> values = {};   // JSON: one for a lie, or one for each camp
  std::size_t heard = 0;                  // use the nth latest other value of this field; from 1
  std::optional<std::size_t> keep = {};   // shorten a list to this length
  std::optional<std::int64_t> item = {};  // change one occurrence: 0 is the first, -1 the last
};
constexpr std::string_view name_of(Treason::Kind kind) {
  switch (kind) {
    case Treason::Kind::silent: return "silent";
    case Treason::Kind::lie: return "lie";
    case Treason::Kind::equivocate: return "equivocate";
    case Treason::Kind::replay: return "replay";
    case Treason::Kind::forge: return "forge";
    case Treason::Kind::collude: return "collude";
  }
  return "?";
}

}  // namespace lockstep::sim
