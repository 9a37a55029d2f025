#include "sim/hosted/programs/network/transport.hpp"

#include <doctest/doctest.h>

#include <algorithm>
#include <cerrno>
#include <functional>

#include "core/base/random.hpp"

namespace lockstep::sim::programs {
namespace {

constexpr auto tcp = Transport::Protocol::tcp, udp = Transport::Protocol::udp;
constexpr std::uint16_t served_port = 7002;

// Two hosts and the link between them. The second one has a listener.
struct TwoHosts {
  explicit TwoHosts(std::uint64_t seed = 1) : random(seed) {
    hosts.add(NodeId(1), {7001});
    hosts.add(NodeId(2), {served_port});
    power_on(0);
    power_on(1);
    listener = server().open(tcp);
    REQUIRE(server().bind(listener, {any_ip, served_port}) == 0);
    REQUIRE(server().listen(listener, 8) == 0);
  }
  void power_on(std::uint32_t index) {
    ends[index] = std::make_unique<Transport>(hosts, NodeId(index + 1), random.next());
    ends[index]->advance(now);
  }
  Transport& client() { return *ends[0]; }
  Transport& server() { return *ends[1]; }

  // Calls `act` after every event, until nothing is left to do or the time is over.
  void run(
      Duration length, const std::function<void()>& act = [] {}) {
    for (const Instant end = now + length;;) {
      act();
      Instant next = end;
      for (const std::uint32_t from : {0U, 1U}) {
        for (const OutgoingPacket& one : ends[from]->take_packets()) {
          ++packets;
          for (int copies = random.chance(duplication) ? 2 : 1; copies > 0; --copies) {
            const Instant arrival = now + milliseconds(1) + random.between({}, jitter);
            if (!random.chance(loss)) under_way.emplace(arrival, std::pair(from, one.packet));
          }
        }
        next = std::min(next, ends[from]->deadline().value_or(end));
      }
      if (!under_way.empty()) next = std::min(next, under_way.begin()->first);
      if (now == end) return;
      now = std::max(now, next);
      for (const auto& one : ends) one->advance(now);
      if (under_way.empty() || under_way.begin()->first > now) continue;
      const auto [from, packet] = under_way.extract(under_way.begin()).mapped();
      ends[1 - from]->deliver(NodeId(from + 1), packet);
    }
  }
  SocketId dial(SocketAddress to = {0x0a000002, served_port}) {
    const SocketId id = client().open(tcp);
    REQUIRE(client().connect(id, to) == 0);
    run(milliseconds(100));
    return id;
  }
  long read_client(SocketId id) { return client().receive(id, ignored); }

  Random random;
  Hosts hosts;
  std::unique_ptr<Transport> ends[2];
  SocketId listener = 0;
  Instant now;
  Ratio loss = {}, duplication = {};
  Duration jitter;
  std::multimap<Instant, std::pair<std::uint32_t, Packet>> under_way;
  std::size_t packets = 0;
  std::string ignored;
};

// Writes its text in random pieces, reads slowly, and closes after both directions have ended.
struct Talker {
  void act(Transport& transport, Random& random) {
    if (id == 0 || is_closed) return;
    while (sent < text.size() && transport.status(id).writable) {
      const long count = transport.send(id, text.substr(sent, 1 + random.below(50'000)));
      REQUIRE(count > 0);
      sent += static_cast<std::size_t>(count);
    }
    if (sent == text.size() && transport.status(id).state == SocketStatus::State::connected &&
        !std::exchange(is_shut, true))
      transport.shutdown(id, false, true);
    if (random.chance({1, 2})) return;
    const long count = transport.receive(id, heard, 1 + random.below(100'000));
    REQUIRE((count >= 0 || count == -EAGAIN));
    is_closed = count == 0 && is_shut;
    if (is_closed) transport.close(id);
  }
  SocketId id = 0;
  std::string text = {}, heard = {};
  std::size_t sent = 0;
  bool is_shut = false, is_closed = false;
};

TEST_CASE("simulated TCP delivers every byte once and in order over a faulty link") {
  for (std::uint64_t seed = 1; seed <= 200; ++seed) {
    CAPTURE(seed);
    TwoHosts net(seed);
    Random& random = net.random;
    net.loss = {static_cast<std::uint32_t>(random.below(4)), 10};
    net.duplication = {static_cast<std::uint32_t>(random.below(4)), 10};
    net.jitter = microseconds(1 << random.below(22));
    Talker talkers[2] = {{net.client().open(tcp)}, {}};
    for (Talker& talker : talkers) {
      for (auto size = random.below(1U << random.below(18)); size > 0; --size)
        talker.text += static_cast<char>(random.next());
    }
    for (SocketOptions* options :
         {&net.client().options(talkers[0].id), &net.server().options(net.listener)}) {
      options->send_buffer = std::size_t{4096} << random.below(8);
      options->receive_buffer = std::size_t{4096} << random.below(8);
    }
    REQUIRE(net.client().connect(talkers[0].id, {0x0a000002, served_port}) == 0);
    for (int second = 0; second < 900 && !(talkers[0].is_closed && talkers[1].is_closed);
         ++second) {
      net.run(seconds(1), [&] {
        if (const auto accepted = net.server().accept(net.listener))
          REQUIRE(std::exchange(talkers[1].id, *accepted) == 0);
        talkers[0].act(net.client(), random);
        talkers[1].act(net.server(), random);
      });
    }
    net.run(seconds(1000));
    CHECK(bool{talkers[0].heard == talkers[1].text && talkers[1].heard == talkers[0].text});
    CHECK(!net.server().accept(net.listener));
    CHECK(net.client().socket_count() == 0);
    CHECK(net.server().socket_count() == 1);
  }
}

TEST_CASE("simulated TCP needs two packets for a request and its reply") {
  TwoHosts net;
  const SocketId near = net.dial(), far = net.server().accept(net.listener).value();
  net.packets = 0;
  for (int round = 0; round < 10; ++round) {
    net.client().send(near, "ping");
    net.run(milliseconds(5));
    net.server().send(far, "pong");
    net.run(milliseconds(5));
  }
  net.run(seconds(10));
  CHECK(net.packets == 21);
}

TEST_CASE("simulated TCP outlasts a cut, and times out in the end") {
  TwoHosts net;
  const SocketId near = net.dial(), far = net.server().accept(net.listener).value();
  net.loss = {1, 1};
  const SocketId late = net.dial();
  net.client().send(near, std::string(100'000, 'x'));
  net.run(seconds(126));
  CHECK(net.read_client(late) == -EAGAIN);
  net.run(seconds(1));
  CHECK(net.read_client(late) == -ETIMEDOUT);
  net.loss = {};
  net.run(milliseconds(1100));
  CHECK(net.server().status(far).unread == 100'000);
  net.loss = {1, 1};
  net.client().send(near, "x");
  net.run(seconds(925));
  CHECK(net.read_client(near) == -ETIMEDOUT);
}

TEST_CASE("a closed window ends a connection only with a user timeout, counted anew if it opens") {
  TwoHosts net;
  const SocketId patient = net.dial(), limited = net.dial();
  REQUIRE(net.server().accept(net.listener));
  const SocketId far = net.server().accept(net.listener).value();
  net.client().options(limited).user_timeout = seconds(2);
  const auto fill = [&](SocketId id) {
    while (net.client().send(id, std::string(100'000, 'x')) > 0) net.run(milliseconds(5));
  };
  fill(patient);
  fill(limited);
  net.run(milliseconds(1500));
  REQUIRE(net.server().receive(far, net.ignored) > 0);
  net.run(milliseconds(5));
  fill(limited);
  net.run(milliseconds(1500));
  CHECK(net.read_client(limited) == -EAGAIN);
  net.run(seconds(1));
  CHECK(net.read_client(limited) == -ETIMEDOUT);
  net.run(seconds(2000));
  CHECK(net.read_client(patient) == -EAGAIN);
}

TEST_CASE("a power failure is silent until a packet or keep-alive finds it") {
  TwoHosts net;
  const SocketId idle = net.dial(), writer = net.dial(), prober = net.dial();
  SocketOptions& options = net.client().options(prober);
  options.keep_alive = true;
  options.keep_idle = options.keep_interval = seconds(2);
  options.keep_count = 3;
  net.run(seconds(61));
  net.loss = {1, 1};
  net.run(seconds(6));
  CHECK(net.read_client(prober) == -EAGAIN);
  net.run(seconds(2));
  CHECK(net.read_client(prober) == -ETIMEDOUT);
  net.loss = {};
  net.power_on(1);
  net.client().send(writer, "x");
  net.run(seconds(1));
  CHECK(net.read_client(idle) == -EAGAIN);
  CHECK(net.read_client(writer) == -ECONNRESET);
  CHECK(net.read_client(net.dial()) == -ECONNREFUSED);
  using enum ConnectionEvent::Kind;
  std::vector<ConnectionEvent::Kind> kinds;
  for (const ConnectionEvent& event : net.client().take_events()) kinds.push_back(event.kind);
  CHECK(kinds == std::vector{connecting, connected, connecting, connected, connecting, connected,
                             timed_out, reset, connecting, refused});
}

TEST_CASE("a loopback port belongs to the node that names it, and replies find their way back") {
  TwoHosts net;
  net.dial({loopback_ip, served_port});
  CHECK(net.server().status(net.server().accept(net.listener).value()).peer.ip == loopback_ip);
  const SocketId asker = net.client().open(udp), answerer = net.server().open(udp);
  REQUIRE(net.server().bind(answerer, {loopback_ip, 9000}) == 0);
  net.client().send_datagram(asker, SocketAddress{loopback_ip, 9000}, "?");
  net.run(seconds(1));
  const Datagram question = net.server().receive_datagram(answerer, false).value();
  net.server().send_datagram(answerer, question.from, "!");
  net.run(seconds(1));
  CHECK(net.client().receive_datagram(asker, false).value().bytes.view() == "!");
  net.hosts.add(NodeId(3), {served_port});
  CHECK(net.read_client(net.dial({loopback_ip, served_port})) == -ECONNREFUSED);
}

}  // namespace
}  // namespace lockstep::sim::programs
