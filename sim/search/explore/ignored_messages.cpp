#include "sim/search/explore/ignored_messages.hpp"

#include <algorithm>

namespace lockstep::sim::explore {
namespace {

class DropProof {
 public:
  DropProof(Model& model, const Occurrences& occurrences, const std::function<bool()>& stopped)
      : model_(model), stopped_(stopped), vertices_(model.nodes.state_count()) {
    for (Id id = 0; id < model.nodes.step_count(); ++id) {
      const Step& step = model.nodes.step(id);
      if (step.dropped && !step.must_keep) drops_[step.input].push_back(step.before);
      if (!step.taken) continue;
      vertices_[step.before].next.push_back(step.after);
      vertices_[step.after].previous.push_back(step.before);
    }
    for (const std::uint64_t pair : occurrences) vertices_[pair >> 32].checkers.push_back(Id(pair));
    // The checks run in this order, which must not be that of a hashed container.
    for (Vertex& vertex : vertices_) std::sort(vertex.checkers.begin(), vertex.checkers.end());
  }

  bool holds() {
    for (const auto& [message, states] : drops_) follow(message, states);
    if (stopped_()) return false;  // without marks, so that the paths found so far stay valid
    for (const Step* step : refuted_) step->must_keep = true;
    return refuted_.empty();
  }

 private:
  struct Vertex {
    std::vector<Id> next, previous, checkers;
  };

  void follow(Id message, std::vector<Id> open) {
    std::vector<bool> reached(vertices_.size());
    std::vector<Id> reacting;
    while (!open.empty()) {
      const Id state = open.back();
      open.pop_back();
      if (reached[state]) continue;
      if (stopped_()) return;
      reached[state] = true;
      if (reacts(state, message)) {
        reacting.push_back(state);
      } else {
        open.insert(open.end(), vertices_[state].next.begin(), vertices_[state].next.end());
      }
    }
    keep_before(message, reacting, reached);
  }

  bool reacts(Id state, Id message) {
    if (!model_.nodes.state(state).machine) return false;
    const Step& step = model_.nodes.step(state, message);
    const auto& checkers = vertices_[state].checkers;
    return !step.idle || !std::all_of(checkers.begin(), checkers.end(), [&](Id checker) {
      return model_.checkers->ignores(checker, step);
    });
  }

  void keep_before(Id message, std::vector<Id> open, std::vector<bool>& unmarked) {
    while (!open.empty()) {
      const Id state = open.back();
      open.pop_back();
      if (!unmarked[state]) continue;
      unmarked[state] = false;
      if (model_.nodes.state(state).machine) refuted_.push_back(&model_.nodes.step(state, message));
      open.insert(open.end(), vertices_[state].previous.begin(), vertices_[state].previous.end());
    }
  }

  Model& model_;
  const std::function<bool()>& stopped_;
  std::vector<Vertex> vertices_;         // by node state
  std::map<Id, std::vector<Id>> drops_;  // by message: the states in which it was dropped
  std::vector<const Step*> refuted_;
};

}  // namespace

bool confirm_drops(Model& model, const Occurrences& occurrences,
                   const std::function<bool()>& stopped) {
  return DropProof(model, occurrences, stopped).holds();
}

}  // namespace lockstep::sim::explore
