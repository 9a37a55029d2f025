// World: what an operator does (console.hpp). Included by world.hpp.
#pragma once

#include "sim/world/faults/processes.hpp"
#include "sim/world/world.hpp"

namespace lockstep::sim {

template <class P>
void World<P>::request(std::uint32_t n, typename Alphabet::Request asked) {
  using Asked = Requested<typename Alphabet::Request>;
  plan(now_, ForNode{n, nodes_.endpoint_of(n), 0,
                     NodeEvent(Asked{request_from(nobody_asked), std::move(asked)})});
}

template <class P>
auto World<P>::read_disk(std::uint32_t n) const -> std::optional<Records> {
  if (real_) real_->refuse("reading a node's disk");
  auto copy = nodes_[n].disk;
  (void)copy.crash();
  auto found = copy.recover();
  if (!found.flaw.empty()) return std::nullopt;
  return std::move(found.records);
}

template <class P>
void World<P>::refound(std::uint32_t n, Records records) {
  if (real_) real_->refuse("restoring a cluster");
  EndpointSet all;
  for (std::uint32_t each = 0; each < endpoints_.nodes; ++each) all.push_back(each);
  EndpointSet starting = sim::crash(faults_, all);
  for (const std::uint32_t each : all) wipe(each);
  old_messages_ = next_message_;
  if constexpr (requires { watch_.refounded(id(n), records); }) watch_.refounded(id(n), records);
  nodes_[n].disk.preload(std::move(records));
  if (std::count(starting.begin(), starting.end(), n) == 0) starting.push_back(n);
  faults_.tell("restart", "restarted " + faults_.names({starting}), starting);
  for (const std::uint32_t each : starting) restart(each);
}

template <class P>
void World<P>::stop_node(std::uint32_t n, bool wipes) {
  sim::crash(faults_, {n});
  if (!wipes) return;
  wipe(n);
  faults_.tell("wipe", "emptied the disk of " + faults_.names({{n}}), {n});
}

template <class P>
void World<P>::start_node(std::uint32_t n) {
  if (is_up(n)) return;
  faults_.tell("restart", "restarted " + faults_.names({{n}}), {n});
  restart(n);
}

template <class P>
void World<P>::narrate(const char* witness, std::string text) {
  if (witness != nullptr) witnesses_.insert(witness);
  faults_.tell("tell", std::move(text), {});
}

}  // namespace lockstep::sim
