// How tools such as ss and ps find processes, threads and the owner of a socket in /proc.
#include "probes.h"
// The header above selects the GNU interfaces.
#include <arpa/inet.h>
#include <dirent.h>
#include <sys/stat.h>

static int is_listed(const char* folder, int id) {
  DIR* const entries = opendir(folder);
  int count = 0;
  for (struct dirent* entry; (entry = readdir(entries)) != NULL;) count += atoi(entry->d_name) == id;
  closedir(entries);
  return count;
}

static pid_t idle_child(void) {
  const pid_t child = fork();
  while (child == 0) pause();
  return child;
}

static void end(pid_t child) {
  kill(child, SIGKILL);
  waitpid(child, NULL, 0);
}

static void* list_own_thread(void* unused) {
  SHOW(is_listed("/proc/self/task", gettid()) + is_listed("/proc/self/task", getpid()));
  SHOW(is_listed("/proc", gettid()));
  return unused;
}

static void listings(void) {
  const pid_t child = idle_child();
  pthread_t other;
  char path[64], text[64] = "";
  SHOW(is_listed("/proc", getpid()) + is_listed("/proc/", child));
  SHOW(is_listed("/proc/self/task", child));
  pthread_create(&other, NULL, list_own_thread, NULL);
  pthread_join(other, NULL);
  sprintf(path, "%d", child);
  const int folder = openat(open("/proc", O_RDONLY), path, O_RDONLY);
  read(openat(folder, "stat", O_RDONLY), text, sizeof text - 1);
  SHOW(atoi(text) == child);
  end(child);
  SHOW(is_listed("/proc", child));
}

static unsigned long inode_in_table(int port) {
  FILE* const table = fopen("/proc/net/tcp", "r");
  unsigned long inode = 0;
  char line[256];
  for (int found = 0; fgets(line, sizeof line, table) != NULL;) {
    const char* const row = "%*d: 0100007F:%x %*s 0A %*s %*s %*s %*d %*d %lu";
    if (sscanf(line, row, &found, &inode) == 2 && found == port) return inode;
  }
  return 0;
}

static int link_is(pid_t owner, int descriptor, const char* expected) {
  char path[64], target[4096] = "";
  sprintf(path, "/proc/%d/fd/%d", owner, descriptor);
  return readlink(path, target, sizeof target - 1) > 0 && strcmp(target, expected) == 0;
}

static void descriptors(void) {
  struct sockaddr_in address = {AF_INET, 0, {htonl(INADDR_LOOPBACK)}};
  const int listener = socket(AF_INET, SOCK_STREAM, 0), file = creat("file", 0600);
  int ends[2];
  pipe(ends);
  bind(listener, (struct sockaddr*)&address, sizeof address);
  listen(listener, 1);
  getsockname(listener, (struct sockaddr*)&address, &(socklen_t){sizeof address});
  const pid_t child = idle_child();
  const unsigned long inode = inode_in_table(ntohs(address.sin_port));
  struct stat status;
  char text[64];
  SHOW(fstat(listener, &status) + (status.st_ino == inode));
  sprintf(text, "/proc/%d/fd/%d", child, listener);
  SHOW(stat(text, &status) + (status.st_ino == inode));
  sprintf(text, "socket:[%lu]", inode);
  SHOW(link_is(child, listener, text) + link_is(getpid(), listener, text));
  fstat(ends[0], &status);
  sprintf(text, "pipe:[%lu]", status.st_ino);
  SHOW(link_is(child, ends[1], text));
  SHOW(link_is(child, file, realpath("file", NULL)));
  sprintf(text, "/proc/%d/fd", child);
  SHOW(is_listed(text, listener));
  end(child);
}

int main(void) {
  void (*const probes[])(void) = {listings, descriptors};
  run_probes(probes, sizeof probes / sizeof probes[0]);
}
