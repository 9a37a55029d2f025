// A key-value store with an HTTP interface and a log file, for run_test.py.
// Usage: run_store PORT sync|lazy [NEXT_PORT]. With NEXT_PORT it only forwards to that port of localhost.
#define _GNU_SOURCE
#include <arpa/inet.h>
#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

static void fail(const char* what) {
  perror(what);
  exit(1);
}

static long seconds_of(clockid_t clock) {
  struct timespec now;
  clock_gettime(clock, &now);
  return now.tv_sec;
}

static struct sockaddr_in address_of(in_addr_t host, const char* port) {
  return (struct sockaddr_in){.sin_family = AF_INET, .sin_port = htons(atoi(port)), .sin_addr = {htonl(host)}};
}

static void forward(const char* request, int client, const char* port) {
  const struct sockaddr_in next = address_of(INADDR_LOOPBACK, port);
  const int peer = socket(AF_INET, SOCK_STREAM, 0);
  char reply[512];
  if (connect(peer, (const struct sockaddr*)&next, sizeof next) == 0 && dprintf(peer, "%s", request) > 0)
    dprintf(client, "%.*s", (int)read(peer, reply, sizeof reply), reply);
  close(peer);
}

// Puts the key's latest value into `value`, which stays empty if there is none.
static void look_up(const char* key, char* value) {
  FILE* log = fopen("log", "r");
  for (char name[64], text[64]; fscanf(log, "%63s %63s", name, text) == 2;) {
    if (strcmp(name, key) == 0) strcpy(value, text);
  }
  fclose(log);
}

static void serve(const char* request, int client, int log, int syncs) {
  char method[8] = "", key[64] = "", value[64] = "";
  sscanf(request, "%7s /%63[^/ ]/%63[^ ]", method, key, value);
  dprintf(1, "%s %s wall %ld monotonic %ld\n", method, key, seconds_of(CLOCK_REALTIME), seconds_of(CLOCK_MONOTONIC));
  if (strcmp(key, "segv") == 0) raise(SIGSEGV);
  if (strcmp(key, "quit") == 0) exit(3);
  const off_t size = lseek(log, 0, SEEK_END);
  if (strcmp(method, "GET") == 0) {
    look_up(key, value);
  } else if (dprintf(log, "%s %s\n", key, value) < 0) {
    perror("cannot write");
    exit(ftruncate(log, size) == 0 ? 1 : 2);  // a full disk may have taken a part of the line
  } else if (syncs && fsync(log) != 0) {
    fail("cannot write");
  }
  dprintf(client, "HTTP/1.1 %d X\r\nConnection: close\r\nContent-Length: %zu\r\n\r\n%s", *value ? 200 : 404,
          strlen(value), value);
}

int main(int count, char** words) {
  signal(SIGPIPE, SIG_IGN);
  const int log = open("log", O_WRONLY | O_APPEND);  // the scenario creates it
  if (log < 0) fail("cannot open the log");
  char poison[64] = "";
  look_up("poison", poison);
  if (*poison) fail("cannot read the log");
  const struct sockaddr_in own = address_of(INADDR_ANY, words[1]);
  const int listener = socket(AF_INET, SOCK_STREAM, 0), on = 1;
  setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &on, sizeof on);
  if (bind(listener, (const struct sockaddr*)&own, sizeof own) != 0 || listen(listener, 16) != 0) fail("cannot listen");
  for (;;) {
    const int client = accept(listener, NULL, NULL);
    const struct timeval patience = {.tv_sec = 1};
    setsockopt(client, SOL_SOCKET, SO_RCVTIMEO, &patience, sizeof patience);
    char request[512] = "";
    if (read(client, request, sizeof request - 1) > 0)
      count > 3 ? forward(request, client, words[3]) : serve(request, client, log, strcmp(words[2], "sync") == 0);
    close(client);
  }
}
