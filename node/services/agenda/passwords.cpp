#include "node/services/agenda/passwords.hpp"

#include <fmt/format.h>
#include <openssl/crypto.h>
#include <openssl/evp.h>

#include <algorithm>
#include <utility>

#include "core/base/sha256.hpp"
#include "net/true_random.hpp"
#include "node/services/agenda/words.hpp"

namespace lockstep::agenda {
namespace {

constexpr std::size_t most_waiting = 64;
constexpr std::uint32_t highest_cost = 20;

// Empty: there is no memory for it.
std::string scrypt(const std::string& password, std::uint32_t cost, const std::string& salt) {
  Hash hash;
  const std::vector<unsigned char> salt_bytes(salt.begin(), salt.end());
  if (EVP_PBE_scrypt(password.data(), password.size(), salt_bytes.data(), salt_bytes.size(),
                     std::uint64_t{1} << cost, 8, 1, std::uint64_t{4096} << highest_cost,
                     hash.bytes.data(), hash.bytes.size()) != 1)
    return {};
  return fmt::format("scrypt${}${}${}", cost, salt, hash.hex());
}

}  // namespace

Passwords::~Passwords() { worker_.stop(); }

void Passwords::need_room() const {
  if (waiting_ >= most_waiting)
    throw ApiError(503, "unavailable", "too many sign-ins are in progress; try again in a moment");
}

void Passwords::derive(std::string password, std::uint32_t cost, std::string salt, Fail fail,
                       std::function<void(std::string)> then) {
  need_room();
  ++waiting_;
  // The callbacks are the node's thread's alone, so they are moved and never copied.
  net::asio::post(worker_, [this, cost, secret = std::move(password), own = std::move(salt),
                            no = std::move(fail), next = std::move(then)]() mutable {
    net::asio::post(io_, [this, made = scrypt(secret, cost, own), stop = std::exchange(no, nullptr),
                          go_on = std::exchange(next, nullptr)] {
      --waiting_;
      if (made.empty())
        return stop({503, "unavailable",
                     "the server lacks the memory for a password; lower agenda.hash_cost"});
      attempt(stop, [&] { go_on(made); });
    });
  });
}

void Passwords::hash(std::string password, Fail fail, std::function<void(std::string)> then) {
  if (password.size() < 8 || password.size() > 1024)
    throw malformed("a password has 8 to 1024 bytes", "bad_password");
  derive(std::move(password), cost_, new_secret(), std::move(fail), std::move(then));
}

void Passwords::check(std::string password, const std::string& stored, Fail fail,
                      std::function<void(bool)> then) {
  const auto parts = split(stored, '$');
  const bool is_hash = parts.size() == 4;
  const std::uint32_t cost = is_hash ? number_in<std::uint32_t>(parts[1]).value_or(cost_) : cost_;
  derive(
      std::move(password), std::clamp(cost, 1U, highest_cost),
      is_hash ? std::string(parts[2]) : "none", std::move(fail),
      [stored, next = std::move(then)](const std::string& made) { next(are_same(made, stored)); });
}

std::string new_secret() {
  return fmt::format("{:016x}{:016x}{:016x}", net::true_random(), net::true_random(),
                     net::true_random());
}

std::string digest_of(std::string_view text) { return sha256(text).hex(); }

bool are_same(std::string_view one, std::string_view other) {
  return one.size() == other.size() && CRYPTO_memcmp(one.data(), other.data(), one.size()) == 0;
}

}  // namespace lockstep::agenda
