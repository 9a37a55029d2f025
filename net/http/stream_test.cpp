#include <doctest/doctest.h>

#include "net/http/server_for_tests.hpp"

namespace lockstep::net::testing {
namespace {

constexpr std::string_view handshake =
    " HTTP/1.1\r\nHost: h\r\nUpgrade: websocket\r\nConnection: Upgrade\r\n"
    "Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\nSec-WebSocket-Version: 13\r\n\r\n";

// The payload of the next frame, which is shorter than 126 bytes and whole; its first byte in
// `kind`.
std::string frame(RawClient& client, unsigned char& kind) {
  while (client.said().size() < 2 ||
         client.said().size() < 2 + static_cast<std::size_t>(client.said()[1])) {
    if (!client.more()) return "";
  }
  const std::string head = client.take(2);
  kind = static_cast<unsigned char>(head[0]);
  return client.take(static_cast<std::size_t>(head[1]));
}

constexpr unsigned char text_frame = 0x81;
constexpr unsigned char close_frame = 0x88;

Answered open(RawClient& client) { return client.ask("GET /stream" + std::string(handshake)); }

TEST_CASE("messages arrive on a WebSocket in their order") {
  TestServer server;
  RawClient client(server.port);
  CHECK(client.get("/a").status == 200);
  const auto answer = open(client);
  CHECK(answer.status == 101);
  CHECK(answer.head.find("s3pPLMBiTxaQ9kYGzzhZRbK+xOo=") != std::string::npos);
  REQUIRE(server.opened(1));
  client.say({"\x81\x85\0\0\0\0hello", 11});  // nobody listens
  server.on_io([&] {
    for (int i = 0; i < 100; ++i) server.streams[0]->send("message " + std::to_string(i));
  });
  for (int i = 0; i < 100; ++i) {
    unsigned char kind = 0;
    CHECK(frame(client, kind) == "message " + std::to_string(i));
    CHECK(kind == text_frame);
  }
  CHECK(server.open());
  client.end();
  CHECK(eventually([&] { return !server.open(); }));
  CHECK(client.closes());
  server.on_io([&] { server.streams[0]->send("to nobody"); });
}

TEST_CASE("a WebSocket that is not granted is an ordinary request") {
  TestServer server;
  RawClient client(server.port);
  CHECK(client.ask("GET /other" + std::string(handshake)).body == "GET /other");
  CHECK(client.get("/a").status == 200);
  CHECK(open(client).status == 101);
  CHECK(server.opened(1));
}

TEST_CASE("a bad handshake or a bad frame closes that connection only") {
  TestServer server;
  RawClient bad(server.port);
  CHECK(bad.ask("GET /stream HTTP/1.1\r\nHost: h\r\nUpgrade: websocket\r\nConnection: Upgrade\r\n"
                "Sec-WebSocket-Version: 99\r\n\r\n")
            .status >= 400);
  CHECK(bad.closes());
  RawClient good(server.port);
  RawClient rubbish(server.port);
  CHECK(open(good).status == 101);
  CHECK(open(rubbish).status == 101);
  REQUIRE(server.opened(2));
  rubbish.say(std::string(200, '\xff'));
  CHECK(rubbish.closes());
  CHECK(server.open());
}

TEST_CASE("a WebSocket whose client does not read is closed") {
  TestServer server;
  RawClient client(server.port);
  CHECK(open(client).status == 101);
  REQUIRE(server.opened(1));
  const std::string text(10'000, 'x');
  std::size_t sent = 0;
  CHECK(eventually([&] {
    server.on_io([&] { server.streams[0]->send(text); });
    sent += text.size();
    return !server.open();
  }));
  CHECK(sent > HttpStream::largest_backlog);
  CHECK(server.counters().open == 0);
}

TEST_CASE("draining closes a WebSocket with what was sent to it") {
  TestServer server;
  RawClient client(server.port);
  CHECK(open(client).status == 101);
  REQUIRE(server.opened(1));
  std::atomic<bool> done = false;
  server.on_io([&] {
    server.streams[0]->send("last");
    server.server->drain([&] { done = true; });
  });
  unsigned char kind = 0;
  CHECK(frame(client, kind) == "last");
  frame(client, kind);
  CHECK(kind == close_frame);
  client.say({"\x88\x80\0\0\0\0", 6});
  CHECK(client.closes());
  // This one leaves its own side open, and is not waited for long.
  CHECK(eventually([&] { return done.load(); }));
}

TEST_CASE("draining does not wait for a client that leaves a close unanswered") {
  TestServer server;
  RawClient client(server.port);
  CHECK(open(client).status == 101);
  REQUIRE(server.opened(1));
  std::atomic<bool> done = false;
  server.on_io([&] { server.server->drain([&] { done = true; }); });
  CHECK(eventually([&] { return done.load(); }));
  CHECK(client.closes());
}

TEST_CASE("the end of the server closes its WebSockets") {
  TestServer server;
  RawClient client(server.port);
  CHECK(open(client).status == 101);
  REQUIRE(server.opened(1));
  server.on_io([&] { server.server.reset(); });
  CHECK(client.closes());
  CHECK_FALSE(server.open());
}

// As a client sends it. Shorter than 126 bytes.
std::string masked(unsigned char kind, std::string payload) {
  const std::string mask = "mask";
  for (std::size_t i = 0; i < payload.size(); ++i) payload[i] ^= mask[i % 4];
  return std::string{static_cast<char>(kind), static_cast<char>(0x80 | payload.size())} + mask +
         payload;
}

bool hears(RawClient& client, std::size_t bytes) {
  while (client.said().size() < bytes && client.more()) {
  }
  return client.said().size() >= bytes;
}

void echo(TestServer& server) {
  server.on_io([&] {
    const auto stream = server.streams.back();
    stream->on_message([stream](std::string text) { stream->send(std::move(text)); });
  });
}

TEST_CASE("what a client says arrives whole, however it is cut, and its pings are answered") {
  TestServer server;
  RawClient client(server.port);
  CHECK(open(client).head.find("Cache-Control: no-store") != std::string::npos);
  REQUIRE(server.opened(1));
  echo(server);
  const std::string said = masked(0x01, "gr\xc3") + masked(0x89, "there?") + masked(0x8a, "") +
                           masked(0x80, "\xbcn") + masked(0x81, "") + masked(0x88, "\x03\xe8");
  for (const char byte : said) client.say({&byte, 1});
  unsigned char kind = 0;
  CHECK(frame(client, kind) == "there?");
  CHECK(kind == 0x8a);
  CHECK(frame(client, kind) == "gr\xc3\xbcn");
  CHECK(frame(client, kind).empty());
  CHECK(frame(client, kind) == "\x03\xe8");
  CHECK(kind == close_frame);
  CHECK(client.closes());
}

TEST_CASE("a frame that breaks a rule is answered with the code that names it") {
  const std::string bad_frame = "\x03\xea";
  const std::string too_large = "\x03\xf1";
  std::string many_parts = masked(0x01, "");
  for (int i = 0; i < 200; ++i) many_parts += masked(0x00, std::string(100, 'x'));
  const std::vector<std::pair<std::string, std::string>> rows = {
      {"\x81\x02hi", bad_frame},
      {masked(0xc1, "packed"), bad_frame},
      {masked(0x83, "reserved"), bad_frame},
      {masked(0x8b, "reserved"), bad_frame},
      {masked(0x80, "the rest of nothing"), bad_frame},
      {masked(0x01, "one") + masked(0x81, "another"), bad_frame},
      {masked(0x09, "half a ping"), bad_frame},
      {"\x89\xfe", bad_frame},
      {masked(0x81, "\xff"), "\x03\xef"},
      {"\x81\xfe\x40\x01mask", too_large},
      {"\x81\xff" + std::string(8, '\xff') + "mask", too_large},
      {many_parts, too_large},
  };
  TestServer server;
  for (const auto& row : rows) {
    CAPTURE(row.first.substr(0, 40));
    RawClient client(server.port);
    REQUIRE(open(client).status == 101);
    client.say(row.first);
    unsigned char kind = 0;
    CHECK(frame(client, kind) == row.second);
    CHECK(kind == close_frame);
    CHECK(client.closes());
  }
}

TEST_CASE("longer messages say their length in two bytes and in eight") {
  TestServer server;
  RawClient client(server.port);
  CHECK(open(client).status == 101);
  REQUIRE(server.opened(1));
  echo(server);
  const std::string largest(16 * 1024, 'x');
  client.say(std::string("\x81\xfe\x40\0\0\0\0\0", 8) + largest);
  REQUIRE(hears(client, 4 + largest.size()));
  CHECK(client.take(4 + largest.size()) == std::string("\x81\x7e\x40\0", 4) + largest);
  const std::size_t huge = std::size_t{16} << 20;
  server.on_io([&] { server.streams[0]->send(std::string(huge, 'x')); });
  REQUIRE(hears(client, 10 + huge));
  CHECK(client.take(10) == std::string("\x81\x7f\0\0\0\0\1\0\0\0", 10));
  CHECK(server.open());
}

TEST_CASE("a WebSocket may be granted later, and only to who asked for one") {
  TestServer server;
  RawClient client(server.port);
  client.say("GET /hold" + std::string(handshake));
  REQUIRE(eventually([&] { return server.counters().requests == 1; }));
  server.on_io([&] { server.held.at(0)(server.stream_response(true)); });
  CHECK(client.hear().status == 101);
  CHECK(RawClient(server.port).get("/stream").status == 400);
  CHECK(server.opened(1));
}

TEST_CASE("a WebSocket whose client answers no ping is closed") {
  TestServer server(quick_options());
  RawClient client(server.port);
  CHECK(open(client).status == 101);
  unsigned char kind = 0;
  for (int i = 0; i < 3; ++i) {
    if (i > 0) client.say(masked(0x8a, ""));
    kind = 0;
    frame(client, kind);
    CHECK(kind == 0x89);
  }
  CHECK(client.closes());
}

TEST_CASE("an endless body has no length, and ends after what was sent") {
  TestServer server;
  RawClient client(server.port);
  const auto answer = client.get("/events");
  CHECK(answer.head.starts_with("HTTP/1.1 200 OK\r\nDate: "));
  CHECK(answer.head.substr(answer.head.find(" GMT")) ==
        " GMT\r\nContent-Type: text/event-stream\r\nCache-Control: no-store\r\n"
        "Connection: close\r\n\r\n");
  REQUIRE(server.opened(1));
  server.on_io([&] {
    server.streams[0]->send("data: 1\n\n");
    server.streams[0]->send("data: 2\n\n");
    server.streams[0]->end();
    server.streams[0]->send("too late");
  });
  CHECK(client.closes());
  CHECK(client.said() == "data: 1\n\ndata: 2\n\n");

  RawClient head(server.port);
  CHECK(head.ask("HEAD /events HTTP/1.1\r\nHost: h\r\n\r\n").status == 200);
  CHECK(head.closes());
  CHECK(server.opened(1));
}

TEST_CASE("who sends as there is room gets much to a slow reader, and is told once of its end") {
  TestServer server;
  RawClient client(server.port);
  CHECK(client.get("/events?seat").status == 200);
  REQUIRE(server.opened(1));
  constexpr std::size_t piece = 512 * 1024;
  std::atomic<int> left = 64;
  std::atomic<int> closed = 0;
  server.on_io([&] {
    const auto stream = server.streams[0];
    const auto more = [&left, stream] {
      if (left-- > 0) stream->send(std::string(piece, 'x'));
    };
    stream->on_room(more);
    stream->on_close([&closed, stream] { ++closed; });
    more();
    CHECK(left == 63);
  });
  CHECK(hears(client, 64 * piece));
  CHECK(server.seat.use_count() == 2);
  client.end();
  CHECK(eventually([&] { return closed == 1; }));
  CHECK(server.on_io([&] { return server.streams[0].use_count(); }) == 1);
  CHECK(server.seat.use_count() == 1);
}

TEST_CASE("a send onto too large a backlog closes, and says so afterwards") {
  TestServer server;
  RawClient client(server.port);
  CHECK(client.get("/events").status == 200);
  REQUIRE(server.opened(1));
  std::atomic<int> closed = 0;
  server.on_io([&] {
    HttpStream& stream = *server.streams[0];
    stream.on_close([&] { ++closed; });
    stream.send(std::string(std::size_t{32} << 20, 'x'));
    CHECK(stream.open());
    CHECK(stream.backlog() > HttpStream::largest_backlog);
    stream.send("x");
    CHECK_FALSE(stream.open());
    CHECK(closed == 0);
  });
  CHECK(eventually([&] { return closed == 1; }));
}

TEST_CASE("a backlog that does not move closes its stream") {
  TestServer server(quick_options());
  RawClient client(server.port);
  CHECK(client.get("/events").status == 200);
  REQUIRE(server.opened(1));
  server.on_io([&] { server.streams[0]->send(std::string(std::size_t{32} << 20, 'x')); });
  CHECK(eventually([&] { return !server.open(); }));
  CHECK(server.counters().timed_out == 1);
}

TEST_CASE("a newcomer takes the place of the oldest connection without a seat") {
  std::atomic<bool> makes_room = false;
  HttpOptions options;
  options.connections = 3;
  options.makes_room = [&] { return makes_room.load(); };
  TestServer server(options);
  RawClient seated(server.port);
  CHECK(seated.get("/events?seat").status == 200);
  RawClient oldest(server.port);
  CHECK(oldest.get("/events").status == 200);
  RawClient younger(server.port);
  CHECK(younger.get("/a").status == 200);
  CHECK(RawClient(server.port).hear().status == 503);
  REQUIRE(eventually([&] { return server.counters().open == 3; }));

  makes_room = true;
  RawClient newcomer(server.port);
  CHECK(newcomer.get("/a?seat").status == 200);
  CHECK(oldest.closes());
  CHECK(younger.get("/a?seat").status == 200);
  CHECK(RawClient(server.port).hear().status == 503);
  CHECK(server.open());
  CHECK(server.counters().evicted == 1);
  CHECK(server.seat.use_count() == 4);
  younger.end();
  CHECK(eventually([&] { return server.seat.use_count() == 3; }));
}

}  // namespace
}  // namespace lockstep::net::testing
