// CutReader: one attempt to take a consistent cut (cut.hpp) and read it as the keys of one store.
//
// Its driver passes take_requests() to a Node and each reply to hear(), and acts on status().
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <utility>
#include <vector>

#include "core/groups/alphabet.hpp"
#include "core/groups/merged_store.hpp"

namespace lockstep::groups {

class CutReader {
 public:
  enum class Status : std::uint8_t {
    waiting,
    paused,    // all groups have paused: begin the scan of the system group, then resume()
    ready,     // merged() is valid: read()
    has_part,  // take_part()
    complete,  // all parts are taken: end()
    ended      // by end(), or because a group failed
  };

  explicit CutReader(std::uint64_t cut) : cut_(cut), requests_{ReadMap{{}, true}} {}

  [[nodiscard]] Status status() const { return status_; }
  [[nodiscard]] const MergedStore& merged() const { return merged_; }
  [[nodiscard]] std::vector<Request> take_requests() { return std::exchange(requests_, {}); }
  void hear(const Reply& reply);

  void resume();
  void read();
  // A part is empty where a group holds the extra copy of a moving shard. Such parts are passed on,
  // so that neither the client nor the other groups' scans time out meanwhile.
  [[nodiscard]] std::vector<kv::Saved> take_part();
  // While it is ready, more often than Config::backup_timeout.
  void keep();
  void end();

 private:
  void hear(const ShardMap& map);
  void hear(const CutReply& reply);
  void hear_tables(CutCall& call, const std::string& part);
  void hear_keys(CutCall& call, const std::string& part);
  void begin_round(CutStep step);
  void end_round(CutStep step);
  void request(CutCall call, CutStep step);

  std::uint64_t cut_;
  std::vector<Request> requests_;
  Status status_ = Status::waiting;
  bool awaits_map_ = true, has_tables_ = false;
  std::map<GroupId, CutCall> calls_;  // the latest call to each group that is not read yet
  std::set<GroupId> awaited_;
  MergedStore merged_;
  std::vector<kv::Saved> part_;
  MapNumber first_map_;
};

}  // namespace lockstep::groups
