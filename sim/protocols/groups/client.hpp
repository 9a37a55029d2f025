// Client: a kv::Client that asks coordinators, and makes a transaction on lists of each `transact`.
// Those, the calls of each `meet` and their replies are notices, of which the watch keeps the
// journal.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <utility>

#include "sim/protocols/groups/meetings.hpp"
#include "sim/protocols/store/client.hpp"

namespace lockstep::sim::sharded {

// Reads of and appends to the lists of one to four of so many keys. Where the wish names several
// keys, with blanks between them, it appends to the list of each and then reads them all.
[[nodiscard]] kv::Transaction transaction_of(const store::Wish& wish, std::uint32_t keys);

class Client {
 public:
  struct Alphabet : kv::Client::Alphabet {
    using Request = store::Wish;
    using Notice = store::Client::Alphabet::Notice;
  };
  using Out = Effects<Alphabet>;

  Client(kv::Client caller, std::uint32_t keys, std::uint32_t rooms, Teams teams = {})
      : caller_(std::move(caller)), keys_(keys), meetings_(keys, rooms, teams) {}

  void step(Instant now, const Event<Alphabet>& event, Out& out);

  friend bool operator==(const Client&, const Client&) = default;

 private:
  kv::Operation begin(RequestId id, const store::Wish& wish, Out& out);
  void end(const Answer<kv::ClientReply>& answer, Out& out);
  kv::Operation meet(RequestId id, std::uint64_t wish, Meetings::Call call, Out& out);
  // Nothing: it is no meeting's, or its last.
  std::optional<kv::Operation> go_on(const Answer<kv::ClientReply>& answer, Out& out);

  kv::Client caller_;
  std::uint32_t keys_;
  std::map<RequestId, bool> on_lists_;  // whether it went as a plain get
  Meetings meetings_;
  std::map<RequestId, std::pair<std::uint64_t, std::uint64_t>> meeting_;  // its wish and its call
};

}  // namespace lockstep::sim::sharded
