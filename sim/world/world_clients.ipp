// World, part five: clients, what they are asked for and what they see. Included by world.hpp.
#pragma once

#include "sim/world/world.hpp"

namespace lockstep::sim {

template <class P>
void World<P>::start_load() {
  std::vector<NodeId> servers;
  for (std::uint32_t n = 0; n < endpoints_.nodes; ++n) servers.push_back(id(n));
  for (std::uint32_t c = 0; c < endpoints_.clients; ++c) {
    const std::uint64_t seed =
        mix_seed(scenario_.seed, static_cast<std::uint64_t>(Purpose::client), c + 1);
    clients_[c].machine.emplace(P::make_client(id(endpoints_.nodes + c), servers, scenario_, seed));
    plan(now_, ForClient{c, 0, ClientEvent(Started<typename ClientAlphabet::Record>{})});
  }
  const auto& script = scenario_.workload.script;
  for (std::size_t line = 0; line < script.size(); ++line) plan(script[line].at, Scripted{line});
  if (const auto first = load_.next_arrival(now_)) plan(*first, Arrives{});
  for (std::uint32_t c = 0; c < endpoints_.clients; ++c) {
    for (std::uint32_t k = 0; k < load_.thoughts(); ++k) think(c, scenario_.workload.start);
  }
}

template <class P>
void World<P>::think(std::uint32_t c, Instant until) {
  load_.thinks(c);
  plan(until, Thinks{c});
}

template <class P>
void World<P>::begin(const Load::Asked& asked) {
  if (asked.made) recovery_.asked(now_);
  if (asked.begins) begin(asked.client, *asked.begins);
}

template <class P>
void World<P>::begin(std::uint32_t c, std::size_t operation) {
  if constexpr (P::has_clients) {
    const MadeInPlace event([&] {
      return Requested<typename ClientAlphabet::Request>{RequestId(operation),
                                                         P::operation(load_.operation(operation))};
    });
    const Slot slot = items_.take();
    items_[slot].template emplace<ForClient>(c, 0, event);  // unlike fill(), this may throw
    agenda_.add(now_, slot);
  }
}

template <class P>
void World<P>::answered(std::uint32_t c, RequestId request,
                        const typename ClientAlphabet::Reply& reply) {
  HistoryOperation& operation = load_.operation(request.value());
  P::close(operation, reply);
  const Load::Next next = load_.answered(c, request.value(), now_);
  recovery_.answered(operation.invoked, operation.outcome == HistoryOperation::Outcome::ok, now_);
  look_ = look_ || !recovery_.waiting_since;
  if (next.begins) begin(c, *next.begins);
  if (next.thinks_until) think(c, *next.thinks_until);
}

}  // namespace lockstep::sim
