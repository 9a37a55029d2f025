// This file reads private members through CheckpointAccess. The classes of Raft and the store
// therefore need no second serialisation in their headers.
#include "core/journal/store_state.hpp"

#include <tuple>
#include <type_traits>

#include "core/journal/format.hpp"
#include "core/journal/groups_event.hpp"
#include "core/wire/codec.hpp"

namespace lockstep {
namespace {

template <class T, class Wanted>
concept Is = std::same_as<std::remove_const_t<T>, Wanted>;

template <class T, class... Members>
constexpr bool fills(std::tuple<Members&...>*) {
  std::size_t size = 0;
  ((size += (0 - size) % alignof(Members) + sizeof(Members)), ...);
  return size + alignof(T) > sizeof(T);
}

// These list all data members of a type, in order. If you have added a member and the compiler
// points here, add the member to its list below.
// NOLINTBEGIN(bugprone-macro-parentheses): the arguments are a type and names
#define LOCKSTEP_STRUCT(Type, ...)           \
  static auto members_of(Is<Type> auto& x) { \
    auto& [__VA_ARGS__] = x;                 \
    return std::tie(__VA_ARGS__);            \
  }
#define LOCKSTEP_CLASS(Type, ...)                                        \
  static auto members_of(Is<Type> auto& x) {                             \
    auto members = std::tie(__VA_ARGS__);                                \
    static_assert(fills<Type>(static_cast<decltype(members)*>(nullptr)), \
                  "a member of " #Type " is missing from its list");     \
    return members;                                                      \
  }
// NOLINTEND(bugprone-macro-parentheses)

using ReplicaBase = raft::ReplicatedStateMachine<kv::Store, kv::PendingWrite, kv::PendingRead>;
ReplicaBase& base_of(kv::Replica& replica) { return replica; }
const ReplicaBase& base_of(const kv::Replica& replica) { return replica; }

}  // namespace

struct CheckpointAccess {
  LOCKSTEP_STRUCT(journal::StoreSetup, folder, config)
  LOCKSTEP_STRUCT(journal::GroupsSetup, config, seed)
  // Only simulations set `always_packs`, so journals leave it out.
  static auto members_of(Is<groups::Config> auto& x) {
    auto& [consensus, map_members, nodes, limits, watch_bytes, holds_groups, piece_bytes,
           move_bytes_per_s, spreads_leaders, level, backup_timeout, always_packs] = x;
    return std::tie(consensus, map_members, nodes, limits, watch_bytes, holds_groups, piece_bytes,
                    move_bytes_per_s, spreads_leaders, level, backup_timeout);
  }
  LOCKSTEP_STRUCT(groups::SessionLimits, sessions, answer_bytes)
  LOCKSTEP_CLASS(Random, x.state_)
  LOCKSTEP_STRUCT(raft::Config, timeout_low, timeout_high, heartbeat, pre_vote, sticky,
                  check_quorum, check_disk, dynamic_quorum, message_entries, message_bytes,
                  flight_entries, flight_bytes, uncommitted_bytes, snapshot_bytes, leases,
                  lease_margin, asks_consent)
  LOCKSTEP_CLASS(raft::Raft, x.self_, x.folder_, x.configurations_, x.electorate_, x.config_,
                 x.random_, x.term_, x.vote_, x.commit_, x.log_, x.role_, x.election_, x.was_named_,
                 x.started_, x.followed_, x.gone_until_, x.heartbeat_, x.durability_, x.disk_full_,
                 x.snapshot_, x.snapshot_bytes_, x.snapshot_asked_, x.writing_, x.coming_,
                 x.arrived_, x.released_, x.release_)
  LOCKSTEP_STRUCT(raft::Raft::Configured, at, is)
  LOCKSTEP_STRUCT(raft::Raft::Writing, index, term, began, latest, pieces, window, window_bytes,
                  print, bytes, whole)
  LOCKSTEP_STRUCT(raft::Raft::Coming, cut, begin, began, pieces, print, bytes)
  LOCKSTEP_STRUCT(raft::Raft::Arrived, begins, parts, ends, index)
  LOCKSTEP_CLASS(raft::Electorate, x.nodes_, x.folders_, x.own_place_, x.by_nodes_, x.voters_,
                 x.outgoing_)
  LOCKSTEP_STRUCT(raft::Electorate::Seat, place, folder)
  LOCKSTEP_CLASS(raft::Log, x.base_, x.base_term_, x.gone_, x.last_term_, x.end_, x.entries_,
                 x.ends_, x.dropped_)
  LOCKSTEP_CLASS(raft::EarlyAppends, x.kept_, x.bytes_, x.window_)
  LOCKSTEP_STRUCT(raft::EarlyAppends::Kept, message, arrived)
  LOCKSTEP_STRUCT(raft::PreCandidate, votes)
  LOCKSTEP_STRUCT(raft::Candidate, votes, forced, succeeds)
  LOCKSTEP_STRUCT(raft::Leader, members, reads, term_start, trial, transfer, mark, changes, begun,
                  renounced)
  LOCKSTEP_STRUCT(raft::Transfer, to, until)
  LOCKSTEP_CLASS(raft::Votes, x.answers_, x.folders_, x.count_)
  LOCKSTEP_CLASS(raft::Reads, x.newest_, x.asked_in_, x.index_, x.asked_, x.waiting_)
  LOCKSTEP_CLASS(raft::ElectionTimer, x.armed_, x.epoch_, x.alarm_, x.deadline_)
  LOCKSTEP_CLASS(raft::Durability, x.written_, x.durable_, x.vote_, x.log_, x.writes_, x.bytes_,
                 x.owed_)
  LOCKSTEP_STRUCT(raft::Durability::Write, record, last, since, bytes)
  LOCKSTEP_STRUCT(raft::Owed, record, to, answer)
  LOCKSTEP_CLASS(ReplicaBase, x.raft_, x.state_, x.applied_, x.writes_term_, x.writes_, x.reads_,
                 x.last_read_, x.incoming_, x.scans_)
  LOCKSTEP_STRUCT(ReplicaBase::Write, index, term, writer)
  LOCKSTEP_STRUCT(kv::Config, consensus, reads, sessions, max_sessions, value_bytes, part_bytes,
                  session_idle, answer_bytes, watch_bytes, acknowledges_first)
  LOCKSTEP_STRUCT(kv::PendingRead, id, serial, read)
  LOCKSTEP_STRUCT(kv::Replica::Backup, name, parts, index, term, asked)
  LOCKSTEP_CLASS(kv::Underway, x.places_)
  LOCKSTEP_STRUCT(kv::ChangeSummary, since, entries)
  LOCKSTEP_STRUCT(kv::ChangeSummary::Entry, key, revision, is_deletion)
  LOCKSTEP_CLASS(kv::Store, x.limits_, x.data_, x.versions_, x.fences_, x.guarded_, x.sessions_,
                 x.owners_, x.answers_, x.stamps_, x.leases_, x.tokens_, x.handover_, x.time_,
                 x.scans_)
  LOCKSTEP_STRUCT(kv::Handover, bootstrap, frozen_at, tail)
  LOCKSTEP_CLASS(kv::Tail, x.latest_, x.changes_)
  LOCKSTEP_STRUCT(kv::Limits, sessions, answers, deduplicate)
  LOCKSTEP_CLASS(kv::Versions, x.versions_, x.present_, x.last_, x.kept_)
  LOCKSTEP_STRUCT(kv::Versions::Version, key, content, longest, sights)
  LOCKSTEP_CLASS(kv::GuardedValues, x.encoded_, x.taken_over_, x.scans_)
  LOCKSTEP_CLASS(kv::Stamps, x.since_, x.encoded_, x.weight_, x.weights_, x.scans_)
  LOCKSTEP_CLASS(kv::Leases, x.leases_, x.renewed_, x.counting_, x.keys_, x.rules_, x.bound_)
  LOCKSTEP_CLASS(kv::Tokens, x.tokens_, x.by_hash_, x.closed_)
  LOCKSTEP_CLASS(kv::Scan, x.others_, x.from_, x.left_)
  LOCKSTEP_CLASS(kv::Replica, base_of(x), x.config_, x.feed_, x.began_revisions_, x.began_at_level_,
                 x.put_off_, x.underway_, x.clock_, x.grown_to_, x.grown_at_, x.backup_,
                 x.confirmed_, x.said_)
#undef LOCKSTEP_STRUCT
#undef LOCKSTEP_CLASS

  // Members that were added later follow the replica, so that older checkpoints can still be read.
  static auto members_of(Is<kv::TickClock> auto& x) {
    return std::tie(x.term_, x.since_, x.index_);
  }
  static auto members_of(Is<kv::Feed> auto& x) {
    return std::tie(x.changes_, x.inherited_, x.horizon_, x.bytes_, x.limit_);
  }
  static auto members_of(Is<raft::Follower> auto& x) {
    auto& [leader, heard, committed, nearer, early] = x;
    return std::tie(leader, heard, committed, nearer);
  }
  static auto* follower_of(Is<kv::Replica> auto& x) {
    return std::get_if<raft::Follower>(&base_of(x).raft_.role_);
  }
  static auto later_members_of(Is<kv::Replica> auto& x) {
    return std::tie(x.clock_.counted_until_, x.feed_.summary_);
  }
  static void default_later_members(kv::Replica& x) { x.clock_.counted_until_ = x.clock_.since_; }

  // Raft's effects are empty between steps.
  static auto members_of(Is<raft::Raft::Out> auto&) { return std::tuple(); }

  static auto& source_of(wire::Reader& reader) { return reader.source_; }
};

}  // namespace lockstep

namespace lockstep::journal {
namespace {

template <class T>
concept Listed = requires(T& value) {
  CheckpointAccess::members_of(value);
};
template <class T>
concept Optional = std::same_as<T, std::optional<typename T::value_type>>;
template <class T>
concept TupleLike = requires {
  std::tuple_size<T>::value;
};
template <class T>
concept Container = !std::same_as<T, std::string> && requires {
  typename T::allocator_type;
};

class StateWriter {
 public:
  explicit StateWriter(const std::function<void(std::string_view)>& write) : write_(write) {}

  template <class T>
  void put(const T& value) {
    if constexpr (Listed<T>) {
      put(CheckpointAccess::members_of(value));
    } else if constexpr (TupleLike<T>) {
      std::apply([this](const auto&... parts) { (this->put(parts), ...); }, value);
    } else if constexpr (Optional<T>) {
      put(value.has_value());
      if (value) put(*value);
    } else if constexpr (Container<T>) {
      put(value.size());
      for (const auto& element : value) put(element);
    } else if constexpr (Is<T, raft::Role>) {
      put(value.index());
      std::visit([this](const auto& role) { this->put(role); }, value);
    } else if constexpr (std::is_enum_v<T> && !DescribedEnum<T>) {
      put(static_cast<std::underlying_type_t<T>>(value));
    } else {
      wire::encode(value, buffer_);
      if (buffer_.size() >= frame_bytes / 2) flush();
    }
  }

  void flush() {
    write_(buffer_);
    buffer_.clear();
  }

 private:
  const std::function<void(std::string_view)>& write_;
  std::string buffer_;
};

class StateReader {
 public:
  explicit StateReader(std::string_view bytes) : reader_(bytes) {}

  [[nodiscard]] bool complete() const { return reader_.complete(); }

  template <class T>
  void get(T& value) {
    if constexpr (Listed<T>) {
      auto members = CheckpointAccess::members_of(value);
      get(members);
    } else if constexpr (TupleLike<T>) {
      std::apply([this](auto&... parts) { (this->get(parts), ...); }, value);
    } else if constexpr (Optional<T>) {
      value.reset();
      if (next<bool>()) value.emplace(next<typename T::value_type>());
    } else if constexpr (Container<T>) {
      value.clear();
      for (auto left = CheckpointAccess::source_of(reader_).count();
           left > 0 && CheckpointAccess::source_of(reader_).good(); --left)
        add_element(value);
    } else if constexpr (Is<T, raft::Role>) {
      get_alternative(value);
    } else if constexpr (std::is_enum_v<T> && !DescribedEnum<T>) {
      value = static_cast<T>(next<std::underlying_type_t<T>>());
    } else {
      reader_.get(value);
    }
  }

 private:
  template <class T>
  T next() {
    T value = [] {
      if constexpr (Is<T, kv::Scan>) {
        return T(std::vector<kv::Saved>());
      } else {
        return T();
      }
    }();
    get(value);
    return value;
  }

  template <class T>
  void add_element(T& container) {
    if constexpr (requires { typename T::mapped_type; }) {
      auto key = next<typename T::key_type>();
      container.insert(container.end(), std::pair(std::move(key), next<typename T::mapped_type>()));
    } else if constexpr (requires { typename T::key_type; }) {
      container.insert(container.end(), next<typename T::key_type>());
    } else {
      get(container.emplace_back());
    }
  }

  template <class... Alternatives>
  void get_alternative(std::variant<Alternatives...>& value) {
    const std::uint64_t wanted =
        CheckpointAccess::source_of(reader_).varint(sizeof...(Alternatives) - 1);
    std::uint64_t index = 0;
    ((index++ == wanted ? get(value.template emplace<Alternatives>()) : void()), ...);
  }

  wire::Reader reader_;
};

void write_state(const auto& value, const std::function<void(std::string_view)>& write) {
  StateWriter writer(write);
  writer.put(value);
  writer.flush();
}

bool read_state(std::string_view bytes, auto& value) {
  StateReader reader(bytes);
  reader.get(value);
  return reader.complete();
}

}  // namespace

std::string encode_store_setup(const StoreSetup& setup) {
  std::string bytes;
  write_state(setup, [&](std::string_view piece) { bytes += piece; });
  return bytes;
}

std::optional<StoreSetup> decode_store_setup(std::string_view bytes) {
  StoreSetup setup;
  const bool valid = read_state(bytes, setup) && setup.folder != raft::FolderId() &&
                     raft::flaw_in(setup.config.raft).empty() && setup.config.max_sessions > 0;
  return valid ? std::optional(setup) : std::nullopt;
}

std::string encode_groups_setup(const GroupsSetup& setup) {
  std::string bytes;
  write_state(setup, [&](std::string_view piece) { bytes += piece; });
  return bytes;
}

std::optional<GroupsSetup> take_groups_setup(std::string_view& bytes) {
  GroupsSetup setup;
  StateReader(bytes).get(setup);
  const std::string encoded = encode_groups_setup(setup);
  if (!bytes.starts_with(encoded) || !raft::flaw_in(setup.config.raft).empty() ||
      setup.config.map_members.empty())
    return std::nullopt;
  bytes.remove_prefix(encoded.size());
  return setup;
}

void save_replica(const kv::Replica& replica, const std::function<void(std::string_view)>& write) {
  write_state(replica, write);
  write_state(CheckpointAccess::later_members_of(replica), write);
  if (const auto* follower = CheckpointAccess::follower_of(replica))
    write_state(follower->early, write);
}

bool restore_replica(std::string_view bytes, kv::Replica& replica) {
  StateReader reader(bytes);
  reader.get(replica);
  CheckpointAccess::default_later_members(replica);
  if (auto later = CheckpointAccess::later_members_of(replica); !reader.complete())
    reader.get(later);
  if (auto* follower = CheckpointAccess::follower_of(replica); follower && !reader.complete())
    reader.get(follower->early);
  return reader.complete();
}

}  // namespace lockstep::journal
