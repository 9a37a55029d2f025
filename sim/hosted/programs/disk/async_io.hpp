// The kernel's asynchronous I/O: io_setup, io_submit, io_getevents, io_cancel and io_destroy.
//
// Each request is handled as the ordinary call that it stands for, such as pwritev2 or fdatasync,
// so it meets the same crash points and faults. Where that call would wait for a sync, the thread
// goes on, and the request completes when the sync ends. Linux does that for O_DIRECT.
#pragma once
#ifdef __x86_64__

#include <linux/aio_abi.h>

#include <deque>
#include <map>
#include <optional>
#include <vector>

#include "sim/hosted/programs/disk/calls.hpp"

namespace lockstep::sim::programs {

class AsyncIo {
 public:
  AsyncIo(FileCalls& files, const SyncQueue& syncs) : files_(files), syncs_(syncs) {}

  [[nodiscard]] static std::vector<long> numbers();
  bool handle(supervisor::Call& call);
  // Completes the requests whose syncs have ended, and returns whether there were any.
  bool complete_due(Instant now);

 private:
  using Address = supervisor::Address;
  using Call = supervisor::Call;

  struct Context {
    Address address = 0;
    std::size_t capacity = 0;  // for requests that are running or have not been collected
    std::size_t running = 0;
    std::deque<io_event> completed = {};
    bool is_destroyed = false;
  };
  struct Request {
    Context* context = nullptr;
    io_event event{};
    supervisor::Descriptor counter = supervisor::Descriptor();  // an eventfd to notify, if any
    Instant due = {};
    std::uint64_t stalled_sync = 0;  // if set, it completes with this sync instead
  };

  [[nodiscard]] Context* find(const Call& call);
  long set_up(Call& call);
  void destroy(Call& call, Context& context);
  void submit(Call& call, Context& context);
  // Returns 0 or -errno. Returns nothing if the call has been blocked at a crash point.
  std::optional<long> start(Call& call, Context& context, Address place, bool is_retry);
  static void collect(Call& call, Context& context);
  static void complete(const Request& request);

  FileCalls& files_;
  const SyncQueue& syncs_;
  std::deque<Context> contexts_;  // by their numbers, which count from 1
  std::vector<Request> running_;
  std::map<pid_t, long> submitted_;  // by thread: the requests before its latest crash point
};

}  // namespace lockstep::sim::programs

#endif
