#include "sim/protocols/pbft/format.hpp"

#include <algorithm>

#include "core/quorum/batch_limit.hpp"
#include "sim/protocols/raft/clients.hpp"
#include "sim/world/faults/described.hpp"

namespace lockstep::sim {
inline namespace built_in {
namespace {

// In a view change, the cluster checks about n^3 signatures for each prepared request.
constexpr std::uint32_t most_replicas = 100;

std::vector<std::string> operation_names() { return {"put", "get", "delete", "append", "cas"}; }

pbft::Config read_pbft_config(Reader& config) {
  pbft::Config read;
  read.view_timeout = config.positive_duration("view_timeout", read.view_timeout);
  read.max_view_timeout = config.positive_duration(
      "max_view_timeout", std::max(read.max_view_timeout, read.view_timeout));
  read.status_interval = config.positive_duration("status_interval", read.status_interval);
  read.checkpoint_interval =
      config.integer("checkpoint_interval", read.checkpoint_interval, 1, 10'000);
  read.requests_per_view =
      config.integer("requests_per_view", read.requests_per_view, 0, 1'000'000);
  read.local_requests = config.boolean("local_requests", read.local_requests);
  read.batch_size = static_cast<std::uint32_t>(
      config.integer("batch_size", read.batch_size, 1, quorum::max_batch_size));
  read.open_batches =
      static_cast<std::uint32_t>(config.integer("open_batches", read.open_batches, 1, 10'000));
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
  const std::string& name = names[arguments.need("operation").choice(names)];
  Json read = {{"operation", name}, {"key", arguments.need("key").string()}};
  if (name != "get" && name != "delete") read["value"] = arguments.need("value").string();
  if (name == "cas") {
    if (const auto expected = arguments.take("expected")) read["expected"] = expected->string();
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
