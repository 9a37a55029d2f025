// Calls on files and names, whose results must be the same on the simulated disk.
#define _GNU_SOURCE
#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/sendfile.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <sys/un.h>
#include <unistd.h>

static long show(const char* what, long result) {
  printf("%s: %ld (%s)\n", what, result, result < 0 ? strerror(errno) : "ok");
  return result;
}
#define SHOW(call) show(#call, (long)(call))

static char here[PATH_MAX];

static const char* absolute(const char* name) {
  static char paths[2][2 * PATH_MAX];
  static int turn;
  turn = !turn;
  snprintf(paths[turn], sizeof paths[turn], "%s/%s", here, name);
  return paths[turn];
}

static void dump(const char* name) {
  char bytes[64];
  const int file = open(name, O_RDONLY);
  const long count = read(file, bytes, sizeof bytes);
  struct stat status = {0};
  fstat(file, &status);
  printf("%s has %ld bytes and %ld names: [", name, (long)status.st_size, (long)status.st_nlink);
  for (long at = 0; at < count; ++at) putchar(bytes[at] == 0 ? '.' : bytes[at]);
  puts("]");
  close(file);
}

static void contents(void) {
  const int file = open("a", O_RDWR | O_CREAT | O_EXCL, 0444);
  const struct iovec parts[] = {{"12", 2}, {NULL, 0}, {"345", 3}};
  SHOW(write(file, "hello", 5));
  SHOW(fchmod(file, 0644));
  SHOW(writev(file, parts, 3));
  SHOW(pwrite(file, "X", 1, 14));
  SHOW(pwritev(file, parts, 1, 1));
  SHOW(pwritev2(file, parts, 1, -1, RWF_DSYNC));
  SHOW(pwritev2(file, parts, 1, 0, RWF_APPEND));
  SHOW(lseek(file, 0, SEEK_CUR));
  SHOW(write(file, "", 0));
  SHOW(syscall(SYS_write, file, 8L, 1L));
  SHOW(pwrite(file, "x", 1, -1));
  dump("a");
  const int appender = open("a", O_WRONLY | O_APPEND | O_SYNC), reader = open("a", O_RDONLY);
  SHOW(pwrite(appender, "end", 3, 0));
  SHOW(write(appender, "!", 1));
  SHOW(lseek(appender, 0, SEEK_CUR));
  SHOW((fcntl(appender, F_GETFL) & O_SYNC) == O_SYNC);
  SHOW(write(reader, "x", 1));
  SHOW(ftruncate(reader, 0));
  SHOW(ftruncate(file, -1));
  SHOW(fallocate(file, FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE, 2, 3));
  SHOW(fallocate(file, FALLOC_FL_KEEP_SIZE, 0, 1000));
  SHOW(fallocate(file, 0, 0, 0));
  SHOW(fallocate(reader, 0, 0, 1));
  dump("a");
  SHOW(fallocate(file, 0, 0, 30));
  SHOW(truncate(absolute("a"), 26));
  SHOW(truncate("missing", 1));
  dump("a");

  const int copy = creat(absolute("b"), 0600);
  int ends[2];
  off_t from = 5, to = 8;
  SHOW(pipe(ends) + write(ends[1], "pipe", 4));
  SHOW(sendfile(copy, reader, NULL, 2));
  SHOW(copy_file_range(reader, &from, copy, &to, 4, 0));
  SHOW(from * 100 + to);
  SHOW(splice(ends[0], NULL, copy, NULL, 100, 0));
  SHOW(splice(ends[0], NULL, copy, NULL, 100, SPLICE_F_NONBLOCK));
  SHOW(lseek(reader, 0, SEEK_CUR));
  dump("b");
  close(open("b", O_WRONLY | O_TRUNC));
  dump("b");

  char* const mapped = mmap(NULL, 26, PROT_READ | PROT_WRITE, MAP_SHARED, file, 0);
  memcpy(mapped, "map", 3);
  SHOW(msync(mapped, 26, MS_SYNC));
  SHOW(msync(mapped + 1, 1, MS_SYNC));
  dump("a");
  SHOW(fsync(file) + fdatasync(reader) + fsync(open(".", O_RDONLY)));
  SHOW(sync_file_range(file, 0, 0, SYNC_FILE_RANGE_WRITE));
  SHOW(fsync(ends[0]));
  SHOW(fsync(999));
}

static void names(void) {
  struct stat one, other;
  struct statx extended;
  char text[PATH_MAX] = "";
  SHOW(mkdir(absolute("d"), 0750));
  SHOW(mkdir("d/", 0750));
  SHOW(mkdir("missing/d", 0750));
  SHOW(link("a", absolute("d/c")));
  SHOW(rename("a", "d/c"));
  dump("a");
  SHOW(symlink(absolute("d/new"), "s"));
  SHOW(readlink("s", text, sizeof text) == (long)strlen(absolute("d/new")));
  SHOW(lstat("s", &one) + (one.st_size == (long)strlen(text)));
  const int file = open("s", O_WRONLY | O_CREAT, 0600);
  SHOW(strcmp(realpath("s", text), absolute("d/new")));
  SHOW(renameat2(AT_FDCWD, "d/new", AT_FDCWD, "a", RENAME_NOREPLACE));
  SHOW(renameat2(AT_FDCWD, "d/new", AT_FDCWD, "a", RENAME_EXCHANGE));
  SHOW(rename(absolute("b"), absolute("a")));
  SHOW(write(file, "gone", 4) + fsync(file) + write(file, "!", 1));
  SHOW(fstat(file, &one) + one.st_nlink * 100 + one.st_size);
  SHOW(rmdir("d"));
  SHOW(unlink("d"));
  SHOW(rename("d", "e") + chdir(absolute("e")));
  SHOW(strcmp(getcwd(text, sizeof text), absolute("e")));
  SHOW(getcwd(text, 3) == NULL ? -1 : 0);
  SHOW(stat("../a", &one) + statx(AT_FDCWD, absolute("a"), 0, STATX_BASIC_STATS, &extended));
  SHOW(one.st_ino == extended.stx_ino && one.st_uid == geteuid() && one.st_gid == getegid());
  SHOW(stat(".", &one) + stat(absolute("e/../e/."), &other) + (one.st_ino == other.st_ino));
  SHOW(chdir("..") + access(absolute("e/c"), R_OK) + chmod(absolute("e/c"), 0400));
  SHOW(stat("", &one));
  SHOW(stat("a/x", &one));
  SHOW(fstatat(999, "a", &one, 0));
  SHOW(utimensat(AT_FDCWD, "a", (struct timespec[]){{0, UTIME_OMIT}, {1234, 5}}, 0));
  SHOW(stat("a", &one) + one.st_mtim.tv_sec + one.st_mtim.tv_nsec);
  struct statvfs space;
  SHOW(statvfs(here, &space) + (space.f_bavail > 0));

  struct sockaddr_un address = {AF_UNIX, "e/socket"};
  const int listener = socket(AF_UNIX, SOCK_STREAM, 0), client = socket(AF_UNIX, SOCK_STREAM, 0);
  SHOW(connect(client, (struct sockaddr*)&address, sizeof address));
  SHOW(bind(listener, (struct sockaddr*)&address, sizeof address) + listen(listener, 1));
  SHOW(connect(client, (struct sockaddr*)&address, sizeof address));

  FILE* const script = fopen("script", "w");
  fputs("#!/bin/sh\necho from a script > out; mkdir -p \"$PWD/p/q\"; cp out p/q; cat p/q/out\n", script);
  SHOW(fclose(script) + chmod("script", 0700));
  fflush(stdout);
  SHOW(system(absolute("script")));
}

// Enough names for several calls of getdents64, which are removed while the folder is read.
static void listing(void) {
  char name[300];
  mkdir("many", 0700);
  for (int number = 0; number < 200; ++number) {
    snprintf(name, sizeof name, "many/%0200d", number);
    close(creat(name, 0600));
  }
  DIR* const folder = opendir("many");
  int seen = 0, removed = 0, agreeing = 0;
  while (readdir(folder) != NULL) ++seen;
  rewinddir(folder);
  for (struct dirent* entry; (entry = readdir(folder)) != NULL;) {
    struct stat status;
    fstatat(dirfd(folder), entry->d_name, &status, 0);
    agreeing += entry->d_type == DT_REG && entry->d_ino == status.st_ino;
    removed += unlinkat(dirfd(folder), entry->d_name, 0) == 0;
  }
  printf("seen %d, agreeing %d, removed %d\n", seen, agreeing, removed);
  SHOW(rmdir("many"));
}

int main(void) {
  if (getcwd(here, sizeof here) == NULL) return 1;
  contents();
  names();
  listing();
  return 0;
}
