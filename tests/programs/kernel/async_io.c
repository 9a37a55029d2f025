// The kernel's asynchronous I/O.
#include "probes.h"
// The header above selects the GNU interfaces.
#include <linux/aio_abi.h>
#include <sys/epoll.h>
#include <sys/eventfd.h>
#include <sys/time.h>
#include <sys/uio.h>

static aio_context_t context;
static struct io_event events[8];

static long set_up(unsigned count, aio_context_t* place) {
  return syscall(SYS_io_setup, count, place);
}

static struct iocb request(int operation, int file, const void* bytes, long size, long offset) {
  return (struct iocb){.aio_lio_opcode = operation,
                       .aio_fildes = file,
                       .aio_buf = (long)bytes,
                       .aio_nbytes = size,
                       .aio_offset = offset};
}

static long submit(struct iocb* one) { return syscall(SYS_io_submit, context, 1L, &one); }

static long collect(long least, long most, struct timespec* timeout) {
  return syscall(SYS_io_getevents, context, least, most, events, timeout);
}

// The result in the request's event, or -1 if it was refused.
static long perform(struct iocb one) {
  one.aio_data = 77;
  if (submit(&one) != 1) return -1;
  if (collect(1, 8, NULL) != 1 || events[0].data != 77 || events[0].obj != (long)&one) abort();
  return events[0].res == -1 ? -EPERM * 1000 : events[0].res;
}

static void contexts(void) {
  struct timespec none = {0, 0};
  SHOW(set_up(0, &context));
  SHOW(set_up(1, NULL));
  SHOW(collect(0, 1, &none));
  SHOW(set_up(1, &context));
  SHOW(set_up(1, &context));
  SHOW(collect(0, 1, NULL));
  SHOW(collect(1, 1, &none));
  SHOW(collect(2, 1, &none));
  SHOW(collect(-1, 1, &none));
  SHOW(syscall(SYS_io_submit, context, 0L, NULL));
  SHOW(syscall(SYS_io_submit, context, -1L, NULL));
  SHOW(syscall(SYS_io_submit, context, 1L, NULL));
  if (fork() == 0) SHOW(collect(0, 1, &none)), _exit(0);
  wait(NULL);
  SHOW(syscall(SYS_io_destroy, context));
  SHOW(syscall(SYS_io_destroy, context));
}

static void transfers(void) {
  char bytes[16] = "";
  const struct iovec parts[] = {{"12", 2}, {"345", 3}}, halves[] = {{bytes, 4}, {bytes + 4, 11}};
  const int file = open("transfers", O_RDWR | O_CREAT | O_DSYNC, 0600);
  struct iocb append = request(IOCB_CMD_PWRITE, file, "end", 3, 0);
  append.aio_rw_flags = RWF_APPEND | RWF_SYNC;
  set_up(1, &context);
  SHOW(perform(request(IOCB_CMD_PWRITE, file, "hello", 5, 0)));
  SHOW(perform(request(IOCB_CMD_PWRITEV, file, parts, 2, 4)));
  SHOW(perform(append));
  SHOW(perform(request(IOCB_CMD_PWRITE, file, "", 0, 99)));
  SHOW(perform(request(IOCB_CMD_PWRITE, file, NULL, 1, 0)));
  SHOW(perform(request(IOCB_CMD_FSYNC, file, NULL, 0, 0)));
  SHOW(perform(request(IOCB_CMD_FDSYNC, open(".", O_RDONLY), NULL, 0, 0)));
  SHOW(perform(request(IOCB_CMD_PREADV, file, halves, 2, 0)));
  SHOW(strcmp(bytes, "hell12345end"));
  SHOW(perform(request(IOCB_CMD_PREAD, file, bytes, 16, 9)) + memcmp(bytes, "end", 3));
  SHOW(perform(request(IOCB_CMD_PREAD, file, bytes, 16, 99)));
  SHOW(lseek(file, 0, SEEK_CUR));
  unlink("transfers");
  fsync(open(".", O_RDONLY));
  SHOW(perform(request(IOCB_CMD_PWRITE, file, "gone", 4, 12)));
  SHOW(lseek(file, 0, SEEK_END));
}

static void refusals(void) {
  const int file = creat("refusals", 0600), reader = open("refusals", O_RDONLY);
  struct iocb good = request(IOCB_CMD_PWRITE, file, "x", 1, 0), bad = good;
  struct iocb* three[] = {&good, &bad, &good};
  char byte;
  set_up(4, &context);
  SHOW(perform(request(IOCB_CMD_PWRITE, 999, "x", 1, 0)));
  SHOW(perform(request(IOCB_CMD_PWRITE, reader, "x", 1, 0)));
  SHOW(perform(request(IOCB_CMD_PREAD, file, &byte, 1, 0)));
  SHOW(perform(request(IOCB_CMD_PREAD, open(".", O_RDONLY), &byte, 1, 0)));
  SHOW(perform(request(IOCB_CMD_PWRITE, file, "x", 1, -1)));
  SHOW(perform(request(IOCB_CMD_PWRITE, file, "x", -1, 0)));
  SHOW(perform(request(IOCB_CMD_FSYNC, file, NULL, 1, 0)));
  SHOW(perform(request(99, file, NULL, 0, 0)));
  bad.aio_rw_flags = 1 << 30;
  SHOW(perform(bad));
  bad = good, bad.aio_flags = IOCB_FLAG_RESFD, bad.aio_resfd = reader;
  SHOW(perform(bad));
  SHOW(syscall(SYS_io_submit, context, 3L, three));
  SHOW(syscall(SYS_io_cancel, context, &good, events));
  SHOW(collect(1, 8, NULL));
  long accepted = 0;
  while (submit(&good) == 1) ++accepted;
  SHOW(errno == EAGAIN && accepted >= 4);
}

static void notification(void) {
  const int file = creat("notification", 0600), counter = eventfd(0, 0), set = epoll_create1(0);
  struct iocb write = request(IOCB_CMD_PWRITE, file, "x", 1, 0);
  struct iocb sync = request(IOCB_CMD_FDSYNC, file, NULL, 0, 0), *both[] = {&write, &sync};
  struct epoll_event ready = {EPOLLIN};
  write.aio_flags = sync.aio_flags = IOCB_FLAG_RESFD;
  write.aio_resfd = sync.aio_resfd = dup(counter);
  set_up(2, &context);
  epoll_ctl(set, EPOLL_CTL_ADD, counter, &ready);
  SHOW(epoll_wait(set, &ready, 1, 0));
  SHOW(syscall(SYS_io_submit, context, 2L, both));
  close(write.aio_resfd);
  SHOW(epoll_wait(set, &ready, 1, -1));
  eventfd_t total = 0;
  for (eventfd_t count = 0; total < 2 && eventfd_read(counter, &count) == 0;) total += count;
  SHOW(total);
  SHOW(collect(1, 1, NULL) + (events[0].obj == (long)&write));
  SHOW(syscall(SYS_io_pgetevents, context, 1L, 8L, events, NULL, NULL));
}

static void* submit_later(void* one) {
  usleep(10000);
  return (void*)submit(one);
}
static void ignore(int number) {}

static void waits(void) {
  struct iocb write = request(IOCB_CMD_PWRITE, creat("waits", 0600), "x", 1, 0);
  pthread_t other;
  set_up(1, &context);
  const long start = milliseconds(CLOCK_MONOTONIC);
  SHOW(submit(&write));
  SHOW(collect(2, 2, &(struct timespec){0, 20000000}));
  SHOW(milliseconds(CLOCK_MONOTONIC) - start >= 20);
  pthread_create(&other, NULL, submit_later, &write);
  SHOW(collect(1, 1, NULL));
  pthread_join(other, NULL);
  sigaction(SIGALRM, &(struct sigaction){.sa_handler = ignore, .sa_flags = SA_RESTART}, NULL);
  setitimer(ITIMER_REAL, &(struct itimerval){{0, 10000}, {0, 10000}}, NULL);
  SHOW(collect(1, 1, NULL));
}

int main(void) {
  void (*const probes[])(void) = {contexts, transfers, refusals, notification, waits};
  run_probes(probes, sizeof probes / sizeof probes[0]);
}
