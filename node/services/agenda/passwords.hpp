// Passwords: scrypt (RFC 7914) on a thread of its own, so that the node's goes on.
#pragma once

#include <boost/asio/thread_pool.hpp>
#include <cstdint>
#include <functional>
#include <string>

#include "net/asio.hpp"
#include "node/services/agenda/api_error.hpp"

namespace lockstep::agenda {

class Passwords {
 public:
  // A hash takes 2^cost KiB of memory.
  Passwords(net::asio::io_context& io, std::uint32_t cost) : io_(io), cost_(cost) {}
  ~Passwords();
  Passwords(const Passwords&) = delete;
  Passwords& operator=(const Passwords&) = delete;

  // "scrypt$COST$SALT$HASH". Throws ApiError where the password is too short or too long.
  void hash(std::string password, Fail fail, std::function<void(std::string)> then);
  // It takes as long where `stored` is no hash.
  void check(std::string password, const std::string& stored, Fail fail,
             std::function<void(bool)> then);
  // Throws ApiError where too many wait already, as those two would.
  void need_room() const;

 private:
  void derive(std::string password, std::uint32_t cost, std::string salt, Fail fail,
              std::function<void(std::string)> then);

  net::asio::io_context& io_;
  std::uint32_t cost_;
  std::size_t waiting_ = 0;
  net::asio::thread_pool worker_{1};
};

// 192 bits of the kernel's chance, as hexadecimal digits.
[[nodiscard]] std::string new_secret();
[[nodiscard]] std::string digest_of(std::string_view text);
// In a time that tells nothing of either.
[[nodiscard]] bool are_same(std::string_view one, std::string_view other);

}  // namespace lockstep::agenda
