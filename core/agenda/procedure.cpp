#include "core/agenda/procedure.hpp"

#include <algorithm>

#include "core/agenda/machine.hpp"

namespace lockstep::agenda {

kv::Procedure procedure_of(const Command& command) {
  return {first_keys(command), encoded(command)};
}

bool widen(kv::Procedure& procedure, const Needs& needs) {
  std::vector<std::string>& keys = procedure.keys;
  const std::size_t before = keys.size();
  keys.insert(keys.end(), needs.keys.begin(), needs.keys.end());
  std::sort(keys.begin(), keys.end());
  keys.erase(std::unique(keys.begin(), keys.end()), keys.end());
  return before < keys.size() && keys.size() <= kv::most_procedure_keys;
}

std::optional<Outcome> outcome_in(const kv::Committed& committed) {
  if (committed.found.size() != 1) return std::nullopt;
  return wire::decode<Outcome>(committed.found.front().value);
}

std::pair<std::string, Writes> run(const std::string& command, const Values& values) {
  std::pair<Outcome, Writes> done{Refusal{Why::malformed, "that is no command of this version"},
                                  {}};
  if (const auto asked = decoded<Command>(command)) done = perform(*asked, values);
  std::string outcome;
  wire::encode(done.first, outcome);
  return {std::move(outcome), std::move(done.second)};
}

}  // namespace lockstep::agenda
