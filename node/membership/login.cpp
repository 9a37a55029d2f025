#include "node/membership/login.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "node/config/json_body.hpp"
#include "node/config/parse.hpp"
#include "node/membership/membership.hpp"

namespace lockstep::node {
namespace {

bool is_login(const Json& json) {
  if (!json.is_object() || !json.contains("address")) return false;
  for (const auto& [key, value] : json.items()) {
    const bool fits = (key == "address" && value.is_string()) ||
                      (key == "new_key" && value.is_boolean()) ||
                      (key == "id" && value.is_number_unsigned() && value >= 1 && value <= 1000);
    if (!fits) return false;
  }
  return true;
}

}  // namespace

std::variant<LoginRefused, Login> login_in(const std::string& body,
                                           const std::vector<Member>& members) {
  const Json json = json_of_client(body);
  if (!is_login(json))
    return LoginRefused{400,
                        R"(a login is {"address":"PEER/API"}, perhaps with an "id" of 1 to 1000)"};
  const auto address = json["address"].get<std::string>();
  NodeId id(json.value("id", 0U));
  for (const Member& member : members) {
    const bool is_there = address == contact_text(member) || address == to_text(member.api);
    if (is_there && (id == nobody || id == member.id))
      return Login{member, true, json.value("new_key", false)};
    if (is_there || id == member.id)
      return LoginRefused{
          409, fmt::format("member {} is at {}; choose an id and an address that are free",
                           member.id.value(), contact_text(member))};
  }
  const auto has_it = [&id](const Member& member) { return member.id == id; };
  while (id == nobody || std::any_of(members.begin(), members.end(), has_it)) id = id.next();
  const auto member = member_at(id, address);
  if (!member || stands_for_any(member->peer.host) || stands_for_any(member->api.host))
    return LoginRefused{400,
                        "a new node's address must be PEER/API, its addresses for peers and for "
                        "clients, as in 10.0.0.4:7100/10.0.0.4:7000"};
  return Login{*member, false, false};
}

}  // namespace lockstep::node
