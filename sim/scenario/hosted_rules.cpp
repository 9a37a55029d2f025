#include "sim/scenario/hosted_rules.hpp"

#include <algorithm>

namespace lockstep::sim {

using enum RuleKind;
using enum Sameness;

const RuleRows& service_rule_table() {
  const RulePremise read{"successful read of a write that it had to see"};
  static const RuleRows table{
      {{"sequential consistency", safety,
        "One order of all operations keeps the order of each session and explains every result.",
        read}},
      {{"convergence",
        liveness,
        "The final reads of each key agree, and no read returns what nobody wrote.",
        {"final read of a key with an acknowledged write"}}},
      {{"causal consistency", safety,
        "A read sees every write on which the earlier operations of its session depend.", read}},
      {{"PRAM consistency", safety,
        "A session reads its own writes, never goes back, and sees each session's writes in order.",
        read}},
      {{"read your writes", safety, "A read sees the earlier writes of its session.", read}},
      {{"monotonic reads", safety, "A read sees the writes that its session has read.", read}},
      {{"monotonic writes", safety,
        "A client that has read a write also sees the earlier writes of that write's session.",
        read}},
      {{"writes follow reads", safety,
        "A client that has read a write also sees what that write's session had read.", read}},
      {{"isolation", safety, "The transactions show no anomaly that their isolation level forbids.",
        read}},
      {{"library failure",
        safety,
        "The library under test neither fails an assertion nor reports a fatal error.",
        {"step of a node"}},
       by_cause}};
  return table;
}

const RuleRows& server_rule_table() {
  const auto of_logs = [](std::string_view name) {
    return RuleRow{*std::ranges::find(maelstrom_rule_table(), name, &RuleSpec::name), by_rule};
  };
  static const RuleRows table{
      {{"lost write",
        safety,
        "The final reads show every acknowledged write that no other write can have replaced.",
        {"acknowledged write, followed by all final reads"}},
       by_rule},
      {{"unwritten value",
        safety,
        "No read returns a value that nobody wrote, or whose write was reported as failed.",
        {"read that returned a value"}},
       by_rule},
      {{"duplicate value",
        safety,
        "No read returns an added or appended element more often than it was written.",
        {"read of an element that was sent once"}},
       by_rule},
      of_logs("offset conflict"),
      of_logs("offset order"),
      of_logs("skipped offset"),
      {{"log line",
        safety,
        "No line of a server's log matches config.fail_on_log.",
        {"line in the log of each node that has patterns"}},
       by_cause},
      {{"server assertion",
        safety,
        "No program reports a false 'always' assertion, or reaches an 'unreachable' one.",
        {"evaluated 'always' assertion, or declared 'unreachable' one"}},
       by_cause},
      {{"server crashed",
        safety,
        "No process of a server dies of a signal or with a stack trace, unless a fault excuses it.",
        {"running server"}},
       by_cause},
      {{"server exited",
        safety,
        "No server exits before the first fault.",
        {"server that ran without a fault"}},
       by_pattern},
      {{"server stuck",
        liveness,
        "No thread of a server computes for config.cpu_limit without waiting.",
        {"running server"}},
       by_rule},
      {{"restart",
        liveness,
        "After the last fault, every server becomes ready again before it has exited three times.",
        {"restart of a server"},
        RuleTiming::steps,
        /*uses_deadline=*/true},
       by_cause},
      {general_rule("internal check"), by_cause}};
  return table;
}

const RuleTable& maelstrom_rule_table() {
  const RulePremise node{"running node"}, reply{"reply"}, read{"successful read"},
      poll{"successful poll"}, commit{"committed offset"}, transaction{"committed transaction"};
  static const RuleTable table{
      {"startup", liveness, "Every node answers 'init' and 'topology' correctly.", node},
      {"node exited", safety, "No node's program ends.", node},
      {"node stuck", liveness, "No node computes for longer than its limit without waiting.", node},
      {"malformed message", safety, "Every line on stdout is a message to a known node.", node},
      general_rule("malformed reply"),
      {"availability", liveness, "The required share of the requests succeeds.", {"request"}},
      {"wrong echo", safety, "A running node returns the text of each request.", reply},
      {"duplicate id", safety, "No two replies have the same ID.", reply},
      {"lost value", safety, "The final reads have every value that was acknowledged or read.",
       read},
      {"unwritten value", safety, "No read returns a value that no client has sent.", read},
      {"duplicate value", safety, "No value appears twice in a list or a log.", read},
      {"wrong sum", safety,
       "A final read is the sum of the acknowledged deltas and of some with an unknown outcome.",
       read},
      general_rule("linearizability"),
      {"offset conflict", safety, "No offset has two messages.", poll},
      {"offset order", safety, "The offsets of a poll, and of one client's sends, ascend.", poll},
      {"skipped offset", safety, "A poll leaves out no message.", poll},
      {"uncommitted offset", safety, "No listed offset lies beyond all that clients committed.",
       commit},
      {"internal consistency", safety, "A transaction's reads agree with its own earlier steps.",
       transaction},
      {"aborted read", safety, "No read returns a value whose request has definitely failed.",
       read},
      {"intermediate read", safety,
       "No transaction reads a value that its writer overwrote before it committed.", transaction},
      {"incompatible order", safety, "Of two reads of a list, one is a prefix of the other.",
       transaction},
      {"fractured read", safety,
       "A reader that sees one write of a transaction also sees its other writes.", transaction},
      {"lost update", safety, "No two transactions update the same version of a key.", transaction},
      {"write cycle", safety, "The transactions do not overwrite one another in a cycle.",
       transaction},
      {"read cycle", safety, "The transactions do not read or overwrite one another in a cycle.",
       transaction},
      {"anti-dependency cycle", safety,
       "No cycle that the isolation level forbids includes a read of a value that another "
       "transaction then overwrote.",
       transaction},
      {"session cycle", safety, "The order of the transactions agrees with that of each client.",
       transaction},
      {"real-time cycle", safety, "A transaction follows those that ended before it began.",
       transaction},
      {"lost commit", safety, "In the end, a node lists the latest offset that was committed.",
       commit}};
  return table;
}

}  // namespace lockstep::sim
