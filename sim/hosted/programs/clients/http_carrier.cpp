// The built-in HTTP client. It uses the transport directly, and needs no process.
#include <fmt/format.h>

#include <cerrno>
#include <charconv>

#include "core/text/to_text.hpp"
#include "sim/hosted/programs/clients/carrier.hpp"
#include "sim/hosted/programs/network/transport.hpp"

namespace lockstep::sim::programs {
namespace {

constexpr int most_redirects = 5;
constexpr std::size_t longest_http_reply = 64 << 20;

class HttpCarrier final : public Carrier {
 public:
  HttpCarrier(const ClientContext& context, ClientHost& host)
      : context_(context), templates_(context.settings.http), host_(host) {}

  ~HttpCarrier() override {
    for (const auto& [server, socket] : idle_) host_.transport().close(socket);
  }
  HttpCarrier(const HttpCarrier&) = delete;
  HttpCarrier& operator=(const HttpCarrier&) = delete;

  void begin(const HistoryOperation& operation, ServerPort server) override {
    operation_ = operation;
    server_ = server;
    redirects_ = 0;
    values_ = {{"key", operation.key},
               {"value", operation.value},
               {"expected", operation.expected.value_or("")},
               {"version", "0"},
               {"id", std::to_string(operation.id)},
               {"client", display_name(operation.client)},
               {"node", display_name(server.node)}};
    enter(templates_.contains("setup") && !is_set_up_ ? Stage::setup : first_stage());
  }

  std::optional<ClientResult> advance(Instant /*now*/) override {
    while (template_ != nullptr) {
      if (socket_ == 0) {
        if (const int error = connect(); error < 0) return give_up(error_text(error));
      }
      const long end = exchange_bytes();
      const HttpReply reply = parse_http_reply(received_, end == 0);
      if (reply.state == HttpReply::State::malformed || received_.size() > longest_http_reply)
        return give_up("the reply " + in_quotes(received_) + " is not HTTP, or too long");
      if (reply.state == HttpReply::State::incomplete) {
        if (end == -EAGAIN) break;
        return give_up(error_text(end));
      }
      if (is_reused_) has_kept_alive_ = true;
      release(reply.keeps_connection && end == -EAGAIN);
      if (auto result = template_->redirects(reply) ? follow(reply) : proceed(reply)) {
        template_ = nullptr;
        return result;
      }
    }
    return std::nullopt;
  }

  ClientResult abandon() override {
    return give_up(sent_ > 0 ? "no complete reply within the timeout"
                             : "no connection within the timeout");
  }

 private:
  // Only the last stage can change what the checks see.
  enum class Stage : std::uint8_t { setup, version, operation };

  static std::string error_text(long end) {
    if (end == -ECONNREFUSED) return "connection refused";
    return end == 0 ? "connection closed without a complete reply" : "connection broken";
  }

  [[nodiscard]] const HttpTemplate& own_template() const {
    const bool creates = operation_.is("cas") && !operation_.expected;
    return templates_.at(creates && templates_.contains("cas_absent") ? "cas_absent"
                                                                      : operation_.verb);
  }
  [[nodiscard]] bool compares_versions() const { return own_template().mentions("version"); }
  [[nodiscard]] Stage first_stage() const {
    return compares_versions() ? Stage::version : Stage::operation;
  }

  void enter(Stage stage) {
    stage_ = stage;
    template_ = stage == Stage::operation ? &own_template()
                                          : &templates_.at(stage == Stage::setup ? "setup" : "get");
    compose(template_->target(values_));
  }

  void compose(const std::string& target) {
    const std::string host = ip_text(context_.hosts.ip_of(server_.node));
    request_ = template_->request(fmt::format("{}:{}", host, server_.port), target, values_);
    sent_ = 0;
    received_.clear();
  }

  int connect() {
    Transport& transport = host_.transport();
    is_reused_ = false;
    if (const auto idle = idle_.extract(server_)) {
      const SocketStatus status = transport.status(idle.mapped());
      is_reused_ = status.state == SocketStatus::State::connected && !status.readable;
      socket_ = idle.mapped();
      if (is_reused_) return 0;
      transport.close(socket_);
    }
    socket_ = transport.open(Transport::Protocol::tcp);
    return transport.connect(socket_, {context_.hosts.ip_of(server_.node), server_.port});
  }

  // Returns -EAGAIN while the connection lasts, 0 after its end, or another error. Nothing is sent
  // before the handshake has ended, so that an operation without a connection certainly fails.
  long exchange_bytes() {
    Transport& transport = host_.transport();
    if (sent_ < request_.size() &&
        transport.status(socket_).state == SocketStatus::State::connected) {
      const long count = transport.send(socket_, std::string_view(request_).substr(sent_));
      if (count < 0 && count != -EAGAIN) return count;
      if (count > 0) sent_ += static_cast<std::size_t>(count);
    }
    long count = 1;
    while (count > 0) count = transport.receive(socket_, received_);
    return count;
  }

  void release(bool is_usable) {
    // Simple servers answer one request on a connection, and do not say so.
    const bool answers_once = has_lost_reused_ && !has_kept_alive_;
    if (is_usable && sent_ == request_.size() && !answers_once)
      idle_[server_] = socket_;
    else
      host_.transport().close(socket_);
    socket_ = 0;
  }

  ClientResult give_up(std::string reason) {
    if (is_reused_) has_lost_reused_ = true;
    release(false);
    template_ = nullptr;
    return sent_ > 0 && stage_ == Stage::operation ? ClientResult::unknown(std::move(reason))
                                                   : ClientResult::failed(std::move(reason));
  }

  // "n2:80" or "10.0.0.2". A loopback address is seen from the node that has replied.
  [[nodiscard]] std::optional<ServerPort> server_at(std::string_view authority) const {
    std::uint16_t port = 80;
    if (const std::size_t colon = authority.rfind(':'); colon != std::string_view::npos) {
      if (std::from_chars(authority.begin() + colon + 1, authority.end(), port).ec != std::errc())
        return std::nullopt;
      authority = authority.substr(0, colon);
    }
    if (authority == "localhost" || authority == "0.0.0.0" || authority == "[::1]" ||
        authority.starts_with("127.")) {
      const auto node = context_.hosts.route(server_.node, {loopback_ip, port});
      if (node && !is_client(*node)) return ServerPort{*node, port};
    }
    for (std::uint32_t number = 1; number <= context_.scenario.nodes; ++number) {
      const NodeId node(number);
      if (context_.hosts.ip_named(in_lower_case(authority)) == context_.hosts.ip_of(node) ||
          authority == ip_text(context_.hosts.ip_of(node)))
        return ServerPort{node, port};
    }
    return std::nullopt;
  }

  std::optional<ClientResult> follow(const HttpReply& reply) {
    constexpr std::string_view scheme = "http://";
    if (++redirects_ > most_redirects) return ClientResult::failed("too many redirects");
    const auto header = reply.headers.find("location");
    const std::string location = header == reply.headers.end() ? "" : header->second;
    std::optional<ServerPort> next;
    std::string target = location;
    if (location.starts_with(scheme)) {
      const std::size_t slash = location.find('/', scheme.size());
      next = server_at(std::string_view(location).substr(scheme.size(), slash - scheme.size()));
      target = slash == std::string::npos ? template_->target(values_) : location.substr(slash);
    } else if (location.starts_with('/')) {
      next = server_;
    }
    if (!next) return ClientResult::failed("redirect to " + in_quotes(location) + ", not a node");
    server_ = *next;
    compose(target);
    return std::nullopt;
  }

  // Returns nothing if another request follows.
  std::optional<ClientResult> proceed(const HttpReply& reply) {
    ClientResult result = template_->interpret(reply);
    if (stage_ == Stage::operation) {
      // Another version does not prove another value.
      if (result.is_ok() && !result.swapped && compares_versions())
        return ClientResult::failed("the version has changed");
      return result;
    }
    if (!result.is_ok())
      return ClientResult::failed((stage_ == Stage::setup ? "setup: " : "get: ") + result.reason);
    if (stage_ == Stage::setup) {
      is_set_up_ = true;
      enter(first_stage());
      return std::nullopt;
    }
    const bool exists = !result.value.is_null();
    if ((exists ? std::optional(bare_text(result.value)) : std::nullopt) != operation_.expected)
      return ClientResult();
    const auto version = template_->version->find_in(reply);
    if (exists && !version)
      return ClientResult::failed("the reply lacks " + template_->version->text);
    if (exists) values_["version"] = bare_text(*version);
    enter(Stage::operation);
    return std::nullopt;
  }

  const ClientContext& context_;
  const HttpTemplates& templates_;
  ClientHost& host_;
  std::map<ServerPort, SocketId> idle_;
  bool is_set_up_ = false;
  bool has_kept_alive_ = false, has_lost_reused_ = false;  // on any connection so far

  HistoryOperation operation_;
  PlaceholderValues values_;
  ServerPort server_;
  int redirects_ = 0;
  Stage stage_ = Stage::operation;
  const HttpTemplate* template_ = nullptr;  // null between operations
  SocketId socket_ = 0;
  bool is_reused_ = false;
  std::string request_, received_;
  std::size_t sent_ = 0;
};

}  // namespace

std::unique_ptr<Carrier> make_http_carrier(const ClientContext& context, ClientHost& host) {
  return std::make_unique<HttpCarrier>(context, host);
}

}  // namespace lockstep::sim::programs
