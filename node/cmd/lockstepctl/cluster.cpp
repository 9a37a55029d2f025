#include "node/cmd/lockstepctl/cluster.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <nlohmann/json.hpp>
#include <set>
#include <utility>

#include "clients/cpp/member_list.hpp"
#include "clients/cpp/reason.hpp"
#include "node/cmd/lockstepctl/everybody.hpp"
#include "node/cmd/lockstepctl/exit_codes.hpp"

namespace lockstep::ctl {
namespace {

using Json = nlohmann::json;

// How long servers that have not answered are waited for once one has: theirs may be the address
// that works from here.
constexpr Duration patience = milliseconds(100);

Status::Leaders read_leaders(const Json& json) {
  Status::Leaders leaders{
      {}, json.at("leads") == "all", json.at("one").get<bool>(), json.value("why", "")};
  for (const char* office : {"election", "store", "messages"}) {
    if (const auto id = json.find(office); id != json.end())
      leaders.offices.emplace_back(office, id->is_null() ? 0 : id->get<std::uint32_t>());
  }
  return leaders;
}

std::optional<Status> read_status(const Json& json) {
  Status status;
  status.id = json.at("id").get<std::uint32_t>();
  status.cluster = json.at("cluster").get<std::string>();
  status.role = json.at("role").get<std::string>();
  status.term = json.at("term").get<std::uint64_t>();
  if (!json.at("leader").is_null()) status.leader = json.at("leader").get<std::uint32_t>();
  status.has_left = json.value("left", false);
  if (json.contains("leaders")) status.leaders = read_leaders(json.at("leaders"));
  const Json& log = json.at("log");
  status.last = log.at("last").get<std::uint64_t>();
  status.commit = log.at("commit").get<std::uint64_t>();
  status.applied = log.at("applied").get<std::uint64_t>();
  status.uptime_seconds = json.at("uptime_seconds").get<double>();
  status.sync_p99_ms = json.at("disk").at("sync_p99_ms").get<double>();
  for (const Json& member : json.at("members")) {
    status.members.push_back(
        {member.at("id").get<std::uint32_t>(), member.at("api").get<std::string>()});
    if (member.value("connected", false)) ++status.connected;
  }
  const auto is_self = [&](const Status::Member& member) { return member.id == status.id; };
  if (std::none_of(status.members.begin(), status.members.end(), is_self)) return std::nullopt;
  return status;
}

[[noreturn]] void nobody_answers(const std::vector<Place>& places,
                                 const std::vector<Answer>& answers) {
  std::string why =
      "no server answers; is lockstepd running, and are these its API addresses "
      "(--servers or LOCKSTEP_SERVERS)?";
  for (std::size_t i = 0; i < places.size(); ++i) {
    why += fmt::format("\n  {}: {}", places[i].text(), why_nothing(answers[i]));
  }
  throw Stop(exit_no_server, why);
}

// Whether a member that has not answered may be at a given address that the member list lacks.
bool may_be_unlisted(const std::vector<Place>& places, const std::vector<Answer>& answers) {
  std::optional<node::MemberList> list;
  std::set<NodeId> answered;
  std::vector<Place> silent;
  for (std::size_t i = 0; i < places.size(); ++i) {
    if (answers[i].status == 0) silent.push_back(places[i]);
    if (auto one = node::read_member_list(places[i], answers[i].body)) {
      answered.insert(one->self);
      list = std::move(one);
    }
  }
  return !list || (answered.size() < list->places.size() && !list->has_all(silent));
}

// A server that has answered at `asked`.
struct Responder {
  Place asked;
  Status status;
  node::MemberList list;
};

struct StatusRound {
  std::vector<Responder> responders;
  std::vector<Place> silent;
  std::vector<Answer> answers;
};

StatusRound ask_for_statuses(const Common& common, const std::vector<Place>& places,
                             Duration for_unlisted) {
  std::vector<Question> questions;
  for (const Place& place : places) questions.push_back({.place = place, .target = "/v1/status"});
  StatusRound round;
  round.answers = ask(questions, common.timeout, [&](const std::vector<Answer>& so_far) {
    return may_be_unlisted(places, so_far) ? std::max(patience, for_unlisted) : patience;
  });
  for (std::size_t i = 0; i < places.size(); ++i) {
    const Answer& answer = round.answers[i];
    if (answer.status == 0) round.silent.push_back(places[i]);
    auto status = answer.status == 200 ? parse_status(answer.body) : std::nullopt;
    auto list = node::read_member_list(places[i], answer.body);
    if (status && list)
      round.responders.push_back({places[i], *std::move(status), *std::move(list)});
  }
  return round;
}

void expect_one_cluster(const std::vector<Responder>& responders) {
  const Responder& first = responders.front();
  for (const Responder& one : responders) {
    if (one.status.cluster == first.status.cluster) continue;
    throw Stop(exit_usage, fmt::format("{} belongs to cluster \"{}\" and {} to \"{}\"; name the "
                                       "servers of one cluster",
                                       first.asked.text(), first.status.cluster, one.asked.text(),
                                       one.status.cluster));
  }
}

// A member that was down during its removal does not know of it, but a later log no longer lists
// it.
bool has_left(const Responder& one, const std::vector<Responder>& all) {
  const auto omits_it = [&](const Responder& other) {
    return other.status.leader && other.status.commit > one.status.commit &&
           std::ranges::count(other.status.members, one.status.id, &Status::Member::id) == 0;
  };
  return one.status.has_left || std::ranges::any_of(all, omits_it);
}

// The members that answer at the addresses which a former member knows.
std::vector<Responder> successors_of(const Common& common, const Responder& former) {
  std::vector<Place> places;
  for (const auto& [id, place] : former.list.places) {
    if (id != former.list.self) places.push_back(place);
  }
  std::vector<Responder> found = ask_for_statuses(common, places, Duration()).responders;
  std::erase_if(found, [&](const Responder& one) {
    return one.status.has_left || one.status.cluster != former.status.cluster;
  });
  return found;
}

}  // namespace

std::optional<Status> parse_status(const std::string& json) {
  try {
    auto status = read_status(Json::parse(json));
    if (status) status->json = json;
    return status;
  } catch (const Json::exception&) {
    return std::nullopt;  // which of its parts is wrong is of no use to anyone
  }
}

std::vector<Place> parse_places(const Common& common, const std::string& text) {
  try {
    return node::places_in(text, common.login, node::means_https(common.servers, common.login));
  } catch (const std::invalid_argument& error) {
    throw Stop(exit_usage, error.what());
  }
}

Servers find_servers(const Common& common, Duration for_unlisted) {
  std::vector<Place> places = parse_places(common, common.servers);
  const StatusRound round = ask_for_statuses(common, places, for_unlisted);
  if (round.responders.empty()) nobody_answers(places, round.answers);
  expect_one_cluster(round.responders);

  Servers found;
  std::vector<Responder> current;
  for (const Responder& one : round.responders) {
    if (has_left(one, round.responders))
      found.former.push_back({one.status.id, one.asked, true});
    else
      current.push_back(one);
  }
  if (current.empty()) current = successors_of(common, round.responders.front());
  if (current.empty()) {
    current = round.responders;
    found.former.clear();
  }
  for (const Known& former : found.former) std::erase(places, former.place);

  bool from_outside = false;
  std::map<std::uint32_t, Known> members;
  for (const Responder& one : current) {
    for (const auto& [id, place] : one.list.places)
      members.try_emplace(id.value(), Known{id.value(), place});
    from_outside = from_outside || !one.list.has_all(places);
    if (Known& own = members[one.status.id]; !own.answers)
      own = {one.status.id, one.list.own, true, false, one.status.leader.has_value()};
  }
  for (auto& [id, member] : members) {
    member.from_outside = from_outside;
    found.members.push_back(member);
  }
  for (const Place& place : round.silent) {
    const auto is_there = [&place](const Known& one) { return one.place == place; };
    if (std::ranges::none_of(found.members, is_there)) found.members.push_back({0, place});
  }
  return found;
}

std::vector<Known> discover(const Common& common, Duration for_unlisted) {
  return find_servers(common, for_unlisted).members;
}

std::string reason_in(const Answer& answer) { return node::reason_in(answer.body); }

std::string json_text(const std::string& text) {
  std::string json = Json(text).dump(-1, ' ', false, Json::error_handler_t::replace);
  // JSON allows U+0080 to U+009F, which a terminal would obey.
  for (std::size_t at = 0; (at = json.find('\xC2', at)) != std::string::npos; ++at) {
    if (const unsigned next = static_cast<unsigned char>(json[at + 1]); next < 0xA0)
      json.replace(at, 2, fmt::format("\\u{:04x}", next));
  }
  return json;
}

}  // namespace lockstep::ctl
