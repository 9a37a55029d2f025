// Client: a Worker and the kv::Client through which it calls, as one machine of the simulator. Each
// call and its reply are notices, of which the watch keeps the journal.
#pragma once

#include <cstdint>
#include <map>
#include <string_view>
#include <variant>

#include "core/kv/client.hpp"
#include "sim/protocols/store/check/journal.hpp"
#include "sim/protocols/store/jobs/worker.hpp"

namespace lockstep::sim::store {

struct Called {
  std::uint64_t number = 0;
  kv::Authorized call;
  static constexpr std::string_view name = "called";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("number", self.number);
    visit("call", self.call);
  }
  friend bool operator==(const Called&, const Called&) = default;
};
struct Replied {
  std::uint64_t number = 0;
  kv::ClientReply reply;
  static constexpr std::string_view name = "replied";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("number", self.number);
    visit("reply", self.reply);
  }
  friend bool operator==(const Replied&, const Replied&) = default;
};

enum class ClientTimer : std::uint8_t { deadline, pause };
constexpr std::string_view name_of(ClientTimer timer) {
  return timer == ClientTimer::deadline ? "deadline" : "pause";
}
constexpr std::size_t enumerator_count(ClientTimer) { return 2; }

class Client {
 public:
  struct Alphabet {
    using Message = kv::Client::Alphabet::Message;
    using Request = Wish;
    using Reply = kv::ClientReply;
    using Record = Nothing;
    using Timer = ClientTimer;
    using Notice = std::variant<Called, Replied>;
  };
  using Out = Effects<Alphabet>;

  Client(kv::Client caller, Worker worker)
      : caller_(std::move(caller)), worker_(std::move(worker)) {}

  void step(Instant now, const Event<Alphabet>& event, Out& out);

  friend bool operator==(const Client&, const Client&) = default;

 private:
  using Paused = std::multimap<Instant, std::pair<RequestId, kv::Authorized>>;

  void make(Instant now, RequestId job, Move move, Out& out);
  void call(Instant now, RequestId job, kv::Authorized asked, Out& out);
  void end_pauses(Instant now, Out& out);
  void step_caller(Instant now, const Event<kv::Client::Alphabet>& event, Out& out);

  kv::Client caller_;
  Worker worker_;
  std::map<RequestId, RequestId> jobs_;  // by the number of their call
  RequestId last_call_;
  Paused paused_;
  TimerEpoch pause_epoch_;
};

inline void write_down(Journal& journal, Instant now, NodeId client,
                       const Client::Alphabet::Notice& notice) {
  if (const auto* called = std::get_if<Called>(&notice))
    journal.sent(now, client, called->number, called->call);
  else if (const auto* replied = std::get_if<Replied>(&notice))
    journal.ended(now, client, replied->number, replied->reply);
}

}  // namespace lockstep::sim::store
