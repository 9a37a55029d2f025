#include "node/services/files/api.hpp"

#include <memory>

#include "core/base/overloaded.hpp"
#include "core/flood/names.hpp"
#include "node/config/value.hpp"
#include "node/services/answers.hpp"
#include "node/services/files/file_body.hpp"
#include "node/services/parse_unsigned.hpp"

namespace lockstep::node {
namespace {

using answers::failed, answers::refused, answers::unknown;

constexpr Duration longest_fetch = seconds(365LL * 24 * 3600);

std::optional<net::HttpResponse> refusal_of(const std::string& name) {
  if (!is_utf8(name)) return refused(400, "a file name must be valid UTF-8");
  const auto why = flood::refusal_of_name(name);
  return why.empty() ? std::nullopt : std::optional(refused(400, std::string(why)));
}

net::HttpResponse no_room(const FilesDriver& host) {
  return host.is_full() ? answers::disk_full() : failed("busy");
}

net::HttpResponse logged_out() {
  return refused(409, "this member is logged out; run lockstepctl files login");
}

}  // namespace

FilesApi::FilesApi(net::asio::io_context& io, const Config& config,
                   const std::vector<Member>& members, FilesDriver& host, net::Log& log)
    : config_(config), members_(members), host_(host), log_(log), indexer_(io, host, log) {
  host_.on_change([this](const std::string& name) { indexer_.again(name); });
}

void FilesApi::start() {
  std::vector<std::string> names;
  for (const flood::Fetching& each : host_.machine().transfers().fetching())
    names.push_back(each.title);
  for (const std::string& name : names) {
    if (host_.has_room()) begin_fetch(name, [](const flood::Reply&) {});
  }
  started_ = true;
  offer_folder();
}

void FilesApi::allow_subfolders() {
  if (host_.has_subfolders()) return;
  host_.allow_subfolders();
  if (started_) offer_folder();
}

void FilesApi::offer_folder() {
  indexer_.run(true, [this](const Indexer::Outcome& outcome) {
    log_.info("indexed the shared directory", {{"folder", host_.file_store().folder()},
                                               {"files", host_.machine().index().size()},
                                               {"skipped", outcome.skipped.size()}});
  });
}

void FilesApi::log_in(const net::HttpRequest& request, const Respond& answer) {
  NodeId peer = nobody;
  if (const auto* text = request.parameter("peer")) {
    const auto number = parse_unsigned(*text);
    const auto is_it = [&](const Member& member) { return number == member.id.value(); };
    if (std::none_of(members_.begin(), members_.end(), is_it) || *number == config_.id.value())
      return answer(refused(400, "peer must be the ID of another member"));
    peer = NodeId(static_cast<std::uint32_t>(*number));
  }
  if (!host_.has_room()) return answer(no_room(host_));
  host_.ask(flood::LogIn{peer}, seconds(5), [this, answer](auto&&) {
    answer({200, "application/json", directory_json(), {}});
  });
}

void FilesApi::log_out(const Respond& answer) {
  host_.order(flood::LogOut{});
  answer({200, "application/json", directory_json(), {}});
}

void FilesApi::index(const Respond& answer) {
  if (indexer_.is_crowded()) return answer(failed("busy"));
  indexer_.run(false, [this, answer](const Indexer::Outcome& outcome) {
    if (outcome.full) return answer(no_room(host_));
    Json skipped = Json::array();
    for (const auto& [name, why] : outcome.skipped)
      skipped.push_back({{"name", name}, {"reason", why}});
    answer(answers::json(200, {{"outcome", "done"},
                               {"files", host_.machine().index().size()},
                               {"added", outcome.added},
                               {"removed", outcome.removed},
                               {"skipped", std::move(skipped)},
                               {"hashed_bytes", outcome.hashed_bytes}}));
  });
}

void FilesApi::hear(const flood::Notice& notice) {
  const auto* later = std::get_if<flood::FoundLater>(&notice);
  const auto* end = std::get_if<flood::SearchEnded>(&notice);
  if (later == nullptr && end == nullptr) return;
  for (Heard& heard : heard_) {
    if (later != nullptr && later->query == heard.query) heard.sources.push_back(later->source);
    if (end != nullptr && end->query == heard.query) heard.listening = false;
  }
}

net::HttpResponse FilesApi::heard_since(const std::string& query) const {
  const auto number = parse_unsigned(query);
  for (const Heard& heard : heard_) {
    if (number == heard.query.value()) return answers::json(200, search_json(heard));
  }
  return refused(404, "that query is not among this member's last " + std::to_string(most_heard) +
                          "; search again");
}

void FilesApi::search(const net::HttpRequest& request, const Respond& answer) {
  if (const auto* query = request.parameter("query")) return answer(heard_since(*query));
  if (is_logged_out()) return answer(logged_out());
  const auto* name = request.parameter("name");
  const auto* words = request.parameter("words");
  const auto* ttl = request.parameter("ttl");
  const auto* everywhere = request.parameter("everywhere");
  if ((name == nullptr) == (words == nullptr))
    return answer(refused(400, "search for name=… or for words=…"));
  const auto hops = ttl == nullptr ? std::optional<std::uint64_t>(0) : parse_unsigned(*ttl);
  const std::uint64_t most = config_.files.machine.search.max_ttl;
  if (!hops || *hops > most || (ttl != nullptr && *hops == 0))
    return answer(refused(400, "ttl must be from 1 to " + std::to_string(most)));
  if (!host_.has_room()) return answer(no_room(host_));
  flood::Search search;
  search.text = name != nullptr ? *name : *words;
  search.by = name != nullptr ? flood::By::name : flood::By::words;
  search.ttl = static_cast<std::uint8_t>(*hops);
  search.everywhere = everywhere != nullptr && *everywhere != "0";
  ++searches_;
  // It may have to wait for those before it.
  const Duration patience = config_.files.machine.search.answers_within * 10 + seconds(5);
  host_.ask(std::move(search), patience, [this, answer](std::optional<flood::Reply>&& reply) {
    if (!reply) return answer(unknown("timed_out"));
    if (const auto* no = std::get_if<flood::Refused>(&*reply))
      return answer(no->busy ? failed("busy") : refused(400, no->why));
    auto& found = std::get<flood::Found>(*reply);
    if (!found.sources.empty()) ++found_;
    Heard heard{found.listening, std::move(found.sources), found.listening != flood::QueryId()};
    answer(answers::json(200, search_json(heard)));
    if (heard.listening) heard_.push_back(std::move(heard));
    if (heard_.size() > most_heard) heard_.pop_front();
  });
}

void FilesApi::fetch(const std::string& name, const Respond& answer) {
  if (auto no = refusal_of(name)) return answer(std::move(*no));
  if (!host_.has_room()) return answer(no_room(host_));
  const auto begun = answers::json(202, {{"outcome", "begun"}, {"name", name}});
  if (under_way_.contains(name)) return answer(begun);
  if (host_.machine().index().find(name) == nullptr) {
    if (is_logged_out()) return answer(logged_out());
    if (flood::is_in_subfolder(name) && !host_.has_subfolders())
      return answer(refused(409, FilesDriver::no_subfolders));
    if (host_.file_store().open(name))
      return answer(refused(409,
                            "the file is already in the shared directory but is not indexed; run "
                            "lockstepctl files index"));
    if (const std::string other = host_.file_store().in_the_way_of(name); !other.empty())
      return answer(refused(409, other + " in the shared directory is in the way; move it"));
  }
  bool answered = false;
  begin_fetch(name, [&](const flood::Reply& reply) {
    answered = true;
    if (const auto* no = std::get_if<flood::Refused>(&reply))
      return answer(no->busy ? failed("busy") : refused(409, no->why));
    answer(answers::json(200, {{"outcome", "done"}, {"name", name}}));
  });
  if (answered) return;
  under_way_.try_emplace(name, UnderWay{net::now(), 0});  // where it is queued
  answer(begun);
}

// `at_once`: called where the reply is there before this returns, and then nothing is under way.
void FilesApi::begin_fetch(const std::string& name,
                           const std::function<void(const flood::Reply&)>& at_once) {
  const auto calling = std::make_shared<bool>(true);
  host_.ask(flood::Fetch{name}, longest_fetch,
            [this, name, calling, &at_once](std::optional<flood::Reply>&& reply) {
              *calling ? at_once(reply.value()) : ended(name, reply);
            });
  *calling = false;
  for (const flood::Fetching& each : host_.machine().transfers().fetching()) {
    if (each.title == name) under_way_.try_emplace(name, UnderWay{net::now(), each.kept});
  }
}

void FilesApi::ended(const std::string& name, const std::optional<flood::Reply>& reply) {
  const auto begun = under_way_.extract(name);
  Ended end{name, "done", "", 0, 0, host_.take_senders(name)};
  if (!begun.empty()) end.seconds = (net::now() - begun.mapped().begun).seconds();
  const auto here = host_.machine().index().find(flood::By::name, name, 1);
  if (const auto* no = reply ? std::get_if<flood::Refused>(&*reply) : nullptr) {
    end.reason = no->why;
  } else if (here.empty() || !host_.file_store().open(here.front().title)) {
    end.reason =
        "the file cannot be saved under that name; its directory must belong to this user and be "
        "on the same file system as the shared directory";
  } else {
    end.size = here.front().size;
  }
  if (!end.reason.empty()) {
    end.outcome = "failed";
    ++failed_fetches_;
    log_.info("download failed", {{"name", name}, {"reason", end.reason}});
  }
  if (ended_.size() >= most_ended) ended_.pop_front();
  ended_.push_back(std::move(end));
}

net::HttpResponse FilesApi::content(const std::string& name) const {
  if (auto no = refusal_of(name)) return std::move(*no);
  const auto meant = host_.machine().index().find(flood::By::name, name, 2);
  if (meant.empty()) return refused(404, "no file of that name is offered here");
  const flood::Listing* const listing = &meant.front();
  if (listing->title != name && meant.size() > 1)
    return refused(409,
                   "that may be " + listing->title + " or " + meant.back().title + "; say which");
  OpenFile file = host_.file_store().open(listing->title);
  if (!host_.is_as_hashed(*listing, file)) return failed("changed");  // and is indexed again
  net::HttpResponse response{200, "application/octet-stream", "", {}};
  response.headers.emplace_back("ETag", "\"" + listing->file.hash.hex() + "\"");
  response.rest = std::make_shared<FileBody>(std::move(file), listing->size);
  return response;
}

}  // namespace lockstep::node
