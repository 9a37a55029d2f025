// The relay's state, and its handlers of system calls.
#pragma once
#ifdef __x86_64__

#include <sys/socket.h>
#include <sys/uio.h>

#include <deque>
#include <map>
#include <string>
#include <unordered_map>
#include <utility>
#include <vector>

#include "sim/hosted/programs/sockets/local_names.hpp"
#include "sim/hosted/programs/sockets/readiness.hpp"
#include "sim/hosted/programs/sockets/relay.hpp"
#include "sim/hosted/programs/sockets/results.hpp"

namespace lockstep::sim::programs {

class SocketRelay final : public Relay {
 public:
  SocketRelay(Hosts& hosts, NodeId self, std::uint64_t seed);

  void advance(Instant now) override;
  void deliver(NodeId from, const Packet& packet) override;
  std::vector<OutgoingPacket> take_packets() override { return transport_.take_packets(); }
  std::vector<ConnectionEvent> take_events() override { return transport_.take_events(); }
  std::set<std::string> take_unknown_names() override { return transport_.take_unknown_names(); }
  std::optional<Instant> deadline() const override { return transport_.deadline(); }
  std::set<std::uint16_t> open_ports() const override { return transport_.open_ports(); }
  void program_ended() override;

  std::vector<long> calls() const override;
  bool handle(supervisor::Call& call) override;
  void settle(Instant /*now*/) override { notice_closes(); }
  std::optional<std::string> table(std::string_view name,  // tables.cpp
                                   Extension* disk) const override;
  std::optional<Offer> offer(const supervisor::OpenFile& file, std::size_t most) override;
  void use_offer(const supervisor::OpenFile& file, std::size_t read,
                 std::string_view written) override;

 private:
  using Call = supervisor::Call;
  using Address = supervisor::Address;
  using State = SocketStatus::State;

  // A program's socket. A netlink socket has an idle UDP socket in the transport.
  struct Entry {
    int family = AF_INET, type = SOCK_STREAM;
    std::map<std::pair<int, int>, std::string> options = {};  // as set, by level and name
    Duration receive_timeout = {}, send_timeout = {};         // 0: none
    SocketId id = 0;
    dev_t device = 0;
    ino_t inode = 0;
    bool is_connecting = false;  // until connect() has returned the outcome
    bool connect_blocks = false;
    bool is_offered = false;
    std::deque<std::string> netlink_replies = {};

    [[nodiscard]] bool is_tcp() const { return type == SOCK_STREAM; }
    [[nodiscard]] int int_option(int level, int name) const;
  };

  // relay.cpp: which handler gets a call, and what the program's sockets signal.
  [[nodiscard]] Entry* find(Call& call, int descriptor);
  bool dispatch(Call& call, Entry& entry);
  void adopt(Call& call, int descriptor, Entry entry);
  [[nodiscard]] SocketStatus status_to_show(const Entry& entry) const;
  void show(const Entry& entry, int near = -1);
  void show_changes();
  void notice_closes();
  [[nodiscard]] static int near_end(Call& call, int descriptor);
  // Blocks the call and returns true, unless the socket, the flags or the time-out forbid that.
  bool wait(Call& call, Duration timeout, int flags = 0, std::size_t done = 0);

  // connections.cpp: addresses, and how sockets begin and end.
  bool create(Call& call);
  long bind(Call& call, Entry& entry);
  long listen(Call& call, Entry& entry);
  void connect(Call& call, Entry& entry);
  long begin_connect(Call& call, Entry& entry);
  void accept(Call& call, Entry& entry);
  long shutdown(Call& call, Entry& entry);
  long give_name(Call& call, const Entry& entry);
  bool attach(Call& call, const Entry& entry);
  void bind_implicitly(const Entry& entry);
  // Returns 0 or -errno.
  int read_address(Call& call, const Entry& entry, Address from, std::size_t size,
                   SocketAddress& address, bool is_own = false);
  static void give_address(Call& call, const Entry& entry, Address to, Address size_at,
                           SocketAddress address);

  // transfers.cpp: bytes and datagrams.
  struct Message;
  [[nodiscard]] static Message read_message(Call& call, Address header);
  bool transfer(Call& call, Entry& entry, bool sends);
  void transfer_many(Call& call, Entry& entry, bool sends);
  void send_file(Call& call, Entry& entry);
  long send(Call& call, Entry& entry, const Message& message, int flags, std::size_t done);
  long receive(Call& call, Entry& entry, const Message& message, int flags, std::size_t done);
  static void give_control(Call& call, const Entry& entry, const Message& message, Ip to,
                           int flags);

  // options.cpp
  long set_option(Call& call, Entry& entry);
  long get_option(Call& call, Entry& entry);
  [[nodiscard]] std::optional<int> computed_option(Entry& entry, int level, int name);
  bool control(Call& call);

  const Hosts& hosts_;
  NodeId self_;
  Transport transport_;
  Readiness readiness_;
  LocalNames local_names_;
  std::map<SocketId, Entry> entries_;
  std::unordered_map<ino_t, Entry*> by_inode_;  // never iterated
  struct Blocked {
    SocketId socket;
    std::size_t done;  // bytes that the call has moved so far
  };
  std::map<pid_t, Blocked> blocked_;  // by thread; valid only when its call is retried
};

}  // namespace lockstep::sim::programs

#endif
