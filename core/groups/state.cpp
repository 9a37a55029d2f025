#include "core/groups/state.hpp"

#include <utility>
#include <vector>

#include "core/wire/codec.hpp"

namespace lockstep::groups {

Way way_of(const Call& call) {
  if (std::holds_alternative<ReadMap>(call)) return Way::any_state;
  if (std::holds_alternative<ReadPiece>(call)) return Way::own_state;
  const auto* const request = std::get_if<kv::ClientRequest>(&call);
  const bool reads =
      request != nullptr ? kv::is_read(request->operation) : std::holds_alternative<Inquire>(call);
  return reads ? Way::read_index : Way::entry;
}

std::optional<Outcome> State::settled(const Call& call) const {
  if (seat_ == nobody) return Later{Delay::busy};
  if (std::holds_alternative<Found>(call)) return Gone{};
  return shards_.settled(call);
}

Outcome State::look(const Call& call, std::size_t bytes) const {
  if (seat_ == nobody) return Later{Delay::busy};
  const auto* const read = std::get_if<ReadMap>(&call);
  if (read == nullptr) return shards_.look(call, bytes);
  return read->known < map_.number ? Outcome(map_) : Done{};
}

Outcome State::apply(raft::LogIndex index, const Call& call) {
  const auto* const found = std::get_if<Found>(&call);
  if ((found == nullptr) == (seat_ == nobody) || way_of(call) != Way::entry) return Gone{};
  if (found != nullptr) {
    seat_ = found->seat;
    map_ = found->map;
  }
  return self_ == map_group ? apply_to_map(index, call) : shards_.apply(call);
}

Outcome State::apply_to_map(raft::LogIndex index, const Call& call) {
  if (std::holds_alternative<kv::OpenSession>(call))
    return kv::Reply(kv::SessionOpened{kv::SessionId(index.value())});
  if (const auto* asked = std::get_if<ChangeMap>(&call)) {
    const auto refusal = change(map_, *asked);
    return MapChanged{*asked, map_.number, refusal};
  }
  if (const auto* step = std::get_if<Publish>(&call)) publish(map_, step->move);
  if (const auto* step = std::get_if<EndMove>(&call)) end_move(map_, step->move);
  return Done{};
}

void State::begin_scan() {
  untold_head_.clear();
  wire::encode(head(), untold_head_);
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
    shards_.scanned_store().restore(*std::move(saved));
    return true;
  }
  auto head = wire::decode<Head>(part);
  if (!head) return false;
  seat_ = head->seat;
  map_ = std::move(head->map);
  shards_.restore(std::move(head->tables), head->tails);
  return true;
}

}  // namespace lockstep::groups
