#include "core/groups/cut_reader.hpp"

#include <algorithm>

#include "core/groups/key_holders.hpp"
#include "core/wire/codec.hpp"

namespace lockstep::groups {

void CutReader::hear(const Reply& reply) {
  if (status_ == Status::ended) return;
  if (const auto* map = std::get_if<ShardMap>(&reply)) hear(*map);
  if (const auto* answer = std::get_if<CutReply>(&reply)) hear(*answer);
}

// Only groups with shards take part. The map is read again after the pause, because a shard may
// have moved to another group meanwhile, or even there and back.
void CutReader::hear(const ShardMap& map) {
  if (!std::exchange(awaits_map_, false)) return;
  const std::size_t known = calls_.size();
  for (const GroupId id : holders_of(map)) calls_.emplace(id, CutCall{id, cut_});
  if (known == 0) {
    first_map_ = map.number;
    return begin_round(CutStep::probe);
  }
  const auto has_moved = [this](const auto& shard) { return shard.second.since > first_map_; };
  const bool is_whole =
      known == calls_.size() && std::none_of(map.shards.begin(), map.shards.end(), has_moved);
  is_whole ? begin_round(CutStep::read) : end();
}

void CutReader::hear(const CutReply& reply) {
  if (reply.call.cut != cut_ || !awaited_.contains(reply.call.group)) return;
  CutCall& call = calls_.at(reply.call.group);
  if (reply.call.step != call.step || reply.call.part != call.part) return;
  if (!reply.succeeded) return end();
  call = reply.call;
  if (has_tables_) return hear_keys(call, reply.part);
  if (!reply.part.empty()) return hear_tables(call, reply.part);
  awaited_.erase(call.group);
  if (awaited_.empty()) end_round(call.step);
}

void CutReader::hear_tables(CutCall& call, const std::string& part) {
  const auto tables = wire::decode<Tables>(part);
  if (!tables) return end();
  merged_.add(call.group, *tables);
  ++call.part;
  request(call, CutStep::read);
}

void CutReader::hear_keys(CutCall& call, const std::string& part) {
  awaited_.clear();
  if (part.empty()) {
    request(call, CutStep::end);
    calls_.erase(calls_.begin());
    return read();
  }
  if (!wire::decode_into(part, part_)) return end();
  merged_.filter(call.group, part_);
  status_ = Status::has_part;
}

void CutReader::begin_round(CutStep step) {
  status_ = Status::waiting;
  for (auto& [group, call] : calls_) {
    call.step = step;
    awaited_.insert(group);
    request(call, step);
  }
}

void CutReader::end_round(CutStep step) {
  if (step == CutStep::probe) {
    begin_round(CutStep::pause);
  } else if (step == CutStep::pause) {
    status_ = Status::paused;
  } else if (step == CutStep::resume) {
    awaits_map_ = true;
    requests_.emplace_back(ReadMap{{}, true});
  } else {
    merged_.resolve();
    has_tables_ = true;
    status_ = Status::ready;
  }
}

void CutReader::resume() { begin_round(CutStep::resume); }

void CutReader::read() {
  if (calls_.empty()) {
    part_ = merged_.next_write();
    status_ = part_.empty() ? Status::complete : Status::has_part;
    return;
  }
  CutCall& call = calls_.begin()->second;
  ++call.part;
  awaited_.insert(call.group);
  request(call, CutStep::read);
  status_ = Status::waiting;
}

std::vector<kv::Saved> CutReader::take_part() {
  status_ = Status::ready;
  return std::exchange(part_, {});
}

void CutReader::keep() {
  for (const auto& [group, call] : calls_) request(call, CutStep::keep);
}

void CutReader::end() {
  for (const auto& [group, call] : std::exchange(calls_, {})) {
    if (call.step != CutStep::probe) request(call, CutStep::end);
  }
  status_ = Status::ended;
}

void CutReader::request(CutCall call, CutStep step) {
  call.step = step;
  requests_.emplace_back(call);
}

}  // namespace lockstep::groups
