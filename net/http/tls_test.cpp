#include "net/http/tls.hpp"

#include <doctest/doctest.h>

#include "net/http/client_for_tests.hpp"
#include "net/transport/certificates_for_tests.hpp"

namespace lockstep::net::testing {
namespace {

bool says(const std::string& text, std::string_view part) {
  return text.find(part) != std::string::npos;
}

struct Papers {
  Certificates files;
  Certificates::Made ours = files.authority("ours");
  Certificates::Made theirs = files.authority("theirs");
  TlsFiles served = files.node("served", "node-1", ours, ours, "localhost,IP:127.0.0.1");
  TlsFiles foreign = files.node("foreign", "node-2", theirs, theirs, "elsewhere.test");
  ClientTrust trust{.authority = served.authority};

  [[nodiscard]] HttpOptions https(HttpOptions options = {}) const {
    options.tls = {.certificate = served.certificate, .key = served.key};
    return options;
  }
};

HttpResult ask_once(const TestServer& server, const ClientTrust& trust) {
  return Caller(server.port, "127.0.0.1", trust).ask({.target = "/a"});
}

template <class Act>
std::string complaint(Act act) {
  try {
    act();
  } catch (const std::runtime_error& error) {
    return error.what();
  }
  return "none";
}

TEST_CASE_FIXTURE(Papers, "small and large requests and answers go over one HTTPS connection") {
  TestServer server(https());
  Caller caller(server.port, "127.0.0.1", trust);
  CHECK(caller.ask({.target = "/a"}).body == "GET /a");
  CHECK(caller.ask({.target = "/later"}).body == "GET /later");
  const std::string large(1024 * 1024, 'y');
  CHECK((caller.ask({.method = "PUT", .target = "/a", .body = large}).body == "PUT /a\n" + large));
  CHECK(caller.ask({.target = "/big"}).body.size() == std::size_t{32} << 20);
  CHECK(caller.ask({.target = "/pour"}).body.size() == std::size_t{32} << 20);
  CHECK(server.counters().accepted == 1);
  CHECK(caller.ask({.method = "PUT", .target = "/a", .body = large + large}).status == 413);
}

TEST_CASE_FIXTURE(Papers, "a server is believed only under its authority and its name") {
  TestServer server(https());
  CHECK(Caller(server.port, "localhost", trust).ask({}).status == 200);
  for (const std::string& authority : {foreign.authority, std::string()}) {
    const HttpResult result = ask_once(server, {.authority = authority});
    CHECK(result.untrusted);
    CHECK(result.not_sent);
    CHECK(says(result.error, "unable to get local issuer certificate"));
  }
  CHECK(says(ask_once(server, {.authority = served.authority, .name = "other.test"}).error,
             "hostname mismatch"));
  CHECK(server.counters().requests == 1);

  server.on_io([&] { server.server->renew_tls({foreign.certificate, foreign.key}); });
  CHECK(says(ask_once(server, {.authority = foreign.authority}).error, "IP address mismatch"));
  CHECK(ask_once(server, {.authority = foreign.authority, .name = "elsewhere.test"}).status == 200);
  CHECK(ask_once(server, {.authority = foreign.authority, .name = "*"}).status == 200);
  CHECK(ask_once(server, {.authority = served.authority, .name = "*"}).untrusted);
  CHECK(says(complaint([] { check_trust({.name = "*"}); }), "name an authority"));
}

TEST_CASE_FIXTURE(Papers, "a server that wants a certificate takes only one of its authority") {
  HttpOptions options = https();
  options.tls->client_authority = foreign.authority;
  TestServer server(options);
  const HttpResult without = ask_once(server, trust);
  CHECK(without.untrusted);
  CHECK(without.not_sent);
  CHECK(says(without.error, "certificate required"));
  CHECK(ask_once(server, {served.authority, served.certificate, served.key}).untrusted);
  CHECK(server.counters().requests == 0);
  CHECK(ask_once(server, {served.authority, foreign.certificate, foreign.key}).status == 200);
}

TEST_CASE_FIXTURE(Papers, "a renewal spares standing connections, and a bad one changes nothing") {
  TestServer server(https());
  Caller standing(server.port, "127.0.0.1", trust);
  CHECK(standing.ask({}).status == 200);
  const auto renew = [&](const ServerCertificate& to) {
    return complaint([&] { server.on_io([&] { server.server->renew_tls(to); }); });
  };
  CHECK(says(renew({foreign.certificate, served.key}), served.key));
  CHECK(ask_once(server, trust).status == 200);
  CHECK(renew({foreign.certificate, foreign.key}) == "none");
  CHECK(ask_once(server, trust).untrusted);
  CHECK(standing.ask({}).status == 200);
}

TEST_CASE_FIXTURE(Papers, "a file that cannot be used is named") {
  const std::string missing = files.path("missing.pem");
  const auto of = [](const ServerCertificate& certificate) {
    return complaint([&] { check_certificate(certificate); });
  };
  CHECK(of({served.certificate, served.key, served.authority}) == "none");
  CHECK(says(of({missing, served.key}), missing + " as a certificate: No such file"));
  CHECK(says(of({served.key, served.key}), served.key + " as a certificate"));
  CHECK(says(of({served.certificate, missing}), missing + " as the key"));
  CHECK(says(of({served.certificate, served.key, missing}), missing + " as the authority"));
  CHECK(
      says(complaint([&] { Caller(1, "localhost", ClientTrust{.authority = missing}); }), missing));
  HttpOptions options = https();
  options.tls->key = missing;
  CHECK(says(complaint([&] { const TestServer server(options); }), missing));
}

TEST_CASE_FIXTURE(Papers, "who takes the wrong scheme is told the right one") {
  TestServer secure(https());
  const auto answer = RawClient(secure.port).get("/a");
  CHECK(answer.status == 400);
  CHECK(says(answer.body, "use https://"));
  TestServer plain;
  const HttpResult result = ask_once(plain, trust);
  CHECK(result.untrusted);
  CHECK(result.not_sent);
  CHECK(says(result.error, "use http://"));
}

// Copies bytes between two sockets. It flips a bit of each piece that comes while `damages` holds.
void pass_on(asio::ip::tcp::socket& from, asio::ip::tcp::socket& to,
             std::function<bool()> damages) {
  from.async_wait(asio::socket_base::wait_read, [&from, &to, damages](ErrorCode error) {
    std::string bytes(65536, '\0');
    if (!error) bytes.resize(from.read_some(asio::buffer(bytes), error));
    if (!error && damages()) bytes.back() ^= 1;
    if (!error) asio::write(to, asio::buffer(bytes), error);
    if (error) return to.close();
    pass_on(from, to, damages);
  });
}

TEST_CASE_FIXTURE(Papers, "a call whose answer is damaged on its way counts as sent") {
  TestServer server(https());
  Caller caller(server.port);
  asio::ip::tcp::acceptor acceptor(caller.io, {asio::ip::address_v4::loopback(), 0});
  caller.client.emplace(caller.io, "127.0.0.1", acceptor.local_endpoint().port(), trust);
  asio::ip::tcp::socket client_side(caller.io);
  asio::ip::tcp::socket server_side(caller.io);
  server_side.connect({asio::ip::address_v4::loopback(), server.port});
  acceptor.async_accept(client_side, [&](ErrorCode error) {
    REQUIRE_FALSE(error);
    pass_on(client_side, server_side, [] { return false; });
    pass_on(server_side, client_side, [&] { return server.counters().requests > 0; });
  });
  const HttpResult result = caller.ask({.method = "PUT", .target = "/a", .body = "v"});
  CHECK(server.counters().requests == 1);
  CHECK(result.status == 0);
  CHECK_FALSE(result.not_sent);
  CHECK_FALSE(result.untrusted);
}

TEST_CASE_FIXTURE(Papers, "rubbish and handshakes that stall close their own connections only") {
  HttpOptions options = https();
  options.header_time = seconds(3);
  TestServer server(options);
  Caller bystander(server.port, "127.0.0.1", trust);
  CHECK(bystander.ask({}).status == 200);
  RawClient silent(server.port);
  RawClient halfway(server.port);
  halfway.say("\x16\x03\x01\x01\x01\x01");
  for (const std::string& rubbish :
       {std::string(100, '\0'), std::string(100'000, '\x16'), std::string(100, '\x15'),
        "\x16\x03\x01\x01\x01" + std::string(300, '\xff')}) {
    RawClient client(server.port);
    client.say(rubbish);
    CHECK(client.closes());
  }
  CHECK(silent.closes());
  CHECK(halfway.closes());
  CHECK(bystander.ask({}).status == 200);
  CHECK(server.counters().malformed == 4);
  CHECK(server.counters().timed_out == 2);
}

TEST_CASE_FIXTURE(Papers, "a client too many reads its 503 over TLS") {
  HttpOptions options = https();
  options.connections = 1;
  TestServer server(options);
  Caller first(server.port, "127.0.0.1", trust);
  CHECK(first.ask({}).status == 200);
  CHECK(ask_once(server, trust).status == 503);
}

TEST_CASE_FIXTURE(Papers, "an endless body is followed piece by piece, beyond any limit") {
  TestServer server(https());
  Caller caller(server.port, "127.0.0.1", trust);
  constexpr std::size_t piece = 1024 * 1024;
  constexpr std::size_t all = 70 * piece;
  std::size_t heard = 0;
  std::size_t asked = 0;
  HttpResult last;
  const auto hear = [&](std::string_view text) {
    heard += text.size();
    if (heard < asked) return;
    asked += piece;
    server.on_io([&] {
      heard < all ? server.streams.at(0)->send(std::string(piece, 'x')) : server.streams[0]->end();
    });
  };
  const auto keep = [&](HttpResult result) { last = std::move(result); };
  caller.client->follow({.target = "/events"}, seconds(10), hear, keep);
  caller.wait();
  CHECK(heard == all);
  CHECK(last.status == 200);

  const auto ignore = [](std::string_view) {};
  caller.client->follow({.target = "/events"}, milliseconds(100), ignore, keep);
  caller.wait();
  CHECK(says(last.error, "no answer"));
  caller.client->follow({.target = "/stream"}, seconds(10), ignore, keep);
  caller.wait();
  CHECK(last.status == 400);
  CHECK(says(last.body, "WebSocket"));

  last = {};
  caller.client->follow(
      {.target = "/events"}, seconds(10), [&](std::string_view) { caller.client.reset(); }, keep);
  caller.wait();
  CHECK_FALSE(caller.client.has_value());
  CHECK(last.error.empty());
}

}  // namespace
}  // namespace lockstep::net::testing
