#include "node/membership/join.hpp"

#include <fmt/format.h>

#include <optional>
#include <utility>

#include "net/http/client.hpp"
#include "net/storage/folder.hpp"
#include "node/config/json.hpp"
#include "node/config/parse.hpp"

namespace lockstep::node {
namespace {

constexpr Duration join_patience = seconds(2);

struct Listing {
  Joined joined;
  std::string cluster_id;
  bool has_self = false;
};

// Of an answer to GET /v1/members; nothing where it is none, or its log names nobody.
std::optional<Listing> listing_in(const std::string& text, NodeId self) {
  try {
    const Json json = Json::parse(text);
    Listing listing{{json.at("cluster").get<std::string>(), ""},
                    json.at("cluster_id").get<std::string>()};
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

net::HttpResult ask_for_members(const Address& at) {
  net::asio::io_context io;
  net::HttpClient client(io, at.host, at.port);
  net::HttpResult answer;
  client.call({.target = "/v1/members"}, join_patience, [&](net::HttpResult result) {
    answer = std::move(result);
    io.stop();
  });
  io.run();
  return answer;
}

}  // namespace

Joined join(const Config& config) {
  net::Files& files = net::real_files();
  const std::string path = config.data + "/joined", at = to_text(*config.join);
  std::optional<Listing> kept;
  if (files.exists(path)) {
    const auto file = files.open(path);
    kept = listing_in(file->read(0, file->size()), config.id);
  }
  const net::HttpResult answer = ask_for_members(*config.join);
  const auto told = listing_in(answer.body, config.id);
  const bool is_news = told && told->has_self &&
                       (!kept || (kept->cluster_id == told->cluster_id &&
                                  kept->joined.members != told->joined.members));
  if (kept && !is_news) return kept->joined;
  if (answer.status == 0)
    throw NobodyToJoin(
        fmt::format("join: {}: {}; name the API address of a member that runs", at, answer.error));
  if (!told)
    throw ConfigError(
        fmt::format("join: {} tells of no cluster that takes members (status {}); name the address "
                    "that lockstepctl members add printed",
                    at, answer.status));
  if (!told->has_self)
    throw ConfigError(
        fmt::format("join: the cluster at {0} has no member {1}; say lockstepctl members add "
                    "{1}=PEER/API first",
                    at, config.id.value()));
  files.make_folder(config.data);
  net::storage::replace_file(files, config.data, "joined", answer.body);
  return told->joined;
}

}  // namespace lockstep::node
