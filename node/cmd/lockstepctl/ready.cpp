// `lockstepctl ready`: a health check where there is no curl, as in the container image.
#include <fmt/format.h>

#include <algorithm>
#include <vector>

#include "node/cmd/lockstepctl/cluster.hpp"
#include "node/cmd/lockstepctl/exit_codes.hpp"
#include "node/cmd/lockstepctl/words.hpp"
#include "node/config/value.hpp"

namespace lockstep::ctl {
namespace {

// Those that are named and no others: a member is well although another one is down.
int tell_readiness(const Common& common) {
  std::vector<Question> questions;
  for (const Place& place : parse_places(common, common.servers))
    questions.push_back({.place = place, .target = "/readyz?verbose"});
  const auto answers = ask(questions, common.timeout, common.timeout);
  for (std::size_t i = 0; i < answers.size(); ++i) {
    const Answer& answer = answers[i];
    const std::string server = questions[i].place.text();
    const std::string said = answer.status == 0 ? answer.error : node::one_line(answer.body);
    if (common.json) {
      fmt::print("{{\"server\":{},\"ready\":{},\"said\":{}}}\n", json_text(server),
                 answer.status == 200, json_text(said));
    } else {
      fmt::print("{}: {}\n", server, answer.status == 200 ? "ready" : "not ready: " + said);
    }
  }
  const auto is_ready = [](const Answer& answer) { return answer.status == 200; };
  return std::all_of(answers.begin(), answers.end(), is_ready) ? exit_ok : exit_no;
}

}  // namespace

Word ready_word(const Common& common) {
  Word word(
      "ready",
      "Check that each address in --servers (an API or listen.monitor address) is ready to serve");
  asks_servers(word, common, [&] { return tell_readiness(common); });
  return word;
}

}  // namespace lockstep::ctl
