// OriginPolicy: by which names this member may be asked, and by whose pages.
//
// A browser lets every page send requests to whatever it reaches, this member among them, and says
// whose page it was in `Origin` (RFC 6454, section 7), or in `Sec-Fetch-Site` where it leaves that
// out. A page whose own name was made to point here (DNS rebinding) is no other site to the
// browser: `Host` gives it away, as it has that name. Whoever is no browser sends neither of the
// first two, and the address that it was given as the third.
#pragma once

#include <functional>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "net/http/server.hpp"
#include "node/api/routes.hpp"
#include "node/config/config.hpp"

namespace lockstep::node {

class OriginPolicy {
 public:
  // Looks a machine's name up, without waiting, and hands its IP addresses over.
  using Found = std::function<void(std::set<std::string>)>;
  using LookUp = std::function<void(const std::string& name, Found found)>;

  // `config` outlives this.
  OriginPolicy(const Config& config, LookUp look_up);

  // Who the members are; until then those of the configuration.
  void know(std::vector<Member> members) { members_ = std::move(members); }

  struct Verdict {
    std::string refusal;         // a sentence; empty: let in
    bool page_may_read = false;  // the page that asks is one of ours: tell its browser
    bool front_end = false;      // it is one of listen.origins
    bool unknown_host = false;   // the refusal is about `Host`, and not about the page
  };
  [[nodiscard]] Verdict judge(const net::HttpRequest& request, Caller caller);

 private:
  struct Site {
    std::string host, port;
    friend bool operator==(const Site&, const Site&) = default;
  };
  [[nodiscard]] static Site site_of(std::string_view authority, std::string_view usual_port);
  [[nodiscard]] bool is_called(const std::string& host) const;
  [[nodiscard]] bool is_ours(const std::string& origin, const net::HttpRequest& request);
  [[nodiscard]] bool lives_at(const Member& member, const std::string& address);

  const Config& config_;
  std::vector<Member> members_;
  LookUp look_up_;
  std::vector<std::string> names_;                         // of members, in lower case
  std::vector<std::string> origins_;                       // that are advertised
  std::map<std::string, std::set<std::string>> machines_;  // a name's addresses, as last found
  std::string last_host_;  // that was let in: nearly all requests have the same
};

// By the system's resolver.
[[nodiscard]] OriginPolicy::LookUp look_up_with(net::asio::io_context& io);

}  // namespace lockstep::node
