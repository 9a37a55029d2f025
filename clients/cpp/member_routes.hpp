// MemberRoutes: the connection on which a client sends a request for each member.
//
// Outside the members' network, the addresses in the member list may lead nowhere. Until a member
// has answered at some address, its requests go to an address that does answer, and the member
// there relays them. Meanwhile all candidate addresses are probed, so no request waits for one.
// Used by one thread at a time: that of `io`.
#pragma once

#include <cstddef>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "clients/cpp/remote_client.hpp"

namespace lockstep::node {

class MemberRoutes {
 public:
  MemberRoutes(net::asio::io_context& io, const std::vector<Server>& servers);
  MemberRoutes(const MemberRoutes&) = delete;
  MemberRoutes& operator=(const MemberRoutes&) = delete;

  [[nodiscard]] net::HttpClient& connection_for(NodeId member);
  // The path and query of a POST /v1/rpc for that member.
  [[nodiscard]] std::string rpc_target(NodeId member) const;
  [[nodiscard]] std::size_t members() const { return members_; }

 private:
  struct Candidate {
    Place place;
    std::unique_ptr<net::HttpClient> http;
    bool is_probing = false;
  };

  std::size_t add(net::asio::io_context& io, const Place& place);
  void probe();
  void probed(std::size_t candidate, const net::HttpResult& result);

  std::size_t members_;
  std::vector<Candidate> candidates_;
  std::map<NodeId, std::size_t> located_;  // indexes of candidates_
  std::size_t relay_ = 0;                  // the first candidate that answered the latest probes
  bool wants_relay_ = false;               // none has answered the latest probes
  bool is_outside_ = false;
  Instant next_probes_;
};

}  // namespace lockstep::node
