#include "sim/protocols/bully/writing_bully.hpp"

#include "core/base/overloaded.hpp"

namespace lockstep::sim {
namespace {

// Nothing is sent twice, so a write whose messages were lost stays until newer ones displace it.
constexpr std::size_t most_pending_writes = 4096;

}  // namespace

WritingBully::WritingBully(NodeId self, std::uint32_t count, bully::Config config,
                           std::uint64_t seed)
    : election_(self, count, config, seed), count_(count), last_number_(seed >> 16) {}

void WritingBully::step(Instant now, const Event<Alphabet>& event, Out& out) {
  std::visit(
      Overloaded{
          [&](const Received<Alphabet::Message>& e) { receive(now, e.from, e.message, out); },
          [&](const Requested<Alphabet::Request>& e) {
            if (const auto* guard = std::get_if<advanced_bully::Guard>(&e.request))
              return write(e.id, *guard, out);
            step_election(now, Requested<bully::Request>{e.id, bully::StartElection{}}, out);
          },
          [&](const auto& other) { step_election(now, other, out); }},
      event);
}

void WritingBully::step_election(Instant now, const Event<bully::Alphabet>& event, Out& out) {
  Effects<bully::Alphabet> effects;
  election_.step(now, event, effects);
  const auto widen = [](auto message) { return Alphabet::Message(message); };
  for (const auto& effect : effects) {
    std::visit(
        Overloaded{[&](const Send<bully::Message>& e) {
                     out.emplace_back(Send<Alphabet::Message>{e.to, std::visit(widen, e.message)});
                   },
                   [&](const Answer<Nothing>& e) {
                     out.emplace_back(Answer<Alphabet::Reply>{e.id, advanced_bully::Done{}});
                   },
                   [&](const auto& other) { out.emplace_back(other); }},
        effect);
  }
  while (role() != bully::RoleName::coordinator && !pending_.empty()) abandon_oldest(out);
}

void WritingBully::receive(Instant now, NodeId from, const Alphabet::Message& message, Out& out) {
  std::visit(Overloaded{[&](const Write& copy) {
                          if (from == coordinator() && from != election_.self())
                            out.emplace_back(Send<Alphabet::Message>{from, Confirm{copy.number}});
                        },
                        [&](const Confirm& answer) { confirm(answer.number, from, out); },
                        [&](const auto& other) {
                          step_election(now, Received<bully::Message>{from, other}, out);
                        }},
             message);
}

void WritingBully::write(RequestId request, const advanced_bully::Guard& guard, Out& out) {
  if (role() != bully::RoleName::coordinator) {
    out.emplace_back(Answer<Alphabet::Reply>{request, advanced_bully::NotLeader{coordinator()}});
    return;
  }
  if (pending_.size() == most_pending_writes) abandon_oldest(out);
  pending_.emplace(++last_number_, Pending{request});
  for (NodeId node(1); node <= NodeId(count_); ++node) {
    if (node != election_.self())
      out.emplace_back(Send<Alphabet::Message>{node, Write{last_number_, guard}});
  }
  confirm(last_number_, election_.self(), out);
}

void WritingBully::confirm(std::uint64_t number, NodeId node, Out& out) {
  const auto found = pending_.find(number);
  if (found == pending_.end()) return;
  Pending& pending = found->second;
  pending.confirmed.insert(node);
  if (pending.confirmed.size() <= count_ / 2) return;
  out.emplace_back(Answer<Alphabet::Reply>{pending.request, advanced_bully::Done{}});
  pending_.erase(found);
}

void WritingBully::abandon_oldest(Out& out) {
  const RequestId request = pending_.begin()->second.request;
  out.emplace_back(Answer<Alphabet::Reply>{request, advanced_bully::Doubtful{}});
  pending_.erase(pending_.begin());
}

}  // namespace lockstep::sim
