// Runs each probe in a process of its own. A probe prints only what holds even on a busy machine.
#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <pthread.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

// Prints the expression, its value and, if that is -1, the error.
#define SHOW(expression) show(__func__, #expression, (long)(expression))
static void show(const char* probe, const char* expression, long value) {
  printf("%s: %s = %ld %s\n", probe, expression, value, value == -1 ? strerror(errno) : "");
}

static long milliseconds(clockid_t clock) {
  struct timespec time;
  clock_gettime(clock, &time);
  return time.tv_sec * 1000 + time.tv_nsec / 1000000;
}

static void run_probes(void (*const probes[])(void), size_t count) {
  setvbuf(stdout, NULL, _IOLBF, 0);
  for (size_t index = 0; index < count; ++index) {
    const pid_t child = fork();
    if (child == 0) {
      alarm(50);
      probes[index]();
      _exit(0);
    }
    int status = 0;
    waitpid(child, &status, 0);
    if (status != 0) printf("probe %zu ended with status %d\n", index, status);
  }
}
