#include "node/cmd/serve/cpu_meter.hpp"

#include <unistd.h>

#include <algorithm>
#include <ctime>
#include <filesystem>
#include <fstream>
#include <sstream>

namespace lockstep::serve {
namespace {

// The functions of a quorum::Scheme have no context.
CpuMeter* current_meter = nullptr;

// Zero if the clock's process has ended.
Duration time_of(clockid_t clock) {
  timespec time{};
  clock_gettime(clock, &time);
  return seconds(time.tv_sec) + nanoseconds(time.tv_nsec);
}

// A state machine in Python or another language runs in a child process.
Duration cpu_time_of_children() {
  Duration total;
  for (const auto& entry : std::filesystem::directory_iterator("/proc")) {
    std::string line;
    std::getline(std::ifstream(entry.path() / "stat"), line);
    const std::size_t name_end = line.rfind(')');
    if (name_end == std::string::npos) continue;
    pid_t process = 0, parent = 0;
    char state = 0;
    std::istringstream(line) >> process;
    std::istringstream(line.substr(name_end + 1)) >> state >> parent;
    clockid_t clock{};
    if (parent == getpid() && clock_getcpuclockid(process, &clock) == 0)
      total = total + time_of(clock);
  }
  return total;
}

// The least of several batches, because an interrupt can only add to the time.
Duration cost_of_a_reading() {
  constexpr int batches = 8, readings = 64;
  Duration least = seconds(1);
  for (int batch = 0; batch < batches; ++batch) {
    const Duration began = thread_cpu_time();
    for (int i = 1; i < readings; ++i) (void)thread_cpu_time();
    least = std::min(least, (thread_cpu_time() - began) / readings);
  }
  return least;
}

}  // namespace

Duration thread_cpu_time() { return time_of(CLOCK_THREAD_CPUTIME_ID); }

CpuMeter::CpuMeter(bool in_detail)
    : in_detail_(in_detail), reading_cost_(in_detail ? cost_of_a_reading() : Duration()) {
  current_meter = this;
}

CpuMeter::~CpuMeter() { current_meter = nullptr; }

quorum::Scheme CpuMeter::timed(quorum::Scheme scheme) {
  if (!in_detail_) return scheme;
  scheme_ = scheme;
  (void)scheme.sign({}, "");  // the first signature loads OpenSSL
  const auto sign = [](const quorum::SecretKey& secret, std::string_view bytes) {
    CpuMeter& meter = *current_meter;
    const Duration began = meter.read();
    const quorum::Signature signature = meter.scheme_.sign(secret, bytes);
    meter.times_.signing += {1, meter.read() - began};
    return signature;
  };
  const auto verify = [](const quorum::PublicKey& key, std::string_view bytes,
                         const quorum::Signature& signature) {
    CpuMeter& meter = *current_meter;
    const Duration began = meter.read();
    const bool valid = meter.scheme_.verify(key, bytes, signature);
    meter.times_.verifying += {1, meter.read() - began};
    return valid;
  };
  return {sign, verify};
}

void CpuMeter::start() {
  times_ = {};
  readings_ = {};
  if (in_detail_) children_at_start_ = cpu_time_of_children();
  process_at_start_ = time_of(CLOCK_PROCESS_CPUTIME_ID);
}

void CpuMeter::begin_step() {
  if (in_detail_) step_began_ = read() - times_.signing.time - times_.verifying.time;
}

Duration CpuMeter::end_step() {
  if (!in_detail_) return {};
  return read() - times_.signing.time - times_.verifying.time - step_began_;
}

real::ProcessTimes CpuMeter::totals() const {
  real::ProcessTimes times = times_;
  times.total = time_of(CLOCK_PROCESS_CPUTIME_ID) - process_at_start_ - readings_;
  if (in_detail_) times.children = cpu_time_of_children() - children_at_start_;
  return times;
}

Duration CpuMeter::read() {
  readings_ = readings_ + reading_cost_;
  return thread_cpu_time() - readings_;
}

}  // namespace lockstep::serve
