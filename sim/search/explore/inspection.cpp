#include "sim/search/explore/inspection.hpp"

#include <fmt/core.h>
#include <sys/types.h>

#include <chrono>
#include <ctime>

#include "sim/hosted/isolation/static_variables.hpp"
#include "sim/scenario/formats.hpp"

namespace lockstep::sim::explore {
namespace {

thread_local const char* latest_system_function = nullptr;

}  // namespace

// tools/cmake/LockstepProtocol.cmake tells the linker to route an author's calls through these
// wrappers. In other programs the wrappers are never called, and the weak symbols stay undefined.
#define LOCKSTEP_WRAP(symbol, shown, Result, parameters, arguments)        \
  [[gnu::weak]] Result original##symbol parameters asm("__real_" #symbol); \
  Result wrapped##symbol parameters asm("__wrap_" #symbol);                \
  Result wrapped##symbol parameters {                                      \
    latest_system_function = shown;                                        \
    return original##symbol arguments;                                     \
  }

LOCKSTEP_WRAP(rand, "rand", int, (), ())
LOCKSTEP_WRAP(random, "random", long, (), ())
LOCKSTEP_WRAP(lrand48, "lrand48", long, (), ())
LOCKSTEP_WRAP(drand48, "drand48", double, (), ())
LOCKSTEP_WRAP(getentropy, "getentropy", int, (void* into, std::size_t size), (into, size))
LOCKSTEP_WRAP(getrandom, "getrandom", ssize_t, (void* into, std::size_t size, unsigned flags),
              (into, size, flags))
LOCKSTEP_WRAP(_ZNSt13random_device9_M_getvalEv, "std::random_device", unsigned, (void* device),
              (device))
LOCKSTEP_WRAP(time, "time", std::time_t, (void* into), (into))
LOCKSTEP_WRAP(clock, "clock", std::clock_t, (), ())
LOCKSTEP_WRAP(clock_gettime, "clock_gettime", int, (clockid_t id, void* into), (id, into))
LOCKSTEP_WRAP(gettimeofday, "gettimeofday", int, (void* into, void* zone), (into, zone))
LOCKSTEP_WRAP(_ZNSt6chrono3_V212system_clock3nowEv, "std::chrono::system_clock",
              std::chrono::system_clock::time_point, (), ())
LOCKSTEP_WRAP(_ZNSt6chrono3_V212steady_clock3nowEv, "std::chrono::steady_clock",
              std::chrono::steady_clock::time_point, (), ())
#undef LOCKSTEP_WRAP

void run_inspected(const Scenario& scenario, std::string_view subject,
                   const std::function<void()>& call) {
  if (!scenario.format->definition || !scenario.format->program.empty()) return call();
  const hosted::StaticVariables before;
  latest_system_function = nullptr;
  call();
  if (latest_system_function != nullptr)
    refuse(scenario, "protocol",
           fmt::format("{}: the code used {}, whose results a search cannot enumerate; use the "
                       "step's `now`, a ChoiceSource or the machine's Random",
                       subject, latest_system_function));
  if (const std::string name = before.first_changed(); !name.empty())
    refuse(scenario, "protocol",
           fmt::format("{}: the static variable '{}' changed, but all paths of a search share it; "
                       "keep state in the machine or in a monitor",
                       subject, name));
}

}  // namespace lockstep::sim::explore
