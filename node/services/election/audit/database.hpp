// AuditDatabase: a node's audit trail as an SQLite file, for whoever writes it. Other processes
// read it meanwhile, with lockstepctl or any SQLite (docs/reference/audit.md).
//
// Promises: the file always holds the events of one trail from its beginning on, whole, with the
// state they come to; an append is there for every reader or not at all, whatever kills the
// process, and durable when it returns. Refuses: a file that is damaged, is something else, or is
// another node's.
#pragma once

#include <cstdint>
#include <span>
#include <string>

#include "core/audit/trail.hpp"
#include "core/base/time.hpp"
#include "node/services/election/audit/files.hpp"
#include "node/services/election/audit/sqlite.hpp"
#include "node/services/election/audit/tables.hpp"

namespace lockstep::node {

class AuditDatabase {
 public:
  struct Options {
    std::uint64_t most_bytes = 0;    // of the file; 0: as the disk has room
    Duration patience = seconds(1);  // with another process that holds a lock
  };

  // Made if it is not there. Throws AuditRefused.
  AuditDatabase(const std::string& file, const AuditOwner& owner, Options options);
  AuditDatabase(const std::string& file, const AuditOwner& owner)
      : AuditDatabase(file, owner, Options{}) {}

  // What the file holds.
  [[nodiscard]] const audit::Trail& trail() const { return trail_; }

  // All of them in one transaction, with the snapshots that are due. Throws SqliteError, and then
  // nothing has changed. REQUIRES: they follow the trail.
  void append(std::span<const audit::Event> events);

  // Of a file without events: the trail goes on from there. Throws SqliteError, as the next does.
  void begin_after(const audit::Snapshot& base);
  struct Limits {
    std::uint64_t bytes = 0;  // of the pages in use; 0: none
    Duration age;             // of an event, by the node's clock; 0: none
  };
  // Some of the oldest events that are beyond them, in one transaction; false when there is none.
  bool drop_oldest(Limits limits, Instant now);

  // The files that it has open, as they were after its latest write.
  [[nodiscard]] const AuditFiles& files() const { return files_; }
  // Call it before a write. If the files were deleted, renamed or replaced, it writes the whole
  // trail to its path again from the files that are still open, and returns a sentence that says
  // so. Throws std::runtime_error while the trail is not at its path, and is to be called again
  // then.
  [[nodiscard]] std::string keep_in_place();

 private:
  void verify_content();
  [[nodiscard]] std::string restore();
  void set_beginning(const audit::Snapshot& base);
  void prepare(const AuditOwner& owner, const Options& options);
  void load();
  void insert(const audit::Event& event);
  void store_state(const audit::Snapshot& now);

  std::string file_;
  AuditOwner owner_;
  Options options_;
  Sqlite database_;
  audit::Trail trail_;
  AuditFiles files_;
  std::string damage_;  // that another program has done to the open files
};

}  // namespace lockstep::node
