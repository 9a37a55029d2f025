// Timeouts, timers, futexes, and transfers that block.
#include "probes.h"

#include <linux/futex.h>
#include <semaphore.h>
#include <sys/epoll.h>
#include <sys/mman.h>
#include <sys/select.h>
#include <sys/sem.h>
#include <sys/sendfile.h>
#include <sys/socket.h>
#include <sys/time.h>
#include <sys/timerfd.h>
#include <sys/uio.h>

static int ends[2];
static char bytes[1 << 20];
static pthread_t other;
static const struct itimerspec in_20_ms = {{0, 0}, {0, 20000000}};

static void* write_later(void* unused) {
  usleep(20000);
  write(ends[1], "x", 1);
  return unused;
}

static void time_left(void) {
  pipe(ends);
  pthread_create(&other, NULL, write_later, NULL);
  fd_set set = {0};
  FD_SET(ends[0], &set);
  struct timeval left = {40, 0};
  SHOW(select(ends[0] + 1, &set, NULL, NULL, &left));
  SHOW(left.tv_sec > 0 && left.tv_sec < 40);
  struct timespec exact = {0, 5000000};
  struct pollfd never = {ends[1], POLLIN, 77};
  SHOW(syscall(SYS_ppoll, &never, 1, &exact, NULL, 8));
  SHOW(exact.tv_nsec + never.revents);
}

static void invalid_times(void) {
  const struct timespec wrong = {0, 2000000000}, negative = {-1, 0};
  struct timespec now;
  int word = 0;
  SHOW(nanosleep(&wrong, NULL));
  SHOW(clock_nanosleep(CLOCK_MONOTONIC, 0, &negative, NULL));
  SHOW(ppoll(NULL, 0, &wrong, NULL));
  SHOW(syscall(SYS_futex, &word, FUTEX_WAIT, 0, &wrong));
  SHOW(clock_gettime(99, &now));
  SHOW(clock_getres(99, &now));
  SHOW(timerfd_settime(timerfd_create(CLOCK_MONOTONIC, 0), 0, &(struct itimerspec){wrong}, NULL));
}

static void times_of_day(void) {
  const long before = milliseconds(CLOCK_REALTIME);
  struct timeval now;
  time_t stored = 0;
  SHOW(gettimeofday(&now, NULL));
  const long seconds = time(&stored), exact = now.tv_sec * 1000 + now.tv_usec / 1000;
  SHOW(before <= exact && exact <= milliseconds(CLOCK_REALTIME));
  SHOW(seconds == stored && labs(seconds - now.tv_sec) < 40);
}

static void processor_time(void) {
  const long before = milliseconds(CLOCK_PROCESS_CPUTIME_ID);
  usleep(100000);
  SHOW(milliseconds(CLOCK_PROCESS_CPUTIME_ID) - before < 50);
  clockid_t own;
  pthread_getcpuclockid(pthread_self(), &own);
  while (milliseconds(CLOCK_THREAD_CPUTIME_ID) < 3) continue;
  SHOW(milliseconds(own) >= 3 && milliseconds(own) < 1000);
}

static void timer_files(void) {
  const int timer = timerfd_create(CLOCK_MONOTONIC, 0), copy = dup(timer), epoll = epoll_create1(0);
  struct epoll_event event = {EPOLLIN | EPOLLOUT};
  unsigned long count = 0;
  epoll_ctl(epoll, EPOLL_CTL_ADD, timer, &event);
  SHOW(epoll_wait(epoll, &event, 1, 5));
  SHOW(write(timer, &count, 8));
  SHOW(timerfd_settime(copy, 0, &in_20_ms, NULL));
  close(copy);
  SHOW(read(timer, &count, 8) + count);
  if (fork() == 0) _exit(timerfd_settime(timer, 0, &in_20_ms, NULL));
  SHOW(read(timer, &count, 8) + count);
  timerfd_settime(timer, 0, &(struct itimerspec){{0, 5000000}, {0, 5000000}}, NULL);
  usleep(22000);
  SHOW(read(timer, &count, 8) == 8 && count >= 4);
  timerfd_settime(timer, 0, &in_20_ms, NULL);
  wait(NULL);
  close(timer);
  SHOW(epoll_wait(epoll, &event, 1, 40));
  SHOW(timerfd_settime(epoll, 0, &in_20_ms, NULL));
}

static void edge_triggered(void) {
  pipe(ends);
  const int epoll = epoll_create1(0);
  struct epoll_event event = {EPOLLIN | EPOLLET};
  epoll_ctl(epoll, EPOLL_CTL_ADD, ends[0], &event);
  pthread_create(&other, NULL, write_later, NULL);
  SHOW(epoll_wait(epoll, &event, 1, -1));
  SHOW(epoll_wait(epoll, &event, 1, 10));
  SHOW(epoll_wait(epoll, &event, 1, 0));
  close(ends[1]);
  SHOW(epoll_wait(epoll, &event, 1, -1) + event.events);
}

static void socket_timeouts(void) {
  socketpair(AF_UNIX, SOCK_STREAM, 0, ends);
  const struct timeval timeout = {0, 20000};
  setsockopt(ends[0], SOL_SOCKET, SO_RCVTIMEO, &timeout, sizeof timeout);
  setsockopt(ends[0], SOL_SOCKET, SO_SNDTIMEO, &timeout, sizeof timeout);
  const long start = milliseconds(CLOCK_MONOTONIC);
  SHOW(recv(ends[0], bytes, 1, 0));
  SHOW(read(ends[0], bytes, 1));
  SHOW(milliseconds(CLOCK_MONOTONIC) - start >= 30);
  const long sent = write(ends[0], bytes, sizeof bytes);
  SHOW(sent > 0 && sent < (long)sizeof bytes);
  SHOW(send(ends[0], bytes, sizeof bytes, 0));
}

static void long_transfers(void) {
  socketpair(AF_UNIX, SOCK_STREAM, 0, ends);
  for (size_t index = 0; index < sizeof bytes; ++index) bytes[index] = (char)(index % 251);
  if (fork() == 0) {
    static char got[sizeof bytes];
    int equal = 0;
    close(ends[0]);
    while (recv(ends[1], got, sizeof got, MSG_WAITALL) == sizeof got)
      equal += memcmp(got, bytes, sizeof got) == 0;
    _exit(equal);
  }
  struct iovec pieces[] = {{bytes, 300000}, {bytes + 300000, sizeof bytes - 300000}};
  SHOW(send(ends[0], bytes, sizeof bytes, 0));
  SHOW(writev(ends[0], pieces, 2));
  SHOW(sendmsg(ends[0], &(struct msghdr){.msg_iov = pieces, .msg_iovlen = 2}, 0));
  const int file = memfd_create("bytes", 0);
  write(file, bytes, sizeof bytes);
  for (off_t done = 0; done < (off_t)sizeof bytes;)
    if (sendfile(ends[0], file, &done, sizeof bytes) <= 0) break;
  close(ends[0]);
  int status = 0;
  wait(&status);
  SHOW(WEXITSTATUS(status));
}

static void futex_operations(void) {
  int first = 1, second = 4;
  SHOW(syscall(SYS_futex, &first, FUTEX_CMP_REQUEUE, 1, 1, &second, 7));
  SHOW(syscall(SYS_futex, &first, FUTEX_WAKE_OP, 1, 1, &second,
               FUTEX_OP(FUTEX_OP_ADD, -1, FUTEX_OP_CMP_EQ, 0)));
  SHOW(second);
  sem_t never;
  sem_init(&never, 0, 0);
  SHOW(sem_timedwait(&never, &(struct timespec){time(NULL) - 1, 0}));
}

static void inherited_priority(void) {
  pthread_mutex_t* const lock =
      mmap(NULL, 4096, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
  pthread_mutexattr_t kind;
  pthread_mutexattr_init(&kind);
  pthread_mutexattr_setprotocol(&kind, PTHREAD_PRIO_INHERIT);
  pthread_mutexattr_setpshared(&kind, PTHREAD_PROCESS_SHARED);
  pthread_mutexattr_setrobust(&kind, PTHREAD_MUTEX_ROBUST);
  SHOW(pthread_mutex_init(lock, &kind));
  pipe(ends);
  for (int unlocks = 1; unlocks >= 0; --unlocks) {
    if (fork() == 0) {
      pthread_mutex_lock(lock);
      write(ends[1], "x", 1);
      usleep(10000);
      _exit(unlocks && pthread_mutex_unlock(lock));
    }
    read(ends[0], bytes, 1);
    SHOW(pthread_mutex_lock(lock));
    pthread_mutex_consistent(lock);
    SHOW(pthread_mutex_unlock(lock));
    wait(NULL);
  }
}

static sem_t posted;
static void post(int signal) { sem_post(&posted); }

static void restarted_wait(void) {
  sem_init(&posted, 0, 0);
  sigaction(SIGALRM, &(struct sigaction){.sa_handler = post, .sa_flags = SA_RESTART}, NULL);
  ualarm(10000, 0);
  SHOW(sem_wait(&posted));
}

static void system_v_semaphore(void) {
  const int id = semget(IPC_PRIVATE, 1, 0600);
  struct sembuf down = {0, -1, 0}, up = {0, 1, 0};
  SHOW(semtimedop(id, &down, 1, &in_20_ms.it_value));
  if (fork() == 0) _exit(usleep(10000) + semop(id, &up, 1));
  SHOW(semop(id, &down, 1));
  wait(NULL);
  semctl(id, 0, IPC_RMID);
}

int main(void) {
  void (*const probes[])(void) = {time_left,          invalid_times,  times_of_day,
                                  processor_time,     timer_files,    edge_triggered,
                                  socket_timeouts,    long_transfers, futex_operations,
                                  inherited_priority, restarted_wait, system_v_semaphore};
  run_probes(probes, sizeof probes / sizeof probes[0]);
}
