// Makes random sequences of file calls, and prints each result. None depends on the kind of file system.
#include "probes.h"

#include <sys/mman.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <sys/uio.h>

enum { programs = 60, calls = 80, slots = 4, name_count = 7 };
static const char* const names[name_count] = {"a", "b", "c", "d", "d/a", "d/e", "d/../b"};
static unsigned long long state;
static int files[slots];
static char bytes[9000];

static long below(long limit) {
  state = state * 6364136223846793005ULL + 1442695040888963407ULL;
  return (state >> 33) % limit;
}

static long hash_of_read(long count) {
  unsigned hash = count;
  for (long index = 0; index < count; ++index) hash = hash * 31 + bytes[index];
  return count < 0 ? count : hash;
}

static long description(int result, const struct stat* status) {
  if (result != 0) return result;
  return S_ISREG(status->st_mode) ? status->st_size * 100 + status->st_nlink : -(long)(status->st_mode & S_IFMT);
}

static int is_regular(int file) {
  struct stat status;
  return fstat(file, &status) == 0 && S_ISREG(status.st_mode);
}

static long reopen(int slot, const char* name) {
  static const int options[] = {O_TRUNC, O_APPEND, O_EXCL, O_DSYNC, O_SYNC, O_NOFOLLOW};
  int flags = below(4) == 0 ? below(2) : O_RDWR;
  if (below(4) != 0) flags |= O_CREAT;
  for (int index = 0; index < 6; ++index) flags |= below(6) == 0 ? options[index] : 0;
  const int file = open(name, flags, 0600);
  if (file < 0) return file;
  close(files[slot]);
  files[slot] = file;
  return 0;
}

static long write_through_mapping(int file, long offset) {
  struct stat status;
  if (!is_regular(file) || fstat(file, &status) != 0 || status.st_size == 0) return 0;
  char* const mapped = mmap(NULL, status.st_size, PROT_READ | PROT_WRITE, MAP_SHARED, file, 0);
  if (mapped == MAP_FAILED) return -1;
  mapped[offset % status.st_size] = bytes[0];
  const long result = msync(mapped, 1, below(2) ? MS_SYNC : MS_ASYNC);
  munmap(mapped, status.st_size);
  return result;
}

static void random_call(int program) {
  const int slot = below(slots), file = files[slot], other_file = files[below(slots)];
  const char* const name = names[below(name_count)];
  const char* const other = names[below(name_count)];
  const long count = below(below(2) ? 50 : sizeof bytes), offset = below(12000), kind = below(30);
  const struct iovec parts[] = {{bytes, count / 3}, {bytes, count / 2}};
  struct stat status;
  memset(bytes, 'a' + below(26), sizeof bytes);
  printf("%d: slot %d, %s, %s, %ld, %ld: ", program, slot, name, other, count, offset);
  switch (file < 0 ? 0 : kind) {
    case 0: case 1: case 2: SHOW(reopen(slot, name)); break;
    case 3: case 4: SHOW(write(file, bytes, count)); break;
    case 5: case 6: SHOW(pwrite(file, bytes, count, offset)); break;
    case 7: SHOW(writev(file, parts, 2)); break;
    case 8: SHOW(pwritev2(file, parts, 2, below(2) ? offset : -1, count % 2 ? RWF_DSYNC : RWF_APPEND)); break;
    case 9: SHOW(hash_of_read(read(file, bytes, count))); break;
    case 10: SHOW(hash_of_read(pread(file, bytes, count, offset))); break;
    case 11: SHOW(is_regular(file) ? lseek(file, offset - 3000, below(3)) : 0); break;
    case 12: SHOW(ftruncate(file, offset)); break;
    case 13: SHOW(truncate(name, offset)); break;
    case 14: SHOW(fallocate(file, offset + count < 6000 ? FALLOC_FL_KEEP_SIZE : 0, offset, count)); break;
    case 15: SHOW(fallocate(file, FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE, offset, count)); break;
    case 16: SHOW(count % 2 ? fsync(file) : fdatasync(file)); break;
    case 17: SHOW(write_through_mapping(file, offset)); break;
    case 18: case 19: SHOW(rename(name, other)); break;
    case 20: SHOW(renameat2(AT_FDCWD, name, AT_FDCWD, other, count % 2 ? RENAME_EXCHANGE : RENAME_NOREPLACE)); break;
    case 21: SHOW(link(name, other)); break;
    case 22: SHOW(unlink(name)); break;
    case 23: SHOW(count % 3 ? mkdir(count % 2 ? "d" : name, 0700) : rmdir(name)); break;
    case 24: SHOW(symlink(count % 2 ? "a" : "c", name)); break;
    case 25: SHOW(description(lstat(name, &status), &status)); break;
    case 26: SHOW(description(fstat(file, &status), &status)); break;
    case 27: SHOW(other_file < 0 ? 0 : dup2(file, other_file) == other_file); break;
    case 28: SHOW(fcntl(file, F_SETFL, count % 2 ? O_APPEND : 0)); break;
    default: SHOW(is_regular(file) ? lseek(file, 0, SEEK_CUR) : 0);
  }
}

static void random_programs(void) {
  signal(SIGXFSZ, SIG_IGN);
  for (int program = 1; program <= programs; ++program) {
    char folder[16];
    sprintf(folder, "%d", program);
    if (mkdir(folder, 0700) != 0 || chdir(folder) != 0) _exit(1);
    const struct rlimit size = {program % 4 == 0 ? 10000 : RLIM_INFINITY, RLIM_INFINITY};
    setrlimit(RLIMIT_FSIZE, &size);
    state = program;
    memset(files, -1, sizeof files);
    for (int call = 0; call < calls; ++call) random_call(program);
    for (int slot = 0; slot < slots; ++slot) close(files[slot]);
    for (int index = 0; index < name_count; ++index) {
      const int file = open(names[index], O_RDONLY);
      for (long hash = 1; hash > 0;) SHOW(hash = hash_of_read(read(file, bytes, sizeof bytes)));
      close(file);
    }
    if (chdir("..") != 0) _exit(1);
  }
}

int main(void) {
  void (*const probes[])(void) = {random_programs};
  run_probes(probes, 1);
}
