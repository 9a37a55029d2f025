// A program for disk_test.py. It prints the files that it finds. At its first start, it waits for
// 1 s, and submits three requests at once. It then prints their results and times in milliseconds.
#define _GNU_SOURCE
#include <fcntl.h>
#include <linux/aio_abi.h>
#include <stdio.h>
#include <sys/eventfd.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

static long milliseconds(void) {
  struct timespec time;
  clock_gettime(CLOCK_MONOTONIC, &time);
  return time.tv_sec * 1000 + time.tv_nsec / 1000000;
}

int main(void) {
  const char* const names[] = {"plain", "o_dsync", "rwf_dsync"};
  struct iocb requests[3], *list[3];
  const int counter = eventfd(0, 0);
  setvbuf(stdout, NULL, _IOLBF, 0);
  printf("= found");
  for (int index = 0; index < 3; ++index) {
    char byte = '?';
    const int file = open(names[index], O_RDWR | (index == 1 ? O_DSYNC : 0));
    if (fcntl(file, F_SETFL, O_DIRECT) != 0 || read(file, &byte, 1) != 1) return 1;
    printf(" %c", byte);
    requests[index] = (struct iocb){.aio_data = index,
                                    .aio_rw_flags = index == 2 ? RWF_DSYNC : 0,
                                    .aio_lio_opcode = IOCB_CMD_PWRITE,
                                    .aio_fildes = file,
                                    .aio_buf = (long)"N",
                                    .aio_nbytes = 1,
                                    .aio_flags = IOCB_FLAG_RESFD,
                                    .aio_resfd = counter};
    list[index] = &requests[index];
  }
  printf("\n");
  if (unlink("first") != 0) return pause();
  sync();

  aio_context_t context = 0;
  syscall(SYS_io_setup, 3, &context);
  sleep(1);
  const long start = milliseconds(), submitted = syscall(SYS_io_submit, context, 3L, list);
  printf("= submitted %ld after %ld\n", submitted, (milliseconds() - start) / 5 * 5);
  for (eventfd_t count = 0; eventfd_read(counter, &count) == 0;) {
    for (struct io_event event; count > 0; --count) {
      if (syscall(SYS_io_getevents, context, 0L, 1L, &event, NULL) != 1) return 1;
      printf("= %s %lld after %ld\n", names[event.data], event.res,
             (milliseconds() - start) / 5 * 5);
    }
  }
}
