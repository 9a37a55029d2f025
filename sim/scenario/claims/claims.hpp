// What a scenario claims of figures, states and answers; docs/reference/assertions.md says how it
// is written.
#pragma once

#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "core/base/strong.hpp"
#include "core/base/time.hpp"
#include "sim/scenario/claims/limit.hpp"

namespace lockstep::sim {

using NamedLimits = std::vector<std::pair<std::string, Limit>>;

struct FieldClaim {
  enum class Test : std::uint8_t { limit, equal, unequal, same };  // same: at all of the nodes
  std::string field;                                               // "term", "store.x"
  Test test = Test::equal;
  Limit limit = {};
  std::string text = {};
};

struct NodesClaim {
  enum class Who : std::uint8_t { named, all, any, leader };
  Who who = Who::named;
  std::vector<NodeId> nodes;  // named, sorted
  std::vector<FieldClaim> fields;
};

// All of its parts hold together from `from` to `until`, or never then.
struct StateClaim {
  bool never = false;
  std::optional<Instant> from, until;  // none: the end of the run, whenever that is
  std::vector<NodesClaim> parts;
  std::string text;  // where it stands, and what it says
  std::string path = {};
};

// Of the operations that a client asks for at that instant.
struct AnswerClaim {
  NodeId client;
  Instant at;
  std::vector<std::string> ends;                    // one of these
  std::optional<std::optional<std::string>> reads;  // a value, or that there is none
  std::optional<bool> swaps;
  std::optional<Limit> takes;
  std::string text;
  std::string path = {};
};

struct RunClaims {
  NamedLimits figures;
  NamedLimits messages;  // sent, by kind
  std::vector<StateClaim> states;
  std::vector<std::string> unseen;  // witnesses
  std::vector<AnswerClaim> answers;
  std::optional<Duration> recovers_each_within;
};

// A statistic over the runs of each of these points, or over all of them together.
struct SweepClaim {
  std::string column;              // of runs.csv; each run gives its number there, or
  std::optional<Limit> counts;     // 1 where this admits it and 0 elsewhere, or
  std::string rule;                // 1 where this broke
  std::optional<double> quantile;  // none: the mean
  Limit is;
  std::vector<std::size_t> points;
  bool pooled = false;
  std::string text;
};
inline constexpr std::string_view witness_column = "saw_";  // and its name

// The keys of "expect" that these are read from.
inline constexpr const char* keys_of_run_claims[] = {"figures", "messages", "states",
                                                     "never",   "answers",  "recovers_each_within"};

// A claim that does not hold is a violation of a rule whose name begins so.
[[nodiscard]] inline bool is_of_claim(std::string_view rule) {
  return rule.starts_with("expected ");
}

}  // namespace lockstep::sim
