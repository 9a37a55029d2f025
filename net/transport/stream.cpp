#include "net/transport/stream.hpp"

#include <sys/socket.h>

#include <netinet/tcp.h>

namespace lockstep::net {
namespace {

using asio::ip::tcp;

class Plain final : public Stream {
 public:
  explicit Plain(tcp::socket socket) : socket_(std::move(socket)) {}

  tcp::socket& socket() override { return socket_; }
  void open(Side, User user) override {
    asio::post(socket_.get_executor(), [user = std::move(user)] { user->opened({}); });
  }
  void read_some(std::span<char> into, User user) override {
    socket_.async_read_some(asio::buffer(into.data(), into.size()),
                            [user = std::move(user)](const ErrorCode& error, std::size_t bytes) {
                              user->arrived(error, bytes);
                            });
  }
  void write(std::string_view bytes, User user) override {
    asio::async_write(
        socket_, asio::buffer(bytes.data(), bytes.size()),
        [user = std::move(user)](const ErrorCode& error, std::size_t) { user->written(error); });
  }
  std::size_t write_at_once(std::string_view bytes) override {
    const ssize_t taken =
        ::send(socket_.native_handle(), bytes.data(), bytes.size(), MSG_DONTWAIT | MSG_NOSIGNAL);
    return taken < 0 ? 0 : static_cast<std::size_t>(taken);
  }
  [[nodiscard]] std::optional<std::string> not_node(NodeId) const override { return std::nullopt; }
  [[nodiscard]] std::string explain(const ErrorCode& error) const override {
    return error.message();
  }

 private:
  tcp::socket socket_;
};

}  // namespace

std::unique_ptr<Stream> plain_stream(tcp::socket socket) {
  return std::make_unique<Plain>(std::move(socket));
}

void tune(tcp::socket& socket) {
  // None of these can fail on a connection that lives, and on a dead one the next read tells.
  ErrorCode ignored;
  socket.set_option(tcp::no_delay(true), ignored);
  socket.set_option(asio::socket_base::keep_alive(true), ignored);
#ifdef TCP_KEEPIDLE
  // Who is dialled only listens: a probe alone tells it that the other machine lost its power, and
  // by default the first one goes out after two hours. Until then that machine, back with a clock
  // that is behind, would look like an earlier incarnation of itself.
  using KeepIdle = asio::detail::socket_option::integer<IPPROTO_TCP, TCP_KEEPIDLE>;
  using KeepInterval = asio::detail::socket_option::integer<IPPROTO_TCP, TCP_KEEPINTVL>;
  socket.set_option(KeepIdle(2), ignored);
  socket.set_option(KeepInterval(1), ignored);
#endif
#ifdef TCP_USER_TIMEOUT
  // Without it a cut of the network is followed by the wait that TCP has doubled meanwhile; a
  // connection that is dialled again is faster. A process that is merely stopped still answers.
  using UserTimeout = asio::detail::socket_option::integer<IPPROTO_TCP, TCP_USER_TIMEOUT>;
  socket.set_option(UserTimeout(3000), ignored);
#endif
}

void acknowledge_and_delay([[maybe_unused]] tcp::socket& socket) {
#ifdef TCP_QUICKACK
  using QuickAck = asio::detail::socket_option::boolean<IPPROTO_TCP, TCP_QUICKACK>;
  ErrorCode ignored;  // as above
  socket.set_option(QuickAck(true), ignored);
  socket.set_option(QuickAck(false), ignored);
#endif
}

}  // namespace lockstep::net
