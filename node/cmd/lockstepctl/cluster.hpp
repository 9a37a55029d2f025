// The cluster as its servers describe it: who is a member, and what each says about itself.
#pragma once

#include <cstdint>
#include <optional>
#include <stdexcept>
#include <string>
#include <utility>
#include <vector>

#include "core/base/strong.hpp"
#include "node/cmd/lockstepctl/ask.hpp"
#include "node/cmd/lockstepctl/commands.hpp"

namespace lockstep::ctl {

// A command cannot go on: a sentence for the user, and the exit code.
struct Stop : std::runtime_error {
  Stop(int exit_code, const std::string& sentence)
      : std::runtime_error(sentence), code(exit_code) {}
  int code;
};

// What a server says in GET /v1/status (docs/reference/http_api.md), as far as it matters here.
struct Status {
  struct Member {
    std::uint32_t id = 0;
    std::string api;  // HOST:PORT
  };
  struct Leaders {
    std::vector<std::pair<std::string, std::uint32_t>> offices;  // and who holds them; 0: nobody
    bool meant_as_one = false, one = false;
    std::string why;  // not one
  };
  std::uint32_t id = 0;
  std::string cluster, role;
  std::uint64_t term = 0;
  std::optional<std::uint32_t> leader;
  bool has_left = false;           // earlier versions do not say
  std::optional<Leaders> leaders;  // of a member that runs an election
  std::uint64_t last = 0, commit = 0, applied = 0;
  double uptime_seconds = 0, sync_p99_ms = 0;
  std::size_t connected = 0;    // of the other members
  std::vector<Member> members;  // this one among them
  std::string json;             // as it came
};

// Nothing if it is no status of a lockstepd.
[[nodiscard]] std::optional<Status> parse_status(const std::string& json);

// "HOST:PORT,https://HOST:PORT", with the login of `common`. Throws Stop.
[[nodiscard]] std::vector<Place> parse_places(const Common& common, const std::string& text);

struct Known {
  std::uint32_t id = 0;  // 0: an address that was given and is no known member's
  Place place;
  bool answers = false;  // it did, there
  // Some given address is not in the member list, so `place` may be unreachable unless it answers.
  bool from_outside = false;
  bool knows_leader = false;
};

struct Servers {
  std::vector<Known> members;  // see discover()
  std::vector<Known> former;   // still run at a given address, but have left the cluster
};
[[nodiscard]] Servers find_servers(const Common& common, Duration for_unlisted = seconds(2));

// All members, ids ascending, then given addresses that belong to none. A server that answers at a
// given address is used there, other members at the address that the first answer gives. Throws
// Stop if nobody answers or the servers belong to different clusters. A server that has left the
// cluster is omitted, unless no other one answers.
//
// `for_unlisted`: how long to wait, after the first answer, for given addresses that are not in the
// member list. Such an address may be the only way to a distant member.
[[nodiscard]] std::vector<Known> discover(const Common& common, Duration for_unlisted = seconds(2));

// Why it refused.
[[nodiscard]] std::string reason_in(const Answer& answer);

// "text", quoted and escaped for JSON; bytes that are no UTF-8 are replaced.
[[nodiscard]] std::string json_text(const std::string& text);

}  // namespace lockstep::ctl
