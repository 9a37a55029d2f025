// `lockstepctl experiment …`.
#include "node/ctl/words.hpp"

#include <fmt/chrono.h>
#include <fmt/format.h>

#include "node/ctl/cluster.hpp"
#include "node/ctl/exit_codes.hpp"
#include "node/ctl/experiment/experiments.hpp"

namespace lockstep::ctl {
namespace experiment {
namespace {

using command_line::within;

// What repeats it; never the token.
std::string flags_of(const MessagesWords& words) {
  return fmt::format("--messages {} --clients {}", words.messages, words.clients);
}
std::string flags_of(const FailoverWords& words) {
  return fmt::format("--within '{}'{}", to_text(words.within),
                     words.pause ? fmt::format(" --pause '{}'", to_text(*words.pause)) : "");
}
std::string flags_of(const RegionsWords& words) {
  return fmt::format("--pings {}{}", words.pings,
                     words.names.empty() ? "" : " --names " + json_text(words.names));
}

template <class Words>
void performs(Word& word, const Common& common, const Words& words,
              Result (*perform)(const Common&, const Words&)) {
  auto& out = word.keep<std::string>();
  out = "results/experiments";
  word.flag("--out FOLDER", out, "JSON, CSV and picture go into a folder below it");
  asks_servers(word, common, [&common, &words, &out, perform, name = word.name] {
    const auto home = std::filesystem::path(out) / name;
    require_writable(home);
    const Json about{
        {"experiment", name},
        {"protocol", "lamport"},
        {"command", fmt::format("lockstepctl experiment {} {} --servers {}", name, flags_of(words),
                                common.servers)},
        {"started_utc", fmt::format("{:%Y-%m-%dT%H:%M:%S}Z", fmt::gmtime(std::time(nullptr)))}};
    try {
      return publish(perform(common, words), about, home, common.json);
    } catch (const Json::exception& error) {
      throw Stop(exit_failed, fmt::format("a member does not answer as a lockstepd does ({}); are "
                                          "--servers their API addresses?",
                                          error.what()));
    }
  });
}

Word posting_word(const Common& common) {
  Word word("messages", "Clients post at once: latency, throughput, and one order at all members");
  auto& words = word.keep<MessagesWords>();
  word.flag("--messages N", within(words.messages, 1, 100'000), "of all clients together");
  word.flag("--clients N", within(words.clients, 1, 256), "how many");
  performs(word, common, words, messages);
  return word;
}

Word failover_word(const Common& common) {
  Word word("failover", "Kill the leader of the messages, and time what follows");
  word.more = "Needs the admin token, and enable_faults at the leader. It is not started again.";
  auto& words = word.keep<FailoverWords>();
  word.flag("--pause TIME", time_into(words.pause),
            "in place of dying it does nothing for so long");
  word.flag("--within TIME", time_into(words.within), "for the next leader, 60s unless said");
  performs(word, common, words, failover);
  return word;
}

Word regions_word(const Common& common) {
  Word word("regions", "Round trips from every member to every other one");
  auto& words = word.keep<RegionsWords>();
  word.flag("--pings N", within(words.pings, 1, 10'000), "from each to each");
  word.flag("--names NAME,…", words.names, "where the members are, by ascending id");
  performs(word, common, words, regions);
  return word;
}

}  // namespace
}  // namespace experiment

Word experiment_word(const Common& common) {
  Word word("experiment", "Measure running members; results as JSON, CSV and picture");
  word.words = {experiment::posting_word(common), experiment::failover_word(common),
                experiment::regions_word(common)};
  return word;
}

}  // namespace lockstep::ctl
