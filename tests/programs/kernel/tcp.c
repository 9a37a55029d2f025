// TCP over loopback.
#include "sockets.h"
// The header above selects the GNU interfaces.
#include <sys/sendfile.h>
#include <sys/uio.h>

static int listener, a, b;
static volatile sig_atomic_t signals;
static void count_signal(int number) { signals += number != 0; }

static void new_pair(void) {
  if (a != 0) close(a), close(b);
  a = socket(AF_INET, SOCK_STREAM, 0);
  if (dial(a, listener) != 0 || (b = accept(listener, NULL, NULL)) < 0) abort();
}

static void unconnected(void) {
  const int one = socket(AF_INET, SOCK_STREAM, 0);
  struct sockaddr_in address = loopback(0);
  SHOW(events(one, 0));
  SHOW(read(one, bytes, 1));
  SHOW(send(one, "x", 1, MSG_NOSIGNAL));
  SHOW(accept(one, NULL, NULL));
  SHOW(shutdown(one, SHUT_WR));
  SHOW(getpeername(one, (struct sockaddr*)&address, &(socklen_t){sizeof address}));
  SHOW(name_of(one).sin_port);
  SHOW(bind(one, (struct sockaddr*)&address, 4));
  SHOW(get(one, SOL_SOCKET, SO_DOMAIN) + 10 * get(one, SOL_SOCKET, SO_PROTOCOL));
  SHOW(set(one, IPPROTO_TCP, TCP_NODELAY, 7) + get(one, IPPROTO_TCP, TCP_NODELAY));
  SHOW(set(one, IPPROTO_TCP, TCP_KEEPIDLE, 0));
  SHOW(set(one, SOL_SOCKET, SO_RCVBUF, 50000) + get(one, SOL_SOCKET, SO_RCVBUF));
  SHOW(events(listener, 0));
  SHOW(get(listener, SOL_SOCKET, SO_ACCEPTCONN));
}

static void ports(void) {
  int first = bound(SOCK_STREAM, 0), second = socket(AF_INET, SOCK_STREAM, 0);
  struct sockaddr_in address = name_of(first);
  SHOW(bind(first, ADDRESS(address)));
  SHOW(bind(second, ADDRESS(address)));
  set(first, SOL_SOCKET, SO_REUSEADDR, 1), set(second, SOL_SOCKET, SO_REUSEADDR, 1);
  SHOW(bind(second, ADDRESS(address)));
  SHOW(listen(first, 1));
  SHOW(listen(second, 1));
  close(first);
  set(second, SOL_SOCKET, SO_REUSEPORT, 1);
  SHOW(listen(second, 1));
  first = socket(AF_INET, SOCK_STREAM, 0);
  set(first, SOL_SOCKET, SO_REUSEPORT, 1);
  SHOW(bind(first, ADDRESS(address)) + listen(first, 1));
  close(first), close(second);
  SHOW(close(bound(SOCK_STREAM, address.sin_port)));
}

static void connecting(void) {
  const int closed = bound(SOCK_STREAM, 0), patient = socket(AF_INET, SOCK_STREAM, 0);
  int hasty = socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK, 0);
  SHOW(dial(patient, closed));
  SHOW(dial(hasty, closed));
  SHOW(events(hasty, POLLOUT));
  SHOW(get(hasty, SOL_SOCKET, SO_ERROR));
  SHOW(get(hasty, SOL_SOCKET, SO_ERROR));
  SHOW(events(hasty, 0));
  listen(closed, 8);
  time_out(closed, SO_RCVTIMEO);
  SHOW(accept(closed, NULL, NULL));
  SHOW(dial(patient, closed));
  SHOW(dial(patient, closed));
  hasty = socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK, 0);
  SHOW(dial(hasty, closed));
  SHOW(events(hasty, POLLOUT));
  SHOW(dial(hasty, closed));
  SHOW(events(closed, POLLIN));
  struct sockaddr_in peer;
  const int taken =
      accept4(closed, (struct sockaddr*)&peer, &(socklen_t){sizeof peer}, SOCK_NONBLOCK);
  SHOW(peer.sin_port == name_of(patient).sin_port && peer.sin_addr.s_addr == htonl(0x7f000001));
  SHOW(read(taken, bytes, 1));
  close(closed);
  SHOW(events(hasty, POLLIN));
  SHOW(read(hasty, bytes, 1));
}

static void reading(void) {
  new_pair();
  SHOW(writev(a, (struct iovec[]){{"abc", 3}, {"defg", 4}}, 2));
  SHOW(events(b, POLLIN) * 100 + unread(b));
  SHOW(recv(b, bytes, 2, MSG_PEEK));
  SHOW(readv(b, (struct iovec[]){{bytes, 1}, {bytes + 1, 4}}, 2));
  SHOW(memcmp(bytes, "abcde", 5));
  time_out(b, SO_RCVTIMEO);
  SHOW(recv(b, bytes, 5, MSG_WAITALL));
  SHOW(read(b, bytes, 5));
  SHOW(events(b, 0));
  SHOW(recv(a, bytes, 5, MSG_DONTWAIT));
  const char* volatile nowhere = NULL;
  SHOW(write(a, nowhere, 5));
  setitimer(ITIMER_REAL, &(struct itimerval){{0, 20000}, {0, 20000}}, NULL);
  const long interrupted = read(a, bytes, 1);
  setitimer(ITIMER_REAL, &(struct itimerval){0}, NULL);
  SHOW(interrupted);
  const int file = open("sent", O_RDWR | O_CREAT, 0600);
  off_t offset = write(file, "0123456789", 10) - 7;
  SHOW(sendfile(a, file, &offset, 100));
  SHOW(offset + events(b, POLLIN) + read(b, bytes, 100) + bytes[0]);
}

static void edges(void) {
  new_pair();
  const int epoll = epoll_create1(0);
  struct epoll_event event = {EPOLLIN | EPOLLRDHUP | EPOLLET, {0}};
  epoll_ctl(epoll, EPOLL_CTL_ADD, b, &event);
  for (int round = 0; round < 2; ++round) {
    SHOW(write(a, "x", 1) + epoll_wait(epoll, &event, 1, 5000));
    SHOW(epoll_wait(epoll, &event, 1, 0));
  }
  SHOW(shutdown(a, SHUT_WR) + epoll_wait(epoll, &event, 1, 5000) + event.events);
}

static void closing(void) {
  new_pair();
  signals = 0;
  SHOW(write(a, "x", 1) + shutdown(a, SHUT_WR));
  SHOW(write(a, "x", 1));
  SHOW(signals);
  SHOW(events(b, POLLRDHUP));
  SHOW(read(b, bytes, 5));
  SHOW(read(b, bytes, 5));
  SHOW(write(b, "yz", 2) + shutdown(b, SHUT_WR));
  SHOW(events(a, POLLRDHUP));
  SHOW(read(a, bytes, 5));

  new_pair();
  b = close(b) - 1;
  SHOW(read(a, bytes, 5));
  SHOW(write(a, "x", 1));
  SHOW(events(a, POLLERR));
  SHOW(write(a, "x", 1));
  SHOW(signals);

  new_pair();
  SHOW(write(a, "unread", 6) + write(b, "last", 4) + events(b, POLLIN));
  b = close(b) - 1;
  SHOW(events(a, POLLERR));
  SHOW(read(a, bytes, 5));
  SHOW(read(a, bytes, 5));
  SHOW(read(a, bytes, 5));
  SHOW(send(a, "x", 1, MSG_NOSIGNAL));

  new_pair();
  setsockopt(b, SOL_SOCKET, SO_LINGER, &(struct linger){1, 0}, sizeof(struct linger));
  b = close(b) - 1;
  SHOW(read(a, bytes, 5));
}

static void back_pressure(void) {
  enum { size = 16 << 20 };
  char* const large = calloc(size, 1);
  new_pair();
  time_out(a, SO_SNDTIMEO);
  long sent = write(a, large, size), count = 0;
  SHOW(sent > 0 && sent < size);
  while ((count = send(a, large, size, MSG_DONTWAIT)) > 0) sent += count;
  SHOW(count);
  SHOW(recv(b, large, (size_t)sent, MSG_WAITALL) == sent);
  SHOW(events(a, POLLOUT));

  new_pair();
  for (int index = 0; index < size; index += 997) large[index] = (char)index;
  if (fork() == 0) _exit(write(a, large, size) != size);
  char* const copy = malloc(size);
  SHOW(recv(b, copy, size, MSG_WAITALL) + memcmp(copy, large, size));
  wait(NULL);
}

static void closed_window(void) {
  new_pair();
  set(a, IPPROTO_TCP, TCP_USER_TIMEOUT, 300);
  while (send(a, bytes, sizeof bytes, MSG_DONTWAIT) > 0) continue;
  poll(&(struct pollfd){a, POLLIN, 0}, 1, 30000);
  SHOW(get(a, SOL_SOCKET, SO_ERROR) == ETIMEDOUT);
}

static void inheritance(void) {
  new_pair();
  const int copy = dup(a);
  a = close(a) - 1;
  if (fork() == 0) _exit(dup2(copy, STDOUT_FILENO) + execlp("echo", "echo", "hello", NULL));
  wait(NULL);
  SHOW(read(b, bytes, 100));
  SHOW(events(b, 0));
  close(copy);
  SHOW(read(b, bytes, 100));
}

int main(void) {
  sigaction(SIGPIPE, &(struct sigaction){.sa_handler = count_signal}, NULL);
  sigaction(SIGALRM, &(struct sigaction){.sa_handler = count_signal}, NULL);
  listen(listener = bound(SOCK_STREAM, 0), 8);
  unconnected();
  ports();
  connecting();
  reading();
  edges();
  closing();
  back_pressure();
  closed_window();
  inheritance();
}
