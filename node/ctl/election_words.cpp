// `lockstepctl election …`.
#include "node/ctl/words.hpp"

namespace lockstep::ctl {
namespace {

Word election_part(const char* name, const char* what, const Common& common,
                   int (*act)(const Common&)) {
  Word word(name, what);
  asks_servers(word, common, [&common, act] { return act(common); });
  return word;
}

Word start_word(const Common& common) {
  Word word("start", "Make a server stand, unless it hears a leader");
  auto& server = word.keep<std::string>();
  word.argument("SERVER", server, server_meaning);
  asks_servers(word, common, [&] { return election_start(common, server); });
  return word;
}

Word guard_word(const Common& common) {
  struct Words {
    std::string key, value;
  };
  Word word("guard", "Write a guarded value, as the leader");
  auto& words = word.keep<Words>();
  word.argument("KEY", words.key, "which");
  word.argument("VALUE", words.value, "- reads it from stdin");
  asks_servers(word, common,
               [&] { return election_guard(common, words.key, value_of(words.value)); });
  return word;
}

Word unguard_word(const Common& common) {
  Word word("unguard", "Delete a guarded value, as the leader");
  auto& key = word.keep<std::string>();
  word.argument("KEY", key, "which");
  asks_servers(word, common, [&] { return election_guard(common, key, std::nullopt); });
  return word;
}

Word guarded_word(const Common& common) {
  Word word("guarded", "List the guarded values, each with its token");
  auto& prefix = word.keep<std::optional<std::string>>();
  word.argument("[PREFIX]", prefix, "only keys that begin so");
  asks_servers(word, common, [&] { return election_guarded(common, prefix.value_or("")); });
  return word;
}

Word vitals_word(const Common& common) {
  struct Words {
    std::string server;
    std::vector<std::string> vitals;
  };
  Word word("vitals", "Say what a server is to count instead of what it measures");
  auto& words = word.keep<Words>();
  word.argument("SERVER", words.server, server_meaning);
  word.argument("VITALS", words.vitals, "cpu=0.9 …; cpu=null measures it again");
  asks_servers(word, common, [&] { return election_vitals(common, words.server, words.vitals); });
  return word;
}

}  // namespace

Word election_word(const Common& common) {
  Word election("election", "Who acts on guarded resources");
  election.words = {
      election_part("status", "What every member says of it", common, election_status),
      election_part("events", "What the members saw and did, in the order of their clocks", common,
                    election_events),
      start_word(common),
      election_part("hand-over", "Let the leader resign in favour of the fittest other member",
                    common, election_hand_over),
      guard_word(common),
      unguard_word(common),
      guarded_word(common),
      vitals_word(common)};
  return election;
}

}  // namespace lockstep::ctl
