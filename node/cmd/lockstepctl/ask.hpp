// Asking several servers at once, over HTTP, and waiting for them.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "clients/cpp/place.hpp"
#include "core/base/time.hpp"
#include "net/http/target.hpp"

namespace lockstep::ctl {

using node::Place;

struct Question {
  Place place;
  std::string method = "GET";
  std::string target = "/";
  std::vector<std::pair<std::string, std::string>> headers = {};
  std::string body = {};
};

struct Answer {
  unsigned status = 0;  // 0: none, and `error` says why
  std::string body;
  std::string error;
  std::string location;  // of a redirect
  bool not_sent = false;  // see net::HttpResult; also set if a relaying member reports it
};

// An answer for each question, in their order. Waits for all of them, each up to `timeout`, but
// once there is an answer no longer than `patience` for the others. Who says 429 is asked again
// within that time. Throws Stop where all who answer refuse the token (401, 403).
[[nodiscard]] std::vector<Answer> ask(const std::vector<Question>& questions, Duration timeout,
                                      Duration patience);
// The same, with a patience that depends on the answers so far. It counts from the first answer.
using Patience = std::function<Duration(const std::vector<Answer>&)>;
[[nodiscard]] std::vector<Answer> ask(const std::vector<Question>& questions, Duration timeout,
                                      const Patience& patience);
[[nodiscard]] Answer ask(const Question& question, Duration timeout);

// Throws Stop, with the server's sentence, if it refuses the token.
void expect_admitted(const Place& place, const Answer& answer);

using net::percent_encoded;

}  // namespace lockstep::ctl
