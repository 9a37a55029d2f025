#include "sim/world/faults/server_specs.hpp"

#include <algorithm>

#include "core/text/to_text.hpp"
#include "sim/scenario/key.hpp"
#include "sim/scenario/reader.hpp"
#include "sim/scenario/server_faults.hpp"
#include "sim/world/faults/killed.hpp"
#include "sim/world/faults/processes.hpp"
#include "sim/world/faults/server_processes.hpp"

namespace lockstep::sim {

constinit const Condition condition::spared{.name = "spared",
                                            .undo = [](FaultInjector&, std::uint32_t) {},
                                            .heals = false,
                                            .loses = false,
                                            .slows = false};

constinit const Condition condition::failing_write{.name = "failing write",
                                                   .undo = [](FaultInjector&, std::uint32_t) {},
                                                   .heals = true,
                                                   .loses = true,
                                                   .slows = false};

namespace server_specs {
namespace {

// Returns the nodes that have received the order.
EndpointSet send_order(const Fault& fault, FaultInjector& faults, const EndpointSet& who) {
  EndpointSet reached;
  for (const auto node : who) {
    if (faults.world().is_up(node)) {
      faults.world().order(node, std::get<Tell>(fault.action).verb);
      reached.push_back(node);
    } else {
      faults.tell("skipped",
                  key_of(fault.action) + " of " + faults.names({{node}}) + ", which has no power",
                  {});
    }
  }
  return reached;
}

Hold stop_gracefully(const Fault& fault, FaultInjector& faults,
                     const std::vector<EndpointSet>& who) {
  const EndpointSet hit = send_order(fault, faults, who[0]);
  for (const auto node : hit) {
    hold_server(faults, node);
    faults.put(node, condition::spared);
  }
  return {.condition = &condition::killed, .who = hit};
}

Hold damage_file(const Fault& fault, FaultInjector& faults, const std::vector<EndpointSet>& who) {
  Hold hold = kill_processes(fault, faults, who);
  send_order(fault, faults, who[0]);
  return hold;
}

Hold kill_one_process(const Fault& fault, FaultInjector& faults,
                      const std::vector<EndpointSet>& who) {
  send_order(fault, faults, who[0]);
  return {};
}

Hold run_task(const Fault& fault, FaultInjector& faults, const std::vector<EndpointSet>& who) {
  for (const auto node : send_order(fault, faults, who[0])) faults.put(node, condition::spared);
  return {};
}

Hold fail_next_write(const Fault& fault, FaultInjector& faults,
                     const std::vector<EndpointSet>& who) {
  const EndpointSet hit = send_order(fault, faults, who[0]);
  for (const auto node : hit) faults.put(node, condition::failing_write);
  if (!hit.empty())
    faults.tell("fail_write", "the next write of " + faults.names({hit}) + " fails", hit);
  return {.condition = &condition::failing_write, .who = hit};
}

void end_failing_write(FaultInjector& faults, const Hold& hold) {
  faults.relieve(hold, "no write of ", " has failed");
}

struct Row {
  const char* option;
  FaultSpec spec;
};

using StrikeFunction = Hold (*)(const Fault&, FaultInjector&, const std::vector<EndpointSet>&);

// `remedy` undoes the fault, and so does the end of its "for".
constexpr FaultSpec spec(std::string_view key, std::string_view noun, StrikeFunction strike,
                         Remedy remedy) {
  const bool is_instant = remedy == Remedy::none;
  return {.key = key,
          .read = nullptr,  // the format reads it, as a verb with arguments
          .lasts = is_instant ? Lasts::no : Lasts::may,
          .needs_disk = false,
          .strike = strike,
          .end = is_instant                  ? nothing_to_end
                 : remedy == Remedy::restart ? restart_held
                                             : end_failing_write,
          .takes_nodes = strike != run_task,
          .corrupts = Corrupts::nothing,
          .story = {.noun = noun, .looks = Looks::like_its_deeds},
          .aftermath = {.undone_by = remedy,
                        .leaves = is_instant ? leaves_nothing : nullptr,
                        .late = never_late,
                        .survivable = always},
          .draw = nullptr};
}

const Row* find_row(std::string_view key) {
  static const Row rows[] = {
      {"grace", spec("stop", "the stop", stop_gracefully, Remedy::restart)},
      {"grace", spec("upgrade", "the upgrade", stop_gracefully, Remedy::restart)},
      {"name", spec("kill_process", "the kill", kill_one_process, Remedy::none)},
      {"task", spec("run", "the task", run_task, Remedy::none)},
      {"file", spec("fail_write", "the disk fault", fail_next_write, Remedy::heal)},
      {"file", spec("flip", "the disk fault", damage_file, Remedy::restart)},
      {"file", spec("truncate", "the disk fault", damage_file, Remedy::restart)}};
  for (const Row& row : rows) {
    if (std::string_view(row.spec.key) == key) return &row;
  }
  return nullptr;
}

}  // namespace
}  // namespace server_specs

const FaultSpec* find_server_spec(std::string_view key) {
  const auto* const row = server_specs::find_row(key);
  return row != nullptr ? &row->spec : nullptr;
}

const char* option_of_server_fault(std::string_view key) {
  const auto* const row = server_specs::find_row(key);
  return row != nullptr ? row->option : "";
}

std::string read_server_arguments(const std::string& key, Reader& reader) {
  const std::string option = option_of_server_fault(key);
  ServerOrder order{key, {}};
  if (option == "grace") {
    Duration grace = seconds(10);
    key::read(reader, "grace", key::positive_duration, grace,
              "Time after `SIGTERM` at which the remaining processes are killed.");
    order.option = to_text(grace);
  } else if (option == "task") {
    order.option =
        key::get(reader, "task", key::string, "The name of a command in `config.tasks`.");
  } else if (option == "name") {
    key::read(reader, "name", key::string, order.option,
              {"A part of the process's command line.", "any process"});
  } else {
    key::read(reader, "file", key::string, order.option,
              {"A pattern for the file's path in the node's folder, in which `*` also matches `/`.",
               "any file"});
  }
  return order.arguments();
}

}  // namespace lockstep::sim
