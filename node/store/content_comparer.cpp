#include "node/store/content_comparer.hpp"

#include <algorithm>
#include <numeric>

#include "core/wire/codec.hpp"
#include "net/true_random.hpp"

namespace lockstep::node {
namespace {

// A slice takes less than a millisecond. The peer may have gained items since it was measured.
constexpr SampleLimit asked_slice{1024, std::size_t{1} << 20};
constexpr SampleLimit answered_slice{2048, std::size_t{4} << 20};
// Asking takes at most 1 % of the worker's time, and answering about as much.
constexpr std::int64_t rest_per_work = 100;
constexpr Duration shortest_rest = milliseconds(20), longest_rest = seconds(1);
// Answers take at most 32 kB/s of a link.
constexpr Duration rest_per_byte = microseconds(32);
constexpr Duration between_passes = seconds(5), between_listings = seconds(1);
// A member that lags by more than this is not compared.
constexpr Duration longest_lag = seconds(2), question_timeout = seconds(5);
constexpr Duration after_failure = milliseconds(500);
// After this many failures in a row, the contents no longer count as equal.
constexpr int tolerated_failures = 5;

std::uint64_t digest_of_slice(const ContentSample& sample) {
  return std::accumulate(sample.items.begin(), sample.items.end(), std::uint64_t{0});
}

}  // namespace

ContentComparer::ContentComparer(net::asio::io_context& io, NodeId self, Sources sources,
                                 Network network, net::Log& log)
    : self_(self),
      sources_(std::move(sources)),
      network_(std::move(network)),
      log_(log),
      alarm_(io, [this](TimerEpoch /*any*/) { tick(); }),
      last_number_(net::true_random() / 2) {
  alarm_.set({}, net::now() + between_listings);
}

std::vector<PartVerdicts> ContentComparer::verdicts() const {
  const Instant now = net::now();
  std::vector<PartVerdicts> all;
  auto next = pairings_.begin();
  for (const auto& [id, voters] : voters_) {
    all.push_back({id, voters});
    for (; next != pairings_.end() && next->first.first == id; ++next) {
      const Pairing& pairing = next->second;
      const auto age = static_cast<std::uint64_t>((now - pairing.as_of).ns() / seconds(1).ns());
      all.back().peers.push_back({next->first.second, pairing.verdict, age});
    }
  }
  return all;
}

const ReplicatedContents* ContentComparer::copy_of(const ContentId& id) const {
  const auto source = sources_.find(id.service);
  return source != sources_.end() && source->second->extent(id.part) ? source->second : nullptr;
}

void ContentComparer::send(NodeId to, const ContentMessage& message) const {
  std::string bytes;
  wire::encode(message, bytes);
  network_.send(to, std::move(bytes));
}

// Learners may be hundreds, so they are compared only with the voters.
void ContentComparer::follow_parts(Instant now) {
  next_listing_ = now + between_listings;
  auto earlier = std::exchange(pairings_, {});
  voters_.clear();
  slowdown_ = 1;
  for (const auto& [service, source] : sources_) {
    for (ContentPart& part : source->parts()) {
      const bool votes = groups::is_among(part.voters, self_);
      if (!votes && !groups::is_among(part.learners, self_)) continue;
      const ContentId id{service, part.number};
      voters_[id] = part.voters;
      if (votes)
        part.voters.insert(part.voters.end(), part.learners.begin(), part.learners.end());
      else
        slowdown_ = std::max<std::int64_t>(slowdown_, std::ssize(part.learners));
      for (const NodeId peer : part.voters) {
        if (peer == self_) continue;
        pairings_.insert(earlier.extract({id, peer}));
        pairings_.try_emplace({id, peer});
      }
    }
  }
}

void ContentComparer::tick() {
  const Instant now = net::now();
  if (now >= next_listing_) follow_parts(now);
  for (auto& [id, peer] : peers_) {
    if (peer.open && now >= peer.free_at) conclude(id, peer, ContentVerdict::none);
  }
  const std::set<NodeId> reached = network_.reached();
  std::pair<const Key, Pairing>* longest_due = nullptr;
  for (auto& one : pairings_) {
    auto& [key, pairing] = one;
    if (now < std::max(pairing.due, peers_[key.second].free_at)) continue;
    if (!reached.contains(key.second))
      fail(pairing, now + between_listings);
    else if (longest_due == nullptr || pairing.due < longest_due->second.due)
      longest_due = &one;
  }
  if (longest_due != nullptr && now >= rested_at_)
    ask(now, longest_due->first, longest_due->second);
  schedule();
}

void ContentComparer::schedule() {
  Instant next = next_listing_;
  for (const auto& [key, pairing] : pairings_)
    next = std::min(next, std::max({pairing.due, peers_[key.second].free_at, rested_at_}));
  alarm_.set({}, next);
}

void ContentComparer::rest_after(Instant began) {
  const Instant now = net::now();
  rested_at_ = std::max(rested_at_, now) +
               std::clamp((now - began) * rest_per_work, shortest_rest, longest_rest) * slowdown_;
}

void ContentComparer::ask(Instant now, const Key& key, Pairing& pairing) {
  const ContentId& id = key.first;
  const ReplicatedContents* const copy = copy_of(id);
  if (copy == nullptr) return fail(pairing, now + after_failure);
  if (!pairing.pass) pairing.pass = Pass{now, copy->extent(id.part).value(), std::nullopt};
  const Pass& pass = *pairing.pass;
  const ContentRange wanted{pass.rest.from, pass.slice_end.value_or(pass.rest.to)};
  std::optional<ContentSample> own = copy->sample(id.part, wanted, 0, asked_slice);
  rest_after(now);
  if (!own) {
    pairing.pass.reset();
    return fail(pairing, now + after_failure);
  }
  // Retention has overtaken the pass.
  if (own->range.empty() && !wanted.empty()) return advance(now, key, pairing, wanted.to);
  send(key.second,
       ContentQuestion{++last_number_, id, own->range, own->position, digest_of_slice(*own)});
  Peer& peer = peers_[key.second];
  peer.open = Question{last_number_, id, *std::move(own), std::nullopt};
  peer.free_at = now + question_timeout;
}

void ContentComparer::hear(NodeId from, std::string_view message) {
  auto decoded = wire::decode<ContentMessage>(message);
  if (!decoded) return;
  Peer& peer = peers_[from];
  if (auto* const question = std::get_if<ContentQuestion>(&*decoded)) {
    peer.asked = std::move(*question);
    peer.answer_by = net::now() + longest_lag;
    return answer(from, peer);
  }
  take_answer(from, peer, std::get<ContentAnswer>(std::move(*decoded)), message.size());
}

void ContentComparer::end_of_burst() {
  if (!std::exchange(is_waiting_, false)) return;
  for (auto& [id, peer] : peers_) {
    if (peer.asked) answer(id, peer);
    if (peer.open && peer.open->theirs) judge(id, peer);
  }
}

void ContentComparer::answer(NodeId to, Peer& peer) {
  const ContentQuestion& asked = peer.asked.value();
  ContentAnswer said{asked.number};
  if (const ReplicatedContents* const copy = copy_of(asked.id)) {
    said.sample = copy->sample(asked.id.part, asked.range, asked.position, answered_slice);
    if (!said.sample && net::now() < peer.answer_by) {
      is_waiting_ = true;
      return;
    }
  }
  if (said.sample && said.sample->range != asked.range) {
    said.sample->items.clear();
  } else if (said.sample && digest_of_slice(*said.sample) == asked.digest) {
    said.is_equal = true;
    said.sample.reset();
  }
  peer.asked.reset();
  send(to, std::move(said));
}

void ContentComparer::take_answer(NodeId from, Peer& peer, ContentAnswer&& answer,
                                  std::size_t bytes) {
  if (!peer.open || peer.open->number != answer.number) return;
  if (answer.is_equal) return conclude(from, peer, ContentVerdict::equal);
  const auto pairing = pairings_.find({peer.open->id, from});
  if (!answer.sample || pairing == pairings_.end() || !pairing->second.pass)
    return conclude(from, peer, ContentVerdict::none);
  const ContentRange &asked = peer.open->own.range, &theirs = answer.sample->range;
  if (theirs == asked) {
    peer.open->theirs = std::move(answer.sample);
    peer.open->answer_bytes = bytes;
    return judge(from, peer);
  }
  if (theirs.from < asked.from || theirs.to > asked.to || theirs.from > theirs.to)
    return conclude(from, peer, ContentVerdict::none);
  // Ask again for what the peer can cover.
  const Instant now = net::now();
  advance(now, pairing->first, pairing->second, theirs.from);
  if (pairing->second.pass && !theirs.empty()) pairing->second.pass->slice_end = theirs.to;
  peer.open.reset();
  peer.free_at = now;
  schedule();
}

void ContentComparer::judge(NodeId from, Peer& peer) {
  Question& open = peer.open.value();
  const ReplicatedContents* const copy = copy_of(open.id);
  if (copy == nullptr) return conclude(from, peer, ContentVerdict::none);
  const Instant began = net::now();
  auto after = copy->sample(open.id.part, open.own.range, open.theirs->position, answered_slice);
  if (!after) {
    is_waiting_ = true;
    return;
  }
  const ContentVerdict verdict =
      judge_samples(open.own, std::move(open.theirs.value()), *std::move(after));
  rest_after(began);
  conclude(from, peer, verdict);
}

void ContentComparer::conclude(NodeId from, Peer& peer, ContentVerdict verdict) {
  const Instant now = net::now();
  const Question asked = std::exchange(peer.open, std::nullopt).value();
  peer.free_at = now + rest_per_byte * static_cast<std::int64_t>(asked.answer_bytes);
  if (const auto found = pairings_.find({asked.id, from});
      found != pairings_.end() && found->second.pass) {
    auto& [key, pairing] = *found;
    if (verdict == ContentVerdict::none) {
      fail(pairing, now + after_failure);
    } else if (verdict == ContentVerdict::different) {
      end_pass(now, key, pairing, verdict);
    } else {
      pairing.failures = 0;
      pairing.pass->has_evidence = true;
      advance(now, key, pairing, asked.own.range.to);
    }
  }
  schedule();
}

void ContentComparer::advance(Instant now, const Key& key, Pairing& pairing,
                              const std::string& to) {
  Pass& pass = pairing.pass.value();
  pass.rest.from = to;
  pass.slice_end.reset();
  pairing.due = now;
  if (pass.rest.empty())
    end_pass(now, key, pairing, pass.has_evidence ? ContentVerdict::equal : ContentVerdict::none);
}

// Only a pass that finds the contents equal ends a difference.
void ContentComparer::end_pass(Instant now, const Key& key, Pairing& pairing,
                               ContentVerdict verdict) {
  const Instant began = std::exchange(pairing.pass, std::nullopt).value().began;
  pairing.due = now + between_passes;
  const bool differed = pairing.verdict == ContentVerdict::different;
  if (differed && verdict == ContentVerdict::none) return;
  pairing.verdict = verdict;
  pairing.as_of = began;
  if (differed == (verdict == ContentVerdict::different)) return;
  const std::vector<net::Field> fields{
      {"peer", key.second}, {"contents", contents_name(key.first)}, {"part", key.first.part}};
  if (differed) return log_.info("the contents no longer differ from a peer's", fields);
  log_.error("the contents differ from a peer's; run lockstepctl status", fields);
}

void ContentComparer::fail(Pairing& pairing, Instant retry) {
  pairing.due = retry;
  pairing.failures = std::min(pairing.failures + 1, tolerated_failures);
  if (pairing.failures == tolerated_failures && pairing.verdict == ContentVerdict::equal)
    pairing.verdict = ContentVerdict::none;
}

}  // namespace lockstep::node
