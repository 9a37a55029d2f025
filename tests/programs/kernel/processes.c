// Process ids wherever a program meets them, and signals.
#include "probes.h"

#include <sched.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <sys/signalfd.h>

static char text[256];

static void ids_as_arguments(void) {
  struct rlimit limit;
  signal(SIGUSR1, SIG_IGN);
  SHOW(prlimit(getpid(), RLIMIT_NOFILE, NULL, &limit));
  SHOW(sigqueue(getpid(), SIGUSR1, (union sigval){0}));
  SHOW(sched_getscheduler(gettid()) >= 0);
  SHOW(getpriority(PRIO_PROCESS, getpid()) == getpriority(PRIO_PROCESS, 0));
  SHOW(setsid() == getpid());
  SHOW(getsid(0) == getpid());
}

static void ids_in_paths(void) {
  sprintf(text, "/proc/%d/status", getpid());
  SHOW(access(text, R_OK));
  sprintf(text, "/proc/self/task/%d/comm", gettid());
  SHOW(read(open(text, O_RDONLY), text, 9));
  sprintf(text, "/proc/%d/exe", getppid());
  SHOW(readlink(text, text, sizeof text) > 0);
  memset(text, 0, sizeof text);
  readlink("/proc/self", text, sizeof text);
  SHOW(atoi(text) == getpid());
  SHOW(access("/proc/4999999/status", R_OK));
}

static volatile pid_t sender;
static void note_sender(int signal, siginfo_t* about, void* context) { sender = about->si_pid; }

static void ids_of_senders(void) {
  sigaction(SIGUSR1, &(struct sigaction){.sa_sigaction = note_sender, .sa_flags = SA_SIGINFO}, 0);
  kill(getpid(), SIGUSR1);
  SHOW(sender == getpid());
  sigset_t child_signal;
  sigemptyset(&child_signal);
  sigaddset(&child_signal, SIGCHLD);
  sigprocmask(SIG_BLOCK, &child_signal, NULL);
  pid_t child = fork();
  if (child == 0) _exit(0);
  siginfo_t about;
  SHOW(sigwaitinfo(&child_signal, &about) == SIGCHLD && about.si_pid == child);
  struct pollfd signals = {signalfd(-1, &child_signal, 0), POLLIN};
  if ((child = fork()) == 0) _exit(usleep(10000));
  struct signalfd_siginfo record;
  SHOW(poll(&signals, 1, -1));
  SHOW(read(signals.fd, &record, sizeof record) > 0 && record.ssi_pid == (unsigned)child);
  while (wait(NULL) > 0) continue;
}

static void* sleep_long(void* unused) {
  for (;;) sleep(100);
}

static void cancelled_thread(void) {
  pthread_t thread;
  void* result = NULL;
  pthread_create(&thread, NULL, sleep_long, NULL);
  usleep(5000);
  SHOW(setuid(getuid()));  // the C library tells every thread with a signal
  pthread_cancel(thread);
  pthread_join(thread, &result);
  SHOW(result == PTHREAD_CANCELED);
}

static void stopped_child(void) {
  int to_child[2], from_child[2], status = 0;
  pipe(to_child);
  pipe(from_child);
  const pid_t child = fork();
  while (child == 0) write(from_child[1], text, (size_t)read(to_child[0], text, 1));
  kill(child, SIGSTOP);
  SHOW(waitpid(child, &status, WUNTRACED) == child && WIFSTOPPED(status));
  write(to_child[1], "x", 1);
  struct pollfd answer = {from_child[0], POLLIN};
  SHOW(poll(&answer, 1, 30));
  kill(child, SIGCONT);
  SHOW(waitpid(child, &status, WCONTINUED) == child && WIFCONTINUED(status));
  SHOW(poll(&answer, 1, -1));
  kill(child, SIGSTOP);
  kill(child, SIGKILL);
  SHOW(waitpid(child, &status, 0) == child && WTERMSIG(status) == SIGKILL);
}

static void record_locks(void) {
  const int file = memfd_create("locked", 0);
  int locked[2], asked[2];
  struct flock lock = {.l_type = F_WRLCK};
  pipe(locked);
  pipe(asked);
  const pid_t child = fork();
  if (child == 0) {
    fcntl(file, F_SETLK, &lock);
    write(locked[1], "x", 1);
    read(asked[0], text, 1);
    _exit(usleep(10000));
  }
  read(locked[0], text, 1);
  SHOW(fcntl(file, F_GETLK, &lock) == 0 && lock.l_pid == child);
  write(asked[1], "x", 1);
  SHOW(fcntl(file, F_SETLKW, &lock));
  wait(NULL);
}

static void orphan(void) {
  int done[2];
  pipe(done);
  if (fork() == 0) {
    const pid_t parent = getpid();
    if (fork() != 0) _exit(0);
    while (getppid() == parent) usleep(1000);
    _exit(write(done[1], "x", 1) != 1);
  }
  close(done[1]);
  SHOW(read(done[0], text, 2));
  SHOW(read(done[0], text, 2));
  wait(NULL);
}

int main(void) {
  void (*const probes[])(void) = {ids_as_arguments, ids_in_paths, ids_of_senders, cancelled_thread,
                                  stopped_child,    record_locks, orphan};
  run_probes(probes, sizeof probes / sizeof probes[0]);
}
