// Where clients are sent: to a member's own API address, or to what stands in front of it.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "core/base/strong.hpp"

namespace lockstep::node {

struct Config;
struct Member;

// As browsers write the origin of a page: "https://kv.example", "http://lab:8080".
struct Advertised {
  std::string all;                     // one address before all members, a load balancer's
  std::map<NodeId, std::string> each;  // or one for each of them
  [[nodiscard]] std::vector<std::string> urls() const;
  friend bool operator==(const Advertised&, const Advertised&) = default;
};

// The address before that member, if there is one; else its API address, by this one's scheme.
[[nodiscard]] std::string api_url(const Config& config, const Member& member);

}  // namespace lockstep::node
