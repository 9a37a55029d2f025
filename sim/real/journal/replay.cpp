#include "sim/real/journal/replay.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <map>
#include <memory>
#include <utility>

#include "core/text/to_text.hpp"
#include "sim/base/debugger.hpp"
#include "sim/real/journal/merge.hpp"
#include "sim/scenario/ignored_rules.hpp"
#include "sim/world/fabric/fabric.hpp"
#include "sim/world/ignored_violations.hpp"
#include "sim/world/registry.hpp"
#include "sim/world/replayed_cluster.hpp"

namespace lockstep::sim {
namespace {

constexpr std::size_t most_findings = 100;

std::unique_ptr<ReplayedCluster> cluster_for(const Scenario& scenario, const NodeJournal& first) {
  if (first.header().protocol == journal::store_protocol) {
    for (const Protocol& protocol : protocols()) {
      if (protocol.make_server_replay != nullptr) return protocol.make_server_replay(scenario);
    }
    refuse_journal(first.directory,
                   "this program cannot replay the journals of lockstepd; use lockstep");
  }
  auto cluster = replayed_cluster_for(protocol_named(scenario.protocol), scenario);
  if (!cluster) refuse_journal(first.directory, scenario.protocol + " cannot be replayed");
  return cluster;
}

// The steps that are turned into text, which costs far more than verifying them.
struct TraceWindow {
  std::uint64_t from = 1, to = 0;
  std::vector<std::uint64_t> latest;  // each node's last step up to the focus
};

// One pass over the journals.
class ReplayPass {
 public:
  ReplayPass(const Scenario& scenario, const std::vector<NodeJournal>& journals,
             const ReplayOptions& options, TraceWindow window)
      : scenario_(scenario),
        journals_(journals),
        options_(options),
        window_(std::move(window)),
        cluster_(cluster_for(scenario, journals.front())),
        merge_(journals, journals.front().header().protocol != journal::store_protocol),
        nodes_(journals.size()),
        latest_(journals.size()) {
    for (const NodeJournal& one : journals) {
      result_.nodes.emplace_back().node = one.header().node;
      for (const std::string& text : one.notes) note(text);
    }
  }

  ReplayResult run() {
    bool is_first = true;
    while (const auto merged = merge_.next()) {
      if (std::exchange(is_first, false)) result_.origin_ns = origin_of(*merged);
      at_ = Instant(merged->step.wall_ns - result_.origin_ns);
      if (merged->step.kind != journal::Kind::stopped) replay(*merged);
      if (merged->ends_process) end_process(*merged);
    }
    conclude();
    return std::move(result_);
  }

  // The window that ends at the focus. REQUIRES: run() has returned.
  [[nodiscard]] TraceWindow focused() const {
    const std::uint64_t to = result_.focus_step;
    return {to - std::min(to, options_.trace_steps) + 1, to, latest_};
  }

 private:
  struct Node {
    bool has_state = false;  // its state machine exists and has followed the journal
    bool has_begun = false;
    std::uint64_t number = 0;  // of the latest step in its current process
    std::string role;
    std::uint64_t term = 0;
  };

  // Under a scenario runner the nodes count from the start of the run, and so does the replay.
  static std::int64_t origin_of(const MergedStep& first) {
    const Duration own = first.step.now.since_start();
    const bool is_start = first.number == 1 && own > Duration() && own < seconds(10);
    return first.step.wall_ns - (is_start ? own.ns() : 0);
  }

  void replay(const MergedStep& merged) {
    const journal::Step& step = merged.step;
    traced_ = {};
    traced_.number = ++result_.outcome.steps;
    traced_.at = at_;
    traced_.node = merged.segment->header.node;
    traced_.message = merged.message;
    for (const journal::Sent& sent : step.sent)
      traced_.sent.push_back({merged.first_sent + traced_.sent.size(), sent.to, "message", {}, {}});
    if (!is_past_focus()) result_.focus_step = latest_[merged.journal] = traced_.number;

    if (step.kind != journal::Kind::omitted && !cluster_->decode(step.event))
      refuse(merged, "an event");
    find_state(merged);
    if (step.from != nobody && merged.message == 0 && needs_all_steps())
      stop_checking("no journal shows " + to_text(step.from) + " sending the message that " +
                    to_text(traced_.node) + " receives");
    if (nodes_[merged.journal].has_state) {
      if (cluster_->can_step(traced_.node)) return verify(merged);
      cluster_->skip(traced_.node);
      cluster_->trace_role(traced_);
    }
    ++result_.nodes[merged.journal].unverified;
    trace(merged, false);
  }

  [[nodiscard]] bool is_past_focus() const {
    if (options_.until_time) return at_ > *options_.until_time;
    if (options_.until_step) return traced_.number > *options_.until_step;
    return !result_.outcome.violations.empty();
  }

  // Constructs the node's state machine at a start or a checkpoint, and drops it at a gap.
  void find_state(const MergedStep& merged) {
    Node& node = nodes_[merged.journal];
    const journal::Header& header = merged.segment->header;
    const bool is_first = !std::exchange(node.has_begun, true);
    const bool follows = std::exchange(node.number, merged.number) + 1 == merged.number;
    const bool has_checkpoint =
        merged.segment->checkpoint && merged.number == header.steps_before + 1;
    if (merged.step.kind == journal::Kind::omitted)
      return lose_state(merged, "an event was too large for the journal of ");
    if (!follows && !(is_first && has_checkpoint))
      lose_state(merged, "earlier steps are missing from the journal of ");
    if (merged.number == 1) {
      drop_state(merged);
      if (is_first && cluster_->starts_with_data(header.node))
        stop_checking(to_text(header.node) + " starts with data from before its journal");
      if (!cluster_->start(at_, header)) refuse(merged, "the node's start");
      node.has_state = true;
    } else if (!node.has_state && has_checkpoint) {
      if (!cluster_->restore(header, read_checkpoint(*merged.segment->checkpoint)))
        refuse(merged, "the checkpoint");
      node.has_state = true;
    }
  }

  void verify(const MergedStep& merged) {
    const journal::Step& step = merged.step;
    std::uint64_t digest = 0;  // as in the record of a failed step
    std::optional<std::string> failure;
    if (Debugger::current != nullptr) Debugger::current->begin_step(traced_.number);
    try {
      digest = cluster_->step(traced_.node, step.now);
      cluster_->trace_role(traced_);
    } catch (const std::exception& error) {
      failure = error.what();
    }
    ReplayedNode& totals = result_.nodes[merged.journal];
    ++totals.verified;
    fold(totals.recorded, std::pair(step.now, step.digest));
    fold(totals.replayed, std::pair(step.now, digest));
    trace(merged, !failure);
    if (!failure && digest == step.digest) return check_invariants(step.now);

    cluster_->trace_input(traced_);
    const std::string name = to_text(traced_.node);
    if (failure) report("internal check", name + " fails on " + traced_.text + ": " + *failure);
    if (digest != step.digest)
      report("determinism",
             fmt::format("{} does not react to {} as recorded; either the code has changed since "
                         "build {}, or the state machine is not deterministic",
                         name, traced_.text, merged.segment->header.build));
    if (digest != step.digest) stop_checking(name + " has diverged from its journal");
    drop_state(merged);
  }

  void check_invariants(Instant now) {
    if (!cluster_->checks()) return;
    try {
      for (Violation& found : cluster_->check_step(traced_, now)) report(std::move(found));
    } catch (const std::exception& error) {
      report("internal check", std::string("the checker fails: ") + error.what());
      cluster_->stop_checking();
    }
  }

  void trace(const MergedStep& merged, bool has_output) {
    Node& node = nodes_[merged.journal];
    const std::uint64_t number = traced_.number;
    bool wanted = (window_.from <= number && number <= window_.to) ||
                  (!window_.latest.empty() && window_.latest[merged.journal] == number);
    if (node.role != traced_.role || node.term != traced_.term) {
      node.role = traced_.role;
      node.term = traced_.term;
      wanted = wanted || ++role_changes_ <= options_.trace_steps;
    }
    const auto send = traced_sends_.extract(traced_.message);
    if (!wanted && !send) return;
    traced_.event = traced_.text = "omitted";
    if (merged.step.kind != journal::Kind::omitted) cluster_->trace_input(traced_);
    if (send) {
      const auto [line, place] = send.mapped();
      TracedSend& sent = std::get<TracedStep>(result_.trace[line]).sent[place];
      sent = {sent.id, sent.to, traced_.name, at_, ""};
    }
    if (!wanted) return;
    TracedStep line = traced_;
    line.state = "unknown";
    if (has_output) cluster_->trace_output(line);
    std::erase_if(line.sent, [this](const TracedSend& sent) { return !has_journal(sent.to); });
    for (std::size_t i = 0; i < line.sent.size(); ++i) {
      line.sent[i].lost = "no receipt is recorded";
      traced_sends_[line.sent[i].id] = {result_.trace.size(), i};
    }
    result_.trace.emplace_back(std::move(line));
  }

  [[nodiscard]] bool has_journal(NodeId node) const {
    return std::any_of(journals_.begin(), journals_.end(),
                       [node](const NodeJournal& one) { return one.header().node == node; });
  }

  void end_process(const MergedStep& merged) {
    const NodeId node = merged.segment->header.node;
    const bool stopped = merged.step.kind == journal::Kind::stopped;
    const std::string text = to_text(node) + (stopped ? " stops" : " records no further step");
    result_.trace.emplace_back(TracedFault{at_, "crash", text, {node}, {}});
    if (!stopped && std::exchange(nodes_[merged.journal].has_state, false)) {
      for (Violation& found : cluster_->crash(at_, node)) report(std::move(found));
    }
    drop_state(merged);
    nodes_[merged.journal] = {false, true, 0, "", 0};
  }

  void drop_state(const MergedStep& merged) {
    if (std::exchange(nodes_[merged.journal].has_state, false))
      cluster_->stop(at_, merged.segment->header.node);
  }
  void lose_state(const MergedStep& merged, const std::string& reason) {
    note(position() + ": " + reason + to_text(traced_.node));
    stop_checking("the checker needs every step");
    drop_state(merged);
  }

  [[nodiscard]] bool needs_all_steps() const {
    return cluster_->checks() && cluster_->needs_all_steps();
  }
  void stop_checking(const std::string& reason) {
    if (!needs_all_steps()) return;
    cluster_->stop_checking();
    note("invariants are not checked from " + position() + " on, because " + reason);
  }

  [[nodiscard]] std::string position() const {
    return fmt::format("step {} at {}", traced_.number, to_text(at_.since_start()));
  }
  void note(std::string text) {
    if (result_.outcome.reasons.size() < most_findings)
      result_.outcome.reasons.push_back(std::move(text));
  }
  void report(const char* rule, std::string text) {
    report({rule, std::move(text), traced_.node, at_});
  }
  void report(Violation found) {
    if (is_ignored(scenario_, found.rule)) return;
    if (result_.outcome.violations.size() == most_findings) return;
    result_.outcome.reasons.push_back(position() + ": " + found.rule + ": " + found.text);
    result_.trace.emplace_back(TracedViolation{at_, traced_.number, found.node, found.rule,
                                               found.text, found.notices, found.operations});
    result_.outcome.violations.push_back(std::move(found));
  }
  [[noreturn]] static void refuse(const MergedStep& merged, const char* what) {
    refuse_journal(merged.segment->file,
                   fmt::format("cannot decode {}; replay a complete copy of the journal with the "
                               "program that recorded it (build {})",
                               what, merged.segment->header.build));
  }

  void conclude() {
    Outcome& outcome = result_.outcome;
    Digest recorded, replayed;
    bool complete = cluster_->checks() && outcome.steps > 0;
    for (std::size_t i = 0; i < journals_.size(); ++i) {
      const ReplayedNode& node = result_.nodes[i];
      if (cluster_->is_foreign(node.node))
        refuse_journal(journals_[i].directory,
                       "this journal is from another cluster of the same name; replay it alone");
      recorded.word(node.recorded.value());
      replayed.word(node.replayed.value());
      complete = complete && node.unverified == 0;
      if (merge_.correction(i) >= milliseconds(1))
        note("the clock of " + to_text(node.node) + " was behind; its times were advanced by " +
             to_text(merge_.correction(i)));
    }
    for (const ReplayedCluster::Omission& omission : cluster_->omissions()) {
      outcome.reasons.push_back("not checked: " + omission.text);
      complete = complete && !omission.prevents_pass;
    }
    note_ignored(scenario_, outcome);
    result_.recorded_digest = recorded.value();
    outcome.digest = replayed.value();
    outcome.ended = at_;
    outcome.verdict = !outcome.violations.empty() ? RunVerdict::violated
                      : complete                  ? RunVerdict::pass
                                                  : RunVerdict::undecided;
  }

  const Scenario& scenario_;
  const std::vector<NodeJournal>& journals_;
  const ReplayOptions& options_;
  const TraceWindow window_;
  const std::unique_ptr<ReplayedCluster> cluster_;
  JournalMerge merge_;
  std::vector<Node> nodes_;
  std::vector<std::uint64_t> latest_;
  Instant at_;
  TracedStep traced_;  // the current step
  // The line and the position in it of each traced message that has not arrived, by id.
  std::map<std::uint64_t, std::pair<std::size_t, std::size_t>> traced_sends_;
  std::uint64_t role_changes_ = 0;
  ReplayResult result_;
};

}  // namespace

ReplayResult replay_journals(const Scenario& scenario, const std::vector<NodeJournal>& journals,
                             const ReplayOptions& options) {
  // The focus is known only after a pass. A second pass is needed if the first did not trace it.
  TraceWindow window{1, options.trace_steps, {}};
  {
    ReplayPass first(scenario, journals, options, window);
    ReplayResult result = first.run();
    window = first.focused();
    if (window.from == 1 || options.trace_steps == 0) return result;
  }
  return ReplayPass(scenario, journals, options, window).run();
}

}  // namespace lockstep::sim
