#include "node/cmd/serve/controlled.hpp"

#include <fcntl.h>

#include <csignal>
#include <cstdio>

#include "node/cmd/serve/generic_node.hpp"
#include "node/cmd/serve/input_thread.hpp"
#include "sim/real/keys.hpp"
#include "sim/scenario/parse.hpp"

namespace lockstep::serve {
namespace {

class ControlledNode final : private StepObserver {
 public:
  // What the state machine prints goes to the log, not into the reports.
  explicit ControlledNode(net::Log& log)
      : log_(log), output_(fcntl(STDOUT_FILENO, F_DUPFD_CLOEXEC, 3)) {
    dup2(STDERR_FILENO, STDOUT_FILENO);
    std::setvbuf(stdout, nullptr, _IOLBF, 0);
  }

  void run() {
    const auto keep_running = net::asio::make_work_guard(io_);
    const InputThread input([this](std::string bytes) {
      if (bytes.empty()) std::raise(SIGKILL);
      net::asio::post(io_, [this, bytes = std::move(bytes)] { read(bytes); });
    });
    io_.run();
  }

 private:
  void read(const std::string& bytes) {
    commands_ += bytes;
    for (const real::Command& command : real::take_commands(commands_)) {
      // A fault must not overtake a request.
      if (node_ && !std::holds_alternative<real::Deliver>(command)) node_->work();
      std::visit([this](const auto& one) { this->obey(one); }, command);
    }
  }

  void obey(const real::Configure& settings) {
    NodeOptions options;
    options.settings = settings;
    options.emulates = true;
    sim::Scenario scenario = sim::parse_scenario(settings.scenario_file, settings.scenario_text);
    scenario.keys = real::keys_in({settings.journal_setup});
    if (meter_.emplace(settings.times_steps).in_detail()) options.meter = &*meter_;
    if (scenario.keys) {
      sim::SigningKeys keys = *scenario.keys;
      keys.scheme = meter_->timed(keys.scheme);
      scenario.keys = std::make_shared<const sim::SigningKeys>(std::move(keys));
    }
    node_.emplace(io_, scenario, options, static_cast<StepObserver&>(*this), log_);
    report(real::Listening{node_->port()});
  }
  void obey(const real::Connect& connect) {
    node_.value().apply(connect);
    report_when_connected();
  }
  void obey(const real::Start& start) {
    node_.value().apply(start);
    meter_->start();
  }
  void obey(const real::ReadClock&) { report(real::ClockReading{real::host_clock()}); }
  void obey(const real::Exit& exit) {
    report(real::Exiting{meter_ ? meter_->totals() : real::ProcessTimes()});
    if (exit.crash) std::raise(SIGKILL);
    io_.stop();
  }
  void obey(const auto& command) { node_.value().apply(command); }

  void report_when_connected() {
    if (node_->is_connected()) return report(real::Connected{});
    connection_check_.set({}, net::now() + milliseconds(5));
  }
  void report(const real::Report& what) {
    real::append_frame(what, reports_);
    flush();
  }

  void stepped(real::Step step, const std::vector<sim::EncodedEffect>&) override {
    real::append_frame(real::Report(std::move(step)), reports_);
  }
  void flush() override {
    for (std::string_view rest = reports_; !rest.empty();) {
      const ssize_t count = write(output_, rest.data(), rest.size());
      if (count < 0 && errno != EINTR)
        throw std::system_error(errno, std::generic_category(), "cannot report to the runner");
      if (count > 0) rest.remove_prefix(static_cast<std::size_t>(count));
    }
    reports_.clear();
  }

  net::Log& log_;
  const int output_;
  net::asio::io_context io_;
  net::Alarm connection_check_{io_, [this](TimerEpoch) { report_when_connected(); }};
  std::optional<CpuMeter> meter_;
  std::optional<GenericNode> node_;
  std::string commands_, reports_;
};

}  // namespace

void run_controlled(net::Log& log) { ControlledNode(log).run(); }

}  // namespace lockstep::serve
