// The C side of the adapter: the tables of callbacks, and calls through function pointers, which Go cannot make.
#pragma once

#include <raft.h>

// One start of a node. The library keeps pointers to the members, so they cannot live in Go's memory.
struct server {
  struct raft raft;
  struct raft_io io;
  struct raft_fsm fsm;
  raft_io_tick_cb tick;
  raft_io_recv_cb receive;
  struct block* blocks;
};

struct server* new_server(void);
void select_server(struct server* server);  // it owns all that raft_malloc returns from now on
void free_server(struct server* server);

void tick(struct server* server);
void receive(struct server* server, struct raft_message* message);
void finish_send(raft_io_send_cb done, struct raft_io_send* request, int status);
void finish_append(raft_io_append_cb done, struct raft_io_append* request);
void finish_put(raft_io_snapshot_put_cb done, struct raft_io_snapshot_put* request);
void finish_get(raft_io_snapshot_get_cb done, struct raft_io_snapshot_get* request, struct raft_snapshot* found);

int submit(struct server* server, struct raft_apply* request, struct raft_buffer command);
int add_spare(struct server* server, struct raft_change* request, raft_id id, const char* address);
raft_index configuration_index(const struct raft* raft);
