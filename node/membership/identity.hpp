// Identity: which folder a member has, and which start of it this is.
//
// A node that lost its folder has forgotten its votes and what it acknowledged; one whose folder
// was restored from an older copy has forgotten some of it. Both show. A folder's id is the salt of
// its log, drawn with the log; each start of it has a number and a mark. The file `identity` beside
// the segments (docs/reference/storage.md) holds the starts, and the latest one of every other
// member that this one has met. With another log than it was written for it begins anew.
//
// Any thread may call save(); everything else belongs to the thread that owns the node.
#pragma once

#include <cstdint>
#include <map>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/time.hpp"
#include "core/raft/configuration.hpp"
#include "net/log/log.hpp"
#include "net/storage/files.hpp"

namespace lockstep::node {

struct Start {
  raft::FolderId folder;
  std::uint64_t number = 0;          // of the folder's starts, from 1
  std::vector<std::uint32_t> marks;  // of this one and those before it, newest first
  static constexpr std::string_view name = "start";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("folder", self.folder);
    visit("number", self.number);
    visit("marks", self.marks);
  }
  friend bool operator==(const Start&, const Start&) = default;
};

inline constexpr std::size_t kept_marks = 16;

// Whether `shown` is a start of a copy that was made before `known`, or beside it: its past is
// another one. Beyond kept_marks starts that cannot be checked, and `shown` then counts as a copy
// only if a copy has been refused before, which `known` records as a second mark.
[[nodiscard]] bool is_of_older_copy(const Start& known, const Start& shown);

class Identity {
 public:
  // `log`: its salt; `has_records`: it was not empty when it was opened. Begins a start; on a full
  // disk with a warning and not at all. Throws net::StorageFailed, and net::LogDamaged where the
  // file is none of ours.
  //
  // `silence`: what this start will promise for leases. Where the last one promised more, that is
  // slept out here: the machine keeps only its own.
  Identity(net::Files& files, const std::string& folder, std::uint32_t log, bool has_records,
           net::Log& to, Duration silence = {});

  [[nodiscard]] const Start& start() const { return state_.start; }
  // Call this before start() is shown to a peer. Other starts are not counted, so that a node which
  // restarts alone does not push out the marks that its peers know. On a full disk, start() becomes
  // the previous one. Throws net::StorageFailed.
  void record_start();
  // The next start knows of so much: no more may be promised.
  [[nodiscard]] Duration silence() const { return state_.silence; }
  // Until the log names the members, they are those of the configuration.
  [[nodiscard]] bool goes_by_list() const { return state_.listed; }
  // The log was begun by a version that has no identities, or together with members of one: who
  // names the members in it takes the way back to that version.
  [[nodiscard]] bool is_older() const { return state_.older; }
  // Durable when it returns. Throws net::StorageFailed.
  void go_by_list(bool older);

  [[nodiscard]] const Start* latest_of(NodeId peer) const;
  void remember(NodeId peer, const Start& start);
  // Whether that start of the peer is of an older copy. If so, the refusal is remembered.
  bool refuses(NodeId peer, const Start& start);
  // Writes what was remembered since, if anything; a full disk gets it later. Throws
  // net::StorageFailed.
  void save();

 private:
  struct State {
    Start start;
    bool listed = false, older = false;
    Duration silence;
    std::map<NodeId, Start> peers;  // one mark each, and then that of a refused copy
  };

  [[nodiscard]] static std::string text_of(const State& state);
  [[nodiscard]] State read(std::uint32_t log, bool has_records) const;
  void write(const State& state);
  [[nodiscard]] bool try_to_write(const State& state);  // false: the disk is full
  void save_later();

  net::Files& files_;
  net::Log& log_;
  const std::string folder_;
  State state_;                    // of the owner's thread
  std::optional<Start> previous_;  // what the file has until record_start()
  std::mutex mutex_;
  std::optional<State> unsaved_;
};

}  // namespace lockstep::node
