#include "sim/protocols/pbft/format.hpp"

#include <algorithm>

#include "core/quorum/batch_limit.hpp"
#include "sim/protocols/raft/clients.hpp"
#include "sim/scenario/key.hpp"
#include "sim/world/faults/described.hpp"

namespace lockstep::sim {
inline namespace built_in {
namespace {

// In a view change, the cluster checks about n^3 signatures for each prepared request.
constexpr std::uint32_t most_replicas = 100;

std::vector<std::string> operation_names() { return {"put", "get", "delete", "append", "cas"}; }

pbft::Config read_pbft_config(Reader& config) {
  pbft::Config read;
  key::read(config, "view_timeout", key::positive_duration, read.view_timeout,
            "Time that a request may wait. It doubles with each view change, until a request is "
            "executed.");
  read.max_view_timeout = std::max(read.max_view_timeout, read.view_timeout);
  key::read(config, "max_view_timeout", key::positive_duration, read.max_view_timeout,
            "Limit of the doubling of `view_timeout`. The default grows to `view_timeout`.");
  key::read(config, "status_interval", key::positive_duration, read.status_interval,
            "Interval at which a replica checks whether it is stuck. It answers one `status` of "
            "each peer per interval.");
  key::read(config, "checkpoint_interval", key::Integer{1, 10'000}, read.checkpoint_interval,
            "Sequence numbers between two checkpoints.");
  key::read(config, "requests_per_view", key::Integer{0, 1'000'000}, read.requests_per_view,
            "Number of sequence numbers after which even a correct primary is replaced; 0 means "
            "never. Use this to reach the later entries of `rounds`.");
  key::read(config, "local_requests", key::boolean, read.local_requests,
            "Whether replicas may act as clients through `submit`. A faulty replica can then write "
            "to the store.");
  key::read(config, "batch_size", key::Integer{1, quorum::max_batch_size}, read.batch_size,
            "Largest number of requests in a pre-prepare.");
  key::read(config, "open_batches", key::Integer{1, 10'000}, read.open_batches,
            "Limit on proposed but unexecuted batches, if `batch_size` is above 1.");
  if (read.max_view_timeout < read.view_timeout)
    config.fail("max_view_timeout",
                "is below the view_timeout of " + to_text(read.view_timeout) + "; make it longer");
  config.finish();
  return read;
}

void check_pbft_config(Reader& config, std::uint32_t nodes) {
  if (nodes > most_replicas)
    config.fail("PBFT runs with at most " + std::to_string(most_replicas) +
                " replicas; lower `nodes`");
  (void)read_pbft_config(config);
}

std::string read_submit(const std::string&, Reader& arguments, std::uint32_t) {
  const std::vector<std::string> names = operation_names();
  const std::string name = key::get(arguments, "operation", key::OneOf{&names},
                                    {"The operation on the store.", "required for PBFT"});
  Json read = {{"operation", name},
               {"key", key::get(arguments, "key", key::string,
                                {"The key of the operation.", "required for PBFT"})}};
  if (name != "get" && name != "delete")
    read["value"] = key::get(arguments, "value", key::string,
                             {"The written value.", "required for PBFT's writes"});
  if (name == "cas") {
    if (const auto expected = key::take(arguments, "expected", key::string,
                                        {"The value that a `cas` expects.", "the key is absent"}))
      read["expected"] = expected->string();
  }
  return read.dump();
}

}  // namespace

pbft::Config pbft_settings(const Scenario& scenario) {
  const Document document = Document::from_text(scenario.file, scenario.config);
  Reader config(document);
  return read_pbft_config(config);
}

// The steps of a script are sent one after another, unless the scenario gives a pipeline.
std::uint32_t pbft_pipeline(const Workload& load) {
  return load.pipeline == UINT32_MAX && !load.rate ? 1 : load.pipeline;
}

bool pbft_clients_back_off(const Scenario& scenario) {
  return pbft_pipeline(scenario.workload) > 1 || pbft_settings(scenario).batch_size > 1;
}

pbft::Operation pbft_operation(const HistoryOperation& wish) {
  return pbft::narrow<pbft::Operation>(operation_of(wish));
}

pbft::Submit pbft_submit(std::string_view verb) {
  const Json arguments = Json::parse(std::string(verb.substr(verb.find(' '))));
  HistoryOperation wish;
  wish.verb = arguments.at("operation").get<std::string>();
  wish.key = arguments.at("key").get<std::string>();
  wish.value = arguments.value("value", "");
  if (arguments.contains("expected")) wish.expected = arguments["expected"].get<std::string>();
  return {pbft_operation(wish)};
}

ProtocolFormat pbft_format() {
  using enum FigureKind;
  ProtocolFormat all{
      .name = "pbft",
      .read_config = check_pbft_config,
      .read_setup = [](Reader& setup, std::uint32_t) { setup.finish(); },
      .has_clients = true,
      .has_records = true,
      .roles = {"leader", "follower"},
      .verbs = {"submit"},
      .messages = messages_of<pbft::Message>(),
      .operations = operation_names(),
      .witnesses = with_those_of_the_world(
          {"view_changed", "request_reproposed", "null_request", "checkpoint_stable",
           "state_transferred", "message_rejected", "client_retried", "batch_executed"},
          true),
      .other_roles = {"changing_view"},
      .server_keys = {"view_timeout", "max_view_timeout", "status_interval"},
      .state = {{"term"},
                {"commit"},
                {"checkpoint"},
                {"leader", StateField::Kind::nodes},
                {"store", StateField::Kind::table}},
      .figures =
          {{"entries_committed", count,
            "Highest sequence number executed by an honest replica, including null requests"},
           {"highest_view", number, "Highest view that an honest replica entered"},
           {"messages_per_request", number,
            "Pre-prepares, prepares and commits sent, divided by `entries_committed`"},
           {"requests_per_batch", number,
            "Mean number of requests under an executed sequence number, without null requests"}},
      .read_arguments = read_submit};
  add_rules(all, pbft_rule_table());
  return all;
}

}  // namespace built_in
}  // namespace lockstep::sim
