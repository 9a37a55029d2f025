#include "sim/protocols/lamport/rules.hpp"

#include <algorithm>
#include <utility>

#include "core/lamport/records.hpp"
#include "core/text/to_text.hpp"

namespace lockstep::sim {

using lamport::LamportTime;
using lamport::Mode;
using lamport::Number;
using lamport::Origin;
using lamport::Stamp;

namespace {

void raise(lamport::Counts& counts, NodeId stream, Number to) {
  counts[stream] = std::max(counts[stream], to);
}

}  // namespace

LamportRules::LamportRules(std::uint32_t nodes, std::uint32_t clients, Mode mode)
    : mode_(mode), causes_(nodes + clients), nodes_(nodes) {
  rosters_[{}] = roster_of(nodes);
}

void LamportRules::broke(const char* rule, std::string text, NodeId node, Instant now) {
  if (broken_.insert(rule).second) violations_.push_back({rule, std::move(text), node, now});
}

void LamportRules::started(NodeId id, const std::vector<lamport::Record>& durable,
                           FolderId folder) {
  Node& node = at(id);
  if (node.folder != folder) {
    lost_[{id, std::exchange(node.folder, folder)}] = node.durable;
    node.told = {};
    causes_.replaced(id.value() - 1);
    node.durable = node.lost_tail = {};
  }
  node.issued = RecordSeq{};
  const auto lost = std::exchange(node.writes, {});
  node.delivered = node.shown = 0;
  causes_.crashed(id.value() - 1);
  const lamport::Counts before = std::exchange(node.durable, lamport::summary_in(durable).dropped);
  for (const auto& record : durable) {
    if (const auto* entry = std::get_if<lamport::Entry>(&record))
      raise(node.durable, entry->stamp.node, entry->number);
  }
  for (const auto& [stream, number] : before) {
    if (number > lamport::count_of(node.durable, stream)) raise(node.lost_tail, stream, number);
  }
  // What it stamped and neither kept nor sent was nobody's.
  for (const Write& write : lost) {
    const auto stamp = write.first && write.number > node.durable[write.stream]
                           ? stamps_.find(write.stamp)
                           : stamps_.end();
    if (stamp == stamps_.end()) continue;
    std::erase(places_[stamp->second.first], std::pair(write.stream, write.number));
    stamps_.erase(stamp);
  }
}

void LamportRules::told_durable(NodeId id, RecordSeq upto) {
  Node& node = at(id);
  while (!node.writes.empty() && node.writes.front().record <= upto) {
    const Write write = node.writes.front();
    node.writes.pop_front();
    causes_.outlives(id.value() - 1, write.known);
    if (write.stream != nobody) raise(node.durable, write.stream, write.number);
  }
}

void LamportRules::persisted(Instant now, NodeId id, const lamport::Record& record) {
  Node& node = at(id);
  ++node.issued;
  const auto* entry = std::get_if<lamport::Entry>(&record);
  const auto causes = causes_.known(id.value() - 1);
  if (const auto* summary = std::get_if<lamport::Summary>(&record)) {
    for (const auto& [stream, upto] : summary->dropped) {
      node.writes.push_back({node.issued, stream, upto, {}, causes});
      raise(dropped_, stream, upto);
    }
  }
  if (entry == nullptr) return node.writes.push_back({node.issued, nobody, {}, {}, causes});
  node.writes.push_back({node.issued, entry->stamp.node, entry->number, entry->stamp, causes});
  const std::pair named(entry->origin, entry->number);
  const auto [known, fresh] = stamps_.emplace(entry->stamp, named);
  if (fresh) {
    node.writes.back().first = true;
    places_[entry->origin].emplace_back(entry->stamp.node, entry->number);
  } else if (known->second != named) {
    broke("stamp used twice",
          to_text(entry->stamp) + " is the timestamp of both " + to_text(known->second.first) +
              " and " + to_text(entry->origin),
          id, now);
  }
}

void LamportRules::said(Instant now, NodeId id, LamportTime time) {
  Node& node = at(id);
  if (time <= node.told) {
    broke(
        "clock goes back",
        "the node sent a message at time " + to_text(time) + ", after one at " + to_text(node.told),
        id, now);
  }
  node.this_step = std::max(node.this_step, time);
}

void LamportRules::said(Instant now, NodeId id, LamportTime time, const lamport::Message& message) {
  said(now, id, time);
  Node& node = at(id);
  const auto held = [&](NodeId stream, Number number) {
    if (number > lamport::count_of(node.durable, stream))
      broke("said before durable",
            "the node reports entries that are not yet durable: " + to_text(message), id, now);
  };
  const auto sent = [&](const std::vector<lamport::Entry>& entries) {
    for (const lamport::Entry& entry : entries) {
      if (entry.number > lamport::count_of(node.durable, entry.stamp.node))
        broke("said before durable",
              "a copy of " + to_text(entry.stamp) + " is sent before it is durable", id, now);
    }
  };
  if (const auto* holding = std::get_if<lamport::Holding>(&message)) {
    for (std::uint32_t i = 0; i < holding->numbers.size(); ++i)
      held(NodeId(i + 1), holding->numbers[i]);
  }
  if (const auto* holding = std::get_if<lamport::MemberHolding>(&message)) {
    for (const auto& [stream, number] : holding->held) held(stream, number);
  }
  if (const auto* copies = std::get_if<lamport::Copies>(&message)) sent(copies->entries);
  if (const auto* copies = std::get_if<lamport::MemberCopies>(&message)) sent(copies->entries);
}

void LamportRules::step_ends(NodeId id) {
  Node& node = at(id);
  node.told = std::max(node.told, node.this_step);
  node.this_step = LamportTime{};
}

void LamportRules::heard(Instant now, NodeId id, LamportTime told, LamportTime after) {
  if (after > told) return;
  broke("clock behind what it heard",
        "the node received time " + to_text(told) + ", but its clock is at " + to_text(after), id,
        now);
}

void LamportRules::stamped(Instant now, NodeId id, Stamp stamp) {
  if (stamp.time <= at(id).told || lamport::node_of(stamp.node) != id) {
    broke("clock goes back", "the stamp " + to_text(stamp) + ", after time " + to_text(at(id).told),
          id, now);
  }
  if (const auto cause = causes_.stamped(id.value() - 1, stamp)) {
    broke("happened-before",
          to_text(*cause) + " happened before " + to_text(stamp) +
              " but does not have a smaller timestamp",
          id, now);
  }
}

void LamportRules::shown(Instant now, NodeId id, Stamp stamp) {
  if (mode_ != Mode::multicast) return;
  std::size_t& place = at(id).delivered;
  while (has_dropped() && place < delivered_.size() && delivered_[place] < stamp &&
         holds(dropped_, stamps_.at(delivered_[place]).first))
    ++place;
  // Its first stamp may have been dropped here, so that a later one is shown.
  if (has_dropped() && places_.at(stamps_.at(stamp).first).size() > 1 &&
      holds(dropped_, stamps_.at(stamp).first))
    return;
  if (place == delivered_.size()) delivered_.push_back(stamp);
  const std::string what =
      "the node delivers " + to_text(stamp) + " as number " + std::to_string(place + 1);
  if (place > 0 && stamp <= delivered_[place - 1]) {
    broke("order differs", what + ", after " + to_text(delivered_[place - 1]), id, now);
  } else if (delivered_[place] != stamp) {
    broke("order differs", what + ", where another node delivered " + to_text(delivered_[place]),
          id, now);
  }
  ++place;
}

bool LamportRules::holds(const lamport::Counts& counts, Origin origin) const {
  const auto found = places_.find(origin);
  if (found == places_.end()) return false;
  return std::any_of(found->second.begin(), found->second.end(), [&](const auto& place) {
    return lamport::count_of(counts, place.first) >= place.second;
  });
}

std::size_t LamportRules::copies(const Seats& of, Origin origin) const {
  return static_cast<std::size_t>(std::count_if(of.begin(), of.end(), [&](const Seat& seat) {
    const Node& node = nodes_[seat.node.value() - 1];
    if (seat.folder == FolderId() || seat.folder == node.folder)
      return holds(node.durable, origin) || holds(node.lost_tail, origin);
    return lost_.contains(seat) && holds(lost_.at(seat), origin);
  }));
}

void LamportRules::told(Instant now, NodeId id, const Roster& told) {
  if (!rosters_.emplace(told.number, told).second || told != roster() || told.is_joint()) return;
  for (const Origin& origin : acknowledged_) {
    if (copies(told.voters, origin) <= told.voters.size() / 2)
      broke("message lost", to_text(origin) + " was not handed over to " + to_text(told), id, now);
  }
}

bool LamportRules::takes_part(NodeId id) const {
  const Seat seat = roster().named({id, nodes_[id.value() - 1].folder});
  if (mode_ == Mode::multicast) return is_among(roster().voters, seat);
  const std::vector<NodeId> all = roster().nodes();
  return std::binary_search(all.begin(), all.end(), id);
}

bool LamportRules::is_majority(const std::vector<NodeId>& nodes) const {
  const auto votes = [&](NodeId id) {
    return is_among(roster().voters, roster().named({id, nodes_[id.value() - 1].folder}));
  };
  return static_cast<std::size_t>(std::count_if(nodes.begin(), nodes.end(), votes)) >
         roster().voters.size() / 2;
}

bool LamportRules::are_all_voters(const std::vector<NodeId>& nodes) const {
  return std::ranges::all_of(
      roster().voters, [&](const Seat& seat) { return std::ranges::count(nodes, seat.node) > 0; });
}

// Replicated: by the newest roster, whichever its leader goes by. Multicast: by all of any.
void LamportRules::acknowledged(Instant now, NodeId id, Origin origin) {
  const bool all = mode_ == Mode::multicast;
  const Seats* of = roster().is_joint() ? &roster().outgoing : &roster().voters;
  for (const auto& [number, any] : rosters_) {
    if (all && this->copies(any.voters, origin) == any.voters.size()) of = &any.voters;
  }
  const std::size_t copies = this->copies(*of, origin);
  const std::size_t wanted = all ? of->size() : of->size() / 2 + 1;
  if (copies < wanted) {
    broke("acknowledged too early",
          to_text(origin) + " is held by " + std::to_string(copies) + ", not by " +
              std::to_string(wanted),
          id, now);
  }
  acknowledged_.insert(origin);
}

void LamportRules::judge_shown(Instant now, NodeId id, const lamport::Log& log) {
  if (mode_ == Mode::multicast) return;
  std::size_t& shown = at(id).shown;
  const std::size_t is = log.order().size();
  if (is < shown && log.horizon() == Stamp()) {
    broke("message lost",
          "the log had " + std::to_string(shown) + " messages and now has " + std::to_string(is),
          id, now);
  }
  shown = is;
}

LamportRules::Quiet LamportRules::look(Instant now, const std::vector<Group>& groups) const {
  Quiet quiet{.at = now, .shown = {}, .acknowledged = acknowledged_};
  for (const Group& group : groups) {
    auto& shown = quiet.shown.emplace_back();
    for (const auto& [node, log] : group.logs) {
      for (const auto& [stamp, number] : log->order())
        shown.insert(log->at(stamp.node, number).origin);
    }
  }
  return quiet;
}

void LamportRules::judge_quiet(Instant now, const std::vector<Group>& groups, Duration patience) {
  if (!quiet_ || quiet_->shown.size() != groups.size()) {
    quiet_ = look(now, groups);
    return;
  }
  if (now - quiet_->at < patience) return;
  for (std::size_t g = 0; g < groups.size(); ++g) {
    const Seats& voters = roster().voters;
    std::size_t size = 0;
    for (const auto& [node, log] : groups[g].logs)
      size += is_among(voters, roster().named({node, at(node).folder})) ? 1 : 0;
    // Who is cut off from most is not told the roster, and so whom to talk to.
    if (roster().names_folders() && (size <= voters.size() / 2 || roster().is_joint())) continue;
    // In multicast a part shows nothing more, and each may have got further than the others.
    if (mode_ == Mode::multicast && size < voters.size()) continue;
    std::set<Origin> expected = quiet_->shown[g];
    if (size > voters.size() / 2)
      expected.insert(quiet_->acknowledged.begin(), quiet_->acknowledged.end());
    judge_group(now, groups[g], expected);
    has_compared_ = has_compared_ || size > 0;
  }
  quiet_ = look(now, groups);
}

void LamportRules::judge_end(Instant now, const std::vector<Group>& groups) {
  if (has_compared_ || groups.size() != 1 || acknowledged_.empty()) return;
  const auto& logs = groups.front().logs;
  for (const Seat& voter : roster().voters) {
    if (std::none_of(logs.begin(), logs.end(), [&](auto& log) { return log.first == voter.node; }))
      return;
  }
  std::set<Origin> expected = look(now, groups).shown.front();
  expected.insert(acknowledged_.begin(), acknowledged_.end());
  for (const auto& [node, log] : logs) {
    if (log->durable() != logs.front().second->durable() || log->order().size() < expected.size() ||
        log->last_shown() != logs.front().second->last_shown())
      return;
  }
  judge_group(now, groups.front(), expected);
  has_compared_ = true;
}

// The messages that this log may lack, because it tells its readers that it has dropped them.
std::set<Origin> LamportRules::beyond_retention(const lamport::Log& log) const {
  std::set<Origin> origins;
  for (auto next = stamps_.begin(); next != stamps_.end() && next->first <= log.horizon(); ++next)
    origins.insert(next->second.first);
  return origins;
}

void LamportRules::judge_group(Instant now, const Group& group, const std::set<Origin>& expected) {
  std::map<Origin, Stamp> first;
  for (const auto& [node, log] : group.logs) {
    std::map<Origin, Stamp> shown;
    for (const auto& [stamp, number] : log->order()) {
      const Origin origin = log->at(stamp.node, number).origin;
      if (!shown.emplace(origin, stamp).second)
        broke("message twice", to_text(origin) + " appears twice in the log", node, now);
    }
    const std::set<Origin> dropped = beyond_retention(*log);
    for (const Origin& origin : expected) {
      if (dropped.contains(origin)) continue;
      const auto found = shown.find(origin);
      if (found == shown.end()) {
        const bool safe = acknowledged_.contains(origin);
        broke(safe ? "message lost" : "logs differ", to_text(origin) + " is missing from the log",
              node, now);
      } else if (first.try_emplace(origin, found->second).first->second != found->second) {
        broke("logs differ",
              to_text(origin) + " appears at " + to_text(found->second) + " and at " +
                  to_text(first.at(origin)),
              node, now);
      }
    }
  }
}

}  // namespace lockstep::sim
