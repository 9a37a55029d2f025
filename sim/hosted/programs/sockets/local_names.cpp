#include "sim/hosted/programs/sockets/local_names.hpp"
#ifdef __x86_64__

#include <sys/syscall.h>
#include <sys/un.h>

#include <algorithm>
#include <cerrno>
#include <climits>

#include "sim/hosted/programs/sockets/results.hpp"

namespace lockstep::sim::programs {
namespace {

constexpr std::size_t name_offset = offsetof(sockaddr_un, sun_path);

// The name with its leading null byte, or an empty text for an address that has only a family.
std::optional<std::string> abstract_name(supervisor::Call& call, supervisor::Address from,
                                         supervisor::Address given_size) {
  const std::size_t size = static_cast<socklen_t>(given_size);
  if (from == 0 || size < name_offset || size > sizeof(sockaddr_un)) return std::nullopt;
  sockaddr_un address{};
  call.thread().read_bytes(from, &address, size);
  if (address.sun_family != AF_UNIX || address.sun_path[0] != '\0') return std::nullopt;
  return std::string(address.sun_path, size - name_offset);
}

std::string local_address(const std::string& name) { return bytes_of(sa_family_t{AF_UNIX}) + name; }

bool names_a_receiver(supervisor::Call& call) {
  const std::size_t count = std::min<std::size_t>(static_cast<unsigned>(call.argument(2)), IOV_MAX);
  for (std::size_t index = 0; index < count; ++index) {
    const auto header = call.thread().read<msghdr>(call.argument(1) + index * sizeof(mmsghdr));
    if (header.msg_name != nullptr && header.msg_namelen > 0) return true;
  }
  return false;
}

}  // namespace

bool LocalNames::handle(supervisor::Call& call) {
  switch (call.number()) {
    case SYS_bind:
    case SYS_connect:
    case SYS_sendto: return use_name(call);
    case SYS_sendmsg: return send_message(call);
    case SYS_sendmmsg:
      if (!names_a_receiver(call)) return false;
      call.report("calls sendmmsg with AF_UNIX addresses, which fails with EOPNOTSUPP");
      call.answer(-EOPNOTSUPP);
      return true;
    case SYS_accept:
    case SYS_accept4:
    case SYS_getsockname:
    case SYS_getpeername: return give_name(call, call.argument(1), call.argument(2));
    case SYS_recvfrom: return give_name(call, call.argument(4), call.argument(5));
    case SYS_recvmsg:
      return !names_.empty() &&
             give_name(call, call.thread().read<supervisor::Address>(call.argument(1)),
                       call.argument(1) + offsetof(msghdr, msg_namelen));
    case SYS_getsockopt: {
      if (call.int_argument(1) != SOL_SOCKET || call.int_argument(2) != SO_PEERCRED) return false;
      const long result = call.attempt();
      if (result == 0 && call.thread().read<socklen_t>(call.argument(4)) >= sizeof(pid_t)) {
        const auto real = call.thread().read<pid_t>(call.argument(3));
        if (real != 0) call.thread().write(call.argument(3), call.virtual_id(real));
      }
      call.answer(result);
      return true;
    }
    default: return false;
  }
}

// A name that was never bound gets a real name that nothing has bound either.
std::string LocalNames::real_address(const std::string& name, bool binds) {
  const auto index = std::find(names_.begin(), names_.end(), name) - names_.begin();
  if (binds && static_cast<std::size_t>(index) == names_.size()) names_.push_back(name);
  return local_address(prefix_ + std::to_string(index));
}

bool LocalNames::use_name(supervisor::Call& call) {
  const bool binds = call.number() == SYS_bind;
  const int position = call.number() == SYS_sendto ? 4 : 1;
  auto name = abstract_name(call, call.argument(position), call.argument(position + 1));
  if (!name || (name->empty() && !binds)) return false;
  if (name->empty()) name = '\0' + std::to_string(10'000 + names_.size());  // the kernel's choice
  const std::string real = real_address(*name, binds);
  const supervisor::Address lent = call.lend(real.data(), real.size());
  call.finish(position == 1 ? call.attempt_as(call.number(), {call.argument(0), lent, real.size()})
                            : call.attempt_as(SYS_sendto,
                                              {call.argument(0), call.argument(1), call.argument(2),
                                               call.argument(3), lent, real.size()}));
  return true;
}

bool LocalNames::send_message(supervisor::Call& call) {
  auto header = call.thread().read<msghdr>(call.argument(1));
  const auto name = abstract_name(call, reinterpret_cast<supervisor::Address>(header.msg_name),
                                  header.msg_namelen);
  if (!name || name->empty()) return false;
  const std::string real = real_address(*name, false);
  header.msg_name = reinterpret_cast<void*>(call.lend(real.data(), real.size()));
  header.msg_namelen = static_cast<socklen_t>(real.size());
  call.finish(call.attempt_as(SYS_sendmsg, {call.argument(0), call.lend(&header, sizeof header)}));
  return true;
}

bool LocalNames::give_name(supervisor::Call& call, supervisor::Address to,
                           supervisor::Address size_at) {
  if (names_.empty() || to == 0) return false;
  const auto room = call.thread().read<socklen_t>(size_at);
  const long result = call.attempt();
  const auto size = result < 0 ? 0 : std::min(room, call.thread().read<socklen_t>(size_at));
  const auto name = abstract_name(call, to, size);
  if (name && name->size() > prefix_.size() && name->starts_with(prefix_)) {
    const std::string blank(size, '\0');
    call.thread().write_bytes(to, blank.data(), size);
    call.thread().write(size_at, room);
    give_sized(call, to, size_at,
               local_address(names_.at(std::stoul(name->substr(prefix_.size())))));
  }
  call.finish(result);
  return true;
}

}  // namespace lockstep::sim::programs

#endif
