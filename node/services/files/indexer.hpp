// Indexer: makes what is offered what lies in the shared folder.
//
// Files are hashed by a thread of their own, one run at a time; a file that is as it was when it
// was last hashed is not read again.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "node/services/files/driver.hpp"
#include "node/services/files/file_store.hpp"
#include "node/services/files/hashed_files.hpp"
#include "node/services/files/worker.hpp"

namespace lockstep::node {

class Indexer {
 public:
  struct Outcome {
    std::vector<std::string> added, removed;                   // names
    std::vector<std::pair<std::string, std::string>> skipped;  // and why
    std::uint64_t hashed_bytes = 0;
    bool full = false;       // the log takes no more: not all was done
    bool has_folder = true;  // otherwise the shared folder cannot be opened
  };
  using Done = std::function<void(const Outcome&)>;

  Indexer(net::asio::io_context& io, FilesDriver& host, net::Log& log)
      : io_(io), host_(host), log_(log), timer_(io), worker_(io) {}

  [[nodiscard]] bool is_crowded() const { return waiting_.size() >= 64; }
  // Trusting: a file that is offered, has its size and was never hashed that this node knows of, is
  // taken for what it was. Those who ask during a run share the next one.
  void run(bool trusting, Done done);
  // One file that was changed since it was hashed: soon, and at most once a minute.
  void again(const std::string& name);

 private:
  struct Candidate {
    std::string name;
    FileStamp stamp;
    flood::Manifest manifest;  // empty: it is as it was
    bool hashed = false;
    flood::FileId file = {};  // of the manifest
  };
  struct Scan {  // aggregates what a run needs, since the worker sees nothing else
    std::vector<std::string> names;  // to look at, sorted
    bool all = false;                // and whatever else lies in the folder
    bool trusting = false;
    HashedFiles hashed;
    std::map<std::string, flood::Listing> offered;
    std::vector<Candidate> found;
    Outcome outcome;
    bool subfolders = false;
    std::vector<std::string> gone = {};  // offered, and not in the folder
    std::size_t applied = 0;             // of `gone`, and then of `found`
    std::uint64_t finished = 0;          // downloads before the run
  };

  void begin(Scan scan, Done done);
  void look(Scan& scan);
  void look_at(const std::string& name, Scan& scan);
  void apply(const std::shared_ptr<Scan>& scan, const Done& done);
  void end(const std::shared_ptr<Scan>& scan, const Done& done);
  void share(Candidate&& candidate, const std::shared_ptr<Scan>& scan,
             const std::shared_ptr<void>& last);
  void unshare(const std::string& name, const std::shared_ptr<Scan>& scan,
               const std::shared_ptr<void>& last);
  void run_for_waiting();
  void look_at_changed();

  net::asio::io_context& io_;
  FilesDriver& host_;
  net::Log& log_;
  bool busy_ = false;
  std::vector<Done> waiting_;
  std::map<std::string, Instant> changed_;                  // files to hash again, and when
  std::map<std::string, Instant> latest_;                   // those of the last minute, and when
  net::asio::steady_timer timer_;                           // for the first of the changed ones
  std::shared_ptr<char> alive_ = std::make_shared<char>();  // for replies that come too late
  Worker worker_;
};

}  // namespace lockstep::node
