// What the probes of TCP and UDP share. Each line of their output is one observation.
#pragma once
#define _GNU_SOURCE
#include <arpa/inet.h>
#include <errno.h>
#include <fcntl.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <sys/time.h>
#include <sys/wait.h>
#include <unistd.h>

#define SHOW(call) show(__func__, #call, (long)(call))
#define ADDRESS(address) (struct sockaddr*)&(address), sizeof(address)

static char bytes[1 << 16];

static inline void show(const char* probe, const char* call, long result) {
  if (result == -1) {
    printf("%s: %s = %s\n", probe, call, strerrorname_np(errno));
  } else {
    printf("%s: %s = %ld\n", probe, call, result);
  }
  fflush(stdout);
}

static inline struct sockaddr_in loopback(in_port_t port) {
  return (struct sockaddr_in){AF_INET, port, {htonl(INADDR_LOOPBACK)}, {0}};
}

static inline struct sockaddr_in name_of(int socket) {
  struct sockaddr_in address;
  getsockname(socket, (struct sockaddr*)&address, &(socklen_t){sizeof address});
  return address;
}

// The port is in network order. Returns the socket.
static inline int bound(int type, in_port_t port) {
  const int one = socket(AF_INET, type, 0);
  const struct sockaddr_in address = loopback(port);
  if (bind(one, ADDRESS(address)) != 0) abort();
  return one;
}

static inline int dial(int from, int to) {
  const struct sockaddr_in address = loopback(name_of(to).sin_port);
  return connect(from, ADDRESS(address));
}

static inline int set(int socket, int level, int name, int value) {
  return setsockopt(socket, level, name, &value, sizeof value);
}

static inline int get(int socket, int level, int name) {
  int value = 0;
  return getsockopt(socket, level, name, &value, &(socklen_t){sizeof value}) == 0 ? value : -1;
}

static inline void time_out(int socket, int name) {
  setsockopt(socket, SOL_SOCKET, name, &(struct timeval){0, 20000}, sizeof(struct timeval));
}

// All events of the socket, after a wait for one of `awaited` unless that is 0.
static inline int events(int socket, short awaited) {
  if (awaited != 0) poll(&(struct pollfd){socket, awaited, 0}, 1, 5000);
  struct pollfd all = {socket, POLLIN | POLLOUT | POLLRDHUP, 0};
  poll(&all, 1, 0);
  return all.revents;
}

static inline int unread(int socket) {
  int count = 0;
  return ioctl(socket, FIONREAD, &count) == 0 ? count : -1;
}
