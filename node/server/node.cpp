#include "node/server/node.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <signal.h>
#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <ctime>
#include <exception>
#include <fstream>
#include <utility>

#include "net/address.hpp"
#include "net/storage/folder.hpp"
#include "node/config/exposure.hpp"
#include "node/config/keys.hpp"
#include "node/config/notify.hpp"
#include "node/crypto/certificates.hpp"
#include "node/store/memory_limits.hpp"
#include "node/system/version.hpp"

namespace lockstep::node {
namespace {

// How often the log is asked whether it is time for another segment.
constexpr auto housekeeping_step = std::chrono::seconds(1);
constexpr int exit_second_signal = 130;

net::StorageOptions storage_options(const Config& config) {
  net::StorageOptions options;
  options.folder = config.data;
  options.cluster = config.cluster;
  options.node = config.id;
  options.segment_bytes = config.segment_bytes;
  // Where only this is left no write is taken; one that was taken before is still written.
  options.reserve_bytes = 2 * config.body_bytes + 1024 * 1024;
  return options;
}

net::HttpOptions http_options(const Config& config, const Authenticator& authenticator) {
  net::HttpOptions options;
  const Address at = config.listen_api.value_or(config.self().api);
  options.host = at.host;
  options.port = at.port;
  options.body_bytes = config.body_bytes;
  options.connections = config.connections;
  options.in_flight_bytes = request_allowance(config);
  options.waiting_time = config.request_timeout;
  options.unsent_bytes = std::min(options.unsent_bytes, response_allowance(config));
  options.tls = certificate_for_clients(config);
  options.makes_room = [&authenticator] { return authenticator.is_closed(); };
  return options;
}

// Whoever holds its connections and says nothing gives way.
net::HttpOptions monitor_options(const Address& at) {
  net::HttpOptions options;
  options.host = at.host;
  options.port = at.port;
  options.body_bytes = 1024;
  options.connections = 64;
  options.makes_room = [] { return true; };
  return options;
}

// In the data folder of a member whose cluster was founded by a version that has tokens.
constexpr const char* founded_with_tokens = "founded";

// As nohup leaves it.
bool is_ignored(int signal) {
  struct sigaction now {};
  return sigaction(signal, nullptr, &now) == 0 && now.sa_handler == SIG_IGN;
}

// One that was closed is none any more, and nor is that of a shell that has ended.
bool has_terminal() { return std::ifstream("/dev/tty").is_open(); }

// Long against a sync, short against an election.
Duration patience(const Config& config) {
  return std::min(config.kv.raft.heartbeat / 2, milliseconds(20));
}

}  // namespace

std::optional<net::ServerCertificate> certificate_for_clients(const Config& config) {
  if (!config.https.enabled) return std::nullopt;
  return net::ServerCertificate{config.https.certificate, config.https.key,
                                config.https.client_authority};
}

Node::Node(const Config& config, std::optional<quorum::Keyring> keyring, AsyncLog& log)
    : config_(config),
      log_(log),
      starting_(std::in_place, log),
      io_(BOOST_ASIO_CONCURRENCY_HINT_UNSAFE_IO),  // loop_ lets one thread work at a time
      loop_(io_, patience(config), [this] { return end_of_burst(); }),
      store_(net::real_files(), storage_options(config), log),
      gateway_(std::make_unique<Gateway>(
          io_, config_, static_cast<std::uint64_t>(net::now().ns()) ^ config.id.value(),
          [this](NodeId at, std::uint64_t number, kv::Request&& request) {
            ask_store(at, number, std::move(request));
          })),
      driver_(io_, config_, store_, events_, log,
              [this](NodeId from, std::uint64_t number, kv::Reply&& reply) {
                gateway_->heard(from, number, std::move(reply));
              }),
      services_({io_, config_, driver_.members(), store_, log}, std::move(keyring), driver_),
      leadership_(config.election.mode ? std::make_unique<Leadership>(config_, driver_, *gateway_,
                                                                      services_, events_)
                                       : nullptr),
      coordinator_(io_, config_, driver_, *gateway_, reads_, *services_.find<GroupsService>(), log),
      api_(
          io_, config_, driver_, *gateway_, events_, store_.segments(), services_,
          leadership_.get(), [this](Duration time) { pause_ = time; },
          reads_, [this]() -> auto& { return select_service(); }, log),
      http_(
          io_, http_options(config, api_.authenticator()),
          [this](net::HttpRequest&& request, net::HttpAnswer answer) {
            api_.handle(std::move(request), std::move(answer));
          },
          log),
      signals_(io_, SIGTERM, SIGINT),
      last_call_(io_),
      certificate_watch_(io_) {
  plain_service_.set_successor(coordinator_);
  had_terminal_ = !is_ignored(SIGHUP) && has_terminal();
  signals_.add(SIGHUP);
  api_.use_counters([this] { return http_.counters(); });
  if (config.trace_collector) api_.use_tracing(tracing_.emplace(io_, config_, driver_, log));
  serve_agenda();
  if (!config.listen_monitor) return;
  monitor_.emplace(
      io_, monitor_options(*config.listen_monitor),
      [this](net::HttpRequest&& request, const net::HttpAnswer& answer) {
        api_.handle_monitor(std::move(request), answer);
      },
      log);
}

Node::~Node() {
  {
    const std::lock_guard lock(mutex_);
    ended_ = true;
  }
  wake_.notify_all();
  if (housekeeper_.joinable()) housekeeper_.join();
}

void Node::start() {
  await_signals();
  housekeeper_ = std::thread([this] { prepare_segments(); });
  driver_.start();
  api_.authenticator().start();
  look_at_exposure();
  services_.find<GroupsService>()->reach(driver_.raft().configuration().level);
  services_.start();
  look_at_groups();
  for (const auto& [key, reason] : flaws_in_certificate(config_, std::time(nullptr)))
    log_.warning("TLS between members will fail", {{"key", key}, {"reason", reason}});
  look_at_certificate();
  log_.info("started", {{"version", version_text()},
                        {"api", net::address_text(config_.self().api.host, http_.port())},
                        {"peer_port", driver_.transport().port()},
                        {"entries", driver_.raft().log().last_index()}});
  if (driver_.idle_guard().refused())
    log_.info("not keeping a processor awake, because the kernel refuses SCHED_IDLE");
  starting_.reset();
  tell_systemd("READY=1");
}

// Clusters from before there were tokens go on as they are, for good.
void Node::look_at_exposure() {
  const bool is_founded = net::real_files().exists(config_.data + "/" + founded_with_tokens);
  may_see_founding_ = !is_founded && driver_.began_empty();
  if (api_.authenticator().is_closed() && !config_.tls && !config_.insecure &&
      !is_here(config_.listen_peer.value_or(config_.self().peer)))
    log_.warning(
        "anyone who can reach the peer port can act as a member without a token; set tls.*");
  const std::string exposure = exposure_of(config_, api_.authenticator().is_closed());
  if (exposure.empty()) return;
  if (is_founded || driver_.membership().means_to_found(driver_.raft()))
    throw ConfigError(exposure);
  log_.warning("the API is not protected", {{"reason", exposure}});
}

// The log decides the kind of cluster. Until a new member has the log, its configuration decides.
KeyValueService& Node::select_service() {
  const raft::ClusterId id = driver_.raft().configuration().cluster;
  const bool is_configured = config_.groups.is_on() || config_.groups.is_coordinator;
  return (id != raft::ClusterId() ? is_sharded(id, driver_.replica().store()) : is_configured)
             ? coordinator_
             : plain_service_;
}

// An operation that began before the cluster became sharded continues in the groups, under the same
// session and serial.
void Node::ask_store(NodeId at, std::uint64_t number, kv::Request&& request) {
  const auto* const asked = std::get_if<kv::ClientRequest>(&request);
  if (asked == nullptr || !driver_.replica().store().has_handed_over(asked->operation))
    return driver_.ask(at, number, std::move(request));
  coordinator_.ask_once(at, std::move(request),
                        [this, at, number](std::optional<kv::Reply>&& reply) {
                          if (reply) gateway_->heard(at, number, *std::move(reply));
                        });
}

void Node::look_at_groups() const {
  const raft::ClusterId id = driver_.raft().configuration().cluster;
  const bool wants_groups = config_.groups.is_on();
  if (id != raft::ClusterId()) {
    if (has_groups(id) || services_.find<GroupsService>()->is_founded()) return;
    if (wants_groups && coordinator_.is_restoring())
      log_.info(
          "the restored cluster becomes sharded when it has enough voters, including all in "
          "groups.members; add them, or lower groups.replicas",
          {{"voters_needed", config_.groups.replicas}});
    else if (wants_groups || config_.listen_agenda)
      log_.warning(
          "groups.* and listen.agenda have no effect until the cluster is sharded; run lockstepctl "
          "shard");
  } else if (wants_groups && !has_groups(driver_.membership().new_id(driver_.raft()))) {
    throw ConfigError(
        "groups: this cluster was bootstrapped as one group; remove groups.*, then run lockstepctl "
        "upgrade --finish and lockstepctl shard");
  } else if (config_.listen_agenda && !wants_groups && !config_.groups.is_coordinator &&
             !config_.join) {
    throw ConfigError(
        "listen.agenda: the calendar needs a sharded cluster; set groups.count, and see "
        "docs/tutorials/calendar.md");
  }
}

void Node::serve_agenda() {
  if (!config_.listen_agenda) return;
  const Address& at = *config_.listen_agenda;
  if (!is_here(at) && !config_.https.enabled && !config_.insecure)
    throw ConfigError(
        "listen.agenda: other hosts would send passwords in clear text; set https.certificate with "
        "https.key, or set insecure to true if this is intended");
  net::HttpOptions options = http_options(config_, api_.authenticator());
  options.host = at.host;
  options.port = at.port;
  options.makes_room = [] { return true; };
  agenda_.emplace(io_, config_.agenda, api_.agenda_reach(), log_);
  const auto handle = [this](net::HttpRequest&& request, net::HttpAnswer answer) {
    agenda_->handle(std::move(request), std::move(answer));
  };
  agenda_http_.emplace(io_, options, handle, log_);
}

void Node::note_founding() {
  may_see_founding_ = false;
  if (!driver_.membership().saw_founding()) return;
  try {
    net::storage::replace_file(net::real_files(), config_.data, founded_with_tokens,
                               "by a version that has tokens\n");
  } catch (const net::FileError& error) {
    log_.warning("later starts will only warn where the API is not protected",
                 {{"reason", error.what()}});
  }
}

int Node::run() {
  loop_.run();
  log_.info("stopped");
  return ended_by_;
}

bool Node::end_of_burst() {
  if (pause_ != Duration(0)) {
    std::this_thread::sleep_for(std::chrono::nanoseconds(std::exchange(pause_, {}).ns()));
  }
  log_.set_term(driver_.raft().term().value());
  if (tracing_) tracing_->look();
  driver_.end_of_burst(loop_);
  if (tracing_) tracing_->look();
  services_.end_of_burst();
  if (leadership_) leadership_->end_of_burst();
  coordinator_.end_of_burst();
  api_.end_of_burst();
  if (may_see_founding_ && driver_.raft().configured_at() != raft::LogIndex()) note_founding();
  if (!driver_.leads() && driver_.is_shut_out()) gateway_->give_up();
  driver_.transport().flush();
  if (store_.segments().wants_segment())
    wake_.notify_one();  // a snapshot fills one in less than a step
  const bool more = !loop_.is_away() && store_.has_work();
  if (drained_ && driver_.raft().successor() == nobody && !more &&
      !services_.find<GroupsService>()->hands_over())
    loop_.stop();
  return more;
}

// All of it or nothing.
void Node::reload() {
  try {
    const Config read = read_();
    Config next = config_;
    take_reloadable(next, read);
    if (const auto flaws = flaws_in_certificate(next, std::time(nullptr)); !flaws.empty())
      throw ConfigError(flaws.front().key + ": " + flaws.front().reason);
    const auto for_clients = certificate_for_clients(next);
    if (for_clients) net::check_certificate(*for_clients);
    if (next.tls) driver_.transport().renew_tls(*next.tls);
    if (for_clients) http_.renew_tls(*for_clients);
    if (for_clients && agenda_http_) agenda_http_->renew_tls(*for_clients);
    const auto changed = differences(config_, next);
    take_reloadable(config_, next);
    log_.set_least(config_.log_level);
    look_at_certificate();
    if (const auto later = differences(next, read); !later.empty())
      log_.warning("some configuration changes take effect only after a restart",
                   {{"keys", fmt::format("{}", fmt::join(later, ", "))}});
    log_.info("configuration reloaded", {{"changed", fmt::format("{}", fmt::join(changed, ", "))}});
  } catch (const std::runtime_error& error) {
    log_.error("keeping the current configuration; correct the new one and send SIGHUP again",
               {{"reason", error.what()}});
  }
}

void Node::look_at_certificate() {
  const CertificateEnds ends{certificate_end(config_), https_certificate_end(config_)};
  api_.use_certificate_ends(ends);
  watch_certificates(ends);
}

// Of those that this process has loaded, whatever the files hold by now.
void Node::watch_certificates(const CertificateEnds& ends) {
  if (const std::string soon = ending_soon(ends.for_peers, std::time(nullptr)); !soon.empty())
    log_.warning("the certificate for peers is expiring", {{"reason", soon}});
  if (const std::string soon = ending_soon(ends.for_clients, std::time(nullptr)); !soon.empty())
    log_.warning("the certificate for clients is expiring", {{"reason", soon}});
  certificate_watch_.expires_after(std::chrono::hours(24));
  certificate_watch_.async_wait([this, ends](const net::ErrorCode& error) {
    if (!error) watch_certificates(ends);
  });
}

void Node::await_signals() {
  signals_.async_wait([this](const net::ErrorCode& error, int signal) {
    if (error) return;
    if (signal == SIGHUP && (!had_terminal_ || has_terminal()))
      reload();
    else
      end_by(signal);
    await_signals();
  });
}

// The terminal that closes says so while the node ends as well, and who stops a node that was to
// start again means it to stay down.
void Node::end_by(int signal) {
  const int before = ended_by_;
  if (before != 0 && signal == SIGHUP) return;
  if (before != 0 && before != SIGHUP) _exit(exit_second_signal);
  ended_by_ = signal;
  if (before == 0) shut_down();
}

void Node::shut_down() {
  log_.info("shutting down");
  tell_systemd("STOPPING=1");
  api_.retire();
  if (leadership_) leadership_->retire();
  driver_.lay_down();
  for (const auto& part : services_.services()) part->lay_down();
  serving_ = agenda_http_ ? 2 : 1;
  const auto count = [this] { drained_ = --serving_ == 0; };
  http_.drain(count);
  if (agenda_http_) agenda_http_->drain(count);
  last_call_.expires_after(std::chrono::nanoseconds(drain_time.ns()));
  last_call_.async_wait([this](const net::ErrorCode& error) {
    if (error) return;
    log_.warning("stopping although connections are still open");
    loop_.stop();
  });
}

// A disk that fails here ends the node as it does everywhere: from run().
void Node::prepare_segments() {
  std::unique_lock lock(mutex_);
  while (!ended_) {
    lock.unlock();
    try {
      store_.prepare([this] { driver_.save(); });
      driver_.save();
      driver_.measure_disk();
    } catch (...) {
      net::asio::post(io_,
                      [failure = std::current_exception()] { std::rethrow_exception(failure); });
      return;
    }
    lock.lock();
    if (!ended_) wake_.wait_for(lock, housekeeping_step);
  }
}

}  // namespace lockstep::node
