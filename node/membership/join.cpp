#include "node/membership/join.hpp"

#include <fmt/format.h>

#include <chrono>
#include <cstdlib>
#include <optional>
#include <thread>
#include <utility>

#include "net/http/client.hpp"
#include "net/storage/folder.hpp"
#include "net/true_random.hpp"
#include "node/config/json.hpp"
#include "node/config/parse.hpp"
#include "node/store/groups_bootstrap.hpp"

namespace lockstep::node {
namespace {

constexpr Duration join_patience = seconds(2);
// Of a login, which may meet an election or another newcomer.
constexpr auto login_patience = std::chrono::seconds(10);
constexpr auto between_logins = std::chrono::milliseconds(100);

struct Listing {
  Joined joined;
  std::string cluster_id;
  bool has_self = false;
  bool says_sharded = false;  // older versions do not say
};

// Of an answer to GET /v1/members; nothing where it is none, or its log names nobody.
std::optional<Listing> listing_in(const std::string& text, NodeId self) {
  try {
    const Json json = Json::parse(text);
    Listing listing{{json.at("cluster").get<std::string>(), ""},
                    json.at("cluster_id").get<std::string>()};
    listing.says_sharded = json.value("sharded", false);
    std::string& members = listing.joined.members;
    for (const Json& member : json.at("members")) {
      const auto id = member.at("id").get<std::uint32_t>();
      listing.has_self = listing.has_self || id == self.value();
      members +=
          fmt::format("{}{}={}/{}", members.empty() ? "" : ",", id,
                      member.at("peer").get<std::string>(), member.at("api").get<std::string>());
    }
    return listing;
  } catch (const Json::exception&) {
    return std::nullopt;
  }
}

bool lists_sharded_cluster(const Listing& listing) {
  return listing.says_sharded ||
         has_groups(raft::ClusterId(std::strtoull(listing.cluster_id.c_str(), nullptr, 16)));
}

net::HttpResult call_member(const Config& config, const net::HttpCall& call) {
  net::asio::io_context io;
  net::HttpClient client(io, config.join->host, config.join->port, trust_in_members(config));
  net::HttpResult answer;
  client.call(call, join_patience, [&](net::HttpResult result) {
    answer = std::move(result);
    io.stop();
  });
  io.run();
  return answer;
}

net::HttpResult ask_for_members(const Config& config, const std::string& key) {
  net::HttpCall call{.target = "/v1/members"};
  if (!key.empty()) call.headers.emplace_back("Authorization", "Bearer " + key);
  return call_member(config, call);
}

template <class Holds>
bool holds_soon(Holds holds) {
  const auto end = std::chrono::steady_clock::now() + login_patience;
  while (!holds()) {
    if (std::chrono::steady_clock::now() >= end) return false;
    std::this_thread::sleep_for(between_logins);
  }
  return true;
}

// The key that it is given; none where it votes.
std::string log_in(const Config& config) {
  if (config.admin_token.empty())
    throw ConfigError("join_as: a login needs the cluster's admin.token; set LOCKSTEP_ADMIN_TOKEN");
  const net::HttpCall call{
      .method = "POST",
      .target = "/v1/directory/login",
      .headers = {{"Authorization", "Bearer " + config.admin_token}},
      .body = dumped({{"id", config.id.value()}, {"address", config.join_as}, {"new_key", true}})};
  net::HttpResult answer;
  const bool is_decided = holds_soon([&] {
    answer = call_member(config, call);
    return answer.status != 0 && answer.status < 500;
  });
  const Json said = Json::parse(answer.body, nullptr, false);
  const auto text_at = [&](const char* place) {
    const Json::json_pointer at(place);
    return said.contains(at) && said[at].is_string() ? said[at].get<std::string>() : "";
  };
  if (text_at("/outcome") == "begun" || text_at("/outcome") == "known")
    return text_at("/join/0/key");
  const std::string reason = answer.status == 0 ? answer.error : one_line(text_at("/reason"));
  const std::string sentence = fmt::format(
      "join_as: no login at {}: {}", to_text(*config.join),
      reason.empty() ? "it does not support logins; use a member that runs this version" : reason);
  if (!is_decided)
    throw NobodyToJoin(sentence +
                       "; try again when that member and a majority of the voters are running");
  throw ConfigError(sentence);
}

// A folder logs in once: a member that was removed does not add itself again.
std::string key_of_newcomer(const Config& config) {
  net::Files& files = net::real_files();
  if (const std::string path = config.data + "/join_key"; files.exists(path)) {
    const auto file = files.open(path);
    return file->read(0, file->size());
  }
  files.make_folder(config.data);
  std::string key = log_in(config);
  const bool is_listed = holds_soon([&] {
    const auto told =
        listing_in(ask_for_members(config, key.empty() ? config.admin_token : key).body, config.id);
    return told && told->has_self;
  });
  if (!is_listed)
    throw NobodyToJoin(fmt::format("join_as: {} accepted the login but no longer has it; try again",
                                   to_text(*config.join)));
  net::storage::replace_file(files, config.data, "join_key", key);
  return key;
}

Joined learn_members(const Config& config, const std::string& key) {
  net::Files& files = net::real_files();
  const std::string path = config.data + "/joined", at = to_text(*config.join);
  std::optional<Listing> kept;
  if (files.exists(path)) {
    const auto file = files.open(path);
    kept = listing_in(file->read(0, file->size()), config.id);
  }
  const net::HttpResult answer = ask_for_members(config, key.empty() ? config.admin_token : key);
  const auto told = listing_in(answer.body, config.id);
  const bool is_news = told && told->has_self &&
                       (!kept || (kept->cluster_id == told->cluster_id &&
                                  kept->joined.members != told->joined.members));
  if (kept && !is_news) return kept->joined;
  if (answer.status == 0)
    throw NobodyToJoin(
        fmt::format("join: {}: {}; give the API address of a running member", at, answer.error));
  if (answer.status == 401 || answer.status == 403)
    throw ConfigError(fmt::format(
        "join: {} asks for a token; give the --join_key that lockstepctl members add printed", at));
  if (!told)
    throw ConfigError(
        fmt::format("join: {} did not report a cluster that accepts members (status {}); use the "
                    "address that lockstepctl members add printed",
                    at, answer.status));
  if (!told->has_self)
    throw ConfigError(
        fmt::format("join: the cluster at {0} has no member {1}; run lockstepctl members add "
                    "{1}=PEER/API first, or log in with --join_as PEER/API",
                    at, config.id.value()));
  files.make_folder(config.data);
  net::storage::replace_file(files, config.data, "joined", answer.body);
  return told->joined;
}

}  // namespace

// The members' own authority signs members only, whose certificates need not name their addresses.
std::optional<net::ClientTrust> trust_in_members(const Config& config) {
  const HttpsConfig& https = config.https;
  if (!https.enabled) return std::nullopt;
  if (https.authority.empty() && config.tls)
    return net::ClientTrust{config.tls->authority, https.certificate, https.key, "*"};
  return net::ClientTrust{https.authority, https.certificate, https.key, ""};
}

Joined join(const Config& config) {
  const bool logs_in = !config.join_as.empty() && config.join_key.empty();
  std::string key = logs_in ? key_of_newcomer(config) : "";
  Joined joined = learn_members(config, logs_in ? key : config.join_key);
  joined.key = std::move(key);
  return joined;
}

// Drawn, since several may ask at once.
NodeId id_to_join_with(const Config& config) {
  const std::string at = to_text(config.join.value());
  net::HttpResult answer;
  std::optional<Listing> told;
  const bool is_decided = holds_soon([&] {
    // A member that is still catching up may not know yet that its cluster was converted.
    const auto readiness = call_member(config, {.target = "/readyz"}).status;
    const bool is_catching_up = readiness == 0 || readiness == 503;
    answer = ask_for_members(config, config.admin_token);
    told = listing_in(answer.body, nobody);
    if (told) return lists_sharded_cluster(*told) || !is_catching_up;
    return answer.status == 401 || answer.status == 403;
  });
  if (!is_decided && told)
    throw NobodyToJoin(fmt::format(
        "join: the member at {} is not ready; try again when a majority of the voters are running",
        at));
  if (!is_decided)
    throw NobodyToJoin(fmt::format(
        "join: no cluster answers at {}; give the API address of a running member", at));
  if (!told)
    throw ConfigError(fmt::format("join: {} asks for a token; set LOCKSTEP_ADMIN_TOKEN", at));
  if (!lists_sharded_cluster(*told))
    throw ConfigError(fmt::format(
        "--coordinator: the cluster at {} is not sharded; send requests directly to its members",
        at));
  const std::string members = "," + told->joined.members + ",";
  const std::size_t own = members.find("=" + config.join_as + ",");
  if (own != std::string::npos)
    return NodeId(
        static_cast<std::uint32_t>(std::stoul(members.substr(members.rfind(',', own) + 1))));
  const std::uint64_t first = net::true_random();
  for (std::uint64_t n = 0; n < 500; ++n) {
    const auto id = static_cast<std::uint32_t>(501 + (first % 500 + n) % 500);
    if (members.find(fmt::format(",{}=", id)) == std::string::npos) return NodeId(id);
  }
  throw ConfigError(
      "--coordinator: the cluster already has 500 coordinators; remove unused ones with "
      "lockstepctl members remove");
}

}  // namespace lockstep::node
