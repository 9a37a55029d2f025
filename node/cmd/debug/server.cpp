#include "node/cmd/debug/server.hpp"

#include <fmt/format.h>
#include <openssl/crypto.h>

#include <algorithm>
#include <chrono>
#include <stdexcept>
#include <utility>

#include "net/true_random.hpp"

namespace lockstep::debug_server {
namespace {

constexpr std::size_t most_jobs = 4;
constexpr std::size_t longest_error = 8000;  // bytes, from the end of the simulator's stderr
constexpr std::chrono::milliseconds poll_interval(2);

net::HttpResponse respond(unsigned status, std::string body,
                          const char* type = "text/plain; charset=utf-8") {
  return {status,
          type,
          std::move(body),
          {{"Content-Security-Policy",
            "default-src 'none'; style-src 'unsafe-inline'; script-src 'unsafe-inline'; "
            "connect-src 'self'; img-src data:; form-action 'none'; frame-ancestors 'none'"},
           {"X-Content-Type-Options", "nosniff"},
           {"Referrer-Policy", "same-origin"},
           {"Cache-Control", "no-store"}}};
}

// The port may differ from ours, as it does behind `ssh -L`.
bool is_loopback_host(const std::string& host) {
  const std::string name = host.substr(0, host.find(':'));
  const bool has_plain_port =
      host.find_first_not_of("0123456789", name.size() + 1) == std::string::npos;
  return (name == "127.0.0.1" || name == "localhost") && has_plain_port;
}

// Empty if the request may be answered.
std::string refusal_of(const net::HttpRequest& request, const std::string& token) {
  const std::string* const host = request.header("host");
  if (host == nullptr || !is_loopback_host(*host))
    return "The Host header must name 127.0.0.1 or localhost.";
  const std::string* const origin = request.header("origin");
  if (origin != nullptr && *origin != "http://" + *host)
    return "Requests from other origins are refused.";
  const std::string* const given = request.parameter("token");
  if (given == nullptr || given->size() != token.size() ||
      CRYPTO_memcmp(given->data(), token.data(), token.size()) != 0)
    return "The token is missing or wrong. Open the address that lockstep debug has printed.";
  return {};
}

std::string failure_text(End end, const std::string& printed) {
  std::string text = printed.substr(printed.size() - std::min(printed.size(), longest_error));
  if (end.signal != 0 || text.empty()) text += "The simulator ended with " + end.text() + ".";
  return text;
}

net::HttpOptions options_for(std::uint16_t port) {
  net::HttpOptions options;
  options.host = "127.0.0.1";
  options.port = port;
  options.body_bytes = std::size_t{4} << 20;
  options.connections = 64;
  return options;
}

}  // namespace

Server::Job::Job(std::vector<std::string> command, const std::string& input, net::HttpAnswer to,
                 const char* content_type)
    : in(input),
      process(std::move(command), {in.descriptor(), out.descriptor(), err.descriptor()}),
      answer(std::move(to)),
      type(content_type) {}

Server::~Server() {
  for (Job& job : jobs_) job.process.kill();
}

Server::Server(net::asio::io_context& io, std::uint16_t port, std::vector<std::string> simulator,
               net::Log& log)
    : simulator_(std::move(simulator)),
      token_(fmt::format("{:016x}{:016x}", net::true_random(), net::true_random())),
      timer_(io),
      http_(
          io, options_for(port),
          [this](net::HttpRequest&& request, const net::HttpAnswer& answer) {
            handle(request, answer);
          },
          log) {}

std::string Server::address() const {
  return fmt::format("http://127.0.0.1:{}/?token={}", http_.port(), token_);
}

void Server::handle(const net::HttpRequest& request, const net::HttpAnswer& answer) {
  if (const std::string refusal = refusal_of(request, token_); !refusal.empty())
    return answer(respond(403, refusal));
  const bool is_page = request.method == "GET" && request.path == "/";
  if (!is_page && (request.method != "POST" || request.path != "/ask"))
    return answer(respond(404, "This server has only GET / and POST /ask."));
  poll_jobs();
  if (jobs_.size() == most_jobs)
    return answer(respond(503, "Too many simulations are running. Try again when one has ended."));
  std::vector<std::string> command = simulator_;
  command.emplace_back(is_page ? "--page" : "--answer");
  try {
    jobs_.emplace_back(std::move(command), request.body, answer,
                       is_page ? "text/html; charset=utf-8" : "application/json");
  } catch (const std::runtime_error& error) {
    return answer(respond(503, error.what()));
  }
  poll_jobs();
}

void Server::poll_jobs() {
  // Sending an answer may start the next request of its connection, which changes the list.
  std::list<Job> done;
  for (auto job = jobs_.begin(); job != jobs_.end();) {
    const auto current = job++;
    if (current->answer.is_abandoned()) current->process.kill();
    if (current->process.ended()) done.splice(done.end(), jobs_, current);
  }
  for (Job& job : done) {
    const End end = job.process.wait();
    job.answer(end == End{} ? respond(200, job.out.content(), job.type)
                            : respond(422, failure_text(end, job.err.content())));
  }
  if (jobs_.empty()) return;
  timer_.expires_after(poll_interval);
  timer_.async_wait([this](const net::ErrorCode& cancelled) {
    if (!cancelled) poll_jobs();
  });
}

}  // namespace lockstep::debug_server
