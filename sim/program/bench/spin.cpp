#include "sim/program/bench/spin.hpp"

#include <fmt/core.h>

#include <bit>
#include <stdexcept>

#include "core/text/one_line.hpp"
#include "sim/base/process/programs.hpp"

namespace lockstep::sim {
namespace {

// The same states and transitions as Lockstep's search. Sets of participants are bit masks, and the
// coordinator's state also tells which decision has been sent.
std::string promela_model(unsigned participants) {
  std::string model = fmt::format(R"(
mtype = {{ collecting, commit, abort }};
mtype coordinator = collecting;
short sent, votes, committed, aborted;
#define working(p) !((sent | committed | aborted) & p)
active proctype transaction() {{
  do
  :: d_step {{ coordinator == collecting && votes == {} -> coordinator = commit }}
  :: d_step {{ coordinator == collecting -> coordinator = abort }})",
                                  (1u << participants) - 1);
  for (unsigned i = 0; i < participants; ++i) {
    model += fmt::format(R"(
  :: d_step {{ coordinator == collecting && (sent & {0}) -> votes = votes | {0} }}
  :: d_step {{ working({0}) -> sent = sent | {0} }}
  :: d_step {{ working({0}) -> aborted = aborted | {0}; assert(!committed) }}
  :: d_step {{ coordinator == commit -> committed = committed | {0}; assert(!aborted) }}
  :: d_step {{ coordinator == abort -> aborted = aborted | {0}; assert(!committed) }})",
                         1u << i);
  }
  return model + "\n  od\n}\n";
}

}  // namespace

SpinVerifier::SpinVerifier(unsigned participants, std::uint64_t states) : states_(states) {
  shell(
      "cat > model.pml && spin -a model.pml && "
      "gcc -O2 -w -DSAFETY -DNOREDUCE -DNOFAIR -DNOBOUNDCHECK -DMEMLIM=16384 -o pan pan.c",
      promela_model(participants));
}

std::uint64_t SpinVerifier::search() const {
  const std::string output = shell(fmt::format("./pan -n -w{}", std::bit_width(states_) + 1));
  const std::size_t end = output.find(" states, stored");
  if (end == output.npos || output.find("errors: 0") == output.npos)
    throw std::runtime_error("SPIN's search failed: " + text::one_line(output));
  return std::stoull(output.substr(output.rfind('\n', end)));
}

std::string SpinVerifier::shell(const std::string& command, const std::string& input) const {
  const Finished finished =
      run_tool({"sh", "-c", "cd " + shell_word(directory_.path()) + " && " + command}, input);
  if (finished.end != End())
    throw std::runtime_error(fmt::format("'{}' ended with {}: {}", command, finished.end.text(),
                                         text::one_line(finished.err + finished.out)));
  return finished.out;
}

}  // namespace lockstep::sim
