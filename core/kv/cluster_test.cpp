// Servers and clients of the store together, in weather that loses, doubles and delays what they
// say and crashes servers; every client's appends must stand in the store once, in its own order.
#include <doctest/doctest.h>

#include <algorithm>
#include <functional>
#include <map>
#include <string>
#include <tuple>
#include <vector>

#include "core/base/overloaded.hpp"
#include "core/base/random.hpp"
#include "core/journal/store_state.hpp"
#include "core/kv/client.hpp"
#include "core/kv/replica.hpp"
#include "core/wire/codec.hpp"

using namespace lockstep;
using namespace lockstep::kv;

namespace {

struct Weather {
  Ratio loss = {}, duplicate = {};
  Duration slowest = milliseconds(5);
  std::uint32_t crashes_per_mille = 0;  // a step
  bool sessions = true;
  // Then the servers themselves acknowledge first, and have no twins: theirs would begin later. One
  // hears nothing in every other second, and needs a snapshot afterwards.
  bool snapshots = false;
};

class Small {
 public:
  Small(std::uint32_t servers, std::uint32_t clients, Weather weather, std::uint64_t seed)
      : weather_(weather), random_(seed), disks_(servers), epochs_(servers), asked_(servers) {
    for (std::uint32_t n = 1; n <= servers; ++n) members_.emplace_back(n);
    for (std::uint32_t n = 0; n < servers; ++n) {
      start(n);
    }
    for (std::uint32_t c = 0; c < clients; ++c) {
      clients_.emplace_back(
          NodeId(client_base + 1 + c), members_,
          ClientConfig{.attempt_timeout = milliseconds(100), .timeout = seconds(60), .pipeline = 4},
          random_.next());
    }
  }
  void ask(std::uint32_t client, RequestId id, Operation operation) {
    step_client(client, Requested<Operation>{id, std::move(operation)});
  }
  void run_for(Duration span) {
    const Instant end = now_ + span;
    while (!agenda_.empty() && std::get<0>(agenda_.begin()->first) <= end) {
      auto item = agenda_.extract(agenda_.begin());
      now_ = std::get<0>(item.key());
      item.mapped()();
      if (weather_.crashes_per_mille > 0 && random_.chance({weather_.crashes_per_mille, 1000})) {
        const auto n = static_cast<std::uint32_t>(random_.below(servers_.size()));
        ++epochs_[n];
        asked_[n] = 0;
        start(n);
      }
    }
    now_ = end;
  }
  void calm() { weather_ = {.snapshots = weather_.snapshots}; }
  // Snapshots take a log that names its members.
  void name_members() {
    for (std::uint32_t n = 0; n < servers_.size(); ++n)
      step_server(n, Requested<Request>{unheard, NameMembers{raft::ClusterId(7), {}}});
  }

  std::vector<Replica>& servers() { return servers_; }
  std::vector<Client>& clients() { return clients_; }
  std::map<RequestId, ClientReply> answers;
  int put_off = 0;    // steps after which one that acknowledges first had applied less
  int installed = 0;  // last parts of snapshots that were sent

 private:
  static constexpr RequestId unheard{0};
  using NodeEvent = Event<Replica::Alphabet>;
  using ClientEvent = Event<Client::Alphabet>;

  void start(std::uint32_t n) {
    Config config;
    config.sessions = weather_.sessions;
    config.raft.snapshot_bytes = 200;
    config.snapshot_part_bytes = 64;
    const std::uint64_t seed = random_.next();
    const raft::Member self{NodeId(n + 1), raft::FolderId(n + 1)};
    for (auto* const all : {&servers_, &twins_}) {
      config.acknowledges_first = all == &twins_ || weather_.snapshots;
      const Replica made = weather_.snapshots ? Replica(self, members_, config, seed)
                                              : Replica(self.node, members_, config, seed);
      all->resize(std::max<std::size_t>(all->size(), n + 1), made);
      (*all)[n] = made;
    }
    step_server(n, Started<raft::Record>{disks_[n]});
  }
  void step_twin(std::uint32_t n, const NodeEvent& event, const Replica::Out& expected) {
    Replica::Out out;
    twins_[n].step(now_, event, out);
    CHECK(out == expected);
    CHECK(servers_[n].applied() == servers_[n].raft().commit());
    if (twins_[n].applied() < servers_[n].applied())
      ++put_off;
    else
      CHECK(twins_[n].store() == servers_[n].store());
  }
  void compare_with_others(const Replica& server) {
    if (server.applied() < server.raft().commit()) ++put_off;
    const Data& data = server.store().data();
    CHECK(data_after_.emplace(server.applied(), data).first->second == data);
  }
  void at(Instant when, auto what) { agenda_.emplace(std::tuple(when, ++order_), std::move(what)); }
  void travel(auto arrive) {
    if (random_.chance(weather_.loss)) return;
    const auto latency = [this] { return random_.between(microseconds(100), weather_.slowest); };
    if (random_.chance(weather_.duplicate)) at(now_ + latency(), arrive);
    at(now_ + latency(), arrive);
  }
  // The server goes on from a journal checkpoint of itself.
  static void restore_from_checkpoint(Replica& server) {
    std::string bytes;
    journal::save_replica(server, [&](std::string_view piece) { bytes += piece; });
    Replica restored(raft::Member{NodeId(99), raft::FolderId(99)}, Config(), 0);
    CHECK_FALSE(journal::restore_replica(bytes.substr(0, bytes.size() / 2), restored));
    REQUIRE(journal::restore_replica(bytes, restored));
    CHECK(restored == server);
    server = std::move(restored);
  }
  void step_server(std::uint32_t n, NodeEvent event) {
    Effects<Replica::Alphabet> out;
    servers_[n].step(now_, event, out);
    if (++steps_ % 97 == 0) restore_from_checkpoint(servers_[n]);
    if (weather_.snapshots)
      compare_with_others(servers_[n]);
    else
      step_twin(n, event, out);
    const auto life = epochs_[n];
    for (auto& effect : out) {
      std::visit(
          Overloaded{[&](Send<raft::Message>& send) {
                       const auto to = send.to.value() - 1;
                       if (weather_.snapshots && to == 0 && now_.ns() / 1'000'000'000 % 2 == 1)
                         return;
                       const raft::SnapshotPart* const part = raft::part_in(send.message);
                       if (part != nullptr && part->last) ++installed;
                       travel([this, n, to, message = wire_trip(send.message)] {
                         step_server(to, Received<raft::Message>{NodeId(n + 1), message});
                       });
                     },
                     [&](SetTimer<raft::Timer>& set) {
                       at(set.at, [this, n, life, set] {
                         if (life == epochs_[n])
                           step_server(n, TimerFired<raft::Timer>{set.timer, set.epoch});
                       });
                     },
                     [&](Persist<raft::Record>& persist) {
                       for (auto& record : persist.records) disks_[n].push_back(std::move(record));
                       asked_[n] += persist.records.size();
                       at(now_ + microseconds(50), [this, n, life, upto = asked_[n]] {
                         if (life == epochs_[n]) step_server(n, Persisted{RecordSeq(upto)});
                       });
                     },
                     [&](Answer<Reply>& answer) {
                       if (answer.id == unheard) return;
                       const auto c = static_cast<std::uint32_t>(answer.id.value() >> 40);
                       travel([this, n, c, reply = wire_trip(answer.reply)] {
                         step_client(c, Received<Client::Alphabet::Message>{NodeId(n + 1), reply});
                       });
                     },
                     [](auto&) {}},
          effect);
    }
  }
  void step_client(std::uint32_t c, ClientEvent event) {
    Effects<Client::Alphabet> out;
    clients_[c].step(now_, event, out);
    for (auto& effect : out) {
      std::visit(
          Overloaded{[&](Send<Client::Alphabet::Message>& send) {
                       const auto to = send.to.value() - 1;
                       const RequestId id((std::uint64_t{c} << 40) | ++requests_);
                       travel([this, to, id, request = wire_trip(std::get<Request>(send.message))] {
                         step_server(to, Requested<Request>{id, request});
                       });
                     },
                     [&](SetTimer<ClientTimer>& set) {
                       at(set.at, [this, c, set] {
                         step_client(c, TimerFired<ClientTimer>{set.timer, set.epoch});
                       });
                     },
                     [&](Answer<ClientReply>& answer) {
                       CHECK(answers.emplace(answer.id, answer.reply).second);
                     },
                     [](auto&) {}},
          effect);
    }
  }
  template <class T>
  static T wire_trip(const T& value) {
    std::string bytes;
    wire::encode(value, bytes);
    const auto back = wire::decode<T>(bytes);
    REQUIRE(back.has_value());
    CHECK(*back == value);
    return *back;
  }

  std::uint64_t steps_ = 0;
  Weather weather_;
  Random random_;
  Instant now_;
  std::uint64_t order_ = 0;
  std::uint64_t requests_ = 0;
  std::map<std::tuple<Instant, std::uint64_t>, std::function<void()>> agenda_;
  std::vector<NodeId> members_;
  std::vector<std::vector<raft::Record>> disks_;
  std::vector<std::uint32_t> epochs_;
  std::vector<std::uint64_t> asked_;  // records to persist in this life
  std::vector<Replica> servers_;
  std::vector<Replica> twins_;  // acknowledge first, and do nothing else differently
  std::vector<Client> clients_;
  std::map<raft::LogIndex, Data> data_after_;
};

// Every client appends "<client>.<n>;" to one key; how often each stands there in the end.
std::map<std::string, int> append_in(Weather weather, std::uint64_t seed) {
  Small cluster(3, 3, weather, seed);
  constexpr std::uint64_t rounds = 40;
  for (std::uint64_t i = 0; i < rounds; ++i) {
    for (std::uint32_t c = 0; c < 3; ++c) {
      const std::string mark = std::to_string(c) + "." + std::to_string(i) + ";";
      cluster.ask(c, RequestId(c * 1000 + i), Append{"k", mark});
    }
    if (weather.snapshots) cluster.name_members();
    cluster.run_for(milliseconds(100));
  }
  cluster.calm();
  cluster.run_for(seconds(30));
  CHECK(cluster.answers.size() == 3 * rounds);
  CHECK(cluster.put_off > 0);
  CHECK((cluster.installed > 0) == weather.snapshots);
  for (const auto& [id, reply] : cluster.answers) {
    CHECK(reply == ClientReply(Finished{Done{}}));
  }
  for (const Replica& server : cluster.servers()) {
    CHECK(server.store() == cluster.servers().front().store());
  }
  const Result text = cluster.servers().front().store().read("k");
  REQUIRE(std::holds_alternative<Found>(text));
  std::map<std::string, int> marks;
  const std::string& value = std::get<Found>(text).value;
  for (std::size_t from = 0; from < value.size();) {
    const std::size_t end = value.find(';', from);
    ++marks[value.substr(from, end - from)];
    from = end + 1;
  }
  CHECK(marks.size() == 3 * rounds);
  return marks;
}

int most(const std::map<std::string, int>& marks) {
  int result = 0;
  for (const auto& [mark, count] : marks) result = std::max(result, count);
  return result;
}

}  // namespace

TEST_CASE("in fair weather every append stands in the store once") {
  CHECK(most(append_in({}, 1)) == 1);
}

TEST_CASE("loss, duplication and crashes do not make an append count twice") {
  for (std::uint64_t seed = 1; seed <= 6; ++seed) {
    CAPTURE(seed);
    const Weather storm{
        .loss = {1, 5}, .duplicate = {1, 5}, .slowest = milliseconds(80), .crashes_per_mille = 1};
    CHECK(most(append_in(storm, seed)) == 1);
  }
}

TEST_CASE("servers that acknowledge first agree after each entry while snapshots come and go") {
  for (std::uint64_t seed = 1; seed <= 30; ++seed) {
    CAPTURE(seed);
    const Weather storm{.loss = {1, 5},
                        .duplicate = {1, 5},
                        .slowest = milliseconds(20),
                        .crashes_per_mille = 1,
                        .snapshots = true};
    CHECK(most(append_in(storm, seed)) == 1);
  }
}

TEST_CASE("without sessions a retry is applied again, so the storm above is a real one") {
  int twice = 0;
  for (std::uint64_t seed = 1; seed <= 3; ++seed) {
    const Weather storm{
        .loss = {1, 5}, .duplicate = {1, 5}, .slowest = milliseconds(80), .sessions = false};
    twice = std::max(twice, most(append_in(storm, seed)));
  }
  CHECK(twice > 1);
}
