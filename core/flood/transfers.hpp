// Transfers: the files a peer offers and those it takes from others.
//
// What is offered, begun and kept is durable before anybody hears of it: a chunk counts, and is
// sent on, when it is down, and a file is offered when that it is whole is down. So a peer that
// starts again goes on from what it had verified. A supplier that sends a chunk with another hash
// than the manifest's is dropped and not asked for that file again, which may have been changed
// since it was indexed there; who does so with several files, or makes up a manifest, is asked for
// none. One that is slow is dropped until it is found again. While the disk is full, all
// fetches stand still and blame nobody.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "core/base/flat_map.hpp"
#include "core/flood/alphabet.hpp"
#include "core/flood/config.hpp"
#include "core/flood/directory.hpp"
#include "core/flood/fetching.hpp"
#include "core/flood/pace.hpp"
#include "core/flood/searches.hpp"

namespace lockstep::flood {

class Transfers {
 public:
  Transfers(NodeId self, const TransferConfig& config) : self_(self), config_(config) {}

  // REQUIRES: flaw_in(records) is empty.
  void restore(const std::vector<Record>& records);
  void start(Instant now, Out& out);

  void share(RequestId request, const Share& share, Out& out);
  void unshare(RequestId request, const Unshare& unshare, Out& out);
  void fetch(Instant now, RequestId request, const Fetch& fetch, Out& out);
  // Moves the slots to the fetches that have a source, and then to the fetches in the queue.
  void begin_queued(Instant now, Out& out);
  // Sends the requests that are due, after all that a step did.
  void work(Instant now, Out& out);
  void set_disk_full(Instant now, bool is_full);
  void begin_checkpoint(Out& out);
  [[nodiscard]] RecordSeq released() const { return released_; }
  // What a search for a fetch came to.
  void found(Instant now, const Searches::Sought& sought, Out& out);
  // The next file to search for, if its time has come; it counts as being searched for.
  [[nodiscard]] std::optional<std::string> wants_search(Instant now);
  // There was no room for that search.
  void search_later(Instant now, const std::string& title);

  void hear(Instant now, NodeId from, const ManifestWanted& wanted, Out& out);
  void hear(Instant now, NodeId from, const ManifestPart& part, Out& out);
  void hear(Instant now, NodeId from, const ChunkWanted& wanted, Out& out);
  void hear(Instant now, NodeId from, const Chunk& chunk, Out& out);
  void hear(Instant now, NodeId from, const NotHere& not_here, Out& out);
  void persisted(Instant now, RecordSeq upto, Out& out);
  void fire(Instant now, TimerEpoch epoch, Out& out);
  // Sets the alarm for what comes next, after all that a step did.
  void arm(Out& out);

  [[nodiscard]] const Index& index() const { return index_; }
  // A file of that name that is on its way here, and of which something is here already.
  [[nodiscard]] std::optional<Listing> partly(std::string_view title) const;
  [[nodiscard]] const std::vector<Fetching>& fetching() const { return fetching_; }
  // Whether that chunk would be kept if it arrived now and had the right hash.
  [[nodiscard]] bool wants(NodeId from, const FileId& file, std::uint32_t number) const;
  // Fetches that wait for their turn, the next one first. Not durable.
  using Queue = std::vector<std::pair<RequestId, Fetch>>;
  [[nodiscard]] const Queue& queued() const { return queued_; }

  friend bool operator==(const Transfers&, const Transfers&) = default;

 private:
  // Who showed something false, and of which file; nothing: a manifest, so it is no mistake.
  struct Ban {
    NodeId node;
    std::optional<FileId> file;
    friend bool operator==(const Ban&, const Ban&) = default;
  };
  // A record that is being written, and what follows when it is down.
  struct Writing {
    RecordSeq seq;
    Record record;                     // a Kept one without its content
    std::optional<RequestId> request;  // whom to answer
    friend bool operator==(const Writing&, const Writing&) = default;
  };

  struct Checkpointing {
    RecordSeq first, latest;
    std::string title;                 // the files from here on are to come
    std::vector<std::string> fetches;  // that have records before the first, and go on
    friend bool operator==(const Checkpointing&, const Checkpointing&) = default;
  };

  void continue_checkpoint(RecordSeq durable, Out& out);
  void write(Record record, std::optional<RequestId> request, Out& out);
  void settled(Instant now, const Writing& writing, Out& out);
  void kept(const Kept& kept, Out& out);
  void offer(const Offered& offered, const FileId& file);
  void withdraw(const std::string& title);
  void finish(Fetching& fetching, Out& out);
  void forget(std::size_t place);
  void disregard_records_of(const Fetching& fetching);
  void cancel(RequestId request, const std::string& title, Out& out);
  std::size_t answer_queued(const std::string& title, const Reply& reply, Out& out);
  void fail(std::size_t place, std::string why, Out& out);

  [[nodiscard]] Fetching* find(const FileId& file);
  [[nodiscard]] std::size_t place_of(std::string_view title) const;
  [[nodiscard]] bool is_written(const std::string& title) const;
  [[nodiscard]] bool banned(NodeId node, const FileId& file) const;
  [[nodiscard]] std::vector<Source> candidates(const Fetching& fetching,
                                               std::vector<Source> sources) const;
  [[nodiscard]] bool ends_by_name(std::size_t place, const std::vector<Source>& sources, Out& out);
  [[nodiscard]] bool has_twin(const Fetching& fetching) const;
  void take_suppliers(Instant now, Fetching& fetching, const std::vector<Source>& sources);
  [[nodiscard]] bool is_outdated(const Fetching& fetching,
                                 const std::vector<Source>& sources) const;
  void begin_again(std::size_t place, Out& out);
  void ask_for_maps(Instant now, Fetching& fetching, Out& out);
  void ask_for_chunks(Instant now, NodeId node, Pace& pace, Out& out);
  [[nodiscard]] std::optional<std::uint32_t> chunk_to_ask(const Fetching& fetching,
                                                          const Supplier& supplier,
                                                          const Pace& pace) const;
  void look_for_late(Instant now, NodeId node, Pace& pace, Out& out);
  [[nodiscard]] std::optional<Instant> due() const;
  [[nodiscard]] bool needs_slot(const Fetching& fetching) const;
  [[nodiscard]] std::size_t slots_taken() const;
  [[nodiscard]] bool has_free_slot() const;
  [[nodiscard]] std::size_t next_to_search() const;
  void drop(Instant now, Fetching& fetching, NodeId node, Flaw flaw, Out& out);
  [[nodiscard]] bool take_manifest(Fetching& fetching, const ManifestPart& part, Out& out);

  NodeId self_;
  TransferConfig config_;
  Index index_;
  FlatMap<FileId, Manifest> offered_;  // of all files in the index
  std::vector<Fetching> fetching_;     // at most max_fetches that are not parked
  Queue queued_;                       // at most max_queued
  std::vector<Ban> banned_;            // the latest
  std::vector<Writing> writing_;       // in the order they were issued
  RecordSeq issued_, released_;
  std::optional<Checkpointing> checkpoint_;
  std::optional<Instant> alarm_;
  TimerEpoch epoch_;
  FlatMap<NodeId, Pace> paces_;  // of all that were ever suppliers
  std::uint64_t turns_ = 0;      // chunks asked for so far
  bool is_paused_ = false;       // the disk is full
};

}  // namespace lockstep::flood
