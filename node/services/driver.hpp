// ServiceDriver: runs one state machine on the node's log and transport. The store, the groups and
// every other hosted protocol use this driver.
//
// Turns what arrives into events and performs the effects; the machine decides. What is written
// goes down at the end of a burst, with one sync. While the disk has no room, what would fill it is
// as if it were lost. Used by one thread at a time: that of `io`.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>
#include <utility>
#include <vector>

#include "core/base/check.hpp"
#include "core/wire/codec.hpp"
#include "net/driver/driver.hpp"
#include "net/storage/shared_log.hpp"
#include "net/transport/transport.hpp"
#include "node/services/records.hpp"

namespace lockstep::node {

template <class M>
class ServiceDriver : public net::Outside<typename M::Alphabet> {
 public:
  using A = typename M::Alphabet;
  using Message = typename A::Message;
  using Record = typename A::Record;
  using Request = typename A::Request;
  using Reply = typename A::Reply;
  using Carry = std::function<void(NodeId to, net::Channel channel, std::string_view message)>;
  using Then = std::function<void(Reply&&)>;
  // Nothing: no reply in time.
  using OnReply = std::function<void(std::optional<Reply>&&)>;

  // The machine's instants are `ahead` of this process's time.
  ServiceDriver(net::asio::io_context& io, M machine, net::MachineLog& store, Duration ahead,
                Carry carry)
      : ServiceDriver(io, store, std::move(carry)) {
    load(std::move(machine), ahead);
  }
  // Until load() is called, messages are dropped and nothing else may use the machine.
  ServiceDriver(net::asio::io_context& io, net::MachineLog& store, Carry carry = nullptr)
      : io_(io), store_(store), carry_(std::move(carry)) {}

  [[nodiscard]] bool runs() const { return driver_.has_value(); }
  [[nodiscard]] const M& machine() const { return driver_.value().machine(); }
  [[nodiscard]] Instant now() const { return driver_.value().now(); }
  // On the disk. Without it nothing is asked.
  [[nodiscard]] bool has_room() const { return store_.has_room(); }
  // Otherwise, without room, the next segment is still being made.
  [[nodiscard]] bool is_full() const { return store_.is_full(); }

  // False: that is no message of this machine.
  bool deliver(NodeId from, std::string_view bytes) {
    auto message = wire::decode<Message>(bytes);
    if (message && runs() && (!fills_disk(*message) || has_room()))
      driver_.value().receive(from, std::move(*message));
    return message.has_value();
  }

  // REQUIRES: has_room().
  void ask(Request request, Duration patience, OnReply on_reply) {
    check(has_room(), "nothing is asked without room");
    const auto deadline = std::make_shared<net::asio::steady_timer>(io_);
    deadline->expires_after(std::chrono::nanoseconds(patience.ns()));
    deadline->async_wait([this, id = asked_ + 1, on_reply](const net::ErrorCode& error) {
      if (!error && open_.erase(id) != 0) on_reply(std::nullopt);
    });
    ask(std::move(request), [deadline, on_reply](Reply&& reply) { on_reply(std::move(reply)); });
  }
  // For a machine that keeps its own deadlines. `then` may be called at once.
  void ask(Request&& request, Then then = nullptr) {
    if (then) open_.emplace(asked_ + 1, std::move(then));
    driver_.value().request(RequestId(++asked_), std::move(request));
  }

  // A request that has no reply, and whose records the reserve of a full disk takes.
  void order(Request request) { ask(std::move(request)); }

  // Tells the machine what the log has made durable, if anything; the latest sync took so long.
  bool synced(Duration sync) {
    const std::uint64_t upto = store_.durable();
    if (unwritten_.empty() || upto < unwritten_.front().first) return false;
    sync_time_ = sync;
    for (; !unwritten_.empty() && unwritten_.front().first <= upto; unwritten_.pop_front())
      written(unwritten_.front().second);
    driver_.value().persisted(RecordSeq(upto - before_));
    return true;
  }

  // Of a machine that has them: one is due when `every` bytes were written since the last one
  // ended, or as many as while that went on. Often.
  void tend_checkpoints(std::uint64_t every) {
    const std::uint64_t bytes = store_.bytes_so_far();
    if (std::exchange(released_, machine().released()) != machine().released()) {
      checkpoint_bytes_ = bytes - std::exchange(checkpoint_began_, std::nullopt).value();
      checkpoint_ended_ = bytes;
    }
    if (checkpoint_began_ || bytes - checkpoint_ended_ < std::max(every, checkpoint_bytes_) ||
        !store_.releases() || !has_room())
      return;
    checkpoint_began_ = bytes;
    order(Checkpoint{});
  }

  // Outside.
  void send(NodeId to, Message&& message) override {
    net::Channel channel = net::Channel::reliable;
    if constexpr (requires { is_bulk(message); }) {
      if (is_bulk(message)) channel = net::Channel::bulk;
    }
    if constexpr (requires { is_worthless_later(message); }) {
      if (is_worthless_later(message)) channel = net::Channel::datagram;
    }
    carry_(to, channel, encoded(message));
  }
  void persist(std::vector<Record>&& records) override {
    for (Record& one : records)
      unwritten_.emplace_back(store_.append(encoded(one)), std::move(one));
  }
  void answer(RequestId id, Reply&& reply) override {
    if (const auto open = open_.extract(id.value())) open.mapped()(std::move(reply));
  }
  void notify(typename A::Notice&&) override {}

 protected:
  void load(M machine, Duration ahead = {}) {
    driver_.emplace(io_, std::move(machine), *this, ahead);
  }
  // Valid until the next call.
  const std::string& encoded(const auto& value) {
    buffer_.clear();
    wire::encode(value, buffer_);
    return buffer_;
  }
  void release(RecordSeq below) {
    if (below != RecordSeq()) store_.release(below.value() + before_);
  }
  void report_disk(bool is_full) {
    Vitals vitals;
    vitals.disk_full = is_full;
    sampled(vitals);
  }
  void begin(std::vector<Record> records) { driver_.value().start(std::move(records)); }
  void sampled(const Vitals& vitals) { driver_.value().sampled(vitals); }
  // For a driver that reads or writes some messages itself.
  void receive(NodeId from, Message message) { driver_.value().receive(from, std::move(message)); }
  void carry(NodeId to, net::Channel channel, std::string_view message) {
    carry_(to, channel, message);
  }
  virtual void written(const Record&) {}  // it is durable
  // What is as if it were lost while the disk has no room. Of others, the reserve takes the traces.
  [[nodiscard]] virtual bool fills_disk(const Message&) const { return true; }
  [[nodiscard]] Duration latest_sync() const { return sync_time_; }

  net::asio::io_context& io_;
  net::MachineLog& store_;
  std::optional<net::Driver<M>> driver_;
  std::uint64_t before_ = 0;  // records appended before load(), which the machine does not count
  std::string buffer_;

 private:
  Carry carry_;
  std::unordered_map<std::uint64_t, Then> open_;
  std::uint64_t asked_ = 0;
  std::deque<std::pair<std::uint64_t, Record>> unwritten_;  // with its number in the store
  Duration sync_time_;
  RecordSeq released_;
  std::optional<std::uint64_t> checkpoint_began_;  // in bytes_so_far(), as is the next
  std::uint64_t checkpoint_ended_ = 0, checkpoint_bytes_ = 0;
};

}  // namespace lockstep::node
