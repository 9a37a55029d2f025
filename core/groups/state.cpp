#include "core/groups/state.hpp"

#include <type_traits>
#include <utility>
#include <vector>

#include "core/base/overloaded.hpp"
#include "core/wire/codec.hpp"

namespace lockstep::groups {

namespace {

template <class Kind, class... Those>
constexpr bool is_one_of = (std::is_same_v<Kind, Those> || ...);

}  // namespace

Way way_of(const Call& call) {
  return std::visit(
      Overloaded{[](const kv::ClientRequest& one) {
                   return kv::is_read(one.operation) ? Way::read_index : Way::entry;
                 },
                 [](const ReadMap& one) { return one.is_fresh ? Way::read_index : Way::any_state; },
                 [](const CutCall& one) {
                   if (one.step == CutStep::pause) return Way::own_state;
                   return one.step <= CutStep::resume ? Way::read_index : Way::any_state;
                 },
                 []<class Kind>(const Kind& /*one*/) {
                   if (is_one_of<Kind, ReadPiece, Weigh, Survey, Subscribe>) return Way::own_state;
                   return is_one_of<Kind, Inquire, Scan, AskPlace, Tick, AskUsage> ? Way::read_index
                                                                                   : Way::entry;
                 }},
      call);
}

std::optional<Outcome> State::settled(const Call& call) const {
  if (seat() == nobody) return Later{Delay::busy};
  if (std::holds_alternative<Found>(call)) return Gone{};
  const auto* const place = std::get_if<Place>(&call);
  if (place != nullptr && (place->number <= place_.number || place->members.empty()))
    return Pending{};
  return shards_.settled(call);
}

Outcome State::look(const Call& call, std::size_t bytes) const {
  if (seat() == nobody) return Later{Delay::busy};
  if (const auto* tick = std::get_if<Tick>(&call)) return Ticked{tick->floor, tick->count};
  const auto* const read = std::get_if<ReadMap>(&call);
  if (read == nullptr) return shards_.look(call, bytes, feed_);
  return read->known < map_.number ? Outcome(map_) : Done{};
}

Outcome State::apply(raft::LogIndex index, const Call& call, kv::Revision floor) {
  const auto* const found = std::get_if<Found>(&call);
  if ((found == nullptr) == (seat() == nobody) || way_of(call) != Way::entry) return Gone{};
  if (found != nullptr) {
    place_ = {self_, {}, {found->seat}};
    map_ = found->map;
  }
  if (const auto* place = std::get_if<Place>(&call)) {
    if (!settled(call)) place_ = *place;
    return Pending{};
  }
  shards_.raise_to(floor);
  return self_ == map_group ? apply_to_map(index, call) : shards_.apply(call, feed_);
}

Outcome State::apply_to_map(raft::LogIndex index, const Call& call) {
  if (std::holds_alternative<kv::OpenSession>(call))
    return kv::Reply(kv::SessionOpened{kv::SessionId(index.value())});
  if (const auto* asked = std::get_if<ChangeMap>(&call)) {
    const auto refusal = change(map_, policy_, *asked);
    return MapChanged{*asked, map_.number, refusal};
  }
  if (const auto* reserve = std::get_if<ReserveRevisions>(&call)) shards_.raise_to(reserve->upto);
  if (const auto* step = std::get_if<Publish>(&call)) publish(map_, step->move);
  if (const auto* step = std::get_if<EndMove>(&call)) end_move(map_, step->move);
  if (const auto* step = std::get_if<Placed>(&call)) end_change(map_, step->group, step->number);
  return Done{};
}

void State::begin_scan() {
  untold_head_.clear();
  wire::encode(head(), untold_head_);
  if (policy_.is_set()) wire::encode(policy_, untold_head_);
  shards_.scanned_store().begin_scan();
}

std::string State::next_part(std::size_t bytes) {
  if (!untold_head_.empty()) return std::exchange(untold_head_, {});
  std::string encoded;
  if (const auto part = shards_.scanned_store().next_part(bytes); !part.empty())
    wire::encode(part, encoded);
  return encoded;
}

void State::end_scan() {
  untold_head_.clear();
  shards_.scanned_store().end_scan();
}

bool State::restore(std::string_view part) {
  if (part.empty()) return std::exchange(has_head_, false);
  if (std::exchange(has_head_, true)) {
    auto saved = wire::decode<std::vector<kv::Saved>>(part);
    if (!saved) return false;
    if (const kv::SavedDeletions* const deletions = kv::deletions_in(*saved)) {
      feed_.summarise(*deletions, shards_.store().stamps());
      has_head_ = false;  // this is the last part
    }
    shards_.scanned_store().restore(*std::move(saved));
    return true;
  }
  Head head;
  wire::Reader reader(part);
  reader.get(head);
  if (!reader.complete()) reader.get(policy_);
  if (!reader.complete()) return false;
  place_ = std::move(head.place);
  feed_.begin_after(head.tables.revision);
  map_ = std::move(head.map);
  shards_.restore(std::move(head.tables), head.tails);
  return true;
}

}  // namespace lockstep::groups
