#include "node/store/store_contents.hpp"

#include <utility>

#include "core/base/digest.hpp"
#include "core/wire/codec.hpp"

namespace lockstep::node {
namespace {

// A cursor begins with the letter of its table.
constexpr char head_table = 'a', token_table = 'b', guarded_table = 'g', key_table = 'k';

std::uint64_t digest_of_encoding(const auto&... values) {
  std::string bytes;
  (wire::encode(values, bytes), ...);
  Digest digest;
  digest.bytes(bytes);
  return digest.value();
}

class StoreSampler {
 public:
  StoreSampler(const ContentRange& range, SampleLimit limit) : sample_{range}, limit_(limit) {}

  // The first key of the table that may be in the range. Nothing: the range has no such key.
  [[nodiscard]] std::optional<std::string> enter(char table) {
    const ContentRange& range = sample_.range;
    table_ = std::string(1, table);
    const bool begins_inside = range.from.starts_with(table);
    if (range.empty() || range.to <= table_ || (range.from > table_ && !begins_inside))
      return std::nullopt;
    return begins_inside ? range.from.substr(1) : std::string();
  }

  // Whether the sample takes the next key of that table. If it is full, its range ends here.
  [[nodiscard]] bool takes(std::string_view key) {
    std::string& to = sample_.range.to;
    if (to.starts_with(table_) && key >= std::string_view(to).substr(1)) return false;
    if (sample_.items.size() < limit_.items && bytes_ < limit_.bytes) return true;
    to = table_ + std::string(key);
    return false;
  }

  void add(std::size_t bytes, const auto&... values) {
    Digest digest;
    fold(digest, table_);
    (fold(digest, values), ...);
    sample_.items.push_back(digest.value());
    bytes_ += bytes;
  }

  [[nodiscard]] ContentSample finish() && { return std::move(sample_); }

 private:
  ContentSample sample_;
  SampleLimit limit_;
  std::string table_;
  std::size_t bytes_ = 0;
};

ContentPart part_of_group(std::uint64_t number, const raft::Raft& raft) {
  ContentPart part{number};
  for (const Seat& seat : raft.configuration().voters) part.voters.push_back(seat.node);
  for (const Seat& seat : raft.configuration().learners) part.learners.push_back(seat.node);
  return part;
}

}  // namespace

ContentRange extent_of(const kv::Store& store) {
  std::string end(1, key_table);
  if (!store.data().empty()) end += store.data().rbegin()->first + '\0';
  return {std::string(1, head_table), std::move(end)};
}

ContentSample sample_of(const kv::Store& store, std::uint64_t head, const ContentRange& range,
                        SampleLimit limit) {
  StoreSampler sampler(range, limit);
  if (sampler.enter(head_table) == std::string() && sampler.takes({})) {
    sampler.add(0, head, store.tokens().is_closed());
    sampler.add(0, digest_of_encoding(store.fences()));
  }
  if (const auto from = sampler.enter(token_table)) {
    for (const auto& [id, token] : store.tokens().all()) {
      std::string key;
      append_to_cursor(id.value(), key);
      if (key < *from) continue;
      if (!sampler.takes(key)) break;
      sampler.add(0, id, digest_of_encoding(token));
    }
  }
  if (const auto from = sampler.enter(guarded_table)) {
    for (auto next = store.guarded().first_from(*from); next && sampler.takes(next->key);
         next = store.guarded().first_from(next->key + '\0'))
      sampler.add(next->key.size() + next->kept.value->size(), *next);
  }
  if (const auto from = sampler.enter(key_table)) {
    for (auto next = store.data().lower_bound(*from);
         next != store.data().end() && sampler.takes(next->first); ++next) {
      const auto& [key, value] = *next;
      sampler.add(key.size() + value.size(), key, value, store.stamps().of(key));
    }
  }
  return std::move(sampler).finish();
}

std::vector<ContentPart> StoreContents::parts() const {
  return {part_of_group(0, replica_.raft())};
}

std::optional<ContentRange> StoreContents::extent(std::uint64_t part) const {
  if (part != 0 || replica_.applied() == raft::LogIndex()) return std::nullopt;
  return extent_of(replica_.store());
}

std::optional<ContentSample> StoreContents::sample(std::uint64_t /*part*/,
                                                   const ContentRange& range,
                                                   std::uint64_t least_position,
                                                   SampleLimit limit) const {
  const std::uint64_t position = replica_.applied().value();
  if (position < least_position) return std::nullopt;
  ContentSample found = sample_of(replica_.store(), 0, range, limit);
  found.position = position;
  // Without revisions, any entry may bring an earlier value back.
  found.era = replica_.store().has_revisions() ? 0 : position;
  return found;
}

const groups::Replica* GroupContents::replica_of(std::uint64_t part) const {
  if (!driver_.runs() || part >= groups::system_group.value()) return nullptr;
  return driver_.machine().replica(groups::GroupId(static_cast<std::uint32_t>(part)));
}

std::vector<ContentPart> GroupContents::parts() const {
  std::vector<ContentPart> all;
  if (!driver_.runs()) return all;
  for (const groups::GroupId group : driver_.machine().groups())
    all.push_back(part_of_group(group.value(), driver_.machine().replica(group)->raft()));
  return all;
}

std::optional<ContentRange> GroupContents::extent(std::uint64_t part) const {
  const groups::Replica* const replica = replica_of(part);
  if (replica == nullptr || replica->applied() == raft::LogIndex()) return std::nullopt;
  return extent_of(replica->state().shards().store());
}

std::optional<ContentSample> GroupContents::sample(std::uint64_t part, const ContentRange& range,
                                                   std::uint64_t least_position,
                                                   SampleLimit limit) const {
  const groups::Replica& replica = *replica_of(part);
  const std::uint64_t position = replica.applied().value();
  if (position < least_position) return std::nullopt;
  const groups::State& state = replica.state();
  const std::uint64_t head =
      digest_of_encoding(state.shards().tables().holdings, state.map(), state.policy());
  ContentSample found = sample_of(state.shards().store(), head, range, limit);
  found.position = position;
  // A key that moves away and back keeps its revision, but each step of a move changes the ranges.
  // The policy has no version at all.
  found.era = part == groups::map_group.value() ? position : head;
  return found;
}

}  // namespace lockstep::node
