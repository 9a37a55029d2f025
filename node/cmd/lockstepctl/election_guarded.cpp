// `lockstepctl election guarded`: the guarded values, page by page.
#include <fmt/format.h>

#include <string>

#include "node/cmd/lockstepctl/cluster.hpp"
#include "node/cmd/lockstepctl/commands.hpp"
#include "node/cmd/lockstepctl/exit_codes.hpp"
#include "node/cmd/lockstepctl/order.hpp"
#include "node/config/json_bytes.hpp"
#include "node/config/value.hpp"

namespace lockstep::ctl {

int election_guarded(const Common& common, const std::string& prefix) {
  Order order{.place = anybody(common), .target = {}, .method = "GET"};
  for (std::string after;;) {
    order.target =
        "/v1/guarded?consistency=linearizable&limit=1000&prefix=" + percent_encoded(prefix) +
        "&after=" + percent_encoded(after);
    const Answer answer = give(common, order);
    expect_taken(order, answer);
    const auto page = node::Json::parse(answer.body, nullptr, false);
    const auto no_list = [&] {
      return Stop(
          exit_failed,
          order.place.text() + ": its response is not a list of guarded values; check its version");
    };
    if (!page.contains("values")) throw no_list();
    for (const node::Json& one : page["values"]) {
      const auto key = node::bytes_in(one, "key"), value = node::bytes_in(one, "value");
      if (!key || !value || *key <= after) throw no_list();
      after = *key;
      if (common.json) {
        fmt::print("{}\n", one.dump());
      } else {
        const node::Json& token = one.at("token");
        fmt::print("{}.{}  {}  {}\n", token.at("epoch").dump(), token.at("number").dump(),
                   node::one_line(*key), node::one_line(*value));
      }
    }
    if (page.value("more", false) && !page["values"].empty()) continue;
    if (const auto awaited = page.value("not_taken_over", node::Json()); !awaited.empty())
      fmt::print(stderr,
                 "lockstepctl: members {} have not migrated their older values yet; start them "
                 "with the election enabled\n",
                 awaited.dump());
    return exit_ok;
  }
}

}  // namespace lockstep::ctl
