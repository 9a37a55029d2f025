// `lockstepctl experiment …`.
#include "node/cmd/lockstepctl/words.hpp"

#include <fmt/chrono.h>
#include <fmt/format.h>

#include "node/cmd/lockstepctl/cluster.hpp"
#include "node/cmd/lockstepctl/exit_codes.hpp"
#include "node/cmd/lockstepctl/experiment/experiments.hpp"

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
  word.flag("--out FOLDER", out,
            "Directory in which to create a subdirectory with the JSON, CSV and plot");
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
  Word word("messages",
            "Post messages concurrently, measure latency and throughput, and check that all "
            "members show the same order");
  auto& words = word.keep<MessagesWords>();
  word.flag("--messages N", within(words.messages, 1, 100'000),
            "Total number of messages from all clients");
  word.flag("--clients N", within(words.clients, 1, 256), "Number of concurrent clients");
  performs(word, common, words, messages);
  return word;
}

Word failover_word(const Common& common) {
  Word word("failover", "Kill the message log's leader and measure the failover");
  word.more =
      "Requires the admin token, and enable_faults on the leader. The leader is not restarted.";
  auto& words = word.keep<FailoverWords>();
  word.flag("--pause TIME", time_into(words.pause),
            "Pause the leader for TIME instead of killing it");
  word.flag("--within TIME", time_into(words.within),
            "Time to wait for a new leader (default: 60s)");
  performs(word, common, words, failover);
  return word;
}

Word regions_word(const Common& common) {
  Word word("regions", "Measure the round-trip time between every pair of members");
  auto& words = word.keep<RegionsWords>();
  word.flag("--pings N", within(words.pings, 1, 10'000),
            "Number of pings from each member to each other member");
  word.flag("--names NAME,…", words.names,
            "Location names of the members, in ascending order of ID");
  performs(word, common, words, regions);
  return word;
}

}  // namespace
}  // namespace experiment

Word experiment_word(const Common& common) {
  Word word("experiment", "Run an experiment on a running cluster and write JSON, CSV and a plot");
  word.words = {experiment::posting_word(common), experiment::failover_word(common),
                experiment::regions_word(common)};
  return word;
}

}  // namespace lockstep::ctl
