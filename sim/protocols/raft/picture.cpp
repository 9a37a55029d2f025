#include "sim/protocols/raft/picture.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace lockstep::sim {
namespace {

// "FIRST_INDEX TERM" for each of the log's latest terms, the newest first.
Facts::Values latest_terms_of(const raft::Log& log) {
  constexpr std::size_t most_terms = 16;
  Facts::Values terms;
  for (raft::LogIndex last = log.last_index(); last > log.base() && terms.size() < most_terms;) {
    const std::uint64_t term = log.term_at(last).value();
    last = term == 0 ? log.base()
                     : std::max(log.base(), log.newest_not_above(last, raft::Term(term - 1)));
    terms.push_back(fmt::format("{} {}", last.value() + 1, term));
  }
  return terms;
}

}  // namespace

void raft_picture_facts(Facts& facts, const PicturedStep<kv::Replica>& step) {
  const raft::Raft& server = step.machine.raft();
  facts.set(picture_fact, {"raft"});
  facts.set("role", {std::string(name_of(server.role())), std::to_string(server.term().value())});
  facts.set("log", fact_numbers(server.log().base().value(), server.log().last_index().value(),
                                server.commit().value()));
  facts.set("terms", latest_terms_of(server.log()));
}

}  // namespace lockstep::sim
