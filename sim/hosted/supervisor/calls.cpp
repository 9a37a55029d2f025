// The table of intercepted system calls. All other calls go straight to the kernel.
#include "sim/hosted/supervisor/jobs.hpp"
#ifdef __x86_64__

#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <sys/times.h>

#include <cerrno>

namespace lockstep::sim::supervisor {
namespace {

// Thread pools take their size from this mask, and some programs deadlock with a pool of one.
constexpr std::uint64_t four_processors = 0b1111;

void add_clock_calls(CallTable& table) {
  table.add({SYS_clock_gettime}, [](Supervisor& self, Thread& thread) {
    thread.write(thread.argument(1),
                 timespec_of(self.jobs().clocks.read_clock(thread, thread.int_argument(0))));
    thread.answer(0);
  });
  table.add({SYS_clock_getres}, [](Supervisor&, Thread& thread) {
    if (thread.int_argument(0) > CLOCK_TAI) throw BadArgument();
    thread.write(thread.argument(1), timespec{0, 1});
    thread.answer(0);
  });
  table.add({SYS_gettimeofday}, [](Supervisor& self, Thread& thread) {
    thread.write(thread.argument(0),
                 timeval_of(timespec_of(self.jobs().clocks.read_clock(thread, CLOCK_REALTIME))));
    thread.write<struct timezone>(thread.argument(1), {});
    thread.answer(0);
  });
  table.add({SYS_time}, [](Supervisor& self, Thread& thread) {
    const time_t now = timespec_of(self.jobs().clocks.read_clock(thread, CLOCK_REALTIME)).tv_sec;
    thread.write(thread.argument(0), now);
    thread.answer(now);
  });
  table.add({SYS_times}, [](Supervisor& self, Thread& thread) {
    thread.write(thread.argument(0), tms{});
    thread.answer(self.jobs().clocks.read_clock(thread, CLOCK_MONOTONIC).ns() /
                  milliseconds(10).ns());
  });
  table.add({SYS_getrusage}, [](Supervisor&, Thread& thread) {
    thread.write(thread.argument(1), rusage{});
    thread.answer(0);
  });
}

void add_timer_calls(CallTable& table) {
  table.add({SYS_nanosleep}, [](Supervisor& self, Thread& thread) {
    const Duration length = duration_of(checked(thread.read<timespec>(thread.argument(0))));
    self.jobs().scheduler.suspend(
        thread, Wait::sleep,
        self.jobs().now + self.jobs().go_monitor.prolong_monitor_sleep(thread, length));
  });
  table.add({SYS_clock_nanosleep}, [](Supervisor& self, Thread& thread) {
    const timespec time = checked(thread.read<timespec>(thread.argument(2)));
    const bool absolute = (thread.argument(1) & TIMER_ABSTIME) != 0;
    if (thread.int_argument(0) > CLOCK_TAI) throw BadArgument();
    thread.on_wall_clock = absolute && is_wall_clock(thread.int_argument(0));
    self.jobs().scheduler.suspend(
        thread, Wait::sleep,
        self.jobs().clocks.deadline_of(time, thread.int_argument(0), absolute));
  });
  table.add({SYS_alarm, SYS_setitimer, SYS_getitimer},
            [](Supervisor& self, Thread& thread) { self.jobs().timers.alarm(thread); });
  table.add({SYS_timer_create}, [](Supervisor& self, Thread& thread) {
    self.jobs().timers.create_posix_timer(thread);
  });
  table.add({SYS_timer_settime, SYS_timer_gettime}, [](Supervisor& self, Thread& thread) {
    self.jobs().timers.access_timer(thread, Timers::Timer::Kind::posix,
                                    thread.call.call() == SYS_timer_settime);
  });
  table.add({SYS_timer_delete}, [](Supervisor& self, Thread& thread) {
    self.jobs().timers.delete_posix_timer(thread);
  });
  table.add({SYS_timerfd_create},
            [](Supervisor& self, Thread& thread) { self.jobs().timers.create_timer_file(thread); });
  table.add({SYS_timerfd_settime, SYS_timerfd_gettime}, [](Supervisor& self, Thread& thread) {
    self.jobs().timers.access_timer(thread, Timers::Timer::Kind::file,
                                    thread.call.call() == SYS_timerfd_settime);
  });
}

void add_blocking_calls(CallTable& table) {
  table.add({SYS_futex},
            [](Supervisor& self, Thread& thread) { self.jobs().futexes.futex(thread); });
  table.add({SYS_read}, [](Supervisor& self, Thread& thread) { self.jobs().waits.read(thread); });
  table.add({SYS_write, SYS_writev, SYS_sendto, SYS_sendmsg},
            [](Supervisor& self, Thread& thread) { self.jobs().waits.write(thread); });
  table.add({SYS_splice, SYS_tee, SYS_sendfile},
            [](Supervisor& self, Thread& thread) { self.jobs().waits.splice(thread); });
  table.add({SYS_readv}, [](Supervisor& self, Thread& thread) {
    if (!is_random_device(self.jobs().descriptors.file_of(thread, thread.int_argument(0))))
      return self.jobs().waits.finish_or_wait(thread, self.jobs().execution.attempt(thread));
    long count = 0;
    for (const iovec& piece : read_pieces(thread, thread.argument(1), thread.argument(2)))
      count += self.jobs().entropy.fill_randomly(thread, reinterpret_cast<Address>(piece.iov_base),
                                                 piece.iov_len);
    thread.answer(count);
  });
  table.add({SYS_recvfrom}, [](Supervisor& self, Thread& thread) {
    if ((thread.argument(3) & (MSG_WAITALL | MSG_PEEK)) == MSG_WAITALL &&
        self.jobs().waits.socket_option<int>(thread, SO_TYPE) == SOCK_STREAM)
      return self.jobs().waits.transfer_in_kernel(thread);
    self.jobs().waits.finish_or_wait(thread, self.jobs().execution.attempt(thread));
  });
  table.add(
      {SYS_preadv2, SYS_recvmsg, SYS_accept, SYS_accept4, SYS_flock, SYS_pause, SYS_rt_sigsuspend},
      [](Supervisor& self, Thread& thread) {
        self.jobs().waits.finish_or_wait(thread, self.jobs().execution.attempt(thread));
      });
  table.add({SYS_poll, SYS_ppoll, SYS_rt_sigtimedwait},
            [](Supervisor& self, Thread& thread) { self.jobs().waits.poll(thread, 2); });
  table.add({SYS_epoll_wait, SYS_epoll_pwait, SYS_epoll_pwait2},
            [](Supervisor& self, Thread& thread) { self.jobs().waits.poll(thread, 3); });
  table.add({SYS_select, SYS_pselect6},
            [](Supervisor& self, Thread& thread) { self.jobs().waits.poll(thread, 4); });
  table.add({SYS_sched_yield}, [](Supervisor&, Thread& thread) {
    thread.polling += cost_of_poll;
    thread.answer(0);
  });
}

void add_process_calls(CallTable& table) {
  table.add({SYS_getpid}, [](Supervisor& self, Thread& thread) {
    thread.answer(self.jobs().ids.virtual_id(thread.process_id));
  });
  table.add({SYS_getppid}, [](Supervisor& self, Thread& thread) {
    thread.answer(self.jobs().ids.virtual_id(thread.parent_id));
  });
  table.add({SYS_gettid}, [](Supervisor& self, Thread& thread) {
    thread.answer(self.jobs().ids.virtual_id(thread.id));
  });
  table.add({SYS_setpgid}, [](Supervisor& self, Thread& thread) {
    thread.answer(self.jobs().ids.attempt_with_real_ids(thread, {0, 1}));
  });
  table.add({SYS_getpgid, SYS_getpgrp, SYS_getsid}, [](Supervisor& self, Thread& thread) {
    const long id = self.jobs().ids.attempt_with_real_ids(thread, {0});
    thread.answer(id < 0 ? id : self.jobs().ids.virtual_id(static_cast<pid_t>(id)));
  });
  table.add({SYS_wait4, SYS_waitid},
            [](Supervisor& self, Thread& thread) { self.jobs().ids.wait_for_child(thread); });
  table.add({SYS_kill, SYS_tkill, SYS_tgkill},
            [](Supervisor& self, Thread& thread) { self.jobs().signals.send_signal(thread); });
  table.add({SYS_exit},
            [](Supervisor& self, Thread& thread) { self.jobs().lifecycle.exit_thread(thread); });
  table.add({SYS_exit_group}, [](Supervisor& self, Thread& thread) {
    self.jobs().crashes.before_exit(thread, thread.int_argument(0));
    thread.resume();
    self.jobs().lifecycle.reap_process(thread.process_id);
  });
}

void add_host_calls(CallTable& table) {
  table.add({SYS_getrandom}, [](Supervisor& self, Thread& thread) {
    thread.answer(
        self.jobs().entropy.fill_randomly(thread, thread.argument(0), thread.argument(1)));
  });
  table.add({SYS_sched_getaffinity}, [](Supervisor&, Thread& thread) {
    if (thread.argument(1) < sizeof four_processors) return thread.answer(-EINVAL);
    thread.write(thread.argument(2), four_processors);
    thread.answer(sizeof four_processors);
  });
  table.add({SYS_sched_setaffinity}, [](Supervisor&, Thread& thread) { thread.answer(0); });
  table.add({SYS_getcpu}, [](Supervisor&, Thread& thread) {
    for (const int result : {0, 1}) thread.write(thread.argument(result), 0U);
    thread.answer(0);
  });
  // Programs fall back to older calls when these are missing.
  table.add({SYS_rseq, SYS_io_uring_setup, SYS_pidfd_open, SYS_futex_waitv},
            [](Supervisor&, Thread& thread) { thread.answer(-ENOSYS); });
}

}  // namespace

const std::map<long, Handler>& Supervisor::handlers() {
  static const std::map<long, Handler> all = [] {
    CallTable table;
    add_clock_calls(table);
    add_timer_calls(table);
    add_blocking_calls(table);
    add_process_calls(table);
    add_host_calls(table);
    return table.handlers;
  }();
  return all;
}

const std::map<long, Handler>& rare_handlers() {
  static const std::map<long, Handler> all = [] {
    CallTable table;
    ProcessIds::add_id_calls(table);
    table.add({SYS_semop, SYS_msgsnd, SYS_msgrcv, SYS_recvmmsg, SYS_sendmmsg},
              [](Supervisor& self, Thread& thread) {
                self.jobs().waits.finish_or_wait(thread, self.jobs().execution.attempt(thread));
              });
    table.add({SYS_semtimedop},
              [](Supervisor& self, Thread& thread) { self.jobs().waits.poll(thread, 3); });
    // Only for redirect_path().
    table.add({SYS_open, SYS_openat, SYS_stat, SYS_lstat, SYS_newfstatat, SYS_statx, SYS_statfs,
               SYS_access, SYS_faccessat, SYS_faccessat2, SYS_readlink, SYS_readlinkat},
              [](Supervisor&, Thread&) {});
    return table.handlers;
  }();
  return all;
}

const std::map<long, Handler>& server_handlers() {
  static const std::map<long, Handler> all = [] {
    CallTable table;
    InventedMachine::add_machine_calls(table);
    InventedMachine::add_unsupported_calls(table);
    table.add({SYS_getdents64}, [](Supervisor& self, Thread& thread) {
      self.jobs().machine_files.list_processes(thread);
    });
    table.add({SYS_connect}, [](Supervisor& self, Thread& thread) {
      self.jobs().waits.finish_or_wait(thread, self.jobs().execution.attempt(thread));
    });
    return table.handlers;
  }();
  return all;
}

}  // namespace lockstep::sim::supervisor

#endif
