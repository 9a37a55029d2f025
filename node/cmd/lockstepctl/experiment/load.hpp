// Load: clients that post to the message log of a cluster, and what became of their messages.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <vector>

#include "clients/cpp/posting_client.hpp"
#include "node/cmd/lockstepctl/cluster.hpp"
#include "node/cmd/lockstepctl/experiment/picture.hpp"
#include "node/cmd/lockstepctl/experiment/result.hpp"

namespace lockstep::ctl::experiment {

// What a member says in GET /v1/lamport.
struct LogMember {
  Known server;
  bool has_leaders = true;   // false in multicast
  std::uint32_t leader = 0;  // 0: it knows none
  std::uint64_t violations = 0;
  lamport::Stamp last;
};
[[nodiscard]] std::optional<LogMember> read_log_member(const Known& server,
                                                       const std::string& status);

// Those who answer, once they agree on a leader; the others are named on stderr. Throws Stop where
// none keeps messages, or they do not agree within the time-out.
[[nodiscard]] std::vector<LogMember> log_members(const Common& common);

class Load {
 public:
  struct Post {
    std::size_t client = 0;
    Instant asked, answered;
    std::optional<node::Receipt> receipt;
  };

  // A post is tried at one member after another for `patience`.
  Load(net::asio::io_context& io, std::vector<LogMember> members, std::size_t clients,
       Duration patience);

  void post(std::size_t client, std::function<void(const Post&)> then);
  [[nodiscard]] std::size_t made() const { return posts_.size(); }
  [[nodiscard]] std::size_t open() const { return open_; }

  // Reads the members' logs, which get the time-out to become equal. Adds figures, samples and
  // flaws, with times since `zero`. REQUIRES: a post was made, and none is open.
  [[nodiscard]] TimeChart conclude(const Common& common, Instant zero, Result& result) const;

 private:
  void check_order(const Common& common, Result& result) const;

  std::vector<LogMember> members_;
  std::vector<std::unique_ptr<node::PostingClient>> clients_;
  std::vector<Post> posts_;
  std::size_t open_ = 0;
  std::string trouble_;  // of a post that was given up
};

}  // namespace lockstep::ctl::experiment
