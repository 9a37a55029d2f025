// A key-value server for the tests of campaigns: PUT /KEY and GET /KEY over HTTP, on port 8080.
//
//   tiny_store correct       syncs a write before it replies
//   tiny_store hasty         replies first
//   tiny_store leaky FILE    is correct, but also reports how often it has started, counted in FILE
#include <fcntl.h>
#include <netinet/in.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

struct Record {
  char key[16], value[47], is_whole;
};

static struct Record records[4096];
static int count, log_file;
static long starts;

static void reply(int client, int status, const char* body) {
  char text[256];
  const int size = snprintf(text, sizeof text,
                            "HTTP/1.1 %d X\r\nStarts: %ld\r\nConnection: close\r\n"
                            "Content-Length: %zu\r\n\r\n%s",
                            status, starts, strlen(body), body);
  send(client, text, (size_t)size, MSG_NOSIGNAL);
}

static void serve(int client, int is_hasty) {
  char request[1024] = {0}, method[8];
  struct Record record = {.is_whole = 1};
  if (read(client, request, sizeof request - 1) <= 0) return;
  const char* body = strstr(request, "\r\n\r\n");
  if (body == NULL || sscanf(request, "%7s /%15s", method, record.key) != 2) return;
  if (strcmp(method, "GET") == 0) {
    int i = count - 1;
    while (i >= 0 && strcmp(records[i].key, record.key) != 0) --i;
    return reply(client, i < 0 ? 404 : 200, i < 0 ? "" : records[i].value);
  }
  if (sscanf(body, "%46s", record.value) != 1 ||
      pwrite(log_file, &record, sizeof record, count * (long)sizeof record) != sizeof record)
    return reply(client, 500, "");
  records[count++] = record;
  if (is_hasty) reply(client, 200, "");
  if (fsync(log_file) != 0) exit(1);
  if (!is_hasty) reply(client, 200, "");
}

int main(int argc, char** argv) {
  if (argc > 2) {
    const int counter = open(argv[2], O_WRONLY | O_CREAT | O_APPEND, 0600);
    if (write(counter, ".", 1) != 1) return 1;
    starts = lseek(counter, 0, SEEK_END);
  }
  log_file = open("log", O_RDWR | O_CREAT, 0600);
  while (read(log_file, &records[count], sizeof *records) == sizeof *records &&
         records[count].is_whole)
    ++count;
  if (fsync(log_file) != 0 || fsync(open(".", O_RDONLY)) != 0) return 1;
  const struct sockaddr_in address = {.sin_family = AF_INET, .sin_port = htons(8080)};
  const int listener = socket(AF_INET, SOCK_STREAM, 0), yes = 1;
  setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &yes, sizeof yes);
  if (bind(listener, (const struct sockaddr*)&address, sizeof address) != 0) return 1;
  listen(listener, 16);
  for (;;) {
    const int client = accept(listener, NULL, NULL);
    serve(client, strcmp(argv[1], "hasty") == 0);
    close(client);
  }
}
