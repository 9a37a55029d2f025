// `lockstepctl election …`.
#include "node/cmd/lockstepctl/words.hpp"

namespace lockstep::ctl {
namespace {

Word election_service(const char* name, const char* what, const Common& common,
                      int (*act)(const Common&)) {
  Word word(name, what);
  asks_servers(word, common, [&common, act] { return act(common); });
  return word;
}

Word start_word(const Common& common) {
  Word word("start", "Make a server start an election, unless it is in contact with a leader");
  auto& server = word.keep<std::string>();
  word.argument("SERVER", server, server_meaning);
  asks_servers(word, common, [&] { return election_start(common, server); });
  return word;
}

Word guard_word(const Common& common) {
  struct Words {
    std::string key, value;
  };
  Word word("guard", "Write a guarded value through the elected leader");
  auto& words = word.keep<Words>();
  word.argument("KEY", words.key, "Key to write");
  word.argument("VALUE", words.value, "Value to write; - reads it from stdin");
  asks_servers(word, common,
               [&] { return election_guard(common, words.key, value_of(words.value)); });
  return word;
}

Word unguard_word(const Common& common) {
  Word word("unguard", "Delete a guarded value through the elected leader");
  auto& key = word.keep<std::string>();
  word.argument("KEY", key, "Key to delete");
  asks_servers(word, common, [&] { return election_guard(common, key, std::nullopt); });
  return word;
}

Word guarded_word(const Common& common) {
  Word word("guarded", "List the guarded values with their fencing tokens");
  auto& prefix = word.keep<std::optional<std::string>>();
  word.argument("[PREFIX]", prefix, "List only keys with this prefix");
  asks_servers(word, common, [&] { return election_guarded(common, prefix.value_or("")); });
  return word;
}

Word vitals_word(const Common& common) {
  struct Words {
    std::string server;
    std::vector<std::string> vitals;
  };
  Word word("vitals", "Override the health metrics that a server uses for its election score");
  auto& words = word.keep<Words>();
  word.argument("SERVER", words.server, server_meaning);
  word.argument("VITALS", words.vitals,
                "Overrides such as cpu=0.9; cpu=null returns to the measured value");
  asks_servers(word, common, [&] { return election_vitals(common, words.server, words.vitals); });
  return word;
}

}  // namespace

Word election_word(const Common& common) {
  Word election("election",
                "Inspect and control the score-based leader election and its guarded values");
  election.words = {
      election_service("status", "Show each member's view of the election", common,
                       election_status),
      election_service("events",
                       "Print the election events of all members, ordered by their clocks", common,
                       election_events),
      start_word(common),
      election_service("hand-over",
                       "Make the leader resign in favour of the other member with the best score",
                       common, election_hand_over),
      guard_word(common),
      unguard_word(common),
      guarded_word(common),
      vitals_word(common)};
  return election;
}

}  // namespace lockstep::ctl
