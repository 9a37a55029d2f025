// `lockstepctl ready`: a health check where there is no curl, as in the container image.
#include <fmt/format.h>

#include <algorithm>
#include <boost/algorithm/string/replace.hpp>
#include <chrono>
#include <string>
#include <thread>
#include <vector>

#include "node/cmd/lockstepctl/cluster.hpp"
#include "node/cmd/lockstepctl/exit_codes.hpp"
#include "node/cmd/lockstepctl/words.hpp"
#include "node/config/readiness.hpp"
#include "node/config/value.hpp"

namespace lockstep::ctl {
namespace {

struct ReadyWords {
  bool restart = false;
};

// A member that is not ready itself is not waited for, because a restart may be its repair.
bool lacks_only_redundancy(const Answer& answer) {
  return answer.status == 503 &&
         answer.body.starts_with(node::readiness_label(false, node::redundancy_check));
}

// The answer has a line for each check.
std::string checks_in_one_line(std::string body) {
  if (body.ends_with('\n')) body.pop_back();
  boost::replace_all(body, "\n", "; ");
  return node::one_line(body);
}

// Those that are named and no others: a member is well although another one is down.
int tell_readiness(const Common& common, bool restart) {
  std::vector<Question> questions;
  for (const Place& place : parse_places(common, common.servers))
    questions.push_back(
        {.place = place, .target = restart ? "/readyz?verbose&restart" : "/readyz?verbose"});
  const auto end = std::chrono::steady_clock::now() + std::chrono::nanoseconds(common.timeout.ns());
  auto answers = ask(questions, common.timeout, common.timeout);
  while (std::any_of(answers.begin(), answers.end(), lacks_only_redundancy) &&
         std::chrono::steady_clock::now() < end) {
    std::this_thread::sleep_for(std::chrono::milliseconds(250));
    answers = ask(questions, common.timeout, common.timeout);
  }
  for (std::size_t i = 0; i < answers.size(); ++i) {
    const Answer& answer = answers[i];
    const std::string server = questions[i].place.text();
    const std::string said = answer.status == 0 ? answer.error : node::one_line(answer.body);
    if (common.json) {
      fmt::print("{{\"server\":{},\"ready\":{},\"said\":{}}}\n", json_text(server),
                 answer.status == 200, json_text(said));
    } else {
      const std::string reason = answer.status == 0 ? said : checks_in_one_line(answer.body);
      fmt::print("{}: {}\n", server, answer.status == 200 ? "ready" : "not ready: " + reason);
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
  auto& words = word.keep<ReadyWords>();
  word.flag("--restart", words.restart,
            "Also wait, for up to --timeout, until one more member may fail");
  asks_servers(word, common, [&] { return tell_readiness(common, words.restart); });
  return word;
}

}  // namespace lockstep::ctl
