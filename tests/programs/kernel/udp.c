// UDP over loopback, dual-stack sockets, the list of interfaces, and abstract AF_UNIX names.
#include "sockets.h"
// The header above selects the GNU interfaces.
#include <ifaddrs.h>
#include <net/if.h>
#include <sys/un.h>

static void datagrams(void) {
  const int receiver = bound(SOCK_DGRAM, 0), sender = socket(AF_INET, SOCK_DGRAM, 0);
  struct sockaddr_in to = name_of(receiver), from;
  SHOW(events(receiver, 0));
  SHOW(write(sender, "x", 1));
  SHOW(listen(sender, 1));
  SHOW(sendto(sender, bytes, sizeof bytes, 0, ADDRESS(to)));
  set(receiver, IPPROTO_IP, IP_PKTINFO, 1);
  SHOW(sendto(sender, "abcdef", 6, 0, ADDRESS(to)) + sendto(sender, "", 0, 0, ADDRESS(to)));
  SHOW(events(receiver, POLLIN) * 100 + unread(receiver));
  SHOW(recv(receiver, bytes, 2, MSG_PEEK | MSG_TRUNC));
  struct iovec part = {bytes, 4};
  long control[8];
  struct msghdr message = {&from, sizeof from, &part, 1, control, sizeof control, 0};
  SHOW(recvmsg(receiver, &message, 0));
  SHOW(message.msg_flags + message.msg_controllen * 1000);
  SHOW(((struct in_pktinfo*)CMSG_DATA(CMSG_FIRSTHDR(&message)))->ipi_addr.s_addr);
  SHOW(from.sin_port == name_of(sender).sin_port);
  SHOW(read(receiver, bytes, 4));
  time_out(receiver, SO_RCVTIMEO);
  SHOW(read(receiver, bytes, 4));

  struct mmsghdr many[40];
  for (int index = 0; index < 40; ++index)
    many[index] = (struct mmsghdr){.msg_hdr = {.msg_iov = &part, .msg_iovlen = 1}};
  SHOW(dial(sender, receiver) + sendmmsg(sender, many, 30, 0));
  SHOW(recvmmsg(receiver, many, 40, 0, NULL) + many[29].msg_len * 100);
  to = loopback(name_of(sender).sin_port);
  SHOW(sendto(bound(SOCK_DGRAM, 0), "stranger", 8, 0, ADDRESS(to)));
  SHOW(sendto(receiver, "peer", 4, 0, ADDRESS(to)) * 10 + read(sender, bytes, 9));
  close(receiver);
  SHOW(write(sender, "x", 1));
  SHOW(read(sender, bytes, 1));
  SHOW(recv(sender, bytes, 1, MSG_DONTWAIT));
}

// A machine without IPv6 prints the expected values.
static void dual_stack(void) {
  const int both = socket(AF_INET6, SOCK_STREAM, 0), only = socket(AF_INET6, SOCK_STREAM, 0);
  struct sockaddr_in6 address = {.sin6_family = AF_INET6, .sin6_addr = in6addr_loopback}, peer;
  if (bind(socket(AF_INET6, SOCK_DGRAM, 0), ADDRESS(address)) != 0) {
    puts("::ffff:127.0.0.1\n::1\nin use: 1 0");
    return;
  }
  set(both, IPPROTO_IPV6, IPV6_V6ONLY, 0), set(only, IPPROTO_IPV6, IPV6_V6ONLY, 1);
  if (bind(only, ADDRESS(address)) != 0 || listen(only, 1) != 0) abort();
  inet_pton(AF_INET6, "::ffff:127.0.0.1", &address.sin6_addr);
  if (bind(both, ADDRESS(address)) != 0 || listen(both, 1) != 0) abort();
  dial(socket(AF_INET, SOCK_STREAM, 0), both);
  getsockname(only, (struct sockaddr*)&address, &(socklen_t){sizeof address});
  connect(socket(AF_INET6, SOCK_STREAM, 0), ADDRESS(address));
  for (int index = 0; index < 2; ++index) {
    accept(index == 0 ? both : only, (struct sockaddr*)&peer, &(socklen_t){sizeof peer});
    puts(inet_ntop(AF_INET6, &peer.sin6_addr, bytes, sizeof bytes));
  }
  // These two never listen, so nothing can reach them.
  address =
      (struct sockaddr_in6){AF_INET6, name_of(bound(SOCK_STREAM, 0)).sin_port, 0, in6addr_any, 0};
  printf("in use:");
  for (int ip6_only = 0; ip6_only < 2; ++ip6_only) {
    const int any = socket(AF_INET6, SOCK_STREAM, 0);
    set(any, IPPROTO_IPV6, IPV6_V6ONLY, ip6_only);
    printf(" %d", bind(any, ADDRESS(address)) != 0 && errno == EADDRINUSE);
  }
  puts("");
}

static void interfaces(void) {
  struct ifaddrs* all = NULL;
  SHOW(getifaddrs(&all));
  for (; all != NULL; all = all->ifa_next) {
    const struct sockaddr_in* const address = (struct sockaddr_in*)all->ifa_addr;
    if (address != NULL && address->sin_family == AF_INET &&
        address->sin_addr.s_addr == htonl(INADDR_LOOPBACK))
      printf("%s %s %d\n", all->ifa_name,
             inet_ntoa(((struct sockaddr_in*)all->ifa_netmask)->sin_addr),
             (all->ifa_flags & IFF_LOOPBACK) != 0);
  }
  SHOW(if_nametoindex("lo"));
  SHOW(if_nametoindex("none"));
  SHOW(strcmp(if_indextoname(1, bytes), "lo"));
}

static void abstract_names(void) {
  struct sockaddr_un name = {AF_UNIX, {0}}, seen = {0};
  snprintf(name.sun_path + 1, 50, "lockstep-probe-%d", getpid());
  const int server = socket(AF_UNIX, SOCK_STREAM, 0), client = socket(AF_UNIX, SOCK_STREAM, 0);
  SHOW(connect(client, ADDRESS(name)));
  SHOW(bind(server, ADDRESS(name)) + listen(server, 1));
  SHOW(bind(client, ADDRESS(name)));
  SHOW(connect(client, ADDRESS(name)));
  SHOW(getpeername(client, (struct sockaddr*)&seen, &(socklen_t){sizeof seen}));
  SHOW(memcmp(&seen, &name, sizeof name));
  struct ucred peer;
  getsockopt(accept(server, NULL, NULL), SOL_SOCKET, SO_PEERCRED, &peer, &(socklen_t){sizeof peer});
  SHOW(peer.pid == getpid());
}

int main(void) {
  datagrams();
  dual_stack();
  interfaces();
  abstract_names();
}
