// Allowance: the memory for the large requests of one server, granted in the order of arrival.
//
// Used by one thread at a time.
#pragma once

#include <cstddef>
#include <functional>
#include <list>
#include <memory>

namespace lockstep::net {

class Allowance {
 public:
  // A part of the allowance, or a place in the queue for it. The destructor gives up either.
  class Share {
   public:
    // `on_grant` is called if the share has had to wait. It must not create or destroy a share.
    Share(std::shared_ptr<Allowance> of, std::size_t bytes, std::function<void()> on_grant);
    ~Share();
    Share(const Share&) = delete;
    Share& operator=(const Share&) = delete;

    [[nodiscard]] bool is_granted() const { return is_granted_; }
    [[nodiscard]] std::size_t bytes() const { return bytes_; }

   private:
    friend class Allowance;
    std::shared_ptr<Allowance> of_;
    std::size_t bytes_;
    std::function<void()> on_grant_;
    std::list<Share*>::iterator place_;  // in the queue, unless it is granted
    bool is_granted_ = false;
  };

  explicit Allowance(std::size_t bytes) : limit_(bytes) {}

  [[nodiscard]] bool has_queue() const { return !queue_.empty(); }

 private:
  // A share above the limit is granted when no other is, so that every request has its turn.
  [[nodiscard]] bool take(std::size_t bytes);
  void grant_waiting();

  const std::size_t limit_;
  std::size_t used_ = 0;
  std::list<Share*> queue_;
};

}  // namespace lockstep::net
