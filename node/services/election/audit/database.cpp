#include "node/services/election/audit/database.hpp"

#include <algorithm>
#include <chrono>
#include <optional>
#include <utility>

#include "core/audit/verify.hpp"
#include "core/base/check.hpp"
#include "core/wire/codec.hpp"

namespace lockstep::node {
namespace {

constexpr std::int64_t page_bytes = 4096;

Sqlite opened(const std::string& file, Duration patience) {
  try {
    return Sqlite(file, Sqlite::Access::write, patience);
  } catch (const SqliteError& error) {
    throw AuditRefused(file, error.what());
  }
}

template <class T>
std::string on_the_wire(const T& value) {
  std::string bytes;
  wire::encode(value, bytes);
  return bytes;
}

std::string_view view(const Hash& hash) {
  return {reinterpret_cast<const char*>(hash.bytes.data()), hash.bytes.size()};
}

std::int64_t wall_clock_ms() {
  return std::chrono::duration_cast<std::chrono::milliseconds>(
             std::chrono::system_clock::now().time_since_epoch())
      .count();
}

}  // namespace

AuditDatabase::AuditDatabase(const std::string& file, const AuditOwner& owner, Options options)
    : file_(file), owner_(owner), options_(options), database_(opened(file, options.patience)) {
  try {
    prepare(owner, options);
    load();
  } catch (const SqliteError& error) {
    throw AuditRefused(file_, error.what());
  }
  files_ = AuditFiles(file_);
}

std::string AuditDatabase::keep_in_place() {
  using State = AuditFiles::State;
  const State state = files_.state();
  if (state == State::changed && damage_.empty()) verify_content();
  if (!damage_.empty()) {
    throw std::runtime_error(damage_ +
                             "; another program has overwritten it: move it away and restart the "
                             "node, whose log keeps the events since its last checkpoint");
  }
  if (state == State::folder_gone) {
    throw std::runtime_error("the directory of " + file_ +
                             " was deleted, renamed or replaced; put it back, or restart the node");
  }
  return state == State::gone ? restore() : "";
}

// Any SQLite program may merge the -wal file into the database, which does no harm.
void AuditDatabase::verify_content() {
  const audit::Trail expected = trail_;
  try {
    database_.run("PRAGMA wal_checkpoint(PASSIVE); PRAGMA shrink_memory");
    prepare(owner_, options_);
    load();
    if (trail_.snapshot() != expected.snapshot()) throw AuditRefused(file_, "it has other events");
    files_.note_write();
  } catch (const SqliteError& error) {
    if (error.code != SQLITE_CORRUPT && error.code != SQLITE_NOTADB) {
      throw std::runtime_error(file_ + " has changed and cannot be checked: " + error.what() +
                               "; check the disk, or restart the node");
    }
    damage_ = file_ + ": " + error.what();
  } catch (const AuditRefused& error) {
    damage_ = error.what();
  }
  trail_ = expected;
  if (!damage_.empty()) database_.leave_files_alone();
}

std::string AuditDatabase::restore() {
  const std::string copy = files_.path_for_copy();
  database_.leave_files_alone();
  try {
    // A file that was renamed keeps the events that were only in its -wal file.
    database_.run("PRAGMA wal_checkpoint(PASSIVE)");
    files_.remove_copy();
    Sqlite target(copy, Sqlite::Access::write, options_.patience);
    database_.copy_to(target);
  } catch (const SqliteError& error) {
    files_.remove_copy();
    throw std::runtime_error(file_ + " or its -wal or -shm file is gone, and cannot be restored: " +
                             error.what() + "; the node tries again, so check the disk");
  }
  const std::string kept = files_.put_copy_in_place();
  *this = AuditDatabase(file_, owner_, options_);
  return file_ +
         " or its -wal or -shm file was deleted, renamed or replaced, and the node has written the "
         "whole trail there again; to move or delete a trail, stop the node first" +
         (kept.empty() ? "" : "; the file that was in its place is now " + kept);
}

void AuditDatabase::prepare(const AuditOwner& owner, const Options& options) {
  database_.distrust_schema();
  if (is_blank(database_)) make_audit_tables(database_, owner);
  if (const std::string reason = foreign_because(database_); !reason.empty())
    throw AuditRefused(file_, reason);
  if (const std::string words = database_.text("PRAGMA quick_check(1)"); words != "ok")
    throw AuditRefused(file_, "it is damaged: " + words);
  const AuditOwner found = owner_of(database_);
  if (found != owner)
    throw AuditRefused(file_, "it belongs to node " + std::to_string(found.node.value()) +
                                  " of cluster \"" + found.cluster + "\"");
  // A reader never waits for the writer so, nor the writer for a reader. Each append is synced,
  // since the node releases the records of what the file has.
  if (database_.text("PRAGMA journal_mode = WAL") != "wal")
    throw AuditRefused(file_, "its file system does not support SQLite's write-ahead log");
  database_.run("PRAGMA synchronous = FULL; PRAGMA journal_size_limit = 4194304");
  if (options.most_bytes > 0) {
    const auto pages =
        std::max<std::int64_t>(1, static_cast<std::int64_t>(options.most_bytes) / page_bytes);
    (void)database_.number("PRAGMA max_page_count = " + std::to_string(pages));
  }
}

// The trail after the last snapshot and the events behind it; those before are verify's to check.
void AuditDatabase::load() {
  Transaction reading(database_, "BEGIN");
  Statement last = database_.prepare("SELECT body FROM snapshots ORDER BY sequence DESC LIMIT 1");
  audit::Trail from(beginning_of(database_));
  if (last.next()) {
    auto snapshot = wire::decode<audit::Snapshot>(last.bytes(0));
    if (!snapshot) throw AuditRefused(file_, "it is damaged: its last snapshot cannot be read");
    Statement anchor = database_.prepare("SELECT hash FROM events WHERE sequence = ?");
    const auto sequence = static_cast<std::int64_t>(snapshot->sequence.value());
    if (!anchor.with(sequence).next() || anchor.bytes(0) != view(snapshot->head))
      throw AuditRefused(file_, "it is damaged: event " + std::to_string(sequence) +
                                    " does not match its snapshot");
    from = audit::Trail(*std::move(snapshot));
  }
  const auto first = static_cast<std::int64_t>(from.last().value());
  audit::Verifier verifier(std::move(from));
  Statement events =
      database_.prepare("SELECT body FROM events WHERE sequence > ? ORDER BY sequence");
  events.with(first);
  while (events.next()) {
    const auto event = wire::decode<audit::Event>(events.bytes(0));
    if (!event)
      throw AuditRefused(file_, "it is damaged: the event after " +
                                    std::to_string(verifier.trail().last().value()) +
                                    " cannot be read");
    verifier.add(*event);
  }
  if (const auto flaw = verifier.flaw())
    throw AuditRefused(file_, "it is damaged: " + explain(*flaw));
  trail_ = verifier.trail();
}

void AuditDatabase::append(std::span<const audit::Event> events) {
  if (events.empty()) return;
  audit::Trail after = trail_;
  Transaction all(database_, "BEGIN IMMEDIATE");
  Statement insert_snapshot = database_.prepare("INSERT INTO snapshots VALUES(?, ?)");
  for (const audit::Event& event : events) {
    after.take(event);
    insert(event);
    if (const auto snapshot = after.due()) {
      const std::string body = on_the_wire(*snapshot);
      insert_snapshot
          .with(static_cast<std::int64_t>(snapshot->sequence.value()), Statement::blob(body))
          .run();
    }
  }
  store_state(after.snapshot());
  all.commit();
  trail_ = std::move(after);
  files_.note_write();
}

void AuditDatabase::begin_after(const audit::Snapshot& base) {
  check(trail_.last() == audit::Sequence(), "a trail begins in a file without events");
  Transaction all(database_, "BEGIN IMMEDIATE");
  set_beginning(base);
  store_state(base);
  all.commit();
  trail_ = audit::Trail(base);
  files_.note_write();
}

bool AuditDatabase::drop_oldest(Limits limits, Instant now) {
  if (limits.bytes == 0 && limits.age == Duration()) return false;
  Transaction all(database_, "BEGIN IMMEDIATE");
  const std::int64_t pages =
      database_.number("PRAGMA page_count") - database_.number("PRAGMA freelist_count");
  const bool is_large =
      limits.bytes > 0 && static_cast<std::uint64_t>(pages * page_bytes) > limits.bytes;
  audit::Trail gone(beginning_of(database_));
  const audit::Sequence before = gone.last();
  for (Statement rows = database_.prepare("SELECT body FROM events ORDER BY sequence LIMIT 100");
       rows.next();) {
    const auto event = wire::decode<audit::Event>(rows.bytes(0));
    // What was tampered with stays, for verify to find.
    if (!event || !gone.followed_by(*event))
      throw SqliteError(SQLITE_CORRUPT,
                        "its oldest events are damaged; see lockstepctl audit verify");
    if (!is_large && (limits.age == Duration() || now < event->at + limits.age)) break;
    gone.take(*event);
  }
  if (gone.last() == before) return false;
  set_beginning(gone.snapshot());
  all.commit();
  files_.note_write();
  return true;
}

void AuditDatabase::set_beginning(const audit::Snapshot& base) {
  const std::string upto = std::to_string(base.sequence.value()), body = on_the_wire(base);
  const std::string clear =
      "CREATE TABLE IF NOT EXISTS beginning(body BLOB NOT NULL) STRICT; DELETE FROM beginning; "
      "DELETE FROM events WHERE sequence <= " +
      upto + "; DELETE FROM snapshots WHERE sequence <= " + upto +
      "; PRAGMA user_version = " + std::to_string(shortened_audit_format);
  database_.run(clear.c_str());
  database_.prepare("INSERT INTO beginning VALUES(?)").with(Statement::blob(body)).run();
}

void AuditDatabase::insert(const audit::Event& event) {
  Statement insert = database_.prepare("INSERT INTO events VALUES(?, ?, ?, ?, ?, ?, ?, ?, ?)");
  const EventColumns row = columns_of(event);
  const std::string body = on_the_wire(event);
  const Hash hash = hash_of(event);
  insert
      .with(row.sequence, row.at_ns, std::string_view(row.kind), row.epoch, row.node,
            std::string_view(row.text), Statement::blob(body), Statement::blob(view(hash)),
            wall_clock_ms())
      .run();
}

void AuditDatabase::store_state(const audit::Snapshot& now) {
  Statement set = database_.prepare("INSERT OR REPLACE INTO state VALUES(?, ?)");
  for (const auto& [key, value] : state_rows(now)) {
    const std::string_view name = key;
    if (const auto* number = std::get_if<std::int64_t>(&value)) {
      set.with(name, *number).run();
    } else {
      set.with(name, std::string_view(std::get<std::string>(value))).run();
    }
  }
}

}  // namespace lockstep::node
