#include "node/services/files/api.hpp"

#include <algorithm>
#include <chrono>
#include <memory>
#include <utility>

#include "core/base/overloaded.hpp"
#include "core/flood/names.hpp"
#include "node/config/value.hpp"
#include "node/services/answers.hpp"
#include "node/services/files/file_body.hpp"
#include "node/services/files/names.hpp"
#include "node/services/parse_unsigned.hpp"

namespace lockstep::node {
namespace {

using answers::failed, answers::refused, answers::unknown;

constexpr std::size_t most_looks = 1024;  // that wait for the reader
constexpr std::uint64_t relayed_piece_bytes = std::uint64_t{2} * 1024 * 1024;

std::optional<net::HttpResponse> refusal_of(const std::string& name) {
  if (!is_utf8(name)) return refused(400, "a file name must be valid UTF-8");
  const auto why = refusal_of_new_name(name);
  return why.empty() ? std::nullopt : std::optional(refused(400, std::string(why)));
}

net::HttpResponse no_room(const FilesDriver& host) {
  return host.is_out_of_room() ? answers::disk_full() : failed("busy");
}

net::HttpResponse logged_out() {
  return refused(409, "this member is logged out; run lockstepctl files login");
}

net::HttpResponse no_folder(const FilesDriver& host) {
  return failed("the shared directory " + host.file_store().folder() +
                " cannot be opened; create or mount it");
}

// Calls `late` after that time, unless the returned function was called before. That function
// returns whether it was in time.
std::function<bool()> deadline_for(net::asio::io_context& io, Duration time,
                                   std::function<void()> late) {
  const auto timer = std::make_shared<net::asio::steady_timer>(io);
  const auto is_over = std::make_shared<bool>(false);
  timer->expires_after(std::chrono::nanoseconds(time.ns()));
  timer->async_wait([is_over, then = std::move(late)](const net::ErrorCode& error) {
    if (!error && !std::exchange(*is_over, true)) then();
  });
  return [timer, is_over] { return !std::exchange(*is_over, true); };
}

}  // namespace

FilesApi::FilesApi(net::asio::io_context& io, const Config& config,
                   const std::vector<Member>& members, FilesDriver& host, net::Log& log)
    : io_(io), config_(config), members_(members), host_(host), log_(log), indexer_(io, host, log) {
  host_.on_change([this](const std::string& name) { indexer_.again(name); },
                  [this] { offer_folder(); });
}

void FilesApi::start() {
  std::vector<std::string> names;
  for (const flood::Fetching& each : host_.machine().transfers().fetching())
    names.push_back(each.title);
  for (const std::string& name : names) begin_fetch(name, [](const flood::Reply&) {});
  started_ = true;
  offer_folder();
}

std::optional<net::HttpResponse> FilesApi::not_started() const {
  return host_.is_started() ? std::nullopt : std::optional(failed(host_.problem()));
}

// Does the job on the reader's thread. If the disk hangs, the request fails and `then` is not
// called.
void FilesApi::look(const Respond& answer, std::function<void()> job,
                    const std::function<void()>& then) {
  const auto stalled = [this, answer] {
    answer(failed("the disk does not respond; check the disk of " + host_.file_store().folder()));
  };
  if (host_.reader().delay() > FilesDriver::stalled_after) return stalled();
  if (host_.reader().waiting() >= most_looks) return answer(failed("busy"));
  host_.reader().give(std::move(job),
                      [then, in_time = deadline_for(io_, FilesDriver::stalled_after, stalled)] {
                        if (in_time()) then();
                      });
}

void FilesApi::allow_subfolders() {
  if (host_.has_subfolders()) return;
  host_.allow_subfolders();
  if (started_) offer_folder();
}

void FilesApi::offer_folder() {
  if (indexer_.is_crowded()) return;  // the next run looks at everything
  indexer_.run(true, [this](const Indexer::Outcome& outcome) {
    log_.info("indexed the shared directory", {{"folder", host_.file_store().folder()},
                                               {"files", host_.machine().index().size()},
                                               {"skipped", outcome.skipped.size()}});
  });
}

void FilesApi::log_in(const net::HttpRequest& request, const Respond& answer) {
  if (auto no = not_started()) return answer(std::move(*no));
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
  if (auto no = not_started()) return answer(std::move(*no));
  host_.order(flood::LogOut{});
  answer({200, "application/json", directory_json(), {}});
}

void FilesApi::index(const Respond& answer) {
  if (auto no = not_started()) return answer(std::move(*no));
  if (indexer_.is_crowded()) return answer(failed("busy"));
  if (host_.reader().delay() > FilesDriver::stalled_after) return answer(failed(host_.problem()));
  indexer_.run(false, [this, answer](const Indexer::Outcome& outcome) {
    if (!outcome.has_folder) return answer(no_folder(host_));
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
  if (auto no = not_started()) return answer(std::move(*no));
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
  if (auto no = not_started()) return answer(std::move(*no));
  if (auto no = refusal_of(name)) return answer(std::move(*no));
  if (under_way_.contains(name)) return fetch_now(name, answer);
  struct Place {
    bool has_folder = false;
    std::optional<FileStamp> stamp;
    std::string in_the_way;
  };
  const auto place = std::make_shared<Place>();
  const FileStore& store = host_.file_store();
  const auto inspect = [&store, name, place] {
    *place = {store.root() != nullptr, store.stamp_at(name), store.in_the_way_of(name)};
  };
  const std::uint64_t finished = host_.counts().finished;
  look(answer, inspect, [this, name, place, finished, answer] {
    if (!place->has_folder) return answer(no_folder(host_));
    const flood::Listing* const listing = host_.machine().index().find(name);
    // An offered file that was deleted is fetched again.
    if (listing != nullptr && !place->stamp && finished == host_.counts().finished)
      host_.order(flood::Unshare{name});
    if (host_.machine().index().find(name) != nullptr || under_way_.contains(name))
      return fetch_now(name, answer);
    if (is_logged_out()) return answer(logged_out());
    if (flood::is_in_subfolder(name) && !host_.has_subfolders())
      return answer(refused(409, FilesDriver::no_subfolders));
    if (place->stamp)
      return answer(refused(409,
                            "the file is already in the shared directory but is not indexed; run "
                            "lockstepctl files index"));
    if (!place->in_the_way.empty())
      return answer(
          refused(409, place->in_the_way + " in the shared directory is in the way; move it"));
    fetch_now(name, answer);
  });
}

void FilesApi::fetch_now(const std::string& name, const Respond& answer) {
  const auto begun = answers::json(202, {{"outcome", "begun"}, {"name", name}});
  if (under_way_.contains(name)) return answer(begun);
  const bool is_here = host_.machine().index().find(name) != nullptr;
  if (!host_.has_room() || (host_.is_out_of_room() && !is_here)) return answer(no_room(host_));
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
  host_.ask(flood::Fetch{name}, [this, name, calling, &at_once](flood::Reply&& reply) {
    *calling ? at_once(reply) : ended(name, reply);
  });
  *calling = false;
  for (const flood::Fetching& each : host_.machine().transfers().fetching()) {
    if (each.title == name) under_way_.try_emplace(name, UnderWay{net::now(), each.kept});
  }
}

// Answered when the partial file is gone and the log says so. A full disk does not prevent it.
void FilesApi::cancel(const std::string& name, const Respond& answer) {
  if (auto no = not_started()) return answer(std::move(*no));
  if (auto no = refusal_of(name)) return answer(std::move(*no));
  if (!under_way_.contains(name))
    return answer(refused(404, "no fetch of that name is in progress; see GET /v1/fetches"));
  const auto in_time = deadline_for(io_, FilesDriver::stalled_after * 2, [answer] {
    answer(unknown("the fetch has stopped, but the disk has not confirmed that; check the disk"));
  });
  host_.ask(flood::Unshare{name}, [name, answer, in_time](flood::Reply&& reply) {
    if (!in_time()) return;
    if (const auto* no = std::get_if<flood::Refused>(&reply)) return answer(refused(409, no->why));
    answer(answers::json(200, {{"outcome", "done"}, {"name", name}}));
  });
}

void FilesApi::ended(const std::string& name, const flood::Reply& reply) {
  const auto begun = under_way_.extract(name);
  FilesDriver::Outcome outcome = host_.take_outcome(name);
  Ended end{name, "done", std::move(outcome.failure), 0, 0, std::move(outcome.senders)};
  if (!begun.empty()) end.seconds = (net::now() - begun.mapped().begun).seconds();
  const auto* no = std::get_if<flood::Refused>(&reply);
  if (no != nullptr && end.reason.empty()) end.reason = no->why;
  if (end.reason == flood::Refused::cancelled) {
    end.outcome = "cancelled";
    log_.info("download cancelled", {{"name", name}});
  } else if (!end.reason.empty()) {
    end.outcome = "failed";
    ++failed_fetches_;
    log_.info("download failed", {{"name", name}, {"reason", end.reason}});
  } else if (const auto here = host_.machine().index().find(flood::By::name, name, 1);
             !here.empty()) {
    end.size = here.front().size;
  }
  if (ended_.size() >= most_ended) ended_.pop_front();
  ended_.push_back(std::move(end));
}

void FilesApi::content(const std::string& name, const Respond& answer,
                       std::optional<std::uint64_t> from) {
  if (auto no = not_started()) return answer(std::move(*no));
  if (auto no = refusal_of(name)) return answer(std::move(*no));
  const auto meant = host_.machine().index().find(flood::By::name, name, 2);
  if (meant.empty()) return answer(refused(404, "no file of that name is offered here"));
  const flood::Listing& listing = meant.front();
  if (listing.title != name && meant.size() > 1)
    return answer(
        refused(409, "that may be " + listing.title + " or " + meant.back().title + "; say which"));
  const auto found = std::make_shared<std::pair<OpenFile, std::optional<FileStamp>>>();
  const auto open = [&store = host_.file_store(), title = listing.title, found] {
    found->first = store.open(title);
    if (found->first) found->second = FileStore::stamp_of(*found->first);
  };
  look(answer, open, [this, listing, found, answer, from] {
    const auto& [file, stamp] = *found;
    if (!host_.is_as_hashed(listing, stamp)) return answer(failed("changed"));  // indexed again
    net::HttpResponse response{200, "application/octet-stream", "", {}};
    response.headers.emplace_back("ETag", "\"" + listing.file.hash.hex() + "\"");
    const std::uint64_t size = stamp.value().size, begin = std::min(from.value_or(0), size);
    const std::uint64_t end = from ? std::min(begin + relayed_piece_bytes, size) : size;
    if (from) response.headers.emplace_back(size_header, std::to_string(size));
    response.rest = std::make_shared<FileBody>(file, stamp.value(), host_.reader(), begin, end);
    answer(std::move(response));
  });
}

}  // namespace lockstep::node
