// An order to one server, and what its answer means.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "node/cmd/lockstepctl/ask.hpp"
#include "node/cmd/lockstepctl/cluster.hpp"
#include "node/cmd/lockstepctl/commands.hpp"

namespace lockstep::ctl {

struct Order {
  Place place;  // afterwards: who answered
  std::string target;
  std::string body = {};
  std::string type = "application/json";  // of the body
  std::string method = "POST";
  std::string doubt = {};  // set by give(): why an attempt may have taken effect unconfirmed
};

// The request may have reached the server, and the answer does not say what became of it.
[[nodiscard]] bool is_unknown(const Answer& answer);

// POST. Who does not lead passes it on (307), a few times at most. Throws Stop if somebody passes
// it on to nowhere.
[[nodiscard]] Answer give(const Common& common, Order& order);
// Likewise, and until `timeout` at one of `members` after another while they cannot yet (503) or,
// where it is a GET, do not answer. It begins at `order.place`.
[[nodiscard]] Answer give_patiently(const Common& common, const std::vector<Known>& members,
                                    Order& order);
// Throws Stop unless it was taken. After an attempt in doubt, the exit code is exit_unknown,
// because exit_failed and exit_refused promise that nothing has changed.
void expect_taken(const Order& order, const Answer& answer);
// Likewise, of a call that needs level 4: 409 is a refusal there, and not a matter of time.
void expect_done(const Order& order, const Answer& answer);
// give() and expect_taken(), and "WORD at SERVER".
int carry_out(const Common& common, Order order, std::string_view word);
int print_outcome(const Common& common, std::string_view word, const Place& place);

// For what no cluster does without one. Throws Stop where there is none.
void require_token(const Common& common);
[[nodiscard]] std::optional<std::uint32_t> number_in(const std::string& text);
// A number is a member's id and asked for; anything else is an address.
[[nodiscard]] Place place_of(const Common& common, const std::string& target);
// Whoever answers. Throws Stop if nobody does.
[[nodiscard]] Place anybody(const Common& common);
[[nodiscard]] Place anybody(const std::vector<Known>& members);

}  // namespace lockstep::ctl
