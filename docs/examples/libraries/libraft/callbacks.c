#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "_cgo_export.h"

// The library's assertions call this function instead of the C library's. The Go side panics and never returns.
void __assert_fail(const char* condition, const char* file, unsigned line, const char* function) {
  assertionFailed((char*)function, (char*)condition);
  abort();
}

static void report_fault(int number, siginfo_t* info, void* context) {
  static const char answer[] = "{\"error\": \"segmentation fault in C code\", \"origin\": \"library\"}\n";
  _exit(write(STDOUT_FILENO, answer, sizeof answer - 1) < 0 ? 2 : 1);
}

// Go passes a fault in C code to the handler that was there before Go started.
__attribute__((constructor)) static void catch_faults(void) {
  sigaction(SIGSEGV, &(struct sigaction){.sa_sigaction = report_fault, .sa_flags = SA_SIGINFO | SA_ONSTACK}, NULL);
}

// A crash gives the library no chance to free its memory, so every block belongs to a server. Blocks are zeroed and
// never reused, which keeps a run repeatable even if the library reads memory that it should not.
struct block {
  struct block* next;
  size_t size;
};

static struct server* selected;

static void* heap_malloc(void* data, size_t size) {
  struct block* block = calloc(1, sizeof *block + size);
  if (block == NULL) abort();
  *block = (struct block){selected->blocks, size};
  selected->blocks = block;
  return block + 1;
}

static void heap_free(void* data, void* memory) {}

static void* heap_calloc(void* data, size_t count, size_t size) { return heap_malloc(data, count * size); }

static void* heap_realloc(void* data, void* old, size_t size) {
  const size_t old_size = old == NULL ? 0 : ((struct block*)old - 1)->size;
  void* memory = heap_malloc(data, size);
  return old_size == 0 ? memory : memcpy(memory, old, old_size < size ? old_size : size);
}

static int io_init(struct raft_io* io, raft_id id, const char* address) { return 0; }

struct server* new_server(void) {
  static struct raft_heap heap = {
      .malloc = heap_malloc, .free = heap_free, .calloc = heap_calloc, .realloc = heap_realloc};
  raft_heap_set(&heap);
  struct server* server = calloc(1, sizeof *server);
  // The casts only drop `const`, which Go cannot express.
  server->io = (struct raft_io){.version = 1, .init = io_init, .load = ioLoad, .start = ioStart,
                                .set_term = ioSetTerm, .set_vote = ioSetVote, .send = (void*)ioSend,
                                .append = (void*)ioAppend, .truncate = ioTruncate,
                                .snapshot_put = (void*)ioSnapshotPut, .snapshot_get = ioSnapshotGet,
                                .time = ioTime, .random = ioRandom};
  server->fsm = (struct raft_fsm){
      .version = 1, .apply = (void*)fsmApply, .snapshot = fsmSnapshot, .restore = fsmRestore};
  return server;
}

void select_server(struct server* server) { selected = server; }

void free_server(struct server* server) {
  for (struct block *block = server->blocks, *next; block != NULL; block = next) {
    next = block->next;
    free(block);
  }
  free(server);
}

void tick(struct server* server) { server->tick(&server->io); }

void receive(struct server* server, struct raft_message* message) { server->receive(&server->io, message); }

void finish_send(raft_io_send_cb done, struct raft_io_send* request, int status) {
  if (done != NULL) done(request, status);
}

void finish_append(raft_io_append_cb done, struct raft_io_append* request) { done(request, 0); }

void finish_put(raft_io_snapshot_put_cb done, struct raft_io_snapshot_put* request) { done(request, 0); }

void finish_get(raft_io_snapshot_get_cb done, struct raft_io_snapshot_get* request, struct raft_snapshot* found) {
  done(request, found, 0);
}

int submit(struct server* server, struct raft_apply* request, struct raft_buffer command) {
  return raft_apply(&server->raft, request, &command, 1, commandFinished);
}

int add_spare(struct server* server, struct raft_change* request, raft_id id, const char* address) {
  return raft_add(&server->raft, request, id, address, spareAdded);
}

raft_index configuration_index(const struct raft* raft) {
  if (raft->configuration_uncommitted_index != 0) return raft->configuration_uncommitted_index;
#if defined(RAFT_VERSION_NUMBER) && RAFT_VERSION_NUMBER >= 1800
  return raft->configuration_committed_index;
#else
  return raft->configuration_index;
#endif
}
