// Ledger: what happened at which revision, as far as clients can know it, and what else may have.
//
// An acknowledged transaction says exactly what it changed and when. One without an answer, and the
// end of a lease, are known only from what watchers were told.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "sim/protocols/store/check/journal.hpp"

namespace lockstep::sim::store {

// The lease that a put of a transaction gives its key, if that is committed at this revision.
[[nodiscard]] kv::LeaseId lease_of(const kv::Transaction& wish, const kv::Step& put,
                                   kv::Revision revision);
// What that step, no get, tells watchers.
[[nodiscard]] kv::Change change_of(const kv::Transaction& wish, const kv::Step& step,
                                   kv::Revision revision);

class Ledger {
 public:
  struct Entry {
    std::vector<kv::Change> changes;
    bool is_acknowledged = false;  // then they are all, in their order
  };
  // What calls without an answer may have done to a key.
  struct Doubt {
    bool written = false, erased = false, leased = false;
  };
  using Versions = std::map<kv::Revision, kv::Change>;  // the last change of a key in each

  // REQUIRES: a step that deletes follows a get of its key, which tells whether it was there.
  explicit Ledger(const Journal& journal);

  [[nodiscard]] const std::map<kv::Revision, Entry>& entries() const { return entries_; }
  [[nodiscard]] const std::map<std::string, Versions>& keys() const { return keys_; }
  // The latest that is known up to there; null: none is.
  [[nodiscard]] const kv::Change* latest(const std::string& key, kv::Revision upto) const;
  [[nodiscard]] Doubt doubt(const std::string& key) const;
  // Whether the key may belong to a lease after that revision.
  [[nodiscard]] bool may_be_leased(const std::string& key, kv::Revision upto) const;
  // Whether watchers of one span were told all that happened to the key between the two.
  [[nodiscard]] bool was_watched(const std::string& key, kv::Revision after,
                                 kv::Revision upto) const;

 private:
  struct Watched {
    kv::Span span;
    std::map<kv::Revision, kv::Revision> stretches;  // after, and up to; none touches another
  };

  void note_acknowledged(const Call& call);
  void note_open(const kv::Transaction& wish);
  void note_told(const kv::Followed& followed);
  void note_watched(const Journal& journal);

  std::map<kv::Revision, Entry> entries_;
  std::map<std::string, Versions> keys_;
  std::map<std::string, Doubt> doubts_;
  std::vector<Watched> watched_;
};

}  // namespace lockstep::sim::store
