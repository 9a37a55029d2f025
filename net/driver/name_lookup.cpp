#include "net/driver/name_lookup.hpp"

#include <map>
#include <memory>
#include <mutex>
#include <set>
#include <system_error>
#include <thread>

#include "net/driver/signals_blocked.hpp"

namespace lockstep::net {

// The lookups of one io_context, which owns this object.
class NameLookup::Service final : public asio::io_context::service {
 public:
  static inline asio::io_context::id id;

  explicit Service(asio::io_context& io) : service(io) { mailbox_->service = this; }

  std::uint64_t add(const std::string& host, std::uint16_t port, Done done,
                    const Resolve& resolve) {
    waiters_.emplace(++last_ticket_,
                     Waiter{host, port, std::move(done), asio::make_work_guard(get_io_context())});
    if (resolving_.insert(host).second) start_thread(host, resolve);
    return last_ticket_;
  }

  void cancel(std::uint64_t ticket) {
    // The callback may own the caller, so it is destroyed later.
    if (auto waiter = waiters_.extract(ticket))
      asio::post(get_io_context(), [done = std::move(waiter.mapped().done)] {});
  }

 private:
  struct Waiter {
    std::string host;
    std::uint16_t port;
    Done done;
    asio::executor_work_guard<asio::io_context::executor_type> work;
  };
  // All that the threads share with the service, which they may outlive.
  struct Mailbox {
    std::mutex mutex;
    Service* service = nullptr;  // null after shutdown
  };

  void start_thread(const std::string& host, const Resolve& resolve) {
    const SignalsBlocked blocked;
    try {
      std::thread([mailbox = mailbox_, host, resolve] {
        ErrorCode error;
        const Endpoints found = resolve(host, error);
        const std::lock_guard lock(mailbox->mutex);
        if (mailbox->service != nullptr) mailbox->service->post_result(host, error, found);
      }).detach();
    } catch (const std::system_error& error) {
      post_result(host, {error.code().value(), boost::system::system_category()}, {});
    }
  }

  void post_result(const std::string& host, const ErrorCode& error, const Endpoints& found) {
    asio::post(get_io_context(), [this, host, error, found] { deliver(host, error, found); });
  }

  // A callback may start or cancel lookups.
  void deliver(const std::string& host, const ErrorCode& error, Endpoints found) {
    resolving_.erase(host);
    std::vector<std::uint64_t> tickets;
    for (const auto& [ticket, waiter] : waiters_) {
      if (waiter.host == host) tickets.push_back(ticket);
    }
    for (const std::uint64_t ticket : tickets) {
      const auto waiter = waiters_.extract(ticket);
      if (!waiter) continue;
      for (auto& endpoint : found) endpoint.port(waiter.mapped().port);
      waiter.mapped().done(error, found);
    }
  }

  void shutdown() override {
    const auto abandoned = std::exchange(waiters_, {});
    const std::lock_guard lock(mailbox_->mutex);
    mailbox_->service = nullptr;
  }

  std::shared_ptr<Mailbox> mailbox_ = std::make_shared<Mailbox>();
  std::map<std::uint64_t, Waiter> waiters_;
  std::set<std::string> resolving_;
  std::uint64_t last_ticket_ = 0;
};

void NameLookup::start(const std::string& host, std::uint16_t port, Done done,
                       const Resolve& resolve) {
  service_ = &asio::use_service<Service>(io_);
  ticket_ = service_->add(host, port, std::move(done), resolve);
}

void NameLookup::cancel() {
  if (service_ != nullptr) service_->cancel(ticket_);
}

NameLookup::Endpoints NameLookup::ask_system(const std::string& host, ErrorCode& error) {
  using Resolver = asio::ip::tcp::resolver;
  asio::io_context own;
  Endpoints found;
  for (const auto& entry : Resolver(own).resolve(host, "0", Resolver::numeric_service, error))
    found.push_back(entry.endpoint());
  return found;
}

}  // namespace lockstep::net
