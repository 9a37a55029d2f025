#include "sim/search/fuzz/fingerprint.hpp"

#include <doctest/doctest.h>

#include "sim/hosted/failure_text.hpp"
#include "sim/hosted/programs/protocol.hpp"
#include "sim/world/registry.hpp"

namespace lockstep::sim {
namespace {

Outcome violated(std::string rule, std::string text) {
  Outcome outcome;
  outcome.verdict = RunVerdict::violated;
  outcome.reasons = {rule + ": " + text};
  outcome.violations = {{std::move(rule), std::move(text), NodeId(1), Instant()}};
  return outcome;
}

TEST_CASE("the shape of a text leaves out who and how much") {
  CHECK(shape_of("n1 and n12 both lead term 7") == "# and # both lead term #");
  CHECK(shape_of("n3 and n4 both lead term 12") == shape_of("n1 and n12 both lead term 7"));
  CHECK(shape_of("key k1: \"a \" is lost after 1.5 s") == "key k#: # is lost after # s");
  CHECK(shape_of("open \"quote") == "open ");
}

TEST_CASE("the shape of a failed check is its place and claim") {
  CHECK(shape_of("a/b/log.cpp:12: an index is in the log on received n1 vote{term=3}") ==
        "log.cpp:12: an index is in the log");
  CHECK(shape_of("a/b/log.hpp:12: it holds") == "log.hpp:12: it holds");
}

TEST_CASE("the first violation of a run is its end") {
  CHECK(end_of(Outcome{}).kind == RunEnd::Kind::passed);
  Outcome outcome = violated("log matching", "n1 holds 3");
  outcome.violations.push_back({"recovery", "none", nobody, Instant()});
  const RunEnd end = end_of(outcome);
  CHECK(end.kind == RunEnd::Kind::violated);
  CHECK(end.rule == "log matching");
  CHECK(end.text == "n1 holds 3");
  CHECK(end.fingerprint == "log matching: # holds #");
  CHECK(end.finding());
}

TEST_CASE("a history has one way not to be linearizable, and a cluster one not to recover") {
  CHECK(end_of(violated("linearizability", "x")).fingerprint ==
        end_of(violated("linearizability", "y")).fingerprint);
  CHECK(end_of(violated("recovery", "x")).fingerprint == "recovery");
  CHECK(end_of(violated("log matching", "x")).fingerprint !=
        end_of(violated("log matching", "y")).fingerprint);
}

TEST_CASE("the tables of rules say which violations are the same") {
  const auto fingerprint = [](const ProtocolFormat& format, const char* rule) {
    return end_of(violated(rule, "n1 has 2"), &format).fingerprint;
  };
  const ProtocolFormat servers = programs::programs_protocol().format;
  for (const char* rule : {"agreement", "validity", "integrity", "progress"}) {
    CHECK(fingerprint(protocol_named("pbft").format, rule) == rule);
    CHECK(fingerprint(protocol_named("raft").format, rule) == rule + std::string(": # has #"));
  }
  for (const char* rule : {"lost write", "server stuck", "a rule of a client"})
    CHECK(fingerprint(servers, rule) == rule);
  for (const char* rule : {"server crashed", "server exited", "restart", "internal check"})
    CHECK(fingerprint(servers, rule) == rule + std::string(": # has #"));
}

std::string fingerprint_of(const hosted::MachineFailed& failure) {
  Outcome outcome = violated(failure.rule, "any words");
  const hosted::MachineFailed typed = hosted::with_cause(failure);
  outcome.violations[0].cause = typed.cause;
  outcome.violations[0].is_cause_exact = typed.is_cause_exact;
  return end_of(outcome).fingerprint;
}

TEST_CASE("the failures of a node are the same if they have the same cause") {
  const auto of_node = [](const hosted::MachineFailed& failed) {
    return fingerprint_of(hosted::failure_of("n3", failed, "step 9: timer tick"));
  };
  CHECK(of_node(hosted::failure_with_details("threw 2: times", "at 7")) ==
        "machine failure: # threw #: times");
  CHECK(of_node({"machine failure", "other words", "", "line 45", true}) ==
        "machine failure: line 45");
  // These have only a message, as the step protocol allows.
  CHECK(of_node({"machine failure", "raised KeyError at ring.py:45: 7"}) ==
        "machine failure: raised KeyError at ring.py:45");
  CHECK(of_node({"machine failure", "raised Full at ring.py:4"}) ==
        "machine failure: raised Full at ring.py:4");
  CHECK(of_node({"library failure", "n3 panicked: log is short"}) == "library failure: # panicked");
}

TEST_CASE("the failures of a client keep the fingerprints that earlier versions stored") {
  const auto of_client = [](const char* message) {
    return fingerprint_of(
        hosted::specific_failure_of("c2", {"machine failure", message}, "timer tick"));
  };
  CHECK(of_client("wrote a record") == "machine failure: # wrote a record (timer tick)");
  CHECK(of_client("panicked: 7") == "machine failure: # panicked");
}

TEST_CASE("a failed assertion is identified by its cause, whatever its text") {
  Outcome outcome = violated("internal check", "while n1 received a vote, a/log.cpp:12: it holds");
  outcome.violations[0].cause = "a/log.cpp:12: it holds";
  outcome.violations[0].text += " and more";
  CHECK(end_of(outcome).fingerprint == "internal check: log.cpp:12: it holds");
}

TEST_CASE("an undecided run is no finding; what befalls a process is") {
  Outcome outcome;
  outcome.verdict = RunVerdict::undecided;
  outcome.reasons = {"linearizability: not decided"};
  CHECK(end_of(outcome).kind == RunEnd::Kind::undecided);
  CHECK_FALSE(end_of(outcome).finding());
  CHECK(died_end(11).fingerprint == "signal 11");
  CHECK(died_end(11).finding());
  CHECK(hung_end().finding());
  CHECK(failed_end("no room for 12 bytes").fingerprint ==
        failed_end("no room for 9 bytes").fingerprint);
}

}  // namespace
}  // namespace lockstep::sim
