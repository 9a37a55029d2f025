// The words of lockstepctl's command line, each declared at the end of the file that does what it
// says.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "node/cmd/lockstepctl/commands.hpp"
#include "support/command_line/word.hpp"

namespace lockstep::ctl {

using command_line::Word;

// All refer to `common`, which is set before they run.
Word status_word(const Common& common);
Word ready_word(const Common& common);
std::vector<Word> key_words(const Common& common);  // get, put, delete, append, cas
Word list_word(const Common& common);
Word watch_word(const Common& common);
Word lock_word(const Common& common);
Word tokens_word(const Common& common);
std::vector<Word> admin_words(const Common& common);   // transfer, campaign, faults
std::vector<Word> member_words(const Common& common);  // bootstrap, members, upgrade
Word election_word(const Common& common);
Word messages_word(const Common& common);
Word files_word(const Common& common);
Word bench_word(const Common& common);
Word experiment_word(const Common& common);
Word wal_word(const Common& common);
Word backup_word(const Common& common);
Word restore_word(const Common& common);
Word recover_word();
Word audit_word(const Common& common);
Word keygen_word(const Common& common);

inline constexpr const char* server_meaning = "Member ID or HOST:PORT";

[[nodiscard]] std::vector<Word> group_words(const Common& common);

// The word does this once it is known which servers to ask.
void asks_servers(Word& word, const Common& common, std::function<int()> action);

// A time with its unit, above 0 and at most a day. Throws command_line::BadValue.
[[nodiscard]] Duration parse_time(const std::string& text);
template <typename To>
[[nodiscard]] command_line::Value time_into(To& to) {
  return command_line::read_by([&to](const std::string& text) { to = parse_time(text); });
}

// Of a lease: seconds, or a time with its unit; from a second to a year.
[[nodiscard]] command_line::Value ttl_into(Duration& to);

// "-" reads stdin. Throws Stop if that cannot be read.
[[nodiscard]] std::string value_of(const std::string& word);

}  // namespace lockstep::ctl
