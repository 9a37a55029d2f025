#include "node/auth/origin_policy.hpp"

#include <algorithm>
#include <memory>

#include "net/driver/name_lookup.hpp"

namespace lockstep::node {
namespace {

bool is_one_of(std::string_view word, const std::vector<std::string>& words) {
  return std::find(words.begin(), words.end(), word) != words.end();
}

// Names of this machine are one: a page that was opened as localhost asks members at 127.0.0.1.
std::string plain(std::string_view host) {
  if (host.starts_with('[') && host.ends_with(']')) host = host.substr(1, host.size() - 2);
  if (host.ends_with('.')) host.remove_suffix(1);
  std::string name(host);
  std::transform(name.begin(), name.end(), name.begin(),
                 [](char c) { return c >= 'A' && c <= 'Z' ? static_cast<char>(c + 32) : c; });
  return name == "::1" || name == "127.0.0.1" ? "localhost" : name;
}

// Browsers take a name whose last part is a number for an IPv4 address, and so nobody can own one.
bool is_address(std::string_view host) {
  const std::string_view last = host.substr(host.rfind('.') + 1);
  return host.find(':') != std::string_view::npos ||
         (!last.empty() && last.find_first_not_of("0123456789") == std::string_view::npos);
}

bool reads(const net::HttpRequest& request) {
  return request.method == "GET" || request.method == "HEAD";
}

// A link on another site that somebody follows: that site does not see the answer.
bool is_followed_link(const net::HttpRequest& request) {
  const auto* mode = request.header("sec-fetch-mode");
  return reads(request) && mode != nullptr && *mode == "navigate";
}

std::string refused_page(const std::string& whose) {
  return "cross_site: a page of " + whose +
         " may not read or change anything here; open the dashboard of a member, add the page's "
         "origin to listen.origins, or use a client that is not a browser";
}

}  // namespace

OriginPolicy::OriginPolicy(const Config& config, LookUp look_up)
    : config_(config),
      members_(config.members),
      look_up_(std::move(look_up)),
      origins_(config.advertise.urls()) {
  for (const Member& member : config.members) {
    names_.push_back(plain(member.api.host));
    names_.push_back(plain(member.peer.host));
  }
  for (const std::string& name : config.names) names_.push_back(plain(name));
  for (const std::string& origin : origins_)
    names_.push_back(site_of(origin.substr(origin.find("://") + 3), "").host);
}

OriginPolicy::Verdict OriginPolicy::judge(const net::HttpRequest& request, Caller caller) {
  const bool monitor = caller == Caller::monitor || caller == Caller::scraper;
  const auto* host = request.header("host");
  // Pages cannot set a header that begins like this one, so it is none of theirs that asks.
  const bool surely_no_page = request.header("sec-lockstep-client") != nullptr;
  if (host != nullptr && !host->empty() && !monitor && !surely_no_page && *host != last_host_) {
    const std::string name = site_of(*host, "").host;
    if (!is_called(name))
      return {.refusal = "host: no member is called " + name +
                         "; use an IP address, or add the name to listen.names on every member",
              .unknown_host = true};
    last_host_ = *host;
  }
  // Admin calls have a token, which no page of others knows.
  const bool admin = caller == Caller::admin;
  if (const auto* origin = request.header("origin")) {
    if (is_one_of(*origin, config_.origins)) return {"", true, true};
    if (admin || is_ours(*origin, request)) return {"", true};
    return monitor ? Verdict{} : Verdict{refused_page(*origin)};
  }
  const auto* site = request.header("sec-fetch-site");
  const bool others = site != nullptr && *site == "cross-site";
  if (!others || admin || monitor || is_followed_link(request)) return {};
  return {refused_page("another site")};
}

// "node-1:7001", "[::1]:7001", "node-1".
OriginPolicy::Site OriginPolicy::site_of(std::string_view authority, std::string_view usual_port) {
  const std::size_t colon = authority.rfind(':');
  const bool has_port = colon != std::string_view::npos && !authority.ends_with(']');
  return {plain(authority.substr(0, has_port ? colon : authority.size())),
          std::string(has_port ? authority.substr(colon + 1) : usual_port)};
}

bool OriginPolicy::is_called(const std::string& host) const {
  return is_address(host) || host == "localhost" || is_one_of(host, names_) ||
         is_one_of("*", names_);
}

// The page of this member, by whatever name it was opened, or of another one.
bool OriginPolicy::is_ours(const std::string& origin, const net::HttpRequest& request) {
  if (is_one_of(origin, origins_)) return true;
  const std::size_t end = origin.find("://");
  if (end == std::string::npos) return false;  // "null": a page that says nothing of itself
  const std::string_view usual_port = origin.compare(0, end, "https") == 0 ? "443" : "80";
  const Site page = site_of(std::string_view(origin).substr(end + 3), usual_port);
  const auto* host = request.header("host");
  if (host != nullptr && page == site_of(*host, usual_port)) return true;
  const auto& members = members_;
  const auto at_that_port = [&](const Member& member) {
    return page.port == std::to_string(member.api.port);
  };
  return std::any_of(members.begin(), members.end(),
                     [&](const Member& member) {
                       return at_that_port(member) &&
                              (page.host == plain(member.api.host) || page.host == "localhost" ||
                               is_one_of(page.host, config_.names));
                     }) ||
         std::any_of(members.begin(), members.end(), [&](const Member& member) {
           return at_that_port(member) && lives_at(member, page.host);
         });
}

// Whether a member that is listed by a name has that IP address.
bool OriginPolicy::lives_at(const Member& member, const std::string& address) {
  const std::string& name = member.api.host;
  if (!is_address(address) || is_address(name)) return false;
  const auto known = machines_.find(name);
  if (known != machines_.end() && known->second.contains(address)) return true;
  // Refused this time; a dashboard asks again a second later.
  look_up_(name, [this, name](std::set<std::string> found) { machines_[name] = std::move(found); });
  return false;
}

OriginPolicy::LookUp look_up_with(net::asio::io_context& io) {
  const auto under_way = std::make_shared<std::set<std::string>>();
  return [&io, under_way](const std::string& name, OriginPolicy::Found found) {
    if (!under_way->insert(name).second) return;
    net::NameLookup(io).start(
        name, 0,
        [weak = std::weak_ptr(under_way), name, found = std::move(found)](
            const net::ErrorCode& error, const net::NameLookup::Endpoints& results) {
          const auto names = weak.lock();
          if (!names) return;
          names->erase(name);
          std::set<std::string> addresses;
          for (const auto& result : results) addresses.insert(result.address().to_string());
          if (!error) found(std::move(addresses));
        });
  };
}

}  // namespace lockstep::node
