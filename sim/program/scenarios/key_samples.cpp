#include "sim/program/scenarios/key_samples.hpp"

#include "sim/scenario/program_files.hpp"

namespace lockstep::sim {
namespace {

struct KeySample {
  std::string_view protocol;
  std::string_view json;
};

constexpr KeySample samples_of_keys[] = {
    {"raft", R"({"processors": {}, "servers": {"n1": {"processor": {}}}, "faults": [
      {"when": "n1 starts", "crash": {"who": "n1"}},
      {"random": {"times": 1}, "cut": {"from": "n1", "to": "n2"}},
      {"at": "1 s", "clog": {"from": "n1", "to": "n2"}},
      {"at": "1 s", "isolate": {"who": "n1"}},
      {"at": "1 s", "lose": {"ratio": "1/2"}},
      {"at": "1 s", "duplicate": {"ratio": "1/2"}},
      {"at": "1 s", "corrupt": {"ratio": "1/2"}},
      {"at": "1 s", "reorder": {"ratio": "1/2", "by": "1 s"}},
      {"at": "1 s", "delay": {"by": "1 s"}},
      {"at": "1 s", "slow_link": {"from": "n1", "to": "n2", "by": "1 s"}},
      {"at": "1 s", "throttle": {"who": "n1", "bandwidth": "1 Mbps"}},
      {"at": "1 s", "slow_processor": {"who": "n1", "speed": "1/2"}},
      {"at": "1 s", "slow_disk": {"who": "n1", "latency": "1 s"}},
      {"at": "1 s", "lose_tail": {"who": "n1"}},
      {"at": "1 s", "clock": {"who": "n1", "jump": "1 s"}},
      {"at": "1 s", "fire": {"who": "n1", "timer": "election"}},
      {"at": "1 s", "twins": {"who": "n1", "second": "n2"}},
      {"at": "1 s", "change_members": {"remove": "n1"}},
      {"at": "1 s", "transfer_leadership": {"to": "n1"}}], "config": {"members": 4}})"},
    {"raft", R"({"workload": {"clients": 1, "script": [{"at": "1 s", "client": "c1", "get": "x"}]},
      "expect": {"answers": [{"at": "1 s", "client": "c1"}]},
      "edits": [{"step": 1, "delay": 1, "by": "1 s"}, {"step": 1, "fire": "x", "node": "n1"}]})"},
    {"raft", R"({"explore": {"goals": {"goal": {}}}})"},
    {"advanced_bully", R"({"faults": [{"at": "1 s", "vitals": {"who": "n1", "cpu": "1/2"}},
      {"at": "1 s", "vitals": {"who": "n1", "hospital": {}}}]})"},
    {"groups", R"({"config": {"groups": {"g1": {}, "g2": {}}}, "setup": {"changes": [
      {"at": "1 s", "move": "k1", "to": "g1"}, {"at": "1 s", "add_replica": "n4", "of": "g1"}]}})"},
    {"bracha", R"({"faults": [{"at": "1 s", "broadcast": {"who": "n1", "value": "x"}}]})"},
    {"pbft", R"({"faults": [
      {"at": "1 s", "submit": {"who": "n1", "operation": "cas", "key": "x", "value": "1"}},
      {"at": "1 s", "traitor": {"who": "n1", "does": [{"silent": {}},
        {"lie": {"field": "signer", "add": 1}}, {"equivocate": {"field": "signer", "add": 1}},
        {"replay": {}}, {"forge": {"signer": "n2"}}, {"forge": {"as": "n2"}}, {"collude": {}}]}}],
      "config": {"local_requests": true}, "calm": {}, "rounds": [{"drop": [{}]}],
      "limits": {"max_delay": "1 s"},
      "adversary": {"traitors": "n1", "compose": {}, "slow": {},
        "sends": [{"at": "1 s", "from": "n1", "to": "n2", "message": {"status": {}}}]}})"},
    {"pbft", R"({"sweep": {"twins": {}}})"},
    {"maelstrom", R"({"config": {"bin": "x", "workload": "lin-kv",
      "script": [{"at": "1 s", "request": {"type": "read", "key": 1}}]}})"},
    {"programs", R"({"config": {"command": "x", "ports": 1, "packages": "x", "tasks": {"x": "x"},
      "files": {"file": {"copy": "{package}"}}, "upgrade": {},
      "breaks": [{"from": "1 s", "until": "5 s"}],
      "client": {"command": "x", "transactions": "lists"}}, "fuzz": {}, "faults": [
      {"at": "1 s", "stop": {"who": "n1"}}, {"at": "1 s", "upgrade": {"who": "n1"}},
      {"at": "1 s", "kill_process": {"who": "n1"}}, {"at": "1 s", "fail_write": {"who": "n1"}},
      {"at": "1 s", "flip": {"who": "n1"}}, {"at": "1 s", "truncate": {"who": "n1"}},
      {"at": "1 s", "run": {"who": "n1", "task": "x"}}]})"},
    {"programs", R"({"config": {"command": "x", "ports": 1, "client": {"http": {
      "get": {"path": "/", "ok": {"status": 200}},
      "cas": {"path": "/{value}{expected}", "not_swapped": 412}}}}})"}};

}  // namespace

std::vector<Json> key_samples(std::string_view protocol) {
  std::vector<Json> samples;
  if (!needs_program(protocol)) samples.push_back(Json::object());
  for (const KeySample& sample : samples_of_keys) {
    if (sample.protocol == protocol) samples.push_back(Json::parse(sample.json));
  }
  return samples;
}

bool needs_program(std::string_view protocol) {
  return protocol == programs_protocol_name || protocol == "maelstrom";
}

}  // namespace lockstep::sim
