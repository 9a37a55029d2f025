#include "sim/check/judging/evidence.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <unordered_map>
#include <utility>

#include "sim/check/judging/send_times.hpp"

namespace lockstep::sim::judging {
namespace {

using OperationSpan = std::span<const HistoryOperation>;

bool is_client_success(const HistoryOperation& one) {
  return one.outcome == HistoryOperation::Outcome::ok && one.client != nobody;
}

void list_standard_accesses(DataType type, const HistoryOperation& one,
                            std::vector<KeyAccess>& accesses) {
  const auto add = [&](const std::string& key, bool writes, std::optional<std::string_view> value) {
    const bool is_register = type == DataType::registers;
    const bool is_empty =
        !value || (!is_register && *value == (type == DataType::counter ? "0" : "[]"));
    accesses.push_back({key, writes, !writes && !is_empty, is_register ? value : std::nullopt});
  };
  if (one.is("txn")) {
    std::set<std::string_view> written;  // an empty store can answer the reads of these keys
    for (const HistoryOperation::Part& part : one.parts) {
      add(part.key, part.writes, part.value);
      if (written.contains(part.key)) accesses.back().shows_write = false;
      if (part.writes) written.insert(part.key);
    }
  } else if (one.is("get")) {
    add(one.key, false, one.found);
  } else if (one.is("cas")) {
    add(one.key, false, one.expected);
    accesses.back().shows_write = one.swapped == one.expected.has_value();
    if (one.swapped || !is_client_success(one)) add(one.key, true, one.value);
  } else {
    if (one.is("remove") && one.found) accesses.push_back({one.key, false, one.found == "true"});
    if (one.is("acquire") || one.is("release")) accesses.push_back({one.key, false, true});
    add(one.key, true, one.value);
  }
}

// Most histories have such a read among their first operations. The second pass is for a history
// that is not in the order of time.
bool has_read_after_write(OperationSpan history, const AccessLister& list_accesses,
                          bool needs_order) {
  std::unordered_map<std::string, const HistoryOperation*> first_writes;
  std::vector<KeyAccess> accesses;
  for (int pass = 0; pass < 2; ++pass) {
    for (const HistoryOperation& one : history) {
      if (!is_client_success(one)) continue;
      accesses.clear();
      list_accesses(one, accesses);
      for (const KeyAccess& access : accesses) {
        const HistoryOperation*& first = first_writes[access.key];
        if (access.shows_write && first != nullptr && (!needs_order || precedes(*first, one)))
          return true;
        if (access.writes &&
            (first == nullptr || std::pair(one.returned, one.returned_order) <
                                     std::pair(first->returned, first->returned_order)))
          first = &one;
      }
    }
  }
  return false;
}

// Follows the accesses in the order of their starts.
class SessionObligations {
 public:
  explicit SessionObligations(Obligations obligations) : obligations_(obligations) {}

  void add_write(const HistoryOperation& one, const KeyAccess& write) {
    writes_[{write.key, write.value}] = {one.client, ++position_};
    sessions_[one.client].written.try_emplace(write.key, position_);
  }

  // Returns whether the read was obliged to show a write.
  bool add_read(const HistoryOperation& one, const KeyAccess& read) {
    Session& session = sessions_[one.client];
    Positions<NodeId>& seen = session.seen[obligations_.earlier_reads ? nobody : one.server];
    if (!read.value) note_writer(read, seen);
    const auto obliges = [&](const auto& entry) {
      const Session& writer = sessions_[entry.first];
      const auto has_earlier = [&](const Positions<std::string>& firsts) {
        const auto first = firsts.find(read.key);
        return first != firsts.end() && first->second < entry.second;
      };
      return (obligations_.writers_writes && has_earlier(writer.written)) ||
             (obligations_.writers_reads && has_earlier(writer.read));
    };
    const bool is_obliged = (obligations_.own_writes && session.written.contains(read.key)) ||
                            (obligations_.earlier_reads && session.read.contains(read.key)) ||
                            std::ranges::any_of(seen, obliges);
    note_writer(read, seen);
    session.read.try_emplace(read.key, ++position_);
    return is_obliged;
  }

 private:
  template <class Key>
  using Positions = std::map<Key, std::size_t>;
  struct Session {
    Positions<std::string> written, read;      // the first access of each key
    std::map<NodeId, Positions<NodeId>> seen;  // at each node, the latest write of each session
  };

  void note_writer(const KeyAccess& read, Positions<NodeId>& seen) const {
    const auto write = writes_.find({read.key, read.value});
    if (write == writes_.end()) return;
    const auto [writer, position] = write->second;
    seen[writer] = std::max(seen[writer], position);
  }

  Obligations obligations_;
  std::map<NodeId, Session> sessions_;
  std::map<std::pair<std::string, std::optional<std::string_view>>, std::pair<NodeId, std::size_t>>
      writes_;
  std::size_t position_ = 0;
};

bool has_read_obliged_by_session(OperationSpan history, const AccessLister& list_accesses,
                                 Obligations obligations) {
  SessionObligations sessions(obligations);
  std::vector<KeyAccess> accesses;
  for (const std::size_t place : in_start_order(history)) {
    const HistoryOperation& one = history[place];
    if (!is_client_success(one)) continue;
    accesses.clear();
    list_accesses(one, accesses);
    for (const KeyAccess& access : accesses) {
      if (access.writes) sessions.add_write(one, access);
      if (access.shows_write && sessions.add_read(one, access)) return true;
    }
  }
  return false;
}

EvidenceGap cause_of_gap(OperationSpan history, const AccessLister& list_accesses,
                         bool needs_session) {
  struct Attempts {
    bool succeeded = false;
    std::optional<Instant> first;
    void add(const HistoryOperation& one) {
      succeeded = succeeded || is_client_success(one);
      first = std::min(first.value_or(one.invoked), one.invoked);
    }
  };
  Attempts all, reads, writes;
  std::set<NodeId> sessions;
  std::vector<KeyAccess> accesses;
  for (const HistoryOperation& one : history) {
    all.add(one);
    if (is_client_success(one) && !sessions.insert(one.client).second) needs_session = false;
    accesses.clear();
    list_accesses(one, accesses);
    for (const KeyAccess& access : accesses) (access.writes ? writes : reads).add(one);
  }
  using Kind = EvidenceGap::Kind;
  if (!all.succeeded) return {Kind::no_success, all.first};
  if (!reads.succeeded) return {Kind::no_read, reads.first};
  if (!writes.succeeded) return {Kind::no_write, writes.first};
  return {needs_session ? Kind::no_session : Kind::no_obligation};
}

}  // namespace

std::string EvidenceGap::reason() const {
  switch (kind) {
    case Kind::no_success: return "no operation succeeded";
    case Kind::no_read: return "no read succeeded";
    case Kind::no_write: return "no write succeeded";
    case Kind::no_session: return "no client completed two operations in a row";
    case Kind::no_obligation: break;
  }
  return "no read showed a write that it had to see";
}

std::string EvidenceGap::remedy() const {
  if (first_attempt && (kind == Kind::no_read || kind == Kind::no_write)) {
    return std::string("check that the nodes reply to ") +
           (kind == Kind::no_read ? "reads" : "writes") + ", or make the faults milder";
  }
  switch (kind) {
    case Kind::no_success:
      return "add a workload, check that the nodes reply, or make the run longer or its faults "
             "milder";
    case Kind::no_read: return "add a workload with reads, and check that the nodes reply to them";
    case Kind::no_write:
      return "add a workload with writes, and check that the nodes reply to them";
    case Kind::no_session: return "add a workload, or make the run longer";
    case Kind::no_obligation: break;
  }
  return "use fewer keys or more operations, and check that the nodes store the writes";
}

AccessLister accesses_for(DataType type) { return std::bind_front(list_standard_accesses, type); }

std::optional<EvidenceGap> find_gap(OperationSpan history, Obligations obligations,
                                    const AccessLister& list_accesses) {
  if (obligations.has_sessions()
          ? has_read_obliged_by_session(history, list_accesses, obligations)
          : has_read_after_write(history, list_accesses, obligations.acknowledged))
    return std::nullopt;
  return cause_of_gap(history, list_accesses, obligations.has_sessions());
}

}  // namespace lockstep::sim::judging
