// One thread polls memory without a system call, while the other one works. For projects_test.py.
#include <pthread.h>
#include <stdatomic.h>
#include <stdio.h>
#include <time.h>
#include <unistd.h>

static atomic_int turn;

static void* poll_memory(void* unused) {
  for (int wanted = 1; wanted <= 3; ++wanted) {
    while (atomic_load(&turn) < wanted) __builtin_ia32_pause();
    struct timespec now;
    clock_gettime(CLOCK_MONOTONIC, &now);
    dprintf(1, "turn %d at %ld\n", wanted, now.tv_nsec);
  }
  return unused;
}

int main(void) {
  pthread_t thread;
  pthread_create(&thread, NULL, poll_memory, NULL);
  for (int round = 0; round < 3; ++round) {
    usleep(20000);
    atomic_fetch_add(&turn, 1);
  }
  return pthread_join(thread, NULL);
}
