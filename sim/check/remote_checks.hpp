// The checks that a checker leaves to another process, where each question costs a round trip. They
// depend only on the cluster, as in CheckedRules::Inputs::cluster. The exhaustive search therefore
// asks about each cluster once, and about many clusters at a time.
#pragma once

#include <set>
#include <span>
#include <string>

namespace lockstep::sim {

class RemoteChecks {
 public:
  // The checker asks nothing when it is shown the next step or crash.
  virtual void skip_next() = 0;

  [[nodiscard]] virtual bool can_judge_together() const = 0;
  // Asks the questions that these copies have skipped. Each copy's checker receives its violations
  // and its witnesses, apart from the `known` ones. An exception does not say which copy caused it.
  virtual void judge_together(std::span<RemoteChecks* const> copies,
                              const std::set<std::string>& known) = 0;

 protected:
  ~RemoteChecks() = default;
};

}  // namespace lockstep::sim
