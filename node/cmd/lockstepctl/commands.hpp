// What every command of lockstepctl knows, and the commands that share a word: `election …`,
// `messages …`, `files …`.
//
// Each answers the exit code. What is asked for goes to stdout, everything else to stderr.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "clients/cpp/place.hpp"
#include "core/base/time.hpp"

namespace lockstep::ctl {

struct Common {
  std::string servers;  // HOST:PORT,https://HOST:PORT,…
  node::Login login;
  bool json = false;
  Duration timeout = seconds(5);  // of an operation, and of looking for servers
};

// Of an election (docs/protocols/election.md).
int election_status(const Common& common);
int election_events(const Common& common);
int election_start(const Common& common, const std::string& target);  // an id or HOST:PORT
int election_hand_over(const Common& common);
// Without a value it is deleted.
int election_guard(const Common& common, const std::string& key,
                   const std::optional<std::string>& value);
int election_guarded(const Common& common, const std::string& prefix);
// `vitals`: "cpu=0.9", "load=null".
int election_vitals(const Common& common, const std::string& target,
                    const std::vector<std::string>& vitals);

// Of shared files (docs/protocols/file_sharing.md), each at one member.
struct FilesWords {
  std::uint32_t at = 0;  // its id; 0: the first of --servers that answers
  std::string text;      // a name, or words
  bool by_words = false, everywhere = false;
  std::optional<std::uint32_t> ttl;
};
int files_directory(const Common& common, const FilesWords& words);
int files_login(const Common& common, const FilesWords& words);
int files_logout(const Common& common, const FilesWords& words);
int files_list(const Common& common, const FilesWords& words);
int files_index(const Common& common, const FilesWords& words);
int files_search(const Common& common, const FilesWords& words);
// Until the file is there; shows how it comes where stderr is a terminal.
int files_fetch(const Common& common, const FilesWords& words);
int files_cancel(const Common& common, const FilesWords& words);

// Of the message log (docs/protocols/message_log.md).
// Through one member after another until `timeout`, under one name: once.
int messages_post(const Common& common, const std::string& text);
// `after`: "TIME.NODE"; empty: from the first.
int messages_read(const Common& common, const std::string& after);
int messages_watch(const Common& common, std::optional<Duration> bound, const std::string& after);
int messages_status(const Common& common);
struct MessagesBenchWords {
  std::uint32_t clients = 64;
  Duration length = seconds(5);
  std::uint32_t text_bytes = 64;
};
// The clients ask all members in turn.
int messages_bench(const Common& common, const MessagesBenchWords& words);

}  // namespace lockstep::ctl
