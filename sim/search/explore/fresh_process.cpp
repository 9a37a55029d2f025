#include "sim/search/explore/fresh_process.hpp"

#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

#include <cerrno>
#include <system_error>

#include "core/base/digest.hpp"
#include "sim/check/state_key.hpp"
#include "sim/scenario/formats.hpp"
#include "sim/search/explore/schedule.hpp"

namespace lockstep::sim::explore {
namespace {

constexpr std::uint32_t max_path_moves = 64;

// Receives the text of a step and the digest of its result. Returns whether to continue.
using SeeResult = std::function<bool(const std::string& step, const std::string& digest)>;

std::string visible_result(const Model& model, const Step& step) {
  const NodeState& after = model.nodes.state(step.after);
  std::string key = state_key(step.outputs, step.choices, after.role, after.term, after.writes);
  for (const Id id : step.sent)
    append_key(key, model.nodes.input(id).node, model.nodes.input(id).event);
  for (const auto& [name, timer] : after.timers) append_key(key, name, timer.at);
  // The text by which a program identifies a state is valid only in its own process.
  if (after.machine && model.scenario.format->program.empty()) {
    TracedStep shown;
    after.machine->describe(shown);
    append_key(key, shown.state);
  }
  return key;
}

// The search tries the first move first, so the last move that is no fault differs the most.
Move last_regular_move(const Model& model, const std::vector<Move>& moves) {
  for (auto move = moves.rbegin(); move != moves.rend(); ++move) {
    const Input::Kind kind = model.nodes.input(move->input).kind;
    if (move->kind != Move::Kind::lose && kind != Input::Kind::crash && kind != Input::Kind::wipe)
      return *move;
  }
  return moves.back();
}

const Step& random_outcome(const Step& first, Random& random) {
  std::vector<const Step*> outcomes;
  for (const Step* step = &first; step != nullptr; step = step->alternative)
    outcomes.push_back(step);
  return *random.pick(outcomes);
}

// For a deterministic protocol, what `see` receives depends only on the scenario and the numbers.
void follow_random_paths(const Scenario& scenario, DirectedWorld& world, std::uint32_t variant,
                         std::uint32_t moves_left, const SeeResult& see) {
  Model model(scenario, world);
  model.checkers.emplace(scenario, world, model.nodes, model.initial.nodes);
  if (model.checkers->rules().inputs == CheckedRules::Inputs::unknown)
    model.checkers.reset();  // a replaying checker is too slow
  const State start = with_fresh_bounds(model, follow_schedule(model).state);
  Transitions transitions(model, Transitions::Mode::search);
  Random random(variant);
  State state = start, next;
  bool reversed = variant == 0;
  for (std::uint32_t depth = 0; moves_left > 0; --moves_left) {
    const std::vector<Move>& moves = transitions.moves(state);
    if (moves.empty() || ++depth > std::min(max_path_moves, model.plan.max_depth)) {
      state = start;
      depth = 0;
      reversed = false;
      continue;
    }
    Move move = reversed ? last_regular_move(model, moves) : random.pick(moves);
    const Input& input = model.nodes.input(move.input);
    Digest digest;
    if (move.kind != Move::Kind::lose) {
      move.outcome = &random_outcome(model.nodes.step(state.nodes[input.node], move.input), random);
      digest.bytes(visible_result(model, *move.outcome));
    }
    const Transitions::Result result = transitions.apply(state, move, next);
    digest.bytes(state_key(input.node, input.event, result));
    if (result == Transitions::Result::moved) state = next;
    if (model.checkers && model.plan.check_end && transitions.is_end(state))
      digest.word(model.checkers->check_end(state.checker, state.nodes).size());
    if (!see(input.text, digest_text(digest.value()))) return;
  }
}

}  // namespace

FreshProcess::SocketPair::SocketPair() {
  int ends[2];
  if (socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends) != 0)
    throw std::system_error(errno, std::generic_category(), "cannot create a socket pair");
  ours = ends[0];
  theirs = ends[1];
}

FreshProcess::SocketPair::~SocketPair() {
  close(ours);
  if (theirs >= 0) close(theirs);
}

FreshProcess::FreshProcess(const Scenario& scenario, std::uint32_t variant, std::uint32_t moves)
    : scenario_(scenario), variant_(variant), moves_(moves), process_([this] { serve(); }) {
  close(std::exchange(sockets_.theirs, -1));
}

void FreshProcess::serve() const {
  if (char go = 0; read(sockets_.theirs, &go, 1) != 1) return;
  hosted::ChoiceScope scope(start_choices(plan_of(scenario_)));
  visit_start(scenario_, [&](DirectedWorld& world) {
    follow_random_paths(
        scenario_, world, variant_, moves_, [&](const std::string&, const std::string& digest) {
          return write(sockets_.theirs, digest.data(), digest.size()) == std::ssize(digest);
        });
  });
}

// If the process fails, its digests end at the step that failed.
std::string FreshProcess::receive(const std::function<bool()>& stopped) const {
  std::string digests;
  if (stopped()) return digests;
  if (send(sockets_.ours, "!", 1, MSG_NOSIGNAL) != 1)
    throw std::system_error(errno, std::generic_category(),
                            "the process that repeats steps has ended; search again");
  while (!stopped()) {
    if (pollfd readable{sockets_.ours, POLLIN, 0}; ::poll(&readable, 1, 100) <= 0) continue;
    char buffer[4096];
    const ssize_t count = read(sockets_.ours, buffer, sizeof buffer);
    if (count <= 0) break;
    digests.append(buffer, static_cast<std::size_t>(count));
  }
  return digests;
}

void FreshProcess::compare(DirectedWorld& world, const std::function<bool()>& stopped) {
  const std::string digests = receive(stopped);
  if (stopped()) return;
  std::string_view rest = digests;
  follow_random_paths(scenario_, world, variant_, moves_,
                      [&](const std::string& step, const std::string& digest) {
                        if (!rest.starts_with(digest))
                          throw_two_results(step, "on the same path in two processes");
                        rest.remove_prefix(digest.size());
                        return !stopped();
                      });
}

}  // namespace lockstep::sim::explore
