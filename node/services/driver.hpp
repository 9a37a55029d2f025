// ServiceDriver: one machine beside the store, on the node's log and transport.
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
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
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
  // Nothing: no reply in time.
  using OnReply = std::function<void(std::optional<Reply>&&)>;

  // The machine's instants are `ahead` of this process's time.
  ServiceDriver(net::asio::io_context& io, M machine, net::MachineLog& store, Duration ahead,
                Carry carry)
      : io_(io),
        store_(store),
        carry_(std::move(carry)),
        driver_(io, std::move(machine), *this, ahead) {}

  [[nodiscard]] const M& machine() const { return driver_.machine(); }
  [[nodiscard]] Instant now() const { return driver_.now(); }
  // On the disk. Without it nothing is asked.
  [[nodiscard]] bool has_room() const { return store_.has_room(); }
  // Otherwise, without room, the next segment is still being made.
  [[nodiscard]] bool is_full() const { return store_.is_full(); }

  // False: that is no message of this machine.
  bool deliver(NodeId from, std::string_view bytes) {
    auto message = wire::decode<Message>(bytes);
    if (message && (has_room() || !fills_disk(*message)))
      driver_.receive(from, std::move(*message));
    return message.has_value();
  }

  // REQUIRES: has_room().
  void ask(Request request, Duration patience, OnReply on_reply) {
    check(has_room(), "nothing is asked without room");
    const RequestId id(++asked_);
    Open& open = open_[id];
    open.on_reply = std::move(on_reply);
    open.deadline = std::make_unique<net::asio::steady_timer>(io_);
    open.deadline->expires_after(std::chrono::nanoseconds(patience.ns()));
    open.deadline->async_wait([this, id](const net::ErrorCode& error) {
      if (!error) end(id, std::nullopt);
    });
    driver_.request(id, std::move(request));
  }

  // A request that has no reply, and whose records the reserve of a full disk takes.
  void order(Request request) { driver_.request(RequestId(++asked_), std::move(request)); }

  // Tells the machine what the log has made durable since; the latest sync took so long.
  void synced(Duration sync) {
    const std::uint64_t upto = store_.durable();
    if (unwritten_.empty() || upto < unwritten_.front().first) return;
    sync_time_ = sync;
    for (; !unwritten_.empty() && unwritten_.front().first <= upto; unwritten_.pop_front())
      written(unwritten_.front().second);
    driver_.persisted(RecordSeq(upto));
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
    buffer_.clear();
    wire::encode(message, buffer_);
    carry_(to, is_worthless_later(message) ? net::Channel::datagram : net::Channel::reliable,
           buffer_);
  }
  void persist(std::vector<Record>&& records) override {
    for (Record& record : records) {
      buffer_.clear();
      wire::encode(record, buffer_);
      unwritten_.emplace_back(store_.append(buffer_), std::move(record));
    }
  }
  void answer(RequestId id, Reply&& reply) override { end(id, std::move(reply)); }
  void notify(typename A::Notice&&) override {}

 protected:
  void begin(std::vector<Record> records) { driver_.start(std::move(records)); }
  void sampled(const Vitals& vitals) { driver_.sampled(vitals); }
  // For a driver that reads or writes some messages itself.
  void receive(NodeId from, Message message) { driver_.receive(from, std::move(message)); }
  void carry(NodeId to, net::Channel channel, std::string_view message) {
    carry_(to, channel, message);
  }
  virtual void written(const Record&) {}  // it is durable
  // What is as if it were lost while the disk has no room. Of others, the reserve takes the traces.
  [[nodiscard]] virtual bool fills_disk(const Message&) const { return true; }
  [[nodiscard]] Duration latest_sync() const { return sync_time_; }

  net::asio::io_context& io_;
  net::MachineLog& store_;

 private:
  struct Open {
    OnReply on_reply;
    std::unique_ptr<net::asio::steady_timer> deadline;
  };
  void end(RequestId id, std::optional<Reply>&& reply) {
    auto node = open_.extract(id);
    if (!node.empty()) node.mapped().on_reply(std::move(reply));
  }

  Carry carry_;
  net::Driver<M> driver_;
  std::map<RequestId, Open> open_;
  std::uint64_t asked_ = 0;
  std::deque<std::pair<std::uint64_t, Record>> unwritten_;  // with its number in the store
  Duration sync_time_;
  RecordSeq released_;
  std::optional<std::uint64_t> checkpoint_began_;  // in bytes_so_far(), as is the next
  std::uint64_t checkpoint_ended_ = 0, checkpoint_bytes_ = 0;
  std::string buffer_;
};

}  // namespace lockstep::node
