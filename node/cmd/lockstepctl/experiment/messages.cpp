// `lockstepctl experiment messages`: clients post at once, and all members show one order.
#include <fmt/format.h>

#include "node/cmd/lockstepctl/experiment/experiments.hpp"
#include "node/cmd/lockstepctl/experiment/load.hpp"

namespace lockstep::ctl::experiment {

Result messages(const Common& common, const MessagesWords& words) {
  const std::vector<LogMember> members = log_members(common);
  const std::size_t clients = std::min(words.clients, words.messages);
  net::asio::io_context io(1);
  Load load(io, members, clients, common.timeout);
  // A client that has waited in vain stops, so a cluster that is down costs one time-out.
  std::function<void(const Load::Post&)> go_on = [&](const Load::Post& before) {
    if (before.receipt && load.made() < words.messages) load.post(before.client, go_on);
  };
  const Instant begun = net::now();
  for (std::size_t client = 0; client < clients; ++client) load.post(client, go_on);
  while (load.open() > 0) io.run_one();

  Result result;
  result.title = fmt::format("{} messages from {} clients to {} members", words.messages, clients,
                             members.size());
  result.why = "What does a message cost, and do all members show concurrent ones in one order?";
  result.method =
      "The clients are spread over the members, and each client posts when its previous post is "
      "acknowledged. Then the logs of all members are read and compared.";
  TimeChart chart = load.conclude(common, begun, result);
  chart.from = 0;
  chart.since = "the first post";
  result.picture = draw_times(result.title, chart);
  return result;
}

}  // namespace lockstep::ctl::experiment
