#include "node/cmd/serve/standalone.hpp"

#include <fmt/format.h>

#include <future>
#include <random>

#include "node/cmd/serve/input_thread.hpp"
#include "sim/scenario/formats.hpp"
#include "sim/scenario/suggest.hpp"

namespace lockstep::serve {
namespace {

constexpr std::size_t longest_request = 1 << 20;

// Checks a line such as `broadcast {"value": 42}`, and returns it as the verb of a Tell action.
std::string verb_of(const std::string& line, const sim::Scenario& scenario) {
  const sim::ProtocolFormat& format = *scenario.format;
  const std::size_t end = std::min(line.find_first_of(" \t\r{"), line.size());
  const std::string verb = line.substr(0, end);
  if (format.verbs.empty()) throw std::runtime_error("the protocol has no requests");
  if (std::count(format.verbs.begin(), format.verbs.end(), verb) == 0)
    throw std::runtime_error("unknown request " + sim::in_quotes(verb) + "; " +
                             sim::suggestion(verb, format.verbs));
  const bool bare = line.find_first_not_of(" \t\r", end) == std::string::npos;
  const auto document = sim::Document::from_text(verb, bare ? "{}" : line.substr(end));
  sim::Reader reader(document);
  const std::string arguments =
      format.read_arguments ? format.read_arguments(verb, reader, scenario.nodes) : "";
  reader.finish();
  return arguments.empty() ? verb : verb + " " + arguments;
}

class StandaloneNode final : private StepObserver {
 public:
  StandaloneNode(const sim::Scenario& scenario, const NodeOptions& options, net::Log& log)
      : scenario_(scenario), log_(log), node_(io_, scenario, options, *this, log) {}

  void run(const real::Connect& members) {
    net::asio::signal_set signals(io_, SIGINT, SIGTERM);
    signals.async_wait([this](const net::ErrorCode&, int) { io_.stop(); });
    std::random_device random;
    node_.apply(members);
    node_.apply(real::Start{std::uint64_t{random()} << 32 | random(), real::host_clock(), {}});
    log_.info("started", {{"protocol", scenario_.protocol}, {"port", node_.port()}});
    const InputThread input([this](std::string bytes) {
      // One piece at a time, so that a fast writer cannot fill the memory.
      const auto consumed = std::make_shared<std::promise<void>>();
      const auto done = consumed->get_future();
      net::asio::post(io_, [this, consumed, bytes = std::move(bytes)] {
        read(bytes.empty() ? "\n" : bytes);
        consumed->set_value();
      });
      while (!io_.stopped() &&
             done.wait_for(std::chrono::milliseconds(50)) != std::future_status::ready) {
      }
    });
    try {
      io_.run();
    } catch (...) {
      io_.stop();  // releases the input thread
      throw;
    }
  }

 private:
  void read(const std::string& bytes) {
    for (const char byte : bytes) {
      if (byte == '\n') {
        if (!line_.empty()) request(std::exchange(line_, {}));
      } else if (line_.empty() ? std::isspace(static_cast<unsigned char>(byte)) == 0
                               : line_.size() <= longest_request) {
        line_ += byte;
      }
    }
  }

  void request(const std::string& line) {
    std::optional<std::string> event;
    ++last_request_;
    try {
      if (line.size() > longest_request)
        throw std::runtime_error("the line is longer than 1 MiB; send less at once");
      event = node_.machine().request(last_request_, verb_of(line, scenario_));
      if (!event) throw std::runtime_error("only a scenario can carry out this action");
    } catch (const std::runtime_error& error) {
      return log_.error(fmt::format("request #{}: {}", last_request_.value(), error.what()));
    }
    node_.apply(real::Deliver{*std::move(event), 0});
  }

  void stepped(real::Step, const std::vector<sim::EncodedEffect>& effects) override {
    for (const sim::EncodedEffect& effect : effects) {
      if (effect.kind == sim::EncodedEffect::Kind::output) output_ += effect.bytes + "\n";
    }
  }
  void flush() override {
    fmt::print("{}", std::exchange(output_, {}));
    std::fflush(stdout);
  }

  const sim::Scenario& scenario_;
  net::Log& log_;
  net::asio::io_context io_;
  GenericNode node_;
  std::string line_, output_;
  RequestId last_request_;
};

}  // namespace

void run_standalone(const sim::Scenario& scenario, const NodeOptions& options,
                    const real::Connect& members, net::Log& log) {
  StandaloneNode(scenario, options, log).run(members);
}

}  // namespace lockstep::serve
