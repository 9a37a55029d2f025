// The jobs of the supervisor. Each keeps its own state, and reaches the others through this struct.
#pragma once
#ifdef __x86_64__

#include "sim/hosted/supervisor/clock_readings.hpp"
#include "sim/hosted/supervisor/clocks.hpp"
#include "sim/hosted/supervisor/crashes.hpp"
#include "sim/hosted/supervisor/descriptors.hpp"
#include "sim/hosted/supervisor/entropy.hpp"
#include "sim/hosted/supervisor/execution.hpp"
#include "sim/hosted/supervisor/extensions.hpp"
#include "sim/hosted/supervisor/futexes.hpp"
#include "sim/hosted/supervisor/go_runtime.hpp"
#include "sim/hosted/supervisor/go_streams.hpp"
#include "sim/hosted/supervisor/lifecycle.hpp"
#include "sim/hosted/supervisor/machine.hpp"
#include "sim/hosted/supervisor/machine_files.hpp"
#include "sim/hosted/supervisor/preemption.hpp"
#include "sim/hosted/supervisor/process_ids.hpp"
#include "sim/hosted/supervisor/readiness.hpp"
#include "sim/hosted/supervisor/scheduler.hpp"
#include "sim/hosted/supervisor/signals.hpp"
#include "sim/hosted/supervisor/spin_loops.hpp"
#include "sim/hosted/supervisor/start.hpp"
#include "sim/hosted/supervisor/timers.hpp"
#include "sim/hosted/supervisor/trap_signals.hpp"
#include "sim/hosted/supervisor/waits.hpp"

namespace lockstep::sim::supervisor {

struct Jobs : ProgramState {
  Jobs(Supervisor& owner, const Command& given, const VirtualHost& setting)
      : ProgramState(given, setting), supervisor(owner) {}

  Supervisor& supervisor;
  Hooks hooks;
  Entropy entropy{*this};
  Starter starter{*this};
  Scheduler scheduler{*this};
  Execution execution{*this};
  SpinLoops spin_loops{*this};
  Lifecycle lifecycle{*this};
  Preemptions preemptions{*this};
  Extensions extensions{*this};
  ProcessIds ids{*this};
  Futexes futexes{*this};
  Waits waits{*this};
  Signals signals{*this};
  TrapSignals trap_signals{*this};
  Crashes crashes{*this};
  Clocks clocks{*this};
  Timers timers{*this};
  ClockReadings readings{*this};
  Descriptors descriptors{*this};
  Shortcuts shortcuts{*this};
  GoMonitor go_monitor{*this};
  GoDiversion go_streams{*this};
  InventedMachine machine{*this};
  MachineFiles machine_files{*this};
};

}  // namespace lockstep::sim::supervisor

#endif
