// A server that handles signals, crashes or keeps files in the way that its first argument names.
#define _GNU_SOURCE
#include <assert.h>
#include <fcntl.h>
#include <pthread.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>
#include <x86intrin.h>

static const char *mode;
static char *page;
static volatile int traps, is_released, *volatile nowhere;
static void (*volatile no_function)(void);
int ticks;

static int is(const char *name) { return strcmp(mode, name) == 0; }

static int blocks(int number) {
  sigset_t mask;
  pthread_sigmask(SIG_BLOCK, 0, &mask);
  return sigismember(&mask, number);
}

static void block_all(void) {
  sigset_t all;
  sigfillset(&all);
  pthread_sigmask(SIG_BLOCK, &all, 0);
}

static void in_thread(void *(*work)(void *)) {
  pthread_t thread;
  pthread_create(&thread, 0, work, 0);
  pthread_join(thread, 0);
}

// The counter is read while the handler blocks its own signal.
static void open_page(int number) {
  __rdtsc();
  assert(blocks(number));
  mprotect(page, 4096, PROT_READ | PROT_WRITE);
}

static void touch_page(void) {
  mprotect(page, 4096, PROT_NONE);
  *(volatile char *)page = 1;
}

static void *read_counter(void *unused) {
  block_all();
  __rdtsc();
  assert(blocks(SIGSEGV));
  return unused;
}

static void count_trap(int number) { traps += number == SIGTRAP; }

static void *spin(void *unused) {
  block_all();
  while (!is_released) continue;
  assert(blocks(SIGTRAP));
  return unused;
}

static void keep_handlers(void) {
  signal(SIGSEGV, open_page);
  in_thread(read_counter);
  touch_page();
  touch_page();
  if (fork() == 0) {
    in_thread(read_counter);
    touch_page();
    _exit(0);
  }
  int status = 1;
  wait(&status);
  assert(status == 0 && !blocks(SIGSEGV));

  signal(SIGSEGV, SIG_IGN);
  __rdtsc();
  assert(signal(SIGSEGV, SIG_DFL) == SIG_IGN);
  __rdtsc();
  assert(signal(SIGSEGV, SIG_DFL) == SIG_DFL);

  signal(SIGTRAP, count_trap);
  pthread_t thread;
  pthread_create(&thread, 0, spin, 0);
  usleep(1000);
  is_released = 1;
  pthread_join(thread, 0);
  raise(SIGTRAP);
  assert(traps == 1);
}

static void report_fault(int number) {
  fprintf(stderr, "error: report %c\n", 'a' + getpid() % 26);
  if (is("exits")) _exit(1);
  if (is("hides")) _exit(0);
  if (is("aborts")) abort();
  signal(number, SIG_DFL);
  kill(getpid(), number);
}

static inline __attribute__((always_inline)) void store_entry(void) { *nowhere = 1; }
static void apply_entry(void) { store_entry(); }
static int descend(int depth) { return depth < 0 ? 0 : descend(depth + 1) + 1; }

static void check_entry(void) {
  assert(!is("first_assertion"));
  assert(!is("second_assertion"));
}

static void *apply_in_thread(void *unused) {
  apply_entry();
  return unused;
}

static void *wait_for_input(void *unused) {
  int ends[2];
  char byte;
  if (pipe(ends) == 0 && read(ends[0], &byte, 1) < 0) abort();
  return unused;
}

static void *wait_for_lock(void *lock) {
  pthread_mutex_lock(lock);
  return 0;
}

static void count_ticks(void) {
  static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
  pthread_t thread;
  pthread_mutex_lock(&lock);
  pthread_create(&thread, 0, wait_for_input, 0);
  pthread_create(&thread, 0, wait_for_lock, &lock);
  const int file = open("ticks", O_WRONLY | O_CREAT | O_APPEND, 0644);
  for (; ticks < 10 && write(file, "x", 1) == 1; ++ticks) usleep(100000);
  apply_in_thread(0);
}

static void write_file(const char *name, off_t offset, size_t size) {
  const int file = open(name, O_WRONLY | O_CREAT, 0644);
  char *const bytes = memset(malloc(size), 'x', size);
  assert(pwrite(file, bytes, size, offset) == (ssize_t)size);
  fsync(file);
  close(file);
  free(bytes);
}

static void make_files(void) {
  mkdir("data", 0755);
  write_file("data/new", 0, 3);
  rename("data/new", "data/small");
  write_file("sparse", 200 << 20, 1);
  write_file("endless", 2LL << 30, 1);
  write_file("large", 0, 65 << 20);
  write_file("/tmp/examine-probe", 0, 2);
  assert(posix_fallocate(open("reserved", O_WRONLY | O_CREAT, 0644), 0, 100 << 20) == 0);
  assert(symlink("/node/data/small", "link") == 0 && mkfifo("pipe", 0644) == 0);
}

int main(int count, char **words) {
  mode = words[count - 1];
  page = mmap(0, 4096, PROT_NONE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
  if (is("early")) apply_entry();
  if (is("ticks")) count_ticks();
  usleep(200000);
  if (is("handlers")) {
    keep_handlers();
    return 0;
  }
  if (is("handles_and_exits")) {
    signal(SIGSEGV, open_page);
    touch_page();
    return 3;
  }
  if (is("files")) make_files();
  if (is("raises") || is("exits") || is("hides") || is("aborts")) signal(SIGSEGV, report_fault);
  if (is("thread") || is("raises")) in_thread(apply_in_thread);
  if (is("child") && fork() != 0) pause();
  if (is("null_call")) no_function();
  if (is("recursion")) return descend(0);
  check_entry();
  // The last line of the log depends on the seed.
  fprintf(stderr, "error: entry %c\n", 'a' + getpid() % 26);
  apply_entry();
}
