// The parts of an author's protocol that do not depend on its types, and so are compiled only once.
#pragma once

#include <functional>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "core/quorum/committee.hpp"
#include "sim/hosted/cluster_layout.hpp"
#include "sim/hosted/definition.hpp"

namespace lockstep::author {

// The author's functions. Each takes a pointer to the protocol's Cluster.
struct Checks {
  template <class Result>
  using Named = std::vector<std::pair<std::string, std::function<Result(const void*)>>>;
  Named<std::string> always, eventually, at_end;  // return a description of the violation
  Named<bool> sometimes;
  Named<double> metrics;
  Named<std::string> monitors;        // as `always`; for a null pointer they return their state
  std::vector<std::string> stateful;  // those of `always` that may have a memory
  // Called after every step, and at the end of the run for their value.
  std::vector<std::pair<std::string, std::function<double(const void*, bool ended)>>>
      running_metrics = {};
  bool keeps_history = true;
  Named<std::vector<double>> distributions = {};
  // No checks, but part of each step. They take pointers to the machine and to its effects.
  using Hooks = std::vector<std::function<void(void* machine, Instant now, void* effects)>>;
  std::shared_ptr<const Hooks> after_step = {};
  // As `running_metrics`, for those that measure intervals. The value says whether one is overdue.
  std::vector<std::pair<std::string, std::function<bool(const void*, bool ended)>>> intervals = {};

  [[nodiscard]] bool empty() const {
    return always.empty() && eventually.empty() && at_end.empty() && sometimes.empty() &&
           metrics.empty() && monitors.empty() && running_metrics.empty() && distributions.empty();
  }
};

// What the running check has passed to Cluster::conflict. A check returns only a text.
using NamedConflicts = std::vector<std::pair<std::string, std::vector<sim::NamedNotice>>>;

// Runs the checks of one run.
class CheckingSession : public hosted::Session {
 public:
  explicit CheckingSession(const Checks& checks);
  CheckingSession(const CheckingSession& original);  // for fork()
  ~CheckingSession() override;

  [[nodiscard]] sim::CheckedRules checked_rules() const override;
  [[nodiscard]] std::string history() const override;
  void judge_liveness(Instant now, const hosted::ClusterView& cluster) override;
  void add_remarks(sim::Remarks& remarks) const override;

  const sim::Scenario* scenario = nullptr;  // as in hosted::SessionOptions

 protected:
  void check_step(const void* cluster, Instant now, NodeId node);
  void check_crash(const void* cluster, Instant now, NodeId node, bool all_down);
  [[nodiscard]] std::optional<sim::Violation> check_liveness(const void* cluster, Instant now);
  void check_end(const void* cluster, Instant now);
  [[nodiscard]] bool has_checks() const { return !checks_.empty(); }
  [[nodiscard]] bool keeps_history() const { return checks_.keeps_history; }
  [[nodiscard]] const auto& after_step() const { return checks_.after_step; }
  [[nodiscard]] const std::shared_ptr<const hosted::ClusterLayout>& layout(std::uint32_t nodes);
  [[nodiscard]] const std::shared_ptr<NamedConflicts>& conflicts() const { return conflicts_; }

 private:
  // Takes the result of the check that has just run. Returns whether it is a violation.
  bool has_failed(const std::string& rule, const std::string& problem);

  Checks checks_;  // a copy, so that each run has its own captured variables
  // The `always` checks that cannot run on an empty cluster, once known. Forks share the list.
  std::shared_ptr<std::optional<std::vector<std::string>>> need_a_node_;
  std::shared_ptr<NamedConflicts> conflicts_ = std::make_shared<NamedConflicts>();  // not forked
  std::shared_ptr<const hosted::ClusterLayout> layout_;  // made on first use
  // The checks that have made a conflict and yet held. Forks share the list.
  std::shared_ptr<std::set<std::string>> drop_conflicts_ =
      std::make_shared<std::set<std::string>>();
};

// All that a Protocol<M> knows.
struct Declaration {
  explicit Declaration(std::string name);
  Declaration(const Declaration&);
  ~Declaration();

  // As Protocol::examples. Throws std::invalid_argument if there is no such field.
  void set_examples(std::string_view path, std::vector<std::string> values);

  hosted::Description description;
  Checks checks;
  std::vector<std::vector<std::string>> type_names;  // for each part of the Alphabet
  std::vector<std::string> notice_names;             // of a Byzantine protocol
  std::unique_ptr<hosted::Session> (*open)(const Checks&, std::uint32_t nodes) = nullptr;
  // Both may throw Mismatch. The first returns an error message or an empty string.
  std::function<std::string(const std::string& config, std::uint32_t nodes)> config_error;
  void (*check_request)(const hosted::Payload&) = nullptr;
};

class Definition;
// Throws std::invalid_argument if names are invalid or not unique.
[[nodiscard]] std::shared_ptr<const Definition> define(const Declaration& declaration);
// Returns the record for sim::add_protocol.
[[nodiscard]] sim::Protocol protocol_of(const std::shared_ptr<const Definition>& definition);

// A static object of this class adds a protocol to the programs' main() (main.hpp).
struct Registration {
  using Define = std::shared_ptr<const Definition> (*)();
  explicit Registration(Define function);
};

// Without a scenario, the committee has simulated keys and the default leaders.
[[nodiscard]] quorum::Committee committee_for(const sim::Scenario* scenario, std::uint32_t nodes,
                                              NodeId self);

// Throws hosted::MachineFailed for an exception of the author's code.
[[noreturn]] void fail(const std::string& what, const std::exception& error);

// A timer that is a struct is labelled with its name and fields: retry{"peer":2}.
[[nodiscard]] hosted::Timer timer_of_payload(const hosted::Payload& payload);
[[nodiscard]] hosted::Payload payload_of_timer(const hosted::Timer& timer);

}  // namespace lockstep::author
